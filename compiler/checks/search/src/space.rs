//! The state space as numbers: interned components of states, and the transitions between them.
//!
//! Each step of a process is computed once, by any engine. After that, a search handles only IDs.

pub(crate) mod actions;
pub(crate) mod addition;
pub(crate) mod channel;
pub(crate) mod clock;
pub(crate) mod collapse;
pub(crate) mod component;
pub(crate) mod cuts;
pub(crate) mod digest;
pub(crate) mod environment;
pub(crate) mod expand;
pub(crate) mod hash_index;
pub(crate) mod interned;
pub(crate) mod interner;
pub(crate) mod kind;
pub(crate) mod legitimacy;
mod minimisation;
pub(crate) mod packed;
pub(crate) mod pattern;
pub(crate) mod state_table;
mod step_table;
pub(crate) mod steps;
