//! Patience: timers, actions and requests wait until the system is at rest.
//!
//! In other runs, timers use up all terms or ballots before a leader has done any work. A patient
//! run lets the system finish what it has begun, as far as a partition allows. The partition
//! changes only when the system is at rest, so a node misses whole operations, and may later stand
//! for election with outdated knowledge.

use evc_runtime::rng::Rng;

use super::{Attributes, Slowdown, hash_pair, pick_one};

/// The minimum slowness of work that waits until the system is at rest.
const WAITING: u32 = 16;

/// The slowness of a message that crosses the partition. It arrives only if nothing else is left.
const CUT: u32 = 36;

/// The possible slownesses of stale messages. They make such messages arrive at once, one at a time
/// when the system is at rest, or after everything else.
pub(in crate::mixed) const STALE_SLOWNESSES: [u32; 4] = [0, 0, WAITING + 2, CUT];

/// The share of the seeds whose runs are patient, in 64ths.
const SHARE: u64 = 24;

/// Returns whether the run with `seed` is patient, provided that it has no calm phase.
pub(in crate::mixed) fn is_patient(seed: u64) -> bool {
    hash_pair(seed, 1) % 64 < SHARE
}

/// The random choices of a patient run.
#[derive(Clone, Copy)]
pub(in crate::mixed) struct Patience {
    /// The mean number of steps at rest for which a partition lasts.
    partition_gap: u64,
    /// The number of different slownesses that the kinds of timer and request can have.
    spread: u64,
}

impl Patience {
    pub(in crate::mixed) fn random(rng: &mut Rng) -> Self {
        Self { partition_gap: pick_one(&[2, 4, 8], rng), spread: pick_one(&[1, 2, 4], rng) }
    }

    /// Decides at random whether a new partition begins when a job with `slowdown` is done. Only a
    /// job that has waited for the system to come to rest can end a partition.
    pub(in crate::mixed) fn ends_partition(self, slowdown: Slowdown, rng: &mut Rng) -> bool {
        slowdown.slowness >= WAITING && rng.below(self.partition_gap) == 0
    }

    /// Returns the slowdown of a message with `attributes` while the partition with index
    /// `partition` lasts.
    pub(in crate::mixed) fn slowdown(
        self,
        salt: u64,
        attributes: Attributes,
        partition: u32,
    ) -> Slowdown {
        let side = |node: usize| hash_pair(hash_pair(!salt, partition.into()), node as u64) % 2;
        let is_held = attributes.from.is_some_and(|from| side(from) != side(attributes.to));
        let slowness = if is_held {
            CUT
        } else if attributes.is_spontaneous {
            let of_kind = (hash_pair(salt, attributes.header.into()) % self.spread) as u32;
            WAITING + of_kind + u32::from(!attributes.is_request)
        } else {
            0
        };
        Slowdown { slowness, is_held, until: u32::MAX }
    }
}
