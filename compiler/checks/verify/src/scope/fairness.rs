//! Fairness: the choices that the environment cannot put off for ever.

use std::collections::BTreeSet;

use evc_hir::{Fairness, MessageId};
use evc_interp::{Message, Program};
use evc_reference::Reference;
use evc_runtime::{Header, Loc, Process, Schema};
use evc_search::{Choice, System};

/// The headers of the fair actions.
pub(crate) fn fair_action_headers(reference: &Reference) -> BTreeSet<Header> {
    let declared = reference.hir().messages.iter();
    let fair = declared.zip(reference.headers()).filter(|(message, _)| message.is_fair());
    fair.map(|(_, header)| header.clone()).collect()
}

/// Returns whether fairness requires `choice` to be made eventually if it stays possible. A run is
/// complete if no such choice is left.
pub fn is_due(choice: &Choice<Message>, reference: &Reference, program: &Program) -> bool {
    match choice {
        Choice::Boot(_) => true,
        Choice::Deliver(flight) => flight.turn.is_due(),
        Choice::Act(_, action) => {
            fair_action_headers(reference).contains(program.schema().header(action))
        }
        Choice::Offer(_)
        | Choice::Duplicate(_)
        | Choice::Lose(_)
        | Choice::Crash(_)
        | Choice::Lie(_) => false,
    }
}

/// If `choice` takes an action, returns the ID of that action.
pub(crate) fn action_of_choice(
    choice: &Choice<Message>,
    reference: &Reference,
    program: &Program,
) -> Option<MessageId> {
    let Choice::Act(_, action) = choice else { return None };
    let schema = program.schema();
    let index = reference.headers().iter().position(|header| header == schema.header(action))?;
    Some(MessageId(index as u32))
}

/// If `choice` takes a fair action, returns the ID of that action and its fairness.
pub(crate) fn fair_action_of_choice(
    choice: &Choice<Message>,
    reference: &Reference,
    program: &Program,
) -> Option<(MessageId, Fairness)> {
    let id = action_of_choice(choice, reference, program)?;
    Some((id, reference.hir()[id].fairness?))
}

/// Follows `stem` and then both `cycles`, and returns the actions that starve: they are enabled in
/// each cycle at a node that has not `stopped`, but are not taken in it.
pub(crate) fn starved_actions<P: Process<Msg = Message>>(
    system: &System<P>,
    stem: &[Choice<Message>],
    cycles: [&[Choice<Message>]; 2],
    stopped: &[Loc],
) -> Vec<Choice<Message>> {
    let take =
        |state: &_, choice| system.take_choice(state, choice).expect("it was replayed").state;
    let mut state = system.initial().clone();
    for choice in stem {
        state = take(&state, choice);
    }
    let [mut starved, again] = cycles.map(|cycle| {
        let mut enabled = Vec::new();
        for choice in cycle {
            for own in system.choices(&state) {
                let counts = matches!(own, Choice::Act(at, _) if !stopped.contains(&at));
                if counts && !enabled.contains(&own) && !cycle.contains(&own) {
                    enabled.push(own);
                }
            }
            state = take(&state, choice);
        }
        enabled
    });
    starved.retain(|action| again.contains(action));
    starved
}
