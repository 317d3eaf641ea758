//! Decides whether a claim that holds is vacuous.
//!
//! A random search without reductions usually finds a run to which the claim applies. It first gets
//! a share of the states that the reduced searches needed. If that is not enough, a separate plan
//! checks the claim without its conclusion, with all reductions: exactly the wanted runs violate
//! that claim. If that plan has no result either, the random search gets its full limit.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_claims::Refused;
use evc_reference::Claim;
use evc_search::Faults;

use super::Plan;
use crate::error::Outcome;
use crate::monitor::Application;
use crate::rounds::causal;
use crate::scope::budget::VACUITY;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;
use crate::verdicts::findings::{Environment, Status};

impl Plan<'_> {
    /// Withdraws the verdict `held` from the claims that apply to no run. For a claim with
    /// instances, a run for one instance suffices.
    pub(super) fn decide_vacuity(&mut self, meter: &mut dyn Meter) -> Outcome {
        let mut open: BTreeMap<Claim, Vec<Application>> = BTreeMap::new();
        let mut witnessed = BTreeSet::new();
        for judgement in &self.findings.claims {
            let origin = self.instances.original_claim(judgement.claim);
            match (&judgement.status, self.applications.remove(&judgement.claim)) {
                (Status::Held(_), Some(question)) => open.entry(origin).or_default().push(question),
                (Status::Held(_), None) => witnessed.extend([origin]),
                _ => {}
            }
        }
        let states = self.findings.coverage.states;
        let task = self.instantiated.as_ref().unwrap_or(&self.whole);
        for (_, instances) in open.iter().filter(|(origin, _)| !witnessed.contains(*origin)) {
            for (claim, obstacle) in find_vacuous_instances(task, instances, states, meter)? {
                let status = self.findings.status_mut(claim);
                *status = match obstacle {
                    Some(reason) => Status::NotEvaluated(reason.to_string()),
                    None => Status::Vacuous(status.samples().expect("it has held").clone()),
                };
            }
        }
        Ok(())
    }
}

/// Returns an empty list if one of the `instances` of a claim applies to a run. Otherwise returns
/// every instance, with a reason if some runs were not searched. `states` is the number of states
/// that the reduced searches visited.
fn find_vacuous_instances(
    task: &Task<'_>,
    instances: &[Application],
    states: u64,
    meter: &mut dyn Meter,
) -> Outcome<Vec<(Claim, Option<Refused>)>> {
    let most = task.bounds.unreduced_states_max.max(VACUITY.allowance_for(0));
    let first = VACUITY.allowance_for(states).min(most);
    let without = causal::search_vacuous_instances(task, instances, first, meter)?;
    let undecided = without.iter().filter(|(_, obstacle)| obstacle.is_some());
    let undecided: Vec<Claim> = undecided.map(|(claim, _)| *claim).collect();
    if undecided.is_empty() {
        return Ok(without);
    }
    let states_max = if first == most { most.max(2 * states) } else { first };
    Ok(match any_claim_applies(task, &undecided, states_max, meter)? {
        Some(true) => Vec::new(),
        Some(false) => without.into_iter().map(|(claim, _)| (claim, None)).collect(),
        None if first == most => without,
        None => causal::search_vacuous_instances(task, instances, most, meter)?,
    })
}

/// Uses reduced searches to find out whether one of `claims` applies to a run. Returns `None` if
/// they cannot decide that within `states_max` states.
fn any_claim_applies(
    task: &Task<'_>,
    claims: &[Claim],
    states_max: u64,
    meter: &mut dyn Meter,
) -> Outcome<Option<bool>> {
    let mut deployment = task.deployment.clone();
    let hir = &mut deployment.analysis.hir;
    let goals: Vec<Claim> =
        claims.iter().map(|it| evc_claims::add_vacuity_claim(hir, *it)).collect();
    let mut task = task.with_instances(deployment)?;
    task.bounds.faults = Faults::Allowed;
    task.bounds.runs = 0;
    task.bounds.states_max =
        Some(task.bounds.states_max.map_or(states_max, |it| it.min(states_max)));
    task.bounds.unreduced_states_max = task.bounds.unreduced_states_max.min(states_max);
    task.recordings = Arc::default();
    task.suspicion = None;
    let mut plan = Plan::new(task, None, &goals)?;
    plan.decides_vacuity = false;
    plan.run_rounds(meter)?;
    let findings = &plan.findings;
    if findings.found.is_some() {
        return Ok(Some(true));
    }
    // A claim may apply to a prefix, although it applies to no complete run.
    let is_excluded = findings
        .claims
        .iter()
        .all(|it| it.status < Status::Covered && it.environment != Environment::CompleteRuns);
    Ok(is_excluded.then_some(false))
}
