//! `evc conform`

pub use evc_options::conform::Arguments;

use crate::failure::{Outcome, answered};
use crate::host::Local;
use crate::output::Output;

/// Explains a log, and prints the result.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    answered(evc_options::conform::run(arguments, &Local::new(output))?)
}
