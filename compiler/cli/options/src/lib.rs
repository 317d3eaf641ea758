//! The commands that more than one [`Frontend`] runs: the program `evc`, its WebAssembly module, or
//! a test with files in memory. So all front ends parse a command line in the same way, call
//! [`evc_api`] in the same way, and print the same bytes.
//!
//! Each of [`check`], [`sim`], [`verify`], [`prove`], [`conform`] and [`graph`] has the `Arguments`
//! of one command, and a function `run` that returns its answer. [`explain`] only returns a text.
//! All commands have the options of [`output`].
//!
//! Like the library, this crate has no terminal, files, signals, threads or clock of its own.

pub mod check;
pub mod conform;
pub mod explain;
mod failures;
pub mod frontend;
pub mod graph;
mod json;
mod loading;
pub mod output;
pub mod overrides;
pub mod prove;
mod run_files;
pub mod sim;
pub mod verify;

pub use frontend::Frontend;
pub use overrides::Overrides;
pub use run_files::RunFiles;
