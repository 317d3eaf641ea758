//! `evc explain`

use crate::failure::Outcome;
use crate::output::print;

/// Explain a diagnostic code, with a wrong and a right example; without a code, list all codes
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The code, as in `EV0101`, `ev0101` or `101`
    code: Option<String>,
}

/// Prints the explanation of a diagnostic code, or lists all codes.
pub fn run(arguments: &Arguments) -> Outcome {
    print(&evc_options::explain::explanation_text(arguments.code.as_deref())?)
}
