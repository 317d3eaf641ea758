//! `evc graph`

use std::io::{IsTerminal, Write};

use clap::ValueEnum;
use evc_chart::graph;

use crate::deployment;
use crate::failure::Outcome;
use crate::output::{Output, print};

/// The subject of a graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum What {
    /// The roles, and the messages that they send each other.
    Roles,
    /// The machines with their states and actions, and which spawns which.
    Machine,
    /// Which messages cause which, and the machines that handle them.
    Flow,
}

/// How a graph is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A picture.
    Svg,
    /// For Graphviz.
    Dot,
    /// For documents that show Mermaid.
    Mermaid,
}

/// Draw the roles of a specification, its machines, or the flow of its messages
///
/// The picture goes to standard output: `evc graph ring.evml > ring.svg`
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification; `-` is standard input
    file: String,
    /// The subject of the graph
    #[arg(long, value_enum, default_value = "roles")]
    what: What,
    /// The format
    #[arg(long, value_enum, default_value = "svg")]
    format: Format,
}

/// Prints the graph of a specification, which must be runnable.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let analysis = deployment::analyse(&arguments.file, output)?;
    let system = deployment::lower(&analysis, output)?;
    let graph = match arguments.what {
        What::Roles => graph::roles(&system),
        What::Machine => graph::machines(&system),
        What::Flow => graph::flow(&system),
    };
    print(&match arguments.format {
        Format::Svg => graph::svg(&graph),
        Format::Dot => graph::dot(&graph),
        Format::Mermaid => graph::mermaid(&graph),
    })?;
    if arguments.format == Format::Svg && std::io::stdout().is_terminal() {
        // If standard error is closed, the note is lost; the picture is printed anyway.
        let _ = writeln!(
            std::io::stderr(),
            "note: this is a picture: write it to a file, as in `evc graph FILE > graph.svg`"
        );
    }
    Ok(())
}
