//! The reasons why a run cannot be simulated.

use std::io;

use evc_config::node::ConfigError;
use evc_deployment::DeploymentError;
use evc_reference::{NoClaim, Unusable};
use evc_runtime::sim::Divergence;

/// The result of a part of a simulation.
pub(crate) type Outcome<T = ()> = Result<T, SimError>;

/// Why a run cannot be simulated.
#[derive(Debug, thiserror::Error)]
pub enum SimError {
    /// The specification cannot run with its configuration.
    #[error(transparent)]
    Deployment(#[from] DeploymentError),
    /// The definition of the language cannot run the specification.
    #[error(transparent)]
    Reference(#[from] Unusable),
    /// A name is not that of a claim.
    #[error(transparent)]
    NoClaim(#[from] NoClaim),
    /// A message of a trace is not one of the specification.
    #[error(transparent)]
    Posted(#[from] ConfigError),
    /// A setting or a trace has this mistake.
    #[error("{0}")]
    Invalid(String),
    /// A trace cannot be read.
    #[error("cannot read `{name}`: {reason}")]
    Unreadable {
        /// The name of its file.
        name: String,
        /// The error, with its line if there is one.
        reason: String,
    },
    /// A run deviates from its trace.
    #[error(transparent)]
    Diverged(#[from] Box<Divergence>),
    /// The interpreter and the definition differ in a line of the trace.
    #[error("the engines disagree\n  interp     {interpreted}\n  reference  {defined}")]
    Disagreement {
        /// The line of the interpreter.
        interpreted: String,
        /// The line of the definition.
        defined: String,
    },
    /// The run of an attacker is not possible without the observations of the claim.
    #[error("cannot repeat step {step} of the attack: {reason}")]
    Unrepeatable {
        /// The number of the step.
        step: u64,
        /// Why the simulator refuses the step.
        reason: String,
    },
    /// The settings have a number of liars in the place of their names.
    #[error("a single run needs the names of its liars, not their number")]
    UnnamedLiars,
    /// The schedule would reorder links that keep their order.
    #[error("`--schedule random` does not keep the order of links")]
    Reordering,
    /// The network of an attack has this effect.
    #[error("the attacker only delays messages within bounds, but the network {0}")]
    Unattackable(&'static str),
    /// The temporary file of a long trace cannot be written.
    #[error("cannot keep the trace in a temporary file: {0}")]
    Spool(io::Error),
}

/// The error for a mistake in a setting or a trace.
pub(crate) fn invalid(mistake: impl ToString) -> SimError {
    SimError::Invalid(mistake.to_string())
}
