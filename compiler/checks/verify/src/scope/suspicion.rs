//! The claim that a run seems to violate, for a supervisor that may end the work by force.
//!
//! Searches go on after a counterexample, to find a shorter one. The supervisor knows its claim
//! during that time, so that the last words of the command name it.

use std::sync::{Mutex, PoisonError};

use crate::scope::supervisor::Supervisor;

/// The description of the first claim for which there is a counterexample.
#[derive(Default)]
pub(crate) struct Suspicion(Mutex<Option<String>>);

impl Suspicion {
    /// Reports a claim from now on, unless another one was kept before.
    pub(crate) fn keep(&self, supervisor: &dyn Supervisor, claim: String) {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        supervisor.suspect(Some(kept.get_or_insert(claim).clone()));
    }

    /// Reports the claim of the run that is being judged, if there is one and no claim is kept.
    pub(crate) fn judge(&self, supervisor: &dyn Supervisor, claim: Option<String>) {
        let kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        supervisor.suspect(kept.clone().or(claim));
    }
}
