//! Runs message automata without a Rust toolchain.
//!
//! A [`Program`] is a system with values for its parameters, compiled once into closures that
//! access numbered slots; events need no look-up by name. [`Program::at`] returns the [`Machine`]
//! for a location, a [`Process`](evc_runtime::Process) like a generated one, and
//! [`Program::schema`] returns the messages.
//!
//! Reading order: `compile` turns a system into closures, and `execution` runs them. `memoized`
//! caches what they compute, for searches.
//!
//! In a step, the new value of each variable or field depends on few others, often only through a
//! value that is computed from them. So `memoized` caches the result of each slice of an action by
//! the IDs of these values (M. Weiser, 1981; the dependency matrices of S. Blom, J. van de Pol and
//! M. Weber, 2010). If one variable holds the whole state, code runs on symbolic inputs, and a
//! decision tree records which parts it reads (A. Heydon, R. Levin, Y. Yu, 2000).
//!
//! For Byzantine nodes, `memoized::reaction` finds the messages that change something, by choosing
//! their parts in the order in which code reads them (C. Boyapati, S. Khurshid, D. Marinov, 2002).
//! `responses` finds messages with the same effect by partial evaluation (N. Jones, C. Gomard, P.
//! Sestoft, 1993).

mod branches;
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

pub use branches::Branches;
pub use evc_runtime::dynamic::Message;
pub use machine::Machine;
pub use memoized::{Memoized, Reaction, unknown};
pub use program::{Program, Unusable};
pub use responses::{Response, Responses};
pub use schema::{Messages, table};
