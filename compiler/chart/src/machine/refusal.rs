//! The errors that prevent computing the state machine of a process.

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::Machine;
use evc_runtime::Loc;

use crate::machine::{growth, states};

/// How many processes to examine for growing variables.
const EXAMINED_MAX: usize = 20_000;

/// The reason why a state machine cannot be computed. The user can correct each of these errors.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    /// The specification does not fit its configuration.
    #[error(transparent)]
    DeploymentError(#[from] DeploymentError),
    /// Anything else, with a hint.
    #[error("{message}")]
    Other {
        /// The error message.
        message: String,
        /// The hint.
        help: String,
    },
}

impl Refusal {
    /// Builds the error for a process at `loc` that has too many states. It names the variables
    /// that grow across the explored states `processes`.
    pub(crate) fn too_many_states(
        deployment: &Deployment,
        loc: Loc,
        processes: &[Machine],
    ) -> Self {
        let remembered = deployment.remembered();
        // A small sample shows what grows, if it covers all distances from the initial state.
        let every = processes.len().div_ceil(EXAMINED_MAX).max(1);
        let sample = processes.iter().step_by(every);
        let sample: Vec<_> =
            sample.map(|process| states::process_variables(&remembered, loc, process)).collect();
        let grown = growth::growing_variables(&sample);
        let count = processes.len() - 1;
        let message = format!("the process at `{loc}` has more than {count} states");
        let Some((name, _)) = grown.first() else {
            let help = "allow more states with `--max-states`, or leave out messages with \
                        `[verify.only]` in the configuration";
            return Self::Other { message, help: help.to_owned() };
        };
        let names: Vec<&String> = grown.iter().map(|(name, _)| name).collect();
        let (which, grow) = match names.len() {
            1 => ("the variable", "grows"),
            _ => ("the variables", "grow"),
        };
        Self::Other {
            message: format!("{message}: {which} {} {grow}", evc_base::quoted_list(&names)),
            help: format!(
                "set a bound, as in `--bound {name}=3`, or allow more states with `--max-states`"
            ),
        }
    }
}
