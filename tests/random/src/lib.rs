//! Random specifications, and random parameters and messages for any specification.
//!
//! For tests that compare engines: the same generator, in the same state, gives the same.

#![allow(clippy::indexing_slicing, reason = "only tests use it, and a wrong index shall end them")]

mod batches;
mod bodies;
mod claims;
mod classics;
mod formulas;
mod handlers;
mod lemmas;
mod open_keys;
mod prelude;
mod proofs;
mod protocols;
pub mod quorums;
mod relays;
mod renaming;
mod rust;
mod signatures;
mod specifications;
#[cfg(test)]
mod tests;
mod types;
mod values;
pub mod variants;

pub use batches::{Holder, batches};
pub use classics::{Classic, classic};
pub use formulas::formulas;
pub use handlers::{Cost, Handler, Handlers, handlers};
pub use lemmas::{lemmas, refinement};
pub use open_keys::open_keys;
pub use proofs::{Proof, proof};
pub use protocols::additions::{
    add_global_invariants, add_heads, add_keyed_calls, add_local, add_restarts,
};
pub use protocols::bare::bare;
pub use protocols::bounded::bounded;
pub use protocols::flow::flow;
pub use protocols::keyed::{KEY_OF_DATA, KEY_OF_PARTS, keyed};
pub use protocols::leases::add_leases;
pub use protocols::located;
pub use protocols::restarting::restarting;
pub use protocols::{Protocol, protocol, reducible, stateful};
pub use relays::{Placement, Relays, relays};
pub use renaming::renamed;
pub use rust::macro_call;
pub use specifications::{
    Size, Spelling, near_copies, specification, specification_in, specification_of, substitutions,
    threading,
};
pub use values::{message, parameters, size};
