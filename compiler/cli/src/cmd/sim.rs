//! `evc sim`

pub use evc_options::sim::Arguments;

use crate::failure::{Outcome, outcome_of_answer};
use crate::host::{Local, disk};
use crate::output::Output;

/// Simulates the requested runs, and prints the results. A long trace is buffered in a temporary
/// file.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let frontend = Local { disk: Some(disk::temporary()), ..Local::new(output) };
    outcome_of_answer(evc_options::sim::run(arguments, &frontend)?)
}
