//! The plan of a verification: a list of rounds, and the loop that takes them.
//!
//! Nothing else repeats a search. A round ends with evidence about its claims, or with the reason
//! for which it has to be repeated; [`Plan::follow`] decides what comes next.

use std::collections::{BTreeMap, VecDeque};

use evc_claims::{Linearizable, Refused};
use evc_liars::Liars;
use evc_reference::{Claim, Reference};
use evc_search::{Coverage, Delays, Faults, Limit, Strategy};

use crate::confirm::confirmation::{affordable_work, confirm};
use crate::confirm::counterexample::Found;
use crate::confirm::random_runs;
use crate::error::{Conflict, Outcome, VerifyError, input};
use crate::mixed;
use crate::mixed::Portfolio;
use crate::mixed::growth;
use crate::monitor::Application;
use crate::rounds::refinement::Refinement;
use crate::rounds::safety::Safety;
use crate::rounds::{causal, convergence, forgetting, liveness};
use crate::scope::Scope;
use crate::scope::supervisor::Meter;
use crate::system::occurring::{Gathered, Occurring};
use crate::system::task::{Engines, Task};
use crate::system::upgrade::Upgrade;
use evidence::Evidence;
use findings::{Conclusion, Ending, Environment, Findings, Judgement, Searched, Status};
use honest::HonestRuns;
use instances::Instances;
use large_search::LargeSearchMeter;
use lies::NewLies;
use round::{Method, Question, Reason, Round};
use unreached::Unreached;

mod bounded;
pub(crate) mod evidence;
pub(crate) mod findings;
pub(crate) mod first_limit;
mod frozen;
pub(crate) mod honest;
pub(crate) mod hypotheses;
pub(crate) mod instances;
pub(crate) mod large_search;
mod lies;
pub(crate) mod round;
pub(crate) mod unreached;
mod vacuity;

/// The number of states of a trial with liars: a short first search. The trial finds most values
/// that occur. It also finds shortest counterexamples, which a search in transactions does not.
const TRIAL_WITH_LIARS: u64 = 100_000;

/// The number of states of a trial for global invariants beside other claims. If the system has
/// more, the invariants get a trial of their own: the classes of the other claims may be endless.
const TRIAL_OF_INVARIANTS: u64 = 10_000;

/// Why refinements and claims about states are not judged with `[verify.forget]`.
const NEEDS_WHOLE_STATES: &str = "it needs whole states, and `[verify.forget]` forgets a part";

/// Why liveness properties are not judged if a deadline faults.
const DEADLINE_FAULTS: &str = "a deadline faults in some run, and a real node then handles nothing \
                               more: correct it, with the help of a search without `--allow-faults`";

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

/// Returns the reason to refuse a global invariant that holds, unless it also holds if the states
/// that a node does not run keep their initial values.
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
        return Ok(Some(foreign.refusal()));
    };
    let engines = Engines { generated: None, lemmas: None, ..*engines };
    let reference = frozen.deployment.reference().map_err(input)?;
    let mut findings = search_once(&engines, &frozen, &reference, &[claim])?;
    Ok((*findings.status(claim) >= Status::Covered).then(|| foreign.refusal()))
}

/// Like [`verify`], with the computed values of the states that a node does not run.
fn search_once(
    engines: &Engines<'_>,
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
) -> Outcome<Findings> {
    assert!(scope.is_case(), "a search has one set of liars");
    if scope.bounds.mixing.is_alone() && engines.generated.is_some() {
        return Err(Conflict::MixedNative.into());
    }
    let deployment = &scope.deployment;
    let upgrade = scope.upgrade.as_ref();
    let system = evc_spec::lower(&deployment.analysis).map_err(VerifyError::NotLowered)?;
    reference.at_ease(|reference| {
        let mut whole = Task::new(engines, scope, reference.clone(), &system)?;
        if let Err(reason) = bounded::impose(&mut whole)? {
            return bounded::refused(claims, &reason);
        }
        let obstacle = |claim| upgrade.and_then(|upgrade| upgrade.obstacle(reference, claim));
        let judged: Vec<Claim> =
            claims.iter().copied().filter(|it| obstacle(*it).is_none()).collect();
        let has_lies = !deployment.liars.is_empty() && whole.bounds.network.lies > 0;
        let liars = has_lies.then(|| lies::liars(&whole, deployment, &system, &judged));
        let mut plan = Plan::new(whole, liars.transpose()?, &judged)?;
        let mut meter = engines.supervisor.begin();
        if scope.bounds.mixing.is_alone() {
            plan.findings =
                mixed::without_search(&mut plan.whole, plan.liars.take(), &judged, &mut *meter)?;
            plan.confirm()?;
        } else {
            plan.search(&mut *meter)?;
        }
        upgrade.iter().for_each(|upgrade| restrict(&mut plan.findings, upgrade, reference));
        for (place, claim) in claims.iter().enumerate() {
            obstacle(*claim).iter().for_each(|reason| plan.findings.refuse(place, *claim, reason));
        }
        if let Some(found) = &plan.findings.found {
            plan.findings.postponed = plan.whole.postponed(found)?;
        }
        plan.findings.cut_states = plan.whole.bound.map(|bound| bound.cut_states.count());
        Ok(plan.findings)
    })
}

/// Takes back the verdicts that rest on wrong or missing observations of an upgrade.
fn restrict(findings: &mut Findings, upgrade: &Upgrade, reference: &Reference) {
    if let Some(reason) = upgrade.doubted() {
        findings.withdraw(&reason);
    }
    findings.retract(|claim, trace| upgrade.blindness(reference, claim, Some(trace)));
    findings.doubt(|judgement| upgrade.blindness(reference, judgement.claim, None));
}

/// Whether a deterministic automaton decides a claim.
fn is_refinement(reference: &Reference, claim: Claim) -> bool {
    matches!(claim, Claim::Refinement(_)) || Linearizable::is(reference, claim)
}

/// The state of a verification.
struct Plan<'a> {
    /// The rounds that are still to be taken, in order.
    rounds: VecDeque<Round>,
    findings: Findings,
    /// A counterexample from before the plan began again.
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
    /// The claims that may apply to a run, although no search knows such a run.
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
    /// The coverage of the trial that has given way to the current round.
    trial: Option<Coverage>,
}

impl<'a> Plan<'a> {
    fn new(mut whole: Task<'a>, liars: Option<Liars<'a>>, claims: &[Claim]) -> Outcome<Self> {
        let instances = Instances::new(&whole, claims);
        whole.observes_whole_values = instances.has_general();
        let portfolio = || Portfolio::new(claims, liars.as_ref().is_some_and(Liars::are_sampled));
        let mut plan = Self {
            rounds: VecDeque::new(),
            findings: Findings::default(),
            earlier: None,
            instances,
            portfolio: Portfolio::accompanies(&whole).then(portfolio),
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
        plan.begin(Reason::First)?;
        Ok(plan)
    }

    /// Takes all rounds, and completes the findings.
    fn search(&mut self, meter: &mut dyn Meter) -> Outcome {
        self.take_rounds(meter)?;
        self.explain_limit(meter)?;
        self.try_other_places(meter)
    }

    /// Takes all rounds, and confirms their findings.
    fn take_rounds(&mut self, meter: &mut dyn Meter) -> Outcome {
        while let Some(round) = self.rounds.pop_front() {
            if !self.needs(&round) {
                continue;
            }
            meter.round(&round);
            if let Some(ending) = self.take(&round, meter)? {
                self.follow(round, ending, meter)?;
            }
        }
        if let Some(found) = self.earlier.take().filter(|_| self.findings.found.is_none()) {
            self.findings.record_counterexample(found);
        }
        if let Some(portfolio) = &mut self.portfolio {
            let is_full = matches!(self.findings.limit.get(), Some((Limit::Memory(_), _)));
            if is_full && self.findings.found.is_none() && self.whole.supervisor.has_deadline() {
                portfolio.use_up(&self.whole, meter)?;
            }
            portfolio.report(&mut self.findings)?;
        }
        self.confirm()?;
        self.list_unreached()
    }

    /// Whether mixed runs have made further searches pointless.
    fn is_decided_by_mixed_runs(&self) -> bool {
        self.portfolio.as_ref().is_some_and(Portfolio::is_decisive)
    }

    fn task(&self) -> &Task<'a> {
        self.instantiated.as_ref().unwrap_or(&self.whole)
    }

    /// Forgets all verdicts, and lists the rounds for the current lies and instances.
    fn begin(&mut self, reason: Reason) -> Outcome {
        if let Some(liars) = &self.liars {
            self.whole.bounds.lies = Some(liars.lies());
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
        // With `[verify.forget]`, the round for convergences refuses all claims about states.
        let (convergences, others) = others.into_iter().partition(|claim| {
            reference.is_convergence(*claim)
                || self.whole.forgets() && reference.is_global_invariant(*claim)
        });
        // Undelivered messages multiply the states and allow no reductions, so the claims that read
        // them have rounds of their own.
        let split = |claims: Vec<Claim>| -> (Vec<_>, Vec<_>) {
            claims.into_iter().partition(|claim| self.task().reads_undelivered(*claim))
        };
        let (convergences_with_messages, convergences) = split(convergences);
        let (invariants_with_messages, others) = split(others);
        let questions = refinements.into_iter().map(|claim| (Question::Refinement, vec![claim]));
        let safety = if self.whole.forgets() { Question::Forgetting } else { Question::Safety };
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
        self.rounds = questions.map(|(question, claims)| self.round(question, claims)).collect();
        self.rounds[0].reason = reason;
        Ok(())
    }

    /// The first round for a question.
    fn round(&self, question: Question, claims: Vec<Claim>) -> Round {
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
                let is_side_task = self.liars.as_ref().is_some_and(Liars::have_other_places);
                (self.task().has_transactions_with_liars() && !is_side_task).then_some(max)
            }
            _ => Some(states),
        });
        // Merging equal messages adds runs, and one of them could be the only one inside a bound.
        let due = if self.whole.bound.is_some() { u32::MAX } else { 1 };
        Round { question, claims, reason: Reason::First, method, trial, due }
    }

    /// The global invariants among some claims, if there are other claims too, and no liars.
    fn invariants_among(&self, claims: &[Claim]) -> Option<Vec<Claim>> {
        let mut invariants = claims.to_vec();
        invariants.retain(|claim| self.task().reference.is_global_invariant(*claim));
        (self.liars.is_none() && (1..claims.len()).contains(&invariants.len()))
            .then_some(invariants)
    }

    /// Whether a round can still change the findings.
    fn needs(&self, round: &Round) -> bool {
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
                self.whole.bounds.network.delays == Delays::Timed && findings.needs_time()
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

    /// Takes a round. If the round was a search for violations, returns how it has ended.
    fn take(&mut self, round: &Round, plain: &mut dyn Meter) -> Outcome<Option<Ending>> {
        let task = self.instantiated.as_ref().unwrap_or(&self.whole);
        let Shared { refinement, safety, .. } = &mut self.shared;
        let is_first_question = matches!(round.question, Question::Safety | Question::Refinement);
        let portfolio =
            self.portfolio.as_mut().filter(|_| is_first_question).zip(Some(&self.whole));
        let meter =
            &mut LargeSearchMeter { meter: plain, task, growth: &mut self.growth, portfolio };
        Ok(Some(match round.question {
            Question::Refinement | Question::Convergence if task.forgets() => {
                Searched::refused(&round.claims, &Refused::new(NEEDS_WHOLE_STATES)).into()
            }
            Question::Refinement => Refinement::round(refinement, task, round, meter)?,
            Question::Safety => Safety::round(safety, task, round, meter)?,
            Question::Liveness | Question::Convergence if let Some(reason) = task.cuts_runs() => {
                Searched::refused(&round.claims, &reason).into()
            }
            Question::Liveness if task.bounds.route.is_some() => {
                Safety::round(safety, task, round, meter)?
            }
            Question::Liveness => liveness::round(task, round, meter)?,
            Question::Convergence => convergence::round(task, round, meter)?,
            Question::Forgetting => forgetting::round(task, round, meter)?,
            Question::Causal => causal::round(task, round, meter)?.into(),
            Question::Zeno => {
                let limit = task.zeno_limit(&mut self.findings.states_needed, meter)?;
                self.findings.miss(limit);
                return Ok(None);
            }
            Question::DeadlineFaults => {
                match task.has_faulting_deadline(&mut self.findings.states_needed, meter)? {
                    Ok(false) => {}
                    Ok(true) => self.findings.doubt(|judgement| {
                        let is_liveness = judgement.environment == Environment::CompleteRuns;
                        is_liveness.then(|| DEADLINE_FAULTS.to_owned())
                    }),
                    Err(limit) => self.findings.miss(Some(limit)),
                }
                return Ok(None);
            }
            Question::Values => return self.close(plain).map(|()| None),
            Question::RandomRuns => {
                return random_runs::round(&self.whole, &mut self.findings).map(|()| None);
            }
        }))
    }

    /// Records the result of a search, and adds the rounds that it makes necessary.
    fn follow(&mut self, round: Round, ending: Ending, meter: &mut dyn Meter) -> Outcome {
        let mut searched = match ending {
            Ending::Again(Reason::OneClaimEach) => {
                let alone = |claim: &Claim| Round { claims: vec![*claim], ..round.clone() };
                for round in round.claims.iter().rev().map(alone) {
                    self.repeat(round, Reason::OneClaimEach);
                }
                return Ok(());
            }
            Ending::Without(faulting) => {
                self.leave_out(round, faulting);
                return Ok(());
            }
            Ending::Again(reason) => {
                self.repeat(round, reason);
                return Ok(());
            }
            Ending::Done(searched) => *searched,
        };
        searched.values.iter().for_each(|values| self.gathered.add(values));
        let is_cut = matches!(searched.limit, Some(Limit::States(_))) && searched.found.is_none();
        if round.trial.is_some() && is_cut {
            if self.has_new_lies(true)? {
                return self.begin(Reason::NewValues);
            }
            let is_again = |next: &Round| round.claims.iter().any(|it| next.claims.contains(it));
            if self.rounds.iter().any(is_again) {
                // This was the trial of the invariants alone.
                self.shared = Shared::default();
            } else {
                self.repeat(Round { trial: None, ..round.clone() }, Reason::ManyStates);
            }
            if let Some(claims) = self.invariants_among(&round.claims) {
                self.shared = Shared::default();
                self.repeat(Round { claims, ..round }, Reason::ManyStates);
            }
            self.shared.trial = Some(searched.coverage);
            return Ok(());
        }
        let needs_copies =
            searched.claims.iter().any(|(_, it)| matches!(it, Evidence::NeedsCopies));
        if needs_copies && searched.limit.is_none() && round.due < self.whole.bounds.due_max {
            self.repeat(Round { due: 2 * round.due, ..round }, Reason::MoreCopies);
            return Ok(());
        }
        meter.end(&searched.coverage);
        if searched.limit.is_some() && searched.found.is_none() {
            // The limit may have come before this round got as far as its trial.
            let trial = self.shared.trial.filter(|trial| trial.states > searched.coverage.states);
            searched.coverage = trial.unwrap_or(searched.coverage);
        }
        // A claim holds only if its own round was complete. But other rounds rely on this one for
        // the values with which keys are compared.
        let is_partial = searched.limit.is_some() || searched.found.is_some();
        if is_partial && round.question == Question::Safety && !self.task().compared.is_empty() {
            self.gathered.cut();
        }
        self.record(searched);
        Ok(())
    }

    /// Records the last round for a question.
    fn record(&mut self, searched: Searched) {
        self.shared = Shared::default();
        for (claim, _) in &searched.claims {
            self.applications.remove(claim);
            self.rounds.iter_mut().for_each(|later| later.claims.retain(|other| other != claim));
        }
        self.pass_on(&searched);
        if searched.limit.is_some() {
            let judged = searched.claims.iter().filter(|(_, evidence)| evidence.is_searched());
            let claims = judged.map(|(claim, _)| self.instances.claim_of_text(*claim));
            self.findings.limit.attribute_to(claims);
        }
        let open = self.findings.record(searched);
        self.applications.extend(open.into_iter().map(|open| (open.claim.claim, open)));
    }

    /// Repeats a round without the claims that read a class with a fault. A run without that fault
    /// may still violate them, so each gets a search of its own.
    fn leave_out(&mut self, mut round: Round, faulting: Vec<(Claim, Refused)>) {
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
        self.record(searched);
        for claims in invariants.into_iter().map(|it| vec![it]).chain([round.claims]) {
            let again = self.round(round.question, claims);
            self.rounds.push_front(Round { reason: Reason::ObservedFault, ..again });
        }
    }

    /// Adds the round that repeats another one.
    fn repeat(&mut self, round: Round, reason: Reason) {
        let method = match (reason, round.method) {
            (Reason::ManyStates, _) => Method::Reduced,
            (Reason::Shorter, _) => Method::AllOrders,
            (Reason::AnyRun, _) => Method::Strategy(Strategy::Swarm, 0),
            // The search for a run to another violation is over.
            (Reason::NewResiduals | Reason::Refuted, Method::AllOrders | Method::Strategy(..)) => {
                self.round(round.question, Vec::new()).method
            }
            (_, method) => method,
        };
        self.rounds.push_front(Round { reason, method, ..round });
    }

    /// Gives the claims that a search could not decide to the rounds that can.
    fn pass_on(&mut self, searched: &Searched) {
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
                    let round = self.round(Question::Causal, vec![*claim]);
                    self.rounds.insert(position(&self.rounds, Question::Zeno), round);
                }
                _ => {}
            }
        }
    }

    /// Begins again if liars or instances have new values. Otherwise completes the findings.
    fn close(&mut self, meter: &mut dyn Meter) -> Outcome {
        let is_settled = self.is_decided_by_mixed_runs() && self.findings.found.is_none();
        let has_new_instances =
            !is_settled && self.instances.revise(&self.whole, &self.findings, &self.gathered)?;
        if self.has_new_lies(false)? || has_new_instances || self.imitates_more(meter)? {
            self.keep_counterexample()?;
            return self.begin(Reason::NewValues);
        }
        if self.instances.are_partial() && self.findings.found.is_none() {
            // Only a limit keeps values from being tried. It may have come after the last search.
            let coverage = self.findings.coverage;
            self.findings.limit.hit(Some(meter.reason(Limit::Stopped)), coverage);
        }
        if self.decides_vacuity {
            self.decide_applications(meter)?;
        }
        self.instances.gather(&self.whole, &mut self.findings)?;
        if self.decides_vacuity {
            hypotheses::require_runs(&self.whole, &mut self.findings)?;
        }
        if let Some(liars) = &self.liars {
            self.findings.record_lies(liars.lying());
        }
        self.findings.lies.clone_from(&self.whole.bounds.lies);
        Ok(())
    }

    /// Keeps the counterexample of a plan that begins again, because the repetition may end at a
    /// limit before it finds one.
    fn keep_counterexample(&mut self) -> Outcome {
        let Some(found) = &self.findings.found else { return Ok(()) };
        if self.instances.is_certain(&self.whole, found)? {
            self.instances.gather(&self.whole, &mut self.findings)?;
            self.earlier = self.findings.found.take();
        }
        Ok(())
    }

    /// Lets the definition of the language take the steps on which the findings depend.
    fn confirm(&mut self) -> Outcome {
        let findings = &mut self.findings;
        let recordings = self.whole.recordings.take();
        let found = findings.found.as_ref();
        let run =
            found.map(|found| self.whole.record(found.network, &found.choices)).transpose()?;
        let confirmed = confirm(run.as_slice(), u64::MAX, 1).and_then(|_| {
            let searches = [Some(findings.coverage), findings.liveness_coverage].into_iter();
            // When the time is over, only the least sample is compared.
            let searches = searches.filter(|_| !self.whole.supervisor.is_over());
            let transitions = searches.flatten().map(|coverage| coverage.transitions).sum();
            let confirm =
                || confirm(&recordings, affordable_work(transitions), self.whole.bounds.threads);
            findings.depends_on_searches().then(confirm).transpose()
        });
        match confirmed {
            Ok(confirmed) => findings.confirmation = confirmed.map(Ok),
            Err(miscompilation) => findings.reject(miscompilation),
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
        if !matches!(limit, Limit::Endless | Limit::Standstill) {
            let known = self.growth.take();
            self.findings.growth = known.unwrap_or_else(|| growth::find(&self.whole, meter))?;
        }
        Ok(())
    }

    /// Whether another search would not improve the findings.
    fn is_over(&self) -> bool {
        self.findings.found.is_some()
            || self.findings.limit.is_some()
            || self.is_decided_by_mixed_runs()
            || self.whole.supervisor.is_over()
    }
}
