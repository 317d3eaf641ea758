//! `evc graph`

use std::io::{IsTerminal, Write};

pub use evc_options::graph::Arguments;
use evc_options::graph::Format;

use crate::failure::Outcome;
use crate::host::Local;
use crate::output::Output;

/// Prints the graph of a specification, which must be runnable.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    evc_options::graph::run(arguments, &Local::new(output))?;
    if arguments.format == Format::Svg && std::io::stdout().is_terminal() {
        // If standard error is closed, the note is lost; the picture is printed anyway.
        let _ = writeln!(
            std::io::stderr(),
            "note: this is a picture: write it to a file, as in `evc graph FILE > graph.svg`"
        );
    }
    Ok(())
}
