//! `evc repl`: evaluates expressions, and lets users send events to classes.
//!
//! The reference interpreter evaluates everything. `line` parses the input, `dialogue` answers it,
//! `watched` stores the selected class and its events, `shown` prints values, and `editor` handles
//! terminals. Scripts on standard input get the same answers.

mod dialogue;
mod editor;
mod line;
mod placement;
mod shown;
mod watched;

use std::io::{BufRead, ErrorKind, IsTerminal};
use std::path::PathBuf;

use evc_driver::{Disk, Memory};

use evc_api::Error;
use evc_options::overrides::{Overrides, requiring_config};

use crate::deployment::configure_analysis;
use crate::failure::{Failure, Outcome, environment_error, input_error, print_error};
use crate::output::Output;
use crate::script::open_script;
use crate::terminal;
use dialogue::{Dialogue, Next};

/// Evaluate expressions, and feed events to event classes interactively
#[derive(Debug, clap::Args)]
#[command(mut_arg("with", requiring_config))]
pub struct Arguments {
    /// The specification whose declarations are in scope, besides the library
    file: Option<String>,
    /// A configuration, which gives the parameters their values
    #[arg(long, short, value_name = "CONFIG", requires = "file")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
}

/// Runs the REPL, interactively on a terminal, or else on the script in standard input.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let analysis = match arguments.file.as_deref() {
        Some("-") => {
            return Err(input_error(
                "standard input is used for the entries: name the file of the specification",
            ));
        }
        Some(path) => {
            let analysis = evc_driver::analyse(&Disk, path).map_err(environment_error)?;
            // Warnings are for the author of the specification, so only errors are shown here.
            if !analysis.has_no_errors() {
                output.report(&analysis.sources, &analysis.diagnostics)?;
            }
            analysis
        }
        None => {
            let mut nothing = Memory::default();
            nothing.insert("", "");
            evc_driver::analyse(&nothing, "").map_err(environment_error)?
        }
    };
    let mut dialogue = match &arguments.config {
        None => Dialogue::new(&Disk, &analysis, *output),
        Some(config) => {
            let deployment = configure_analysis(analysis, config, &arguments.overrides, output)?;
            let mut dialogue = Dialogue::new(&Disk, &deployment.analysis, *output);
            dialogue.configure(&deployment)?;
            dialogue
        }
    };
    if std::io::stdin().is_terminal() && std::io::stdout().is_terminal() {
        editor::run_interactive(&mut dialogue, terminal::is_stdout_coloured())
    } else {
        run_script(&mut dialogue, open_script().map_err(environment_error)?)
    }
}

/// Executes all lines of a script, even if some have errors.
fn run_script(dialogue: &mut Dialogue<'_>, mut script: impl BufRead) -> Outcome {
    let mut entry = String::new();
    let mut first = 1;
    let mut number = 0;
    let mut failed = false;
    loop {
        number += 1;
        let read = script.read_line(&mut entry).map_err(|error| match error.kind() {
            ErrorKind::InvalidData => environment_error(format!(
                "line {number} of standard input is not UTF-8; save the script as UTF-8"
            )),
            _ => environment_error(error),
        })?;
        if read > 0 && line::is_unfinished(&dialogue.declarations(), &entry) {
            continue;
        }
        match evaluate_and_report(dialogue, &entry, first)? {
            Some(Next::Quit) => break,
            Some(Next::Continue) => {}
            None => failed = true,
        }
        if read == 0 {
            break;
        }
        entry.clear();
        first = number + 1;
    }
    if failed { Err(Failure::Reported) } else { Ok(()) }
}

/// Evaluates the entry `text`, which begins at `line` of the input, and prints the result. If the
/// entry is invalid, prints the errors and returns `None`.
fn evaluate_and_report(
    dialogue: &mut Dialogue<'_>,
    text: &str,
    line: u32,
) -> Outcome<Option<Next>> {
    match dialogue.execute_entry(text.trim_end(), line) {
        Ok(next) => Ok(Some(next)),
        Err(Failure::Reported | Failure::Incomplete) => Ok(None),
        Err(Failure::Error(Error::Input(reason))) => {
            print_error(&reason);
            Ok(None)
        }
        Err(failure @ Failure::Error(_)) => Err(failure),
    }
}
