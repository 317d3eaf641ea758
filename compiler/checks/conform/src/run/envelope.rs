//! The messages of a run.

use std::cell::{Cell, OnceCell};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

/// A message that was sent.
pub struct Envelope {
    /// The ID of the message; later messages have greater IDs.
    pub id: u64,
    /// The sender; `None` for an initial message.
    pub from: Option<Loc>,
    pub to: Loc,
    pub message: Message,
    /// The incarnation of the sender. A node that loses its state also loses its messages to
    /// itself.
    pub incarnation: u32,
    /// The number of events that receive it.
    pub receipts: Cell<u32>,
    fingerprint: OnceCell<u64>,
}

impl Envelope {
    pub fn new(
        id: u64,
        from: Option<Loc>,
        to: Loc,
        message: Message,
        incarnation: u32,
    ) -> Rc<Self> {
        Rc::new(Self {
            id,
            from,
            to,
            message,
            incarnation,
            receipts: Cell::new(0),
            fingerprint: OnceCell::new(),
        })
    }

    /// Returns a hash of the sender, the destination and the content.
    pub fn fingerprint(&self) -> u64 {
        *self.fingerprint.get_or_init(|| fingerprint(&(self.from, self.to, &self.message)))
    }

    /// Returns whether a node has sent this message to itself.
    pub fn is_local(&self) -> bool {
        self.from == Some(self.to)
    }

    /// Returns whether `self` and `other` have the same content and the same destination.
    pub fn has_same_content_and_target(&self, other: &Self) -> bool {
        self.to == other.to && self.message == other.message
    }
}

/// Returns a hash of `value` that is the same in every execution of evc.
pub fn fingerprint(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
