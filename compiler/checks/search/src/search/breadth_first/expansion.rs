//! The expansion of a batch: the successors of its states, and the cache entries that they need.
//!
//! Threads only read the caches, and defer a state that misses an entry. If there are many such
//! states, their entries are computed in bulk, and the threads try these states again. A new entry
//! can reveal further missing ones, so this takes some rounds. One thread expands the last few.
//!
//! A violation ends the search, so the entries for all later states would be in vain, and they can
//! be costly. Growing prefixes of the deferred states therefore come first.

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

/// The least number of deferred states for another round. The systems of unit tests are small.
const ROUND_MIN: usize = if cfg!(test) { 4 } else { 128 };

/// The length of the first prefix, and the factor by which prefixes grow.
const PREFIX_MIN: usize = 8;
const PREFIX_GROWTH: usize = 16;

/// The least number of deferred states for each state of a prefix.
const PREFIX_SHARE: usize = 4;

/// The number of states or entries after which the caller may stop the search between two bulks.
const POLLED_MIN: usize = 16;

/// The greatest number of states or entries whose missing steps are computed together.
const BULK_MAX: usize = 1 << 10;

/// The size of the next bulk, after the steps for `done` states or entries have taken `bytes`. No
/// limit can stop a bulk, so it should need only a small part of the `room` that is left.
fn bulk_size(done: usize, bytes: u64, room: u64) -> usize {
    let fitting = room / 16 / (bytes / done.max(1) as u64 + 1);
    (fitting.min(3 * done as u64) as usize).clamp(1, BULK_MAX)
}

impl<P: Process<Msg: Sync> + Sync> Search<'_, P> {
    /// Appends the successors of some states, up to the first violation.
    pub(super) fn expand(
        &mut self,
        mut sources: Vec<Source>,
        batches: &mut SuccessorBatches,
    ) -> ControlFlow<End> {
        // Transactions depend on the marks of a state. With lies, one entry has thousands of steps.
        let has_rounds = self.transactions.is_none() && !self.cache.has_lies();
        let mut prefix = PREFIX_MIN;
        loop {
            let Deferred { mut states, missing } =
                batches.expand(&sources, self.context(), self.threads);
            if !has_rounds || states.len() < ROUND_MIN {
                return self.expand_serially(&states, batches.push());
            }
            while prefix * PREFIX_SHARE <= states.len() {
                self.expand(states.drain(..prefix).collect(), batches)?;
                if batches.iter().any(|batch| batch.bad_step.is_some()) {
                    return ControlFlow::Continue(());
                }
                prefix *= PREFIX_GROWTH;
            }
            self.in_bulks(&missing, Self::compute_all)?;
            sources = states;
        }
    }

    fn compute_all(&mut self, entries: &[Missing]) -> ControlFlow<End> {
        let steps = entries.iter().filter(|missing| missing.what == MissingEntry::Steps);
        let components = steps.map(|it| (NodeId::new(it.column.number()), it.component));
        self.compute_ahead(self.collapsed.jobs(components, &self.cache));
        let room = self.room();
        for missing in entries {
            self.watch_work()?;
            self.compute(*missing);
            self.check_room(room)?;
        }
        self.learn_images()
    }

    /// Expands one state after the other, each as soon as its entries are computed. A violation
    /// ends only the expansion, because the successors before it still count.
    fn expand_serially(
        &mut self,
        sources: &[Source],
        batch: &mut SuccessorBatch,
    ) -> ControlFlow<End> {
        let room = self.room();
        let flow = self.in_bulks(sources, |search, bulk| {
            if search.transactions.is_none() || !search.cache.has_lies() {
                let rows = bulk.iter().map(|source| search.visited.row(source.state));
                let components = search.collapsed.unexplored(rows);
                search.compute_ahead(search.collapsed.jobs(components, &search.cache));
            }
            for source in bulk {
                search.expand_one(*source, batch, room).map_break(Some)?;
                if batch.bad_step.is_some() {
                    return ControlFlow::Break(None);
                }
            }
            ControlFlow::Continue(())
        });
        batch.partition(self.visited.size());
        flow.break_value().flatten().map_or(ControlFlow::Continue(()), ControlFlow::Break)
    }

    fn expand_one(
        &mut self,
        source: Source,
        batch: &mut SuccessorBatch,
        room: u64,
    ) -> ControlFlow<End> {
        self.watch_work()?;
        loop {
            let missing = batch.explore(source, self.context());
            if missing.is_empty() {
                return ControlFlow::Continue(());
            }
            for missing in missing {
                match missing.what {
                    MissingEntry::Transactions => self.find_transactions(source.state, missing)?,
                    _ => self.compute(missing),
                }
                self.check_room(room)?;
            }
            self.learn_images()?;
        }
    }

    /// Divides some items into bulks that grow while the memory allows it.
    fn in_bulks<T, B: From<End>>(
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
            let size = bulk_size(done, bytes - first_bytes, self.room().saturating_sub(bytes));
            let end = items.len().min(done + size);
            handle(self, &items[done..end])?;
            done = end;
        }
        ControlFlow::Continue(())
    }

    fn context(&self) -> ExpansionContext<'_> {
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

    fn compute(&mut self, missing: Missing) {
        match missing.what {
            MissingEntry::Stage(stage, label) if self.observer.rules().knows_step(stage, label) => {
            }
            MissingEntry::Stage(stage, label) => self.observer.extend(stage, label),
            _ => self.collapsed.compute(missing, &mut self.cache, self.observer),
        }
    }

    /// Computes the transactions of a component for the marks of a state.
    fn find_transactions(&mut self, state: StateId, missing: Missing) -> ControlFlow<End> {
        let view = self.context().view(state);
        let stage = || view.last().map_or(0, |stage| *stage as u32);
        let ignores = |rules: &Monitor, labels: &[LabelId]| match &self.witness_search {
            Some(witness_search) => witness_search.ignores(stage(), labels, rules),
            None => rules.ignores(labels, &view),
        };
        let progress = Progress { states: self.visited.len(), ..self.last_progress };
        // A process whose state grows with each internal step would fill the memory.
        let mut goes_on = |bytes| match bytes > self.options.memory_max_bytes / 4 {
            true => ControlFlow::Break(Limit::Reduced),
            false => (self.progress)(&progress).map_break(|()| Limit::Stopped),
        };
        let found = self.transactions.as_mut().expect("only such a search misses them").find(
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
            Limit::Reduced => self.give_up_transactions(),
            limit => End::Limit(limit),
        })
    }

    /// The memory that the visited states and the images leave to the caches, in bytes.
    pub(super) fn room(&self) -> u64 {
        self.options.memory_max_bytes.saturating_sub(self.visited.bytes() + self.images_bytes())
    }

    /// Ends the search if the caches have outgrown their room. A single entry can be large.
    pub(super) fn check_room(&self, room: u64) -> ControlFlow<End> {
        match self.collapsed.bytes() + self.cache.bytes() > room {
            true => ControlFlow::Break(End::Limit(Limit::Memory(self.options.memory_max_bytes))),
            false => ControlFlow::Continue(()),
        }
    }
}
