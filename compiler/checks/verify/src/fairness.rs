//! Fairness: the choices that the environment cannot put off for ever.

use std::collections::BTreeSet;

use evc_interp::{Message, Program};
use evc_reference::Reference;
use evc_runtime::{Header, Schema};
use evc_search::Choice;

/// The headers of the fair actions.
pub(crate) fn actions(reference: &Reference) -> BTreeSet<Header> {
    let declared = reference.hir().messages.iter();
    let fair = declared.zip(reference.headers()).filter(|(message, _)| message.fair);
    fair.map(|(_, header)| header.clone()).collect()
}

/// Whether a choice has to be made in the end if it stays possible. A run is complete if no such
/// choice is left.
pub fn is_due(choice: &Choice<Message>, reference: &Reference, program: &Program) -> bool {
    match choice {
        Choice::Boot(_) => true,
        Choice::Deliver(flight) => flight.turn.is_due(),
        Choice::Act(_, action) => actions(reference).contains(program.schema().header(action)),
        Choice::Offer(_)
        | Choice::Duplicate(_)
        | Choice::Lose(_)
        | Choice::Crash(_)
        | Choice::Lie(_) => false,
    }
}
