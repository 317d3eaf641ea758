//! A cache of one specification, lowered with different observations.
//!
//! Lowering a large specification takes longer than many searches, and the liars and several rounds
//! often observe the same classes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use evc_base::Diagnostic;
use evc_claims::Observed;
use evc_ir::System;
use evc_lower::observe::Observation;
use evc_spec::Analysis;

/// A lowered specification, or why it cannot be lowered.
type Lowering = Result<Arc<System>, Vec<Diagnostic>>;

/// The results so far, by their observations.
#[derive(Default)]
pub(crate) struct Lowerings(Mutex<BTreeMap<Vec<Observed>, Lowering>>);

impl Lowerings {
    /// The specification with observations of some classes. It must be the same in each call.
    pub(crate) fn get(&self, analysis: &Analysis, observed: &[Observed]) -> Lowering {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(observed.to_vec()).or_insert_with(|| lower(analysis, observed)).clone()
    }
}

/// Lowers a specification with observations of some classes.
pub(crate) fn lower(analysis: &Analysis, observed: &[Observed]) -> Lowering {
    let observations: Vec<_> = observed.iter().map(observation).collect();
    evc_spec::lower_observed(analysis, &observations).map(Arc::new)
}

/// The observation of a class on which a claim depends.
fn observation(observed: &Observed) -> Observation<'_> {
    Observation { class: &observed.class, before: observed.before, selection: &observed.selection }
}
