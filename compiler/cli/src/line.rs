//! The command line.

mod help;

use clap::error::ErrorKind;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use evc_options::output::Options;

use crate::cmd;

/// Check, simulate, verify, run and build distributed protocols written in evml.
#[derive(Debug, Parser)]
#[command(name = "evc", version, max_term_width = 100)]
pub struct Line {
    #[command(flatten)]
    pub(crate) output: Options,
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Line {
    /// Parses the program's arguments. Exits after printing the help, the `version`, or a usage
    /// error.
    pub(crate) fn parse_or_exit(version: &'static str) -> Self {
        let mut command = Self::command().version(version);
        let matches = command.try_get_matches_from_mut(std::env::args_os());
        let matches = matches.unwrap_or_else(|error| match error.kind() {
            // Arranging the help takes time, so do it only when the help is shown.
            ErrorKind::DisplayHelp | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
                help::arrange_help(Self::command().version(version)).get_matches()
            }
            _ => error.exit(),
        });
        Self::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    New(cmd::new::Arguments),
    Check(cmd::check::Arguments),
    Sim(cmd::sim::Arguments),
    Verify(cmd::verify::Arguments),
    Join(cmd::join::Arguments),
    Prove(cmd::prove::Arguments),
    Conform(cmd::conform::Arguments),
    History(cmd::history::Arguments),
    Drive(cmd::drive::Arguments),
    Repl(cmd::repl::Arguments),
    Run(cmd::run::Arguments),
    Send(cmd::send::Arguments),
    Log(cmd::log::Arguments),
    Service(cmd::service::Arguments),
    Build(cmd::build::Arguments),
    Certs(cmd::certs::Arguments),
    Keys(cmd::keys::Arguments),
    Dump(cmd::dump::Arguments),
    Graph(cmd::graph::Arguments),
    Machine(cmd::machine::Arguments),
    Explain(cmd::explain::Arguments),
    Doc(cmd::doc::Arguments),
    Fmt(cmd::fmt::Arguments),
    Lsp(cmd::lsp::Arguments),
    Completions(cmd::completions::Arguments),
}
