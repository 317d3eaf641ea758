//! Searches for violations.

mod batches;
pub(crate) mod breadth_first;
pub(crate) mod late;
pub(crate) mod options;
pub(crate) mod partition;
pub(crate) mod shard;
pub(crate) mod single_process;
pub(crate) mod spill;
pub(crate) mod strategies;
pub(crate) mod visited;
pub(crate) mod witness;
pub(crate) mod workers;
