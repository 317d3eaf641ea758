//! Receives the progress of searches, and may end them.
//!
//! A search has no clock and does not know how much memory the computer has, so its caller decides
//! when it has to end.

use std::ops::ControlFlow;

use evc_search::{Coverage, Limit, Progress};

use crate::scope::mixing::RunCounts;
use crate::scope::round::Round;

/// Supervises all searches for a verdict.
pub trait Supervisor: Sync {
    /// Starts supervising the searches, and returns the meter that receives their progress.
    fn begin(&self) -> Box<dyn Meter + '_>;

    /// Whether there is no time left for anything optional.
    fn is_over(&self) -> bool;

    /// Whether the searches end at a time limit.
    fn has_deadline(&self) -> bool {
        false
    }

    /// Receives a description of the claim that a run seems to violate, before the run is judged,
    /// and `None` if the run is refuted. Searches may go on after a counterexample, so a supervisor
    /// that ends them by force has to report this claim.
    fn suspect(&self, what: Option<String>);

    /// Stops the clock, while a program is built or a result is shown.
    fn pause(&self) {}

    /// Restarts the clock if it is paused.
    fn resume(&self) {}
}

/// Supervises one search after the other.
pub trait Meter {
    /// Receives a round before it begins.
    fn round(&mut self, round: &Round);

    /// Receives the progress of the search, and decides whether it continues.
    fn watch(&mut self, progress: &Progress) -> ControlFlow<()>;

    /// Receives the progress of a local analysis: its number of local transitions.
    fn analysis(&mut self, _steps: u64) {}

    /// Receives the progress of mixed runs.
    fn runs(&mut self, _counts: &RunCounts) {}

    /// Receives notice that a mixed run seems to stall. The search continues.
    fn stalls(&mut self) {}

    /// Returns whether optional analyses, which only shorten the search, may continue.
    fn poll(&mut self) -> ControlFlow<()>;

    /// Replaces the limit that ended a search by the actual reason, such as the time.
    fn reason(&self, limit: Limit) -> Limit;

    /// Receives the coverage of the last round for a question.
    fn end(&mut self, coverage: &Coverage);

    /// Returns whether the search has run long enough that a person has been watching its progress.
    fn is_slow(&self) -> bool;

    /// Whether there is time for the report on growth, although the search may have reached a
    /// limit.
    fn may_linger(&mut self) -> bool;

    /// Receives a sentence of the report on growth, while the search continues.
    fn grows(&mut self, sentence: &str);
}

/// Returns the limit that ends a search without reductions, if any: either `states_max` is
/// exceeded, or `meter` decides to stop. The meter is consulted only if a report `is_due`.
pub(crate) fn check_search_limit(
    progress: &Progress,
    states_max: u64,
    is_due: bool,
    meter: &mut dyn Meter,
) -> Option<Limit> {
    if progress.states > states_max {
        return Some(Limit::States(states_max));
    }
    (is_due && meter.watch(progress).is_break()).then(|| meter.reason(Limit::Stopped))
}
