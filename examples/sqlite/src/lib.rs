//! A table in SQLite that moves between nodes.

pub mod messages;
pub mod node;
pub mod store;
pub mod user;
