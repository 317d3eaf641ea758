//! Analyses that run before a search, so that it need not visit every state.
//!
//! They only shorten the search, so they give up if they take too much effort; the search then
//! finds the same results without them.

use std::ops::ControlFlow;

use evc_check::{
    Ample, Bisimulation, Faults, Limit, LocalReachability, Observer, Options, Progress, Reduction,
    Report, Strategy, Symmetry, System, Verdict, Visibility,
};
use evc_interp::Message;

use crate::bounds::ReductionKind;
use crate::monitor::ClaimMonitor;
use crate::process::DifferentialProcess;
use crate::supervisor::Meter;
use crate::task::Task;

/// The limits for analysing processes on their own: the number of process steps, and the number of
/// steps between residuals that are computed for each claim.
const ALONE_MAX: (u64, u64) = (8_000, 200_000);

/// These limits if the system has at most [`FEW_STATES`] states.
const ALONE_MAX_OF_FEW: (u64, u64) = (500, 10_000);

/// Visiting this many states is faster than analysing the processes.
const FEW_STATES: u64 = 500;

/// The memory limit for this analysis, in bytes. A larger analysis costs more than it saves.
const ALONE_BYTES_MAX: u64 = 128 << 20;

/// This limit if the system has few states.
const ALONE_BYTES_MAX_OF_FEW: u64 = 4 << 20;

/// The maximum number of states visited to find out whether claims are vacuous.
const GLANCE_MAX: u64 = 2_000;

/// The analysis of single processes, with the claims' observations in it.
pub(crate) struct Alone<'s> {
    pub(crate) soup: LocalReachability<'s, DifferentialProcess>,
    pub(crate) hasty: ClaimMonitor,
}

impl Alone<'_> {
    /// The visibility of each sight, given the current status of the claims.
    pub(crate) fn worth(&self, monitor: &ClaimMonitor) -> Vec<Visibility> {
        self.hasty.worth(&monitor.claims)
    }
}

impl Task<'_> {
    /// Whether an analysis that only shortens the search may continue, given its memory.
    pub(crate) fn within(
        &self,
        bytes_max: u64,
        meter: &mut dyn Meter,
    ) -> impl FnMut(u64) -> ControlFlow<()> {
        let bytes_max = bytes_max.min(self.bounds.memory_max_bytes / 4);
        move |bytes| if bytes > bytes_max { ControlFlow::Break(()) } else { meter.heed() }
    }

    /// Analyses each process on its own. Finds the claims that hold whatever messages arrive, in
    /// any order and number, and the differences that do not matter. Returns `None` if this takes
    /// too much effort.
    pub(crate) fn analyse_locally<'s>(
        &self,
        system: &'s System<DifferentialProcess>,
        monitor: &mut ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Option<Alone<'s>> {
        if self.bounds.reductions.is_empty() {
            return None;
        }
        let memory_max_bytes = ALONE_BYTES_MAX.min(self.bounds.memory_max_bytes);
        let few = Options { states_max: Some(FEW_STATES), memory_max_bytes, ..Options::SAFE };
        // It removes observations from the sent messages.
        let mut counting = monitor.in_haste(1);
        let mut on = |_: &Progress| meter.heed();
        let report = evc_check::watch(system, &mut counting, Reduction::NONE, &few, &mut on);
        let is_few = report.is_ok_and(|report| report.verdict == Verdict::Verified);
        let ((steps_max, judged_max), bytes_max) = match self.bounds.local_max {
            Some(steps) => ((steps, steps.max(ALONE_MAX.1)), u64::MAX),
            None if is_few => (ALONE_MAX_OF_FEW, ALONE_BYTES_MAX_OF_FEW),
            None => (ALONE_MAX, ALONE_BYTES_MAX),
        };
        let mut goes_on = self.within(bytes_max, meter);
        let mut hasty = monitor.in_haste(judged_max);
        let soup = LocalReachability::new(system, &mut hasty, steps_max, &mut goes_on);
        let alone = soup.map(|soup| self.prove(soup, hasty, monitor));
        let proves = self.bounds.reductions.contains(&ReductionKind::Proof);
        if let Some(own) = alone.as_ref().filter(|_| proves)
            && monitor.claims.iter().all(|claim| claim.is_certain)
        {
            let may_fault = self.bounds.faults == Faults::Allowed;
            monitor.nothing_faults = own.soup.faults() == 0 || may_fault;
            return alone;
        }
        let mut hasty = monitor.in_haste(judged_max);
        let soup = LocalReachability::exact(system, &mut hasty, steps_max, &mut goes_on);
        soup.map(|soup| self.prove(soup, hasty, monitor)).or(alone)
    }

    /// Marks the claims that this analysis proves.
    fn prove<'s>(
        &self,
        soup: LocalReachability<'s, DifferentialProcess>,
        mut hasty: ClaimMonitor,
        monitor: &mut ClaimMonitor,
    ) -> Alone<'s> {
        hasty.prepare();
        let alarms = soup.alarms(hasty.rules());
        let excused = evc_check::excused(&soup, &hasty.excusable());
        let proved = hasty.proved(&alarms, &excused);
        for (claim, own) in monitor.claims.iter_mut().zip(&hasty.claims) {
            claim.learn_samples(own);
        }
        for (claim, is_certain) in monitor.claims.iter_mut().zip(proved) {
            claim.is_certain |=
                is_certain && self.bounds.reductions.contains(&ReductionKind::Proof);
            // A proof covers complete runs, too.
            claim.is_put_off &= !claim.is_certain;
        }
        Alone { soup, hasty }
    }

    /// Visits a few states depth first to find out whether the proved claims are vacuous. If none
    /// is, and no violation is possible, no search is needed.
    pub(crate) fn glance(
        &self,
        system: &System<DifferentialProcess>,
        monitor: &mut ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Option<Report<Message>> {
        let has_certain = monitor.claims.iter().any(|claim| claim.is_certain);
        if !has_certain || self.bounds.route.is_some() {
            return None;
        }
        let states_max = self.bounds.states_max.unwrap_or(GLANCE_MAX).min(GLANCE_MAX);
        let options = Options { states_max: Some(states_max), ..self.bounds.options() };
        let mut on = |_: &Progress| meter.heed();
        let report =
            evc_check::explore_with(system, monitor, (Strategy::Depth, 0), &options, &mut on);
        (report.verdict == Verdict::Incomplete(Limit::Observer)).then_some(report)
    }

    /// Partial-order reduction, if it is enabled and sound.
    pub(crate) fn ample<'s>(
        &self,
        alone: &'s Alone<'s>,
        quotient: Option<&'s Bisimulation<'s, DifferentialProcess>>,
        monitor: &ClaimMonitor,
    ) -> Option<Ample<'s, DifferentialProcess>> {
        // If a message is not sent because an equal one is in flight, the time of delivery matters.
        let is_free = self.bounds.network.copies == u32::MAX;
        let is_wanted = is_free && self.bounds.reductions.contains(&ReductionKind::Order);
        is_wanted.then(|| Ample::new(&alone.soup, quotient, alone.worth(monitor)))?
    }

    /// Symmetry reduction, if it is enabled and useful.
    pub(crate) fn symmetry<'s>(
        &self,
        system: &'s System<DifferentialProcess>,
        quotient: Option<&'s Bisimulation<'s, DifferentialProcess>>,
        monitor: &mut ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Option<Symmetry<DifferentialProcess>> {
        let is_wanted = self.bounds.reductions.contains(&ReductionKind::Symmetry);
        // If no violation is possible, the search ends as soon as no claim is vacuous.
        let is_over = self.bounds.route.is_some() || monitor.nothing_faults;
        let mut goes_on = self.within(ALONE_BYTES_MAX, meter);
        (is_wanted && !is_over).then(|| Symmetry::new(system, quotient, monitor, &mut goes_on))
    }
}
