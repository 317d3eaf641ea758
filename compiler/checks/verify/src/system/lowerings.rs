//! A cache of one specification, lowered with different observations.
//!
//! Lowering a large specification takes longer than many searches, and the Byzantine nodes and
//! several rounds often observe the same classes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use evc_base::Diagnostic;
use evc_claims::Observed;
use evc_ir::System;
use evc_lower::observe::Observation;
use evc_spec::Analysis;

/// A lowered specification, or why it cannot be lowered.
type Lowering = Result<Arc<System>, Vec<Diagnostic>>;

/// The lowered specifications so far, keyed by their observed classes.
#[derive(Default)]
pub(crate) struct Lowerings(Mutex<BTreeMap<Vec<Observed>, Lowering>>);

impl Lowerings {
    /// Returns `analysis` lowered with observations of the classes `observed`, from the cache if
    /// possible. `analysis` must be the same in every call.
    pub(crate) fn get_or_lower(&self, analysis: &Analysis, observed: &[Observed]) -> Lowering {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known
            .entry(observed.to_vec())
            .or_insert_with(|| lower_with_observations(analysis, observed))
            .clone()
    }
}

/// Lowers a specification with observations of some classes.
pub(crate) fn lower_with_observations(analysis: &Analysis, observed: &[Observed]) -> Lowering {
    let observations: Vec<_> = observed.iter().map(to_observation).collect();
    evc_spec::lower_observed(analysis, &observations).map(Arc::new)
}

/// Converts a class that a claim observes into the form that lowering takes.
fn to_observation(observed: &Observed) -> Observation<'_> {
    Observation { class: &observed.class, before: observed.before, selection: &observed.selection }
}
