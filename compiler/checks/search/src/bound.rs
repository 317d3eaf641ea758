//! A bound on the states of a system.
//!
//! A state outside the bound is *cut*. A search visits and checks it, but does not expand it. A run
//! that reaches a cut state has not ended, so it violates no liveness property.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use evc_runtime::Process;

use crate::observer::StateJudge;

/// Creates a `StateJudge` that accepts exactly the states inside a bound.
pub type NewJudge<P> = dyn Fn() -> Box<dyn StateJudge<P>> + Send + Sync;

/// A state constraint: a search expands only the states inside the bound.
#[derive(Clone)]
pub struct Bound<P: Process> {
    /// Creates the judge for one search.
    pub judge: Arc<NewJudge<P>>,
    /// The counter in which each search records how many states were outside the bound.
    pub cut_states: CutStates,
}

/// The maximum number of states that any one search found outside the bound. Clones share the
/// counter.
#[derive(Clone, Default)]
pub struct CutStates(Arc<AtomicU64>);

impl CutStates {
    /// Returns the maximum number of cut states that any search has recorded.
    pub fn count(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    /// Records that a search has cut `count` states, if that exceeds the maximum so far.
    pub fn record_count(&self, count: u64) {
        self.0.fetch_max(count, Ordering::Relaxed);
    }
}
