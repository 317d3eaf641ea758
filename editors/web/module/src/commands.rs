//! The commands of the WebAssembly module. Each prints the same bytes as the native `evc` program.

use std::path::Path;

use clap::Parser;
use evc_api::{Answer, Error, Host, Specification};
use evc_options::frontend::needs_program_error;
use evc_options::output::{MessageFormat, Options};
use evc_options::{Frontend, check, explain, graph, sim, verify};

use crate::abi::{self, Service};
use crate::files::HostFiles;
use crate::host::Module;

/// The part of evc that needs no installation
#[derive(Parser)]
#[command(name = "evc", version)]
struct Line {
    #[command(flatten)]
    output: Options,
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    Check(check::Arguments),
    Sim(Box<sim::Arguments>),
    Verify(Box<verify::Arguments>),
    Graph(graph::Arguments),
    /// Explain a diagnostic code; without a code, list all codes
    Explain {
        /// The code, as in `EV0101`
        code: Option<String>,
    },
    #[command(external_subcommand)]
    Other(Vec<String>),
}

/// Runs the command line `words`, without the leading `evc`, and returns its exit status.
pub fn run<'w>(words: impl Iterator<Item = &'w str>) -> u8 {
    let Line { output, command } = match Line::try_parse_from(["evc"].into_iter().chain(words)) {
        Ok(line) => line,
        Err(error) => {
            let service = if error.use_stderr() { Service::Errors } else { Service::Output };
            abi::tell(service, &error.to_string());
            return error.exit_code() as u8;
        }
    };
    let host = Module::new(&output);
    let answer = evc_runtime::stack::ample(|| match &command {
        Command::Check(arguments) => check::run(arguments, &host),
        Command::Sim(arguments) => sim::run(arguments, &host),
        Command::Verify(arguments) => {
            verify::run(arguments, &host.with_progress(arguments.progress))
        }
        Command::Graph(arguments) => graph::run(arguments, &host),
        Command::Explain { code } => {
            host.print(&explain::explanation_text(code.as_deref())?).map(|()| Answer::Yes)
        }
        Command::Other(words) => Err(needs_program_error(&format!(
            "evc {}",
            words.first().expect("a command has a name")
        ))),
    });
    answer.map(Answer::exit_status).unwrap_or_else(|error| {
        match &error {
            Error::Diagnostics(found) => host.warn(found),
            reason => abi::tell(Service::Errors, &reason.to_string()),
        }
        error.exit_status()
    })
}

/// Prints the diagnostics of a configuration as JSON. Prints nothing if the specification has
/// errors.
pub fn diagnose(specification: &str, configuration: &str) {
    let reading = Specification::load(HostFiles, specification)
        .and_then(|specification| specification.read_configuration(Path::new(configuration)));
    if let Ok(reading) = reading {
        let text = MessageFormat::Json.render(&reading.sources, &reading.findings, false);
        abi::tell(Service::Output, &text);
    }
}
