//! The search for a step that a deterministic automaton refuses.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Orders, Reduction, Search};
use crate::observer::Observer;
use crate::report::{Counterexample, Coverage, Progress, Report, Unrepeatable, Verdict};
use crate::search::options::Options;
use crate::search::witness::Goal;
use crate::system::System;

/// Checks whether the automaton of the observer's [monitor](crate::Monitor::refining) accepts the
/// labels of every run: visits the pairs of a state of the system and a state of the automaton,
/// breadth first. The coverage is that of the system.
///
/// For a partial-order reduction, all labels must be [global](crate::Visibility::Global). Of a
/// symmetry, it uses the automorphisms that change no label. After
/// [`Limit::Misled`](crate::Limit::Misled), search again with the same reduction.
///
/// # Errors
/// As [`explore`](crate::explore).
pub fn refine<'a, P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    observer: &'a mut dyn Observer<P>,
    Reduction { quotient, symmetry, orders }: Reduction<'a, P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<Report<P::Msg>, Unrepeatable> {
    let mut search = Search::new(system, quotient, &[], options, observer, progress);
    // Otherwise messages overtake idle ones, and the path that is found need not be a run of the
    // system.
    search.cache.keep_idle_messages();
    search.begin_witness_search(Goal::Refusal);
    match orders {
        Orders::All => search.reduce(None, symmetry),
        Orders::Reduced(ample) => search.reduce(ample, symmetry),
        Orders::Saturated(saturation) => {
            search.saturation = saturation.begin();
            search.reduce(None, symmetry);
        }
        Orders::Transactions => search = search.in_transactions(),
    }
    let has_symmetry = search.symmetry.is_some();
    let end = search.run();
    // Several states of the automaton may belong to one state of the system.
    let states = search.visited.distinct(search.collapsed.width(), search.threads);
    let Report { verdict, coverage } = match end {
        ControlFlow::Break(End::Violated { violation, at, last })
            if has_symmetry || search.is_pruned =>
        {
            let coverage = search.coverage();
            // With symmetry, the path is not a run of the system.
            let known = (!has_symmetry).then(|| search.counterexample(violation.clone(), at, last));
            let verdict = match (search.witness_search(Goal::Refusal, violation)?, known) {
                (Verdict::Unshown(..), Some(run)) => {
                    Verdict::Violated(Counterexample { is_shortest: false, ..run? })
                }
                (verdict, _) => verdict,
            };
            Report { verdict, coverage }
        }
        end => {
            // No choice was left out, so the path to a violation is a shortest one.
            search.ample = None;
            search.report(end)?
        }
    };
    Ok(Report { verdict, coverage: Coverage { states, ..coverage } })
}
