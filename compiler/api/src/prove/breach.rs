//! Finds the assumptions of a proof that a run or a configuration breaks.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_reference::Run;
use evc_runtime::Value;
use evc_runtime::trace::{Summary, Trace};
use evc_solver::Assumption;

use crate::proof::{evaluate_on_run, first_internal_output};

/// How a run relates to the assumptions of the proof.
pub enum Breach {
    /// The run breaks these assumptions, so the proof does not cover it.
    Certain(Vec<Assumption>),
    /// The run meets all assumptions except possibly these, which cannot be evaluated on a run.
    Possible(Vec<Assumption>),
    /// The run meets all assumptions.
    Absent,
}

/// Checks which of the assumptions `assumed` the run `trace` of `deployment` breaks. Their
/// propositions belong to the analysis `with_proof`. Without a trace, the run is empty, so only the
/// configuration can break an assumption.
pub fn find_broken_assumptions(
    assumed: &[Assumption],
    with_proof: &Analysis,
    files: &dyn Files,
    deployment: &Deployment,
    trace: Option<&Trace>,
) -> Breach {
    let run = trace.map_or_else(Run::default, |it| Run::of(it).expect("evc has made the trace"));
    let mut broken = Vec::new();
    let mut unknown = Vec::new();
    let has_fault = trace.is_some_and(|trace| trace.summary().faults > 0);
    for assumption in assumed {
        let is_met = match assumption {
            Assumption::FairDelivery => {
                // Unless the proof assumes that no step fails, the specification itself cannot fail
                // at run time. An error then comes from a function in the configuration.
                let has_own_fault = has_fault && !assumes_no_faults(assumed);
                Some(trace.is_none_or(delivers_fairly) && !has_own_fault)
            }
            Assumption::NoFaults => Some(!has_fault),
            Assumption::Constraint { proposition, .. }
            | Assumption::Declared { proposition, .. } => {
                evaluate_on_run(proposition, with_proof, files, deployment, &run)
            }
            // Equality is the only decider that a configuration can supply.
            Assumption::Decider(_) => Some(true),
            Assumption::InternalToNodes => {
                Some(trace.and_then(|trace| first_internal_output(deployment, trace)).is_none())
            }
            Assumption::DistinctLocations => {
                Some(!deployment.values.iter().any(has_duplicate_location))
            }
            Assumption::DistinctValues => Some(!deployment.values.iter().any(has_duplicate_value)),
            Assumption::OneProcess => Some(deployment.config.internal().count() == 1),
            // The search omits internal messages from outside, and the reference interpreter has
            // confirmed the run.
            Assumption::Internal(_) | Assumption::CompiledAsDefined => Some(true),
        };
        match is_met {
            Some(true) => {}
            Some(false) => broken.push(assumption.clone()),
            None => unknown.push(assumption.clone()),
        }
    }
    match (broken.is_empty(), unknown.is_empty()) {
        (false, _) => Breach::Certain(broken),
        (true, false) => Breach::Possible(unknown),
        (true, true) => Breach::Absent,
    }
}

/// Returns whether `assumed` includes the assumption that no step fails at run time.
pub fn assumes_no_faults(assumed: &[Assumption]) -> bool {
    assumed.iter().any(|it| matches!(it, Assumption::NoFaults))
}

/// Whether a complete run has no loss and no crash.
fn delivers_fairly(trace: &Trace) -> bool {
    let Summary { lost, crashed, .. } = trace.summary();
    lost == 0 && crashed == 0
}

/// Returns whether `value` is a list or bag that contains some location twice.
fn has_duplicate_location(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    let mut seen = BTreeSet::new();
    elements.iter().any(|element| matches!(element, Value::Loc(loc) if !seen.insert(*loc)))
}

/// Whether a value is a list or bag that has some element twice.
fn has_duplicate_value(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    BTreeSet::from_iter(elements.iter()).len() < elements.len()
}
