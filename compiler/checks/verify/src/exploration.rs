//! The first phase of a local analysis: the steps of each process alone, within a budget.
//!
//! Many explorations give up, and judging claims costs far more than the steps: each new value is
//! tried on every residual. So an observer sees the steps only after the exploration has ended.

use std::ops::ControlFlow;

use evc_interp::Message;
use evc_runtime::{Loc, Send};
use evc_search::{GivenUp, LabelId, LocalReachability, Monitor, Observer};

use crate::bounds::Bounds;
use crate::observations::Observations;
use crate::process::DifferentialProcess;
use crate::supervisor::Meter;
use crate::task::Observable;

/// The minimum budget of an analysis, in steps between residuals.
const WORK_MIN: u64 = 200_000;

/// The limits of an analysis.
#[derive(Clone, Copy)]
pub(crate) struct Effort {
    /// The number of process steps.
    pub(crate) steps: u64,
    /// The number of steps between residuals for each claim.
    pub(crate) work: u64,
    pub(crate) bytes: u64,
    /// Whether an analysis with lower limits has given up, so that this one probably does, too.
    pub(crate) is_retry: bool,
}

impl Effort {
    /// The limits of a first analysis, for a number of process steps and of bytes.
    pub(crate) fn new(steps: u64, bytes: u64) -> Self {
        Self { steps, work: steps.max(WORK_MIN), bytes, is_retry: false }
    }
}

/// Says whether an analysis that only shortens a search may continue, given its memory.
pub(crate) fn within(
    bounds: &Bounds,
    bytes_max: u64,
    meter: &mut dyn Meter,
) -> impl FnMut(u64) -> ControlFlow<()> {
    let bytes_max = bytes_max.min(bounds.memory_max_bytes / 4);
    move |bytes| if bytes > bytes_max { ControlFlow::Break(()) } else { meter.poll() }
}

type Explored = Result<LocalReachability<DifferentialProcess>, GivenUp>;

/// The two explorations of an analysis: the exact one, and that for any network.
pub(crate) struct Exploration<'a> {
    bounds: &'a Bounds,
    observable: &'a Observable,
    effort: Effort,
    meter: &'a mut dyn Meter,
    /// The exact exploration, if it was made before an observer has asked for it.
    exact: Option<Explored>,
}

impl<'a> Exploration<'a> {
    pub(crate) fn new(
        bounds: &'a Bounds,
        observable: &'a Observable,
        effort: Effort,
        meter: &'a mut dyn Meter,
    ) -> Self {
        Self { bounds, observable, effort, meter, exact: None }
    }

    /// Whether one of the explorations may end within the limit of steps. The exact one has fewer
    /// steps, so it answers for both.
    pub(crate) fn may_succeed(&mut self) -> bool {
        let exact = self.explore(true);
        !matches!(self.exact.insert(exact), Err(GivenUp { steps }) if *steps == self.effort.steps)
    }

    /// An exploration with the labels of an observer, if it stays within the limits.
    pub(crate) fn observed(
        &mut self,
        is_exact: bool,
        observer: &mut dyn Observer<DifferentialProcess>,
    ) -> Option<LocalReachability<DifferentialProcess>> {
        let known = self.exact.take_if(|_| is_exact);
        let reachability = known.unwrap_or_else(|| self.explore(is_exact)).ok()?;
        let steps = reachability.steps();
        reachability.relabelled(observer, &mut |_| {
            self.meter.analysis(steps);
            self.meter.poll()
        })
    }

    fn explore(&mut self, is_exact: bool) -> Explored {
        let Observable { system, observations, step_log, .. } = self.observable;
        let mut blind = Blind { observations, rules: Monitor::default() };
        let Effort { steps: steps_max, bytes: bytes_max, .. } = self.effort;
        let threads = self.bounds.threads;
        let mut steps = 0;
        let mut goes_on = |bytes| {
            steps += 1;
            self.meter.analysis(steps);
            within(self.bounds, bytes_max, self.meter)(bytes)
        };
        step_log.attempt(|| {
            LocalReachability::explore(
                system,
                &mut blind,
                steps_max,
                is_exact,
                threads,
                &mut goes_on,
            )
        })
    }
}

/// An observer that only keeps observations out of the network.
struct Blind<'a> {
    observations: &'a Observations,
    rules: Monitor,
}

impl Observer<DifferentialProcess> for Blind<'_> {
    fn see(&mut self, _: Loc, _: &Message, sends: &mut Vec<Send<Message>>) -> Vec<LabelId> {
        self.observations.discard(sends);
        Vec::new()
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}
