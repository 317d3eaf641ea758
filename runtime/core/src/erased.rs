//! Type erasure: messages, processes, schemas and specifications behind trait objects.
//!
//! Nodes and simulations are generic, so rustc compiles them for each process, and again after each
//! edit of its specification. With the types here they are compiled once. The price is a box for
//! each message and an indirect call for each step.

mod message;
mod process;
mod schema;
mod specification;

pub use message::AnyMsg;
pub use process::AnyProcess;
pub use schema::AnySchema;
pub use specification::AnySpecification;
