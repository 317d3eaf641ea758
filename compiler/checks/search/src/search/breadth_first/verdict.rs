//! The verdict of a search, with the run to its violation.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Search};
use crate::ids::EventId;
use crate::report::{Counterexample, Limit, Report, Unrepeatable, Verdict, Violation};
use crate::search::shard::StateId;
use crate::search::witness::Goal;

impl<P: Process<Msg: Sync> + Sync> Search<'_, P> {
    /// The report of a search that has ended.
    pub(super) fn report(mut self, end: ControlFlow<End>) -> Result<Report<P::Msg>, Unrepeatable> {
        let coverage = self.coverage();
        let verdict = match end {
            ControlFlow::Continue(()) => Verdict::Verified,
            ControlFlow::Break(End::Limit(limit)) => Verdict::Incomplete(limit),
            ControlFlow::Break(End::Corrected) => unreachable!("the search has begun again"),
            ControlFlow::Break(End::Violated { violation, at, last }) => {
                self.verdict_with_run(violation, at, last)?
            }
        };
        Ok(Report { verdict, coverage })
    }

    /// Looks for a run to the violation that the search has found.
    fn verdict_with_run(
        &mut self,
        violation: Violation,
        at: StateId,
        last: Option<EventId>,
    ) -> Result<Verdict<P::Msg>, Unrepeatable> {
        // With liars, a run in transactions is the best that a large search can get.
        let skips_idle = self.cache.skips_idle() && self.transactions.is_none();
        let has_left_out_orders = self.ample.is_some() || skips_idle;
        let Some(goal) = self.goal_of_witness_search(&violation) else {
            if skips_idle {
                return Ok(Verdict::Unshown(violation, Limit::Reduced));
            }
            return Ok(Verdict::Violated(self.counterexample(violation, at, last)?));
        };
        if has_left_out_orders {
            return Ok(Verdict::Unshown(violation, Limit::Reduced));
        }
        if self.is_pruned {
            // The caller will look for a shortest run, but that search may be far too large.
            let run = self.run_with_late_reductions(goal, violation.clone())?;
            return Ok(run.map_or(Verdict::Unshown(violation, Limit::Reduced), Verdict::Violated));
        }
        // With liars, a search in single steps would not get as far as the violation.
        if !self.cache.has_lies() {
            self.late = None;
        }
        self.witness_search(goal, violation)
    }

    /// Returns the goal of a witness search, if the path by which the search has reached a
    /// violation may not be a run to it.
    fn goal_of_witness_search(&self, violation: &Violation) -> Option<Goal> {
        // With symmetry, the path jumps from states to their images.
        let has_symmetry = self.symmetry.is_some();
        match violation {
            // Another path to the state may have set the mark.
            Violation::BadTransition(bad) if bad.after.is_some() || has_symmetry => {
                Some(Goal::BadTransition(*bad))
            }
            Violation::Fault(_) if has_symmetry => Some(Goal::Fault),
            Violation::Illegitimate if has_symmetry => Some(Goal::Illegitimate),
            _ => None,
        }
    }

    /// Searches for any run to a known violation. Returns `None` if a limit ends that search.
    pub(super) fn run_with_late_reductions(
        &mut self,
        goal: Goal,
        known: Violation,
    ) -> Result<Option<Counterexample<P::Msg>>, Unrepeatable> {
        Ok(match self.witness_search(goal, known)? {
            Verdict::Violated(run) => Some(Counterexample { is_shortest: false, ..run }),
            _ => None,
        })
    }

    /// Searches for a run to a violation that is known to exist. Without late reductions, it is a
    /// shortest one.
    pub(super) fn witness_search(
        &mut self,
        goal: Goal,
        known: Violation,
    ) -> Result<Verdict<P::Msg>, Unrepeatable> {
        self.begin_witness_search(goal);
        match self.run() {
            ControlFlow::Break(End::Violated { violation, at, last }) => {
                Ok(Verdict::Violated(self.counterexample(violation, at, last)?))
            }
            ControlFlow::Break(End::Limit(limit)) => Ok(Verdict::Unshown(known, limit)),
            ControlFlow::Break(End::Corrected) => unreachable!("the search has begun again"),
            ControlFlow::Continue(()) => Err(Unrepeatable),
        }
    }

    /// The run by which the search has reached a violation.
    pub(super) fn counterexample(
        &self,
        violation: Violation,
        at: StateId,
        last: Option<EventId>,
    ) -> Result<Counterexample<P::Msg>, Unrepeatable> {
        let choices = self.path(at, last).ok_or(Unrepeatable)?;
        let is_shortest = self.transactions.is_none() && self.ample.is_none() && !self.is_pruned;
        Ok(Counterexample { violation, choices, is_shortest })
    }
}
