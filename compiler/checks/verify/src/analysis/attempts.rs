//! The attempts at the local analysis, with limits that grow with the search.
//!
//! The first attempt gives up early, because most searches are cheaper than a large analysis. If a
//! later attempt fails, the search goes on. If one succeeds, the search begins again with the
//! reductions that the analysis gives.

use evc_search::{Options, Progress, Reduction, Verdict};

use crate::analysis::exploration::{BYTES_MAX, Effort};
use crate::scope::bounds::Bounds;
use crate::scope::budget::{ANALYSIS_OF_REFINEMENT, BRANCHES_FOR_STATE, GROWTH, LAST_ANALYSIS};
use crate::scope::round::{Question, Round};
use crate::scope::supervisor::Meter;
use crate::system::task::Observable;

/// Visiting this many states is faster than analysing the processes.
const FEW_STATES: u64 = 500;

/// The limits if the system has at most [`FEW_STATES`] states.
const SMALL: Effort = Effort { steps: 500, work: 10_000, bytes: 4 << 20 };

/// Returns the limits for the first attempt at the local analysis, which is made before the search.
pub(super) fn first_attempt_limits(
    bounds: &Bounds,
    observable: &Observable,
    meter: &mut dyn Meter,
) -> Effort {
    let steps = bounds.thresholds.local_steps;
    match bounds.local_max {
        Some(steps) => Effort::new(steps, u64::MAX),
        None if has_few_states(bounds, observable, meter) => {
            Effort { steps: steps.min(SMALL.steps), ..SMALL }
        }
        None => Effort::new(steps, BYTES_MAX),
    }
}

/// Returns whether the system has at most [`FEW_STATES`] states, by running a short search.
fn has_few_states(bounds: &Bounds, observable: &Observable, meter: &mut dyn Meter) -> bool {
    let memory_max_bytes = BYTES_MAX.min(bounds.memory_max_bytes);
    let few = Options { states_max: Some(FEW_STATES), memory_max_bytes, ..Options::SAFE };
    let mut filter = observable.blind_observer();
    let mut on = |_: &Progress| meter.poll();
    let report = evc_search::explore_with_observer(
        &observable.system,
        &mut filter,
        Reduction::NONE,
        &few,
        &mut on,
    );
    report.is_ok_and(|report| report.verdict == Verdict::Verified)
}

/// An attempt after the first one.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The maximum number of local transitions that the attempt may explore.
    pub(super) steps: u64,
    /// The amount of search work after which the usual share of that work pays for this attempt.
    due: u64,
    /// The cost of one local transition, in units of work.
    step_cost: u64,
    /// For a refinement, the highest step limit for which the larger share `ANALYSIS_OF_REFINEMENT`
    /// applies. It is 0 in other rounds.
    refinement_steps: u64,
}

impl Attempt {
    /// Returns the second attempt. Returns `None` if the user has set the limit, or if there are
    /// Byzantine nodes, because an analysis would change the values that they can send.
    pub(super) fn second(bounds: &Bounds, round: &Round, observable: &Observable) -> Option<Self> {
        let step_cost = (observable.step_log.program_size / BRANCHES_FOR_STATE).max(1);
        let is_refinement = round.question == Question::Refinement;
        (bounds.local_max.is_none() && bounds.lies.is_none()).then(|| Self {
            steps: bounds.thresholds.local_steps.max(1).saturating_mul(GROWTH),
            due: bounds.thresholds.reanalysis_states.saturating_mul(step_cost),
            step_cost,
            refinement_steps: if is_refinement { bounds.thresholds.refinement_steps } else { 0 },
        })
    }

    /// The attempt after this one.
    pub(super) fn next(self) -> Self {
        let steps = self.steps.saturating_mul(GROWTH);
        Self { steps, due: self.due.saturating_mul(GROWTH), ..self }
    }

    /// Returns whether the search has done enough work to pay for this attempt.
    pub(super) fn is_due(self, progress: &Progress) -> bool {
        let early =
            ANALYSIS_OF_REFINEMENT.search_work_needed(self.steps.saturating_mul(self.step_cost));
        progress.work() >= self.due
            || self.steps <= self.refinement_steps && progress.work() >= early
    }

    /// Returns the final attempt for a search that has hit a limit after visiting `states` states.
    /// Returns `None` if it would be no larger than the previous attempt.
    pub(super) fn final_attempt(self, states: u64) -> Option<Self> {
        let steps =
            (LAST_ANALYSIS.allowance_for(states) / self.step_cost).max(self.refinement_steps);
        (steps > self.steps / GROWTH).then_some(Self { steps, ..self })
    }

    /// Returns the smallest state limit at which the final attempt may explore `steps` local
    /// transitions.
    pub(super) fn states_needed_for(self, steps: u64) -> u64 {
        if steps <= self.refinement_steps {
            0
        } else {
            LAST_ANALYSIS.search_work_needed(steps * self.step_cost)
        }
    }
}
