//! Partial evaluation: evaluates what the program determines without an event.
//!
//! `eval` reduces an expression to a `value`, `apply` applies functions to values, `matching`
//! compiles `case`, and `library` implements the primitives. The rest becomes statements of the
//! current action (`builder`, `bindings`) or a function of the system (`functions`). `key` decides
//! which classes and functions are lowered only once, and `kept` decides which stay as they are
//! written. `outlining` keeps the size of the system proportional to the specification.

mod apply;
mod bindings;
pub(crate) mod builder;
pub(crate) mod capture;
pub(crate) mod collections;
mod components;
mod destructuring;
mod differences;
mod equality;
mod eval;
pub(crate) mod functions;
mod generators;
mod kept;
pub(crate) mod key;
mod library;
pub(crate) mod matching;
pub(crate) mod outlining;
pub(crate) mod place;
mod primitive;
pub(crate) mod records;
pub(crate) mod signing;
pub(crate) mod types;
pub(crate) mod value;
