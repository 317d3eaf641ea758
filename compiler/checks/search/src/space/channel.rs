//! The component of a node: the number of its process, followed by the messages in flight to it.
//!
//! Messages without an order come first, sorted, so that equal components are equal rows. The
//! messages of each FIFO link follow, oldest first.

use evc_runtime::{Loc, Process};

use crate::flight::DeliveryConstraint;
use crate::ids::{Id, MessageId, NodeId, NodeState, messages};
use crate::observer::Observer;
use crate::space::steps::TransitionCache;
use crate::space::steps::choices::Choices;

/// Adds a message to a component, unless the limit of equal copies is reached or the node will
/// never handle a message.
pub(crate) fn arrived<P: Process>(
    cache: &TransitionCache<'_, P>,
    mut row: Vec<u32>,
    message: MessageId,
) -> Vec<u32> {
    let node = NodeState::of(&row);
    let again = cache.again(message);
    let delivered = messages(&row).position(|other| Some(other) == again);
    if let Some(at) = delivered {
        // Once sent again, it has to be delivered again.
        row.remove(at + 1);
    }
    let count = messages(&row).filter(|other| *other == message).count();
    if !cache.takes(node.process()) || count > 0 && count >= cache.copies(message) as usize {
        return row;
    }
    let link = cache.link(message);
    let at = row[1..].partition_point(|other| match (cache.link(MessageId::new(*other)), link) {
        (None, None) => *other < message.number(),
        (other, link) => other <= link,
    });
    row.insert(at + 1, message.number());
    row
}

/// Sorts the messages of a component. Those of one link keep their order.
pub(crate) fn sort(row: &mut [u32], choices: &Choices<'_>) {
    row[1..].sort_by_key(|message| match choices.link(MessageId::new(*message)) {
        None => (None, *message),
        link => (link, 0),
    });
}

/// The deliverable messages of a component, with their indices among its messages. Of equal
/// messages, only the first is returned.
pub(crate) fn next<P: Process>(
    cache: &TransitionCache<'_, P>,
    row: &[u32],
) -> Vec<(usize, MessageId)> {
    let mut before = None;
    let is_next = |(_, message): &(usize, MessageId)| {
        let last = before.replace(*message);
        match cache.turn(*message) {
            DeliveryConstraint::Free
            | DeliveryConstraint::Again
            | DeliveryConstraint::Request(_) => last != Some(*message),
            DeliveryConstraint::Link(_) => {
                last.and_then(|last| cache.link(last)) != cache.link(*message)
            }
            DeliveryConstraint::Later(_) => false,
        }
    };
    messages(row).enumerate().filter(is_next).collect()
}

/// Removes messages that can no longer have an effect. Each is handled once first, so that the
/// observer sees its observations.
///
/// `duplicate` names a message that is in flight only if the network's budget allows a duplicate.
/// Perhaps no run handles it in this state, so the search assumes nothing about it.
pub(crate) fn without_idle<P: Process>(
    mut row: Vec<u32>,
    duplicate: Option<MessageId>,
    cache: &mut TransitionCache<'_, P>,
    observer: &mut dyn Observer<P>,
) -> Vec<u32> {
    let node = NodeState::of(&row);
    if node.boots() || !(cache.has_quotient() || cache.assumes_idle()) {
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
    // The first number of a component is its process.
    row.extract_if(1.., |flight| is_idle(MessageId::new(*flight))).for_each(drop);
    row
}

/// The component after a client has sent a request: one copy of each of its requests is gone.
pub(crate) fn spent<P: Process>(
    cache: &TransitionCache<'_, P>,
    row: &[u32],
    client: u32,
) -> Vec<u32> {
    let mut before = None;
    let left = messages(row).filter(|message| {
        let is_copy = before.replace(*message) == Some(*message);
        is_copy || cache.turn(*message) != DeliveryConstraint::Request(Some(client))
    });
    [row[0]].into_iter().chain(left.map(Id::number)).collect()
}

/// Removes the order of messages on the links from some nodes, after a crash.
pub(crate) fn cut<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    is_cut: impl Fn(Loc) -> bool,
) -> Vec<u32> {
    with_turn(cache, row, |turn| match turn {
        DeliveryConstraint::Link(from) if is_cut(from) => DeliveryConstraint::Free,
        turn => turn,
    })
}

/// The component after `ms` milliseconds have passed.
pub(crate) fn later<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    ms: u64,
) -> Vec<u32> {
    with_turn(cache, row, |turn| turn.after(ms))
}

/// The milliseconds until a message becomes deliverable at a node, or 0 if the node has still to
/// boot or its process offers actions; `None` if no message is in flight.
pub(crate) fn pause<P: Process>(
    cache: &TransitionCache<'_, P>,
    node: NodeId,
    row: &[u32],
) -> Option<u64> {
    let left = messages(row).map(|message| match cache.turn(message) {
        DeliveryConstraint::Later(ms) => ms,
        _ => 0,
    });
    let state = NodeState::of(row);
    let is_busy =
        state.boots() || cache.act_count(node, state.process()).is_ok_and(|count| count > 0);
    if is_busy { Some(0) } else { left.min() }
}

/// Replaces the delivery constraints of the messages.
fn with_turn<P: Process>(
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
    turn: impl Fn(DeliveryConstraint) -> DeliveryConstraint,
) -> Vec<u32> {
    let stays = |message: &MessageId| turn(cache.turn(*message)) == cache.turn(*message);
    let (same, changed): (Vec<_>, Vec<_>) = messages(row).partition(stays);
    let node = NodeState::of(row).number();
    let mut made: Vec<u32> = [node].into_iter().chain(same.into_iter().map(Id::number)).collect();
    for message in changed {
        let message = cache.with_turn(message, turn(cache.turn(message)));
        made = arrived(cache, made, message);
    }
    made
}
