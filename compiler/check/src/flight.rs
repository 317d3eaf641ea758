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
}

impl DeliveryConstraint {
    /// The constraint after `ms` milliseconds have passed.
    pub(crate) fn after(self, ms: u64) -> Self {
        match self {
            Self::Later(left) if left > ms => Self::Later(left - ms),
            Self::Later(_) => Self::Free,
            Self::Free | Self::Again | Self::Link(_) => self,
        }
    }
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Flight<M> {
    /// The node it goes to.
    pub to: Loc,
    /// The message.
    pub msg: M,
    /// Whether the node sent it to itself, so that it cannot be lost or duplicated. Never set if
    /// the network does neither, because then it makes no difference.
    pub local: bool,
    /// When it can be delivered. Always `Free` with unordered links and untimed delays.
    pub turn: DeliveryConstraint,
    /// The [colours](crate::System::take_coloured) of the step that sent it; 0 in other searches.
    pub colours: u64,
}

impl<M> Flight<M> {
    /// A message without colours.
    pub fn new(to: Loc, msg: M, local: bool, turn: DeliveryConstraint) -> Self {
        Self { to, msg, local, turn, colours: 0 }
    }

    /// The FIFO link on which it is: its receiver and its sender.
    pub(crate) fn link(&self) -> Option<(Loc, Loc)> {
        match self.turn {
            DeliveryConstraint::Link(from) => Some((self.to, from)),
            DeliveryConstraint::Free | DeliveryConstraint::Again | DeliveryConstraint::Later(_) => {
                None
            }
        }
    }
}
