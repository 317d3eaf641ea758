//! A sample of the bodies of a message, for systems in which liars can make far too many.
//!
//! Nearly all combinations of parts are refused, for example because their certificates do not fit.
//! A body that has occurred is consistent, and the runs differ enough to give conflicting ones. So
//! liars repeat such bodies, and sign those of others as their own.

use std::collections::BTreeSet;

use evc_runtime::{Loc, Signed, Value};

/// At most `most` bodies that `liars` make of those that have `occurred`, evenly spread.
pub(crate) fn bodies(occurred: &BTreeSet<Value>, liars: &[Loc], most: usize) -> Vec<Value> {
    let own = occurred.iter().flat_map(|body| liars.iter().map(|liar| signed_by(body, *liar)));
    let all: BTreeSet<Value> = own.chain(occurred.iter().cloned()).collect();
    let gap = all.len().div_ceil(most.max(1)).max(1);
    all.into_iter().step_by(gap).take(most).collect()
}

/// A body in which a liar has replaced the outermost signatures, except those in collections.
fn signed_by(body: &Value, liar: Loc) -> Value {
    if let Value::Signed(signed) = body {
        return Value::Signed(Signed::new(liar, signed.content().clone()));
    }
    let Some(parts) = body.components() else { return body.clone() };
    let parts: Vec<Value> = parts.iter().map(|part| signed_by(part, liar)).collect();
    Value::product(body.fields().as_ref(), parts)
}

#[cfg(test)]
mod tests {
    use evc_runtime::rng::Rng;

    use super::*;
    use crate::signatures;

    fn random_body(rng: &mut Rng, depth: u32) -> Value {
        let kind = if depth == 0 { 0 } else { rng.below(4) };
        let signer = Loc::new(["a", "b", "liar"][rng.below(3) as usize]);
        let mut part = || random_body(rng, depth - 1);
        match kind {
            0 => Value::Int(rng.below(3) as i64),
            1 => Value::product(None, vec![part(), part()]),
            2 => Value::list(vec![part()]),
            _ => Value::Signed(Signed::new(signer, part())),
        }
    }

    #[test]
    fn a_sample_keeps_its_limit_and_forges_no_signature() {
        let liars = [Loc::new("liar")];
        let honest = |bodies: &BTreeSet<Value>| -> BTreeSet<Value> {
            bodies.iter().flat_map(|body| signatures(body, &liars, true)).collect()
        };
        let mut has_new_bodies = false;
        for seed in 0..200 {
            let rng = &mut Rng::new(seed);
            let occurred: BTreeSet<_> = (0..rng.below(9)).map(|_| random_body(rng, 3)).collect();
            let most = rng.below(20) as usize;
            let sample = BTreeSet::from_iter(bodies(&occurred, &liars, most));
            assert!(sample.len() <= most, "seed {seed}");
            assert!(honest(&sample).is_subset(&honest(&occurred)), "seed {seed}");
            assert!(most < 2 * occurred.len() || occurred.is_subset(&sample), "seed {seed}");
            has_new_bodies |= !sample.is_subset(&occurred);
        }
        assert!(has_new_bodies);
    }
}
