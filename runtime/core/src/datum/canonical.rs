//! The canonical form of values: the bytes from which digests are computed.
//!
//! The canonical form is the self-describing encoding (see [`Datum`] for `Value`), in which a tag
//! precedes each part, with these differences:
//!
//! - A bag is encoded as the sorted digests of its elements, because the order of the elements does
//!   not affect equality.
//! - A signed value is encoded as its signer and the digest of its content. So the canonical form
//!   contains no signatures, and computing it takes linear time however deeply signed values nest.
//! - A record is encoded as the tuple of its values, so digests stay the same when a tuple becomes
//!   a record.
//!
//! If two signed types have the same canonical form, a [tag](crate::signed_types) distinguishes
//! them.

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
    /// Computes the SHA-256 digest of the canonical form of `datum`.
    pub fn of(datum: &impl Datum) -> Self {
        let mut bytes = Vec::new();
        encode_canonical(&datum.to_value(), &mut bytes);
        Self::from(<[u8; 32]>::from(Sha256::digest(&bytes)))
    }
}

impl Value {
    /// Returns the digest of the value, or `None` if it contains functions, which evml cannot
    /// compare. Two digests are equal if and only if their values are equal.
    pub fn digest(&self) -> Option<Digest> {
        self.equals(self).map(|_| Digest::of(self))
    }
}

/// A visitor of signed values. It receives each signed value with its content removed, and the
/// digest of that content.
pub type Visit<'v> = dyn FnMut(&Signed<()>, &Digest) + 'v;

/// Calls `visit` with each signed value inside `value` and the digest of its content. Inner values
/// are visited first.
pub fn each_signed(value: &Value, visit: &mut Visit<'_>) {
    value.each_inside(&mut |inner| each_signed(inner, visit));
    if let Value::Signed(signed) = value {
        visit(&signed.with_content(()), signed.digest_or_compute(Digest::of));
    }
}

/// Appends the canonical form of `value` to `out`.
fn encode_canonical(value: &Value, out: &mut Vec<u8>) {
    let put_parts = |number, parts: &[&Value], out: &mut Vec<u8>| {
        wire::put_variant(number, out);
        for part in parts {
            encode_canonical(part, out);
        }
    };
    match value {
        Value::Tuple(parts) => encode_canonical_sequence(form::TUPLE, parts, out),
        Value::Record(record) => encode_canonical_sequence(form::TUPLE, record.values(), out),
        Value::List(parts) => encode_canonical_sequence(form::LIST, parts, out),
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
            encode_canonical(inner, out);
        }
        Value::Map(entries) => {
            wire::put_variant(form::MAP, out);
            wire::put_len(entries.len(), out);
            for (key, value) in entries {
                encode_canonical(key, out);
                encode_canonical(value, out);
            }
        }
        Value::Msg(msg) => {
            wire::put_variant(form::MSG, out);
            msg.encode_header(out);
            encode_canonical(&msg.body, out);
            msg.authentic.encode(out);
        }
        Value::Signed(signed) => {
            wire::put_variant(form::SIGNED, out);
            signed.signer().encode(out);
            signed.digest_or_compute(Digest::of).encode(out);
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

/// Appends the tag `number` and the number of `parts` to `out`, followed by the canonical form of
/// each part.
fn encode_canonical_sequence(number: u32, parts: &[Value], out: &mut Vec<u8>) {
    wire::put_variant(number, out);
    wire::put_len(parts.len(), out);
    for part in parts {
        encode_canonical(part, out);
    }
}
