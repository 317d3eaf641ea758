//! The ends of runs: the states in which nothing can happen.

use evc_interp::Message;
use evc_search::{Choice, DeliveryConstraint};

/// The number of random runs that come to a state in which nothing can happen: no node boots, no
/// message or request can arrive, and no action is enabled. A failure or a lie may still happen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Ends {
    /// The number of all random runs.
    pub runs: u64,
    /// The number of those with such a state.
    pub ended: u64,
}

/// Whether nothing can happen in a state with these choices.
pub(crate) fn is_end(possible: &[Choice<Message>]) -> bool {
    !possible.iter().any(is_regular)
}

/// Whether a choice is a step that needs no failure and no lie.
fn is_regular(choice: &Choice<Message>) -> bool {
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
