//! Changes of a component that steps of other nodes cause.

use crate::ids::{Id as _, MessageId, NodeId, SpanId, TickId, TimingId};
use crate::lies::Fact;

/// A change from outside. It is one number, because searches look up its result for every state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Addition(u32);

/// The bits that give the kind of a node's change. The other bits are the number of its message,
/// duration, node or client.
const KIND: u32 = 0b11 << 30;
const TIME: u32 = 0b01 << 30;
const CRASH: u32 = 0b10 << 30;
const REQUEST: u32 = 0b11 << 30;

/// In changes of the environment, the bit that marks a fact.
const FACT: u32 = 1 << 31;

/// The kind of a tick among the changes of the environment, and of the timing in its component.
const TIMING: u32 = 0b01 << 30;

/// In changes of the environment, the bits that mark a tracked message that is sent or received. In
/// its component, an undelivered message has the first of them.
const SENT: u32 = 1 << 29;
const RECEIVED: u32 = 1 << 28;

/// A change of a node's component.
pub(crate) enum Change {
    /// A message arrives.
    Message(MessageId),
    /// Time passes.
    Time(SpanId),
    /// Another node crashes, which cuts the links between them.
    Crash(NodeId),
    /// Another node receives a request of the client with this number.
    Request(u32),
}

impl Addition {
    /// A message arrives at a node.
    pub(crate) fn message(message: MessageId) -> Self {
        Self::tagged(0, message.number())
    }

    /// Time passes at a node.
    pub(crate) fn time(span: SpanId) -> Self {
        Self::tagged(TIME, span.number())
    }

    /// Another node crashes.
    pub(crate) fn crash(node: NodeId) -> Self {
        Self::tagged(CRASH, node.number())
    }

    /// Another node receives a request of a client.
    pub(crate) fn request(client: u32) -> Self {
        Self::tagged(REQUEST, client)
    }

    /// The environment uses one of its budgets.
    pub(crate) fn budget(budget: u32) -> Self {
        Self(budget)
    }

    /// Liars learn a fact.
    pub(crate) fn fact(fact: Fact) -> Self {
        Self(FACT | fact)
    }

    /// A tracked message becomes undelivered.
    pub(crate) fn sent(message: MessageId) -> Self {
        assert!(message.number() < RECEIVED, "an id leaves the bits of its kind free");
        Self(SENT | message.number())
    }

    /// A tracked message is received.
    pub(crate) fn received(message: MessageId) -> Self {
        Self(Self::sent(message).0 ^ SENT ^ RECEIVED)
    }

    /// The message of a change of the environment, if it is received.
    pub(crate) fn as_received(self) -> Option<MessageId> {
        (self.0 & !(RECEIVED - 1) == RECEIVED).then(|| MessageId::new(self.0 ^ RECEIVED))
    }

    /// The undelivered message of a number in the environment's component, if it is one.
    pub(crate) fn as_undelivered(number: u32) -> Option<MessageId> {
        (number & !(RECEIVED - 1) == SENT).then(|| MessageId::new(number ^ SENT))
    }

    /// Deadlines and timers begin or end.
    pub(crate) fn tick(tick: TickId) -> Self {
        Self::tagged(TIMING, tick.number())
    }

    /// The tick of a change of the environment, if it is one.
    pub(crate) fn as_tick(self) -> Option<TickId> {
        (self.0 & KIND == TIMING).then(|| TickId::new(self.0 & !KIND))
    }

    /// The number that represents a timing in the environment's component.
    pub(crate) fn of_timing(timing: TimingId) -> u32 {
        Self::tagged(TIMING, timing.number()).0
    }

    /// The timing of a number in the environment's component, if it is one.
    pub(crate) fn as_timing(number: u32) -> Option<TimingId> {
        (number & KIND == TIMING).then(|| TimingId::new(number & !KIND))
    }

    /// The fact of a number in the environment's component, if it is one.
    pub(crate) fn as_fact(number: u32) -> Option<Fact> {
        (number & FACT != 0).then_some(number & !FACT)
    }

    /// The change of a node's component.
    pub(crate) fn change(self) -> Change {
        let number = self.0 & !KIND;
        match self.0 & KIND {
            TIME => Change::Time(SpanId::new(number)),
            CRASH => Change::Crash(NodeId::new(number)),
            REQUEST => Change::Request(number),
            _ => Change::Message(MessageId::new(number)),
        }
    }

    /// Its number. For a change of the environment, this is the index of the budget, or the number
    /// that represents the fact in the environment's component.
    pub(crate) fn number(self) -> u32 {
        self.0
    }

    fn tagged(kind: u32, number: u32) -> Self {
        assert_eq!(number & KIND, 0, "an id leaves the bits of its kind free");
        Self(kind | number)
    }
}
