//! Random twins: two values with the same digest, whose types may differ.

use evc_runtime::rng::Rng;

/// The declarations that twins use. The configuration makes both type parameters `Int`, and one of
/// them has the name of a type of the library.
pub const DECLARATIONS: &str = "parameter Cmd, same_cmd : Type * Cmd Deq
parameter Digest, same_digest : Type * Digest Deq
type Count = Int
type Money = {account : Int; amount : Int}
type Load = {number : Int; load : Int}";

/// Groups of types, each with a value. The values of a group have the same digest.
const LEAVES: [&[(&str, &str)]; 7] = [
    &[("Int", "7"), ("Count", "7"), ("Cmd", "7"), ("Digest", "7")],
    &[
        ("Int * Int", "(1, 2)"),
        ("Money", "{account := 1; amount := 2}"),
        ("Load", "{number := 1; load := 2}"),
    ],
    &[("Int List", "[]"), ("Bool List", "[]")],
    &[("Int Bag", "{}"), ("Loc Bag", "{}")],
    &[("(Int, Int) Map", "{->}"), ("(Int, Bool) Map", "{->}")],
    &[("Int + Unit", "inr ()"), ("Bool + Unit", "inr ()")],
    &[("Tok", "`a`")],
];

/// Types and values around a part `#`.
const CONTAINERS: [(&str, &str); 6] = [
    ("(#) * Bool", "(#, true)"),
    ("(#) List", "[#]"),
    ("(#) Bag", "{(#)}"),
    ("(Int, #) Map", "{1 -> #}"),
    ("(#) + Unit", "inl (#)"),
    ("Unit + (#)", "inr (#)"),
];

/// The texts of a type and of one of its values.
pub struct Typed {
    pub ty: String,
    pub value: String,
}

impl Typed {
    pub fn new(ty: &str, value: &str) -> Self {
        Self { ty: ty.to_owned(), value: value.to_owned() }
    }

    pub fn any(rng: &mut Rng, all: &[(&str, &str)]) -> Self {
        let (ty, value) = all[rng.below(all.len() as u64) as usize];
        Self::new(ty, value)
    }

    pub fn any_container(rng: &mut Rng) -> Self {
        Self::any(rng, &CONTAINERS)
    }

    /// This container around a part.
    pub fn around(&self, part: &Self) -> Self {
        Self { ty: self.ty.replace('#', &part.ty), value: self.value.replace('#', &part.value) }
    }

    pub fn has_type_of(&self, other: &Self) -> bool {
        self.ty.replace("Count", "Int") == other.ty.replace("Count", "Int")
    }
}

pub fn draw(rng: &mut Rng) -> [Typed; 2] {
    if rng.below(3) == 0 {
        let container = Typed::any_container(rng);
        return draw(rng).map(|part| container.around(&part));
    }
    // The first two groups have the most pairs.
    let group = LEAVES[rng.below(LEAVES.len() as u64 + 2) as usize % LEAVES.len()];
    [Typed::any(rng, group), Typed::any(rng, group)]
}
