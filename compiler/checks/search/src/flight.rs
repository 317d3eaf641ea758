//! Messages in flight.

use evc_runtime::Loc;

/// When a message can be delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DeliveryConstraint {
    /// At any time.
    Free,
    /// The message has been delivered before. It may be delivered again at any time, but need not
    /// be.
    Again,
    /// The message is on a FIFO link from this sender. It is delivered after all earlier messages
    /// on the link, except lost ones.
    Link(Loc),
    /// At any time after this many milliseconds.
    Later(u64),
    /// The message is a request of a [client](crate::Client), and is delivered at any time or
    /// never. If the client's requests are limited, the field is the client's index, and each
    /// request has one copy in flight for every request that the client may still send. Otherwise
    /// the request stays in flight.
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

    /// Returns the constraint that remains once `ms` milliseconds have passed.
    pub(crate) fn after_elapsed(self, ms: u64) -> Self {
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
    /// The destination node.
    pub to: Loc,
    /// The message.
    pub msg: M,
    /// Whether the node sent the message to itself, so that it cannot be lost or duplicated. The
    /// flag is never set if the network neither loses nor duplicates, because it then makes no
    /// difference.
    pub local: bool,
    /// Its delivery constraint. Never `Link` or `Later` with unordered links and untimed delays.
    pub turn: DeliveryConstraint,
    /// Whether the message is on a link that may be cut. Losing such a message does not count
    /// against the budget of losses.
    pub lossy: bool,
    /// The [colours](crate::System::take_coloured) of the step that sent the message, or 0 in a
    /// search without colours.
    pub colours: u64,
}

impl<M> Flight<M> {
    /// Creates a message in flight that has no colours and is not on a lossy link.
    pub fn new(to: Loc, msg: M, local: bool, turn: DeliveryConstraint) -> Self {
        Self { to, msg, local, turn, lossy: false, colours: 0 }
    }

    /// Returns whether the network can lose this message.
    pub(crate) fn can_be_lost(&self) -> bool {
        !self.local && !self.turn.is_request()
    }

    /// Returns the delivery constraint of this message after `node` has crashed. The crash cuts the
    /// FIFO links between `node` and other nodes, so messages on them lose their order.
    pub(crate) fn turn_after_crash(&self, node: Loc) -> DeliveryConstraint {
        let is_cut = self.fifo_link().is_some_and(|(to, from)| (from == node) != (to == node));
        if is_cut { DeliveryConstraint::Free } else { self.turn }
    }

    /// Returns the FIFO link that the message is on as `(receiver, sender)`, or `None` if it is on
    /// none.
    pub(crate) fn fifo_link(&self) -> Option<(Loc, Loc)> {
        match self.turn {
            DeliveryConstraint::Link(from) => Some((self.to, from)),
            _ => None,
        }
    }
}
