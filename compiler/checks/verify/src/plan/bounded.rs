//! Sets up a verification that has a bound on states.

use evc_claims::Refused;
use evc_reference::Claim;

use crate::error::{Outcome, other_error};
use crate::system::bound::StateBound;
use crate::system::process::Unhandled;
use crate::system::task::Task;
use crate::verdicts::findings::Findings;

/// Applies the bound from the configuration to `task`, if there is one. Returns the reason if no
/// search can keep to that bound.
pub(super) fn apply_bound(task: &mut Task<'_>) -> Outcome<Result<(), Refused>> {
    let Some(word) = &task.deployment.configuration.suite.bound else { return Ok(Ok(())) };
    let name = word.text.clone();
    let refusal = |reason: &dyn std::fmt::Display| {
        Ok(Err(Refused::new(format!("the search cannot use the bound `{name}`: {reason}"))))
    };
    if task.uses_forgetting() {
        return refusal(&"it needs the full state, but `[verify.forget]` drops part of the state");
    }
    if task.upgrade.is_some() {
        return refusal(&"the old version of an upgrade may lack the states that the bound reads");
    }
    let bound =
        StateBound::new(&name, &task.deployment, task.plain.schema(), task.input_messages()?)?;
    let bound = match bound {
        Ok(bound) => bound,
        Err(reason) => return refusal(&reason),
    };
    if let Some(reason) = task.obstacle_to_tracking(bound.undelivered_headers()) {
        return refusal(&reason);
    }
    let mut judge = bound.new_judge();
    task.bound = Some(bound);
    // In the reference interpreter, the condition also reads the events at nodes whose process has
    // halted.
    task.unhandled = Unhandled::Observed;
    let observable = match task.system_observing(&[], task.bounds.network)? {
        Ok(observable) => observable,
        Err(reason) => return refusal(&reason),
    };
    let first = observable.system.initial();
    let undelivered = task.traffic_for_bound()?.messages;
    if judge.is_outside_bound(first.processes(), &undelivered) {
        return refusal(&"the initial state does not satisfy it");
    }
    observable.check_stepping_errors().map(Ok)
}

/// Returns the findings for a bound that was rejected for `reason`: no claim is evaluated. Without
/// claims, that is an error.
pub(super) fn findings_for_rejected_bound(claims: &[Claim], reason: &Refused) -> Outcome<Findings> {
    if claims.is_empty() {
        return Err(other_error(reason));
    }
    let mut findings = Findings::new(claims);
    findings.withdraw_all_verdicts(&reason.to_string());
    Ok(findings)
}
