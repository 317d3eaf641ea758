//! The errors that prevent a check from running, with their hints.

use std::fmt::{self, Display};

use evc_base::{Diagnostic, SourceMap, closest_name};
use evc_deployment::DeploymentError;
use evc_driver::LoadError;
use evc_driver::render::{Format, render};
use evc_driver::rust::NotLocated;
use evc_reference::{NoClaim, Unusable};
use evc_sim::SimError;
use evc_verify::VerifyError;

/// The result of a function of the library.
pub type Result<T = (), E = Error> = std::result::Result<T, E>;

/// An error that prevents a check from running. `Debug` prints the same as `Display`, so that a
/// failing test shows a readable message.
pub enum Error {
    /// A source file has errors at known locations.
    Diagnostics(Box<Diagnostics>),
    /// The user's input is wrong, and the error has no source location.
    Input(Reason),
    /// A file, a tool or a setting is wrong.
    Environment(Reason),
}

/// An error message without a source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    /// What is wrong.
    pub message: String,
    /// A fix, if one is known.
    pub help: Option<String>,
}

/// Errors and warnings, with the source files to which they refer.
#[derive(Clone, Default)]
pub struct Diagnostics {
    /// The source files.
    pub sources: SourceMap,
    /// The errors and warnings.
    pub all: Vec<Diagnostic>,
}

impl Diagnostics {
    /// Bundles the diagnostics `all` with a copy of their `sources`.
    pub fn new(sources: &SourceMap, all: Vec<Diagnostic>) -> Self {
        Self { sources: sources.clone(), all }
    }

    /// Returns the diagnostics unchanged if they are all warnings.
    ///
    /// # Errors
    /// If any diagnostic is an error. The error then contains all diagnostics.
    pub fn into_warnings(self) -> Result<Self> {
        if self.all.iter().any(Diagnostic::is_error) { Err(self.into()) } else { Ok(self) }
    }
}

/// Prints the diagnostics with the source text around them, without colours.
impl Display for Diagnostics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&render(&self.sources, &self.all, Format::Human, false))
    }
}

impl Error {
    /// Creates an error about invalid input from the user.
    pub fn input(message: impl Display) -> Self {
        Self::Input(Reason { message: message.to_string(), help: None })
    }

    /// Creates an error about a file, a tool or a setting.
    pub fn environment(message: impl Display) -> Self {
        Self::Environment(Reason { message: message.to_string(), help: None })
    }

    /// Attaches a suggested fix to the error. It has no effect on an error that consists of
    /// diagnostics.
    #[must_use]
    pub fn help(mut self, help: impl Display) -> Self {
        if let Self::Input(reason) | Self::Environment(reason) = &mut self {
            reason.help = Some(help.to_string());
        }
        self
    }

    /// The exit status of the command.
    pub fn exit_status(&self) -> u8 {
        match self {
            Self::Diagnostics(_) | Self::Input(_) => 1,
            Self::Environment(_) => 2,
        }
    }
}

/// The text that the command prints, without colours.
impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Diagnostics(diagnostics) => diagnostics.fmt(f),
            Self::Input(Reason { message, help }) | Self::Environment(Reason { message, help }) => {
                writeln!(f, "error: {message}")?;
                help.iter().try_for_each(|help| writeln!(f, "  help: {help}"))
            }
        }
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Display::fmt(self, f)
    }
}

impl std::error::Error for Error {}

impl From<Diagnostics> for Error {
    fn from(diagnostics: Diagnostics) -> Self {
        Self::Diagnostics(diagnostics.into())
    }
}

impl From<LoadError> for Error {
    fn from(error: LoadError) -> Self {
        Self::environment(error)
    }
}

/// Converts a failure to find a specification in a Rust file into an [`Error`].
pub(crate) fn not_located_error(reason: NotLocated) -> Error {
    match reason {
        NotLocated::Load(error) => error.into(),
        NotLocated::Refused(sources, all) => Diagnostics { sources, all }.into(),
    }
}

impl From<DeploymentError> for Error {
    fn from(error: DeploymentError) -> Self {
        Self::input(error)
    }
}

impl From<Unusable> for Error {
    fn from(error: Unusable) -> Self {
        Self::input(error)
    }
}

impl From<VerifyError> for Error {
    fn from(error: VerifyError) -> Self {
        match error {
            VerifyError::Difference(difference) => Self::input(difference)
                .help("`evc verify --agree` shows the run in which they differ"),
            VerifyError::Conflict(conflict) => Self::environment(conflict),
            error => Self::input(error),
        }
    }
}

impl From<NoClaim> for Error {
    fn from(error: NoClaim) -> Self {
        Self::input(format!("cannot check this: {error}")).help(claim_help(&error))
    }
}

impl From<SimError> for Error {
    fn from(error: SimError) -> Self {
        let input = Self::input(&error);
        let environment = Self::environment(&error);
        match error {
            SimError::NoClaim(error) => error.into(),
            SimError::Deployment(_)
            | SimError::Reference(_)
            | SimError::Posted(_)
            | SimError::Invalid(_) => input,
            SimError::Diverged(_) => input.help(
                "the specification, the configuration, `--with` or evc has changed since the \
                 trace was recorded; use `--follow` instead of `--replay` to take the steps that \
                 are still possible",
            ),
            SimError::Disagreement { .. } => {
                input.help("this is a bug in evc: report it with the specification and this seed")
            }
            SimError::Unrepeatable { .. } => input.help(
                "use `evc sim --check` to see whether a class in the claim has a run-time error",
            ),
            SimError::UnnamedLiars => input.help("name them, as in `--byzantine n3,n4`"),
            SimError::Unreadable { .. } => environment,
            SimError::Reordering => {
                environment.help("leave out `--schedule random`, or add `--links unordered`")
            }
            SimError::Unattackable(_) => environment
                .help("remove that effect from the network file, or use `--delay 1..20` instead"),
            SimError::Spool(_) => environment.help("set `TMPDIR` to a folder with room for it"),
        }
    }
}

/// Returns the help text for a name that does not denote a claim.
pub(crate) fn claim_help(error: &NoClaim) -> String {
    let usual = "name a property, or a definition of type `Prop`";
    match error {
        NoClaim::Unknown { name, known } => unknown_name_help(name, known, usual),
        NoClaim::NoProposition { .. } => usual.to_owned(),
    }
}

/// Returns the help text for the unknown `name`: "did you mean …?" if `known` has a similar name,
/// or else `usual`.
pub(crate) fn unknown_name_help(name: &str, known: &[impl AsRef<str>], usual: &str) -> String {
    match closest_name(name, known.iter().map(AsRef::as_ref)) {
        Some(similar) => format!("did you mean `{similar}`?"),
        None => usual.to_owned(),
    }
}
