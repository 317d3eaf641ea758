//! `evc check`

pub use evc_options::check::Arguments;

use crate::failure::{Outcome, outcome_of_answer};
use crate::host::Local;
use crate::output::Output;

/// Checks all files, even if some have errors.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    outcome_of_answer(evc_options::check::run(arguments, &Local::new(output))?)
}
