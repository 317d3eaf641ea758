//! The portfolio: a breadth-first search that is no longer small takes turns with mixed runs.
//!
//! The turns come after fixed amounts of work, and get their share of the
//! [budget](crate::scope::budget). So the result depends neither on the speed of the machine nor on
//! its threads.

use std::ops::ControlFlow;

use evc_reference::Claim;
use evc_search::{Coverage, Progress};

use super::series::{Allowance, Series};
use crate::confirm::counterexample::End;
use crate::error::{Outcome, VerifyError};
use crate::scope::budget::{self, STATES_FOR_MIXED_STEP};
use crate::scope::mixing::Share;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;
use crate::verdicts::findings::Findings;

/// The maximum work that is counted for one state. A system with few states and a costly claim
/// gains nothing from mixed runs, where that claim is just as costly.
const WORK_FOR_STATE_MAX: u64 = 256;

/// The mixed runs that accompany the searches of a verification.
pub(crate) struct Portfolio {
    claims: Vec<Claim>,
    series: Option<Series>,
    /// The work of the earlier searches, including those that were abandoned.
    earlier_work: u64,
    /// The work that is counted for the current search.
    current_work: u64,
    /// The total work in the last progress report. A report with less work comes from a new search.
    reported_work: u64,
    /// The work of all searches after which the next turn comes.
    next_turn: u64,
    /// Whether the runs have had a turn beside a large search.
    is_large: bool,
    /// Whether Byzantine nodes send only a sample of their possible messages.
    is_sampled: bool,
    /// The progress of the search at the last turn.
    progress: Progress,
    /// The progress with the most states so far, of any search.
    widest: Progress,
    /// The error that has ended the runs.
    error: Option<VerifyError>,
}

impl Portfolio {
    pub(crate) fn new(claims: &[Claim], is_sampled: bool) -> Self {
        Self {
            claims: claims.to_vec(),
            series: None,
            earlier_work: 0,
            current_work: 0,
            reported_work: 0,
            next_turn: if is_sampled { budget::LARGE_WITH_SAMPLE } else { budget::SMALL },
            is_large: false,
            is_sampled,
            progress: Progress::default(),
            widest: Progress::default(),
            error: None,
        }
    }

    /// Returns whether mixed runs alternate with the searches of `task`.
    pub(crate) fn is_enabled_for(task: &Task<'_>) -> bool {
        let bounds = &task.bounds;
        bounds.mixing.share == Share::Part && bounds.route.is_none() && bounds.depth_max.is_none()
    }

    /// Returns whether the runs have a result that makes further rounds pointless. A run that
    /// violates a liveness property remains long, so a search that is not yet large still looks for
    /// a shorter counterexample.
    pub(crate) fn is_decisive(&self) -> bool {
        let found = self.series.as_ref().and_then(Series::counterexample);
        self.error.is_some() || found.is_some_and(|found| found.end == End::Any || self.is_large)
    }

    /// Makes the mixed runs that are due at this `progress` of the search, and returns whether the
    /// search should continue.
    pub(crate) fn take_due_turns(
        &mut self,
        task: &Task<'_>,
        progress: &Progress,
        grows: bool,
        meter: &mut dyn Meter,
    ) -> ControlFlow<()> {
        let work = self.count_work(progress);
        if progress.states > self.widest.states {
            self.widest = *progress;
        }
        while work >= self.next_turn {
            if self.is_decisive() {
                return ControlFlow::Break(());
            }
            self.progress = *progress;
            self.is_large = self.is_sampled || self.next_turn >= budget::LARGE;
            let steps = if self.is_large { self.step_work_allowance(task, grows) } else { 0 };
            let allowance =
                Allowance { steps: steps / STATES_FOR_MIXED_STEP, work: self.work_allowance() };
            self.error = self.run_within(task, allowance, meter).err();
            self.next_turn = if self.is_decisive() {
                budget::SHORTEST_RUN.allowance_for(self.next_turn)
            } else if self.is_large {
                self.next_turn + self.next_turn / 4
            } else {
                budget::LARGE
            };
        }
        ControlFlow::Continue(())
    }

    /// Accounts for the work in `progress`, and returns the total work of all searches so far.
    fn count_work(&mut self, progress: &Progress) -> u64 {
        if progress.work() < self.reported_work {
            self.earlier_work += std::mem::take(&mut self.current_work);
        }
        self.reported_work = progress.work();
        let work = progress.work().min(progress.states * WORK_FOR_STATE_MAX);
        self.current_work = self.current_work.max(work);
        self.earlier_work + self.current_work
    }

    /// Returns the total work that the runs may have done after the next turn, counting all their
    /// costs.
    fn work_allowance(&self) -> u64 {
        let work = self.next_turn;
        let Progress { states, waiting, .. } = self.widest;
        let is_spreading = states >= budget::WIDE && 5 * waiting > 2 * states;
        let share = if is_spreading { budget::MIXED_EARLY } else { budget::MIXED_WORK };
        let of_long = budget::MIXED_WORK_OF_LONG.allowance_for(work.saturating_sub(budget::LONG));
        budget::FIRST_MIXED + share.allowance_for(work) + of_long
    }

    /// Returns the total work that the runs may have done in any case, counting each step at the
    /// cost of a cheap step.
    fn step_work_allowance(&self, task: &Task<'_>, grows: bool) -> u64 {
        let Progress { states, waiting, .. } = self.progress;
        let work = self.next_turn;
        // Costly states come with costly steps, so only their number counts here.
        let visited = match states {
            _ if self.is_sampled => work,
            ..budget::LARGE => 0,
            _ => work.min(states),
        };
        // A search with a state limit is known to end.
        if task.bounds.states_max.is_some() {
            return budget::MIXED.allowance_for(visited);
        }
        let is_early = waiting > states >> budget::EARLY_FROM.partition_point(|from| *from <= work);
        let usual = if is_early { budget::MIXED_EARLY } else { budget::MIXED };
        let further = match self.is_sampled {
            true => budget::MIXED_SAMPLED.allowance_for(work),
            false if grows => budget::MIXED_ENDLESS.allowance_for(work),
            false => 0,
        };
        let most = if task.supervisor.has_deadline() { u64::MAX } else { budget::MIXED_MAX };
        usual.allowance_for(visited) + further.min(most)
    }

    /// Spends the remaining time on mixed runs.
    pub(crate) fn use_remaining_time(&mut self, task: &Task<'_>, meter: &mut dyn Meter) -> Outcome {
        self.run_within(task, Allowance::UNLIMITED, meter)
    }

    /// Adds the results of the mixed runs to `findings`.
    pub(crate) fn add_to_findings(&mut self, findings: &mut Findings) -> Outcome {
        // The runs may have made it pointless to repeat a round, in which case no round has
        // reported its coverage.
        if self.is_decisive() && findings.coverage.states == 0 {
            let Progress { states, transitions, depth, waiting: unexplored, .. } = self.progress;
            findings.coverage =
                Coverage { states, transitions, depth, unexplored, ..Coverage::default() };
        }
        if let Some(series) = self.series.take() {
            series.add_to_findings(findings);
        }
        self.error.take().map_or(Ok(()), Err)
    }

    /// Makes runs until `allowance` is used up. The first call creates the series.
    fn run_within(
        &mut self,
        task: &Task<'_>,
        allowance: Allowance,
        meter: &mut dyn Meter,
    ) -> Outcome {
        let series = match self.series.take() {
            Some(series) => series,
            None => Series::new(task, &self.claims)?,
        };
        self.series.insert(series).run_within(task, allowance, meter)
    }
}
