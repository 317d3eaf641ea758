//! The beginning of a verification with a bound on states.

use evc_claims::Refused;
use evc_reference::Claim;

use crate::error::{Outcome, input};
use crate::plan::findings::Findings;
use crate::scope::bounds::ReductionKind;
use crate::system::bound::StateBound;
use crate::system::process::Unhandled;
use crate::system::task::Task;

/// Gives a task the bound of its configuration, if there is one. Returns the reason if no search
/// can keep to that bound.
pub(super) fn impose(task: &mut Task<'_>) -> Outcome<Result<(), Refused>> {
    let Some(word) = &task.deployment.configuration.suite.bound else { return Ok(Ok(())) };
    let name = word.text.clone();
    let refusal = |reason: &dyn std::fmt::Display| {
        Ok(Err(Refused::new(format!("no search can keep to the bound `{name}`: {reason}"))))
    };
    if task.forgets() {
        return refusal(&"it needs whole states, and `[verify.forget]` forgets a part");
    }
    if task.upgrade.is_some() {
        return refusal(&"the old version of an upgrade may lack the states that it reads");
    }
    let bound = StateBound::new(&name, &task.deployment, task.plain.schema(), task.messages()?)?;
    let bound = match bound {
        Ok(bound) => bound,
        Err(reason) => return refusal(&reason),
    };
    if let Some(reason) = task.obstacle_to_tracking(bound.undelivered_headers()) {
        return refusal(&reason);
    }
    let mut judge = bound.judge();
    task.bound = Some(bound);
    // The definition of the condition also reads the events at nodes whose process has halted.
    task.unhandled = Unhandled::Observed;
    // A proof covers all states, so its report could not name the bound.
    task.bounds.reductions.remove(&ReductionKind::Proof);
    let observable = match task.observe(&[], task.bounds.network)? {
        Ok(observable) => observable,
        Err(reason) => return refusal(&reason),
    };
    let first = observable.system.initial();
    let undelivered = task.traffic_for_bound()?.messages;
    if judge.cuts(first.processes(), &undelivered) {
        return refusal(&"the first state is outside it");
    }
    observable.check().map(Ok)
}

/// Returns the findings if a bound is refused for a reason: no claim is evaluated.
pub(super) fn refused(claims: &[Claim], reason: &Refused) -> Outcome<Findings> {
    if claims.is_empty() {
        return Err(input(reason));
    }
    let mut findings = Findings::new(claims);
    findings.withdraw(&reason.to_string());
    Ok(findings)
}
