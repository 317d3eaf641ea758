//! The successors of many states, which several threads find and add.
//!
//! Exploring and changing alternate: first all threads compute successors and only read, then each
//! adds the results to one shard of the visited states at a time. The result does not depend on the
//! number of threads, because results keep the order of the states from which they were found.

use crate::search::visited::{SHARDS, Visited};
use crate::search::workers::{ExpansionContext, Source, SuccessorBatch};
use crate::space::collapse::Missing;
use crate::threads::{in_parallel, useful};

/// The number of successors whose addition takes as long as waking a thread.
const SUCCESSORS_FOR_WAKING: usize = 512;

/// The least number of states that a thread takes at a time.
const CHUNK_MIN: usize = 32;

/// The batches of all chunks and rounds of an expansion, in their order.
#[derive(Default)]
pub(crate) struct SuccessorBatches {
    /// The batches after the first `used` ones only keep their memory.
    all: Vec<SuccessorBatch>,
    used: usize,
}

/// The states that have missed cache entries.
#[derive(Default)]
pub(crate) struct Deferred {
    pub(crate) states: Vec<Source>,
    /// These entries, sorted, so that their order does not depend on the chunks.
    pub(crate) missing: Vec<Missing>,
}

impl SuccessorBatches {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &SuccessorBatch> {
        self.all[..self.used].iter()
    }

    /// The number of successors.
    pub(crate) fn len(&self) -> usize {
        self.iter().map(SuccessorBatch::len).sum()
    }

    pub(crate) fn clear(&mut self) {
        self.used = 0;
    }

    /// Appends an empty batch.
    pub(crate) fn push(&mut self) -> &mut SuccessorBatch {
        self.used += 1;
        self.all.resize_with(self.all.len().max(self.used), SuccessorBatch::default);
        let batch = &mut self.all[self.used - 1];
        batch.clear();
        batch
    }

    /// Appends the successors of those states that miss no cache entry. After a violation, it
    /// appends and defers nothing.
    pub(crate) fn expand(
        &mut self,
        sources: &[Source],
        context: ExpansionContext<'_>,
        threads: usize,
    ) -> Deferred {
        let threads = useful(threads, sources.len() / CHUNK_MIN);
        let chunks = chunks(sources, threads);
        let first = self.used;
        // Otherwise each batch would keep the memory of the largest chunk that it ever had.
        self.all.truncate(first + chunks.len());
        for _ in &chunks {
            self.push();
        }
        let batches = &mut self.all[first..self.used];
        let mut parts: Vec<Deferred> = chunks.iter().map(|_| Deferred::default()).collect();
        let work = chunks.iter().zip(&mut *batches).zip(&mut parts);
        in_parallel(threads, work, |((chunk, batch), deferred)| {
            *deferred = expand_chunk(chunk, context, batch);
        });
        let mut deferred = Deferred::default();
        if let Some(at) = batches.iter().position(|batch| batch.bad_step.is_some()) {
            self.used = first + at + 1;
            return deferred;
        }
        for Deferred { states, missing } in parts {
            deferred.states.extend(states);
            deferred.missing.extend(missing);
        }
        // A stable sort only merges the sorted parts.
        deferred.missing.sort();
        deferred.missing.dedup();
        deferred
    }

    /// The number of successors that are not among the visited states. Some of them may be equal.
    pub(crate) fn unvisited(&self, visited: &Visited) -> u64 {
        let rows = self.iter().flat_map(|batch| {
            let states = batch.states(visited.size());
            (0..batch.len()).map(move |at| states.row(at))
        });
        rows.filter(|row| visited.find(row).is_none()).count() as u64
    }

    /// Adds the successors to the visited states.
    pub(crate) fn add_to(&self, visited: &mut Visited, threads: usize) {
        let size = visited.size();
        let grouped: usize = self.iter().map(|batch| batch.partition.len()).sum();
        assert_eq!(grouped, self.len(), "all successors were grouped by their shards");
        let threads = useful(threads, grouped / SUCCESSORS_FOR_WAKING).min(SHARDS);
        // One shard after the other, so that its index and its newest rows stay in the cache.
        in_parallel(threads, visited.shards.iter_mut().enumerate(), |(number, shard)| {
            for successors in self.iter().filter(|batch| batch.len() > 0) {
                let (states, hashes) = successors.partition.of_shard(number, size);
                shard.add_all(states, hashes);
            }
        });
    }
}

/// Divides states into chunks that get smaller, so that all threads end at about the same time
/// (guided self-scheduling; C. Polychronopoulos, D. Kuck, 1987). Each shard has to visit each
/// chunk, so there are not many more than threads.
fn chunks(mut sources: &[Source], threads: usize) -> Vec<&[Source]> {
    let shares = 2 * threads - 1;
    let least = CHUNK_MIN.max(sources.len() / shares.max(SHARDS));
    let next = || {
        let size = least.max(sources.len() / shares).min(sources.len());
        sources.split_off(..size).filter(|chunk| !chunk.is_empty())
    };
    std::iter::from_fn(next).collect()
}

fn expand_chunk(
    sources: &[Source],
    context: ExpansionContext<'_>,
    batch: &mut SuccessorBatch,
) -> Deferred {
    let mut deferred = Deferred::default();
    for source in sources {
        let missing = batch.explore(*source, context);
        if !missing.is_empty() {
            deferred.states.push(*source);
            deferred.missing.extend(missing);
        }
        if batch.bad_step.is_some() {
            break;
        }
    }
    batch.partition(context.visited.size());
    deferred.missing.sort_unstable();
    deferred.missing.dedup();
    deferred
}
