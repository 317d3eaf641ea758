//! The bounds of a search.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_check::{Disk, Faults, Keeping, Lies, Network, Options, Stops, Strategy};
use evc_interp::Message;

/// The environment that a search explores, and its limits.
#[derive(Clone, Debug)]
pub struct Bounds {
    /// The failures that the environment may cause.
    pub network: Network,
    /// The maximum number of visited states.
    pub states_max: Option<u64>,
    /// The same for a search that follows causes or forgets, and so has no reductions.
    pub unreduced_states_max: u64,
    /// The maximum number of choices in a run.
    pub depth_max: Option<u32>,
    /// The maximum number of local transitions that are computed before the search, if the user
    /// sets it.
    pub local_max: Option<u64>,
    /// The maximum memory.
    pub memory_max_bytes: u64,
    /// The maximum time, which the supervisor enforces.
    pub seconds_max: Option<u64>,
    /// Where visited states go if memory runs out.
    pub disk: Option<Arc<dyn Disk>>,
    /// The number of threads.
    pub threads: usize,
    /// How steps that fault are judged.
    pub faults: Faults,
    /// The reductions that the search may use.
    pub reductions: BTreeSet<ReductionKind>,
    /// The maximum number of lost messages in runs that must fulfil liveness properties.
    pub drop: u32,
    /// The nodes that may stop for good in such runs.
    pub stops: Stops,
    /// When liveness properties count as fulfilled.
    pub keeping: Keeping,
    /// The order of the search with the seed of its random choices; `None` for breadth first.
    pub route: Option<(Strategy, u64)>,
    /// The number of random runs against which verdicts are checked.
    pub runs: u32,
    /// The maximum number of instances of a claim.
    pub instances_max: usize,
    /// The distance from the latest round beyond which a search that forgets counts rounds as old.
    pub lag: u32,
    /// How often liars get new values after trials, and how often after whole searches.
    pub new_lies_max: usize,
    /// The maximum number of bodies that liars try for each header.
    pub bodies: usize,
    /// The messages that liars send, if there are any and this is known.
    pub lies: Option<Arc<Lies<Message>>>,
}

impl Bounds {
    /// The network for runs that must fulfil liveness properties.
    pub fn lossy(&self) -> Network {
        // Liars can make others send the same messages any number of times.
        let copies = if self.lies.is_some() { 1 } else { self.network.copies };
        Network { drop: self.drop, copies, expects: true, ..self.network }
    }

    /// The options for `evc_check`.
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

/// The reductions by which a search avoids visiting every state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReductionKind {
    /// Claims that each process proves on its own, whatever messages arrive.
    Proof,
    /// Merging processes with the same future behaviour, and ignoring messages without further
    /// effect.
    Alike,
    /// Partial-order reduction: messages whose order does not matter.
    Order,
    /// Interchangeable locations.
    Symmetry,
}

impl ReductionKind {
    /// All reductions.
    pub const ALL: [Self; 4] = [Self::Proof, Self::Alike, Self::Order, Self::Symmetry];
}
