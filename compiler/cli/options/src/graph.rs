//! `evc graph`

use clap::ValueEnum;
use evc_api::{Answer, Diagnostics, Result};
use evc_chart::graph;
use evc_ir::System;

use crate::frontend::Frontend;
use crate::loading::load;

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
pub enum Format {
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
    pub file: String,
    /// The subject of the graph
    #[arg(long, value_enum, default_value = "roles")]
    what: What,
    /// The format
    #[arg(long, value_enum, default_value = "svg")]
    pub format: Format,
}

impl Arguments {
    /// Renders the requested graph of `system` in the requested format.
    fn render_graph(&self, system: &System) -> String {
        let graph = match self.what {
            What::Roles => graph::roles_graph(system),
            What::Machine => graph::machines_graph(system),
            What::Flow => graph::message_flow_graph(system),
        };
        match self.format {
            Format::Svg => graph::render_svg(&graph),
            Format::Dot => graph::render_dot(&graph),
            Format::Mermaid => graph::render_mermaid(&graph),
        }
    }
}

/// Prints the graph of a specification.
///
/// # Errors
/// If the specification cannot be run, or the graph cannot be printed.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    let analysis = load(&arguments.file, frontend)?.into_analysis();
    let system =
        evc_driver::lower(&analysis).map_err(|found| Diagnostics::new(&analysis.sources, found))?;
    frontend.print(&arguments.render_graph(&system))?;
    Ok(Answer::Yes)
}
