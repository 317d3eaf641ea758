//! The numbers of messages.

use std::sync::{Arc, Mutex, PoisonError};

use evc_runtime::Value;
use evc_runtime::dynamic::Message;

use super::tables::Values;

/// How many of the last messages are remembered by their places in memory.
const RECENT: usize = 1 << 10;

/// Distinct messages with their numbers. A search steps many processes with the same messages, so
/// it seldom has to look at all of a message.
pub(super) struct Messages {
    all: Values<Message>,
    /// Messages by the place of their body.
    recent: Vec<Mutex<Option<(Message, u32)>>>,
}

impl Messages {
    pub fn new() -> Self {
        Self { all: Values::new(), recent: (0..RECENT).map(|_| Mutex::default()).collect() }
    }

    /// The number of a message. A new message gets a new number.
    pub fn number(&self, message: &Message) -> u32 {
        let Some(place) = place(&message.body) else { return self.all.number(message) };
        // Allocations are at least 16 bytes apart.
        let recent = self.recent.get(place / 16 % RECENT).expect("the rest is smaller");
        let mut recent = recent.lock().unwrap_or_else(PoisonError::into_inner);
        // Values at the same address are equal, so this comparison is fast.
        let known = recent.as_ref().filter(|(known, _)| known == message);
        if let Some((_, number)) = known {
            return *number;
        }
        let number = self.all.number(message);
        *recent = Some((message.clone(), number));
        number
    }
}

/// Where a large value is.
fn place(value: &Value) -> Option<usize> {
    match value {
        Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
            Some(Arc::as_ptr(parts).addr())
        }
        Value::Record(record) => Some(record.values().as_ptr().addr()),
        Value::Signed(signed) => Some(std::ptr::from_ref(signed.content()).addr()),
        Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => {
            Some(Arc::as_ptr(inner).addr())
        }
        _ => None,
    }
}
