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
    /// The reference interpreter cannot run the specification.
    #[error(transparent)]
    Reference(#[from] Unusable),
    /// No claim has the given name.
    #[error(transparent)]
    NoClaim(#[from] NoClaim),
    /// A trace contains a message that the specification does not declare.
    #[error(transparent)]
    Posted(#[from] ConfigError),
    /// A setting or a trace is invalid. Holds the error message.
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
    /// The IR interpreter and the reference interpreter differ in a line of the trace.
    #[error("the engines disagree\n  interp     {interpreted}\n  reference  {defined}")]
    Disagreement {
        /// The line from the IR interpreter.
        interpreted: String,
        /// The line from the reference interpreter.
        defined: String,
    },
    /// The attacker's run cannot be replayed on processes that lack the claim's observations.
    #[error("cannot repeat step {step} of the attack: {reason}")]
    Unrepeatable {
        /// The number of the step.
        step: u64,
        /// Why the simulator rejects the step.
        reason: String,
    },
    /// The settings give the number of Byzantine nodes instead of their names.
    #[error("a single run needs the names of its Byzantine nodes, not their number")]
    UnnamedLiars,
    /// The schedule would reorder links that keep their order.
    #[error("`--schedule random` does not keep the order of links")]
    Reordering,
    /// The network has an effect that attacks do not support. Holds its description.
    #[error("the attacker only delays messages within bounds, but the network {0}")]
    Unattackable(&'static str),
    /// The temporary file of a long trace cannot be written.
    #[error("cannot keep the trace in a temporary file: {0}")]
    Spool(io::Error),
}

/// Returns the error for an invalid setting or trace, with `mistake` as its message.
pub(crate) fn invalid_input_error(mistake: impl ToString) -> SimError {
    SimError::Invalid(mistake.to_string())
}
