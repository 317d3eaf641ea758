//! Clusters of servers as processes, with real clients.

#![allow(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test ends at what it does not expect"
)]

mod certificates;
mod durable;
mod faults;
mod machines;
mod monitor;
mod pbft;
mod raft;
mod restarts;
mod store;
mod talk;
mod upgrade;
mod version;
