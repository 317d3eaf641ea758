//! Runs message automata without a Rust toolchain.
//!
//! A [`Program`] is a system with values for its parameters, compiled once into closures that
//! access numbered slots; events need no look-up by name. [`Program::at`] returns the [`Machine`]
//! for a location, a [`Process`](evc_runtime::Process) like a generated one, and
//! [`Program::schema`] returns the messages.
//!
//! Reading order: `compile` turns a system into closures, and `execution` runs them. `memoized`
//! remembers what they compute, for searches.

mod compile;
mod execution;
mod machine;
mod memoized;
mod program;
mod responses;
mod schema;
mod storage;
mod stored;
mod typed;

#[cfg(test)]
mod tests;

pub use evc_runtime::dynamic::Message;
pub use machine::Machine;
pub use memoized::{Heed, Memoized, unknown};
pub use program::{Program, Unusable};
pub use responses::{Response, Responses};
pub use schema::{Messages, table};
