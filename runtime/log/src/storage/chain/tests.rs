//! Chains of equal and of different batches.

use proptest::prelude::*;

use super::{Chain, Checkpoint, STEPS_MAX};
use crate::batch::{Batch, BatchId};

fn batch(number: u8) -> Batch {
    Batch::new(BatchId { proposer: 1, number: number.into() }, std::iter::empty())
}

/// The chain of the batches after an origin.
fn chain(numbers: &[u8], origin: usize) -> Chain {
    let chain = Chain::new(Checkpoint::at_origin(origin as u64));
    for number in numbers.iter().skip(origin) {
        chain.push(&batch(*number));
    }
    chain
}

proptest! {
    #[test]
    fn hashes_are_equal_if_all_batches_so_far_are(
        one in prop::collection::vec(0..2_u8, 6),
        other in prop::collection::vec(0..2_u8, 6),
    ) {
        let chains = [chain(&one, 0), chain(&other, 0)];
        for (length, (own, others)) in (1..).zip(one.iter().zip(&other)) {
            let [left, right] =
                chains.each_ref().map(|chain| chain.checkpoint_at(length as u64).unwrap());
            prop_assert_eq!(left == right, one.get(..length) == other.get(..length));
            prop_assert_eq!(chains[0].contradicts(length as u64, &batch(*others)), own != others);
        }
    }

    #[test]
    fn a_chain_that_has_adopted_an_earlier_origin_equals_its_peer(
        numbers in prop::collection::vec(any::<u8>(), 8),
        origin in 1..=8_usize,
        position in 0..=8_u64,
    ) {
        let whole = chain(&numbers, 0);
        let late = chain(&numbers, origin);
        prop_assert!(!whole.rebase_on_earlier_origin(late.last_checkpoint()));
        let is_adopted = late.rebase_on_earlier_origin(whole.checkpoint_at(position).unwrap());
        prop_assert_eq!(is_adopted, position >= origin as u64);
        prop_assert_eq!(late.agrees_with(whole.last_checkpoint()), is_adopted.then_some(true));
    }
}

#[test]
fn a_long_chain_keeps_only_its_end() {
    let short = chain(&[7; 3], 0);
    let long = chain(&vec![7; STEPS_MAX + 3], 0);
    assert_eq!(
        [long.checkpoint_at(2), long.checkpoint_at(3)],
        [None, Some(short.last_checkpoint())]
    );
    assert_eq!(long.checkpoint_at(STEPS_MAX as u64 + 4), None);
}
