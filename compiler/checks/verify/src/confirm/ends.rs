//! Terminal states of runs: the states in which nothing can happen.

use evc_interp::Message;
use evc_search::{Choice, DeliveryConstraint};

/// The number of random runs that reach a terminal state: no node boots, no message or request can
/// arrive, and no action is enabled. A failure or a Byzantine message may still be possible.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Ends {
    /// The number of all random runs.
    pub runs: u64,
    /// The number of runs that reach a terminal state.
    pub ended: u64,
}

/// Returns whether a state with the choices `possible` is terminal, which means that none of them
/// is a regular step.
pub(crate) fn is_terminal_state(possible: &[Choice<Message>]) -> bool {
    !possible.iter().any(is_regular_step)
}

/// Returns whether `choice` is a step that needs no failure and no Byzantine message.
fn is_regular_step(choice: &Choice<Message>) -> bool {
    match choice {
        Choice::Boot(_) | Choice::Act(..) => true,
        Choice::Deliver(flight) => flight.turn != DeliveryConstraint::Again,
        Choice::Offer(_)
        | Choice::Duplicate(_)
        | Choice::Lose(_)
        | Choice::Crash(_)
        | Choice::Lie(_) => false,
    }
}
