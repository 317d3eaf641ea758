//! The phases of the compiler, and its access to files.
//!
//! Start with [`compile`](mod@compile), which calls the phases in order. [`loader`] is the only
//! module that reads files, [`config`] reads configurations, [`render`] prints diagnostics,
//! [`report`] adapts them for miette, [`dump`] prints the result of each phase, and [`toplevel`]
//! analyses what a user enters after loading a specification. [`rust`] translates a specification
//! inside a Rust file, for the macro and for the commands.

pub mod compile;
pub mod config;
pub mod doc;
mod dropped;
pub mod dump;
pub mod explain;
mod files;
mod include;
mod library;
pub mod loader;
mod proof;
pub mod render;
pub mod report;
mod root;
pub mod rust;
pub mod snapshot;
pub mod toplevel;

#[cfg(test)]
mod tests;

pub use compile::{
    analyse, analyse_call, analyse_file, analyse_text, analyse_with_proof,
    analyse_with_whole_library, check, is_proof_warning, warnings_to_run,
};
pub use evc_spec::{
    Analysis, FewerPasses, Silent, check_runnable, check_runnable_by_reference, constructor_names,
    kept_records, lower, lower_keeping_functions, lower_observed,
};
pub use files::Files;
pub use include::format;
pub use library::{library_files, library_names};
pub use loader::{Disk, LoadError, Loader, Memory};
pub use proof::{proof_path, specification_of_proof};
