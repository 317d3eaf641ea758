//! The attempts at the local analysis, with limits that grow with the search.
//!
//! The first attempt gives up early, because most searches are cheaper than a large analysis. If a
//! later attempt fails, the search goes on. If one succeeds, the search begins again with the
//! reductions that the analysis gives.

use evc_search::{Options, Progress, Reduction, Verdict};

use crate::analysis::exploration::{BYTES_MAX, Effort};
use crate::budget::{ANALYSIS_OF_REFINEMENT, BRANCHES_FOR_STATE, GROWTH, LAST_ANALYSIS};
use crate::plan::round::{Question, Round};
use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Meter;
use crate::system::task::Observable;

/// Visiting this many states is faster than analysing the processes.
const FEW_STATES: u64 = 500;

/// The limits if the system has at most [`FEW_STATES`] states.
const SMALL: Effort = Effort { steps: 500, work: 10_000, bytes: 4 << 20 };

/// The limits of the attempt before a search.
pub(super) fn first(bounds: &Bounds, observable: &Observable, meter: &mut dyn Meter) -> Effort {
    let steps = bounds.thresholds.local_steps;
    match bounds.local_max {
        Some(steps) => Effort::new(steps, u64::MAX),
        None if has_few_states(bounds, observable, meter) => {
            Effort { steps: steps.min(SMALL.steps), ..SMALL }
        }
        None => Effort::new(steps, BYTES_MAX),
    }
}

/// Whether a system has at most [`FEW_STATES`] states.
fn has_few_states(bounds: &Bounds, observable: &Observable, meter: &mut dyn Meter) -> bool {
    let memory_max_bytes = BYTES_MAX.min(bounds.memory_max_bytes);
    let few = Options { states_max: Some(FEW_STATES), memory_max_bytes, ..Options::SAFE };
    let mut filter = observable.blind_observer();
    let mut on = |_: &Progress| meter.poll();
    let report = evc_search::watch(&observable.system, &mut filter, Reduction::NONE, &few, &mut on);
    report.is_ok_and(|report| report.verdict == Verdict::Verified)
}

/// An attempt after the first one.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    /// The limit of local transitions.
    pub(super) steps: u64,
    /// The work of a search at which the usual share pays for the attempt.
    due: u64,
    /// The work of a local transition.
    step_cost: u64,
    /// The greatest limit that gets the share of a refinement; 0 for other questions.
    refinement_steps: u64,
}

impl Attempt {
    /// The second attempt. There is none if the user has set the limit, or if there are liars: an
    /// analysis would give them other values.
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

    pub(super) fn is_due(self, progress: &Progress) -> bool {
        let early = ANALYSIS_OF_REFINEMENT.affording(self.steps.saturating_mul(self.step_cost));
        progress.work() >= self.due
            || self.steps <= self.refinement_steps && progress.work() >= early
    }

    /// The attempt of a search that has reached a limit after so many `states`, if it is larger
    /// than the one before this.
    pub(super) fn last(self, states: u64) -> Option<Self> {
        let steps = (LAST_ANALYSIS.of(states) / self.step_cost).max(self.refinement_steps);
        (steps > self.steps / GROWTH).then_some(Self { steps, ..self })
    }

    /// The least limit of states at which the last attempt gets so many local transitions.
    pub(super) fn states_for(self, steps: u64) -> u64 {
        if steps <= self.refinement_steps {
            0
        } else {
            LAST_ANALYSIS.affording(steps * self.step_cost)
        }
    }
}
