//! Finds idle messages without the local analysis.
//!
//! If a process ignores a message, the search assumes that all later states of the process ignore
//! it too, and drops the message. Each step that the search computes passes the assumptions about
//! its process on to the resulting process, where they are tested. If a test fails, the message is
//! needed in all earlier states. If it was dropped in one of these states, the search must restart.
//!
//! # Why no violation is lost
//!
//! Take the first step of a run that the search lacks. It is the delivery of a message that was
//! dropped at some earlier state of its receiver. The search has computed all steps of the receiver
//! since then, so the assumption was tested in the present state: the step changes nothing, and the
//! run can go on without it. With symmetry, the images of all steps and tests are computed too.
//!
//! A dropped message only stays in flight for ever, so each path of the search is a run.
//!
//! # Why the observer sees only real steps
//!
//! A test may give a process a message that it receives in no run. So a test passes only if the
//! process sends exactly what some real step has sent for that message, and the observer sees no
//! test.

use std::collections::BTreeSet;

use evc_runtime::Process;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use super::ahead::{Found, Stepped, run_process_step};
use super::{Effect, Outcome, TransitionCache};
use crate::ids::{Id as _, LabelId, MessageId, NodeId, OutcomeId, ProcessId};
use crate::observer::{Monitor, Observer};

/// What is known about whether one state of a process ignores a message.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    /// This state ignores the message, and so do all later states that are known.
    Assumed,
    /// The message is assumed to be ignored here and later, and the current search has dropped it
    /// in this state.
    Dropped,
    /// The message has an effect in this state or in a later one.
    Needed,
}

/// A state of a process in the graph of the computed steps.
#[derive(Default)]
struct Vertex {
    predecessors: Vec<ProcessId>,
    successors: Vec<ProcessId>,
    /// The messages that were assumed to be idle. Some may have become needed since.
    assumed: Vec<MessageId>,
}

/// An assumption that still has to be tested.
struct Obligation {
    process: ProcessId,
    message: MessageId,
    /// The predecessor whose assumption depends on this test, or the process itself if there is
    /// none.
    origin: ProcessId,
}

/// Counts the pairs of a process and a message at which the present search has dropped the message.
#[derive(Clone, Copy, Default)]
pub(crate) struct Drops {
    /// The drops whose assumption still holds.
    pub(crate) valid: u64,
    /// The drops of messages that have turned out to be needed.
    pub(crate) wrong: u64,
}

/// The assumptions about idle messages. They persist when a search restarts with the same cache.
#[derive(Default)]
pub(super) struct IdleAssumptions {
    statuses: HashMap<(ProcessId, MessageId), Status, FixedState>,
    vertices: HashMap<(NodeId, ProcessId), Vertex, FixedState>,
    obligations: Vec<Obligation>,
    /// The number of cached steps that are edges of the graph.
    followed_steps: usize,
    /// The labels of the steps that count as ignored, because the monitor has no rules for them.
    labels: BTreeSet<LabelId>,
    drops: Drops,
}

impl IdleAssumptions {
    /// Returns whether `message` is known to have an effect on `process` or on one of its later
    /// states.
    fn is_needed(&self, process: ProcessId, message: MessageId) -> bool {
        self.statuses.get(&(process, message)) == Some(&Status::Needed)
    }

    /// Adds the edge of a step. The assumptions about `before` now have to hold for `after`.
    fn add_edge(&mut self, node: NodeId, before: ProcessId, after: ProcessId) {
        let Self { vertices, statuses, obligations, .. } = self;
        let vertex = vertices.entry((node, before)).or_default();
        if vertex.successors.contains(&after) {
            return;
        }
        vertex.successors.push(after);
        vertex.assumed.retain(|message| statuses[&(before, *message)] != Status::Needed);
        for &message in &vertex.assumed {
            obligations.push(Obligation { process: after, message, origin: before });
        }
        vertices.entry((node, after)).or_default().predecessors.push(before);
    }

    /// Records that a process ignores a message. Its successors now have to ignore it too.
    fn assume_idle(&mut self, node: NodeId, process: ProcessId, message: MessageId) {
        self.statuses.insert((process, message), Status::Assumed);
        let vertex = self.vertices.entry((node, process)).or_default();
        vertex.assumed.push(message);
        for &successor in &vertex.successors {
            self.obligations.push(Obligation { process: successor, message, origin: process });
        }
    }

    /// Marks `message` as needed by `process`, and by all earlier states whose assumption depended
    /// on it.
    fn refute_assumption(&mut self, node: NodeId, process: ProcessId, message: MessageId) {
        let mut refuted = vec![process];
        while let Some(process) = refuted.pop() {
            let Some(status) = self.statuses.get_mut(&(process, message)) else { continue };
            match std::mem::replace(status, Status::Needed) {
                Status::Needed => continue,
                Status::Assumed => {}
                Status::Dropped => {
                    self.drops.valid -= 1;
                    self.drops.wrong += 1;
                }
            }
            refuted.extend(&self.vertices[&(node, process)].predecessors);
        }
    }

    /// Estimates the memory of the assumptions, in bytes.
    pub(super) fn bytes(&self) -> u64 {
        // Each status and each end of an edge has an entry in a list, which doubles as it grows.
        let entries = self.statuses.len() + 2 * self.followed_steps;
        let lists = 2 * entries * size_of::<MessageId>();
        (self.statuses.allocation_size() + self.vertices.allocation_size() + lists) as u64
    }
}

impl<P: Process> TransitionCache<'_, P> {
    /// Lets the search that begins now drop the messages that seem idle. Earlier drops no longer
    /// count, but messages that proved to be needed remain needed.
    pub(crate) fn begin_assuming_idle(&mut self) {
        // An action changes a process, so its step has to be an edge of the graph.
        self.enable_action_caching();
        let assumptions = self.idle_assumptions.get_or_insert_default();
        assumptions.drops = Drops::default();
        for status in assumptions.statuses.values_mut().filter(|it| **it == Status::Dropped) {
            *status = Status::Assumed;
        }
    }

    /// Discards all assumptions, so that the next search drops only the messages that the local
    /// analysis proves idle.
    pub(crate) fn stop_assuming_idle(&mut self) {
        self.idle_assumptions = None;
    }

    /// Whether the search drops the messages that seem idle.
    pub(crate) fn assumes_idle(&self) -> bool {
        self.idle_assumptions.is_some()
    }

    /// Returns whether the search drops `message` because `process` seems to ignore it for ever,
    /// and records that assumption if so. Some run must have the message in flight to this process,
    /// because `observer` sees the step.
    pub(crate) fn drop_if_it_seems_idle(
        &mut self,
        process: ProcessId,
        message: MessageId,
        observer: &mut dyn Observer<P>,
    ) -> bool {
        // Most requests wait for a later state, and saturation already leaves them in flight.
        if !self.assumes_idle() || self.delivery_constraint(message).is_request() {
            return false;
        }
        let Some(outcome) = self.step_outcome(process, message, observer) else { return false };
        if self.outcome(outcome).process != process {
            return false;
        }
        let mut assumptions = self.idle_assumptions.take().expect("the search makes assumptions");
        if !assumptions.statuses.contains_key(&(process, message)) {
            assumptions.obligations.push(Obligation { process, message, origin: process });
            self.test_obligations(&mut assumptions, observer);
        }
        let status = assumptions.statuses.get_mut(&(process, message)).expect("it was tested");
        if *status == Status::Assumed {
            *status = Status::Dropped;
            assumptions.drops.valid += 1;
        }
        let is_dropped = *status == Status::Dropped;
        self.idle_assumptions = Some(assumptions);
        is_dropped
    }

    /// Tests the assumptions about idle messages against all cached steps, and returns the numbers
    /// of valid and wrong drops.
    pub(crate) fn test_idle_assumptions(&mut self, observer: &mut dyn Observer<P>) -> Drops {
        let Some(mut assumptions) = self.idle_assumptions.take() else { return Drops::default() };
        self.test_obligations(&mut assumptions, observer);
        if !assumptions.labels.iter().all(|label| observer.rules().never_reads(*label)) {
            // The observer has added a rule for an ignored step, so no assumption can be trusted.
            let Drops { valid, wrong } = assumptions.drops;
            let drops = Drops { valid: 0, wrong: valid + wrong };
            assumptions = IdleAssumptions { drops, ..IdleAssumptions::default() };
        }
        self.idle_assumptions.insert(assumptions).drops
    }

    /// Tests all pending obligations in `assumptions`, including the obligations that arise from
    /// newly cached steps or from the tests themselves.
    fn test_obligations(
        &mut self,
        assumptions: &mut IdleAssumptions,
        observer: &mut dyn Observer<P>,
    ) {
        // A test caches only steps that keep their process, so it adds no edge.
        for number in assumptions.followed_steps..self.step_count() {
            let outcome = OutcomeId::new(number as u32);
            let (before, message) = self.step_inputs(outcome);
            let after = self.outcome(outcome).process;
            if before != after {
                assumptions.add_edge(self.destination(message), before, after);
            }
        }
        while let Some(Obligation { process, message, origin }) = assumptions.obligations.pop() {
            if assumptions.is_needed(origin, message) {
                continue;
            }
            let node = self.destination(message);
            if !assumptions.statuses.contains_key(&(process, message)) {
                if let Some(labels) = self.labels_if_ignored(process, message, observer) {
                    assumptions.labels.extend(labels);
                    assumptions.assume_idle(node, process, message);
                } else {
                    assumptions.statuses.insert((process, message), Status::Needed);
                }
            }
            if assumptions.is_needed(process, message) {
                assumptions.refute_assumption(node, origin, message);
            }
        }
        assumptions.followed_steps = self.step_count();
    }

    /// Returns the labels of the step if a process ignores a message, and otherwise `None`.
    fn labels_if_ignored(
        &mut self,
        process: ProcessId,
        message: MessageId,
        observer: &mut dyn Observer<P>,
    ) -> Option<&[LabelId]> {
        if self.listens(process) && self.cached_outcome(process, message).is_none() {
            let stepped = run_process_step(&self.interned(), process, message).ok()?;
            let Stepped { process: Found::Known(after), effect: Found::Known(effect) } = stepped
            else {
                return None;
            };
            if after != process || !self.done[effect].is_silent(observer.rules()) {
                return None;
            }
            // The step is cached, so that symmetry tests its images too.
            self.ahead.steps.insert((process, message), Ok(stepped));
        }
        // A process that has halted ignores all messages.
        let Some(outcome) = self.step_outcome(process, message, observer) else { return Some(&[]) };
        let Outcome { process: after, effect } = self.outcome(outcome);
        (*after == process && effect.is_silent(observer.rules())).then_some(&effect.labels)
    }
}

impl Effect {
    /// Returns whether a step with this effect is invisible to other nodes and to the monitor
    /// `rules`.
    fn is_silent(&self, rules: &Monitor) -> bool {
        self.flights.is_empty()
            && self.fault.is_none()
            && self.labels.iter().all(|label| rules.never_reads(*label))
    }
}
