//! The kinds of transitions that the environment can choose.

use crate::ids::MessageId;

/// A kind of choice. Kinds with a budget have a bit in the budget mask.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Kind {
    /// A node handles its boot message.
    Boot,
    /// A message is delivered.
    Deliver,
    /// A process takes an action that it offers.
    Act,
    /// A process fails at run time while it computes the actions that it offers.
    Offer,
    /// A message is delivered, and a copy stays in flight.
    Duplicate,
    /// A message is lost.
    Lose,
    /// A message is lost on a link that may be cut, which needs no budget.
    Cut,
    /// A node crashes and restarts.
    Crash,
    /// A Byzantine node sends a message, which the receiver handles at once.
    Lie,
}

impl Kind {
    /// Whether a process takes a step.
    pub(crate) fn is_step(self) -> bool {
        matches!(self, Self::Boot | Self::Deliver | Self::Act | Self::Duplicate | Self::Lie)
    }

    /// Returns the index of the budget that limits this kind of choice, if there is one.
    pub(crate) fn budget_index(self) -> Option<u32> {
        match self {
            Self::Boot | Self::Deliver | Self::Act | Self::Offer | Self::Cut => None,
            Self::Lose => Some(0),
            Self::Duplicate => Some(1),
            Self::Crash => Some(2),
            Self::Lie => Some(3),
        }
    }
}

/// A choice of the environment: its kind, and the message or action concerned. A choice without
/// either has the boot message of its node instead.
pub(crate) type Chosen = (Kind, MessageId);
