//! The hash chain of a member's batches, with which members detect that their logs differ.
//!
//! The hash at a position covers the batch there and the previous hash. A chain begins at its
//! *origin*. That is position 0, or the position of a backup or of a snapshot from version 0.1.0,
//! because these files have no hash. Only chains with the same origin can be compared, so a member
//! adopts the chain of a peer that has an earlier origin.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

use evc_net::host;
use serde::{Deserialize, Serialize};

use crate::batch::{Batch, hash64};

/// The number of positions whose hashes a member keeps, for peers that lag.
const STEPS_MAX: usize = 1 << 16;

/// The hash of the batches after an origin, up to a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Checkpoint {
    pub origin: u64,
    pub position: u64,
    pub hash: u64,
}

impl Checkpoint {
    /// Returns the first checkpoint of a new chain whose origin is `position`.
    pub fn at_origin(position: u64) -> Self {
        Self { origin: position, position, hash: 0 }
    }
}

/// A batch in a chain.
struct Step {
    /// The [`batch_digest`] of this batch alone.
    digest: u64,
    /// The hash of the chain up to and including this batch.
    hash: u64,
}

/// Returns the length and the CRC-32 of `batch`, packed into one number. Members differ only by
/// accident, so a cryptographic hash of all commands would not be worth its time.
fn batch_digest(batch: &Batch) -> u64 {
    (batch.bytes().len() as u64) << 32 | u64::from(crc32fast::hash(batch.bytes()))
}

/// The most recent part of a chain, which is kept in memory.
struct Tail {
    start: Checkpoint,
    /// The batches after `start`.
    steps: VecDeque<Step>,
}

impl Tail {
    /// Returns the step at `position`, if it is in the tail.
    fn step_at(&self, position: u64) -> Option<&Step> {
        self.steps.get(usize::try_from(position.checked_sub(self.start.position + 1)?).ok()?)
    }

    fn last_checkpoint(&self) -> Checkpoint {
        let position = self.start.position + self.steps.len() as u64;
        let hash = self.steps.back().map_or(self.start.hash, |step| step.hash);
        Checkpoint { position, hash, ..self.start }
    }

    /// Appends the batch with `digest`, and drops the oldest step if there are more than
    /// `STEPS_MAX`.
    fn push(&mut self, digest: u64) {
        let hash =
            hash64([self.last_checkpoint().hash, digest].map(u64::to_be_bytes).as_flattened());
        self.steps.push_back(Step { digest, hash });
        let is_long = self.steps.len() > STEPS_MAX;
        if let Some(Step { hash, .. }) = self.steps.pop_front_if(|_| is_long) {
            self.start = Checkpoint { position: self.start.position + 1, hash, ..self.start };
        }
    }
}

/// The hash chain of an archive. Clones share the same chain.
#[derive(Clone)]
pub(crate) struct Chain(Arc<Mutex<Tail>>);

impl Chain {
    pub fn new(start: Checkpoint) -> Self {
        Self(Arc::new(Mutex::new(Tail { start, steps: VecDeque::new() })))
    }

    fn lock(&self) -> MutexGuard<'_, Tail> {
        host::lock(&self.0)
    }

    /// Discards the chain and continues from `start`, the checkpoint of a fetched snapshot.
    pub fn reset(&self, start: Checkpoint) {
        *self.lock() = Tail { start, steps: VecDeque::new() };
    }

    /// Appends the batch with the next position.
    pub fn push(&self, batch: &Batch) {
        let digest = batch_digest(batch);
        self.lock().push(digest);
    }

    /// Returns the oldest checkpoint that the chain still has.
    pub fn first_checkpoint(&self) -> Checkpoint {
        self.lock().start
    }

    pub fn last_checkpoint(&self) -> Checkpoint {
        self.lock().last_checkpoint()
    }

    /// Returns the checkpoint at `position`, or `None` if that position is too old or not reached
    /// yet.
    pub fn checkpoint_at(&self, position: u64) -> Option<Checkpoint> {
        let tail = self.lock();
        let later = tail.step_at(position).map(|step| Checkpoint {
            position,
            hash: step.hash,
            ..tail.start
        });
        later.or(Some(tail.start).filter(|start| start.position == position))
    }

    /// Returns whether the checkpoint `peer` lies on this chain, or `None` if the two cannot be
    /// compared.
    pub fn agrees_with(&self, peer: Checkpoint) -> Option<bool> {
        self.checkpoint_at(peer.position)
            .filter(|own| own.origin == peer.origin)
            .map(|own| own == peer)
    }

    /// Returns whether the chain is known to have a batch other than `batch` at `position`.
    pub fn contradicts(&self, position: u64, batch: &Batch) -> bool {
        let digest = batch_digest(batch);
        self.lock().step_at(position).is_some_and(|step| step.digest != digest)
    }

    /// Rebases this chain on the checkpoint `peer`, and recomputes the hashes of the later batches.
    /// Does so only if `peer` has an earlier origin and this chain still covers its position.
    /// Returns whether the chain has changed.
    pub fn rebase_on_earlier_origin(&self, peer: Checkpoint) -> bool {
        let mut tail = self.lock();
        let is_kept =
            (tail.start.position..=tail.last_checkpoint().position).contains(&peer.position);
        let is_adopted = peer.origin < tail.start.origin && is_kept;
        if is_adopted {
            let own = std::mem::replace(&mut *tail, Tail { start: peer, steps: VecDeque::new() });
            let later = (peer.position + 1..).map_while(|position| own.step_at(position));
            for step in later {
                tail.push(step.digest);
            }
        }
        is_adopted
    }
}
