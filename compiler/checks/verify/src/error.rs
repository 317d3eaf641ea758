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
    #[error("the specification cannot be compiled")]
    NotLowered(Vec<Diagnostic>),
    /// Generated Rust and the interpreter behave differently.
    #[error("{0}")]
    Difference(String),
    /// Settings exclude each other.
    #[error(transparent)]
    Conflict(#[from] Conflict),
    /// Any other reason, as text.
    #[error("{0}")]
    Other(String),
}

/// Combinations of settings that no search supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Conflict {
    /// Timed delays, and nodes that crash or stop.
    #[error(
        "`--delays timed` cannot be combined with crashes or stops: they can happen at any moment, \
         but a timed search jumps from one timer to the next"
    )]
    TimedCrashes,
    /// Timed delays and actions.
    #[error(
        "`--delays timed` cannot be combined with actions: an action can happen at any moment, but \
         a timed search jumps from one timer to the next"
    )]
    TimedActions,
    /// Timed delays and Byzantine nodes.
    #[error(
        "`--delays timed` cannot be combined with `--byzantine`: a Byzantine node can send at any \
         moment, but a timed search jumps from one timer to the next"
    )]
    TimedLiars,
    /// Timed delays and an upgrade.
    #[error(
        "`--delays timed` cannot be combined with `--from`: a node can be upgraded at any moment, \
         but a timed search jumps from one timer to the next"
    )]
    TimedUpgrade,
    /// Deadlines and `[verify.forget]`.
    #[error(
        "`[verify.forget]` cannot be combined with `within`: it would forget which deadlines \
         are due"
    )]
    ForgottenDeadlines,
    /// An upgrade that removes the deadline of an action, or adds a deadline to an existing action.
    #[error(
        "with `--from`, an action must have `within` in both versions or in neither, unless the \
         action is new"
    )]
    ChangedDeadline,
    /// Mixed runs and generated Rust.
    #[error("mixed runs use the interpreter: leave out `--engine native`")]
    MixedNative,
    /// Byzantine nodes and an upgrade.
    #[error("`byzantine` in the configuration cannot be combined with `--from`")]
    UpgradeWithLiars,
}

/// The result of a verification step.
pub type Outcome<T = ()> = Result<T, VerifyError>;

/// Turns another error into [`VerifyError::Other`].
pub(crate) fn other_error(error: impl Display) -> VerifyError {
    VerifyError::Other(error.to_string())
}
