//! The decision whether a claim that has held is vacuous.
//!
//! A random search without reductions usually finds a run to which the claim applies. If it gives
//! up, a plan of its own checks the claim without its conclusion, with all reductions: that claim
//! is violated by exactly these runs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_reference::Claim;
use evc_search::Faults;

use super::Plan;
use crate::causal;
use crate::error::Outcome;
use crate::findings::{Environment, Status};
use crate::monitor::Application;
use crate::supervisor::Meter;
use crate::task::Task;

impl Plan<'_> {
    /// Takes back the verdict `held` from the claims that apply to no run. For a claim with
    /// instances, a run for one instance suffices.
    pub(super) fn decide_applications(&mut self, meter: &mut dyn Meter) -> Outcome {
        let mut open: BTreeMap<Claim, Vec<Application>> = BTreeMap::new();
        let mut witnessed = BTreeSet::new();
        for judgement in &self.findings.claims {
            let origin = self.instances.origin(judgement.claim);
            match (&judgement.status, self.applications.remove(&judgement.claim)) {
                (Status::Held(_), Some(question)) => open.entry(origin).or_default().push(question),
                (Status::Held(_), None) => witnessed.extend([origin]),
                _ => {}
            }
        }
        let task = self.instantiated.as_ref().unwrap_or(&self.whole);
        for (_, instances) in open.iter().filter(|(origin, _)| !witnessed.contains(*origin)) {
            let mut without = causal::without_application(task, instances, meter)?;
            let undecided = without.iter().filter(|(_, obstacle)| obstacle.is_some());
            let undecided: Vec<Claim> = undecided.map(|(claim, _)| *claim).collect();
            if !undecided.is_empty() {
                match any_applies(task, &undecided, meter)? {
                    Some(true) => continue,
                    Some(false) => without.iter_mut().for_each(|(_, obstacle)| *obstacle = None),
                    None => {}
                }
            }
            for (claim, obstacle) in without {
                let status = self.findings.status(claim);
                *status = match obstacle {
                    Some(reason) => Status::NotEvaluated(reason.to_string()),
                    None => Status::Vacuous(status.samples().expect("it has held").clone()),
                };
            }
        }
        Ok(())
    }
}

/// Whether one of some claims applies to a run, if reduced searches can tell.
fn any_applies(task: &Task<'_>, claims: &[Claim], meter: &mut dyn Meter) -> Outcome<Option<bool>> {
    let mut deployment = task.deployment.clone();
    let hir = &mut deployment.analysis.hir;
    let goals: Vec<Claim> = claims.iter().map(|it| evc_claims::never_applying(hir, *it)).collect();
    let mut task = task.with_instances(deployment)?;
    task.bounds.faults = Faults::Allowed;
    task.bounds.runs = 0;
    task.recordings = Arc::default();
    task.suspicion = None;
    let mut plan = Plan::new(task, None, &goals)?;
    plan.decides_vacuity = false;
    plan.take_rounds(meter)?;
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
