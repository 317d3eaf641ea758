//! `evc conform`

pub use evc_options::conform::Arguments;

use crate::failure::{Outcome, outcome_of_answer};
use crate::host::Local;
use crate::output::Output;

/// Checks that the log of another program conforms to the specification, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    outcome_of_answer(evc_options::conform::run(arguments, &Local::new(output))?)
}
