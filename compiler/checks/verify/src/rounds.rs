//! The kinds of rounds. Each searches for one kind of violation.

pub(crate) mod causal;
pub(crate) mod convergence;
pub(crate) mod forgetting;
pub(crate) mod liveness;
pub(crate) mod random_runs;
pub(crate) mod refinement;
pub(crate) mod safety;
