//! Checks convergences: conditions that hold from some time on.
//!
//! The whole state graph is explored, as for other liveness properties. In each state, the class of
//! a convergence has the values that it would have at an event at which nothing happens, so the
//! processes are asked for the observations that they would make there.

use evc_claims::{Observed, Refused, StatePredicate};
use evc_interp::Message;
use evc_reference::{Claim, Reference};
use evc_runtime::{Loc, Schema, Send, Value};
use evc_search::{Keeping, LabelId, Limit, LivenessCheck, Monitor, Observer, Progress, StateJudge};

use crate::confirm::counterexample::{Found, Length, Refuted};
use crate::error::Outcome;
use crate::plan::evidence::Evidence;
use crate::plan::findings::{Ending, Environment, Role, Searched};
use crate::plan::round::{Reason, Round};
use crate::scope::supervisor::Meter;
use crate::system::observations::Observations;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The number that stands for the values of a class that faults.
const UNKNOWN: u32 = u32::MAX;

/// Takes the round.
pub(crate) fn round(task: &Task<'_>, round: &Round, meter: &mut dyn Meter) -> Outcome<Ending> {
    let bounds = &task.bounds;
    if bounds.route.is_some() {
        let reason = "only a breadth-first search checks what holds from some time on";
        return Ok(Searched::refused(&round.claims, &Refused::new(reason)).into());
    }
    let claims = &round.claims;
    let observed: Vec<_> = claims.iter().map(|claim| class(task, *claim)).collect();
    let network = match bounds.keeping {
        Keeping::Always => bounds.merged(round.due),
        // A run that could settle only because messages are merged would hide a violation.
        Keeping::Possible => bounds.lossy(),
    };
    let observable = match task.observe(&observed, network)? {
        Ok(observable) => observable,
        Err(_) if claims.len() > 1 => return Ok(Ending::Again(Reason::OneClaimEach)),
        Err(reason) => return Ok(Searched::refused(claims, &reason).into()),
    };
    let observations = observable.observations.clone();
    let mut observer = ObservationFilter { observations, rules: Monitor::default() };
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut check =
        LivenessCheck::new(&observable.system, &mut observer, &bounds.options(), &mut progress);
    check.runs.set_strong_fairness(|choice| task.is_strongly_fair(choice));
    observable.check()?;
    let mut searched = Searched::default();
    for (at, claim) in claims.iter().copied().enumerate() {
        let mut states = States::new(task, &task.reference, claim)?;
        states.observed = observable.observations.declared + at;
        let is_due = meter.poll().is_continue();
        let violating_run =
            is_due.then(|| check.divergence(&mut states, bounds.keeping, &bounds.stops));
        let mut violating_run = violating_run.flatten();
        if violating_run.is_none() && states.predicate.obstacle.is_some() {
            // A whole run may decide what its last state does not. If the run goes on for ever,
            // later events could change that verdict.
            states.suspects_undecided = true;
            let suspect = check.divergence(&mut states, bounds.keeping, &bounds.stops);
            violating_run = suspect.filter(|suspect| suspect.repeated == 0);
        }
        if states.has_fault {
            if claims.len() > 1 {
                return Ok(Ending::Again(Reason::OneClaimEach));
            }
            states.predicate.obstacle =
                observer.observations.obstacle().or(states.predicate.obstacle);
            violating_run = violating_run
                .filter(|violating_run| !observable.has_observed_fault(&violating_run.choices));
        }
        let confirmed = violating_run
            .map(|violating_run| task.confirm_violating_run(claim, &violating_run, network));
        let evidence = match (confirmed.transpose()?, &states.predicate.obstacle) {
            (Some(Ok(found)), _) => {
                searched.found = Found::shorter(searched.found, found);
                Evidence::Violated
            }
            (Some(Err(Refuted::Merged)), _) => Evidence::NeedsCopies,
            (Some(Err(refuted)), None) => Evidence::Unknown(refuted.into()),
            _ => Evidence::of_states(&states.predicate),
        };
        searched.claims.push((claim, evidence));
    }
    if check.runs.is_budget_spent() {
        searched.found.iter_mut().for_each(|found| found.length = Length::Any);
    }
    let limit = check.limit().or_else(|| meter.poll().is_break().then_some(Limit::Stopped));
    Ok(Searched {
        environment: Environment::CompleteRuns,
        limit: limit.map(|limit| meter.reason(limit)),
        coverage: check.coverage(),
        role: Role::Liveness,
        ..searched
    }
    .into())
}

/// The class of a convergence.
fn class(task: &Task<'_>, claim: Claim) -> Observed {
    let Claim::Property(id) = claim else { panic!("a convergence is a property") };
    Observed::whole(task.reference.hir()[id].class.clone().into())
}

/// An observer that gives no labels. It removes the observations, and knows the fair actions.
struct ObservationFilter {
    observations: Observations,
    rules: Monitor,
}

impl Observer<DifferentialProcess> for ObservationFilter {
    fn see(&mut self, loc: Loc, msg: &Message, sends: &mut Vec<Send<Message>>) -> Vec<LabelId> {
        self.observations.take(loc, msg, sends);
        Vec::new()
    }

    fn is_fair(&self, action: &Message) -> bool {
        self.observations.is_fair(action)
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

/// Judges states by a convergence.
pub(crate) struct States {
    pub(crate) predicate: StatePredicate,
    pub(crate) class: Observed,
    /// The number of the message that contains a value of its class.
    pub(crate) observed: usize,
    /// The message of an event at which nothing happens.
    nothing: Message,
    /// The locations at which processes run.
    nodes: Vec<Loc>,
    /// Whether a state counts as illegitimate if its values do not decide the claim.
    suspects_undecided: bool,
    /// Whether a process has no observations because a class has faulted.
    has_fault: bool,
}

impl States {
    /// The judge for a program whose first observation is the class of the convergence.
    pub(crate) fn new(task: &Task<'_>, reference: &Reference, claim: Claim) -> Outcome<Self> {
        let nodes = evc_deployment::machines(&task.plain, task.deployment.config.internal())?;
        Ok(Self {
            predicate: StatePredicate::new(reference, claim, task.messages()?),
            class: class(task, claim),
            observed: task.deployment.analysis.hir.messages.len(),
            nothing: task.plain.schema().boot(),
            nodes: nodes.into_iter().filter_map(|(loc, machine)| machine.map(|_| loc)).collect(),
            suspects_undecided: false,
            has_fault: false,
        })
    }
}

impl StateJudge<DifferentialProcess> for States {
    fn observe(&mut self, loc: Loc, process: &DifferentialProcess) -> Option<u32> {
        if !self.nodes.contains(&loc) {
            return None;
        }
        if process.machine().is_none() {
            // Processes that observe classes are at every node, until they report a fault.
            self.has_fault = true;
            return Some(UNKNOWN);
        }
        let sends = match process.sends_after(self.nothing.clone()) {
            Ok(sends) => sends,
            Err(fault) => {
                self.predicate.obstacle = Some(Refused::new(fault));
                self.has_fault = true;
                return Some(UNKNOWN);
            }
        };
        let observed = self.observed as u32;
        let outputs = sends.into_iter().filter(|send| send.msg.index == Some(observed));
        let values: Vec<Value> = outputs.map(|send| send.msg.body).collect();
        Some(self.predicate.number(&values))
    }

    fn is_legitimate(&mut self, observed: &[(Loc, u32)]) -> bool {
        observed.iter().any(|(_, number)| *number == UNKNOWN)
            || self.predicate.holds(observed, None).unwrap_or(!self.suspects_undecided)
    }
}
