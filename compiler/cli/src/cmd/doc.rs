//! `evc doc`

use evc_driver::doc;

use crate::failure::{Outcome, input};
use crate::output::print;

/// List the functions of the standard library with types and descriptions
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The names to list, or parts of them [default: all]
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    /// Write Markdown
    #[arg(long)]
    markdown: bool,
}

/// Prints the documentation of the requested names, or of the whole library.
pub fn run(arguments: &Arguments) -> Outcome {
    let files = doc::only(doc::library(), &arguments.names)
        .map_err(|unknown| input(&unknown).help(unknown.help()))?;
    print(&if arguments.markdown { doc::markdown(&files) } else { doc::text(&files) })
}
