//! The signatures of honest locations in messages. Liars can pass them on, but cannot make them.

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

/// A reader of the honest signatures in messages.
#[derive(Clone, Debug)]
pub struct HonestSignatures {
    types: SignedTypes,
    liars: Vec<Loc>,
}

impl HonestSignatures {
    /// The reader for a system with these messages and liars.
    pub fn new(schema: &impl Schema, liars: &[Loc]) -> Self {
        Self { types: SignedTypes::of(schema), liars: liars.to_vec() }
    }

    /// The signatures that liars need to send a message. These are the outermost ones, because a
    /// signed value comes with its content.
    pub fn needed(&self, header: &Header, body: &Value) -> Vec<Signature> {
        self.find(header, body, false)
    }

    /// The signatures that liars learn from a message, at any depth.
    pub fn learned(&self, header: &Header, body: &Value) -> Vec<Signature> {
        self.find(header, body, true)
    }

    fn find(&self, header: &Header, body: &Value, is_deep: bool) -> Vec<Signature> {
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
