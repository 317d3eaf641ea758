//! Over-approximation of the reachable processes: each process alone with all messages that can
//! exist.
//!
//! If every message that was ever sent may arrive at any time and any number of times, each process
//! can be explored alone: its reachable states depend on the set of messages, not on the states of
//! other processes. The result includes all steps on any network, so a property that holds here
//! holds in every run. It is also small: the states of a system are combinations of the states of
//! its processes, while here the numbers of states of the processes only add up.
//!
//! With these messages, some processes have infinitely many states, for example one that counts
//! requests, or one that starts something whenever it sends itself a message. In an
//! *exact* analysis, messages to self and initial messages arrive only as
//! often as they were sent. Its results are weaker: they hold only within the budgets of the
//! network.

use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};

use evc_runtime::Process;
use foldhash::fast::FixedState;
use indexmap::IndexSet;
use smallvec::{SmallVec, smallvec};

use crate::ids::{
    ComponentId, Id as _, IdVec, MessageId, NodeId, NodeState, ProcessId, component_messages,
};
use crate::observer::{BadTransition, Monitor, Observer};
use crate::space::component::ComponentTable;
use crate::space::steps::ahead::Job;
use crate::space::steps::{Outcome, TransitionCache};
use crate::system::System;

#[cfg(test)]
mod tests;

/// Limits the total length of the rows for which steps are looked up, as a multiple of the limit of
/// steps.
const REPEATED_MAX: u64 = 50;

/// The maximum number of steps that are computed in one batch.
const BULK_MAX: u64 = 1 << 11;

/// Distinct processes or messages in the order in which they were added.
type Members<I> = IndexSet<I, FixedState>;

/// The number of rows of a node, and the number of messages to it.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Counts {
    rows: usize,
    messages: usize,
}

/// The local state of a node: a packed [`NodeState`], followed by the sorted pending messages that
/// arrive only as often as they were sent.
type Row = SmallVec<[u32; 4]>;

/// The error of a local analysis that gave up before it was complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GivenUp {
    /// The number of process steps computed until then. Each step of an exact analysis is also a
    /// step of the inexact analysis, which therefore needs at least as many.
    pub steps: u64,
}

/// The result of the local analysis: all states and steps of each process on its own.
pub struct LocalReachability<P: Process> {
    pub(crate) cache: TransitionCache<'static, P>,
    /// For each node, its reachable processes; the initial one is first.
    pub(crate) processes: IdVec<NodeId, Members<ProcessId>>,
    /// For each node, the messages that it can handle, including its boot message.
    pub(crate) messages: IdVec<NodeId, Members<MessageId>>,
    /// The messages that no process has sent: boot messages, initial messages, actions and
    /// Byzantine messages.
    pub(crate) origins: BTreeSet<MessageId>,
    /// Whether some process offers actions, or fails while it computes them.
    pub(crate) has_actions: bool,
    /// For each node, the messages that arrive any number of times.
    unlimited: IdVec<NodeId, Members<MessageId>>,
    /// For each node, its distinct rows in the order in which they were found.
    rows: IdVec<NodeId, ComponentTable>,
    is_exact: bool,
    /// The total length of the rows for which steps were looked up. It is limited too, because even
    /// cached steps take some time.
    work: u64,
    steps: u64,
    steps_max: u64,
    faults: u64,
}

impl<P: Process<Msg: Sync> + Sync> LocalReachability<P> {
    /// Explores every process with every message that any of them can send, and lets the observer
    /// see all steps. Returns `None` after `steps_max` steps, or if `goes_on`, which is called
    /// before each step with the memory in use, asks to stop.
    pub fn new(
        system: &System<P>,
        observer: &mut dyn Observer<P>,
        steps_max: u64,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<Self> {
        Self::explore(system, observer, steps_max, false, 1, goes_on).ok()
    }

    /// Runs the analysis like [`LocalReachability::new`], but on `threads` threads. If `is_exact`,
    /// messages that a node sends to itself and initial messages arrive only as often as they were
    /// sent, unless the network duplicates messages. An exact analysis gives up if nodes may lose
    /// their states.
    ///
    /// # Errors
    /// If the analysis gives up.
    pub fn explore(
        system: &System<P>,
        observer: &mut dyn Observer<P>,
        steps_max: u64,
        is_exact: bool,
        threads: usize,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Result<Self, GivenUp> {
        // A node that restarts has lost its messages to itself.
        if is_exact && system.network.forgets() {
            return Err(GivenUp { steps: 0 });
        }
        let (mut cache, initial) = TransitionCache::new(system);
        cache.enable_workers(threads);
        let nodes = || initial.nodes.ids();
        let mut reachability = Self {
            processes: nodes().map(|_| Members::default()).collect(),
            messages: nodes().map(|_| Members::default()).collect(),
            origins: nodes().map(MessageId::boot).collect(),
            unlimited: nodes().map(|_| Members::default()).collect(),
            rows: nodes().map(|_| ComponentTable::default()).collect(),
            has_actions: false,
            cache,
            is_exact,
            work: 0,
            steps: 0,
            steps_max,
            faults: 0,
        };
        let mut first: IdVec<NodeId, Row> =
            initial.nodes.iter().map(|node| smallvec![node.number()]).collect();
        for (flight, count) in &initial.flights {
            let to = reachability.cache.destination(*flight);
            reachability.origins.insert(*flight);
            if is_exact
                && system.network.duplicate == 0
                && !reachability.cache.stays_in_flight(*flight)
            {
                for _ in 0..*count {
                    insert_sorted_message(&mut first[to], *flight);
                }
            } else {
                reachability.unlimited[to].insert(*flight);
            }
        }
        for node in first.ids() {
            for lie in reachability.cache.lies_to(node).collect::<Vec<_>>() {
                reachability.origins.insert(lie);
                reachability.unlimited[node].insert(lie);
            }
        }
        first.entries().for_each(|(node, row)| reachability.add_reachable_row(node, row));
        // For each node, how many of its rows have been combined with how many messages.
        let mut combined: IdVec<NodeId, Counts> = first.iter().map(|_| Counts::default()).collect();
        while combined != reachability.current_counts() {
            for node in first.ids() {
                let counts =
                    reachability.explore_new_steps(node, combined[node], observer, goes_on);
                combined[node] = counts.ok_or(GivenUp { steps: reachability.steps })?;
            }
        }
        Ok(reachability)
    }
}

impl<P: Process> LocalReachability<P> {
    /// Replaces the labels of all steps by the labels of `observer`, which must remove the same
    /// messages from each step as the original observer. Returns `None` if `goes_on` asks to stop.
    pub fn relabelled(
        mut self,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<Self> {
        self.cache.relabel(observer, goes_on).is_continue().then_some(self)
    }

    /// Returns the number of distinct process steps that the analysis computed.
    pub fn step_count(&self) -> u64 {
        self.steps
    }

    /// Returns the smallest step limit with which the analysis succeeds.
    pub fn steps_needed(&self) -> u64 {
        self.steps.max(self.work.div_ceil(REPEATED_MAX))
    }

    /// Returns the number of process steps that fail at run time.
    pub fn fault_count(&self) -> u64 {
        self.faults
    }

    /// Returns, for each node, the current numbers of its rows and of the messages that can arrive
    /// any number of times.
    fn current_counts(&self) -> IdVec<NodeId, Counts> {
        let size = |(rows, to): (&ComponentTable, &Members<MessageId>)| Counts {
            rows: rows.len(),
            messages: to.len(),
        };
        self.rows.iter().zip(self.unlimited.iter()).map(size).collect()
    }

    /// Records `row` as a reachable local state of `node`, unless it is already known.
    fn add_reachable_row(&mut self, node: NodeId, row: &[u32]) {
        let known = self.rows[node].len();
        if self.rows[node].intern(row).index() == known {
            self.processes[node].insert(NodeState::from_component(row).process());
        }
    }

    /// Returns the local state of `node` that was found at position `index`.
    fn row(&self, node: NodeId, index: usize) -> &[u32] {
        self.rows[node].row(ComponentId::new(index as u32))
    }

    /// Lets each known local state of `node` handle the messages that it has not handled yet.
    /// `combined` says how many rows and messages earlier calls have covered. Returns the new
    /// counts, or `None` if the analysis gives up.
    fn explore_new_steps(
        &mut self,
        node: NodeId,
        combined: Counts,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<Counts> {
        let count = self.rows[node].len();
        let to = Vec::from_iter(self.unlimited[node].iter().copied());
        // A process with a counter gains one new row in each call, so revisiting the old rows must
        // cost nothing.
        let first_row = if to.len() == combined.messages { combined.rows } else { 0 };
        let mut computed = first_row;
        for at in first_row..count {
            if at == computed {
                computed = self.compute_ahead(node, at..count, &to, combined);
            }
            let row = Row::from_slice(self.row(node, at));
            let state = NodeState::from_component(&row);
            if state.awaits_boot() {
                if at >= combined.rows {
                    let mut booted = Row::from_slice(&row);
                    booted[0] = NodeState::new(state.process(), false).number();
                    self.explore_step(node, booted, MessageId::boot(node), observer, goes_on)?;
                }
                continue;
            }
            if at >= combined.rows {
                self.explore_actions(node, &row, observer, goes_on)?;
                if self.cache.system().can_reboot(self.cache.loc(node)) {
                    self.explore_step(
                        node,
                        Row::from_slice(&row),
                        MessageId::boot(node),
                        observer,
                        goes_on,
                    )?;
                }
                for (position, message) in component_messages(&row).enumerate() {
                    let mut without = Row::from_slice(&row);
                    without.remove(position + 1);
                    self.explore_step(node, without, message, observer, goes_on)?;
                }
            }
            let first = if at < combined.rows { combined.messages } else { 0 };
            for message in to.iter().skip(first) {
                self.explore_step(node, Row::from_slice(&row), *message, observer, goes_on)?;
            }
        }
        Some(Counts { rows: count, messages: to.len() })
    }

    /// Precomputes the steps of a prefix of `rows` in one batch, and returns the index after that
    /// prefix. A batch cannot be interrupted, so it is kept small relative to the number of steps
    /// so far.
    fn compute_ahead(
        &mut self,
        node: NodeId,
        mut rows: Range<usize>,
        unlimited: &[MessageId],
        combined: Counts,
    ) -> usize {
        let size = (self.steps / 8).min(self.steps_max - self.steps).clamp(1, BULK_MAX) as usize;
        let mut jobs = Vec::new();
        while jobs.len() < size
            && let Some(at) = rows.next()
        {
            let row = self.row(node, at);
            let state = NodeState::from_component(row);
            let step = |message| Job::Step(state.process(), message);
            if state.awaits_boot() {
                continue;
            }
            if at >= combined.rows {
                jobs.push(Job::Actions(node, state.process()));
                jobs.extend(component_messages(row).map(step));
            }
            let first = if at < combined.rows { combined.messages } else { 0 };
            jobs.extend(unlimited[first..].iter().copied().take(size).map(step));
        }
        self.cache.compute_ahead(jobs);
        rows.start
    }

    /// Takes each action that the process in `row` offers. Returns `None` if the analysis gives up.
    fn explore_actions(
        &mut self,
        node: NodeId,
        row: &Row,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<()> {
        let offers =
            self.cache.get_or_compute_offers(node, NodeState::from_component(row).process());
        self.has_actions |= !offers.actions.is_empty() || offers.fault.is_some();
        self.faults += u64::from(offers.fault.is_some());
        for action in &offers.actions {
            self.origins.insert(*action);
            self.explore_step(node, Row::from_slice(row), *action, observer, goes_on)?;
        }
        Some(())
    }

    /// Lets the process in `row` handle `message`, and records the resulting row and the messages
    /// sent. The caller has already taken `message` out of the row. Returns `None` if the analysis
    /// gives up.
    fn explore_step(
        &mut self,
        node: NodeId,
        mut row: Row,
        message: MessageId,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<()> {
        let process = NodeState::from_component(&row).process();
        let known = self.cache.cached_outcome(process, message);
        let is_new = known.is_none();
        self.work += row.len() as u64;
        if self.work > self.steps_max * REPEATED_MAX || is_new && self.steps == self.steps_max {
            return None;
        }
        if is_new && goes_on(self.cache.bytes()).is_break() {
            return None;
        }
        let Some(number) = known.or_else(|| self.cache.step_outcome(process, message, observer))
        else {
            return Some(());
        };
        self.messages[node].insert(message);
        let outcome = self.cache.outcome(number);
        self.steps += u64::from(is_new);
        self.faults += u64::from(is_new && outcome.effect.fault.is_some());
        let after = outcome.process;
        row[0] = NodeState::new(after, false).number();
        for &sent in &outcome.effect.flights {
            let to = self.cache.destination(sent);
            if to == node && self.is_exact {
                insert_sorted_message(&mut row, sent);
            } else {
                self.unlimited[to].insert(sent);
            }
        }
        if !self.cache.keeps_messages_to(after) {
            row.truncate(1);
        }
        self.add_reachable_row(node, &row);
        Some(())
    }

    /// Returns the outcome of `process` handling `message`, or `None` if that step cannot happen.
    pub(crate) fn outcome(&self, process: ProcessId, message: MessageId) -> Option<&Outcome> {
        self.cache.cached_outcome(process, message).map(|step| self.cache.outcome(step))
    }

    /// Returns the index of the process that `outcome` leads to, among the reachable processes of
    /// `node`.
    pub(crate) fn next_process_index(&self, node: NodeId, outcome: &Outcome) -> usize {
        let position = self.processes[node].get_index_of(&outcome.process);
        position.expect("the analysis has every reachable process")
    }

    /// Returns the bad transitions of `rules` that can occur if each node is considered alone, with
    /// its labels in any order that its process allows. Unless the analysis is exact, the process
    /// may restart at any time.
    pub fn bad_transitions(&self, rules: &Monitor) -> BTreeSet<BadTransition> {
        let mut found = BTreeSet::new();
        for (node, rows) in self.processes.entries() {
            let mut marks = vec![rules.initial_marks(); rows.len()];
            let mut is_done = false;
            while !is_done {
                is_done = true;
                for (at, process) in rows.iter().enumerate() {
                    let before = marks[at].clone();
                    // Past labels still count after a restart.
                    is_done &= self.is_exact || !merge_marks(&mut marks[0], &before);
                    for message in &self.messages[node] {
                        let Some(outcome) = self.outcome(*process, *message) else {
                            continue;
                        };
                        let mut after = before.clone();
                        for label in &outcome.effect.labels {
                            found.extend(rules.bad_transitions(*label, &before));
                            rules.update_marks(*label, &mut after);
                        }
                        is_done &= !merge_marks(
                            &mut marks[self.next_process_index(node, outcome)],
                            &after,
                        );
                    }
                }
            }
        }
        found
    }
}

/// Inserts `message` into the sorted messages of `row`.
fn insert_sorted_message(row: &mut Row, message: MessageId) {
    let at = component_messages(row).take_while(|other| *other < message).count() + 1;
    row.insert(at, message.number());
}

/// Adds the bits of `new` to `marks`. Returns whether `marks` changed.
fn merge_marks(marks: &mut [u64], new: &[u64]) -> bool {
    let mut is_more = false;
    for (word, new) in marks.iter_mut().zip(new) {
        is_more |= new & !*word != 0;
        *word |= new;
    }
    is_more
}
