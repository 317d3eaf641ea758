//! A sample of the bodies of a message, for systems in which Byzantine nodes can build far too
//! many.
//!
//! Nearly all combinations of parts are rejected, for example because their certificates do not
//! fit. A body that has occurred is consistent, and the runs differ enough to yield conflicting
//! bodies. So Byzantine nodes replay such bodies, and sign the bodies of others as their own.

use std::collections::BTreeSet;

use evc_runtime::{Loc, Signed, Value};

#[cfg(test)]
mod tests;

/// Returns at most `most` bodies, evenly spread over the bodies that have `occurred` and their
/// copies signed by each of `liars`.
pub(crate) fn sample_bodies(occurred: &BTreeSet<Value>, liars: &[Loc], most: usize) -> Vec<Value> {
    let own = occurred.iter().flat_map(|body| liars.iter().map(|liar| signed_by(body, *liar)));
    let all: BTreeSet<Value> = own.chain(occurred.iter().cloned()).collect();
    let gap = all.len().div_ceil(most.max(1)).max(1);
    all.into_iter().step_by(gap).take(most).collect()
}

/// Returns `body` with its outermost signatures replaced by signatures of `liar`. Signatures inside
/// collections stay unchanged.
fn signed_by(body: &Value, liar: Loc) -> Value {
    if let Value::Signed(signed) = body {
        return Value::Signed(Signed::new(liar, signed.content().clone()));
    }
    let Some(parts) = body.components() else { return body.clone() };
    let parts: Vec<Value> = parts.iter().map(|part| signed_by(part, liar)).collect();
    Value::product(body.fields().as_ref(), parts)
}
