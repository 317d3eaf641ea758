//! `evc dump`

use clap::ValueEnum;
use evc_driver::dump;

use crate::deployment;
use crate::failure::{Outcome, environment_error};
use crate::output::{Output, print};

/// A phase of the compiler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Phase {
    /// Tokens with their places.
    Tokens,
    /// The syntax tree.
    Ast,
    /// The typed tree: the type of every declaration.
    Hir,
    /// The properties and messages as logical statements.
    Semantics,
    /// The message automata.
    Ir,
}

/// Print the result of one phase of the compiler
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification; `-` is standard input
    file: String,
    /// The phase
    #[arg(long, value_enum)]
    phase: Phase,
}

/// Prints the result of a compiler phase, even if the specification has errors that only later
/// phases would report.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let analysis =
        evc_driver::analyse(&evc_driver::Disk, &arguments.file).map_err(environment_error)?;
    // A Rust file that cannot be translated yields no evml source whose tokens could be shown.
    if analysis.sources.source(analysis.file).text.is_empty() && !analysis.has_no_errors() {
        return output.report(&analysis.sources, &analysis.diagnostics);
    }
    match arguments.phase {
        Phase::Tokens => print(&dump::tokens(&analysis)),
        Phase::Ast => print(&dump::ast(&analysis)),
        Phase::Hir => {
            print(&dump::types(&analysis))?;
            output.report(&analysis.sources, &analysis.diagnostics)
        }
        Phase::Semantics => {
            output.report(&analysis.sources, &analysis.diagnostics)?;
            print(&dump::semantics(&analysis))
        }
        Phase::Ir => {
            output.report(&analysis.sources, &analysis.diagnostics)?;
            print(&dump::ir(&deployment::lower(&analysis, output)?))
        }
    }
}
