//! Refinement checking: the search for a step that a deterministic automaton rejects.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Reduction, Search};
use crate::observer::Observer;
use crate::report::{Progress, Report, Unrepeatable, Verdict};
use crate::search::options::Options;
use crate::search::witness::Goal;
use crate::system::System;

/// Checks whether the automaton of the observer's [monitor](crate::Monitor::for_refinement) accepts
/// the labels of every run. The search visits the pairs of a system state and an automaton state
/// breadth first, and the coverage counts these pairs.
///
/// Partial-order reduction is not supported. Symmetry reduction uses only the automorphisms that
/// change no label. After [`Limit::Misled`](crate::Limit::Misled), search again with the same
/// reduction.
///
/// # Errors
/// As [`explore`](crate::explore).
pub fn check_refinement<'a, P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    observer: &'a mut dyn Observer<P>,
    Reduction { quotient, symmetry, orders }: Reduction<'a, P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<Report<P::Msg>, Unrepeatable> {
    let mut search = Search::new(system, quotient, &[], options, observer, progress);
    // Otherwise messages overtake idle messages, and the path that is found need not be a run of
    // the system.
    search.cache.keep_idle_messages();
    search.begin_witness_search(Goal::Refusal);
    search.enable_reductions(orders, symmetry);
    let has_symmetry = search.symmetry.is_some();
    match search.run_with_restarts() {
        ControlFlow::Break(End::Violated { violation, at, last })
            if has_symmetry || search.is_pruned =>
        {
            let coverage = search.coverage();
            // With symmetry, the path is not a run of the system.
            let known = if !has_symmetry {
                Some(search.build_counterexample(violation.clone(), at, last)?)
            } else if search.is_pruned {
                search.run_with_late_reductions(Goal::Refusal, violation.clone())?
            } else {
                None
            };
            search.late = None;
            let verdict = match (search.search_for_witness(Goal::Refusal, violation)?, known) {
                (Verdict::Unshown(..), Some(run)) => Verdict::Violated(run),
                (verdict, _) => verdict,
            };
            Ok(Report { verdict, coverage })
        }
        end => search.into_report(end),
    }
}
