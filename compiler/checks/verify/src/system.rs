//! The system that a search explores: the processes of a deployment, and their observations.

pub(crate) mod bound;
pub(crate) mod confirmation;
pub(crate) mod history;
pub(crate) mod interpreted;
pub(crate) mod lemmas;
pub(crate) mod lockstep;
pub(crate) mod lowerings;
mod mentions;
pub(crate) mod observations;
pub(crate) mod observed_fault;
pub(crate) mod occurring;
pub(crate) mod process;
pub(crate) mod program_cache;
pub(crate) mod sent;
pub(crate) mod setup;
pub(crate) mod step_log;
pub(crate) mod task;
pub(crate) mod traffic;
pub(crate) mod undelivered;
pub(crate) mod valuation;
