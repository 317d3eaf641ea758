//! Tests of the prover. `expressions`, `axioms` and `simulated` compare its terms with the engines,
//! in the `model`. The others run the solver.

mod announcers;
mod axioms;
mod examples;
mod expressions;
mod forms;
mod kit;
mod mistakes;
mod random;
mod simulated;
mod symbols;
