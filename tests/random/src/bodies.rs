//! The body of the message `note` in a random protocol: a value of some type that stands for a
//! number.

use evc_runtime::rng::Rng;

/// A type with its conversions, in evml.
pub(crate) struct Body {
    ty: &'static str,
    /// The body for the number `n`, at the location `slf`.
    pack: &'static str,
    /// The number for the body `v`.
    unpack: &'static str,
}

const BODIES: [Body; 8] = [
    Body { ty: "Pair", pack: "{one := n; other := 0}", unpack: "wrap (v.one + v.other)" },
    Body { ty: "Int Signed", pack: "sign slf n", unpack: "content v" },
    Body {
        ty: "Int Signed",
        pack: "sign slf n",
        unpack: "if signer v = home then content v else 0",
    },
    Body {
        ty: "Mode",
        pack: "if n = 0 then Idle () else Busy n",
        unpack: "if is_Busy v then 1 else 0",
    },
    Body {
        ty: "String",
        pack: "if n = 0 then \"no\" else \"yes\"",
        unpack: "if v = \"no\" then 0 else 1",
    },
    Body {
        ty: "Loc",
        pack: "if n = 0 then slf else next slf",
        unpack: "if v = home then 1 else 0",
    },
    Body { ty: "Bool", pack: "n > 0", unpack: "if v then 1 else 0" },
    Body { ty: "Int List", pack: "if n = 0 then [] else [n]", unpack: "if v = [] then 0 else 1" },
];

impl Body {
    /// A random one.
    pub(crate) fn draw(rng: &mut Rng) -> &'static Self {
        &BODIES[rng.below(BODIES.len() as u64) as usize]
    }

    /// The declaration of the message, and the class `N` of the numbers that it brings.
    pub(crate) fn declarations(&self) -> [String; 2] {
        let Self { ty, unpack, .. } = self;
        [
            format!("internal note : {ty}"),
            format!("class N = (\\slf. \\(v : {ty}). {{({unpack})}}) o note'base ;;"),
        ]
    }

    /// The message that brings a number to a place.
    pub(crate) fn send(&self, place: &str, number: &str) -> String {
        format!("note'send {place} (let n = {number} in {})", self.pack)
    }
}
