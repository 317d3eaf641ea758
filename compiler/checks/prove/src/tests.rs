//! Tests of the public functions, with a solver.

mod forms;
pub mod kit;
mod learn;
mod proofs;
mod protocols;
mod rankings;
mod same;
mod texts;
mod triggers;
