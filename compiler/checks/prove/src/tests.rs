//! Tests of the public functions, with a solver.

pub mod kit;
mod learn;
mod proofs;
mod same;
