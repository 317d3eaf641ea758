//! Prints diagnostics, according to options that all commands have.

use std::io::Write;

use evc_api::Error;
use evc_base::{Diagnostic, SourceMap};
use evc_options::output::{MessageFormat, Options};

use crate::failure::{Failure, Outcome, environment_error};
use crate::terminal;

/// Prints diagnostics.
#[derive(Clone, Copy, Debug)]
pub struct Output {
    color: bool,
    format: MessageFormat,
}

impl Output {
    /// Creates the printer for diagnostics from the global options, and sets the program's colour
    /// mode.
    pub fn new(arguments: &Options) -> Self {
        terminal::set_colour_mode(arguments.color);
        Self { color: terminal::is_stderr_coloured(), format: arguments.message_format }
    }

    /// Prints diagnostics to standard error.
    pub fn show(&self, sources: &SourceMap, diagnostics: &[Diagnostic]) {
        let text = self.format.render(sources, diagnostics, self.color);
        // If standard error is closed, the exit status still reports the error.
        let _ = std::io::stderr().write_all(text.as_bytes());
    }

    /// Prints diagnostics; fails if one of them is an error.
    pub fn report(&self, sources: &SourceMap, diagnostics: &[Diagnostic]) -> Outcome {
        self.show(sources, diagnostics);
        if diagnostics.iter().any(Diagnostic::is_error) { Err(Failure::Reported) } else { Ok(()) }
    }

    /// If `result` is an error with diagnostics, prints them at once and returns
    /// `Failure::Reported`. This is for a command that goes on after an error.
    pub fn print_diagnostics_of<T>(&self, result: evc_api::Result<T>) -> Outcome<T> {
        result.map_err(|error| match error {
            Error::Diagnostics(found) => {
                self.show(&found.sources, &found.all);
                Failure::Reported
            }
            error => error.into(),
        })
    }
}

/// Prints a result to standard output. A closed output is not an error.
pub fn print(text: &(impl AsRef<[u8]> + ?Sized)) -> Outcome {
    print_with(|out| out.write_all(text.as_ref()))
}

/// Like [`print()`], for a result that a function writes piece by piece.
pub fn print_with(write: impl FnOnce(&mut dyn Write) -> std::io::Result<()>) -> Outcome {
    let mut out = std::io::stdout().lock();
    match write(&mut out).and_then(|()| out.flush()) {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
            Err(environment_error(format!("cannot write to standard output: {error}")))
        }
        _ => Ok(()),
    }
}
