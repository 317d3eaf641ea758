//! Nodes as processes that talk over TCP: interpreted ones, and generated ones.
//!
//! The slow tests of `native` build packages in the same folder as those of the program `upgrades`.
//! They must stay in different programs, which cargo runs one after the other.

mod native;
mod tcp;

use evc_tests::{cluster, command, gateway};
