//! `evc prove`

pub use evc_options::prove::Arguments;

use crate::failure::{Outcome, outcome_of_answer};
use crate::host::Local;
use crate::output::Output;

/// Tries to prove the claims, and prints the results as they come.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    outcome_of_answer(evc_options::prove::run(arguments, &Local::new(output))?)
}
