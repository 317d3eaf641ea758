//! The portfolio: a breadth-first search that is no longer small takes turns with mixed runs.
//!
//! The turns come after fixed amounts of work, and get their share of the [budget](crate::budget).
//! So the result depends neither on the speed of the machine nor on its threads.

use std::ops::ControlFlow;

use evc_reference::Claim;
use evc_search::{Coverage, Progress};

use super::series::{Allowance, Series};
use crate::budget::{self, STATES_FOR_MIXED_STEP};
use crate::confirm::counterexample::End;
use crate::error::{Outcome, VerifyError};
use crate::plan::findings::Findings;
use crate::scope::mixing::Share;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;

/// The most work that counts for one state. A system with few states and a costly claim gains
/// nothing from runs, on which that claim is as costly.
const WORK_FOR_STATE_MAX: u64 = 256;

/// The mixed runs that accompany the searches of a verification.
pub(crate) struct Portfolio {
    claims: Vec<Claim>,
    series: Option<Series>,
    /// The work of the earlier searches, also of those that were given up.
    earlier_work: u64,
    /// The work of the current search that counts.
    current_work: u64,
    /// All work in the last report. A report with less work is that of another search.
    reported_work: u64,
    /// The work of all searches after which the next turn comes.
    next_turn: u64,
    /// Whether the runs have had a turn beside a large search.
    is_large: bool,
    /// Whether liars send only a sample of their lies.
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

    /// Whether mixed runs accompany the searches of a task.
    pub(crate) fn accompanies(task: &Task<'_>) -> bool {
        let bounds = &task.bounds;
        bounds.mixing.share == Share::Part && bounds.route.is_none() && bounds.depth_max.is_none()
    }

    /// Whether the runs have a result that makes further rounds pointless. A run that violates a
    /// liveness property stays long, so a search that is not large yet looks for a shorter one.
    pub(crate) fn is_decisive(&self) -> bool {
        let found = self.series.as_ref().and_then(Series::counterexample);
        self.error.is_some() || found.is_some_and(|found| found.end == End::Any || self.is_large)
    }

    /// Takes the turns that are due by now, and says whether the search goes on.
    pub(crate) fn turn(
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
            let steps = if self.is_large { self.work_in_steps(task, grows) } else { 0 };
            let allowance =
                Allowance { steps: steps / STATES_FOR_MIXED_STEP, work: self.real_work() };
            self.error = self.go_on(task, allowance, meter).err();
            self.next_turn = if self.is_decisive() {
                budget::SHORTEST_RUN.of(self.next_turn)
            } else if self.is_large {
                self.next_turn + self.next_turn / 4
            } else {
                budget::LARGE
            };
        }
        ControlFlow::Continue(())
    }

    /// Adds the work of a report, and returns that of all searches so far.
    fn count_work(&mut self, progress: &Progress) -> u64 {
        if progress.work() < self.reported_work {
            self.earlier_work += std::mem::take(&mut self.current_work);
        }
        self.reported_work = progress.work();
        let work = progress.work().min(progress.states * WORK_FOR_STATE_MAX);
        self.current_work = self.current_work.max(work);
        self.earlier_work + self.current_work
    }

    /// The work that the runs may have done after the next turn, counted with all their costs.
    fn real_work(&self) -> u64 {
        let work = self.next_turn;
        let Progress { states, waiting, .. } = self.widest;
        let is_spreading = states >= budget::WIDE && 5 * waiting > 2 * states;
        let share = if is_spreading { budget::MIXED_EARLY } else { budget::MIXED_WORK };
        let of_long = budget::MIXED_WORK_OF_LONG.of(work.saturating_sub(budget::LONG));
        budget::FIRST_MIXED + share.of(work) + of_long
    }

    /// The work that they may have done in any case, if each step counts as a cheap one.
    fn work_in_steps(&self, task: &Task<'_>, grows: bool) -> u64 {
        let Progress { states, waiting, .. } = self.progress;
        let work = self.next_turn;
        // Costly states come with costly steps, so only their number counts here.
        let visited = match states {
            _ if self.is_sampled => work,
            ..budget::LARGE => 0,
            _ => work.min(states),
        };
        // A search with a limit of states has a known end.
        if task.bounds.states_max.is_some() {
            return budget::MIXED.of(visited);
        }
        let is_early = waiting > states >> budget::EARLY_FROM.partition_point(|from| *from <= work);
        let usual = if is_early { budget::MIXED_EARLY } else { budget::MIXED };
        let further = match self.is_sampled {
            true => budget::MIXED_SAMPLED.of(work),
            false if grows => budget::MIXED_ENDLESS.of(work),
            false => 0,
        };
        let most = if task.supervisor.has_deadline() { u64::MAX } else { budget::MIXED_MAX };
        usual.of(visited) + further.min(most)
    }

    /// Spends the rest of the time on runs.
    pub(crate) fn use_up(&mut self, task: &Task<'_>, meter: &mut dyn Meter) -> Outcome {
        self.go_on(task, Allowance::UNLIMITED, meter)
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

    /// Makes runs within an allowance. The series begins with the first call.
    fn go_on(&mut self, task: &Task<'_>, allowance: Allowance, meter: &mut dyn Meter) -> Outcome {
        let series = match self.series.take() {
            Some(series) => series,
            None => Series::new(task, &self.claims)?,
        };
        self.series.insert(series).go_on(task, allowance, meter)
    }
}
