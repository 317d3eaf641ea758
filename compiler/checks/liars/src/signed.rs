//! The signatures of honest locations in messages. Byzantine nodes can pass them on, but cannot
//! forge them.

use evc_runtime::signed_types::{SignedTypes, TypeTag};
use evc_runtime::{Header, Loc, Schema, Value};

/// A signed value with its type, which its signature covers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Signature {
    /// The signed value.
    pub value: Value,
    /// Its type, if a message declares it.
    pub ty: Option<TypeTag>,
}

/// Extracts the signatures of honest locations from messages.
#[derive(Clone, Debug)]
pub struct HonestSignatures {
    types: SignedTypes,
    liars: Vec<Loc>,
}

impl HonestSignatures {
    /// Creates the extractor for a system with the messages of `schema` and the Byzantine locations
    /// `liars`.
    pub fn new(schema: &impl Schema, liars: &[Loc]) -> Self {
        Self { types: SignedTypes::of(schema), liars: liars.to_vec() }
    }

    /// Returns the honest signatures that a Byzantine node must know in order to send this message.
    /// Only the outermost are needed, because a signed value comes with its content.
    pub fn required_to_send(&self, header: &Header, body: &Value) -> Vec<Signature> {
        self.collect_signatures(header, body, false)
    }

    /// Returns the honest signatures, at any depth, that Byzantine nodes learn from this message.
    pub fn learned_from(&self, header: &Header, body: &Value) -> Vec<Signature> {
        self.collect_signatures(header, body, true)
    }

    /// Collects the honest signatures in `body`. It looks inside an honestly signed value only if
    /// `is_deep`.
    fn collect_signatures(&self, header: &Header, body: &Value, is_deep: bool) -> Vec<Signature> {
        let mut found = Vec::new();
        self.types.each(header, body, &mut |signed, ty| {
            let is_honest = !self.liars.contains(signed.signer());
            if is_honest {
                found.push(Signature { value: Value::Signed(signed.clone()), ty });
            }
            is_deep || !is_honest
        });
        found
    }
}

/// Whether a value has a signed part.
pub(crate) fn has_signed_part(value: &Value) -> bool {
    let mut found = matches!(value, Value::Signed(_));
    value.each_inside(&mut |part| found = found || has_signed_part(part));
    found
}
