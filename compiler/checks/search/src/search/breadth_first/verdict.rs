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
    pub(super) fn report(self, end: ControlFlow<End>) -> Result<Report<P::Msg>, Unrepeatable> {
        let coverage = self.coverage();
        // With liars, a run in transactions is the best that a large search can get.
        let skips_idle = self.cache.skips_idle() && self.transactions.is_none();
        let is_reduced = self.ample.is_some() || self.is_pruned || skips_idle;
        let verdict = match end {
            ControlFlow::Continue(()) => Verdict::Verified,
            ControlFlow::Break(End::Limit(limit)) => Verdict::Incomplete(limit),
            ControlFlow::Break(End::Corrected) => unreachable!("the search has begun again"),
            ControlFlow::Break(End::Violated { violation, at, last }) if is_reduced => {
                if self.is_path_a_run(&violation) {
                    let run = self.counterexample(violation, at, last)?;
                    Verdict::Violated(Counterexample { is_shortest: false, ..run })
                } else {
                    Verdict::Unshown(violation, Limit::Reduced)
                }
            }
            ControlFlow::Break(End::Violated { violation, at, last }) => {
                let has_symmetry = self.symmetry.is_some();
                let goal = match &violation {
                    // The shortest path to the state may not have set the mark.
                    Violation::BadTransition(bad_transition)
                        if bad_transition.after.is_some() || has_symmetry =>
                    {
                        Some(Goal::BadTransition(*bad_transition))
                    }
                    Violation::Fault(_) if has_symmetry => Some(Goal::Fault),
                    Violation::Illegitimate(_) if has_symmetry => Some(Goal::Illegitimate),
                    _ => None,
                };
                match goal {
                    Some(goal) => self.witness_search(goal, violation)?,
                    None => Verdict::Violated(self.counterexample(violation, at, last)?),
                }
            }
        };
        Ok(Report { verdict, coverage })
    }

    /// Whether the path by which the search reached a violation is a run that ends in this
    /// violation.
    fn is_path_a_run(&self, violation: &Violation) -> bool {
        // Another path to the state may have set the mark. With symmetry, or if idle messages are
        // skipped, the path is not a run of the system.
        let is_marked = matches!(violation, Violation::BadTransition(bad) if bad.after.is_some());
        !is_marked && self.symmetry.is_none() && !self.cache.skips_idle()
    }

    /// Searches for the shortest run to a violation that is known to exist.
    pub(super) fn witness_search(
        mut self,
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
        Ok(Counterexample { violation, choices, is_shortest: self.transactions.is_none() })
    }
}
