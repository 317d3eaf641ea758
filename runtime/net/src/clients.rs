//! Clients: external locations that send inputs to nodes, and receive their outputs.

pub mod calls;
pub mod client;
pub mod companion;
pub mod drive;
pub mod embedded;
pub mod gateway;
pub mod switch;
mod value;
