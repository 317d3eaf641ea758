//! The canonical form of values: the bytes from which digests are computed.
//!
//! It is the encoding of values of unknown type (see [`Datum`] for `Value`), in which the form of
//! each part precedes it, with two differences: a bag is the sorted digests of its elements,
//! because bags are equal in any order, and a signed value is its signer with the digest of its
//! content. So the canonical form contains no signatures, and takes linear time however deep such
//! values nest. A record is the tuple of its values, so digests stay the same when a tuple becomes
//! a record. If two signed types share a form, a [tag](crate::signed_types) tells them apart.

use sha2::{Digest as _, Sha256};

use crate::datum::Datum;
use crate::datum::any::form;
use crate::digest::Digest;
use crate::signed::Signed;
use crate::value::Value;
use crate::wire;

#[cfg(test)]
mod tests;

impl Digest {
    /// The digest of a value.
    pub fn of(datum: &impl Datum) -> Self {
        let mut bytes = Vec::new();
        put(&datum.to_value(), &mut bytes);
        Self::from(<[u8; 32]>::from(Sha256::digest(&bytes)))
    }
}

impl Value {
    /// Its digest. Two digests are equal exactly if their values are. `None` if it contains
    /// functions, which evml cannot compare.
    pub fn digest(&self) -> Option<Digest> {
        self.equals(self).map(|_| Digest::of(self))
    }
}

/// A visitor of signed values. It gets each value without its content, and the digest of the
/// content.
pub type Visit<'v> = dyn FnMut(&Signed<()>, &Digest) + 'v;

/// Calls `visit` with each signed value in a value, inner ones first, and the digest of its
/// content.
pub fn each_signed(value: &Value, visit: &mut Visit<'_>) {
    value.each_inside(&mut |inner| each_signed(inner, visit));
    if let Value::Signed(signed) = value {
        visit(&signed.with(()), signed.digest_or(Digest::of));
    }
}

/// Appends the canonical form of a value.
fn put(value: &Value, out: &mut Vec<u8>) {
    let put_parts = |number, parts: &[&Value], out: &mut Vec<u8>| {
        wire::put_variant(number, out);
        parts.iter().for_each(|part| put(part, out));
    };
    match value {
        Value::Tuple(parts) => put_all(form::TUPLE, parts, out),
        Value::Record(record) => put_all(form::TUPLE, record.values(), out),
        Value::List(parts) => put_all(form::LIST, parts, out),
        Value::Bag(parts) => {
            let mut elements: Vec<_> = parts.iter().map(Digest::of).collect();
            elements.sort();
            wire::put_variant(form::BAG, out);
            elements.encode(out);
        }
        Value::Inl(inner) => put_parts(form::INL, &[inner], out),
        Value::Inr(inner) => put_parts(form::INR, &[inner], out),
        Value::Data(name, inner) => {
            wire::put_variant(form::DATA, out);
            name.encode(out);
            put(inner, out);
        }
        Value::Map(entries) => {
            wire::put_variant(form::MAP, out);
            wire::put_len(entries.len(), out);
            for (key, value) in entries {
                put(key, out);
                put(value, out);
            }
        }
        Value::Msg(msg) => {
            wire::put_variant(form::MSG, out);
            msg.put_header(out);
            put(&msg.body, out);
            msg.authentic.encode(out);
        }
        Value::Signed(signed) => {
            wire::put_variant(form::SIGNED, out);
            signed.signer().encode(out);
            signed.digest_or(Digest::of).encode(out);
        }
        Value::Unit
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Tok(_)
        | Value::Loc(_)
        | Value::Str(_)
        | Value::Real(_)
        | Value::Digest(_)
        | Value::Function(_) => value.encode(out),
    }
}

fn put_all(number: u32, parts: &[Value], out: &mut Vec<u8>) {
    wire::put_variant(number, out);
    wire::put_len(parts.len(), out);
    parts.iter().for_each(|part| put(part, out));
}
