//! A bound on the states of a system.
//!
//! A state outside the bound is *cut*. A search visits and checks it, but gives it no successors.
//! A run that comes to a cut state has not ended, so it violates no liveness property.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use evc_runtime::Process;

use crate::observer::StateJudge;

/// Creates a judge whose legitimate states are those inside a bound.
pub type NewJudge<P> = dyn Fn() -> Box<dyn StateJudge<P>> + Send + Sync;

/// The states whose successors a search visits.
#[derive(Clone)]
pub struct Bound<P: Process> {
    /// Creates the judge for one search.
    pub judge: Arc<NewJudge<P>>,
    /// The count that each search raises.
    pub cut_states: CutStates,
}

/// The greatest number of states that one search has cut. Its clones share that number.
#[derive(Clone, Default)]
pub struct CutStates(Arc<AtomicU64>);

impl CutStates {
    /// Returns the number.
    pub fn count(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    /// Records that a search has cut so many states.
    pub fn raise(&self, count: u64) {
        self.0.fetch_max(count, Ordering::Relaxed);
    }
}
