//! The verdict of a search, with the run to its violation.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Search};
use crate::ids::EventId;
use crate::report::{Counterexample, Limit, Report, Unrepeatable, Verdict, Violation};
use crate::search::shard::StateId;
use crate::search::witness::Goal;

impl<P: Process<Msg: Sync> + Sync> Search<'_, P> {
    /// Builds the report of a search that has ended with `end`. For a violation, this includes
    /// finding a counterexample.
    pub(super) fn into_report(
        mut self,
        end: ControlFlow<End>,
    ) -> Result<Report<P::Msg>, Unrepeatable> {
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

    /// Returns the verdict for the `violation` found at the state `at`, with a counterexample if
    /// one can be found.
    fn verdict_with_run(
        &mut self,
        violation: Violation,
        at: StateId,
        last: Option<EventId>,
    ) -> Result<Verdict<P::Msg>, Unrepeatable> {
        // With Byzantine nodes, a run made of transactions is the best that a large search can
        // find.
        let skips_idle = self.cache.skips_idle() && self.transactions.is_none();
        let has_left_out_orders = self.ample.is_some() || skips_idle;
        let Some(goal) = self.goal_of_witness_search(&violation) else {
            if skips_idle {
                return Ok(Verdict::Unshown(violation, Limit::Reduced));
            }
            return Ok(Verdict::Violated(self.build_counterexample(violation, at, last)?));
        };
        if has_left_out_orders {
            return Ok(Verdict::Unshown(violation, Limit::Reduced));
        }
        if self.is_pruned {
            // The caller will look for a shortest run, but that search may be far too large.
            let run = self.run_with_late_reductions(goal, violation.clone())?;
            return Ok(run.map_or(Verdict::Unshown(violation, Limit::Reduced), Verdict::Violated));
        }
        // With Byzantine nodes, a search in single steps would not get as far as the violation.
        if !self.cache.has_lies() {
            self.late = None;
        }
        self.search_for_witness(goal, violation)
    }

    /// Returns the goal for a witness search if the path that reached `violation` may not be a real
    /// run to it. Returns `None` if that path can be reported as it is.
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
        Ok(match self.search_for_witness(goal, known)? {
            Verdict::Violated(run) => Some(Counterexample { is_shortest: false, ..run }),
            _ => None,
        })
    }

    /// Searches again from the initial state for a run to the violation `known`. Without late
    /// reductions, the run is a shortest one.
    pub(super) fn search_for_witness(
        &mut self,
        goal: Goal,
        known: Violation,
    ) -> Result<Verdict<P::Msg>, Unrepeatable> {
        self.begin_witness_search(goal);
        match self.run_with_restarts() {
            ControlFlow::Break(End::Violated { violation, at, last }) => {
                Ok(Verdict::Violated(self.build_counterexample(violation, at, last)?))
            }
            ControlFlow::Break(End::Limit(limit)) => Ok(Verdict::Unshown(known, limit)),
            ControlFlow::Break(End::Corrected) => unreachable!("the search has begun again"),
            ControlFlow::Continue(()) => Err(Unrepeatable),
        }
    }

    /// Builds the counterexample from the path by which the search reached the state `at`, followed
    /// by the event `last`.
    pub(super) fn build_counterexample(
        &self,
        violation: Violation,
        at: StateId,
        last: Option<EventId>,
    ) -> Result<Counterexample<P::Msg>, Unrepeatable> {
        let choices = self.choices_leading_to(at, last).ok_or(Unrepeatable)?;
        let is_shortest = self.transactions.is_none() && self.ample.is_none() && !self.is_pruned;
        Ok(Counterexample { violation, choices, is_shortest })
    }
}
