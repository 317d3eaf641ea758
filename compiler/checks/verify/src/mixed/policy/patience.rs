//! Patience: timers, actions and requests wait until the system is at rest.
//!
//! In other runs, timers use up all terms or ballots before a leader has done any work. A patient
//! run lets the system finish what it has begun, as far as a partition allows. The partition
//! changes only at rest, so a node misses whole operations, and may later stand for election with
//! what it knew before them.

use evc_runtime::rng::Rng;

use super::{Attributes, Slowdown, any, mix};

/// The least slowness of work that waits until the system is at rest.
const WAITING: u32 = 16;

/// The slowness of a message that crosses the partition. It arrives only if nothing else is left.
const CUT: u32 = 36;

/// The slownesses that stale messages can have: they arrive at once, singly at rest, or last.
pub(in crate::mixed) const STALE_SLOWNESSES: [u32; 4] = [0, 0, WAITING + 2, CUT];

/// The share of the seeds whose runs are patient, in 64ths.
const SHARE: u64 = 24;

/// Whether the run with a seed is patient, unless it has a calm phase.
pub(in crate::mixed) fn is_patient(seed: u64) -> bool {
    mix(seed, 1) % 64 < SHARE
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
    pub(in crate::mixed) fn draw(rng: &mut Rng) -> Self {
        Self { partition_gap: any(&[2, 4, 8], rng), spread: any(&[1, 2, 4], rng) }
    }

    /// Whether a new partition begins at the step of a job with a slowdown.
    pub(in crate::mixed) fn ends_partition(self, slowdown: Slowdown, rng: &mut Rng) -> bool {
        slowdown.slowness >= WAITING && rng.below(self.partition_gap) == 0
    }

    /// The slowdown of a message during the partition with a number.
    pub(in crate::mixed) fn slowdown(
        self,
        salt: u64,
        attributes: Attributes,
        partition: u32,
    ) -> Slowdown {
        let side = |node: usize| mix(mix(!salt, partition.into()), node as u64) % 2;
        let is_held = attributes.from.is_some_and(|from| side(from) != side(attributes.to));
        let slowness = if is_held {
            CUT
        } else if attributes.is_spontaneous {
            let of_kind = (mix(salt, attributes.header.into()) % self.spread) as u32;
            WAITING + of_kind + u32::from(!attributes.is_request)
        } else {
            0
        };
        Slowdown { slowness, is_held, until: u32::MAX }
    }
}
