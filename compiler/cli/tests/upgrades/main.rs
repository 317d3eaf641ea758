//! One version of a specification takes over from another, as a user does it: with both engines.
//!
//! The name of this program is part of the Rust types in the stored folder `released/notes`.

#![cfg(unix)]

mod checks;
mod lineage;
mod messages;
mod notes;
mod pairs;
mod released;
mod restarts;
mod rust_types;
mod signatures;
mod site;
mod states;
mod verifications;
mod versions;

use evc_tests::{cluster, command};
