//! The portfolio: a breadth-first search that has become large takes turns with mixed runs.
//!
//! The turns come after fixed amounts of [work](evc_search::Progress::work), which is measured in
//! states, and have fixed numbers of steps. So the result depends neither on the speed of the
//! machine nor on its threads. A step takes as long as several states.

use std::ops::ControlFlow;

use evc_reference::Claim;
use evc_search::{Coverage, Progress};

use super::series::Series;
use crate::error::{Outcome, VerifyError};
use crate::plan::findings::Findings;
use crate::scope::mixing::Share;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;

/// The number of states for each step of mixed runs, while the search may end.
const STATES_FOR_STEP: u64 = 16;

/// The same while most states are waiting. Each level then doubles the states, so the search is far
/// from its end, unless it has a limit of states.
const EARLY_STATES_FOR_STEP: u64 = 4;

/// The number of steps for each state, if something grows in long runs. The search then probably
/// never ends, so its only possible verdict is a violation.
const STEPS_FOR_STATE: u64 = 8;

/// The most steps that such a search gets without a time limit. After them, it fills the memory at
/// its full speed, and ends.
const STEPS_MAX: u64 = 20_000_000;

/// The work before the first turn, and the steps for each state, if a search cannot be complete. It
/// then only serves to find shallow violations, and with liars each of its states costs many steps.
const INCOMPLETE_FIRST_TURN: u64 = 10_000;
const INCOMPLETE_STEPS_FOR_STATE: u64 = 32;

/// The most work that counts for one state. A system with few states and a costly claim gains
/// nothing from runs, on which that claim is as costly.
const WORK_FOR_STATE_MAX: u64 = 256;

/// The factor by which the work of the search may still grow after mixed runs have found a
/// violation. It may still find a shortest one.
const GRACE_FACTOR: u64 = 2;

/// The mixed runs that accompany the searches of a verification.
pub(crate) struct Portfolio {
    claims: Vec<Claim>,
    series: Option<Series>,
    /// The work after which the next turn comes.
    next_turn: u64,
    /// The number of steps for each state, if it is known that the search cannot be complete.
    steps_for_state: Option<u64>,
    /// The progress of the search at the last turn.
    progress: Progress,
    /// The error that has ended the runs.
    error: Option<VerifyError>,
}

impl Portfolio {
    /// The portfolio whose first turn comes after some work.
    pub(crate) fn new(claims: &[Claim], next_turn: u64) -> Self {
        Self {
            claims: claims.to_vec(),
            series: None,
            next_turn,
            steps_for_state: None,
            progress: Progress::default(),
            error: None,
        }
    }

    /// The portfolio for a search that cannot be complete. The runs get nearly all the time.
    pub(crate) fn for_incomplete_search(claims: &[Claim]) -> Self {
        let steps_for_state = Some(INCOMPLETE_STEPS_FOR_STATE);
        Self { steps_for_state, ..Self::new(claims, INCOMPLETE_FIRST_TURN) }
    }

    /// Whether mixed runs accompany the searches of a task.
    pub(crate) fn accompanies(task: &Task<'_>) -> bool {
        let bounds = &task.bounds;
        bounds.mixing.share == Share::Part && bounds.route.is_none() && bounds.depth_max.is_none()
    }

    /// Whether the runs have a result that makes further rounds pointless.
    pub(crate) fn is_decisive(&self) -> bool {
        self.error.is_some() || self.series.as_ref().is_some_and(Series::has_found)
    }

    /// Takes the turns that are due by now, and says whether the search goes on.
    pub(crate) fn turn(
        &mut self,
        task: &Task<'_>,
        progress: &Progress,
        grows: bool,
        meter: &mut dyn Meter,
    ) -> ControlFlow<()> {
        let work = progress.work().min(progress.states * WORK_FOR_STATE_MAX);
        while work >= self.next_turn {
            if self.is_decisive() {
                return ControlFlow::Break(());
            }
            self.progress = *progress;
            let is_unlimited = task.bounds.states_max.is_none();
            let is_early = is_unlimited && progress.waiting > progress.states / 2;
            let mut steps =
                self.next_turn / if is_early { EARLY_STATES_FOR_STEP } else { STATES_FOR_STEP };
            if let Some(rate) = self.steps_for_state.or(grows.then_some(STEPS_FOR_STATE))
                && is_unlimited
            {
                let most = if task.supervisor.has_deadline() { u64::MAX } else { STEPS_MAX };
                steps += (self.next_turn * rate).min(most);
            }
            self.error = self.go_on(task, steps, meter).err();
            self.next_turn = if self.is_decisive() {
                self.next_turn * GRACE_FACTOR
            } else {
                self.next_turn + self.next_turn / 4
            };
        }
        ControlFlow::Continue(())
    }

    /// Spends the rest of the time on runs.
    pub(crate) fn use_up(&mut self, task: &Task<'_>, meter: &mut dyn Meter) -> Outcome {
        self.go_on(task, u64::MAX, meter)
    }

    /// Adds the results of the runs to those of the searches.
    pub(crate) fn report(&mut self, findings: &mut Findings) -> Outcome {
        // The runs may have made the repetition of a round pointless, so that none has a coverage.
        if self.is_decisive() && findings.coverage.states == 0 {
            let Progress { states, transitions, depth, waiting: unexplored, .. } = self.progress;
            findings.coverage =
                Coverage { states, transitions, depth, unexplored, ..Coverage::default() };
        }
        self.series.take().into_iter().for_each(|series| series.report(findings));
        self.error.take().map_or(Ok(()), Err)
    }

    fn go_on(&mut self, task: &Task<'_>, steps: u64, meter: &mut dyn Meter) -> Outcome {
        let series = match &mut self.series {
            Some(series) => series,
            None => self.series.insert(Series::new(task, &self.claims)?),
        };
        series.go_on(task, steps, meter)
    }
}
