//! The messages that a node can receive.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Value;

use super::envelope::{Envelope, fingerprint};
use crate::line::MessagePattern;

/// The messages in flight to one node.
#[derive(Default)]
pub struct Inbox {
    by_content: BTreeMap<Message, BTreeMap<u64, Rc<Envelope>>>,
    by_age: BTreeMap<u64, Rc<Envelope>>,
    /// The number of messages that were ever added.
    pub additions: u64,
    /// A hash of the messages that does not depend on their order.
    pub fingerprint: u64,
}

impl Inbox {
    pub fn add(&mut self, envelope: &Rc<Envelope>) {
        let equal = self.by_content.entry(envelope.message.clone()).or_default();
        equal.insert(envelope.id, Rc::clone(envelope));
        if self.by_age.insert(envelope.id, Rc::clone(envelope)).is_none() {
            self.fingerprint = self.fingerprint.wrapping_add(fingerprint_contribution(envelope));
        }
        self.additions += 1;
    }

    pub fn remove(&mut self, envelope: &Envelope) {
        if self.by_age.remove(&envelope.id).is_none() {
            return;
        }
        self.fingerprint = self.fingerprint.wrapping_sub(fingerprint_contribution(envelope));
        let equal = self.by_content.get_mut(&envelope.message).expect("both indices have it");
        equal.remove(&envelope.id);
        if equal.is_empty() {
            self.by_content.remove(&envelope.message);
        }
    }

    /// Removes the oldest messages until `count` are left. Returns how many were removed.
    pub fn truncate(&mut self, count: usize) -> usize {
        let excess = self.by_age.len().saturating_sub(count);
        for _ in 0..excess {
            let oldest = Rc::clone(self.all().next().expect("there are some"));
            self.remove(&oldest);
        }
        excess
    }

    /// Returns all messages in flight, the oldest first.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = &Rc<Envelope>> {
        self.by_age.values()
    }

    /// Returns the messages that match `wanted` and satisfy `allows`, the oldest first, but those
    /// already received last. Of equal messages from one sender, only the oldest is included.
    pub fn matching(
        &self,
        wanted: &MessagePattern,
        allows: impl Fn(&Envelope) -> bool,
    ) -> Vec<Rc<Envelope>> {
        let body = wanted.body.as_map_key();
        let index = Some(wanted.kind.0);
        let least = Message { index, body: body.clone().unwrap_or(Value::Unit), authentic: false };
        let contents = self.by_content.range(least..).take_while(|(message, _)| {
            message.index == index && body.as_ref().is_none_or(|body| *body == message.body)
        });
        let mut found = Vec::new();
        for (_, equal) in contents.filter(|(message, _)| wanted.body.matches(&message.body)) {
            let start = found.len();
            for envelope in equal.values() {
                let is_new = || {
                    found.iter().skip(start).all(|other: &Rc<Envelope>| other.from != envelope.from)
                };
                if wanted.matches(&envelope.message, envelope.from) && allows(envelope) && is_new()
                {
                    found.push(Rc::clone(envelope));
                    if wanted.peer.is_some() {
                        break;
                    }
                }
            }
        }
        found.sort_by_key(|envelope| (envelope.receipts.get() > 0, envelope.id));
        found
    }
}

/// Returns the amount that `envelope` adds to the fingerprint of its inbox.
fn fingerprint_contribution(envelope: &Envelope) -> u64 {
    fingerprint(&(envelope.fingerprint(), envelope.is_local().then_some(envelope.incarnation)))
}
