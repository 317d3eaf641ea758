//! Receives the progress of searches, and may end them.
//!
//! A search has no clock and does not know how much memory the computer has, so its caller decides
//! when it has to end.

use std::ops::ControlFlow;

use evc_search::{Coverage, Limit, Progress};

use crate::plan::round::Round;
use crate::scope::mixing::RunCounts;

/// Supervises all searches for a verdict.
pub trait Supervisor: Sync {
    /// Begins the supervision of the searches.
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

    /// Continues the clock, unless it runs.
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

    /// Receives the news that a mixed run seems to stall. The search goes on.
    fn stalls(&mut self) {}

    /// Whether analyses that only shorten the search may continue.
    fn poll(&mut self) -> ControlFlow<()>;

    /// Replaces the limit that ended a search by the actual reason, such as the time.
    fn reason(&self, limit: Limit) -> Limit;

    /// Receives the coverage of the last round for a question.
    fn end(&mut self, coverage: &Coverage);

    /// Whether a person has been watching the progress for some time.
    fn is_slow(&self) -> bool;

    /// Whether there is time for the report on growth, although the search may have reached a
    /// limit.
    fn may_linger(&mut self) -> bool;

    /// Receives a sentence of the report on growth, while the search continues.
    fn grows(&mut self, sentence: &str);
}

/// The limit that ends a search without reductions: that of its states, or the decision of the
/// meter, which is asked only if a report `is_due`.
pub(crate) fn limit(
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
