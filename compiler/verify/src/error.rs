//! Why a verification has no result.

use std::fmt::Display;

use evc_base::Diagnostic;
use evc_deployment::DeploymentError;

/// Why a verification has no result. The user can correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    /// The specification does not fit its configuration.
    #[error(transparent)]
    DeploymentError(#[from] DeploymentError),
    /// The specification cannot be lowered, for these reasons.
    #[error("the specification cannot be lowered")]
    NotLowered(Vec<Diagnostic>),
    /// Generated Rust and the interpreter behave differently.
    #[error("{0}")]
    Difference(String),
    /// Any other reason, as text.
    #[error("{0}")]
    Other(String),
}

/// The result of a verification step.
pub type Outcome<T = ()> = Result<T, VerifyError>;

/// Turns another error into [`VerifyError::Other`].
pub(crate) fn input(error: impl Display) -> VerifyError {
    VerifyError::Other(error.to_string())
}
