//! The input and output of a command.

use std::io::{self, Write};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use evc_api::{Answer, Deployment, Error, Files, Host, Result, Style, conform, sim, verify};

/// A host of the library that also prints reports and writes files.
pub trait Frontend: Host {
    /// The files that commands read.
    fn files(&self) -> impl Files + 'static;

    /// The appearance of reports.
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

    /// The services of the installed program. Without them, a command refuses some options before
    /// it begins, such as `--json` and `--attack`.
    ///
    /// A command asks again wherever it uses such an option. The compiler then sees that the module
    /// cannot reach the code of the option, and leaves it out of the download.
    fn program(&self) -> Option<&dyn Program> {
        None
    }

    /// Prints a report as text or as JSON. A test replaces this method to get both forms of one
    /// report.
    ///
    /// # Errors
    /// As [`Self::print`].
    fn print_report(
        &self,
        is_json: bool,
        text: impl FnOnce(&Style) -> String,
        json: impl Fn(&mut dyn Write) -> io::Result<()>,
    ) -> Result {
        match self.program() {
            Some(program) if is_json => program.print_with(&json),
            _ => self.print(&text(&self.style())),
        }
    }
}

/// A function that writes a text piece by piece, because the text may not fit into memory.
pub type Contents<'a> = &'a dyn Fn(&mut dyn Write) -> io::Result<()>;

/// The services that only the installed program has.
pub trait Program {
    /// The words of the command line after `evc`.
    fn arguments(&self) -> Vec<String>;

    /// Like [`Frontend::print`], for a long text.
    fn print_with(&self, contents: Contents<'_>) -> Result;

    /// Like [`Frontend::write`], for a long text.
    fn write_with(&self, path: &Path, contents: Contents<'_>) -> Result;

    /// Checks that no output is an input, also by another path or a link.
    fn protect(&self, inputs: &[PathBuf], outputs: &[&PathBuf]) -> Result;

    /// Removes the progress of many runs from the terminal.
    fn clear_progress(&self);

    /// The host for the searches of one configuration. Fails if its disk cannot be written.
    fn search_host(&self, options: SearchOptions<'_>) -> Result<Box<dyn Host>>;

    /// The host for a proof. With `tells_progress`, it prints each result as it comes even if
    /// standard error is not a terminal.
    fn proof_host(&self, limit: Option<TimeLimit>, tells_progress: bool) -> Result<Box<dyn Host>>;

    /// Lets the user choose the steps of a run. The user cannot save it to one of the `inputs`.
    fn play(
        &self,
        deployment: &Deployment,
        settings: &sim::Settings,
        inputs: &[PathBuf],
    ) -> Result<sim::Report>;

    /// Serves the page for exploring the states of a search, until the program is stopped.
    fn explore(&self, case: &verify::Case, port: u16) -> Result;

    /// Explains a log while it grows. A line may wait `wait_ms` for the lines of other nodes.
    fn follow(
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
    /// What the program prints if it has to end the search by force.
    pub rest: Rest,
}

/// The context of a search that may have to be ended together with the program.
#[derive(Clone)]
pub struct Rest {
    /// The remaining configurations.
    pub unsearched: Vec<String>,
    /// The answer for the previous configurations.
    pub worst: Answer,
    /// Whether reports are JSON.
    pub is_json: bool,
}

/// The error for a command or an option that only the installed program has.
pub fn needs_program(what: &str) -> Error {
    Error::environment(format!("`{what}` needs an installed evc"))
        .help("without one, there are `check`, `sim`, `verify`, `graph` and `explain`")
}

/// Refuses the first of some options that is given, unless the front end is the installed program.
pub(crate) fn refuse_without_program(frontend: &impl Frontend, options: &[(&str, bool)]) -> Result {
    match options.iter().find(|(_, is_given)| *is_given) {
        Some((option, _)) if frontend.program().is_none() => Err(needs_program(option)),
        _ => Ok(()),
    }
}

/// The time limit of a proof.
pub struct TimeLimit {
    /// Its length.
    pub seconds: u64,
    /// The text with which the program ends, unless the host is dropped in time.
    pub last_words: String,
}
