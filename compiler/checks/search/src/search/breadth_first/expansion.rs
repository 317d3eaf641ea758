//! The expansion of a batch: the successors of its states, and the cache entries that they need.
//!
//! Threads only read the caches, and defer a state if an entry is missing. If many states are
//! deferred, their entries are computed in bulk, and the threads try these states again. A new
//! entry can reveal further missing entries, so this takes several rounds. A single thread expands
//! the last few states.
//!
//! A violation ends the search, which would waste the possibly costly entries for all later states.
//! Growing prefixes of the deferred states are therefore expanded first.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Search};
use crate::ids::{Id as _, LabelId, NodeId};
use crate::observer::Monitor;
use crate::report::{Limit, Progress};
use crate::search::batches::{Deferred, SuccessorBatches};
use crate::search::shard::StateId;
use crate::search::workers::{ExpansionContext, Source, SuccessorBatch};
use crate::space::collapse::{Missing, MissingEntry};

/// The minimum number of deferred states that justifies another parallel round. It is lower in unit
/// tests, whose systems are small.
const ROUND_MIN: usize = if cfg!(test) { 4 } else { 128 };

/// The length of the first prefix, and the factor by which prefixes grow.
const PREFIX_MIN: usize = 8;
const PREFIX_GROWTH: usize = 16;

/// A prefix is expanded first only if the deferred states are at least this many times as numerous.
const PREFIX_SHARE: usize = 4;

/// The number of states or entries after which the progress callback is polled between bulks, so
/// that it can stop the search.
const POLLED_MIN: usize = 16;

/// The maximum number of states or entries whose missing steps are computed together.
const BULK_MAX: usize = 1 << 10;

/// Returns how many states or entries to process in the next bulk, given that the first `done`
/// needed `bytes` bytes. No limit can interrupt a bulk, so it should need only a small part of the
/// remaining memory `room`.
fn bulk_size(done: usize, bytes: u64, room: u64) -> usize {
    let fitting = room / 16 / (bytes / done.max(1) as u64 + 1);
    (fitting.min(3 * done as u64) as usize).clamp(1, BULK_MAX)
}

impl<P: Process<Msg: Sync> + Sync> Search<'_, P> {
    /// Appends the successors of `sources` to `batches`, up to the first violation. Missing cache
    /// entries are computed on the way.
    pub(super) fn expand_states(
        &mut self,
        mut sources: Vec<Source>,
        batches: &mut SuccessorBatches,
    ) -> ControlFlow<End> {
        // Parallel rounds do not suit transactions, which depend on the marks of a state, or
        // Byzantine messages, with which one entry has thousands of steps.
        let has_rounds = self.transactions.is_none() && !self.cache.has_lies();
        let mut prefix = PREFIX_MIN;
        loop {
            let Deferred { mut states, missing } =
                batches.expand_in_parallel(&sources, self.expansion_context(), self.threads);
            if !has_rounds || states.len() < ROUND_MIN {
                return self.expand_serially(&states, batches.push_empty_batch());
            }
            while prefix * PREFIX_SHARE <= states.len() {
                self.expand_states(states.drain(..prefix).collect(), batches)?;
                if batches.iter().any(|batch| batch.bad_step.is_some()) {
                    return ControlFlow::Continue(());
                }
                prefix *= PREFIX_GROWTH;
            }
            self.process_in_bulks(&missing, Self::compute_missing_entries)?;
            sources = states;
        }
    }

    /// Computes the missing cache `entries`, and then their images under symmetry.
    fn compute_missing_entries(&mut self, entries: &[Missing]) -> ControlFlow<End> {
        let steps = entries.iter().filter(|missing| missing.what == MissingEntry::Steps);
        let components = steps.map(|it| (NodeId::new(it.column.number()), it.component));
        self.compute_ahead(self.collapsed.jobs_for_components(components, &self.cache));
        let room = self.cache_memory_budget();
        for missing in entries {
            self.report_progress_in_batch()?;
            self.compute_missing_entry(*missing);
            self.check_cache_memory(room)?;
        }
        self.extend_symmetry_images()
    }

    /// Expands `sources` one by one on this thread, each as soon as its cache entries are computed.
    /// A violation ends only the expansion, because the successors before it still count.
    fn expand_serially(
        &mut self,
        sources: &[Source],
        batch: &mut SuccessorBatch,
    ) -> ControlFlow<End> {
        let room = self.cache_memory_budget();
        let flow = self.process_in_bulks(sources, |search, bulk| {
            if search.transactions.is_none() || !search.cache.has_lies() {
                let rows = bulk.iter().map(|source| search.visited.row(source.state));
                let components = search.collapsed.unexplored_components(rows);
                search
                    .compute_ahead(search.collapsed.jobs_for_components(components, &search.cache));
            }
            for source in bulk {
                search.expand_state(*source, batch, room).map_break(Some)?;
                if batch.bad_step.is_some() {
                    return ControlFlow::Break(None);
                }
            }
            ControlFlow::Continue(())
        });
        batch.group_by_shard(self.visited.state_size());
        flow.break_value().flatten().map_or(ControlFlow::Continue(()), ControlFlow::Break)
    }

    /// Adds the successors of `source` to `batch`, and computes missing cache entries until none is
    /// left. `room` limits the memory of the caches.
    fn expand_state(
        &mut self,
        source: Source,
        batch: &mut SuccessorBatch,
        room: u64,
    ) -> ControlFlow<End> {
        self.report_progress_in_batch()?;
        loop {
            let missing = batch.expand_state(source, self.expansion_context());
            if missing.is_empty() {
                return ControlFlow::Continue(());
            }
            for missing in missing {
                match missing.what {
                    MissingEntry::Transactions => self.find_transactions(source.state, missing)?,
                    _ => self.compute_missing_entry(missing),
                }
                self.check_cache_memory(room)?;
            }
            self.extend_symmetry_images()?;
        }
    }

    /// Calls `handle` on consecutive slices of `items`, which grow as long as the memory allows it.
    fn process_in_bulks<T, B: From<End>>(
        &mut self,
        items: &[T],
        mut handle: impl FnMut(&mut Self, &[T]) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        let first_bytes = self.cache.bytes();
        let mut done = 0;
        while done < items.len() {
            if done >= POLLED_MIN {
                let stopped = |()| End::Limit(Limit::Stopped).into();
                (self.progress)(&self.last_progress).map_break(stopped)?;
            }
            let bytes = self.cache.bytes();
            let size = bulk_size(
                done,
                bytes - first_bytes,
                self.cache_memory_budget().saturating_sub(bytes),
            );
            let end = items.len().min(done + size);
            handle(self, &items[done..end])?;
            done = end;
        }
        ControlFlow::Continue(())
    }

    /// Returns the read-only data that threads need to expand states.
    fn expansion_context(&self) -> ExpansionContext<'_> {
        ExpansionContext {
            collapsed: &self.collapsed,
            visited: &self.visited,
            rules: self.observer.rules(),
            faults: self.options.faults,
            level: &self.bounds,
            witness_search: self.witness_search.as_ref(),
            orbits: self.symmetry.as_ref().map(|symmetry| &symmetry.orbits),
            transactions: self.transactions.as_ref(),
            saturates: self.late_rules().saturation,
        }
    }

    /// Computes one missing entry: a step of a lazy monitor, or an entry of the component tables.
    fn compute_missing_entry(&mut self, missing: Missing) {
        match missing.what {
            MissingEntry::Stage(stage, label) if self.observer.rules().knows_step(stage, label) => {
            }
            MissingEntry::Stage(stage, label) => self.observer.extend_monitor(stage, label),
            _ => self.collapsed.compute_missing_entry(missing, &mut self.cache, self.observer),
        }
    }

    /// Computes the transactions of a component for the marks of a state.
    fn find_transactions(&mut self, state: StateId, missing: Missing) -> ControlFlow<End> {
        let view = self.expansion_context().marks_or_stage(state);
        let stage = || view.last().map_or(0, |stage| *stage as u32);
        let ignores = |rules: &Monitor, labels: &[LabelId]| match &self.witness_search {
            Some(witness_search) => witness_search.ignores_labels(stage(), labels, rules),
            None => rules.ignores_labels(labels, &view),
        };
        let progress = Progress { states: self.visited.len(), ..self.last_progress };
        // A process whose state grows with each internal step would fill the memory.
        let mut goes_on = |bytes| {
            if bytes > self.options.memory_max_bytes / 4 {
                ControlFlow::Break(Limit::Reduced)
            } else {
                (self.progress)(&progress).map_break(|()| Limit::Stopped)
            }
        };
        let found = self
            .transactions
            .as_mut()
            .expect("only such a search misses them")
            .compute_for_component(
                NodeId::new(missing.column.number()),
                missing.component,
                &view,
                &ignores,
                &mut self.collapsed,
                &mut self.cache,
                self.observer,
                &mut goes_on,
            );
        found.map_break(|limit| match limit {
            // With Byzantine nodes, the caches mostly hold lies, which single steps need too.
            Limit::Reduced if self.cache.has_lies() => self.give_up_transactions(),
            Limit::Reduced => self.give_up_transactions_and_caches(),
            limit => End::Limit(limit),
        })?;
        self.check_work_in_transactions()
    }

    /// Returns how many bytes of the memory limit the visited states and the symmetry images leave
    /// for the caches.
    pub(super) fn cache_memory_budget(&self) -> u64 {
        self.options.memory_max_bytes.saturating_sub(self.visited.bytes() + self.images_bytes())
    }

    /// Ends the search if the caches use more than `room` bytes. Even a single entry can be large.
    pub(super) fn check_cache_memory(&self, room: u64) -> ControlFlow<End> {
        if self.collapsed.bytes() + self.cache.bytes() > room {
            ControlFlow::Break(End::Limit(Limit::Memory(self.options.memory_max_bytes)))
        } else {
            ControlFlow::Continue(())
        }
    }
}
