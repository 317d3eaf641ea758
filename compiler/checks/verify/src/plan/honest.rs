//! Finds the messages that the Byzantine nodes would send to other nodes if they were honest.
//!
//! A Byzantine node (a liar) can behave like an honest node, but a search with liars does not run
//! their processes. There are two ways to find the messages of these processes, and neither
//! terminates for all systems:
//!
//! - A search of the system without liars finds exactly these messages.
//! - The processes of the liars are explored alone, with all messages that they have received in a
//!   search with liars. If the liars can send every message that results, that search contains
//!   every run without liars, by induction on its length. This suits large systems, but not a
//!   process that counts.
//!
//! The two methods take turns, with growing effort.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_interp::Message;
use evc_liars::{Gap, Listing};
use evc_runtime::Loc;
use evc_search::{
    Blind, Faults, LocalReachability, Network, Observer, Options, Progress, Reduction, System,
    Verdict,
};

use crate::analysis::exploration::limit_checker;
use crate::error::{Outcome, other_error};
use crate::scope::supervisor::Meter;
use crate::system::process::{DifferentialProcess, Unhandled};
use crate::system::setup::Setup;
use crate::system::task::Task;

/// The limits of a turn.
#[derive(Clone, Copy)]
struct Effort {
    /// The maximum number of states of the system without Byzantine nodes.
    states: u64,
    /// The maximum number of steps when the processes are explored in isolation.
    steps: u64,
}

/// The limits of the first turn. The second turn takes its limits from the bounds.
const SMALL: Effort = Effort { states: 300, steps: 8_000 };

/// Messages with the nodes to which they go.
type Addressed = BTreeSet<(Loc, Message)>;

/// The results about honest behaviour that stay valid when Byzantine nodes learn new values.
#[derive(Default)]
pub(crate) struct HonestRuns {
    /// The number of turns in which the search without Byzantine nodes has not terminated.
    failed: usize,
    /// The messages found by the first incomplete search. A longer search would find too many to
    /// try.
    sample: Addressed,
    /// The result, if another turn cannot improve it.
    last: Option<Listing<(Loc, Message)>>,
}

impl HonestRuns {
    /// Returns the messages that the Byzantine nodes can send if they follow the protocol.
    /// `to_liars` has the messages that they received in a complete search with the current
    /// Byzantine messages.
    pub(crate) fn find_honest_messages(
        &mut self,
        task: &Task<'_>,
        to_liars: &Addressed,
        meter: &mut dyn Meter,
    ) -> Outcome<Listing<(Loc, Message)>> {
        if let Some(last) = &self.last {
            return Ok(last.clone());
        }
        let honest = task.deployment.without_liars();
        let states = task.bounds.honest_states_max;
        let large = Effort { states, steps: task.bounds.local_max.unwrap_or(states) };
        for (turn, effort) in [SMALL, large].into_iter().enumerate() {
            if turn >= self.failed {
                let mut found = Addressed::new();
                if search_without_liars(task, &honest, effort, &mut found, meter)? {
                    return Ok(self.last.insert(Listing::complete(found)).clone());
                }
                self.failed += 1;
                if turn == 0 {
                    self.sample = found;
                }
            }
            let mut found = Addressed::new();
            let system = liars_system(task, to_liars)?;
            let mut goes_on = limit_checker(&task.bounds, u64::MAX, meter);
            let analysis = LocalReachability::new(
                &system,
                &mut liar_message_collector(&task.deployment, &mut found),
                effort.steps,
                &mut goes_on,
            );
            if analysis.is_some() {
                // With few Byzantine messages, the search may have missed messages that occur in
                // runs where all nodes are honest.
                found.extend(self.sample.iter().cloned());
                return Ok(Listing::complete(found));
            }
        }
        Ok(self.last.insert(Listing::incomplete(self.sample.clone(), Gap::HonestRuns)).clone())
    }
}

/// Searches the system in which all nodes are honest, and adds the messages of the otherwise
/// Byzantine nodes to `found`. Returns whether every state was visited.
fn search_without_liars(
    task: &Task<'_>,
    honest: &Deployment,
    effort: Effort,
    found: &mut Addressed,
    meter: &mut dyn Meter,
) -> Outcome<bool> {
    let given = task.bounds.given;
    let network = Network { drop: if given.waits() { given.drop } else { 0 }, ..given };
    let (system, filter) = honest_setup(task, honest, network).build_system(None)?;
    let states_max = Some(effort.states);
    let options = Options { states_max, faults: Faults::Allowed, ..task.bounds.options() };
    let mut on = |_: &Progress| meter.poll();
    let sends = &mut liar_message_collector(&task.deployment, found);
    let report =
        evc_search::explore_with_observer(&system, sends, Reduction::NONE, &options, &mut on);
    filter.iter().try_for_each(|filter| filter.check_no_failure())?;
    Ok(report.map_err(other_error)?.verdict == Verdict::Verified)
}

/// Builds a system that contains only the processes of the Byzantine nodes, with their restarts and
/// the messages `to_liars` as inputs.
fn liars_system(task: &Task<'_>, to_liars: &Addressed) -> Outcome<System<DifferentialProcess>> {
    // The roles are swapped, so that only the Byzantine nodes run a process.
    let others: Vec<Loc> = task.deployment.config.internal().collect();
    let swapped = task.deployment.with_liars(&others);
    let Network { crash, recovery, .. } = task.bounds.given;
    let network = Network { crash, recovery, ..Network::RELIABLE };
    let (system, _) = honest_setup(task, &swapped, network).build_system(None)?;
    system
        .with_delayed_messages(to_liars.iter().map(|(to, msg)| (*to, msg.clone(), 0)).collect())
        .map_err(other_error)
}

/// Returns a setup for `deployment` without Byzantine messages and observations.
fn honest_setup<'a>(task: &'a Task<'_>, deployment: &'a Deployment, network: Network) -> Setup<'a> {
    Setup {
        deployment,
        unhandled: Unhandled::Dropped,
        lies: None,
        program_cache: None,
        ..task.setup(network)
    }
}

/// Returns an observer that adds to `found` every message from a node that is Byzantine in
/// `deployment` to an honest node.
fn liar_message_collector(
    deployment: &Deployment,
    found: &mut Addressed,
) -> impl Observer<DifferentialProcess> {
    let others: BTreeSet<Loc> = deployment.config.internal().collect();
    Blind::new(move |loc, _: &Message, sends| {
        if deployment.liars.contains(&loc) {
            let to_others = sends.iter().filter(|send| others.contains(&send.to));
            found.extend(to_others.map(|send| (send.to, send.msg.clone())));
        }
    })
}
