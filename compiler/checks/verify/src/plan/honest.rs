//! The messages that the nodes of liars send to other nodes in runs without liars.
//!
//! A liar can behave like an honest node, but a search with liars does not run their processes.
//! There are two ways to find the messages of these processes, and neither ends for all systems:
//!
//! - A search of the system without liars finds exactly these messages.
//! - The processes of the liars are explored alone, with all messages that they have received in a
//!   search with liars. If the liars can send every message that results, that search contains
//!   every run without liars, by induction on its length. This suits large systems, but not a
//!   process that counts.
//!
//! They take turns, with growing effort.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_interp::Message;
use evc_liars::{Gap, Listing};
use evc_runtime::Loc;
use evc_search::{
    Blind, Faults, LocalReachability, Network, Observer, Options, Progress, Reduction, System,
    Verdict,
};

use crate::analysis::exploration::within;
use crate::error::{Outcome, input};
use crate::scope::supervisor::Meter;
use crate::system::process::{DifferentialProcess, Unhandled};
use crate::system::setup::Setup;
use crate::system::task::Task;

/// The limits of a turn.
#[derive(Clone, Copy)]
struct Effort {
    /// The number of states of the system without liars.
    states: u64,
    /// The number of steps of the processes alone.
    steps: u64,
}

/// The limits of the first turn. The second has those of the bounds.
const SMALL: Effort = Effort { states: 300, steps: 8_000 };

/// Messages with the nodes to which they go.
type Addressed = BTreeSet<(Loc, Message)>;

/// The results that stay valid when liars get new values.
#[derive(Default)]
pub(crate) struct HonestRuns {
    /// The number of turns in which the search without liars has not ended.
    failed: usize,
    /// The messages of the first such search. Those of a longer one would be too many to try.
    sample: Addressed,
    /// The result, if another turn cannot improve it.
    last: Option<Listing<(Loc, Message)>>,
}

impl HonestRuns {
    /// The messages that the nodes of the liars can send when they are honest. `to_liars` are the
    /// messages that they got in a complete search with the current lies.
    pub(crate) fn messages(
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
                if search(task, &honest, effort, &mut found, meter)? {
                    return Ok(self.last.insert(Listing::all(found)).clone());
                }
                self.failed += 1;
                if turn == 0 {
                    self.sample = found;
                }
            }
            let mut found = Addressed::new();
            let system = liars_system(task, to_liars)?;
            let mut goes_on = within(&task.bounds, u64::MAX, meter);
            let analysis = LocalReachability::new(
                &system,
                &mut collector(&task.deployment, &mut found),
                effort.steps,
                &mut goes_on,
            );
            if analysis.is_some() {
                // With few lies, the search may have missed messages that runs without liars have.
                found.extend(self.sample.iter().cloned());
                return Ok(Listing::all(found));
            }
        }
        Ok(self.last.insert(Listing::some(self.sample.clone(), Gap::HonestRuns)).clone())
    }
}

/// Searches the system without liars. Returns whether every state was visited.
fn search(
    task: &Task<'_>,
    honest: &Deployment,
    effort: Effort,
    found: &mut Addressed,
    meter: &mut dyn Meter,
) -> Outcome<bool> {
    let given = task.bounds.given;
    let network = Network { drop: if given.waits() { given.drop } else { 0 }, ..given };
    let (system, filter) = setup(task, honest, network).system(None)?;
    let states_max = Some(effort.states);
    let options = Options { states_max, faults: Faults::Allowed, ..task.bounds.options() };
    let mut on = |_: &Progress| meter.poll();
    let sends = &mut collector(&task.deployment, found);
    let report = evc_search::watch(&system, sends, Reduction::NONE, &options, &mut on);
    filter.iter().try_for_each(|filter| filter.check())?;
    Ok(report.map_err(input)?.verdict == Verdict::Verified)
}

/// The system of the liars' processes, with their restarts and the messages that come to them from
/// elsewhere.
fn liars_system(task: &Task<'_>, to_liars: &Addressed) -> Outcome<System<DifferentialProcess>> {
    // The roles are swapped, so that only the nodes of the liars run a process.
    let others: Vec<Loc> = task.deployment.config.internal().collect();
    let swapped = task.deployment.with_liars(&others);
    let Network { crash, recovery, .. } = task.bounds.given;
    let network = Network { crash, recovery, ..Network::RELIABLE };
    let (system, _) = setup(task, &swapped, network).system(None)?;
    system
        .with_late(to_liars.iter().map(|(to, msg)| (*to, msg.clone(), 0)).collect())
        .map_err(input)
}

/// The processes of a deployment, without lies and observations.
fn setup<'a>(task: &'a Task<'_>, deployment: &'a Deployment, network: Network) -> Setup<'a> {
    Setup {
        deployment,
        unhandled: Unhandled::Dropped,
        lies: None,
        program_cache: None,
        ..task.setup(network)
    }
}

/// The observer that collects the messages from the nodes of liars to other nodes.
fn collector(deployment: &Deployment, found: &mut Addressed) -> impl Observer<DifferentialProcess> {
    let others: BTreeSet<Loc> = deployment.config.internal().collect();
    Blind::new(move |loc, _: &Message, sends| {
        if deployment.liars.contains(&loc) {
            let to_others = sends.iter().filter(|send| others.contains(&send.to));
            found.extend(to_others.map(|send| (send.to, send.msg.clone())));
        }
    })
}
