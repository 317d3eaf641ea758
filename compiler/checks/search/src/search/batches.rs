//! The successors of many states, which several threads find and add.
//!
//! Two phases alternate. First, all threads compute successors and only read shared data. Then each
//! thread adds the results to one shard of the visited states at a time. The result does not depend
//! on the number of threads, because successors keep the order of their source states.

use crate::search::visited::{SHARDS, Visited};
use crate::search::workers::{ExpansionContext, Source, SuccessorBatch};
use crate::space::collapse::Missing;
use crate::threads::{for_each_in_parallel, useful_thread_count};

/// The number of successors that take as long to add as a thread takes to wake.
const SUCCESSORS_FOR_WAKING: usize = 512;

/// The minimum number of states that a thread takes at a time.
const CHUNK_MIN: usize = 32;

/// The batches of all chunks and rounds of an expansion, in their order.
#[derive(Default)]
pub(crate) struct SuccessorBatches {
    /// The batches. Only the first `used` hold successors, and the rest are kept to reuse their
    /// memory.
    all: Vec<SuccessorBatch>,
    used: usize,
}

/// The states whose expansion was deferred because cache entries were missing.
#[derive(Default)]
pub(crate) struct Deferred {
    pub(crate) states: Vec<Source>,
    /// The missing cache entries, sorted so that their order does not depend on the chunks.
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

    /// Appends an empty batch, and returns it.
    pub(crate) fn push_empty_batch(&mut self) -> &mut SuccessorBatch {
        self.used += 1;
        self.all.resize_with(self.all.len().max(self.used), SuccessorBatch::default);
        let batch = &mut self.all[self.used - 1];
        batch.clear();
        batch
    }

    /// Appends the successors of `sources`, using up to `threads` threads. Returns the states that
    /// could not be expanded because cache entries are missing. If a step is a violation, the
    /// successors after it are dropped and nothing is deferred.
    pub(crate) fn expand_in_parallel(
        &mut self,
        sources: &[Source],
        context: ExpansionContext<'_>,
        threads: usize,
    ) -> Deferred {
        let threads = useful_thread_count(threads, sources.len() / CHUNK_MIN);
        let chunks = split_into_chunks(sources, threads);
        let first = self.used;
        // Otherwise each batch would keep the memory of the largest chunk that it ever had.
        self.all.truncate(first + chunks.len());
        for _ in &chunks {
            self.push_empty_batch();
        }
        let batches = &mut self.all[first..self.used];
        let mut parts: Vec<Deferred> = chunks.iter().map(|_| Deferred::default()).collect();
        let work = chunks.iter().zip(&mut *batches).zip(&mut parts);
        for_each_in_parallel(threads, work, |((chunk, batch), deferred)| {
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
    pub(crate) fn count_unvisited(&self, visited: &Visited) -> u64 {
        let rows = self.iter().flat_map(|batch| {
            let states = batch.as_batch(visited.state_size());
            (0..batch.len()).map(move |at| states.row(at))
        });
        rows.filter(|row| visited.find(row).is_none()).count() as u64
    }

    /// Adds the successors to the visited states.
    pub(crate) fn add_to(&self, visited: &mut Visited, threads: usize) {
        let size = visited.state_size();
        let grouped: usize = self.iter().map(|batch| batch.partition.len()).sum();
        assert_eq!(grouped, self.len(), "all successors were grouped by their shards");
        let threads = useful_thread_count(threads, grouped / SUCCESSORS_FOR_WAKING).min(SHARDS);
        // Each thread fills one shard at a time, so that the shard's index and newest rows stay in
        // the processor cache.
        for_each_in_parallel(threads, visited.shards.iter_mut().enumerate(), |(number, shard)| {
            for successors in self.iter().filter(|batch| batch.len() > 0) {
                let (states, hashes) = successors.partition.states_of_shard(number, size);
                shard.add_all(states, hashes);
            }
        });
    }
}

/// Splits `sources` into chunks of decreasing size, so that all threads finish at about the same
/// time (guided self-scheduling; C. Polychronopoulos, D. Kuck, 1987). Each shard has to visit each
/// chunk, so there are not many more chunks than threads.
fn split_into_chunks(mut sources: &[Source], threads: usize) -> Vec<&[Source]> {
    let shares = 2 * threads - 1;
    let least = CHUNK_MIN.max(sources.len() / shares.max(SHARDS));
    let next = || {
        let size = least.max(sources.len() / shares).min(sources.len());
        sources.split_off(..size).filter(|chunk| !chunk.is_empty())
    };
    std::iter::from_fn(next).collect()
}

/// Adds the successors of `sources` to `batch`, up to the first violation. Returns the states that
/// need missing cache entries.
fn expand_chunk(
    sources: &[Source],
    context: ExpansionContext<'_>,
    batch: &mut SuccessorBatch,
) -> Deferred {
    let mut deferred = Deferred::default();
    for source in sources {
        let missing = batch.expand_state(*source, context);
        if !missing.is_empty() {
            deferred.states.push(*source);
            deferred.missing.extend(missing);
        }
        if batch.bad_step.is_some() {
            break;
        }
    }
    batch.group_by_shard(context.visited.state_size());
    deferred.missing.sort_unstable();
    deferred.missing.dedup();
    deferred
}
