//! The limits of a search.

use std::sync::Arc;

use crate::model::Network;
use crate::property::Faults;
use crate::search::spill::Disk;

/// The limits of a search, and how it treats run-time errors.
#[derive(Clone, Debug)]
pub struct Options {
    /// The maximum number of visited states. The tables cannot hold more than about four billion.
    pub states_max: Option<u64>,
    /// The maximum depth, in choices.
    pub depth_max: Option<u32>,
    /// The maximum memory, in bytes. Memory use is estimated: the data that a process or message
    /// owns counts as the number of bytes that it feeds to a hasher.
    pub memory_max_bytes: u64,
    /// Where a breadth-first search puts visited states if memory runs out. Without a disk, the
    /// search ends at that point.
    pub disk: Option<Arc<dyn Disk>>,
    /// The number of threads. The result does not depend on it.
    pub threads: usize,
    /// Whether a step that fails at run time is a violation.
    pub faults: Faults,
}

impl Options {
    /// Options with one thread and no limit except one GiB of memory, which suffices for millions
    /// of states and leaves most machines usable. Run-time errors are not violations.
    pub const SAFE: Self = Self {
        states_max: None,
        depth_max: None,
        memory_max_bytes: 1 << 30,
        disk: None,
        threads: 1,
        faults: Faults::Allowed,
    };

    /// Returns whether the steps of a node can be merged with a later step. This requires that
    /// `network` lets steps be postponed, and that there is no depth limit.
    pub fn allow_transactions(&self, network: Network) -> bool {
        self.depth_max.is_none() && network.can_postpone_steps()
    }
}
