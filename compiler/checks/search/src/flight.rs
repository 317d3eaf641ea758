//! Messages in flight.

use evc_runtime::Loc;

/// When a message can be delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DeliveryConstraint {
    /// At any time.
    Free,
    /// At any time, but it has been delivered before, and need not be delivered again.
    Again,
    /// After all messages that this node sent to the same node before, except lost ones.
    Link(Loc),
    /// At any time after this many milliseconds.
    Later(u64),
    /// At any time, or never: it is a request of a [client](crate::Client). If the client's
    /// requests are limited, the field is the client's number, and each request has one copy in
    /// flight for every request that the client may still send. Otherwise the request stays in
    /// flight.
    Request(Option<u32>),
}

impl DeliveryConstraint {
    /// Whether the message has to be delivered in a complete run, unless it is lost.
    pub fn is_due(self) -> bool {
        !matches!(self, Self::Again | Self::Request(_))
    }

    /// Whether the message is a request of a client.
    pub fn is_request(self) -> bool {
        matches!(self, Self::Request(_))
    }

    /// The constraint after `ms` milliseconds have passed.
    pub(crate) fn after(self, ms: u64) -> Self {
        match self {
            Self::Later(left) if left > ms => Self::Later(left - ms),
            Self::Later(_) => Self::Free,
            Self::Free | Self::Again | Self::Link(_) | Self::Request(_) => self,
        }
    }
}

/// A message in flight: it was sent, and can still be delivered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Flight<M> {
    /// The node it goes to.
    pub to: Loc,
    /// The message.
    pub msg: M,
    /// Whether the node sent it to itself, so that it cannot be lost or duplicated. Never set if
    /// the network does neither, because then it makes no difference.
    pub local: bool,
    /// Its delivery constraint. Never `Link` or `Later` with unordered links and untimed delays.
    pub turn: DeliveryConstraint,
    /// Whether it is on a link that may be cut, so that its loss does not count.
    pub lossy: bool,
    /// The [colours](crate::System::take_coloured) of the step that sent it; 0 in other searches.
    pub colours: u64,
}

impl<M> Flight<M> {
    /// A message without colours, on a link that is not cut.
    pub fn new(to: Loc, msg: M, local: bool, turn: DeliveryConstraint) -> Self {
        Self { to, msg, local, turn, lossy: false, colours: 0 }
    }

    /// Whether the network can lose it.
    pub(crate) fn can_be_lost(&self) -> bool {
        !self.local && !self.turn.is_request()
    }

    /// Its constraint after a node has crashed, which cuts the links between that node and others.
    pub(crate) fn turn_after_crash(&self, node: Loc) -> DeliveryConstraint {
        let is_cut = self.link().is_some_and(|(to, from)| (from == node) != (to == node));
        if is_cut { DeliveryConstraint::Free } else { self.turn }
    }

    /// The FIFO link of the message, as its receiver and its sender.
    pub(crate) fn link(&self) -> Option<(Loc, Loc)> {
        match self.turn {
            DeliveryConstraint::Link(from) => Some((self.to, from)),
            _ => None,
        }
    }
}
