//! The attempts at the local analysis for a refinement.
//!
//! The first attempt is small. Each further one may cost as much as the search has cost so far, so
//! a search that does not need the analysis loses at most about half of its time.

use evc_search::{LocalReachability, Observer, Progress};

use crate::analysis::exploration::{Effort, Exploration, Precision, step_cost};
use crate::plan::round::Round;
use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Meter;
use crate::system::process::DifferentialProcess;
use crate::system::task::Observable;

/// The maximum number of local transitions in a trial, and their memory in bytes. A process that
/// grows with each message would otherwise take quadratic time.
const STEPS_OF_TRIAL: u64 = 4_000;
const BYTES_OF_TRIAL: u64 = 4 << 20;

/// The factor by which the limit of local transitions grows with each attempt.
const STEPS_GROWTH: u64 = 5;

/// The maximum memory of an attempt, in bytes.
const BYTES_MAX: u64 = 512 << 20;

/// The limits of the attempts for a round.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The limit of local transitions of this attempt, and of the last one.
    steps: u64,
    steps_max: u64,
    /// The limit of memory.
    bytes: u64,
    /// The exploration that is tried first.
    precision: Precision,
}

impl Attempt {
    /// The attempt before a search. It is the only one if the user has set the limit.
    pub(super) fn first(bounds: &Bounds, round: &Round) -> Self {
        let steps_max = bounds.local_max.unwrap_or(bounds.thresholds.refinement_steps);
        let steps_max = round.trial.map_or(steps_max, |_| steps_max.min(STEPS_OF_TRIAL));
        let steps = bounds.local_max.unwrap_or(bounds.thresholds.local_steps).min(steps_max);
        let bytes = round.trial.map_or(BYTES_MAX, |_| BYTES_OF_TRIAL);
        let bytes = bounds.local_max.map_or(bytes, |_| u64::MAX);
        Self { steps, steps_max, bytes, precision: Precision::AnyNetwork }
    }

    /// The attempt after this one has failed, if there is one.
    pub(super) fn next(self) -> Option<Self> {
        let steps = self.steps.max(1).saturating_mul(STEPS_GROWTH).min(self.steps_max);
        (steps > self.steps).then_some(Self { steps, precision: Precision::Exact, ..self })
    }

    /// The attempt with the highest limit, for a search that has no other way to end.
    pub(super) fn last(self) -> Self {
        Self { steps: self.steps_max, ..self }
    }

    /// Whether the search has cost as much as this attempt can.
    pub(super) fn is_due(self, observable: &Observable, progress: &Progress) -> bool {
        progress.work() >= self.steps.saturating_mul(step_cost(observable))
    }

    /// The local reachability with the labels of an observer, unless it takes too much effort.
    pub(super) fn make(
        self,
        bounds: &Bounds,
        observable: &Observable,
        observer: &mut dyn Observer<DifferentialProcess>,
        meter: &mut dyn Meter,
    ) -> Option<LocalReachability<DifferentialProcess>> {
        let effort = Effort::new(self.steps, self.bytes);
        let mut exploration = Exploration::new(bounds, observable, effort, meter);
        let other = match self.precision {
            Precision::AnyNetwork => Precision::Exact,
            Precision::Exact if exploration.may_succeed() => Precision::AnyNetwork,
            Precision::Exact => return None,
        };
        [self.precision, other].into_iter().find_map(|it| exploration.observed(it, observer))
    }
}
