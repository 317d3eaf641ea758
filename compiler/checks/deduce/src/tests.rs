//! Tests of the prover. `expressions`, `axioms` and `simulated` compare its terms with the engines,
//! in a `model`. The others run the solver.

mod announcers;
mod axioms;
mod examples;
mod expressions;
mod forms;
mod kit;
mod mistakes;
mod model;
mod random;
mod simulated;
