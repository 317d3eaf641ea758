//! The claim that a run seems to violate, for a supervisor that may end the work by force.
//!
//! Searches continue after a counterexample, to find a shorter one. The supervisor knows the
//! violated claim during that time, so that the final output of the command can name it.

use std::sync::{Mutex, PoisonError};

use crate::scope::supervisor::Supervisor;

/// The description of the first claim for which there is a counterexample.
#[derive(Default)]
pub(crate) struct Suspicion(Mutex<Option<String>>);

impl Suspicion {
    /// Reports `claim` to `supervisor` as violated from now on, unless another claim was recorded
    /// before.
    pub(crate) fn record_violated_claim(&self, supervisor: &dyn Supervisor, claim: String) {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        supervisor.suspect(Some(kept.get_or_insert(claim).clone()));
    }

    /// Tells `supervisor` which `claim` is being judged, or `None` afterwards. A claim that is
    /// already recorded as violated is reported instead.
    pub(crate) fn report_judged_claim(&self, supervisor: &dyn Supervisor, claim: Option<String>) {
        let kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        supervisor.suspect(kept.clone().or(claim));
    }
}
