//! The plan of a verification: a list of rounds, and the loop that runs them.
//!
//! Nothing else repeats a search. A round ends with evidence about its claims, or with the reason
//! for which it has to be repeated; [`Plan::handle_ending`] decides what comes next.

use std::collections::{BTreeMap, VecDeque};

use evc_claims::{Linearizable, Refused};
use evc_liars::Liars;
use evc_reference::{Claim, Reference};
use evc_search::{Coverage, Delays, Faults, Limit, Strategy};

use crate::confirm::counterexample::Found;
use crate::error::{Conflict, Outcome, VerifyError, other_error};
use crate::mixed;
use crate::mixed::Portfolio;
use crate::mixed::growth;
use crate::monitor::Application;
use crate::rounds::random_runs;
use crate::rounds::refinement::Refinement;
use crate::rounds::safety::Safety;
use crate::rounds::{causal, convergence, forgetting, liveness};
use crate::scope::Scope;
use crate::scope::round::{Method, Question, Reason, Round};
use crate::scope::supervisor::Meter;
use crate::system::confirmation::{confirm_recordings, confirmation_budget};
use crate::system::occurring::{Gathered, Occurring};
use crate::system::task::{Engines, Task};
use crate::upgrade::Upgrade;
use crate::verdicts::evidence::Evidence;
use crate::verdicts::findings::{
    Conclusion, Ending, Environment, Findings, Judgement, Searched, Status,
};
use crate::verdicts::unreached::Unreached;
use honest::HonestRuns;
use instances::Instances;
use large_search::LargeSearchMeter;
use lies::NewLies;

mod bounded;
mod frozen;
pub(crate) mod honest;
pub(crate) mod hypotheses;
pub(crate) mod instances;
pub(crate) mod large_search;
mod lies;
pub(crate) mod node_steps;
mod vacuity;

/// The number of states of a trial (a short first search) with Byzantine nodes. The trial finds
/// most values that occur. It also finds shortest counterexamples, which a search in transactions
/// does not.
const TRIAL_WITH_LIARS: u64 = 100_000;

/// The number of states of a trial for global invariants together with other claims. If the system
/// has more states, the invariants get a trial of their own, because the classes of the other
/// claims may have infinitely many states.
const TRIAL_OF_INVARIANTS: u64 = 10_000;

/// Why refinements and claims about states are not judged with `[verify.forget]`.
const NEEDS_WHOLE_STATES: &str =
    "it needs the full state, but `[verify.forget]` drops part of the state";

/// Why liveness properties are not judged if an action with a deadline fails at run time.
const DEADLINE_FAULTS: &str = "an action with a deadline can have a run-time error, which would \
                               block a deployed node for good; to see how, run again without \
                               `--allow-faults`";

/// Searches for runs that violate claims in a scope.
///
/// # Errors
/// If no result is possible, for a reason that the user can correct.
///
/// # Panics
/// If the scope has liars, and is not one of [`Scope::cases`].
pub fn verify(
    engines: &Engines<'_>,
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
) -> Outcome<Findings> {
    let mut findings = search_once(engines, scope, reference, claims)?;
    for Judgement { claim, status, .. } in &mut findings.claims {
        if *status < Status::Covered
            && reference.is_global(*claim)
            && let Some(reason) = dependence_on_foreign_states(engines, scope, reference, *claim)?
        {
            *status = Status::NotEvaluated(reason);
        }
    }
    Ok(findings)
}

/// Checks that the verified global `claim` also holds if the state classes that a node does not run
/// keep their initial values. Returns the reason to reject the claim if that cannot be shown.
fn dependence_on_foreign_states(
    engines: &Engines<'_>,
    scope: &Scope,
    reference: &Reference,
    claim: Claim,
) -> Outcome<Option<String>> {
    let nodes: Vec<_> = scope.deployment.config.internal().collect();
    let foreign = match reference.foreign_states(claim, &nodes, &scope.deployment.liars) {
        Ok(Some(foreign)) => foreign,
        Ok(None) => return Ok(None),
        Err(obstacle) => return Ok(Some(obstacle.to_string())),
    };
    let Some(frozen) = frozen::with_frozen_states(scope, reference, &foreign)? else {
        return Ok(Some(foreign.rejection_reason()));
    };
    let engines = Engines { generated: None, lemmas: None, ..*engines };
    let reference = frozen.deployment.reference().map_err(other_error)?;
    let mut findings = search_once(&engines, &frozen, &reference, &[claim])?;
    Ok((*findings.status_mut(claim) >= Status::Covered).then(|| foreign.rejection_reason()))
}

/// Runs all rounds for `claims`. Unlike [`verify`], it relies on the computed values of state
/// classes that a node does not run.
fn search_once(
    engines: &Engines<'_>,
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
) -> Outcome<Findings> {
    assert!(scope.is_single_case(), "a search has one set of liars");
    if scope.bounds.mixing.is_alone() && engines.generated.is_some() {
        return Err(Conflict::MixedNative.into());
    }
    let deployment = &scope.deployment;
    let upgrade = scope.upgrade.as_ref();
    let system = evc_spec::lower(&deployment.analysis).map_err(VerifyError::NotLowered)?;
    reference.at_ease(|reference| {
        let mut whole = Task::new(engines, scope, reference.clone(), &system)?;
        if let Err(reason) = bounded::apply_bound(&mut whole)? {
            return bounded::findings_for_rejected_bound(claims, &reason);
        }
        let obstacle =
            |claim| upgrade.and_then(|upgrade| upgrade.obstacle_to_claim(reference, claim));
        let judged: Vec<Claim> =
            claims.iter().copied().filter(|it| obstacle(*it).is_none()).collect();
        whole.restrict_shared_shortcuts(&judged);
        let has_lies = !deployment.liars.is_empty() && whole.bounds.network.lies > 0;
        let liars = has_lies.then(|| lies::create_liars(&whole, deployment, &system, &judged));
        let mut plan = Plan::new(whole, liars.transpose()?, &judged)?;
        let mut meter = engines.supervisor.begin();
        if scope.bounds.mixing.is_alone() {
            plan.findings = mixed::check_with_mixed_runs_only(
                &mut plan.whole,
                plan.liars.take(),
                &judged,
                &mut *meter,
            )?;
            plan.confirm_findings()?;
        } else {
            plan.search(&mut *meter)?;
        }
        if let Some(upgrade) = &upgrade {
            withdraw_upgrade_verdicts(&mut plan.findings, upgrade, reference);
        }
        for (place, claim) in claims.iter().enumerate() {
            if let Some(reason) = &obstacle(*claim) {
                plan.findings.insert_not_evaluated(place, *claim, reason);
            }
        }
        if let Some(found) = &plan.findings.found {
            plan.findings.postponed = plan.whole.postponed_actions(found)?;
        }
        plan.findings.cut_states = plan.whole.bound.map(|bound| bound.cut_states.count());
        Ok(plan.findings)
    })
}

/// Withdraws the verdicts that rest on wrong or missing observations in an upgrade.
fn withdraw_upgrade_verdicts(findings: &mut Findings, upgrade: &Upgrade, reference: &Reference) {
    if let Some(reason) = upgrade.reason_for_doubt() {
        findings.withdraw_all_verdicts(&reason);
    }
    findings.retract_counterexample(|claim, trace| {
        upgrade.hidden_values_reason(reference, claim, Some(trace))
    });
    findings.withdraw_held_verdicts(|judgement| {
        upgrade.hidden_values_reason(reference, judgement.claim, None)
    });
}

/// Returns whether `claim` is a refinement or linearizability claim, which a deterministic
/// automaton decides.
fn is_refinement(reference: &Reference, claim: Claim) -> bool {
    matches!(claim, Claim::Refinement(_))
        || Linearizable::is_linearizability_claim(reference, claim)
}

/// The state of a verification.
struct Plan<'a> {
    /// The rounds that remain to be run, in order.
    rounds: VecDeque<Round>,
    findings: Findings,
    /// A counterexample that was found before the plan restarted.
    earlier: Option<Found>,
    /// The specification as the user has written it.
    whole: Task<'a>,
    instances: Instances,
    /// The specification with instances for general claims, if there are any.
    instantiated: Option<Task<'a>>,
    liars: Option<Liars<'a>>,
    new_lies: NewLies,
    honest: HonestRuns,
    /// The values that have occurred since the plan began.
    gathered: Gathered,
    /// The parts that grow, if a search was large.
    growth: Option<Outcome<Vec<String>>>,
    /// The mixed runs that accompany large searches, if any do.
    portfolio: Option<Portfolio>,
    /// The claims that may apply to a run, although no search has found such a run.
    applications: BTreeMap<Claim, Application>,
    /// Whether it matters if a claim that holds is vacuous.
    decides_vacuity: bool,
    shared: Shared,
}

/// The data that the rounds for one question share.
#[derive(Default)]
struct Shared {
    refinement: Option<Refinement>,
    safety: Option<Safety>,
    /// The coverage of the trial that the current round has replaced.
    trial: Option<Coverage>,
}

impl<'a> Plan<'a> {
    fn new(mut whole: Task<'a>, liars: Option<Liars<'a>>, claims: &[Claim]) -> Outcome<Self> {
        let instances = Instances::new(&whole, claims);
        whole.observes_whole_values = instances.has_general();
        whole.tracked_headers = whole.headers_tracked_for(claims);
        let portfolio = || Portfolio::new(claims, liars.as_ref().is_some_and(Liars::are_sampled));
        let mut plan = Self {
            rounds: VecDeque::new(),
            findings: Findings::default(),
            earlier: None,
            instances,
            portfolio: Portfolio::is_enabled_for(&whole).then(portfolio),
            whole,
            instantiated: None,
            liars,
            new_lies: NewLies::default(),
            honest: HonestRuns::default(),
            gathered: Gathered::exact(Occurring::default()),
            growth: None,
            applications: BTreeMap::new(),
            decides_vacuity: true,
            shared: Shared::default(),
        };
        plan.restart_rounds(Reason::First)?;
        Ok(plan)
    }

    /// Runs all rounds, and completes the findings.
    fn search(&mut self, meter: &mut dyn Meter) -> Outcome {
        self.run_rounds(meter)?;
        self.explain_limit(meter)?;
        self.try_other_places(meter)
    }

    /// Runs the remaining rounds, and confirms their findings.
    fn run_rounds(&mut self, meter: &mut dyn Meter) -> Outcome {
        while let Some(round) = self.rounds.pop_front() {
            if !self.needs_round(&round) {
                continue;
            }
            meter.round(&round);
            if let Some(ending) = self.run_round(&round, meter)? {
                self.handle_ending(round, ending, meter)?;
            }
        }
        if let Some(found) = self.earlier.take()
            && self.findings.found.is_none()
        {
            self.findings.record_counterexample(found);
        }
        if let Some(portfolio) = &mut self.portfolio {
            let is_full = matches!(self.findings.limit.get(), Some((Limit::Memory(_), _)));
            if is_full && self.findings.found.is_none() && self.whole.supervisor.has_deadline() {
                portfolio.use_remaining_time(&self.whole, meter)?;
            }
            portfolio.add_to_findings(&mut self.findings)?;
        }
        self.confirm_findings()?;
        self.list_unreached()
    }

    /// Whether mixed runs have made further searches pointless.
    fn is_decided_by_mixed_runs(&self) -> bool {
        self.portfolio.as_ref().is_some_and(Portfolio::is_decisive)
    }

    fn task(&self) -> &Task<'a> {
        self.instantiated.as_ref().unwrap_or(&self.whole)
    }

    /// Discards all verdicts, and schedules the rounds for the current Byzantine messages and
    /// instances.
    fn restart_rounds(&mut self, reason: Reason) -> Outcome {
        if let Some(liars) = &self.liars {
            self.whole.set_lies(liars.lies());
        }
        self.instantiated = self.instances.instantiate(&self.whole)?;
        let claims = self.instances.claims();
        self.findings = Findings::new(&claims);
        self.gathered = Gathered::exact(Occurring::default());
        self.shared = Shared::default();
        self.applications.clear();
        self.whole.recordings.take();
        let reference = self.task().reference.clone();
        let (refinements, others): (Vec<_>, Vec<_>) =
            claims.iter().partition(|claim| is_refinement(&reference, **claim));
        // With `[verify.forget]`, the round for convergences rejects all claims about states.
        let (convergences, others) = others.into_iter().partition(|claim| {
            reference.is_convergence(*claim)
                || self.whole.uses_forgetting() && reference.is_global_invariant(*claim)
        });
        // Undelivered messages multiply the states and allow no reductions, so the claims that read
        // them have rounds of their own.
        let split = |claims: Vec<Claim>| -> (Vec<_>, Vec<_>) {
            claims.into_iter().partition(|claim| self.task().reads_undelivered(*claim))
        };
        let (convergences_with_messages, convergences) = split(convergences);
        let (invariants_with_messages, others) = split(others);
        let questions = refinements.into_iter().map(|claim| (Question::Refinement, vec![claim]));
        let safety =
            if self.whole.uses_forgetting() { Question::Forgetting } else { Question::Safety };
        let has_messages = !invariants_with_messages.is_empty();
        let questions = questions.chain([(safety, others)]);
        let questions = questions.chain(has_messages.then_some((safety, invariants_with_messages)));
        let questions = questions.chain([
            (Question::Liveness, Vec::new()),
            (Question::Convergence, convergences),
            (Question::Convergence, convergences_with_messages),
            (Question::Zeno, Vec::new()),
            (Question::DeadlineFaults, Vec::new()),
            (Question::Values, Vec::new()),
            (Question::RandomRuns, Vec::new()),
        ]);
        self.rounds =
            questions.map(|(question, claims)| self.first_round(question, claims)).collect();
        self.rounds[0].reason = reason;
        Ok(())
    }

    /// Creates the first round for `question` and `claims`.
    fn first_round(&self, question: Question, claims: Vec<Claim>) -> Round {
        let bounds = &self.task().bounds;
        let method = bounds
            .route
            .map_or(Method::Reduced, |(strategy, seed)| Method::Strategy(strategy, seed));
        let trial = match question {
            _ if bounds.route.is_some() => None,
            Question::Safety | Question::Refinement if self.liars.is_some() => {
                Some(TRIAL_WITH_LIARS)
            }
            Question::Safety if self.invariants_among(&claims).is_some() => {
                Some(TRIAL_OF_INVARIANTS)
            }
            _ => None,
        };
        let trial = trial.and_then(|states| match bounds.states_max {
            // The states of a search in transactions may be within the limit.
            Some(max) if max <= states => {
                let is_side_task = self.liars.as_ref().is_some_and(Liars::uses_other_places);
                (self.task().has_transactions_with_liars() && !is_side_task).then_some(max)
            }
            _ => Some(states),
        });
        // Merging equal messages adds runs, and such a run could be the only one inside a bound.
        let due = if self.whole.bound.is_some() { u32::MAX } else { 1 };
        Round { question, claims, reason: Reason::First, method, trial, due }
    }

    /// Returns the global invariants among `claims`, if there are both invariants and other claims,
    /// and no Byzantine nodes.
    fn invariants_among(&self, claims: &[Claim]) -> Option<Vec<Claim>> {
        let mut invariants = claims.to_vec();
        invariants.retain(|claim| self.task().reference.is_global_invariant(*claim));
        (self.liars.is_none() && (1..claims.len()).contains(&invariants.len()))
            .then_some(invariants)
    }

    /// Whether a round can still change the findings.
    fn needs_round(&self, round: &Round) -> bool {
        let findings = &self.findings;
        match round.question {
            Question::Values => true,
            _ if findings.found.is_some() || self.is_decided_by_mixed_runs() => false,
            Question::Refinement | Question::Causal | Question::Forgetting => true,
            Question::Safety => {
                let observes = !round.claims.is_empty() || !self.task().compared.is_empty();
                observes || !findings.is_free_of_faults
            }
            Question::Liveness | Question::Convergence => !round.claims.is_empty(),
            Question::Zeno => {
                self.whole.bounds.network.delays == Delays::Timed
                    && findings.depends_on_time_passing()
            }
            Question::DeadlineFaults => {
                let bounds = &self.whole.bounds;
                let mut shown = findings.claims.iter().filter(|it| it.status < Status::Covered);
                bounds.faults == Faults::Allowed
                    && bounds.network.drift.is_some()
                    && shown.any(|judgement| judgement.environment == Environment::CompleteRuns)
            }
            Question::RandomRuns => findings.limit.is_none() && !findings.claims.is_empty(),
        }
    }

    /// Runs `round`. If it was a search for violations, returns how it ended.
    fn run_round(&mut self, round: &Round, plain: &mut dyn Meter) -> Outcome<Option<Ending>> {
        let task = self.instantiated.as_ref().unwrap_or(&self.whole);
        let Shared { refinement, safety, .. } = &mut self.shared;
        let is_first_question = matches!(round.question, Question::Safety | Question::Refinement);
        let portfolio =
            if is_first_question { self.portfolio.as_mut().zip(Some(&self.whole)) } else { None };
        let meter =
            &mut LargeSearchMeter { meter: plain, task, growth: &mut self.growth, portfolio };
        Ok(Some(match round.question {
            Question::Refinement | Question::Convergence if task.uses_forgetting() => {
                Searched::refused(&round.claims, &Refused::new(NEEDS_WHOLE_STATES)).into()
            }
            Question::Refinement => Refinement::run_round(refinement, task, round, meter)?,
            Question::Safety => Safety::run_round(safety, task, round, meter)?,
            Question::Liveness | Question::Convergence
                if let Some(reason) = task.obstacle_to_liveness() =>
            {
                Searched::refused(&round.claims, &reason).into()
            }
            Question::Liveness if task.bounds.route.is_some() => {
                Safety::run_round(safety, task, round, meter)?
            }
            Question::Liveness => liveness::run_liveness_round(task, round, meter)?,
            Question::Convergence => convergence::run_convergence_round(task, round, meter)?,
            Question::Forgetting => forgetting::run_forgetting_round(task, round, meter)?,
            Question::Causal => causal::run_causal_round(task, round, meter)?.into(),
            Question::Zeno => {
                let limit = task.search_for_zeno_run(&mut self.findings.states_needed, meter)?;
                self.findings.record_missed_runs(limit);
                return Ok(None);
            }
            Question::DeadlineFaults => {
                match task.has_faulting_deadline(&mut self.findings.states_needed, meter)? {
                    Ok(false) => {}
                    Ok(true) => self.findings.withdraw_held_verdicts(|judgement| {
                        let is_liveness = judgement.environment == Environment::CompleteRuns;
                        is_liveness.then(|| DEADLINE_FAULTS.to_owned())
                    }),
                    Err(limit) => self.findings.record_missed_runs(Some(limit)),
                }
                return Ok(None);
            }
            Question::Values => return self.restart_or_finish(plain).map(|()| None),
            Question::RandomRuns => {
                return random_runs::check_with_random_runs(&self.whole, &mut self.findings)
                    .map(|()| None);
            }
        }))
    }

    /// Records the result of `round`, and schedules the rounds that it makes necessary.
    fn handle_ending(&mut self, round: Round, ending: Ending, meter: &mut dyn Meter) -> Outcome {
        let mut searched = match ending {
            Ending::Again(Reason::OneClaimEach) => {
                let alone = |claim: &Claim| Round { claims: vec![*claim], ..round.clone() };
                for round in round.claims.iter().rev().map(alone) {
                    self.repeat_round(round, Reason::OneClaimEach);
                }
                return Ok(());
            }
            Ending::Without(faulting) => {
                self.repeat_without_faulting(round, faulting);
                return Ok(());
            }
            Ending::Again(reason) => {
                self.repeat_round(round, reason);
                return Ok(());
            }
            Ending::Done(searched) => *searched,
        };
        if let Some(values) = &searched.values {
            self.gathered.add(values);
        }
        let is_cut = matches!(searched.limit, Some(Limit::States(_))) && searched.found.is_none();
        if round.trial.is_some() && is_cut {
            if self.learn_new_lies(true)? {
                return self.restart_rounds(Reason::NewValues);
            }
            let is_again = |next: &Round| round.claims.iter().any(|it| next.claims.contains(it));
            if self.rounds.iter().any(is_again) {
                // This was the trial of the invariants alone.
                self.shared = Shared::default();
            } else {
                self.repeat_round(Round { trial: None, ..round.clone() }, Reason::ManyStates);
            }
            if let Some(claims) = self.invariants_among(&round.claims) {
                self.shared = Shared::default();
                self.repeat_round(Round { claims, ..round }, Reason::ManyStates);
            }
            self.shared.trial = Some(searched.coverage);
            return Ok(());
        }
        let needs_copies =
            searched.claims.iter().any(|(_, it)| matches!(it, Evidence::NeedsCopies));
        if needs_copies && searched.limit.is_none() && round.due < self.whole.bounds.due_max {
            self.repeat_round(Round { due: 2 * round.due, ..round }, Reason::MoreCopies);
            return Ok(());
        }
        meter.end(&searched.coverage);
        if searched.limit.is_some() && searched.found.is_none() {
            // The limit may have come before this round got as far as its trial.
            let trial = self.shared.trial.filter(|trial| trial.states > searched.coverage.states);
            searched.coverage = trial.unwrap_or(searched.coverage);
        }
        // A claim holds only if its own round was complete. But other rounds rely on this round for
        // the values with which keys are compared.
        let is_partial = searched.limit.is_some() || searched.found.is_some();
        if is_partial && round.question == Question::Safety && !self.task().compared.is_empty() {
            self.gathered.mark_incomplete();
        }
        self.record_result(searched);
        Ok(())
    }

    /// Records the result of the final round for a question, and removes its claims from later
    /// rounds.
    fn record_result(&mut self, searched: Searched) {
        self.shared = Shared::default();
        for (claim, _) in &searched.claims {
            self.applications.remove(claim);
            for later in &mut self.rounds {
                later.claims.retain(|other| other != claim);
            }
        }
        self.forward_undecided_claims(&searched);
        if searched.limit.is_some() {
            let judged = searched.claims.iter().filter(|(_, evidence)| evidence.is_searched());
            let claims = judged.map(|(claim, _)| self.instances.original_claim(*claim));
            self.findings.limit.attribute_to(claims);
        }
        let open = self.findings.record_search(searched);
        self.applications.extend(open.into_iter().map(|open| (open.claim.claim, open)));
    }

    /// Repeats `round` without the claims in `faulting`, which read a class that fails at run time.
    /// A run without that error may still violate them, so each gets a search of its own.
    fn repeat_without_faulting(&mut self, mut round: Round, faulting: Vec<(Claim, Refused)>) {
        let mut invariants: Vec<Claim> = faulting.iter().map(|(claim, _)| *claim).collect();
        invariants
            .retain(|it| round.claims.len() > 1 && self.task().reference.is_global_invariant(*it));
        round.claims.retain(|claim| faulting.iter().all(|(other, _)| other != claim));
        let reference = &self.task().reference;
        let evidence = |(claim, fault)| match round.question {
            Question::Forgetting => (claim, Evidence::Unknown(fault)),
            _ if reference.is_global_invariant(claim) => (claim, Evidence::Unknown(fault)),
            _ => (claim, Evidence::NeedsCauses(Some(fault))),
        };
        let searched = Searched {
            claims: faulting.into_iter().map(evidence).collect(),
            ..Searched::default()
        };
        self.record_result(searched);
        for claims in invariants.into_iter().map(|it| vec![it]).chain([round.claims]) {
            let again = self.first_round(round.question, claims);
            self.rounds.push_front(Round { reason: Reason::ObservedFault, ..again });
        }
    }

    /// Schedules `round` to run again next, with the method that suits `reason`.
    fn repeat_round(&mut self, round: Round, reason: Reason) {
        let method = match (reason, round.method) {
            (Reason::ManyStates, _) => Method::Reduced,
            (Reason::Shorter, _) => Method::AllOrders,
            (Reason::AnyRun, _) => Method::Strategy(Strategy::Swarm, 0),
            // The search for a run to another violation is over.
            (Reason::NewResiduals | Reason::Refuted, Method::AllOrders | Method::Strategy(..)) => {
                self.first_round(round.question, Vec::new()).method
            }
            (_, method) => method,
        };
        self.rounds.push_front(Round { reason, method, ..round });
    }

    /// Hands the claims that `searched` could not decide to the later rounds that can decide them.
    fn forward_undecided_claims(&mut self, searched: &Searched) {
        let position = |rounds: &VecDeque<Round>, question| {
            let position = rounds.iter().position(|round| round.question == question);
            position.expect("it comes after those that pass claims on")
        };
        for (claim, evidence) in &searched.claims {
            match evidence {
                Evidence::NeedsCompleteRuns => {
                    let liveness = position(&self.rounds, Question::Liveness);
                    self.rounds[liveness].claims.push(*claim);
                }
                Evidence::NeedsCauses(_) if searched.limit.is_none() => {
                    let round = self.first_round(Question::Causal, vec![*claim]);
                    self.rounds.insert(position(&self.rounds, Question::Zeno), round);
                }
                _ => {}
            }
        }
    }

    /// Restarts the plan if Byzantine nodes or instances have new values. Otherwise completes the
    /// findings.
    fn restart_or_finish(&mut self, meter: &mut dyn Meter) -> Outcome {
        let is_settled = self.is_decided_by_mixed_runs() && self.findings.found.is_none();
        let has_new_instances = !is_settled
            && self.instances.update_after_rounds(&self.whole, &self.findings, &self.gathered)?;
        if self.learn_new_lies(false)? || has_new_instances || self.learn_honest_messages(meter)? {
            self.keep_counterexample()?;
            return self.restart_rounds(Reason::NewValues);
        }
        if self.instances.may_be_incomplete() && self.findings.found.is_none() {
            // Only a limit keeps values from being tried. It may have come after the last search.
            let coverage = self.findings.coverage;
            self.findings.limit.record_hit(Some(meter.reason(Limit::Stopped)), coverage);
        }
        if self.decides_vacuity {
            self.decide_vacuity(meter)?;
        }
        self.instances.merge_instance_verdicts(&self.whole, &mut self.findings)?;
        if self.decides_vacuity {
            hypotheses::require_witness_runs(&self.whole, &mut self.findings)?;
        }
        if let Some(liars) = &self.liars {
            self.findings.record_lies(liars.summary());
        }
        self.findings.lies.clone_from(&self.whole.bounds.lies);
        Ok(())
    }

    /// Saves the counterexample before the plan restarts, because the repetition may hit a limit
    /// before it finds one.
    fn keep_counterexample(&mut self) -> Outcome {
        let Some(found) = &self.findings.found else { return Ok(()) };
        if self.instances.has_occurring_values(&self.whole, found)? {
            self.instances.merge_instance_verdicts(&self.whole, &mut self.findings)?;
            self.earlier = self.findings.found.take();
        }
        Ok(())
    }

    /// Has the reference interpreter repeat the steps on which the findings depend.
    fn confirm_findings(&mut self) -> Outcome {
        let findings = &mut self.findings;
        let recordings = self.whole.recordings.take();
        let found = findings.found.as_ref();
        let run =
            found.map(|found| self.whole.record_run(found.network, &found.choices)).transpose()?;
        let confirmed = confirm_recordings(run.as_slice(), u64::MAX, 1).and_then(|_| {
            let searches = [Some(findings.coverage), findings.liveness_coverage].into_iter();
            // When the time is up, only the minimum sample is compared.
            let searches = searches.filter(|_| !self.whole.supervisor.is_over());
            let transitions = searches.flatten().map(|coverage| coverage.transitions).sum();
            let confirm = || {
                confirm_recordings(
                    &recordings,
                    confirmation_budget(transitions),
                    self.whole.bounds.threads,
                )
            };
            findings.depends_on_searches().then(confirm).transpose()
        });
        match confirmed {
            Ok(confirmed) => findings.confirmation = confirmed.map(Ok),
            Err(miscompilation) => findings.record_miscompilation(miscompilation),
        }
        Ok(())
    }

    /// Adds the parts that were not reached to the findings, unless the searches have ended early
    /// at a violation, or cannot be trusted.
    fn list_unreached(&mut self) -> Outcome {
        let findings = &mut self.findings;
        let is_complete = findings.limit.is_none();
        // Mixed runs get much further than a search that was cut, and do not record what they see.
        let is_known = is_complete || findings.mixed.is_none();
        if is_known && findings.found.is_none() && !matches!(findings.confirmation, Some(Err(_))) {
            findings.unreached = Unreached::new(&self.whole, self.gathered.values(), is_complete)?;
        }
        Ok(())
    }

    /// Adds the report on growth to the findings, if the system was too large for the limits.
    fn explain_limit(&mut self, meter: &mut dyn Meter) -> Outcome {
        let Conclusion::Cut(limit, _) = self.findings.conclusion() else { return Ok(()) };
        if !matches!(limit, Limit::Endless | Limit::Standstill | Limit::Copies) {
            let known = self.growth.take();
            self.findings.growth =
                known.unwrap_or_else(|| growth::describe_growing_parts(&self.whole, meter))?;
        }
        Ok(())
    }

    /// Returns whether further searches are pointless, because there is a counterexample, a limit
    /// was hit, or the time is up.
    fn is_over(&self) -> bool {
        self.findings.found.is_some()
            || self.findings.limit.is_some()
            || self.is_decided_by_mixed_runs()
            || self.whole.supervisor.is_over()
    }
}
