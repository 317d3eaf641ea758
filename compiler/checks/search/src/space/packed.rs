//! States whose processes and messages are interned numbers.

use crate::ids::{IdVec, MessageId, NodeId, NodeState, TimingId};
use crate::lies::Fact;

/// The number of budgets of the environment.
pub(crate) const BUDGETS: usize = 4;

/// A state in which processes and messages are represented by their interned IDs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PackedState {
    /// The used budgets, in this order: lost messages, duplicated messages, crashes, Byzantine
    /// messages.
    pub(crate) spent: [u32; BUDGETS],
    /// The nodes.
    pub(crate) nodes: IdVec<NodeId, NodeState>,
    /// The facts that Byzantine nodes know, sorted.
    pub(crate) facts: Vec<Fact>,
    /// The undelivered messages that the system tracks, sorted. Equal ones are repeated.
    pub(crate) undelivered: Vec<MessageId>,
    /// The timing, unless it is the initial one.
    pub(crate) timing: Option<TimingId>,
    /// The distinct messages in flight with their counts, sorted. With FIFO links, they are in the
    /// order of their nodes' components.
    pub(crate) flights: Vec<(MessageId, u32)>,
}

impl PackedState {
    /// Appends a message in flight.
    pub(crate) fn push_flight(&mut self, flight: MessageId) {
        match self.flights.last_mut().filter(|(last, _)| *last == flight) {
            Some((_, count)) => *count += 1,
            None => self.flights.push((flight, 1)),
        }
    }
}
