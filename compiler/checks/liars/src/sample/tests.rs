//! The laws of a sample, on random bodies.

use evc_runtime::canonical::each_signed;
use evc_runtime::rng::Rng;

use super::*;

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
    let honest = |bodies: &BTreeSet<Value>| {
        let mut found = BTreeSet::new();
        each_signed(&Value::list(bodies.clone()), &mut |value, content| {
            found.insert((*value.signer(), content.clone()));
        });
        found.retain(|(signer, _)| !liars.contains(signer));
        found
    };
    let mut has_new_bodies = false;
    for seed in 0..200 {
        let rng = &mut Rng::new(seed);
        let occurred: BTreeSet<_> = (0..rng.below(9)).map(|_| random_body(rng, 3)).collect();
        let most = rng.below(20) as usize;
        let sample = BTreeSet::from_iter(sample_bodies(&occurred, &liars, most));
        assert!(sample.len() <= most, "seed {seed}");
        assert!(honest(&sample).is_subset(&honest(&occurred)), "seed {seed}");
        assert!(most < 2 * occurred.len() || occurred.is_subset(&sample), "seed {seed}");
        has_new_bodies |= !sample.is_subset(&occurred);
    }
    assert!(has_new_bodies);
}
