//! The component of a node: the ID of its process, followed by the messages in flight to it.
//!
//! Messages without an order come first, sorted, so that equal components are equal rows. The
//! messages of each FIFO link follow, oldest first.

use evc_runtime::{Loc, Process};

use crate::flight::DeliveryConstraint;
use crate::ids::{Id, MessageId, NodeId, NodeState, component_messages};
use crate::observer::Observer;
use crate::space::steps::TransitionCache;
use crate::space::steps::choices::Choices;

/// Returns the component `row` with `message` added. The message is discarded if the limit on equal
/// copies is reached, or if the node will never handle a message.
pub(crate) fn with_message_added<P: Process>(
    cache: &TransitionCache<'_, P>,
    mut row: Vec<u32>,
    message: MessageId,
) -> Vec<u32> {
    let node = NodeState::from_component(&row);
    let again = cache.find_delivered_form(message);
    let delivered = component_messages(&row).position(|other| Some(other) == again);
    if let Some(at) = delivered {
        // A delivered message that is sent again must be delivered again, so its optional copy is
        // removed.
        row.remove(at + 1);
    }
    let count = component_messages(&row).filter(|other| *other == message).count();
    if !cache.keeps_messages_to(node.process())
        || count > 0 && count >= cache.max_copies(message) as usize
    {
        return row;
    }
    let link = cache.link_sender(message);
    let at =
        row[1..].partition_point(|other| match (cache.link_sender(MessageId::new(*other)), link) {
            (None, None) => *other < message.number(),
            (other, link) => other <= link,
        });
    row.insert(at + 1, message.number());
    row
}

/// Sorts the messages of the component `row`. Messages on the same FIFO link keep their order.
pub(crate) fn sort_messages(row: &mut [u32], choices: &Choices<'_>) {
    row[1..].sort_by_key(|message| match choices.link_sender(MessageId::new(*message)) {
        None => (None, *message),
        link => (link, 0),
    });
}

/// The deliverable messages of a component, with their indices among its messages. Of equal
/// messages, only the first is returned.
pub(crate) fn deliverable_messages<P: Process>(
    cache: &TransitionCache<'_, P>,
    row: &[u32],
) -> Vec<(usize, MessageId)> {
    let mut before = None;
    let is_next = |(_, message): &(usize, MessageId)| {
        let last = before.replace(*message);
        match cache.delivery_constraint(*message) {
            DeliveryConstraint::Free
            | DeliveryConstraint::Again
            | DeliveryConstraint::Request(_) => last != Some(*message),
            DeliveryConstraint::Link(_) => {
                last.and_then(|last| cache.link_sender(last)) != cache.link_sender(*message)
            }
            DeliveryConstraint::Later(_) => false,
        }
    };
    component_messages(row).enumerate().filter(is_next).collect()
}

/// Returns the component `row` without the messages that can no longer have an effect. Each such
/// message is handled once first, so that the observer sees its step.
///
/// `duplicate` names a message that is in flight only if the network's budget allows a duplicate.
/// Perhaps no run handles it in this state, so the search assumes nothing about it.
pub(crate) fn without_idle_messages<P: Process>(
    mut row: Vec<u32>,
    duplicate: Option<MessageId>,
    cache: &mut TransitionCache<'_, P>,
    observer: &mut dyn Observer<P>,
) -> Vec<u32> {
    let node = NodeState::from_component(&row);
    if node.awaits_boot() || !(cache.has_quotient() || cache.assumes_idle()) {
        return row;
    }
    let process = node.process();
    let mut is_idle = |flight: MessageId| {
        if cache.is_idle(process, flight) {
            cache.step_outcome(process, flight, observer);
            return true;
        }
        Some(flight) != duplicate && cache.drop_if_it_seems_idle(process, flight, observer)
    };
    // The first word of a component is its process, not a message.
    row.extract_if(1.., |flight| is_idle(MessageId::new(*flight))).for_each(drop);
    row
}

/// Returns the component `row` after `client` has sent a request, which removes one copy of each of
/// the client's requests.
pub(crate) fn with_request_spent<P: Process>(
    cache: &TransitionCache<'_, P>,
    row: &[u32],
    client: u32,
) -> Vec<u32> {
    let mut before = None;
    let left = component_messages(row).filter(|message| {
        let is_copy = before.replace(*message) == Some(*message);
        is_copy || cache.delivery_constraint(*message) != DeliveryConstraint::Request(Some(client))
    });
    [row[0]].into_iter().chain(left.map(Id::number)).collect()
}

/// Returns the component `row` after a crash, in which the messages from senders that satisfy
/// `is_cut` lose their FIFO order.
pub(crate) fn with_links_cut<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    is_cut: impl Fn(Loc) -> bool,
) -> Vec<u32> {
    map_delivery_constraints(cache, row, |turn| match turn {
        DeliveryConstraint::Link(from) if is_cut(from) => DeliveryConstraint::Free,
        turn => turn,
    })
}

/// Returns the component `row` after `ms` milliseconds have passed.
pub(crate) fn with_time_elapsed<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    ms: u64,
) -> Vec<u32> {
    map_delivery_constraints(cache, row, |turn| turn.after_elapsed(ms))
}

/// Returns the milliseconds until something can happen at `node`, whose component is `row`. The
/// result is 0 if the node has yet to boot or offers actions. Otherwise it is the time until a
/// message becomes deliverable, or `None` if no message is in flight.
pub(crate) fn time_until_next_event<P: Process>(
    cache: &TransitionCache<'_, P>,
    node: NodeId,
    row: &[u32],
) -> Option<u64> {
    let left = component_messages(row).map(|message| match cache.delivery_constraint(message) {
        DeliveryConstraint::Later(ms) => ms,
        _ => 0,
    });
    let state = NodeState::from_component(row);
    let is_busy = state.awaits_boot()
        || cache.action_count(node, state.process()).is_ok_and(|count| count > 0);
    if is_busy { Some(0) } else { left.min() }
}

/// Returns the component `row` with `turn` applied to the delivery constraint of each message.
fn map_delivery_constraints<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    turn: impl Fn(DeliveryConstraint) -> DeliveryConstraint,
) -> Vec<u32> {
    let stays = |message: &MessageId| {
        turn(cache.delivery_constraint(*message)) == cache.delivery_constraint(*message)
    };
    let (same, changed): (Vec<_>, Vec<_>) = component_messages(row).partition(stays);
    let node = NodeState::from_component(row).number();
    let mut made: Vec<u32> = [node].into_iter().chain(same.into_iter().map(Id::number)).collect();
    for message in changed {
        let message =
            cache.intern_with_constraint(message, turn(cache.delivery_constraint(message)));
        made = with_message_added(cache, made, message);
    }
    made
}
