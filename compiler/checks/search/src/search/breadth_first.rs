//! Breadth-first search, which finds the nearest violation first.
//!
//! States are explored in batches: threads first find the successors of a batch together, and then
//! add them to the visited states. The result does not depend on the number of threads.

use std::ops::ControlFlow;

use evc_runtime::Process;

use crate::ids::{EventId, MessageId, NodeId};
use crate::observer::{Blind, Observer};
use crate::property::Invariant;
use crate::reduce::ample::Ample;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::symmetry::Symmetry;
use crate::reduce::transactions::Transactions;
use crate::report::{Coverage, Limit, Progress, Report, Unrepeatable, Violation};
use crate::search::batches::SuccessorBatches;
use crate::search::late::LateReductions;
pub use crate::search::options::Options;
use crate::search::shard::{Reached, StateId};
use crate::search::visited::{self, SHARDS, Visited};
use crate::search::witness::{Goal, WitnessSearch};
use crate::search::workers::{Source, SuccessorBatch};
use crate::space::actions::Actions;
use crate::space::collapse::CollapsedStates;
use crate::space::cuts::Cuts;
use crate::space::hash_index::hash_row;
use crate::space::legitimacy::Legitimacy;
use crate::space::packed::PackedState;
use crate::space::steps::TransitionCache;
use crate::system::System;
use crate::threads::map_chunks;
use late::Discarded;

mod expansion;
mod late;
mod path;
pub(crate) mod refinement;
mod symmetry;
#[cfg(test)]
mod tests;
mod verdict;

/// The minimum number of states explored between two progress reports.
const PROGRESS_STATES: u64 = 1024;

/// The amount of work after which progress is also reported in the middle of a batch.
const PROGRESS_WORK: u64 = 1 << 14;

/// The intended number of successors of a batch, in a small search and in a large one.
const BATCH_MIN: u64 = 1 << 15;
const BATCH_MAX: u64 = 1 << 18;

/// A batch has one successor for this many visited states, and at most one for
/// `BYTES_FOR_SUCCESSOR` bytes of the memory limit.
const STATES_FOR_SUCCESSOR: u64 = 8;
const BYTES_FOR_SUCCESSOR: u64 = 1 << 11;

/// The maximum number of threads; no machine has more processors.
const THREADS_MAX: usize = 1 << 10;

/// The number of components whose actions are computed together.
const ACTION_BATCH: usize = 1 << 12;

/// The number of components whose actions a thread computes at a time.
const ACTION_CHUNK: usize = 64;

/// The maximum number of steps for which partial-order reduction postpones a choice.
const POSTPONED_MAX: u32 = 100;

/// The number of states in the first batch.
const FIRST: usize = 256;

/// The reductions that a search uses.
pub struct Reduction<'a, P: Process> {
    /// Merges processes with the same future behaviour.
    pub quotient: Option<&'a Bisimulation<P>>,
    /// Symmetry reduction. Automorphisms that turn out to be wrong during the search are removed.
    pub symmetry: Option<&'a mut Symmetry<P>>,
    /// Which orders of steps are explored.
    pub orders: Orders<'a, P>,
}

/// Which orders of steps a search explores.
pub enum Orders<'a, P: Process> {
    /// All orders are explored, so the first violation found has a shortest run.
    All,
    /// Messages may overtake idle messages on FIFO links. If a partial-order reduction is given, it
    /// skips equivalent orders, and the observer must not judge states. The first violating run
    /// that is found may not be the shortest.
    Reduced(Option<&'a mut Ample<P>>),
    /// Once the search is large, it uses saturation or transactions. The first violating run that
    /// is found may not be the shortest.
    Late(&'a mut LateReductions),
}

impl<P: Process> Reduction<'_, P> {
    /// No reduction: every state is visited.
    pub const NONE: Self = Self { quotient: None, symmetry: None, orders: Orders::All };
}

/// Visits the states of a system breadth first, until all are visited, an invariant is violated, or
/// a limit is reached. If a state violates several invariants, the first one is reported.
///
/// `progress` is called regularly, and can stop the search. Within a batch, it may receive the same
/// figures again.
///
/// # Errors
/// If a violation was found but cannot be reproduced, because a process is not deterministic.
pub fn explore<P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    invariants: &[Invariant<P>],
    options: &Options,
    progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<Report<P::Msg>, Unrepeatable> {
    let mut null_observer = Blind::new(|_, _, _| {});
    let mut search = Search::new(system, None, invariants, options, &mut null_observer, progress);
    let end = search.run_with_restarts();
    search.into_report(end)
}

/// Searches breadth first like [`explore`], but checks the steps that `observer` labels: a [bad
/// transition](crate::BadTransition) of its monitor is a violation. `reduction` selects which
/// redundant states are left out.
///
/// The function runs a single search, whose report says whether another is needed. After
/// [`Limit::Misled`], search again with the same reduction. After [`Limit::Reduced`], or a run that
/// may not be the shortest, search again with [`Orders::All`].
///
/// # Errors
/// As [`explore`].
pub fn explore_with_observer<'a, P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    observer: &'a mut dyn Observer<P>,
    reduction: Reduction<'a, P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<Report<P::Msg>, Unrepeatable> {
    let Reduction { quotient, symmetry, orders } = reduction;
    let is_plain = quotient.is_none() && symmetry.is_none();
    assert!(is_plain || !system.tracks_messages(), "no reduction keeps undelivered messages");
    assert!(symmetry.is_none() || system.bound.is_none(), "symmetry does not keep a bound");
    let mut search = Search::new(system, quotient, &[], options, observer, progress);
    if matches!(orders, Orders::All) {
        search.cache.keep_idle_messages();
    }
    search.enable_reductions(orders, symmetry);
    let end = search.run_with_restarts();
    search.into_report(end)
}

/// Why a search ends before it has visited everything.
pub(super) enum End {
    Limit(Limit),
    /// A late reduction was corrected, so the search restarts and reuses its cached steps.
    Corrected,
    /// The violation is in the state `at`, or at the event `last` after it.
    Violated {
        violation: Violation,
        at: StateId,
        last: Option<EventId>,
    },
}

/// The state of one breadth-first search.
pub(super) struct Search<'a, P: Process> {
    pub(super) cache: TransitionCache<'a, P>,
    pub(super) collapsed: CollapsedStates,
    pub(super) visited: Visited,
    first: StateId,
    invariants: &'a [Invariant<P>],
    legitimacy: Legitimacy,
    cuts: Option<Cuts<P>>,
    options: &'a Options,
    observer: &'a mut dyn Observer<P>,
    ample: Option<&'a mut Ample<P>>,
    symmetry: Option<&'a mut Symmetry<P>>,
    /// Holds the symmetry while none of its groups is worth its cost.
    unused_symmetry: Option<&'a mut Symmetry<P>>,
    late: Option<&'a mut LateReductions>,
    /// The searches that were discarded because a late reduction had to be corrected.
    discarded: Discarded,
    witness_search: Option<WitnessSearch>,
    transactions: Option<Transactions>,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
    /// The states at the current depth, followed by earlier states that have new marks.
    level: Vec<StateId>,
    /// The number of states in `level` that are explored.
    done: usize,
    /// The number of states in each shard before the current depth, and including it.
    bounds: ([u32; SHARDS], [u32; SHARDS]),
    successor_batches: SuccessorBatches,
    threads: usize,
    /// The number of states in the next batch.
    size: usize,
    /// The number of explored states at the last progress report.
    reported: Option<u64>,
    last_progress: Progress,
    explored: u64,
    /// Whether a reduction has skipped a choice, so that states may be closer to the initial state
    /// than their depth suggests.
    is_pruned: bool,
    coverage: Coverage,
}

impl<'a, P: Process<Msg: Sync> + Sync> Search<'a, P> {
    /// Creates a search of `system` that has visited only the initial state.
    pub(super) fn new(
        system: &System<P>,
        quotient: Option<&'a Bisimulation<P>>,
        invariants: &'a [Invariant<P>],
        options: &'a Options,
        observer: &'a mut dyn Observer<P>,
        progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
    ) -> Self {
        let (mut cache, initial) = TransitionCache::new(system);
        if let Some(quotient) = quotient {
            cache.use_quotient(quotient);
        }
        let (collapsed, row) = CollapsedStates::new(&cache, &initial);
        let threads = options.threads.clamp(1, THREADS_MAX);
        cache.enable_workers(threads);
        let mut search = Self {
            cuts: Cuts::new(&cache),
            cache,
            visited: Visited::new(collapsed.width(), observer.rules().initial_marks().len()),
            collapsed,
            first: 0,
            invariants,
            legitimacy: Legitimacy::default(),
            options,
            observer,
            ample: None,
            symmetry: None,
            unused_symmetry: None,
            late: None,
            discarded: Discarded::default(),
            witness_search: None,
            transactions: None,
            progress,
            level: Vec::new(),
            done: 0,
            bounds: ([0; SHARDS], [0; SHARDS]),
            successor_batches: SuccessorBatches::default(),
            threads,
            size: FIRST,
            reported: None,
            last_progress: Progress::default(),
            explored: 0,
            is_pruned: false,
            coverage: Coverage::default(),
        };
        search.add_initial_state(&row);
        search
    }

    /// Stores `row` as the initial state, unless the state limit is 0.
    fn add_initial_state(&mut self, row: &[u32]) {
        let marks = if self.witness_search.is_some() {
            vec![]
        } else {
            self.observer.rules().initial_marks()
        };
        if self.states_max() > 0 {
            self.visited.add(Reached { row, hash: hash_row(row), from: 0, marks: &marks });
            self.first = self.visited.find(row).expect("it was added");
        }
    }

    /// Whether the initial state is stored. A limit of 0 states leaves no room for it.
    fn has_initial_state(&self) -> bool {
        self.visited.len() > 0
    }

    /// Enables the reductions that `orders` and `symmetry` select.
    fn enable_reductions(&mut self, orders: Orders<'a, P>, symmetry: Option<&'a mut Symmetry<P>>) {
        match orders {
            Orders::All => {}
            Orders::Reduced(ample) => self.ample = ample,
            Orders::Late(late) => self.late = Some(late),
        }
        self.enable_late_reductions();
        if let Some(ample) = &mut self.ample {
            ample.begin_search();
        }
        // Partial-order reduction takes the boots of vacant nodes at once, so it needs their
        // transitions.
        if self.ample.is_none() {
            self.cache.postpone_vacant_boots();
        }
        if let Some(symmetry) = symmetry {
            self.enable_symmetry(symmetry);
        }
    }

    /// Restarts from the initial state to find a run to the violation `goal`. Partial-order and
    /// symmetry reduction are turned off, and the late reductions stay on.
    fn begin_witness_search(&mut self, goal: Goal) {
        self.ample = None;
        self.symmetry = None;
        self.unused_symmetry = None;
        self.witness_search = Some(WitnessSearch::new(goal, self.observer.rules()));
        self.restart();
    }

    /// Returns the state limit of the options, capped at the capacity of the visited set.
    fn states_max(&self) -> u64 {
        self.options.states_max.unwrap_or(visited::CAPACITY).min(visited::CAPACITY)
    }

    /// Visits the states level by level.
    fn visit_levels(&mut self) -> ControlFlow<End> {
        if !self.has_initial_state() {
            return ControlFlow::Break(End::Limit(Limit::States(0)));
        }
        self.check_invariants(&[0; SHARDS])?;
        for depth in 0.. {
            self.begin_level();
            if self.level.is_empty() {
                break;
            }
            if !self.is_pruned {
                self.coverage.depth_covered = self.coverage.depth_covered.max(depth);
            }
            if let Some(max) = self.options.depth_max.filter(|max| *max <= depth) {
                return self.stop_at_depth(max);
            }
            while self.done < self.level.len() {
                self.regroup_if_due()?;
                self.spill_if_memory_is_low()?;
                self.report_progress(depth)?;
                self.explore_batch(depth)?;
                self.test_late_reductions()?;
            }
        }
        ControlFlow::Continue(())
    }

    /// Fills `level` with the states of the next depth, and the earlier states that have new marks.
    fn begin_level(&mut self) {
        self.bounds = (self.bounds.1, self.visited.shard_sizes());
        self.level.clear();
        self.done = 0;
        self.level.extend(visited::states_added_between(self.bounds.0, self.bounds.1));
        self.level.extend(self.visited.advance_depth());
    }

    /// Moves visited states to disk if memory is about to run out. It moves the states of earlier
    /// depths, which are rarely read again, or all states if that would free too little.
    fn spill_if_memory_is_low(&mut self) -> ControlFlow<End> {
        let Some(disk) = &self.options.disk else { return ControlFlow::Continue(()) };
        let max = self.options.memory_max_bytes;
        if self.visited.bytes_after_adding(self.target_batch_size()) + self.bytes_without_visited()
            < max - max / 8
        {
            return ControlFlow::Continue(());
        }
        let old = self.bounds.0;
        let ends = if self.visited.spillable_bytes(&old) > max / 8 {
            old
        } else {
            self.visited.shard_sizes()
        };
        match self.visited.spill_to_disk(&ends, &**disk) {
            Ok(()) => ControlFlow::Continue(()),
            Err(error) => ControlFlow::Break(End::Limit(Limit::Disk(error.kind()))),
        }
    }

    /// Reports the progress from time to time, and ends the search if the observer asks to.
    fn report_progress(&mut self, depth: u32) -> ControlFlow<End> {
        if self.witness_search.is_none()
            && self.observer.should_stop_search(self.discarded.states + self.visited.len())
        {
            return ControlFlow::Break(End::Limit(Limit::Observer));
        }
        let is_due = |reported: u64| self.explored >= reported + PROGRESS_STATES;
        if !self.reported.is_none_or(is_due) {
            return ControlFlow::Continue(());
        }
        self.reported = Some(self.explored);
        let states = self.visited.len();
        let next = states - self.bounds.1.iter().map(|size| u64::from(*size)).sum::<u64>();
        self.last_progress = Progress {
            states,
            transitions: self.coverage.transitions,
            depth,
            waiting: (self.level.len() - self.done) as u64 + next,
            memory_bytes: self.visited.bytes() + self.bytes_without_visited(),
            observer_work: self.overhead_work(),
        };
        (self.progress)(&self.last_progress).map_break(|()| End::Limit(Limit::Stopped))
    }

    /// Returns the work that the count of visited states does not reflect, as an equivalent number
    /// of states.
    fn overhead_work(&self) -> u64 {
        // Each process handles each Byzantine message.
        let lies = if self.cache.has_lies() { self.cache.step_count() as u64 } else { 0 };
        let components = self.work_for_components();
        self.observer.work_done() + self.discarded.work + components + self.images_work() + lies
    }

    /// Reports progress in the middle of a batch if enough work has been done since the last
    /// report.
    fn report_progress_in_batch(&mut self) -> ControlFlow<End> {
        let work = self.overhead_work();
        if work < self.last_progress.observer_work + PROGRESS_WORK {
            return ControlFlow::Continue(());
        }
        self.last_progress.states = self.visited.len();
        self.last_progress.observer_work = work;
        self.last_progress.memory_bytes = self.visited.bytes() + self.bytes_without_visited();
        (self.progress)(&self.last_progress).map_break(|()| End::Limit(Limit::Stopped))
    }

    /// Expands the next batch of states at `depth`, and adds their successors to the visited set.
    /// If that might exceed a limit, halves the batch size instead.
    fn explore_batch(&mut self, depth: u32) -> ControlFlow<End> {
        let end = self.level.len().min(self.done + self.size);
        let count = end - self.done;
        let sources = self.states_inside_bound(self.level[self.done..end].to_vec());
        if let Some(transactions) = &mut self.transactions {
            transactions.record_new_facts(&self.collapsed);
        }
        self.visited.set_explored(&sources);
        self.compute_actions(&sources)?;
        let only = self.ample_messages(&sources, depth);
        let source = |(at, state): (usize, &StateId)| Source {
            state: *state,
            only: only.as_ref().and_then(|only| only[at]),
        };
        let mut batches = std::mem::take(&mut self.successor_batches);
        batches.clear();
        self.expand_states(sources.iter().enumerate().map(source).collect(), &mut batches)?;
        self.successor_batches = batches;
        let reached = self.successor_batches.len();
        if let Some(limit) = self.exceeded_limit(reached) {
            if count == 1 {
                return self.fill_to_limit(depth, limit);
            }
            self.size = count / 2;
            return ControlFlow::Continue(());
        }
        let sizes = self.visited.shard_sizes();
        self.successor_batches.add_to(&mut self.visited, self.threads);
        self.update_max_depth(&sizes, depth);
        self.finish_batch()?;
        self.check_invariants(&sizes)?;
        self.done = end;
        self.explored += count as u64;
        let size = count as u64 * self.target_batch_size() / reached.max(1) as u64;
        self.size = FIRST.max(size.min(self.target_batch_size()) as usize);
        ControlFlow::Continue(())
    }

    /// Returns the `states` that are inside the bound of the system.
    fn states_inside_bound(&mut self, mut states: Vec<StateId>) -> Vec<StateId> {
        let Self { cuts, visited, cache, collapsed, .. } = self;
        if let Some(cuts) = cuts {
            states.retain(|state| !cuts.is_outside_bound(&visited.row(*state), cache, collapsed));
        }
        states
    }

    /// Returns the intended number of successors per batch. It grows with the search, so that more
    /// threads have work.
    fn target_batch_size(&self) -> u64 {
        let affordable = self.options.memory_max_bytes / BYTES_FOR_SUCCESSOR;
        (self.visited.len() / STATES_FOR_SUCCESSOR).min(affordable).clamp(BATCH_MIN, BATCH_MAX)
    }

    /// Computes the actions of components that the search reaches for the first time.
    fn compute_actions(&mut self, sources: &[StateId]) -> ControlFlow<End> {
        if !self.collapsed.has_uncached_actions() {
            return ControlFlow::Continue(());
        }
        let rows = sources.iter().map(|source| self.visited.row(*source));
        let mut components = self.collapsed.unexplored_components(rows);
        components.retain(|&(node, component)| {
            self.cache.has_uncached_actions(self.collapsed.component(node, component))
        });
        for part in components.chunks(ACTION_BATCH) {
            let actions = Actions { cache: self.cache.interned(), collapsed: &self.collapsed };
            let steps = map_chunks(self.threads, part, ACTION_CHUNK, |chunk| {
                actions.steps_of_components(chunk)
            });
            for (&(node, component), steps) in part.iter().zip(steps.into_iter().flatten()) {
                self.collapsed.compute_transitions(
                    node,
                    component,
                    Some(steps),
                    &mut self.cache,
                    self.observer,
                );
            }
            self.check_cache_memory(self.cache_memory_budget())?;
        }
        ControlFlow::Continue(())
    }

    /// Returns, for each state in `sources`, the message whose choices form an ample set, or `None`
    /// if all choices are needed. The whole result is `None` without partial-order reduction, and
    /// at regular depths. There all choices are explored, because a path on which no state repeats
    /// could otherwise postpone a choice for ever.
    fn ample_messages(
        &mut self,
        sources: &[StateId],
        depth: u32,
    ) -> Option<Vec<Option<MessageId>>> {
        if (depth + 1).is_multiple_of(POSTPONED_MAX) {
            return None;
        }
        let ample = self.ample.as_mut()?;
        let rows: Vec<_> = sources.iter().map(|source| self.visited.row(*source)).collect();
        let threads = self.threads;
        Some(ample.ample_messages(&mut self.cache, &self.collapsed, &rows, self.observer, threads))
    }

    /// Returns the limit that adding `more` successors might exceed, if any.
    fn exceeded_limit(&self, more: usize) -> Option<Limit> {
        let states = self.visited.len();
        let more = more as u64;
        let memory_max = self.options.memory_max_bytes;
        // Most successors were visited before, but counting the new ones takes time, so the cheap
        // test comes first.
        let unvisited = || self.successor_batches.count_unvisited(&self.visited);
        if states + more > self.states_max() && states + unvisited() > self.states_max() {
            Some(Limit::States(self.states_max()))
        } else if !(self.collapsed.has_room() && self.cache.has_room()) {
            Some(Limit::States(states))
        } else if self.visited.bytes_after_adding(more) + self.bytes_without_visited() > memory_max
        {
            Some(Limit::Memory(memory_max))
        } else {
            None
        }
    }

    /// Adds the successors of a single state until the state limit is reached. Any other `limit`
    /// ends the search at once.
    fn fill_to_limit(&mut self, depth: u32, limit: Limit) -> ControlFlow<End> {
        let Limit::States(max) = limit else { return ControlFlow::Break(End::Limit(limit)) };
        // The successors of one state can exceed a small limit before saturation is due.
        if self.late.as_mut().is_some_and(|it| it.enable_now()) {
            return ControlFlow::Break(End::Limit(Limit::Misled));
        }
        let sizes = self.visited.shard_sizes();
        let size = self.visited.state_size();
        let mut taken = 0;
        let all = self.successor_batches.iter().flat_map(|successor_batch| {
            (0..successor_batch.len()).map(move |at| successor_batch.as_batch(size).reached_at(at))
        });
        let fits = all.into_iter().all(|reached| {
            taken += 1;
            let fits = self.visited.len() < max || self.visited.find(reached.row).is_some();
            if fits {
                self.visited.add(reached);
            }
            fits
        });
        self.update_max_depth(&sizes, depth);
        if fits {
            self.finish_batch()?;
            self.check_invariants(&sizes)?;
            (self.done, self.explored) = (self.done + 1, self.explored + 1);
            return ControlFlow::Continue(());
        }
        self.coverage.transitions += taken;
        self.check_invariants(&sizes)?;
        ControlFlow::Break(End::Limit(limit))
    }

    /// Sets the maximum depth reached to `depth + 1` if the shards have grown beyond `sizes`.
    fn update_max_depth(&mut self, sizes: &[u32; SHARDS], depth: u32) {
        if self.visited.shard_sizes() != *sizes {
            self.coverage.depth = depth + 1;
        }
    }

    /// Adds up the statistics of a batch, and ends the search if it found a violation.
    fn finish_batch(&mut self) -> ControlFlow<End> {
        for successor_batch in self.successor_batches.iter() {
            self.coverage.transitions += successor_batch.tally.transitions;
            self.coverage.faults += successor_batch.tally.faults;
            self.coverage.quiescent += successor_batch.tally.quiescent;
            self.is_pruned |= !successor_batch.reduced.is_empty();
            for id in &successor_batch.reduced {
                self.visited.set_reduced(*id);
            }
        }
        let is_saturated = self.successor_batches.iter().any(|batch| batch.is_saturated);
        self.is_pruned |= is_saturated;
        let states = self.visited.len();
        let begins_again =
            self.late.as_mut().is_some_and(|it| it.record_batch(is_saturated, states));
        match self.successor_batches.iter().find_map(|batch| batch.bad_step.clone()) {
            Some((at, event, violation)) => {
                ControlFlow::Break(End::Violated { violation, at, last: Some(event) })
            }
            None if begins_again => ControlFlow::Break(End::Limit(Limit::Misled)),
            None => ControlFlow::Continue(()),
        }
    }

    /// Checks the invariants, or runs the state judge, in the states that were added since the
    /// shards had the given `sizes`.
    fn check_invariants(&mut self, sizes: &[u32; SHARDS]) -> ControlFlow<End> {
        if self.invariants.is_empty() && self.observer.state_judge().is_none() {
            return ControlFlow::Continue(());
        }
        for at in visited::states_added_between(*sizes, self.visited.shard_sizes()) {
            if let Some(violation) = self.violation_in(at) {
                return ControlFlow::Break(End::Violated { violation, at, last: None });
            }
        }
        ControlFlow::Continue(())
    }

    /// Returns the violation in the state `at`, if any. The state's symmetric images are judged
    /// too, because a judge may treat interchangeable nodes differently.
    fn violation_in(&mut self, at: StateId) -> Option<Violation> {
        let Self { cache, collapsed, legitimacy, .. } = self;
        let row = &*self.visited.row(at);
        let Some(judge) = self.observer.state_judge() else {
            let mut packed = PackedState::default();
            collapsed.decode_state(row, &mut packed);
            let state = cache.unpack_state(&packed);
            let broken = self.invariants.iter().find(|invariant| !(invariant.holds)(&state))?;
            return Some(Violation::Invariant(broken.name.clone()));
        };
        let undelivered = collapsed.undelivered_messages(row);
        legitimacy
            .check_state(
                collapsed.node_components(row),
                undelivered.clone(),
                cache,
                collapsed,
                judge,
            )
            .or_else(|| {
                let orbits = &self.symmetry.as_ref()?.orbits;
                (0..orbits.automorphisms.len()).find_map(|automorphism| {
                    let image = |node: NodeId| {
                        orbits.images.image_at_column(row, automorphism, node.column())
                    };
                    let components =
                        collapsed.node_components(row).map(|(node, _)| (node, image(node)));
                    legitimacy.check_state(components, undelivered.clone(), cache, collapsed, judge)
                })
            })
    }

    /// Ends the search at the maximum depth. It is incomplete if any state there has successors.
    fn stop_at_depth(&mut self, depth_max: u32) -> ControlFlow<End> {
        let inside = self.states_inside_bound(self.level.clone());
        if inside.iter().any(|id| self.has_choice(*id)) {
            return ControlFlow::Break(End::Limit(Limit::Depth(depth_max)));
        }
        self.coverage.quiescent += inside.len() as u64;
        self.done = self.level.len();
        ControlFlow::Continue(())
    }

    /// Returns whether the environment has any choice in the state `id`.
    fn has_choice(&self, id: StateId) -> bool {
        self.collapsed.has_choice(&self.cache, &self.visited.row(id))
    }

    /// The coverage, including the states that were visited but not explored.
    fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage;
        coverage.states = self.visited.len();
        let next = visited::states_added_between(self.bounds.1, self.visited.shard_sizes());
        let is_new = |id: &StateId| {
            let (shard, number) = visited::split_state_id(*id);
            // States explored before are here only because of new marks.
            number >= self.bounds.0[shard]
        };
        let left = self.level.iter().skip(self.done).copied().filter(is_new);
        for id in left.chain(next) {
            let is_open = self.has_choice(id);
            coverage.quiescent += u64::from(!is_open);
            coverage.unexplored += u64::from(is_open);
        }
        coverage
    }

    /// Returns the memory in use apart from the visited set, in bytes.
    fn bytes_without_visited(&self) -> u64 {
        let successor_batches: u64 = self.successor_batches.iter().map(SuccessorBatch::bytes).sum();
        let level = self.level.len() * size_of::<StateId>();
        let transactions = self.transactions.as_ref().map_or(0, Transactions::bytes);
        successor_batches
            + level as u64
            + self.images_bytes()
            + self.legitimacy.bytes()
            + self.cuts.as_ref().map_or(0, Cuts::bytes)
            + transactions
            + self.collapsed.bytes()
            + self.cache.bytes()
    }
}
