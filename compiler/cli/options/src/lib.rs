//! The options that the command `evc` and its WebAssembly module have in common, and what they mean
//! for [`evc_api`]. So both read a command line in the same way.
//!
//! Each of [`check`], [`sim`], [`verify`] and [`graph`] has the arguments of one command. All
//! commands have those of [`output`].

pub mod check;
mod failures;
pub mod graph;
mod json;
pub mod output;
pub mod sim;
pub mod verify;
