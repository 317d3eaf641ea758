//! The reasons why a question cannot be asked, with their hints.

use std::fmt::{self, Display};

use evc_base::{Diagnostic, SourceMap, similar};
use evc_deployment::DeploymentError;
use evc_driver::LoadError;
use evc_driver::render::{Format, render};
use evc_driver::rust::NotLocated;
use evc_reference::{NoClaim, Unusable};
use evc_sim::SimError;
use evc_verify::VerifyError;

/// The result of a function of the library.
pub type Result<T = (), E = Error> = std::result::Result<T, E>;

/// Why a question cannot be asked. `Debug` prints the same as `Display`, for tests that fail.
pub enum Error {
    /// A text has errors at these places.
    Diagnostics(Box<Diagnostics>),
    /// The user's input is wrong, and no place in a text shows the mistake.
    Input(Reason),
    /// A file, a tool or a setting is wrong.
    Environment(Reason),
}

/// A mistake without a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    /// What is wrong.
    pub message: String,
    /// A fix, if one is known.
    pub help: Option<String>,
}

/// Errors and warnings, with the texts to which they refer.
#[derive(Clone, Default)]
pub struct Diagnostics {
    /// The texts.
    pub sources: SourceMap,
    /// The errors and warnings.
    pub all: Vec<Diagnostic>,
}

impl Diagnostics {
    /// Diagnostics about some texts.
    pub fn new(sources: &SourceMap, all: Vec<Diagnostic>) -> Self {
        Self { sources: sources.clone(), all }
    }

    /// The same diagnostics, if all are warnings.
    ///
    /// # Errors
    /// With all diagnostics, if one of them is an error.
    pub fn into_warnings(self) -> Result<Self> {
        if self.all.iter().any(Diagnostic::is_error) { Err(self.into()) } else { Ok(self) }
    }
}

/// The diagnostics with the source text around them, without colours.
impl Display for Diagnostics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&render(&self.sources, &self.all, Format::Human, false))
    }
}

impl Error {
    /// The error for a mistake in the user's input.
    pub fn input(message: impl Display) -> Self {
        Self::Input(Reason { message: message.to_string(), help: None })
    }

    /// The error for a file, a tool or a setting.
    pub fn environment(message: impl Display) -> Self {
        Self::Environment(Reason { message: message.to_string(), help: None })
    }

    /// Adds a fix to a mistake without a place.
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

/// Converts the reason why a Rust file yields no specification.
pub(crate) fn not_located(reason: NotLocated) -> Error {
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
                "the specification, the configuration, `--with` or evc has changed since the trace \
                 was recorded; `--follow` instead of `--replay` takes the steps that are still \
                 possible",
            ),
            SimError::Disagreement { .. } => {
                input.help("this is a bug in evc: report it with the specification and this seed")
            }
            SimError::Unrepeatable { .. } => {
                input.help("check whether a class of the claim faults: `evc sim --check` says so")
            }
            SimError::UnnamedLiars => input.help("name them, as in `--byzantine n3,n4`"),
            SimError::Unreadable { .. } => environment,
            SimError::Reordering => environment.help("leave it out, or add `--links unordered`"),
            SimError::Unattackable(_) => environment
                .help("remove that from the network file, or use `--delay 1..20` instead"),
            SimError::Spool(_) => environment.help("set `TMPDIR` to a folder with room for it"),
        }
    }
}

/// The fix for a name that is not that of a claim.
pub(crate) fn claim_help(error: &NoClaim) -> String {
    let usual = "name a property, or a definition of type `Prop`";
    match error {
        NoClaim::Unknown { name, known } => suggestion(name, known, usual),
        NoClaim::NoProposition { .. } => usual.to_owned(),
    }
}

/// The fix for an unknown name: a similar one that is known, or else the usual advice.
pub(crate) fn suggestion(name: &str, known: &[impl AsRef<str>], usual: &str) -> String {
    match similar(name, known.iter().map(AsRef::as_ref)) {
        Some(similar) => format!("did you mean `{similar}`?"),
        None => usual.to_owned(),
    }
}
