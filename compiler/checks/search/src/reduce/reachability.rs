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

use crate::ids::{ComponentId, Id as _, IdVec, MessageId, NodeId, NodeState, ProcessId, messages};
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

/// The greatest number of steps that are computed together.
const BULK_MAX: u64 = 1 << 11;

/// Distinct processes or messages in the order in which they were added.
type Members<I> = IndexSet<I, FixedState>;

/// The number of rows of a node, and the number of messages to it.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Counts {
    rows: usize,
    messages: usize,
}

/// The number of a [`NodeState`], followed by the messages that arrive only as often as they were
/// sent, sorted.
type Row = SmallVec<[u32; 4]>;

/// An analysis that has ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GivenUp {
    /// The number of its process steps. Each step of an exact analysis is also a step of the other
    /// one, which therefore needs at least as many.
    pub steps: u64,
}

/// The result of the local analysis: all states and steps of each process on its own.
pub struct LocalReachability<P: Process> {
    pub(crate) cache: TransitionCache<'static, P>,
    /// For each node, its reachable processes; the initial one is first.
    pub(crate) processes: IdVec<NodeId, Members<ProcessId>>,
    /// For each node, the messages that it can handle, including its boot message.
    pub(crate) messages: IdVec<NodeId, Members<MessageId>>,
    /// The messages that no process has sent: boot messages, initial messages, actions and lies.
    pub(crate) origins: BTreeSet<MessageId>,
    /// Whether a process offers actions, or cannot determine them.
    pub(crate) has_actions: bool,
    /// For each node, the messages that arrive any number of times.
    unlimited: IdVec<NodeId, Members<MessageId>>,
    /// For each node, its distinct rows in the order in which they were found.
    rows: IdVec<NodeId, ComponentTable>,
    is_exact: bool,
    /// The total length of the rows for which steps were looked up. Cached steps cost little, but
    /// not nothing.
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

    /// Like [`LocalReachability::new`], on threads. If `is_exact`, messages to self and initial
    /// messages arrive only as often as they were sent, unless the network duplicates messages. An
    /// exact analysis gives up if nodes may lose their states.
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
        cache.share(threads);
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
            if is_exact && system.network.duplicate == 0 && !reachability.cache.keeps(*flight) {
                (0..*count).for_each(|_| put(&mut first[to], *flight));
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
        first.entries().for_each(|(node, row)| reachability.reach(node, row));
        // For each node, how many of its rows have been combined with how many messages.
        let mut combined: IdVec<NodeId, Counts> = first.iter().map(|_| Counts::default()).collect();
        while combined != reachability.sizes() {
            for node in first.ids() {
                let counts = reachability.saturate(node, combined[node], observer, goes_on);
                combined[node] = counts.ok_or(GivenUp { steps: reachability.steps })?;
            }
        }
        Ok(reachability)
    }
}

impl<P: Process> LocalReachability<P> {
    /// The same analysis with the labels of another observer, which must remove the same messages
    /// from each step as the first one. Returns `None` if `goes_on` asks to stop.
    pub fn relabelled(
        mut self,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<Self> {
        self.cache.relabel(observer, goes_on).is_continue().then_some(self)
    }

    /// The number of process steps.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// The least limit of steps with which the analysis succeeds.
    pub fn steps_needed(&self) -> u64 {
        self.steps.max(self.work.div_ceil(REPEATED_MAX))
    }

    /// The number of process steps that fault.
    pub fn faults(&self) -> u64 {
        self.faults
    }

    fn sizes(&self) -> IdVec<NodeId, Counts> {
        let size = |(rows, to): (&ComponentTable, &Members<MessageId>)| Counts {
            rows: rows.len(),
            messages: to.len(),
        };
        self.rows.iter().zip(self.unlimited.iter()).map(size).collect()
    }

    /// Adds a reachable row of a node.
    fn reach(&mut self, node: NodeId, row: &[u32]) {
        let known = self.rows[node].len();
        if self.rows[node].number(row).index() == known {
            self.processes[node].insert(NodeState::of(row).process());
        }
    }

    fn row(&self, node: NodeId, index: usize) -> &[u32] {
        self.rows[node].row(ComponentId::new(index as u32))
    }

    /// Lets the processes of a node handle the messages that they have not handled.
    fn saturate(
        &mut self,
        node: NodeId,
        combined: Counts,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<Counts> {
        let count = self.rows[node].len();
        let to = Vec::from_iter(self.unlimited[node].iter().copied());
        // A process that counts gets one new row in each call, so the old ones must cost nothing.
        let first_row = if to.len() == combined.messages { combined.rows } else { 0 };
        let mut computed = first_row;
        for at in first_row..count {
            if at == computed {
                computed = self.compute_ahead(node, at..count, &to, combined);
            }
            let row = Row::from_slice(self.row(node, at));
            let state = NodeState::of(&row);
            if state.boots() {
                if at >= combined.rows {
                    let mut booted = Row::from_slice(&row);
                    booted[0] = NodeState::new(state.process(), false).number();
                    self.step(node, booted, MessageId::boot(node), observer, goes_on)?;
                }
                continue;
            }
            if at >= combined.rows {
                self.act(node, &row, observer, goes_on)?;
                if self.cache.system().reboots(self.cache.loc(node)) {
                    self.step(
                        node,
                        Row::from_slice(&row),
                        MessageId::boot(node),
                        observer,
                        goes_on,
                    )?;
                }
            }
            for (position, message) in messages(&row).enumerate().filter(|_| at >= combined.rows) {
                let mut without = Row::from_slice(&row);
                without.remove(position + 1);
                self.step(node, without, message, observer, goes_on)?;
            }
            let first = if at < combined.rows { combined.messages } else { 0 };
            for message in to.iter().skip(first) {
                self.step(node, Row::from_slice(&row), *message, observer, goes_on)?;
            }
        }
        Some(Counts { rows: count, messages: to.len() })
    }

    /// Computes the steps of the first of some rows in bulk, and returns the index after them.
    /// A bulk cannot be stopped, so it is small beside the steps so far.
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
            let state = NodeState::of(row);
            let step = |message| Job::Step(state.process(), message);
            if state.boots() {
                continue;
            }
            if at >= combined.rows {
                jobs.push(Job::Actions(node, state.process()));
                jobs.extend(messages(row).map(step));
            }
            let first = if at < combined.rows { combined.messages } else { 0 };
            jobs.extend(unlimited[first..].iter().copied().take(size).map(step));
        }
        self.cache.compute_ahead(jobs);
        rows.start
    }

    /// Lets the process of a row take the actions that it offers.
    fn act(
        &mut self,
        node: NodeId,
        row: &Row,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<()> {
        let offers = self.cache.offers(node, NodeState::of(row).process());
        self.has_actions |= !offers.actions.is_empty() || offers.fault.is_some();
        self.faults += u64::from(offers.fault.is_some());
        for action in &offers.actions {
            self.origins.insert(*action);
            self.step(node, Row::from_slice(row), *action, observer, goes_on)?;
        }
        Some(())
    }

    /// Lets the process of a row handle a message that is not in the row.
    fn step(
        &mut self,
        node: NodeId,
        mut row: Row,
        message: MessageId,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Option<()> {
        let process = NodeState::of(&row).process();
        let known = self.cache.step_known(process, message);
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
                put(&mut row, sent);
            } else {
                self.unlimited[to].insert(sent);
            }
        }
        if !self.cache.takes(after) {
            row.truncate(1);
        }
        self.reach(node, &row);
        Some(())
    }

    /// The outcome of a step, if it can happen.
    pub(crate) fn outcome(&self, process: ProcessId, message: MessageId) -> Option<&Outcome> {
        self.cache.step_known(process, message).map(|step| self.cache.outcome(step))
    }

    /// The index of the process after a step among the reachable processes of the node.
    pub(crate) fn next(&self, node: NodeId, outcome: &Outcome) -> usize {
        let position = self.processes[node].get_index_of(&outcome.process);
        position.expect("the analysis has every reachable process")
    }

    /// The bad transitions that can occur if only the labels of one node count, in an order that
    /// its process allows on its own. Unless the analysis is exact, the process may restart at any
    /// time.
    pub fn bad_transitions(&self, rules: &Monitor) -> BTreeSet<BadTransition> {
        let mut found = BTreeSet::new();
        for (node, rows) in self.processes.entries() {
            let mut marks = vec![rules.initial(); rows.len()];
            let mut is_done = false;
            while !is_done {
                is_done = true;
                for (at, process) in rows.iter().enumerate() {
                    let before = marks[at].clone();
                    // Past labels still count after a restart.
                    is_done &= self.is_exact || !join(&mut marks[0], &before);
                    for message in &self.messages[node] {
                        let Some(outcome) = self.outcome(*process, *message) else {
                            continue;
                        };
                        let mut after = before.clone();
                        for label in &outcome.effect.labels {
                            found.extend(rules.bad_transitions(*label, &before));
                            rules.follow(*label, &mut after);
                        }
                        is_done &= !join(&mut marks[self.next(node, outcome)], &after);
                    }
                }
            }
        }
        found
    }
}

/// Inserts a message into a row.
fn put(row: &mut Row, message: MessageId) {
    let at = messages(row).take_while(|other| *other < message).count() + 1;
    row.insert(at, message.number());
}

/// Adds marks to those of a process. Returns whether any was new.
fn join(marks: &mut [u64], new: &[u64]) -> bool {
    let mut is_more = false;
    for (word, new) in marks.iter_mut().zip(new) {
        is_more |= new & !*word != 0;
        *word |= new;
    }
    is_more
}
