//! Campaigns: long comparisons of the engines on random specifications. `.ci/campaign` runs them.
//!
//! A campaign writes its specifications to files, and gives each batch of them to a *worker*, a
//! process of its own. So a specification that exhausts the stack, the memory or the time fails
//! alone. For generated Rust, the worker is a program with one module for each specification.
//!
//! Reading order: `engine` gives all engines one interface, `comparison` compares them on one
//! specification, and `verdict` is the result. `worker` is both ends of a worker, `native` compiles
//! one, `shrinking` makes a failure small, and `campaign` joins them.

mod campaign;
mod comparison;
mod engine;
mod native;
mod shrinking;
mod verdict;
mod worker;

pub use campaign::{Campaign, Engines};
pub use engine::{Installation, Installer, erased};
pub use native::Libraries;
pub use verdict::shorten_panics;
pub use worker::{WORK, work};
