//! Checks convergences: conditions that hold from some time on.
//!
//! The whole state graph is explored, as for other liveness properties. In each state, the class of
//! a convergence has the values that it would have at an event at which nothing happens, so the
//! processes are asked for the observations that they would make there. A convergence `on all`
//! reads the valuations of the processes instead, as a global invariant does.

use evc_claims::{GlobalInvariant, Observed, Refused, StatePredicate};
use evc_interp::{Message, Messages};
use evc_reference::{Claim, Reference};
use evc_runtime::{Loc, Schema, Send, Value};
use evc_search::{
    Keeping, LabelId, Limit, LivenessCheck, Monitor, Observation, Observer, Progress, StateJudge,
};

use crate::confirm::counterexample::{Found, Length, Refuted};
use crate::error::Outcome;
use crate::scope::round::{Reason, Round};
use crate::scope::supervisor::Meter;
use crate::system::observations::Observations;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;
use crate::system::traffic::to_reference_messages;
use crate::system::valuation::ObservedInvariants;
use crate::verdicts::evidence::Evidence;
use crate::verdicts::findings::{Ending, Environment, Role, Searched};

/// The ID that stands for the values of a class that fails at run time.
const UNKNOWN: u32 = u32::MAX;

/// Explores the state graph, and checks the convergence claims of `round` on its complete runs.
pub(crate) fn run_convergence_round(
    task: &Task<'_>,
    round: &Round,
    meter: &mut dyn Meter,
) -> Outcome<Ending> {
    let bounds = &task.bounds;
    if bounds.route.is_some() {
        let reason = "only a breadth-first search can check a convergence property";
        return Ok(Searched::refused(&round.claims, &Refused::new(reason)).into());
    }
    let mut searched = Searched::default();
    let mut judges = Vec::new();
    for claim in &round.claims {
        match States::new(task, &task.reference, *claim)? {
            Ok(states) => judges.push(states),
            Err(reason) => searched.claims.push((*claim, Evidence::Unknown(reason))),
        }
    }
    if judges.is_empty() {
        return Ok(searched.into());
    }
    let claims = &round.claims;
    let mut observed = Vec::new();
    for states in &mut judges {
        states.observed += observed.len();
        observed.extend_from_slice(&states.classes);
    }
    let network = match bounds.keeping {
        Keeping::Always => bounds.merging_network(round.due),
        // A run that could settle only because messages are merged would hide a violation.
        Keeping::Possible => bounds.lossy(),
    };
    let mut observable = match task.system_observing(&observed, network)? {
        Ok(observable) => observable,
        Err(_) if claims.len() > 1 => return Ok(Ending::Again(Reason::OneClaimEach)),
        Err(reason) => return Ok(Searched::refused(claims, &reason).into()),
    };
    let global: ObservedInvariants = judges.iter().filter_map(States::numbered_invariant).collect();
    observable
        .system
        .update_initial_processes(|loc, process| process.track_invariant_values(&global, loc));
    task.track_undelivered(&mut observable, judges.iter().map(|states| states.claim))?;
    let observations = observable.observations.clone();
    let mut observer = ObservationFilter { observations, rules: Monitor::default() };
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut check =
        LivenessCheck::new(&observable.system, &mut observer, &bounds.options(), &mut progress);
    check.runs.set_strong_fairness(|choice| task.is_strongly_fair(choice));
    observable.check_stepping_errors()?;
    let has_only_cut_runs = check.runs.has_only_cut_runs(&bounds.stops);
    for mut states in judges {
        let claim = states.claim;
        let is_due = meter.poll().is_continue();
        let violating_run =
            is_due.then(|| check.find_divergent_run(&mut states, bounds.keeping, &bounds.stops));
        let mut violating_run = violating_run.flatten();
        if violating_run.is_none() && states.predicate.obstacle.is_some() {
            // A whole run may decide what its last state does not. If the run goes on for ever,
            // later events could change that verdict.
            states.suspects_undecided = true;
            let suspect = check.find_divergent_run(&mut states, bounds.keeping, &bounds.stops);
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
            _ => Evidence::of_states(&states.predicate).unless_all_cut(has_only_cut_runs),
        };
        searched.claims.push((claim, evidence));
    }
    if check.runs.is_budget_spent()
        && let Some(found) = &mut searched.found
    {
        found.length = Length::Any;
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

/// An observer that assigns no labels. It removes the observations from the sent messages, and
/// reports which actions are fair.
struct ObservationFilter {
    observations: Observations,
    rules: Monitor,
}

impl Observer<DifferentialProcess> for ObservationFilter {
    fn label_step(
        &mut self,
        loc: Loc,
        msg: &Message,
        sends: &mut Vec<Send<Message>>,
    ) -> Vec<LabelId> {
        self.observations.extract_observations(loc, msg, sends);
        Vec::new()
    }

    fn is_fair(&self, action: &Message) -> bool {
        self.observations.is_fair(action)
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

/// Decides which states are legitimate for a convergence claim.
pub(crate) struct States {
    claim: Claim,
    pub(crate) predicate: StatePredicate,
    pub(crate) classes: Vec<Observed>,
    /// The nodes and classes of a convergence `on all`.
    global: Option<GlobalInvariant>,
    /// The index of the observation message that carries the values of the claim's first class.
    pub(crate) observed: usize,
    schema: Messages,
    /// The locations at which processes run.
    nodes: Vec<Loc>,
    /// Whether a state counts as illegitimate if its values do not decide the claim.
    suspects_undecided: bool,
    /// Whether a process has no observations because a class has failed at run time.
    has_fault: bool,
}

impl States {
    /// Creates the judge of `claim` for a program whose first observations are the classes of that
    /// claim. Returns a reason if no search can judge the claim.
    pub(crate) fn new(
        task: &Task<'_>,
        reference: &Reference,
        claim: Claim,
    ) -> Outcome<Result<Self, Refused>> {
        let Claim::Property(id) = claim else { panic!("a convergence is a property") };
        let global = reference.is_global(claim).then(|| task.global_invariant(claim));
        let global = match global.transpose() {
            Ok(global) => global,
            Err(reason) => return Ok(Err(reason)),
        };
        let classes = match &global {
            Some(global) => global.observed.clone(),
            None => vec![Observed::whole(reference, reference.hir()[id].class.clone())],
        };
        let nodes =
            evc_deployment::install_interpreted(&task.plain, task.deployment.config.internal())?;
        Ok(Ok(Self {
            claim,
            predicate: StatePredicate::new(reference, claim, task.input_messages()?),
            classes,
            global,
            observed: task.deployment.analysis.hir.messages.len(),
            schema: task.plain.schema(),
            nodes: nodes.into_iter().filter_map(|(loc, machine)| machine.map(|_| loc)).collect(),
            suspects_undecided: false,
            has_fault: false,
        }))
    }

    /// For a convergence `on all`, returns the classes that the valuations of processes have to
    /// keep, with the message index of the first.
    pub(crate) fn numbered_invariant(&self) -> Option<(GlobalInvariant, u32)> {
        Some((self.global.clone()?, self.observed as u32))
    }
}

impl StateJudge<DifferentialProcess> for States {
    fn observe(&mut self, loc: Loc, process: &DifferentialProcess) -> Option<u32> {
        if !self.nodes.contains(&loc) {
            return None;
        }
        if self.global.is_some() {
            // A process loses its valuation when it reports a run-time error in an observed class.
            self.has_fault |= process.valuation().is_none();
            let values = process.valuation().map(|valuation| valuation.values_for(self.claim));
            return Some(
                values.map_or(UNKNOWN, |values| self.predicate.intern_node_values(values)),
            );
        }
        if process.machine().is_none() {
            // Every node has a process that observes classes, until that process reports a run-time
            // error.
            self.has_fault = true;
            return Some(UNKNOWN);
        }
        // No class observes the boot message, so nothing happens at its event.
        let sends = match process.sends_after(self.schema.boot()) {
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
        Some(self.predicate.intern_node_values(&[values]))
    }

    fn is_legitimate(&mut self, Observation { nodes, undelivered }: &Observation<Message>) -> bool {
        if nodes.iter().any(|(_, number)| *number == UNKNOWN) {
            return true;
        }
        let undelivered = to_reference_messages(undelivered, &self.schema);
        self.predicate.holds(nodes, &undelivered, None).unwrap_or(!self.suspects_undecided)
    }
}
