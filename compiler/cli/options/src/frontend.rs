//! The input and output of a command.

use std::io::{self, Write};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use evc_api::{Answer, Deployment, Error, Files, Host, Result, Style, conform, sim, verify};

/// A host of the library that also prints reports and writes files.
pub trait Frontend: Host {
    /// Returns the file system from which commands read.
    fn files(&self) -> impl Files + 'static;

    /// Returns the colours and the width for reports.
    fn style(&self) -> Style;

    /// Prints a text to standard output.
    ///
    /// # Errors
    /// If the output cannot be written.
    fn print(&self, text: &str) -> Result;

    /// Writes a file.
    ///
    /// # Errors
    /// If the file cannot be written.
    fn write(&self, path: &Path, text: &str) -> Result;

    /// Returns the services that only the installed `evc` has, or `None` for another front end.
    /// Without them, a command rejects some options before it begins, such as `--json` and
    /// `--attack`.
    ///
    /// A command calls this method again wherever it uses such an option. The compiler then sees
    /// that the WebAssembly module cannot reach the option's code, and leaves that code out.
    fn installed_program(&self) -> Option<&dyn Program> {
        None
    }

    /// Prints a report as JSON if `is_json` is set, and otherwise as text. Tests override this
    /// method to get both forms of one report.
    ///
    /// # Errors
    /// As [`Self::print`].
    fn print_report(
        &self,
        is_json: bool,
        text: impl FnOnce(&Style) -> String,
        json: impl Fn(&mut dyn Write) -> io::Result<()>,
    ) -> Result {
        match self.installed_program() {
            Some(program) if is_json => program.print_with(&json),
            _ => self.print(&text(&self.style())),
        }
    }
}

/// A function that writes a text piece by piece, because the text may not fit into memory.
pub type Contents<'a> = &'a dyn Fn(&mut dyn Write) -> io::Result<()>;

/// The services that only the installed program has.
pub trait Program {
    /// Returns the command-line arguments after `evc`.
    fn arguments(&self) -> Vec<String>;

    /// Prints `contents` to standard output like [`Frontend::print`], but piece by piece, for a
    /// long text.
    fn print_with(&self, contents: Contents<'_>) -> Result;

    /// Writes `contents` to the file `path` like [`Frontend::write`], but piece by piece, for a
    /// long text.
    fn write_with(&self, path: &Path, contents: Contents<'_>) -> Result;

    /// Fails if one of `outputs` is one of `inputs`, even under another path or through a link.
    fn check_outputs(&self, inputs: &[PathBuf], outputs: &[&PathBuf]) -> Result;

    /// Clears the progress line of a series of runs from the terminal.
    fn clear_progress(&self);

    /// Creates the host for the searches of one configuration. Fails if the directory for states
    /// cannot be written.
    fn search_host(&self, options: SearchOptions<'_>) -> Result<Box<dyn Host>>;

    /// Creates the host for a proof, with an optional time `limit`. With `tells_progress`, it
    /// prints each result as it arrives, even if standard error is not a terminal.
    fn proof_host(&self, limit: Option<TimeLimit>, tells_progress: bool) -> Result<Box<dyn Host>>;

    /// Runs a simulation in which the user chooses each step. The user cannot save the trace over
    /// one of the `inputs`.
    fn simulate_interactively(
        &self,
        deployment: &Deployment,
        settings: &sim::Settings,
        inputs: &[PathBuf],
    ) -> Result<sim::Report>;

    /// Serves the page for exploring the states of a search, until the program is stopped.
    fn serve_explorer(&self, case: &verify::Case, port: u16) -> Result;

    /// Checks a log against the specification while the log grows. A line may wait `wait_ms` for
    /// the lines of other nodes.
    fn follow_log(
        &self,
        deployment: &Deployment,
        settings: &conform::Settings,
        wait_ms: u64,
    ) -> Result<conform::Report>;
}

/// The options of `evc verify` that concern its host.
pub struct SearchOptions<'a> {
    /// The number of threads; `None` for one on each core.
    pub threads: Option<NonZeroUsize>,
    /// The folder for states that do not fit into memory.
    pub disk: Option<&'a Path>,
    /// Whether to print progress even if standard error is not a terminal.
    pub tells_progress: bool,
    /// The context for the report that is printed if the search has to be ended by force.
    pub rest: Rest,
}

/// What the final report needs to know about the other configurations, if a search has to be ended
/// by exiting the program.
#[derive(Clone)]
pub struct Rest {
    /// The remaining configurations.
    pub unsearched: Vec<String>,
    /// The answer for the previous configurations.
    pub worst: Answer,
    /// Whether reports are JSON.
    pub is_json: bool,
}

/// Returns the error for the command or option `what`, which only the installed `evc` supports.
pub fn needs_program_error(what: &str) -> Error {
    Error::environment(format!("`{what}` needs an installed evc"))
        .help("only `check`, `sim`, `verify`, `graph` and `explain` work without an installation")
}

/// Fails at the first of `options` that is given, unless `frontend` is the installed `evc`. Each
/// option is a name, and whether it is given.
pub(crate) fn reject_unless_installed(
    frontend: &impl Frontend,
    options: &[(&str, bool)],
) -> Result {
    match options.iter().find(|(_, is_given)| *is_given) {
        Some((option, _)) if frontend.installed_program().is_none() => {
            Err(needs_program_error(option))
        }
        _ => Ok(()),
    }
}

/// The time limit of a proof.
pub struct TimeLimit {
    /// The limit in seconds.
    pub seconds: u64,
    /// The text that the program prints before it exits at the limit, unless the host is dropped in
    /// time.
    pub last_words: String,
}
