//! The visited states, stored in full.
//!
//! A state is a row of component numbers, each of which takes four bytes. For systems of up to four
//! nodes this is less than a reliable fingerprint would take, and for others little more. So states
//! are stored and compared in full, verdicts do not depend on the absence of hash collisions, and
//! states that wait to be explored take no additional memory.
//!
//! The table has [`SHARDS`] parts, selected by the hashes of the states, so that several threads
//! can add states at the same time. Each shard receives its states in the same order for any number
//! of threads, so the result is the same.

use std::borrow::Cow;
use std::io;

use crate::search::shard::{Reached, Shard, StateId, StateSize};
use crate::search::spill::Disk;
use crate::space::hash_index::{self, hash_row};

#[cfg(test)]
mod tests;

/// The number of shards. The order in which states are explored depends on it.
pub(crate) const SHARDS: usize = 64;

/// The number of bits of a `StateId` that select the shard.
const SHARD_BITS: u32 = SHARDS.ilog2();

/// The maximum number of states.
pub(crate) const CAPACITY: u64 = hash_index::CAPACITY as u64 * SHARDS as u64 / 8 * 7;

/// Returns the index of the shard that stores states with this `hash`.
pub(crate) fn shard_of(hash: u64) -> usize {
    hash as usize % SHARDS
}

/// The states visited.
pub(crate) struct Visited {
    width: usize,
    words: usize,
    pub(crate) shards: Vec<Shard>,
}

impl Visited {
    /// Creates an empty table for rows of `width` numbers, each with `words` words of marks.
    pub(crate) fn new(width: usize, words: usize) -> Self {
        Self { width, words, shards: (0..SHARDS).map(|_| Shard::new(width, words)).collect() }
    }

    /// The number of states.
    pub(crate) fn len(&self) -> u64 {
        self.shards.iter().map(|shard| u64::from(shard.len())).sum()
    }

    /// Returns the length of a row and the number of mark words of each stored state.
    pub(crate) fn state_size(&self) -> StateSize {
        StateSize { width: self.width, words: self.words }
    }

    /// The number of states in each shard.
    pub(crate) fn shard_sizes(&self) -> [u32; SHARDS] {
        std::array::from_fn(|shard| self.shards[shard].len())
    }

    /// Returns the ID of the state `row`, if it was visited.
    pub(crate) fn find(&self, row: &[u32]) -> Option<StateId> {
        let hash = hash_row(row);
        let number = self.shards[shard_of(hash)].find_or_vacancy(hash, row).ok()?;
        Some(state_id(shard_of(hash), number))
    }

    /// Adds a state. Returns whether it is new.
    pub(crate) fn add(&mut self, reached: Reached<'_>) -> bool {
        self.shards[shard_of(reached.hash)].add(reached)
    }

    /// The row of a state.
    #[inline]
    pub(crate) fn row(&self, id: StateId) -> Cow<'_, [u32]> {
        let (shard, number) = split_state_id(id);
        self.shards[shard].row(number)
    }

    /// Returns the state from which the state `id` was first reached. The initial state is its own
    /// parent.
    pub(crate) fn parent(&self, id: StateId) -> StateId {
        let (shard, number) = split_state_id(id);
        self.shards[shard].parent(number)
    }

    /// The marks of a state.
    pub(crate) fn marks(&self, id: StateId) -> &[u64] {
        let (shard, number) = split_state_id(id);
        self.shards[shard].marks(number)
    }

    /// Records that `states` are being explored with their current marks.
    pub(crate) fn set_explored(&mut self, states: &[StateId]) {
        if self.words > 0 {
            for (shard, number) in states.iter().map(|id| split_state_id(*id)) {
                self.shards[shard].set_explored(number);
            }
        }
    }

    /// Records that only an ample subset of the choices of the state `id` is taken.
    pub(crate) fn set_reduced(&mut self, id: StateId) {
        let (shard, number) = split_state_id(id);
        self.shards[shard].set_reduced(number);
    }

    /// Whether only some choices of a state were taken.
    pub(crate) fn is_reduced(&self, id: StateId) -> bool {
        let (shard, number) = split_state_id(id);
        self.shards[shard].is_reduced(number)
    }

    /// Moves on to the next depth. Returns the states that have to be explored again there.
    pub(crate) fn advance_depth(&mut self) -> Vec<StateId> {
        let all = self.shards.iter_mut().enumerate();
        let again = |(shard, states): (usize, &mut Shard)| {
            states.advance_depth().into_iter().map(move |number| state_id(shard, number))
        };
        all.flat_map(again).collect()
    }

    /// Moves to `disk` the states of each shard whose index is below that shard's entry in `ends`.
    pub(crate) fn spill_to_disk(
        &mut self,
        ends: &[u32; SHARDS],
        disk: &dyn Disk,
    ) -> io::Result<()> {
        self.shards
            .iter_mut()
            .zip(ends)
            .try_for_each(|(shard, end)| shard.spill_to_disk(*end, disk))
    }

    /// Returns how many bytes [`Self::spill_to_disk`] would free with these `ends`.
    pub(crate) fn spillable_bytes(&self, ends: &[u32; SHARDS]) -> u64 {
        self.shards.iter().zip(ends).map(|(shard, end)| shard.spillable_bytes(*end)).sum()
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.shards.iter().map(Shard::bytes).sum()
    }

    /// The memory that the table may take after `more` states are added, in bytes.
    pub(crate) fn bytes_after_adding(&self, more: u64) -> u64 {
        let state = (self.width + 1) * size_of::<u32>() + self.words * size_of::<u64>() + 1;
        let slots: u64 = self.shards.iter().map(Shard::bytes_grown).sum();
        self.bytes() + slots + more * state as u64
    }
}

/// Packs a `shard` and an index within it into a `StateId`.
pub(crate) fn state_id(shard: usize, number: u32) -> StateId {
    number << SHARD_BITS | shard as u32
}

/// Splits `id` into its shard and its index within that shard.
pub(crate) fn split_state_id(id: StateId) -> (usize, u32) {
    ((id as usize) % SHARDS, id >> SHARD_BITS)
}

/// Returns the states that were added while the shards grew from the sizes `from` to the sizes
/// `to`.
pub(crate) fn states_added_between(
    from: [u32; SHARDS],
    to: [u32; SHARDS],
) -> impl Iterator<Item = StateId> {
    (0..SHARDS)
        .flat_map(move |shard| (from[shard]..to[shard]).map(move |number| state_id(shard, number)))
}
