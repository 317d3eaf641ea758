//! Finds the assumptions of a proof that a run or a configuration breaks.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_prove::{Assumption, FAIR_DELIVERY, NO_FAULTS};
use evc_reference::Run;
use evc_runtime::Value;
use evc_runtime::trace::{Summary, Trace};

use crate::proof::{first_internal_output, truth};

/// How a run relates to the assumptions of the proof.
pub enum Breach {
    /// It breaks these assumptions, so the proof is not about it.
    Certain(Vec<Assumption>),
    /// It meets all assumptions but these, which cannot be evaluated on a run.
    Possible(Vec<Assumption>),
    /// It meets all assumptions.
    Absent,
}

/// Checks each assumption on a run of a deployment. The propositions belong to `with_proof`.
/// Without a trace, the run has no events, so only the configuration can break an assumption.
pub fn breach(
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
            Assumption::Declared { name, .. } if name == FAIR_DELIVERY => {
                // If the text itself cannot fault, then a function of the configuration has.
                let has_own_fault = has_fault && !assumes_no_faults(assumed);
                Some(trace.is_none_or(delivers_fairly) && !has_own_fault)
            }
            Assumption::Declared { name, .. } if name == NO_FAULTS => Some(!has_fault),
            Assumption::Constraint { proposition, .. }
            | Assumption::Declared { proposition, .. } => {
                truth(proposition, with_proof, files, deployment, &run)
            }
            // A configuration has no other decider than equality.
            Assumption::Decider(_) => Some(true),
            Assumption::InternalToNodes => {
                Some(trace.and_then(|trace| first_internal_output(deployment, trace)).is_none())
            }
            Assumption::DistinctLocations => Some(!deployment.values.iter().any(repeats_location)),
            Assumption::DistinctValues => Some(!deployment.values.iter().any(repeats_value)),
            Assumption::OneProcess => Some(deployment.config.internal().count() == 1),
            // The search leaves such messages out, and the definition has confirmed the run.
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

/// Whether one of some assumptions is that no step faults.
pub fn assumes_no_faults(assumed: &[Assumption]) -> bool {
    assumed.iter().any(|it| matches!(it, Assumption::Declared { name, .. } if name == NO_FAULTS))
}

/// Whether a complete run has no loss and no crash.
fn delivers_fairly(trace: &Trace) -> bool {
    let Summary { lost, crashed, .. } = trace.summary();
    lost == 0 && crashed == 0
}

fn repeats_location(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    let mut seen = BTreeSet::new();
    elements.iter().any(|element| matches!(element, Value::Loc(loc) if !seen.insert(*loc)))
}

/// Whether a value is a list or bag that has some element twice.
fn repeats_value(value: &Value) -> bool {
    let (Value::List(elements) | Value::Bag(elements)) = value else { return false };
    BTreeSet::from_iter(elements.iter()).len() < elements.len()
}
