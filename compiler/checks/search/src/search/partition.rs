//! Successors, grouped by their shards.
//!
//! The thread that has found successors groups them. So the thread of a shard reads only the
//! successors of that shard, in order.

use crate::search::shard::{Batch, StateId, StateSize};
use crate::search::visited::{SHARDS, shard_of};
use crate::space::hash_index::{hash, with_width};

/// A copy of a batch, in which the states of each shard follow each other and keep their order.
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
    /// Replaces its states by those of a batch.
    pub(crate) fn fill(&mut self, batch: Batch<'_>) {
        // If all nodes lie, rows have no length, and there are no successors.
        if batch.from.is_empty() {
            return self.clear();
        }
        with_width(
            batch.width,
            #[inline(always)]
            |width| self.fill_with_width(Batch { width, ..batch }),
        );
    }

    #[inline(always)]
    fn fill_with_width(&mut self, batch: Batch<'_>) {
        let Batch { width, words, .. } = batch;
        self.ungrouped.resize(batch.from.len(), 0);
        for (slot, row) in self.ungrouped.iter_mut().zip(batch.rows.chunks_exact(width)) {
            *slot = hash(row);
        }
        let mut next = [0; SHARDS];
        self.ungrouped.iter().for_each(|hash| next[shard_of(*hash)] += 1);
        // The size of each shard's part becomes its start.
        next.iter_mut().fold(0, |start, size| start + std::mem::replace(size, start));

        let rows = at_least(&mut self.rows, batch.rows.len());
        let from = at_least(&mut self.from, batch.from.len());
        let marks = at_least(&mut self.marks, batch.marks.len());
        let hashes = at_least(&mut self.hashes, batch.from.len());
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

    /// The states of a shard, and their hashes.
    pub(crate) fn of_shard(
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

/// A buffer with at least `len` elements.
fn at_least<T: Clone + Default>(buffer: &mut Vec<T>, len: usize) -> &mut [T] {
    buffer.resize(buffer.len().max(len), T::default());
    buffer
}
