//! Failures of commands, with their exit statuses.

use std::fmt::Display;
use std::io::Write;

use evc_chart::Palette;
use evc_deployment::DeploymentError;
use evc_net::printable_lines;
use evc_verify::VerifyError;
use miette::{Diagnostic, MietteDiagnostic};

use crate::terminal;

/// Why a command failed. This determines the exit status.
#[derive(Debug)]
pub enum Failure {
    /// The diagnostics have already been printed: status 1.
    Reported,
    /// No error of the user was found, but a search was incomplete or a program is not compiled as
    /// defined, which has already been printed: status 3.
    Incomplete,
    /// The user's input is wrong, and no place in a source text shows it: status 1.
    Input(Box<MietteDiagnostic>),
    /// A file, port, tool or option is wrong: status 2.
    Environment(Box<MietteDiagnostic>),
}

impl Failure {
    /// The exit status.
    pub fn status(&self) -> u8 {
        match self {
            Self::Reported | Self::Input(_) => 1,
            Self::Environment(_) => 2,
            Self::Incomplete => 3,
        }
    }

    /// Adds a hint.
    pub fn help(mut self, help: impl Display) -> Self {
        if let Self::Input(reason) | Self::Environment(reason) = &mut self {
            reason.help = Some(help.to_string());
        }
        self
    }
}

/// The result of a command.
pub type Outcome<T = ()> = Result<T, Failure>;

impl From<DeploymentError> for Failure {
    fn from(error: DeploymentError) -> Self {
        input(error)
    }
}

impl From<VerifyError> for Failure {
    fn from(error: VerifyError) -> Self {
        match error {
            VerifyError::Difference(difference) => {
                let help = "`evc verify --agree` shows the run in which they differ";
                input(difference).help(help)
            }
            VerifyError::Conflict(conflict) => environment(conflict),
            error => input(error),
        }
    }
}

/// The failure for an error of the environment.
pub fn environment(error: impl Display) -> Failure {
    Failure::Environment(MietteDiagnostic::new(error.to_string()).into())
}

/// The failure for an error in the user's input.
pub fn input(error: impl Display) -> Failure {
    Failure::Input(MietteDiagnostic::new(error.to_string()).into())
}

/// The failure for an error of the runtime, whose exit status says whether the input caused it.
pub fn status(error: impl Display, exit_code: u8) -> Failure {
    if exit_code == 1 { input(error) } else { environment(error) }
}

/// Writes a file, and creates its folder if necessary.
pub fn write(path: &std::path::Path, text: &(impl AsRef<[u8]> + ?Sized)) -> Outcome {
    write_with(path, |out| out.write_all(text.as_ref()))
}

/// Like [`write()`], for contents that a function writes piece by piece.
pub fn write_with(
    path: &std::path::Path,
    write: impl FnOnce(&mut dyn Write) -> std::io::Result<()>,
) -> Outcome {
    let failed = |error| environment(format!("cannot write `{}`: {error}", path.display()));
    if let Some(folder) = path.parent().filter(|folder| !folder.as_os_str().is_empty()) {
        std::fs::create_dir_all(folder).map_err(failed)?;
    }
    std::fs::File::create(path).and_then(|mut file| write(&mut file)).map_err(failed)
}

/// Prints a failure to standard error, with its hint.
pub fn tell(reason: &dyn Diagnostic) {
    let Palette { bad, strong, .. } = terminal::errors_palette();
    let help = reason.help().map(|help| printable_lines(&help.to_string()));
    let help = help.map(|help| format!("\n  {strong}help{strong:#}: {help}")).unwrap_or_default();
    let reason = printable_lines(&reason.to_string());
    // If standard error is closed, the exit status still reports the failure.
    let _ = writeln!(std::io::stderr(), "{bad}error{bad:#}: {reason}{help}");
}
