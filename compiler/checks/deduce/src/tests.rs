//! Tests.

mod axioms;
mod expressions;
mod model;
mod simulated;
