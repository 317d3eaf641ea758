//! `evc join`: adds up the results of the parts of a search.

use std::path::PathBuf;

use evc_api::{Disk, parts};

use crate::failure::{Outcome, outcome_of_answer};
use crate::files::write;
use crate::output::print;
use crate::overwrite::Inputs;

/// Join the results of the parts of a search, and keep the shortest counterexample
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Files with the output of `evc sim --part` or `evc verify --part`; `-` for standard input
    #[arg(required = true)]
    files: Vec<String>,
    /// Write the trace of the shortest counterexample to a file, for `evc sim --replay`
    #[arg(long, value_name = "OUT")]
    trace: Option<PathBuf>,
    /// Print the report as one line of JSON
    #[arg(long)]
    json: bool,
}

/// Prints the combined results of the parts of a search, and writes the shortest counterexample.
pub fn run(arguments: &Arguments) -> Outcome {
    Inputs::default().with_files(&arguments.files).check_outputs(&arguments.trace)?;
    let joined = parts::join(&Disk, &arguments.files)?;
    if arguments.json {
        print(&joined.json())?;
    } else {
        print(&joined.text)?;
    }
    if let (Some(worst), Some(path)) = (&joined.worst, &arguments.trace) {
        write(path, &worst.trace)?;
    }
    outcome_of_answer(joined.answer)
}
