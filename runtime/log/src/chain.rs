//! The hash chain of a member's batches, by which members notice that they differ.
//!
//! The hash at a position covers the batch there and the hash before it. A chain begins at its
//! *origin*: position 0, or that of a backup or of a snapshot of version 0.1.0, which have no hash.
//! Only chains with the same origin can be compared, so a member adopts the chain of a peer that
//! has an earlier origin.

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
    /// The beginning of a new chain.
    pub fn origin(position: u64) -> Self {
        Self { origin: position, position, hash: 0 }
    }
}

/// A batch in a chain.
struct Step {
    /// The [`digest`] of this batch alone.
    digest: u64,
    /// The hash of the chain up to it.
    hash: u64,
}

/// The length and the checksum of a batch. Members differ by accident, so a cryptographic hash of
/// all commands would not be worth its time.
fn digest(batch: &Batch) -> u64 {
    (batch.bytes().len() as u64) << 32 | u64::from(crc32fast::hash(batch.bytes()))
}

/// The end of a chain.
struct Tail {
    start: Checkpoint,
    /// The batches after `start`.
    steps: VecDeque<Step>,
}

impl Tail {
    fn step(&self, position: u64) -> Option<&Step> {
        self.steps.get(usize::try_from(position.checked_sub(self.start.position + 1)?).ok()?)
    }

    fn last(&self) -> Checkpoint {
        let position = self.start.position + self.steps.len() as u64;
        let hash = self.steps.back().map_or(self.start.hash, |step| step.hash);
        Checkpoint { position, hash, ..self.start }
    }

    fn push(&mut self, digest: u64) {
        let hash = hash64([self.last().hash, digest].map(u64::to_be_bytes).as_flattened());
        self.steps.push_back(Step { digest, hash });
        let is_long = self.steps.len() > STEPS_MAX;
        if let Some(Step { hash, .. }) = self.steps.pop_front_if(|_| is_long) {
            self.start = Checkpoint { position: self.start.position + 1, hash, ..self.start };
        }
    }
}

/// The chain of an archive. Clones share it.
#[derive(Clone)]
pub(crate) struct Chain(Arc<Mutex<Tail>>);

impl Chain {
    pub fn new(start: Checkpoint) -> Self {
        Self(Arc::new(Mutex::new(Tail { start, steps: VecDeque::new() })))
    }

    fn lock(&self) -> MutexGuard<'_, Tail> {
        host::lock(&self.0)
    }

    /// Goes on from the checkpoint of a fetched snapshot.
    pub fn reset(&self, start: Checkpoint) {
        *self.lock() = Tail { start, steps: VecDeque::new() };
    }

    /// Appends the batch with the next position.
    pub fn push(&self, batch: &Batch) {
        let digest = digest(batch);
        self.lock().push(digest);
    }

    /// The oldest checkpoint that it still has.
    pub fn first(&self) -> Checkpoint {
        self.lock().start
    }

    pub fn last(&self) -> Checkpoint {
        self.lock().last()
    }

    /// The checkpoint at a position, unless that is too old or not reached yet.
    pub fn at(&self, position: u64) -> Option<Checkpoint> {
        let tail = self.lock();
        let later =
            tail.step(position).map(|step| Checkpoint { position, hash: step.hash, ..tail.start });
        later.or(Some(tail.start).filter(|start| start.position == position))
    }

    /// Whether the chain has the checkpoint of a peer; `None` if the two cannot be compared.
    pub fn agrees_with(&self, peer: Checkpoint) -> Option<bool> {
        self.at(peer.position).filter(|own| own.origin == peer.origin).map(|own| own == peer)
    }

    /// Whether the chain is known to have another batch at a position.
    pub fn contradicts(&self, position: u64, batch: &Batch) -> bool {
        let digest = digest(batch);
        self.lock().step(position).is_some_and(|step| step.digest != digest)
    }

    /// Continues the chain of a peer with the own later batches, if that chain has an earlier
    /// origin, and this one still has its position. Returns whether it has done so.
    pub fn adopt(&self, peer: Checkpoint) -> bool {
        let mut tail = self.lock();
        let is_kept = (tail.start.position..=tail.last().position).contains(&peer.position);
        let is_adopted = peer.origin < tail.start.origin && is_kept;
        if is_adopted {
            let own = std::mem::replace(&mut *tail, Tail { start: peer, steps: VecDeque::new() });
            let later = (peer.position + 1..).map_while(|position| own.step(position));
            later.for_each(|step| tail.push(step.digest));
        }
        is_adopted
    }
}
