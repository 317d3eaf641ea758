//! `evc verify`

pub use evc_options::verify::Arguments;

use crate::failure::{Outcome, outcome_of_answer};
use crate::host::Local;
use crate::output::Output;

/// Verifies the requested specifications, and prints the results.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    outcome_of_answer(evc_options::verify::run(arguments, &Local::new(output))?)
}
