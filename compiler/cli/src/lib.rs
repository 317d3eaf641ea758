//! The `evc` command, as a library: cargo can start to compile a library, but not a program, before
//! its dependencies are finished.
//!
//! Each module of `cmd` is one command: its arguments, one call, and its output. The checking
//! commands call [`evc_api`], with `host` as its interface to this machine. The commands that the
//! WebAssembly module or the tests also run are in [`evc_options`], which prints and writes files
//! through `frontend`.
//!
//! Diagnostics about a specification are printed to standard error in the format of
//! `--message-format`, with exit status 1. Errors of files, ports and tools have status 2, an
//! incomplete search status 3.

mod cmd;
mod credentials;
mod deployment;
mod failure;
mod files;
mod frontend;
mod generated;
mod host;
mod interpreted;
mod interruption;
mod line;
mod manual;
mod output;
mod overwrite;
mod package;
mod predecessor;
mod script;
mod stepped;
mod terminal;
mod variant;

use std::process::ExitCode;

use clap::CommandFactory;
use evc_api::{Error, Reason};

use failure::Failure;
use line::Command;
pub use line::Line;
use output::Output;

/// Installs a panic hook that reports a failed stack allocation as an environment error with exit
/// status 2. If a search has used up the memory, that is reported instead.
fn install_stack_failure_hook() {
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        let reasons = [evc_base::stack::NO_ROOM, evc_runtime::stack::NO_ROOM];
        match panic.payload_as_str().filter(|reason| reasons.contains(reason)) {
            Some(reason) => {
                host::end_for_lack_of_memory();
                failure::print_error(&Reason { message: reason.to_owned(), help: None });
                std::process::exit(2);
            }
            None => {
                #[cfg(target_os = "linux")]
                evc_allocator::exit_if_exhausted();
                usual(panic);
            }
        }
    }));
}

/// Runs the command that the command line names, and returns its exit status. `version` is the text
/// for `--version`.
pub fn main(version: &'static str) -> ExitCode {
    #[cfg(target_os = "linux")]
    evc_allocator::install_abort_handler();
    install_stack_failure_hook();
    // Values may be nested deeply.
    interpreted::main().unwrap_or_else(|| evc_runtime::stack::ample(|| run_command(version)))
}

/// Parses the command line, runs the command, prints any error, and returns the exit status.
fn run_command(version: &'static str) -> ExitCode {
    // Choose the colours first, because help and usage errors are printed before parsing has
    // finished.
    terminal::find_colour_option(std::env::args_os())
        .into_iter()
        .for_each(terminal::set_colour_mode);
    let line = Line::parse_or_exit(version);
    let output = Output::new(&line.output);
    let result = match line.command {
        Command::New(arguments) => cmd::new::run(&arguments),
        Command::Check(arguments) => cmd::check::run(&arguments, &output),
        Command::Sim(arguments) => cmd::sim::run(&arguments, &output),
        Command::Verify(arguments) => cmd::verify::run(&arguments, &output),
        Command::Join(arguments) => cmd::join::run(&arguments),
        Command::Prove(arguments) => cmd::prove::run(&arguments, &output),
        Command::Conform(arguments) => cmd::conform::run(&arguments, &output),
        Command::History(arguments) => cmd::history::run(&arguments),
        Command::Drive(arguments) => cmd::drive::run(&arguments, &output),
        Command::Repl(arguments) => cmd::repl::run(&arguments, &output),
        Command::Run(arguments) => cmd::run::run(&arguments, &output),
        Command::Send(arguments) => cmd::send::run(&arguments, &output),
        Command::Log(arguments) => cmd::log::run(&arguments, &output),
        Command::Service(arguments) => cmd::service::run(&arguments, &output),
        Command::Build(arguments) => cmd::build::run(&arguments, &output),
        Command::Certs(arguments) => cmd::certs::run(&arguments),
        Command::Keys(arguments) => cmd::keys::run(&arguments),
        Command::Dump(arguments) => cmd::dump::run(&arguments, &output),
        Command::Graph(arguments) => cmd::graph::run(&arguments, &output),
        Command::Machine(arguments) => cmd::machine::run(&arguments, &output),
        Command::Explain(arguments) => cmd::explain::run(&arguments),
        Command::Doc(arguments) => cmd::doc::run(&arguments),
        Command::Fmt(arguments) => cmd::fmt::run(&arguments, &output),
        Command::Lsp(arguments) => cmd::lsp::run(&arguments),
        Command::Completions(arguments) => cmd::completions::run(&arguments, Line::command()),
    };
    let Err(failure) = result else { return ExitCode::SUCCESS };
    match &failure {
        Failure::Error(Error::Diagnostics(found)) => output.show(&found.sources, &found.all),
        Failure::Error(Error::Input(reason) | Error::Environment(reason)) => {
            failure::print_error(reason)
        }
        Failure::Reported | Failure::Incomplete => {}
    }
    ExitCode::from(failure.exit_status())
}
