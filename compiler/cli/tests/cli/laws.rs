//! Laws and oracles on random protocols. They draw command lines, so that a difference can be
//! repeated with the command, and ask the library in this process.

mod arguments;
pub mod campaign;
mod constraints;
mod equations;
mod histories;
mod learning;
mod logs;
mod proofs;
mod rankings;
mod reached;
mod seeds;
mod suites;
pub mod verdicts;
