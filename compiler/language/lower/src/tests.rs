//! Tests, from text to the text form of the IR. Lowering verifies its result in builds with debug
//! assertions, so every system here is verified.

mod choices;
mod classes;
mod combinators;
mod delegation;
mod faults;
mod functions;
mod kit;
mod loops;
mod offers;
mod refused;
mod sharing;
mod states;
mod unfolding;
mod values;
