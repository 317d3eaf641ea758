//! The bounds of a search.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_interp::Message;
use evc_search::{Disk, Faults, Keeping, Lies, Links, Network, Options, Stops, Strategy};

use crate::scope::mixing::Mixing;
use crate::scope::shortcuts::Shortcut;

/// The environment that a search explores, and its limits.
#[derive(Clone, Debug)]
pub struct Bounds {
    /// The failures that the environment may cause.
    pub network: Network,
    /// The failures that the user has asked for. `network` has more if Byzantine nodes can imitate
    /// them.
    pub given: Network,
    /// The maximum number of visited states.
    pub states_max: Option<u64>,
    /// The maximum number of visited states in the searches without reductions, which are those for
    /// the causal order and those with `[verify.forget]`.
    pub unreduced_states_max: u64,
    /// The maximum number of choices in a run.
    pub depth_max: Option<u32>,
    /// The maximum number of local transitions that are computed before the search, if the user
    /// sets it.
    pub local_max: Option<u64>,
    /// The sizes at which a search changes its reductions.
    pub thresholds: Thresholds,
    /// The maximum memory.
    pub memory_max_bytes: u64,
    /// The maximum time, which the supervisor enforces.
    pub seconds_max: Option<u64>,
    /// Where visited states go if memory runs out.
    pub disk: Option<Arc<dyn Disk>>,
    /// The number of threads.
    pub threads: usize,
    /// How steps that fail at run time are judged.
    pub faults: Faults,
    /// The shortcuts that a search may take if their needs hold.
    pub shortcuts: BTreeSet<Shortcut>,
    /// The maximum number of lost messages in runs that must fulfil liveness properties.
    pub drop: u32,
    /// The nodes that may stop for good in runs that must fulfil liveness properties.
    pub stops: Stops,
    /// When liveness properties count as fulfilled.
    pub keeping: Keeping,
    /// The order of the search with the seed of its random choices; `None` for breadth first.
    pub route: Option<(Strategy, u64)>,
    /// The mixed runs.
    pub mixing: Mixing,
    /// The number of random runs against which verdicts are checked.
    pub runs: u32,
    /// The maximum number of instances of a claim.
    pub instances_max: usize,
    /// With `[verify.forget]`, how far a round may be behind the latest round before it counts as
    /// old.
    pub lag: u32,
    /// How often Byzantine nodes may receive new values from each source: trials, full searches,
    /// and runs without Byzantine nodes. If more are needed, the result is incomplete.
    pub new_lies_max: usize,
    /// The maximum number of states, and of local transitions, in the search for the messages that
    /// Byzantine nodes would send if they were honest. If it needs more, the result is incomplete.
    pub honest_states_max: u64,
    /// The maximum number of equal messages that have to arrive in a search, if duplicates or
    /// Byzantine messages make them pile up. A claim that depends on more is not evaluated.
    pub due_max: u32,
    /// The maximum number of message bodies that Byzantine nodes try for each header.
    pub bodies: usize,
    /// The messages that Byzantine nodes can send, once they are known.
    pub lies: Option<Arc<Lies<Message>>>,
}

impl Bounds {
    /// The network for runs that must fulfil liveness properties.
    pub fn lossy(&self) -> Network {
        // A Byzantine message can replace a duplicate, with two exceptions: `--promises possible`
        // must not count on Byzantine messages, and on an ordered link the original message still
        // blocks later messages.
        let is_imitated = self.keeping == Keeping::Always && self.given.links == Links::Unordered;
        let network = if is_imitated { self.network } else { self.given };
        Network {
            drop: self.drop,
            copies: self.given.copies,
            due: u32::MAX,
            expects: true,
            ..network
        }
    }

    /// Returns a network that has all runs of [`Self::lossy`], but on which equal messages do not
    /// pile up: at most `due` of them have to arrive, and duplicates or Byzantine messages stand in
    /// for the rest. It has additional runs, so a counterexample has to be replayed on the lossy
    /// network.
    pub(crate) fn merging_network(&self, due: u32) -> Network {
        let lossy = self.lossy();
        let is_free = self.lies.is_some() && lossy.lies == Network::ANY;
        let copies = if is_free { lossy.copies.min(due) } else { lossy.copies };
        Network { copies, due, ..lossy }
    }

    /// The options for `evc_search`.
    pub fn options(&self) -> Options {
        let Self { states_max, depth_max, memory_max_bytes, threads, faults, .. } = *self;
        Options {
            states_max,
            depth_max,
            memory_max_bytes,
            disk: self.disk.clone(),
            threads,
            faults,
        }
    }
}

/// The sizes at which a search changes its reductions. None is a time, so results are repeatable.
#[derive(Clone, Copy, Debug)]
pub struct Thresholds {
    /// The number of local transitions after which the first local analysis gives up.
    pub local_steps: u64,
    /// The work of a search at which that analysis is first tried again.
    pub reanalysis_states: u64,
    /// In a refinement, the minimum number of local transitions that the analysis tries when the
    /// search hits a limit.
    pub refinement_steps: u64,
    /// The number of visited states at which a search begins again with saturation.
    pub saturation_states: u64,
}
