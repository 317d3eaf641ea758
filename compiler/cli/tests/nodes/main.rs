//! Nodes as processes that talk over TCP, and their upgrades.
//!
//! The slow tests of `upgrades` build packages in the same folder as `build::native` of the program
//! `cli`. They must stay in different programs, which cargo runs one after the other.

#[allow(dead_code, reason = "both programs share it")]
#[path = "../kit/cluster.rs"]
mod cluster;
#[allow(dead_code, reason = "both programs share it")]
#[path = "../kit/command.rs"]
mod command;
#[allow(dead_code, reason = "both programs share it")]
#[path = "../kit/gateway.rs"]
mod gateway;
mod tcp;
mod upgrades;
