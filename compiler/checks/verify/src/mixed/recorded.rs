//! The run of a followed trace itself, as far as the scope allows it.
//!
//! Mixed runs only begin with its steps, and their monitors miss some violations. So the reference
//! interpreter judges this run, too. If the trace is complete or has a cycle, the run is tested for
//! the same end.

use std::collections::BTreeSet;

use evc_deployment::advice::{Advice, Ending, Followed};
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::{Loc, trace};
use evc_search::{Choice, Faults, Flight, Keeping, Network, State, System, ViolatingRun};

use super::guide::Guide;
use super::instrumented::with_limited_repetitions;
use super::triage::SHORTENED_AGAIN_MAX;
use crate::confirm::counterexample::{End, Found, Length, Suspect};
use crate::confirm::replay::is_needed_later;
use crate::error::Outcome;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

type SystemState = State<DifferentialProcess>;

/// The possible steps of a trace.
pub(super) struct RecordedRun<'a> {
    task: &'a Task<'a>,
    end: trace::End,
    /// The network of the scope, on which repetitions may have no limit.
    allowed: Network,
    /// The same network in the form for single runs.
    network: Network,
    system: System<DifferentialProcess>,
    stem: Vec<Choice<Message>>,
    cycle: Vec<Choice<Message>>,
    stopped: Vec<Loc>,
    pub(super) followed: Followed,
}

impl<'a> RecordedRun<'a> {
    /// Takes the steps of `advice` on the network on which a search would have found them.
    pub(super) fn new(task: &'a Task<'a>, advice: &Advice) -> Outcome<Self> {
        let bounds = &task.bounds;
        let searched = if advice.end.is_known() { bounds.lossy() } else { bounds.network };
        // A trace has all copies of its messages.
        let allowed = Network { copies: Network::ANY, drop: bounds.drop, ..searched };
        let network = with_limited_repetitions(allowed);
        let (system, _) = task.setup(network).build_uncached_system()?;
        let Guide { mut choices, stem, stopped, followed, .. } =
            Guide::new(task, advice, &system, &|_| false);
        let cycle = choices.split_off(stem.unwrap_or(choices.len()));
        let nodes: Vec<Loc> = task.deployment.config.internal().collect();
        let stopped = stopped.into_iter().map(|node| nodes[node]).collect();
        let end = advice.end;
        Ok(Self { task, end, allowed, network, system, stem: choices, cycle, stopped, followed })
    }

    /// Returns the run as a counterexample, if its steps have a run-time error or violate one of
    /// `claims` whatever follows.
    pub(super) fn find_violation_by_steps(&self, claims: &[Claim]) -> Outcome<Option<Found>> {
        let Self { task, network, .. } = *self;
        let replayed =
            task.setup(network).replay_possible(&[&self.stem[..], &self.cycle].concat())?;
        let prefix = task.run_of_trace(&replayed.trace)?.with_cut(true);
        let violated = claims.iter().find(|claim| task.judge_violation(**claim, &prefix).is_ok());
        let fails = replayed.has_fault() && task.bounds.faults == Faults::Violations;
        if violated.is_none() && !fails {
            return Ok(None);
        }
        let claim = violated.copied();
        let choices = &replayed.choices;
        let suspect = Suspect { network, claim, end: End::Any, choices, is_shortest: false };
        Ok(task.confirm_with_length_limit(&suspect, SHORTENED_AGAIN_MAX)?.ok())
    }

    /// Returns the run as a counterexample, if it ends as the trace does and so violates one of
    /// `claims`. Records whether it ends like that.
    pub(super) fn find_violation_at_end(&mut self, claims: &[Claim]) -> Outcome<Option<Found>> {
        let task = self.task;
        // Messages that a filter has removed do not count as in flight, so a run would end early.
        let has_complete_runs = task.obstacle_to_liveness().is_none();
        if !self.end.is_known()
            || !has_complete_runs
            || self.followed.next_step() < self.followed.steps
        {
            return Ok(None);
        }
        let mut state = self.system.initial().clone();
        let mut choices = Vec::new();
        for choice in &self.stem {
            if let Some(taken) = self.system.take_choice(&state, choice) {
                state = taken.state;
                choices.push(choice.clone());
            }
        }
        self.followed.ending = match self.end {
            trace::End::Cycle { first } if self.followed.has_taken_all_from(first as usize) => {
                self.test_cycle(&state)
            }
            trace::End::Cycle { .. } => Ending::NoCycle,
            _ if self.due_choices(&state).is_empty() => Ending::Kept,
            _ => Ending::NotComplete,
        };
        // One cycle does not show that no other steps fulfil a property.
        let is_undecided = task.bounds.keeping == Keeping::Possible && !self.cycle.is_empty();
        if self.followed.ending != Ending::Kept || is_undecided {
            return Ok(None);
        }
        choices.extend_from_slice(&self.cycle);
        let run = ViolatingRun {
            choices,
            is_complete: true,
            repeated: self.cycle.len(),
            could_keep: None,
            stopped: self.stopped.clone(),
        };
        for claim in claims {
            if let Ok(found) = task.replay_lasso(*claim, &run, &self.cycle, self.network)? {
                return Ok(Some(Found { length: Length::Any, ..found }));
            }
        }
        Ok(None)
    }

    /// Decides whether the cycle, which begins in `first`, can repeat for ever in a fair run.
    fn test_cycle(&self, first: &SystemState) -> Ending {
        if self.cycle.is_empty() || !self.cycle.iter().all(|choice| self.may_repeat(choice)) {
            return Ending::NoCycle;
        }
        let mut state = first.clone();
        let mut owed = self.due_choices(first);
        for choice in &self.cycle {
            let Some(taken) = self.system.take_choice(&state, choice) else {
                return Ending::NoCycle;
            };
            state = taken.state;
            let due = self.due_choices(&state);
            owed.retain(|it| self.task.is_strongly_fair(it) || due.contains(it));
            owed.extend(due.into_iter().filter(|it| self.task.is_strongly_fair(it)));
        }
        if !state.processes().eq(first.processes()) || !self.has_messages_again(first, &state) {
            return Ending::OtherState;
        }
        let is_taken = |choice: &Choice<Message>| match choice {
            Choice::Deliver(flight) => is_needed_later(flight, &self.cycle),
            _ => self.cycle.contains(choice),
        };
        // Messages that only pile up are not in flight in the first state.
        let piling =
            self.due_choices(&state).into_iter().filter(|it| matches!(it, Choice::Deliver(_)));
        if owed.into_iter().chain(piling).all(|it| is_taken(&it)) {
            Ending::Kept
        } else {
            Ending::NoCycle
        }
    }

    /// Returns whether the scope allows `choice` any number of times.
    fn may_repeat(&self, choice: &Choice<Message>) -> bool {
        match choice {
            Choice::Boot(_) | Choice::Deliver(_) | Choice::Act(..) | Choice::Offer(_) => true,
            Choice::Duplicate(_) => self.allowed.duplicate == Network::ANY,
            Choice::Lose(flight) => flight.lossy || self.allowed.drop == Network::ANY,
            Choice::Lie(_) => self.allowed.lies == Network::ANY,
            Choice::Crash(_) => false,
        }
    }

    /// Returns whether the messages of the state `first` are in flight in `last`, too. There may be
    /// further copies, unless messages wait for each other.
    fn has_messages_again(&self, first: &SystemState, last: &SystemState) -> bool {
        let stopped = BTreeSet::from_iter(&self.stopped);
        let messages = |state: &SystemState| -> Vec<(Flight<Message>, u64)> {
            let running = state.in_flight().filter(|(flight, _)| !stopped.contains(&flight.to));
            running.map(|(flight, count)| (flight.clone(), count)).collect()
        };
        let again = messages(last);
        if self.network.waits() {
            return messages(first) == again;
        }
        messages(first).iter().all(|(flight, count)| {
            again.iter().any(|(other, copies)| other == flight && copies >= count)
        })
    }

    /// Returns the choices that fairness requires in `state`, at the nodes that do not stop.
    fn due_choices(&self, state: &SystemState) -> Vec<Choice<Message>> {
        let mut choices = self.system.choices(state);
        choices.extend(self.system.held_back_choices(state));
        choices.retain(|choice| self.task.is_due(choice) && !self.stopped.contains(&choice.loc()));
        choices
    }
}
