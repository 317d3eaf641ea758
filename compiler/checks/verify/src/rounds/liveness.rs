//! The rounds that look for a complete run that violates a claim.
//!
//! A run that can continue does not violate a claim that a later event can fulfil. So the whole
//! state graph is explored first. The observations there give the residuals of each claim, and then
//! the search looks for a run that ends with an *open* residual, or keeps one for ever. A residual
//! is open if the run would violate the claim by ending there.

use evc_claims::{Reading, Refused, Truth};
use evc_interp::Message;
use evc_reference::Claim;
use evc_search::{Keeping, Limit, LivenessCheck, Monitor, Progress, StateGraph, ViolatingRun};

use crate::confirm::counterexample::{Found, Length, Refuted};
use crate::error::Outcome;
use crate::monitor::{ClaimMonitor, Goal, MonitoredClaim};
use crate::scope::bounds::Bounds;
use crate::scope::round::Round;
use crate::scope::supervisor::Meter;
use crate::system::occurring::Gathered;
use crate::system::task::{Observable, Task};
use crate::verdicts::evidence::Evidence;
use crate::verdicts::findings::{Ending, Environment, Role, Searched};

/// Why some claims cannot be violated by runs that end.
const AFTER_SOME_EVENT: &str = "only an infinite run could violate this claim, and the search \
                                cannot tell whether one does; to say that something eventually \
                                stays true, use `convergence`";

/// Explores the state graph, and looks for a complete run that violates a claim of `round`.
pub(crate) fn run_liveness_round(
    task: &Task<'_>,
    round: &Round,
    meter: &mut dyn Meter,
) -> Outcome<Ending> {
    let bounds = &task.bounds;
    let network = bounds.merging_network(round.due);
    let (mut monitor, observable) =
        ClaimMonitor::new(task, &round.claims, Goal::Complete, network)?;
    let system = &observable.system;
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut check = LivenessCheck::new(system, &mut monitor, &bounds.options(), &mut progress);
    check.runs.set_strong_fairness(|choice| task.is_strongly_fair(choice));
    observable.check_stepping_errors()?;
    if let Some(faulting) = monitor.claims_with_faults(task, network)? {
        return Ok(Ending::Without(faulting));
    }
    monitor.refresh_values();
    let mut claims = monitor.collect_evidence(|_| Evidence::NeedsCauses(None));
    let mut found = None;
    let has_only_cut_runs = check.runs.has_only_cut_runs(&bounds.stops);
    for (claim, (_, evidence)) in monitor.claims.iter_mut().zip(&mut claims) {
        if meter.poll().is_continue() {
            let mut confirm = |claim, violating_run: &_| {
                task.confirm_violating_run(claim, violating_run, network)
            };
            *evidence = judge_claim_on_graph(
                task,
                claim,
                &observable,
                &mut check.runs,
                &mut confirm,
                &mut found,
            )?
            .unless_all_cut(has_only_cut_runs);
        }
    }
    if check.runs.is_budget_spent()
        && let Some(found) = &mut found
    {
        found.length = Length::Any;
    }
    let limit = check.limit().or_else(|| meter.poll().is_break().then_some(Limit::Stopped));
    let searched = Searched {
        claims,
        environment: Environment::CompleteRuns,
        found,
        limit: limit.map(|limit| meter.reason(limit)),
        coverage: check.coverage(),
        role: Role::Liveness,
        values: Some(Gathered::exact(monitor.occurring_values(task))),
    };
    Ok(searched.into())
}

/// A function that turns a suspected violating path of a graph into a confirmed counterexample.
type Confirm<'a> = dyn FnMut(Claim, &ViolatingRun<Message>) -> Outcome<Result<Found, Refuted>> + 'a;

/// Looks in the graph `runs` for a run that violates `claim`, and returns the evidence. Updates
/// `found`, the shortest counterexample of any claim.
pub(crate) fn judge_claim_on_graph(
    task: &Task<'_>,
    claim: &mut MonitoredClaim,
    observable: &Observable,
    runs: &mut StateGraph<Message>,
    confirm: &mut Confirm<'_>,
    found: &mut Option<Found>,
) -> Outcome<Evidence> {
    claim.refine_residuals();
    if claim.obstacle.is_some() || claim.is_proved {
        return Ok(Evidence::unviolated(claim, observable));
    }
    if claim.violation.initial_residuals().iter().any(|first| first.now == Truth::True) {
        return Ok(Evidence::NeedsCauses(None));
    }
    let mut rules = claim.violation.build_monitor();
    rules.allow_stops(task.bounds.stops.clone());
    if let Some(violating_run) = runs.violating_run(&rules, task.bounds.keeping) {
        let form = claim.violation.automaton.form;
        let confirmed = match confirm(claim.claim, &violating_run)? {
            Ok(found) => task.reject_if_premature(found, form)?.map_err(Refuted::Judged),
            refuted => refuted,
        };
        return Ok(match confirmed {
            Ok(confirmed) => {
                *found = Found::shorter(found.take(), confirmed);
                Evidence::Violated
            }
            Err(Refuted::Judged(reason)) => Evidence::NeedsCauses(Some(reason)),
            Err(Refuted::Merged) => Evidence::NeedsCopies,
            Err(zeno) => Evidence::Unknown(zeno.into()),
        });
    }
    if claim.violation.automaton.form.is_endless {
        return Ok(Evidence::Unknown(Refused::new(AFTER_SOME_EVENT)));
    }
    let is_exact = covers_infinite_runs(claim, &rules, runs, &task.bounds);
    Ok(if is_exact { Evidence::unviolated(claim, observable) } else { Evidence::NeedsCauses(None) })
}

/// Returns whether every infinite run that violates `claim` keeps one open residual for ever, so
/// that the search for such runs is exact.
fn covers_infinite_runs(
    claim: &MonitoredClaim,
    rules: &Monitor,
    runs: &mut StateGraph<Message>,
    bounds: &Bounds,
) -> bool {
    let all = &claim.violation.all;
    let is_due = |number: &usize| all[*number].at_end == Truth::True;
    // Every cycle of open residuals has a transition to a residual with a lower index.
    let returns = |number: usize| {
        all[number].after.values().flatten().any(|next| *next < number && is_due(next))
    };
    // If infinitely many events are not effects of some event, they cannot all come before it.
    let has_effects = claim.violation.automaton.form.reading == Reading::Effects;
    // If a run has only finitely many of these labels, it has the verdict of a run that ends after
    // them.
    let labels = if all.iter().any(|residual| residual.recurs) {
        claim.violation.labels().collect()
    } else if (0..all.len()).filter(is_due).any(returns)
        || has_effects && bounds.keeping == Keeping::Always
    {
        rules.marks().iter().flat_map(|mark| &mark.until).copied().collect()
    } else {
        return true;
    };
    !runs.can_repeat_labels(&labels, bounds.stops.count > 0)
}
