//! Changes of a component that steps of other nodes cause.

use crate::ids::{Id as _, MessageId, NodeId, SpanId, TickId, TimingId};
use crate::lies::Fact;

/// A change that a step makes to another component. It is packed into one word, because searches
/// look up its result for every state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Addition(u32);

/// The bits that hold the kind of a change to a node. The other bits hold the ID of the message,
/// duration, node or client.
const KIND: u32 = 0b11 << 30;
const TIME: u32 = 0b01 << 30;
const CRASH: u32 = 0b10 << 30;
const REQUEST: u32 = 0b11 << 30;

/// In changes of the environment, the bit that marks a fact.
const FACT: u32 = 1 << 31;

/// The tag of a tick in a change to the environment, and of the timing in the environment's
/// component.
const TIMING: u32 = 0b01 << 30;

/// In a change to the environment, `SENT` and `RECEIVED` tag a tracked message that is sent or
/// received. In the environment's component, `SENT` tags an undelivered message.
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
    /// Encodes that `message` arrives at a node.
    pub(crate) fn message(message: MessageId) -> Self {
        Self::tagged(0, message.number())
    }

    /// Encodes that the duration `span` passes at a node.
    pub(crate) fn time(span: SpanId) -> Self {
        Self::tagged(TIME, span.number())
    }

    /// Encodes that another `node` crashes.
    pub(crate) fn crash(node: NodeId) -> Self {
        Self::tagged(CRASH, node.number())
    }

    /// Encodes that another node receives a request of `client`.
    pub(crate) fn request(client: u32) -> Self {
        Self::tagged(REQUEST, client)
    }

    /// Encodes that the environment uses one unit of the budget with index `budget`.
    pub(crate) fn budget(budget: u32) -> Self {
        Self(budget)
    }

    /// Encodes that Byzantine nodes learn `fact`.
    pub(crate) fn fact(fact: Fact) -> Self {
        Self(FACT | fact)
    }

    /// Encodes that the tracked `message` is sent, and so is undelivered.
    pub(crate) fn sent(message: MessageId) -> Self {
        assert!(message.number() < RECEIVED, "an id leaves the bits of its kind free");
        Self(SENT | message.number())
    }

    /// Encodes that the tracked `message` is received.
    pub(crate) fn received(message: MessageId) -> Self {
        Self(Self::sent(message).0 ^ SENT ^ RECEIVED)
    }

    /// If this change to the environment says that a tracked message is received, returns the
    /// message.
    pub(crate) fn as_received(self) -> Option<MessageId> {
        (self.0 & !(RECEIVED - 1) == RECEIVED).then(|| MessageId::new(self.0 ^ RECEIVED))
    }

    /// If the word `number` of the environment's component encodes an undelivered message, returns
    /// the message.
    pub(crate) fn as_undelivered(number: u32) -> Option<MessageId> {
        (number & !(RECEIVED - 1) == SENT).then(|| MessageId::new(number ^ SENT))
    }

    /// Encodes that deadlines and timers begin or end as `tick` describes.
    pub(crate) fn tick(tick: TickId) -> Self {
        Self::tagged(TIMING, tick.number())
    }

    /// If this change to the environment is a tick, returns the tick.
    pub(crate) fn as_tick(self) -> Option<TickId> {
        (self.0 & KIND == TIMING).then(|| TickId::new(self.0 & !KIND))
    }

    /// Encodes `timing` as a word of the environment's component.
    pub(crate) fn encode_timing(timing: TimingId) -> u32 {
        Self::tagged(TIMING, timing.number()).0
    }

    /// If the word `number` of the environment's component encodes a timing, returns the timing.
    pub(crate) fn as_timing(number: u32) -> Option<TimingId> {
        (number & KIND == TIMING).then(|| TimingId::new(number & !KIND))
    }

    /// If the word `number` of the environment's component encodes a fact, returns the fact.
    pub(crate) fn as_fact(number: u32) -> Option<Fact> {
        (number & FACT != 0).then_some(number & !FACT)
    }

    /// Decodes this addition as a change to a node's component.
    pub(crate) fn as_node_change(self) -> Change {
        let number = self.0 & !KIND;
        match self.0 & KIND {
            TIME => Change::Time(SpanId::new(number)),
            CRASH => Change::Crash(NodeId::new(number)),
            REQUEST => Change::Request(number),
            _ => Change::Message(MessageId::new(number)),
        }
    }

    /// Returns the packed word. For a change to the environment, this is the index of the budget,
    /// or the word that encodes the fact in the environment's component.
    pub(crate) fn number(self) -> u32 {
        self.0
    }

    /// Combines the tag bits `kind` with the ID `number`, which must leave these bits free.
    fn tagged(kind: u32, number: u32) -> Self {
        assert_eq!(number & KIND, 0, "an id leaves the bits of its kind free");
        Self(kind | number)
    }
}
