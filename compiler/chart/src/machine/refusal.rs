//! Why a process has no machine.

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::Machine;
use evc_runtime::Loc;

use crate::machine::{growth, states};

/// How many processes to examine for growing variables.
const EXAMINED_MAX: usize = 20_000;

/// Why there is no machine. The user can correct all of these.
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
    /// A process has too many states.
    pub(crate) fn infinite(deployment: &Deployment, loc: Loc, processes: &[Machine]) -> Self {
        let remembered = deployment.remembered();
        // A small sample shows what grows, if it covers all distances from the initial state.
        let every = processes.len().div_ceil(EXAMINED_MAX).max(1);
        let sample = processes.iter().step_by(every);
        let sample: Vec<_> =
            sample.map(|process| states::variables(&remembered, loc, process)).collect();
        let grown = growth::growing(&sample);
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
            message: format!("{message}: {which} {} {grow}", evc_base::listed(&names)),
            help: format!(
                "set a bound, as in `--bound {name}=3`, or allow more states with `--max-states`"
            ),
        }
    }
}
