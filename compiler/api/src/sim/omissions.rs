//! Lists what simulated runs have left out.

use evc_base::{counted, joined};
use evc_deployment::Deployment;
use evc_reference::Verdict;
use evc_sim::{Claims, REQUESTS_MAX, Run, Settings, Survey, Verdicts};

use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason for a claim that waits for later events.
const UNFINISHED: &str = "the run may go on";

/// Lists the claims that have no verdict on a run. A claim that only waits for later events is
/// accepted, because no finite run can violate it.
pub(crate) fn unevaluated_claims(verdicts: &Verdicts) -> LeftOut {
    let mut left_out = LeftOut::default();
    for (claim, verdict) in verdicts.iter() {
        let name = verdicts.reference().name(claim);
        if verdict.is_refusal() {
            left_out.add(refused_claim(&name));
        } else if matches!(verdict, Verdict::NotEvaluated(_)) {
            left_out.add(Omission::named(OmissionKind::Claim, [name], UNFINISHED).accepted());
        }
    }
    left_out
}

/// Leaves out a claim whose own line says why it was not evaluated.
pub(crate) fn refused_claim(name: &str) -> Omission {
    Omission::named(OmissionKind::Claim, [name], "the verdict is `not evaluated`")
}

/// Leaves out the claims of a specification, because the user has given an option. If
/// `has_verdicts`, the user has still asked for some claims by name.
pub(crate) fn skipped_claims(option: &str, has_verdicts: bool) -> Omission {
    let other = if has_verdicts { "other " } else { "" };
    let description = format!("the {other}claims of the specification");
    Omission::described(OmissionKind::Claim, description, format!("`{option}` is given")).accepted()
}

/// Whether the settings keep the claims of a specification from being judged.
pub(crate) fn skips_claims(deployment: &Deployment, no_claims: bool) -> bool {
    no_claims && Claims::exist_in(deployment)
}

/// Leaves out the later steps of some runs, which have reached the default limit.
pub(crate) fn later_steps(runs: u64, steps: u64) -> Omission {
    let description = format!("the rest of {}", counted(runs, "run"));
    let reason = format!("`--steps` is {steps} by default");
    Omission::described(OmissionKind::Run, description, reason).accepted()
}

/// Leaves out the runs with many requests of a client whose configuration gives no number.
pub(crate) fn further_requests() -> Omission {
    let description = format!("the runs with more than {REQUESTS_MAX} requests of a client");
    Omission::described(OmissionKind::Run, description, "`[[clients]]` has no `times`").accepted()
}

/// Lists what one run has left out.
pub(super) fn of_run(run: &Run, verdicts: Option<&Verdicts>, skips_claims: bool) -> LeftOut {
    let mut left_out = verdicts.map(unevaluated_claims).unwrap_or_default();
    if skips_claims {
        left_out.add(skipped_claims("--no-claims", verdicts.is_some()));
    }
    if run.is_at_default_limit {
        left_out.add(later_steps(1, Settings::STEPS));
    }
    left_out
}

/// Lists what many runs have left out.
pub(super) fn of_survey(survey: &Survey) -> LeftOut {
    let mut left_out = LeftOut::default();
    for claim in survey.unevaluated() {
        let omission = |reason| Omission::named(OmissionKind::Claim, [claim.name], reason);
        left_out.add(match claim.refusal {
            Some(refusal) => omission(format!("a run has the verdict `not evaluated`: {refusal}")),
            None => omission("some runs may go on".to_owned()).accepted(),
        });
    }
    left_out.add_all(&of_survey_settings(survey));
    left_out
}

/// Lists what many runs have left out on purpose: because of their options, the defaults of
/// these, or the values that occur.
pub(crate) fn of_survey_settings(survey: &Survey) -> LeftOut {
    let mut left_out = LeftOut::default();
    if survey.skips_claims {
        left_out.add(skipped_claims("--no-claims", survey.has_claims()));
    }
    if survey.at_default_limit > 0 {
        left_out.add(later_steps(survey.at_default_limit, Settings::STEPS));
    }
    if survey.limits_requests {
        left_out.add(further_requests());
    }
    let sampled: Vec<String> = survey.sampled().iter().map(|name| format!("`{name}`")).collect();
    if !sampled.is_empty() {
        let description = format!("some values of the variables in {}", joined(&sampled));
        let reason = "a run tries only the values that occur in it";
        left_out.add(Omission::described(OmissionKind::Claim, description, reason).accepted());
    }
    left_out
}
