//! One version of a specification takes over from another, as a user does it: with both engines.

#![cfg(unix)]

#[path = "upgrades/checks.rs"]
mod checks;
#[allow(dead_code, reason = "these tests have no ring")]
#[path = "kit/cluster.rs"]
mod cluster;
#[path = "kit/command.rs"]
mod command;
#[path = "upgrades/lineage.rs"]
mod lineage;
#[path = "upgrades/messages.rs"]
mod messages;
#[path = "upgrades/notes.rs"]
mod notes;
#[path = "upgrades/pairs.rs"]
mod pairs;
#[path = "upgrades/released.rs"]
mod released;
#[path = "upgrades/rust_types.rs"]
mod rust_types;
#[path = "upgrades/signatures.rs"]
mod signatures;
#[path = "upgrades/site.rs"]
mod site;
#[path = "upgrades/states.rs"]
mod states;
#[path = "upgrades/verifications.rs"]
mod verifications;
#[path = "upgrades/versions.rs"]
mod versions;
