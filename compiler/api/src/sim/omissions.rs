//! Lists what simulated runs have left out.

use evc_base::{count_with_noun, join_with_and};
use evc_deployment::Deployment;
use evc_deployment::advice::Ending;
use evc_reference::Verdict;
use evc_sim::{Claims, REQUESTS_MAX, Run, Settings, Survey, Verdicts};

use crate::advice;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason given for a claim whose verdict depends on events after the end of the run.
const UNFINISHED: &str = "the run has not ended, and later events could change the verdict";

/// Lists the claims that have no verdict on a run. A claim that only waits for later events is
/// accepted, because no finite run can violate it.
pub(crate) fn unevaluated_claims(verdicts: &Verdicts) -> LeftOut {
    let mut left_out = LeftOut::default();
    for (claim, verdict) in verdicts.iter() {
        let name = verdicts.reference().name(claim);
        if verdict.is_refusal() {
            left_out.add(unevaluated_claim_omission(&name));
        } else if matches!(verdict, Verdict::NotEvaluated(_)) {
            left_out.add(Omission::named(OmissionKind::Claim, [name], UNFINISHED).accepted());
        }
    }
    left_out
}

/// Returns the omission for the claim `name`, which was not evaluated. The claim's own report line
/// gives the reason.
pub(crate) fn unevaluated_claim_omission(name: &str) -> Omission {
    Omission::named(OmissionKind::Claim, [name], "the verdict is `not evaluated`")
}

/// Returns the omission for the specification's claims, which `option` has turned off.
/// `has_verdicts` says whether the user still selected some claims by name.
pub(crate) fn skipped_claims_omission(option: &str, has_verdicts: bool) -> Omission {
    let other = if has_verdicts { "other " } else { "" };
    let description = format!("the {other}claims of the specification");
    Omission::described(OmissionKind::Claim, description, format!("`{option}` is given")).accepted()
}

/// Returns whether `no_claims` is set and the specification has claims to skip.
pub(crate) fn skips_claims(deployment: &Deployment, no_claims: bool) -> bool {
    no_claims && Claims::exist_in(deployment)
}

/// Returns the omission for the rest of `runs` runs that were cut off at the default limit of
/// `steps` steps.
pub(crate) fn step_limit_omission(runs: u64, steps: u64) -> Omission {
    let description = format!("the rest of {}", count_with_noun(runs, "run"));
    let reason = format!("a run stops after {steps} steps unless `--steps` allows more");
    Omission::described(OmissionKind::Run, description, reason).accepted()
}

/// Returns the omission for runs with more than `REQUESTS_MAX` requests from a client that has no
/// `times` in the configuration.
pub(crate) fn request_limit_omission() -> Omission {
    let description = format!("runs in which a client sends more than {REQUESTS_MAX} requests");
    Omission::described(
        OmissionKind::Run,
        description,
        "that is the limit if `[[clients]]` does not set `times`",
    )
    .accepted()
}

/// Lists what one run has left out.
pub(super) fn run_omissions(
    run: &Run,
    verdicts: Option<&Verdicts>,
    skips_claims: bool,
    allows_faults: bool,
) -> LeftOut {
    let mut left_out = verdicts.map(unevaluated_claims).unwrap_or_default();
    if skips_claims {
        left_out.add(skipped_claims_omission("--no-claims", verdicts.is_some()));
    }
    if allows_faults && run.trace.summary().faults > 0 {
        left_out.add(Omission::allowed_faults().accepted());
    }
    if run.is_at_default_limit {
        left_out.add(step_limit_omission(1, Settings::STEPS));
    }
    // A run with a violation has shown what the trace was followed for.
    let is_violated = |verdict: &Verdict| matches!(verdict, Verdict::Violated(_));
    if let Some(followed) = &run.followed
        && !verdicts.is_some_and(|verdicts| verdicts.all().iter().any(is_violated))
    {
        left_out.add_all(&advice::omissions(followed));
        // Another cycle may have taken the place of the one that is gone.
        let is_open = |verdict: &Verdict| matches!(verdict, Verdict::NotEvaluated(_));
        if matches!(followed.ending, Ending::NoCycle | Ending::NotComplete)
            && verdicts.is_some_and(|verdicts| verdicts.all().iter().any(is_open))
        {
            let reason = "a claim is still open; `evc verify` without `--follow` decides it";
            let description = format!("other ends than that of `{}`", followed.name);
            left_out.add(Omission::described(OmissionKind::Run, description, reason));
        }
    }
    left_out
}

/// Lists what a series of runs has left out.
pub(super) fn survey_omissions(survey: &Survey) -> LeftOut {
    let mut left_out = LeftOut::default();
    for claim in survey.unevaluated_claims() {
        let omission = |reason| Omission::named(OmissionKind::Claim, [claim.name], reason);
        left_out.add(match claim.refusal {
            Some(refusal) => {
                omission(format!("evc reached no verdict in at least one run ({refusal})"))
            }
            None => omission(
                "some runs have not ended, and later events could change the verdict".to_owned(),
            )
            .accepted(),
        });
    }
    left_out.add_all(&accepted_survey_omissions(survey));
    left_out
}

/// Lists what a series of runs has left out on purpose: because of options or their defaults, or
/// because evc tries only the values that occur in each run.
pub(crate) fn accepted_survey_omissions(survey: &Survey) -> LeftOut {
    let mut left_out = LeftOut::default();
    if survey.skips_claims {
        left_out.add(skipped_claims_omission("--no-claims", survey.has_claims()));
    }
    if survey.faulty > 0 && survey.worst.is_none() {
        left_out.add(Omission::allowed_faults().accepted());
    }
    if survey.at_default_limit > 0 {
        left_out.add(step_limit_omission(survey.at_default_limit, Settings::STEPS));
    }
    if survey.limits_requests {
        left_out.add(request_limit_omission());
    }
    let sampled: Vec<String> =
        survey.sampled_claims().iter().map(|name| format!("`{name}`")).collect();
    if !sampled.is_empty() {
        let description =
            format!("some values of the quantified variables in {}", join_with_and(&sampled));
        let reason = "evc tries only the values that occur in each run";
        left_out.add(Omission::described(OmissionKind::Claim, description, reason).accepted());
    }
    left_out
}
