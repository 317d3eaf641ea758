//! `evc prove`

pub use evc_options::prove::Arguments;

use crate::failure::{Outcome, answered};
use crate::host::Local;
use crate::output::Output;

/// Tries to prove the claims, and prints the results as they come.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    answered(evc_options::prove::run(arguments, &Local::new(output))?)
}
