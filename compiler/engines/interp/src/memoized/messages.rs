//! Interns messages.

use std::sync::{Arc, Mutex, PoisonError};

use evc_runtime::Value;
use evc_runtime::dynamic::Message;

use super::tables::Values;

/// The number of recent messages that are cached by the address of their body.
const RECENT: usize = 1 << 10;

/// The interned messages. A search steps many processes with the same messages, so a cache by
/// address usually avoids hashing a whole message.
pub(super) struct Messages {
    all: Values<Message>,
    /// Recent messages with their IDs, by the address of their body.
    recent: Vec<Mutex<Option<(Message, u32)>>>,
}

impl Messages {
    pub fn new() -> Self {
        Self { all: Values::new(), recent: (0..RECENT).map(|_| Mutex::default()).collect() }
    }

    /// Returns the ID of `message`, and assigns a new ID if the message is new.
    pub fn intern(&self, message: &Message) -> u32 {
        let Some(place) = heap_address(&message.body) else { return self.all.intern(message) };
        // Allocations are at least 16 bytes apart.
        let recent = self.recent.get(place / 16 % RECENT).expect("the rest is smaller");
        let mut recent = recent.lock().unwrap_or_else(PoisonError::into_inner);
        // Values at the same address are equal, so this comparison is fast.
        let known = recent.as_ref().filter(|(known, _)| known == message);
        if let Some((_, number)) = known {
            return *number;
        }
        let number = self.all.intern(message);
        *recent = Some((message.clone(), number));
        number
    }
}

/// Returns the address of the heap allocation of `value`, if it is a tuple, list, bag, record,
/// signed value or constructor application.
fn heap_address(value: &Value) -> Option<usize> {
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
