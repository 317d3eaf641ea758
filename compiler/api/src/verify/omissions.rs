//! Lists what the searches have left out, and decides which omissions are accepted.

use evc_config::{Expected, ExpectedGoal};
use evc_driver::Silent;
use evc_reference::Claim;
use evc_search::{Faults, Limit};
use evc_verify::{Conclusion, Judgement, Scope, Status};

use super::case::Case;
use super::covered::describe_limit;
use super::inherited::skipped_restarts;
use super::selection::Expectation;
use super::text::verdict_name;
use super::vacuous::VACUOUS;
use crate::advice;
use crate::answer::Answer;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// What a search has to show in order to pass.
#[derive(Clone, Copy)]
pub(super) enum Demand<'a> {
    /// The claims have to hold in all runs.
    AllRuns,
    /// The claims have to hold in the number of random runs that the user has asked for.
    Sample,
    /// The claims have to get these verdicts. Other searches look for the goals.
    Verdicts { expectations: &'a [Expectation], goals: &'a [ExpectedGoal] },
}

impl Demand<'_> {
    /// Returns whether the configuration expects `verdict` for `claim`.
    fn expects_verdict(self, claim: Claim, verdict: &str) -> bool {
        let Self::Verdicts { expectations, .. } = self else { return false };
        expectations.iter().any(|it| it.claim == claim && it.verdict.as_str() == verdict)
    }

    /// Returns whether the configuration expects the search `case` to end before it covers all
    /// runs.
    fn expects_incomplete_search(self, case: &Case) -> bool {
        let mut claims = case.findings.claims.iter();
        claims.any(|judgement| {
            self.expects_verdict(judgement.claim, Expected::NoViolationFound.as_str())
        })
    }
}

impl Case {
    /// Returns the answer of this search. In a search for a goal, finding a run gives `Yes`,
    /// although internally that run violates the claim that the goal is unreachable.
    pub fn answer(&self) -> Answer {
        combined_answer(std::slice::from_ref(self))
    }
}

/// Returns the combined answer of `cases`, which search the same claims, when the configuration
/// expects no particular verdicts.
pub(super) fn combined_answer(cases: &[Case]) -> Answer {
    let last = cases.last().expect("there is a set of liars, which may be empty");
    let has_goal = last.goal.is_some();
    if last.is_decisive() {
        return if has_goal { Answer::Yes } else { Answer::No };
    }
    match search_omissions(cases, Demand::AllRuns).answer() {
        Answer::Yes if has_goal => Answer::No,
        answer => answer,
    }
}

/// Lists what `cases` have left out. They search the same claims, one case per set of Byzantine
/// nodes. If a run has decided the question, the other runs do not matter, and the list is empty.
pub(super) fn search_omissions(cases: &[Case], demand: Demand<'_>) -> LeftOut {
    let mut left_out = LeftOut::default();
    if cases.iter().any(Case::is_decisive) {
        return left_out;
    }
    add_undecided_claims(&mut left_out, cases, demand);
    for case in cases {
        add_uncovered_runs(&mut left_out, case, demand);
        if case.goal.is_none() {
            add_unasked_questions(&mut left_out, case, demand);
        }
    }
    left_out
}

/// Returns the weakest verdict on `claim` over all sets of Byzantine nodes.
pub(super) fn weakest_status(cases: &[Case], claim: Claim) -> &Status {
    let judgements = cases.iter().flat_map(|case| &case.findings.claims);
    let statuses = judgements.filter(|it| it.claim == claim).map(|it| &it.status);
    statuses.max().expect("each selected claim is in a search")
}

/// Adds an omission for each claim that the searches have not decided. It is accepted if the
/// configuration expects that verdict.
fn add_undecided_claims(left_out: &mut LeftOut, cases: &[Case], demand: Demand<'_>) {
    let first = cases.first().expect("there is a set of liars, which may be empty");
    let lacks_runs = cases.iter().any(|case| {
        matches!(case.findings.conclusion(), Conclusion::Cut(..) | Conclusion::MoreLies(_))
    });
    for Judgement { claim, .. } in &first.findings.claims {
        let status = weakest_status(cases, *claim);
        let verdict = verdict_name(status);
        let is_expected = demand.expects_verdict(*claim, verdict);
        let is_unexpected = matches!(demand, Demand::Verdicts { .. }) && !is_expected;
        let is_listed = match status {
            // If runs are missing, their own omission already explains this verdict.
            Status::Covered => !lacks_runs || is_unexpected,
            Status::Unasked | Status::NotEvaluated(_) => true,
            Status::Held(_) | Status::Vacuous(_) | Status::Unsupposed(_) | Status::Violated => {
                false
            }
        };
        if is_listed {
            let name = first.goal.clone().unwrap_or_else(|| first.reference.name(*claim));
            let reason = format!("the verdict is `{verdict}`");
            let omission = Omission::named(OmissionKind::Claim, [name], reason);
            left_out.add(omission.accepted_if(is_expected));
        }
    }
}

/// Adds an omission for each reason why the search `case` has not covered all runs.
fn add_uncovered_runs(left_out: &mut LeftOut, case: &Case, demand: Demand<'_>) {
    let findings = &case.findings;
    let runs =
        |description, reason: &str| Omission::described(OmissionKind::Run, description, reason);
    let expects_cut = demand.expects_incomplete_search(case);
    for limit in findings.limits() {
        if matches!((demand, limit), (Demand::Sample, Limit::Runs(_))) {
            continue;
        }
        let reason = describe_limit(limit);
        if expects_cut && !is_intended_limit(limit, &case.scope) {
            let reason = format!(
                "{reason}; the configuration expects an incomplete search, but does not set this \
                 limit"
            );
            left_out.add(runs("some runs", &reason));
        } else {
            left_out.add(runs("some runs", &reason).accepted_if(expects_cut));
        }
    }
    match findings.conclusion() {
        Conclusion::Miscompiled => {
            left_out.add(runs("all runs", "the specification is not compiled correctly"));
        }
        Conclusion::MoreLies(_) => {
            let omission = runs("some runs", "the search did not try all Byzantine messages");
            left_out.add(omission.accepted_if(expects_cut));
        }
        Conclusion::Violated
        | Conclusion::Cut(..)
        | Conclusion::Undecided
        | Conclusion::Vacuous
        | Conclusion::Verified => {}
    }
    if findings.remarks.unshown.is_some() {
        left_out
            .add(runs("a run with a run-time error", "a limit has ended the search for that run"));
    }
    if let Some(followed) = &findings.followed {
        left_out.add_all(&advice::omissions(followed));
    }
    left_out.add_all(&skipped_restarts(&case.scope));
    if findings.stall.is_some() {
        left_out.add(runs("the rest of a run that seems to stall", "evc stopped waiting"));
    }
}

/// Adds what a search has not looked for at all: run-time errors that are allowed, and claims that
/// are missing or apply to no event.
fn add_unasked_questions(left_out: &mut LeftOut, case: &Case, demand: Demand<'_>) {
    let Case { scope, reference, findings, .. } = case;
    let conclusion = findings.conclusion();
    let has_expectations = matches!(demand, Demand::Verdicts { .. });
    let shows_only_faults = conclusion == Conclusion::Verified && findings.claims.is_empty();
    if scope.bounds.faults == Faults::Allowed {
        left_out.add(Omission::allowed_faults().accepted_if(!shows_only_faults));
    } else if !findings.claims.is_empty() {
        let hir = &scope.deployment.analysis.hir;
        for name in Silent::with_unchecked_arithmetic(hir) {
            let description = format!("overflows in the state of `{name}`");
            let reason =
                "no message and no claim depends on that state, so nodes do not compute it";
            left_out.add(Omission::described(OmissionKind::Fault, description, reason).accepted());
        }
    }
    // A specification without claims may be checked for run-time errors alone. But if it defines
    // propositions or is a test, the user has probably forgotten the claims.
    if shows_only_faults {
        let goals = if let Demand::Verdicts { goals, .. } = demand { goals } else { &[] };
        let mut unclaimed = reference.unclaimed();
        unclaimed.retain(|name| goals.iter().all(|goal| goal.name.text != *name));
        if !unclaimed.is_empty() {
            let reason = "a `guarantee` declaration is missing";
            left_out.add(Omission::named(OmissionKind::Claim, unclaimed, reason));
        } else if has_expectations && goals.is_empty() {
            let reason = "nothing is claimed";
            left_out.add(Omission::described(OmissionKind::Claim, "all claims", reason));
        }
    }
    // With expectations, `vacuous` is a verdict that is either expected or wrong.
    if conclusion == Conclusion::Vacuous && !has_expectations {
        let names = findings.claims.iter().map(|judgement| reference.name(judgement.claim));
        left_out.add(Omission::named(OmissionKind::Claim, names, VACUOUS));
    }
}

/// Returns whether the configuration intends the search to end at `limit`, that is, the limit is no
/// tighter than the configured one.
///
/// A configuration without any limit leaves the choice to the command line. But a time or memory
/// limit counts only if the configuration sets it, because its effect depends on the machine.
fn is_intended_limit(limit: Limit, Scope { deployment, bounds, .. }: &Scope) -> bool {
    let own = deployment.configuration.verify.limits;
    let has_none = own.states.is_none()
        && own.depth.is_none()
        && own.memory_mib.is_none()
        && own.seconds.is_none();
    match limit {
        // Without `max-states`, a search without reductions has a fixed limit on states.
        Limit::States(_) if bounds.states_max.is_none() => true,
        Limit::States(_) => has_none || own.states.is_some() && bounds.states_max >= own.states,
        Limit::Depth(_) => has_none || own.depth.is_some() && bounds.depth_max >= own.depth,
        Limit::Time(_) => own.seconds.is_some() && bounds.seconds_max >= own.seconds,
        Limit::Memory(_) => own.memory_mib.is_some_and(|mib| bounds.memory_max_bytes >> 20 >= mib),
        Limit::Vain(_) | Limit::Runs(_) => has_none,
        // Every state was visited.
        Limit::Endless | Limit::Standstill => true,
        Limit::Copies
        | Limit::Disk(_)
        | Limit::Stopped
        | Limit::Observer
        | Limit::Misled
        | Limit::Reduced => false,
    }
}
