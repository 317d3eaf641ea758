//! Type erasure: messages, processes, schemas and specifications behind trait objects.
//!
//! A node is generic, so rustc compiles it in the crate that names its process, again after each
//! edit of the specification. A node for the types here is compiled once, with this crate. The
//! price is a box for each message and an indirect call for each step.

mod message;
mod process;
mod schema;
mod specification;

pub(crate) use process::AnyProcess;
pub(crate) use schema::AnySchema;
pub(crate) use specification::AnySpecification;
