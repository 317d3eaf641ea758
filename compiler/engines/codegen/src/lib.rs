//! Generates readable Rust from message automata.
//!
//! The code is built as tokens, never as text, and printed once by `rust::print`. It refers to the
//! runtime's paths, but this crate does not depend on the runtime. Each specification becomes one
//! module: parameters, messages, state, one method for each action, and the function that returns
//! the process for a location. [`generate`], the only entry point, rejects what Rust cannot express
//! yet.
//!
//! Names, type arguments and shared code are derived from the IR. No pass searches the finished
//! code for them, because there a field of the specification could be mistaken for a variable of
//! the generator.
//!
//! Methods change the state in place. For the records in the state of a node, [`evc_ir::in_place`]
//! has decided how, and the modules `procedures` and `undo` generate that code. For all other
//! variables, the old value is saved only if it is read after the change, or if a later run-time
//! error could roll the change back. Spawned machines live in an `evc_runtime::Group`, which finds
//! them by key, and rolls them back where a later run-time error is possible. The module `copies`
//! reports the collections of the state that are still copied.

mod rust;

pub use rust::{NotedModule, Rust, generate};
