//! Generates readable Rust from message automata.
//!
//! The code is built as tokens, never as text, and printed once by `rust::print`. It refers to the
//! runtime's paths, but this crate does not depend on the runtime. Each specification becomes one
//! module: parameters, messages, state, one method for each action, and the function that returns
//! the process for a location. [`generate`], the only entry point, refuses what Rust cannot express
//! yet.
//!
//! Names, type arguments and shared code follow from the IR. No pass looks for them in the finished
//! code, where a field of the specification could be mistaken for a variable of the generator.
//!
//! Methods change the state in place. For the records in the state of a node, [`evc_ir::in_place`]
//! has decided how, and `procedures` and `undo` print that. In all other variables, an old value is
//! kept only if it is read after the change, or if a later fault could undo the change. Spawned
//! machines live in an `evc_runtime::Group`, which finds them by key, and rolls them back where a
//! later fault is possible. `copies` describes the collections of the state that are still copied.

mod rust;

pub use rust::{NotedModule, Rust, generate};
