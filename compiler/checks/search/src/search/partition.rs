//! Successors, grouped by their shards.
//!
//! The thread that has found successors groups them. So the thread of a shard reads only the
//! successors of that shard, in order.

use crate::search::shard::{Batch, StateId, StateSize};
use crate::search::visited::{SHARDS, shard_of};
use crate::space::hash_index::{hash_row, with_width};

/// A copy of a batch of states, grouped by shard. The states of each shard keep their order.
#[derive(Default)]
pub(crate) struct Partition {
    /// The hashes of the states, in the order of the batch.
    ungrouped: Vec<u64>,
    /// For each shard, the index after its last state.
    ends: Vec<usize>,
    rows: Vec<u32>,
    hashes: Vec<u64>,
    from: Vec<StateId>,
    marks: Vec<u64>,
}

impl Partition {
    /// Replaces the contents by the states of `batch`, grouped by shard.
    pub(crate) fn fill(&mut self, batch: Batch<'_>) {
        // If all nodes are Byzantine, rows are empty, and there are no successors.
        if batch.from.is_empty() {
            return self.clear();
        }
        with_width(
            batch.width,
            #[inline(always)]
            |width| self.fill_with_width(Batch { width, ..batch }),
        );
    }

    /// Copies the states of `batch` into shard order with a counting sort. `batch` must not be
    /// empty.
    #[inline(always)]
    fn fill_with_width(&mut self, batch: Batch<'_>) {
        let Batch { width, words, .. } = batch;
        self.ungrouped.resize(batch.from.len(), 0);
        for (slot, row) in self.ungrouped.iter_mut().zip(batch.rows.chunks_exact(width)) {
            *slot = hash_row(row);
        }
        let mut next = [0; SHARDS];
        for hash in &self.ungrouped {
            next[shard_of(*hash)] += 1;
        }
        // The size of each shard's part becomes its start.
        next.iter_mut().fold(0, |start, size| start + std::mem::replace(size, start));

        let rows = grow_to_at_least(&mut self.rows, batch.rows.len());
        let from = grow_to_at_least(&mut self.from, batch.from.len());
        let marks = grow_to_at_least(&mut self.marks, batch.marks.len());
        let hashes = grow_to_at_least(&mut self.hashes, batch.from.len());
        let states = batch.rows.chunks_exact(width).zip(batch.from).zip(&self.ungrouped);
        for (index, ((row, source), hash)) in states.enumerate() {
            let next = &mut next[shard_of(*hash)];
            let at = std::mem::replace(next, *next + 1);
            rows[at * width..][..width].copy_from_slice(row);
            from[at] = *source;
            hashes[at] = *hash;
            match words {
                0 => {}
                1 => marks[at] = batch.marks[index],
                _ => marks[at * words..][..words].copy_from_slice(batch.marks(index)),
            }
        }
        self.ends.clear();
        self.ends.extend(next);
    }

    /// The number of states.
    pub(crate) fn len(&self) -> usize {
        self.ends.last().copied().unwrap_or(0)
    }

    /// Removes all states but keeps the memory.
    pub(crate) fn clear(&mut self) {
        self.ends.clear();
    }

    /// Returns the states that belong to `shard`, and their hashes.
    pub(crate) fn states_of_shard(
        &self,
        shard: usize,
        StateSize { width, words }: StateSize,
    ) -> (Batch<'_>, &[u64]) {
        let end = |shard: usize| self.ends.get(shard).copied().unwrap_or(0);
        let start = shard.checked_sub(1).map_or(0, end);
        let end = end(shard);
        let states = Batch {
            width,
            words,
            rows: &self.rows[start * width..end * width],
            from: &self.from[start..end],
            marks: &self.marks[start * words..end * words],
        };
        (states, &self.hashes[start..end])
    }
}

/// Grows `buffer` to at least `len` elements, and returns all of it.
fn grow_to_at_least<T: Clone + Default>(buffer: &mut Vec<T>, len: usize) -> &mut [T] {
    buffer.resize(buffer.len().max(len), T::default());
    buffer
}
