//! Random specifications, and random parameters and messages for any specification.
//!
//! For tests that compare engines: the same generator, in the same state, gives the same.

#![allow(clippy::indexing_slicing, reason = "only tests use it, and a wrong index shall end them")]

mod choices;
mod claims;
mod classes;
mod comprehensions;
mod exprs;
mod formulas;
mod protocols;
mod records;
mod types;
mod values;

pub use classes::specification;
pub use formulas::formulas;
pub use protocols::{Protocol, protocol};
pub use values::{message, parameters, size};
