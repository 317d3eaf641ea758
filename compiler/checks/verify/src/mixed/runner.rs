//! The runner: it takes the steps of one run and records its choices, while monitors judge each
//! step.

use std::cell::Cell;

use evc_interp::{Branches, Message};
use evc_reference::Claim;
use evc_runtime::{Effects, Loc, Process};
use evc_search::{Choice, Faults, Pending, System, Transition, Walk, Work};

use super::features::{Extractor, Spent};
use super::monitors::Monitors;
use super::policy::{Mode, Slowdown, header_id};
use crate::confirm::substitutes::closest_substitute;
use crate::system::process::DifferentialProcess;

/// The reason why a run ends early. Most alarms are suspected violations, which the reference
/// interpreter has to confirm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Alarm {
    /// The last state is outside the bound. That violates nothing, so a worker drops this alarm.
    Cut,
    /// The last step fails at run time.
    Fault,
    /// The run violates a claim, whatever follows.
    Violation(Claim),
    /// The run is complete, and an obligation of a claim is open.
    End(Claim),
    /// The last `steps` steps can repeat for ever, while an obligation of a claim is open.
    Cycle { claim: Claim, steps: usize },
    /// An obligation of a claim has been open since the step `since`, long after the last failure.
    Stall { claim: Claim, since: usize },
}

impl Alarm {
    /// Returns the claim that the alarm is about, if any.
    pub(super) fn claim(self) -> Option<Claim> {
        match self {
            Self::Cut | Self::Fault => None,
            Self::Violation(claim)
            | Self::End(claim)
            | Self::Cycle { claim, .. }
            | Self::Stall { claim, .. } => Some(claim),
        }
    }
}

/// The effect of a message on its receiver, from the weakest to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reaction {
    Nothing,
    /// Only its state changes.
    Change,
    /// The receiver sends something, or fails at run time.
    Answer,
}

/// The data that the schedulers keep for some pending work.
#[derive(Clone, Copy, Default)]
pub(crate) struct Tag {
    /// The ID of the message in this run, once it has been assigned.
    pub(super) number: Option<usize>,
    pub(super) slowdown: Slowdown,
    /// Whether it is a message that was held back in the prefix that the run resumes.
    pub(super) is_stale: bool,
    /// The step before which it is not chosen, because it would have had no effect.
    pub(super) deferred_until: u32,
    /// The virtual time at which it is done, once the run is calm.
    pub(super) due_ms: Option<u64>,
}

/// Pending work with its tag.
pub(super) type Job = Pending<Message, Tag>;

/// Whether a job is a timer, an action or a message from outside.
pub(super) fn is_spontaneous(job: &Job) -> bool {
    job.from.is_none() || job.delay_ms > 0 || matches!(job.work, Work::Action(_) | Work::Offer(_))
}

/// A change to a walk. It is smaller than a choice, but is meaningful only at its position in a
/// run.
#[derive(Clone, Copy)]
pub(super) enum Operation {
    Make(Transition),
    /// The message with that index will never be delivered.
    Forget(usize),
}

/// What a replay does with a choice that is not possible.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Impossible {
    Skip,
    /// The replay takes a [`closest_substitute`] instead, if there is one.
    Substitute,
}

/// A run so far.
pub(super) struct Runner<'a> {
    pub(super) walk: Walk<'a, DifferentialProcess, Tag>,
    pub(super) monitors: &'a mut Monitors,
    pub(super) choices: Vec<Choice<Message>>,
    pub(super) operations: Vec<Operation>,
    /// The features of its steps, while a corpus learns from them.
    pub(super) extractor: Option<Extractor>,
    /// The indices of the nodes that have stopped for good.
    pub(super) stopped: Vec<usize>,
    /// Whether the last step has given a claim a new value to compare.
    pub(super) has_facts: bool,
    /// The number of trial deliveries that were made only to find out a node's [`Reaction`].
    pub(super) tries: Cell<u64>,
    spent: Spent,
    locs: Vec<Loc>,
    faults: Faults,
}

impl<'a> Runner<'a> {
    /// The run without steps.
    pub(super) fn new(
        system: &'a System<DifferentialProcess>,
        monitors: &'a mut Monitors,
        faults: Faults,
    ) -> Self {
        let walk = Walk::new(system);
        let locs = walk.locs().collect();
        Self {
            walk,
            monitors,
            choices: Vec::new(),
            operations: Vec::new(),
            extractor: None,
            stopped: Vec::new(),
            has_facts: false,
            tries: Cell::new(0),
            spent: Spent::default(),
            locs,
            faults,
        }
    }

    /// Resets the monitors for this run, and raises an alarm if the initial state violates a claim.
    pub(super) fn begin_run(&mut self) -> Result<(), Alarm> {
        self.monitors.begin_run(&self.locs).violated.map(Alarm::Violation).map_or(Ok(()), Err)
    }

    /// The locations of the nodes, by index.
    pub(super) fn locs(&self) -> &[Loc] {
        &self.locs
    }

    /// Takes `transition`, which must be possible, and passes the step to the monitors and the
    /// feature extractor. Returns an alarm if the run has to end.
    pub(super) fn take_transition(&mut self, transition: Transition) -> Result<(), Alarm> {
        let Self { walk, monitors, choices, operations, extractor, spent, locs, .. } = self;
        let received = match transition {
            Transition::Take(index) | Transition::Duplicate(index) => walk.pending()[index].msg(),
            Transition::Lie(index) => Some(&walk.system().lies().all()[index].0.msg),
            Transition::Lose(_) | Transition::Crash(_) => None,
        };
        let header = header_id(received);
        let received = received.filter(|msg| monitors.tracks(msg)).cloned();
        if let Transition::Take(index) = transition {
            let job = &walk.pending()[index];
            spent.requests += u32::from(job.from.is_none());
            spent.timers += u32::from(job.from.is_some() && is_spontaneous(job));
        }
        choices.push(walk.choice_for(transition));
        operations.push(Operation::Make(transition));
        if let Some(extractor) = extractor {
            // The scheduler may have tried other steps.
            extractor.take_branches();
        }
        let mut effects = None;
        let mut stepped = None;
        let done = walk.take_transition(transition, &mut |node, sends| {
            stepped = Some(node);
            effects = Some(monitors.observe_step(
                node,
                locs[node],
                choices.len(),
                received.as_ref(),
                sends,
            ));
        });
        if let Some((extractor, node)) = extractor.as_mut().zip(stepped) {
            extractor.read_variables(
                node,
                walk.process(node).map_or(&[], DifferentialProcess::variables),
            );
            extractor.extract_features(header, operations.len() as u32, *spent);
        }
        let changed = if let Transition::Crash(node) = transition { Some(node) } else { stepped };
        let read = |node| Some(monitors.check_invariants(node, walk.process(node)?.valuation()?));
        let effects = [effects, changed.and_then(read)];
        self.has_facts = effects.iter().flatten().any(|effects| effects.has_facts);
        let processes = (0..locs.len()).filter_map(|node| Some((locs[node], walk.process(node)?)));
        match effects.iter().flatten().find_map(|effects| effects.violated) {
            Some(claim) => Err(Alarm::Violation(claim)),
            None if done.is_err() && self.faults == Faults::Violations => Err(Alarm::Fault),
            None if monitors.is_outside_bound(processes) => Err(Alarm::Cut),
            None => Ok(()),
        }
    }

    /// Returns the step at which the oldest open obligation arose, and its claim. A convergence
    /// claim is open while the state of the running nodes is illegitimate.
    pub(super) fn oldest_open_obligation(&mut self) -> Option<(usize, Claim)> {
        let nodes = (0..self.locs.len()).filter(|node| !self.stopped.contains(node));
        let processes = nodes.filter_map(|node| Some((self.locs[node], self.walk.process(node)?)));
        self.monitors.check_convergences(processes, self.choices.len());
        self.monitors.oldest_open_obligation()
    }

    /// Removes a message that will never be delivered.
    pub(super) fn forget_message(&mut self, index: usize) {
        self.operations.push(Operation::Forget(index));
        self.walk.forget_message(index);
    }

    /// Starts extracting features from all further steps.
    pub(super) fn extract_features(&mut self, branches: Option<Branches>, mode: Mode) {
        let extractor = self.extractor.insert(Extractor::new(branches, self.locs.len(), mode));
        for node in 0..self.locs.len() {
            let process = self.walk.process(node);
            extractor.read_variables(node, process.map_or(&[], DifferentialProcess::variables));
        }
    }

    /// Repeats `prefix` from another run, up to the first impossible operation. Messages that were
    /// sent before its last `recent` operations become stale. If the run has to be complete,
    /// forgotten messages are lost instead, within the budget of the network.
    pub(super) fn resume_prefix(
        &mut self,
        prefix: &[Operation],
        recent: usize,
        is_complete: bool,
    ) -> Result<(), Alarm> {
        for (later, operation) in (0..prefix.len()).rev().zip(prefix) {
            let transition = match *operation {
                Operation::Make(transition) => transition,
                Operation::Forget(index) => Transition::Lose(index),
            };
            match *operation {
                Operation::Forget(index) if !is_complete => self.forget_message(index),
                _ if self.walk.allows(transition) => self.take_transition(transition)?,
                _ => break,
            }
            for index in (0..self.walk.pending().len()).take_while(|_| later == recent) {
                self.walk.tag_mut(index).is_stale = self.walk.pending()[index].is_between_nodes();
            }
        }
        Ok(())
    }

    /// Takes each of `choices` that is possible. `impossible` says whether the others are skipped
    /// or substituted.
    pub(super) fn replay_choices(
        &mut self,
        choices: &[Choice<Message>],
        impossible: Impossible,
    ) -> Result<(), Alarm> {
        for choice in choices {
            let mut transition = self.walk.transition_for(choice);
            if transition.is_none() && impossible == Impossible::Substitute {
                let possible = self.choices_with_work_at(choice.loc());
                transition = closest_substitute(choice, &possible)
                    .and_then(|it| self.walk.transition_for(it));
            }
            if let Some(transition) = transition {
                self.take_transition(transition)?;
            }
        }
        Ok(())
    }

    /// The possible choices that concern the pending work of a node.
    fn choices_with_work_at(&self, loc: Loc) -> Vec<Choice<Message>> {
        let pending = self.walk.pending();
        let own = (0..pending.len()).filter(|index| self.locs[pending[*index].to] == loc);
        let transitions = own.flat_map(|index| {
            [Transition::Take(index), Transition::Duplicate(index), Transition::Lose(index)]
        });
        transitions.filter(|it| self.walk.allows(*it)).map(|it| self.walk.choice_for(it)).collect()
    }

    /// Delivers `msg` to a copy of `node`, and returns how the node would react.
    pub(super) fn probe_reaction(&self, node: usize, msg: &Message) -> Reaction {
        let before = self.walk.process(node).expect("only processes get messages");
        self.tries.set(self.tries.get() + 1);
        let mut after = before.clone();
        let mut fx = Effects::new();
        let faults = after.step(msg.clone(), &mut fx).is_err();
        if faults || fx.sends().iter().any(|send| !self.monitors.is_observation(&send.msg)) {
            Reaction::Answer
        } else if after == *before {
            Reaction::Nothing
        } else {
            Reaction::Change
        }
    }
}
