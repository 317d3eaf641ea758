//! Proposes the invariants that an induction tries, and proves facts about functions.

mod access_paths;
pub(crate) mod candidates;
pub(crate) mod contracts;
mod links;
