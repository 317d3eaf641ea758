//! The messages of a run.

use std::cell::{Cell, OnceCell};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

/// A message that was sent.
pub struct Envelope {
    /// Its number; later messages have greater ones.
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

    /// A hash of its sender, its destination and its content.
    pub fn fingerprint(&self) -> u64 {
        *self.fingerprint.get_or_init(|| fingerprint(&(self.from, self.to, &self.message)))
    }

    /// Whether its sender is its destination.
    pub fn is_local(&self) -> bool {
        self.from == Some(self.to)
    }

    /// Whether both have the same content and the same destination.
    pub fn is_like(&self, other: &Self) -> bool {
        self.to == other.to && self.message == other.message
    }
}

/// A hash that is the same in every execution of evc.
pub fn fingerprint(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
