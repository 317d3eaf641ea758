//! Failures of commands, with their exit statuses.

use std::fmt::Display;
use std::io::Write;

use evc_api::{Answer, Error, Palette, Reason};
use evc_net::printable_lines;

use crate::terminal;

/// Why a command failed. This determines the exit status.
#[derive(Debug)]
pub enum Failure {
    /// The diagnostics or the violation have already been printed: status 1.
    Reported,
    /// No user error was found, but a search was incomplete or a program is miscompiled. This has
    /// already been printed: status 3.
    Incomplete,
    /// An error that has not been printed yet.
    Error(Error),
}

impl Failure {
    /// The exit status.
    pub fn exit_status(&self) -> u8 {
        match self {
            Self::Reported => Answer::No.exit_status(),
            Self::Incomplete => Answer::Unknown.exit_status(),
            Self::Error(error) => error.exit_status(),
        }
    }

    /// Adds the hint `help` to an error that has not been printed yet.
    pub fn help(self, help: impl Display) -> Self {
        match self {
            Self::Error(error) => Self::Error(error.help(help)),
            printed => printed,
        }
    }

    /// Converts the failure to an `Error`, for a callback that returns to the library.
    ///
    /// # Panics
    /// If the failure is `Reported` or `Incomplete`, which have already been printed.
    pub fn into_error(self) -> Error {
        let Self::Error(error) = self else { panic!("a host returns its errors to the library") };
        error
    }
}

/// The result of a command.
pub type Outcome<T = ()> = Result<T, Failure>;

impl<E: Into<Error>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self::Error(error.into())
    }
}

/// Converts an `answer` that has already been printed to the command's outcome, which determines
/// the exit status.
pub fn outcome_of_answer(answer: Answer) -> Outcome {
    match answer {
        Answer::Yes => Ok(()),
        Answer::Unknown => Err(Failure::Incomplete),
        Answer::No => Err(Failure::Reported),
    }
}

/// Returns the failure for an error of the environment, such as a file or a tool (exit status 2).
pub fn environment_error(error: impl Display) -> Failure {
    Error::environment(error).into()
}

/// Returns the failure for an error in the user's input (exit status 1).
pub fn input_error(error: impl Display) -> Failure {
    Error::input(error).into()
}

/// Converts an error of the runtime to an input error if `exit_code` is 1, and otherwise to an
/// environment error.
pub fn error_with_exit_code(error: impl Display, exit_code: u8) -> Failure {
    if exit_code == 1 { input_error(error) } else { environment_error(error) }
}

/// Prints a failure to standard error, with its hint.
pub fn print_error(reason: &Reason) {
    let Palette { bad, strong, .. } = terminal::errors_palette();
    let help = reason.help.as_deref().map(printable_lines);
    let help = help.map(|help| format!("\n  {strong}help{strong:#}: {help}")).unwrap_or_default();
    let reason = printable_lines(&reason.message);
    // If standard error is closed, the exit status still reports the failure.
    let _ = writeln!(std::io::stderr(), "{bad}error{bad:#}: {reason}{help}");
}
