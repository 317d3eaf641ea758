//! Further attempts at the local analysis, with limits that grow with the search.
//!
//! The first analysis gives up early, because most searches are cheaper than a large analysis. A
//! search that grows makes a larger one worthwhile. If an attempt fails, the search goes on. If one
//! succeeds, the search begins again with the reductions that the analysis gives.

use std::ops::ControlFlow;

use evc_search::Progress;

use crate::analysis::exploration::{Effort, Exploration, step_cost};
use crate::analysis::local::Local;
use crate::monitor::ClaimMonitor;
use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Meter;
use crate::system::task::Observable;

/// The factor by which the limit of local transitions grows with each attempt.
const STEPS_GROWTH: u64 = 4;

/// The factor by which the number of states grows between attempts. It is greater than
/// [`STEPS_GROWTH`], so the attempts take less and less of the time.
const STATES_GROWTH: u64 = 7;

/// The attempts during the rounds for one question.
pub(crate) struct Reanalysis {
    /// A monitor that has observed nothing.
    monitor: ClaimMonitor,
    /// The limit of local transitions in the last attempt.
    steps: u64,
    /// The number of visited states at which the next attempt is made, if steps are cheap.
    states: u64,
    /// The analysis, once an attempt has succeeded.
    local: Option<Local>,
}

impl Reanalysis {
    /// The attempts after the first analysis has given up, with a monitor that has observed
    /// nothing. There are none if the user has set the limit.
    pub(crate) fn new(bounds: &Bounds, monitor: &ClaimMonitor) -> Option<Self> {
        // An analysis gives liars other values. A partial order can move a violation beyond a limit
        // of depth.
        let keeps_verdicts = bounds.lies.is_none() && bounds.depth_max.is_none();
        (bounds.local_max.is_none() && Local::is_wanted(bounds) && keeps_verdicts).then(|| Self {
            monitor: monitor.clone(),
            steps: bounds.thresholds.local_steps,
            states: bounds.thresholds.reanalysis_states,
            local: None,
        })
    }

    /// Makes an attempt if one is due. Ends the search if a new one would be shorter.
    pub(crate) fn watch(
        &mut self,
        bounds: &Bounds,
        observable: &Observable,
        progress: &Progress,
        meter: &mut dyn Meter,
    ) -> ControlFlow<()> {
        let affordable = self.states.saturating_mul(step_cost(observable));
        // A search that would reach its limit of states has nothing to lose.
        let due =
            affordable.min(bounds.states_max.map_or(u64::MAX, |max| self.states.max(max / 2)));
        if progress.states < due || self.local.is_some() {
            return ControlFlow::Continue(());
        }
        self.steps = self.steps.saturating_mul(STEPS_GROWTH);
        self.states = self.states.saturating_mul(STATES_GROWTH);
        let bytes = bounds.memory_max_bytes.saturating_sub(progress.memory_bytes);
        let effort = Effort::new(self.steps, bytes);
        let mut exploration = Exploration::new(bounds, observable, effort, meter);
        self.local = Local::retry(bounds, &mut exploration, &mut self.monitor);
        if self.is_useful(bounds) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }

    /// Whether an attempt has succeeded, and shortens the search. With crashes, only a proof does.
    pub(crate) fn is_useful(&self, bounds: &Bounds) -> bool {
        self.local.is_some() && (bounds.network.crash == 0 || self.monitor.is_proved)
    }

    /// The monitor for the new search, and the analysis if an attempt has succeeded.
    pub(crate) fn into_parts(self) -> (ClaimMonitor, Option<Local>) {
        (self.monitor, self.local)
    }
}
