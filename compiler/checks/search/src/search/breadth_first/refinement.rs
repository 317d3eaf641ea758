//! The search for a step that a deterministic automaton refuses.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::Search;
use crate::observer::Observer;
use crate::reduce::bisimulation::Bisimulation;
use crate::report::{Coverage, Progress, Report, Unrepeatable};
use crate::search::options::Options;
use crate::search::witness::Goal;
use crate::system::System;

/// Checks whether the automaton of the observer's [monitor](crate::Monitor::refining) accepts the
/// sights of every run: visits the pairs of a state of the system and a state of the automaton,
/// breadth first. With a quotient, processes with the same future behaviour count as one. With
/// `transactions`, which the options must [allow](Options::allow_transactions), what a node does
/// until others can notice it counts as one step. The coverage is that of the system.
///
/// # Errors
/// As [`explore`](crate::explore).
pub fn refine<'a, P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    quotient: Option<&'a Bisimulation<P>>,
    transactions: bool,
    observer: &'a mut dyn Observer<P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<Report<P::Msg>, Unrepeatable> {
    let search = Search::new(system, quotient, &[], options, observer, progress);
    let mut search = if transactions { search.in_transactions() } else { search };
    // Otherwise messages overtake idle ones, and the path that is found need not be a run of the
    // system.
    search.cache.hinder();
    search.pursue(Goal::Refusal);
    let end = search.run();
    // Several states of the automaton may belong to one state of the system.
    let states = search.visited.distinct(search.collapsed.width());
    let Report { verdict, coverage } = search.report(end)?;
    Ok(Report { verdict, coverage: Coverage { states, ..coverage } })
}
