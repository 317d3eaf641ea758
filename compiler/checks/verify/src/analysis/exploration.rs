//! The first phase of a local analysis: the steps of each process alone, within a budget.
//!
//! Many explorations give up, and evaluating claims costs far more than taking the steps, because
//! each new value is tried on every residual. An observer therefore sees the steps only after the
//! exploration has ended.

use std::ops::ControlFlow;

use evc_search::{Blind, GivenUp, LocalReachability, Observer};

use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Meter;
use crate::system::process::DifferentialProcess;
use crate::system::task::Observable;

/// The usual memory limit of an analysis before a search.
pub(crate) const BYTES_MAX: u64 = 128 << 20;

/// The minimum budget of an analysis, in steps between residuals.
const WORK_MIN: u64 = 200_000;

/// The number of steps between two checks of the limits in a long exploration. Reading the clock
/// takes a large part of a cheap step.
const POLL_STEPS: u64 = 16;

/// The limits of an analysis.
#[derive(Clone, Copy)]
pub(crate) struct Effort {
    /// The number of process steps.
    pub(crate) steps: u64,
    /// The number of transitions between residuals that may be computed for each claim.
    pub(crate) work: u64,
    pub(crate) bytes: u64,
}

impl Effort {
    /// Creates limits of `steps` process steps and `bytes` of memory.
    pub(crate) fn new(steps: u64, bytes: u64) -> Self {
        Self { steps, work: steps.max(WORK_MIN), bytes }
    }
}

/// Returns a callback for an optional analysis. It takes the bytes in use, and stops the analysis
/// if they exceed `bytes_max` or a quarter of the search's memory limit, or if `meter` asks to
/// stop.
pub(crate) fn limit_checker(
    bounds: &Bounds,
    bytes_max: u64,
    meter: &mut dyn Meter,
) -> impl FnMut(u64) -> ControlFlow<()> {
    let bytes_max = bytes_max.min(bounds.memory_max_bytes / 4);
    move |bytes| if bytes > bytes_max { ControlFlow::Break(()) } else { meter.poll() }
}

type Explored = Result<LocalReachability<DifferentialProcess>, GivenUp>;

/// Which deliveries of messages an exploration considers for a process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Precision {
    /// Each message arrives any number of times.
    AnyNetwork,
    /// Initial messages, and messages from a node to itself, arrive only as often as they were
    /// sent.
    Exact,
}

/// The explorations of an analysis, one for each precision.
pub(crate) struct Exploration<'a> {
    bounds: &'a Bounds,
    observable: &'a Observable,
    pub(crate) effort: Effort,
    meter: &'a mut dyn Meter,
    /// The exact exploration, if it was made before an observer has asked for it.
    exact: Option<Explored>,
    /// The smallest step limit under which the explorations so far would succeed.
    pub(crate) steps_needed: u64,
}

impl<'a> Exploration<'a> {
    pub(crate) fn new(
        bounds: &'a Bounds,
        observable: &'a Observable,
        effort: Effort,
        meter: &'a mut dyn Meter,
    ) -> Self {
        Self { bounds, observable, effort, meter, exact: None, steps_needed: 0 }
    }

    /// Runs the exact exploration and returns `false` if it hits the step limit. The other
    /// exploration has at least as many steps, so it would hit the limit too.
    pub(crate) fn may_succeed(&mut self) -> bool {
        let exact = self.explore_unlabelled(Precision::Exact);
        !matches!(self.exact.insert(exact), Err(GivenUp { steps }) if *steps == self.effort.steps)
    }

    /// The precisions in the order in which they are worth trying.
    pub(crate) fn precisions(&self) -> [Precision; 2] {
        match self.exact {
            Some(_) => [Precision::Exact, Precision::AnyNetwork],
            None => [Precision::AnyNetwork, Precision::Exact],
        }
    }

    /// Explores with `precision` and labels the steps with `observer`. Returns `None` if a limit is
    /// hit.
    pub(crate) fn explore_and_label(
        &mut self,
        precision: Precision,
        observer: &mut dyn Observer<DifferentialProcess>,
    ) -> Option<LocalReachability<DifferentialProcess>> {
        let known = self.exact.take_if(|_| precision == Precision::Exact);
        let reachability = known.unwrap_or_else(|| self.explore_unlabelled(precision)).ok()?;
        let steps = reachability.step_count();
        self.steps_needed = self.steps_needed.max(reachability.steps_needed());
        reachability.relabelled(observer, &mut |_| {
            self.meter.analysis(steps);
            self.meter.poll()
        })
    }

    /// Explores the steps of each process in isolation, without labelling them.
    fn explore_unlabelled(&mut self, precision: Precision) -> Explored {
        let Observable { system, observations, step_log, .. } = self.observable;
        let mut blind = Blind::new(|_, _, sends| observations.discard_observations(sends));
        let Effort { steps: steps_max, bytes: bytes_max, .. } = self.effort;
        let threads = self.bounds.threads;
        let mut steps: u64 = 0;
        let mut goes_on = |bytes| {
            steps += 1;
            if steps > POLL_STEPS * POLL_STEPS && !steps.is_multiple_of(POLL_STEPS) {
                return ControlFlow::Continue(());
            }
            self.meter.analysis(steps);
            limit_checker(self.bounds, bytes_max, self.meter)(bytes)
        };
        step_log.with_rollback(|| {
            LocalReachability::explore(
                system,
                &mut blind,
                steps_max,
                precision == Precision::Exact,
                threads,
                &mut goes_on,
            )
        })
    }
}
