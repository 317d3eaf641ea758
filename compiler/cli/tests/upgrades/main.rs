//! One version of a specification takes over from another, as a user does it: with both engines.

#![cfg(unix)]

mod checks;
mod lineage;
mod messages;
mod notes;
mod pairs;
mod released;
mod rust_types;
mod signatures;
mod site;
mod states;
mod verifications;
mod versions;
