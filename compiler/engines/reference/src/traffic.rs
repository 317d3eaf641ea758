//! Derives the undelivered messages of a run from its events.
//!
//! At the start, the undelivered messages are the initial ones. An event removes one copy of the
//! message that it receives, if there is one, and then adds what it sends to honest nodes. The
//! network plays no part: a message that is lost stays undelivered, and a duplicate arrives without
//! having been sent.

use std::collections::BTreeSet;

use evc_runtime::trace::Record;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Value};

/// A message to a node. It has no signature, so signed and unsigned copies are equal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Addressed {
    /// The receiver.
    pub to: Loc,
    /// The header.
    pub header: Header,
    /// The body.
    pub body: Value,
}

/// The messages of one event.
#[derive(Clone, Debug)]
struct Exchange {
    step: u64,
    received: Addressed,
    sent: Vec<Addressed>,
}

/// The messages that the events of a run have received and sent to nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Traffic {
    /// The messages in flight before any event, if they are known.
    pub(crate) first: Option<Vec<(Loc, Msg)>>,
    exchanges: Vec<Exchange>,
}

/// A sorted snapshot of the undelivered messages that have certain headers.
pub(crate) struct Undelivered {
    /// The step from which the snapshot is valid, or `None` before any event.
    pub(crate) since: Option<u64>,
    pub(crate) messages: Vec<Addressed>,
}

impl Traffic {
    /// Records the message that `event` receives and the messages that it sends to honest nodes.
    pub(crate) fn record_event(&mut self, event: &Record, liars: &[Loc]) {
        let mut sent = Vec::new();
        for send in &event.sends {
            if !send.external && !send.unknown && !liars.contains(&send.to) {
                let header = send.header.clone();
                sent.push(Addressed { to: send.to, header, body: send.value.clone() });
            }
        }
        let received =
            Addressed { to: event.loc, header: event.header.clone(), body: event.value.clone() };
        self.exchanges.push(Exchange { step: event.step, received, sent });
    }

    /// Returns snapshots of the undelivered messages with one of `headers`: at the start, and after
    /// each event that receives or sends such a message. Returns `None` if the initial messages are
    /// unknown.
    pub(crate) fn undelivered_snapshots<'t>(
        &'t self,
        headers: &'t BTreeSet<Header>,
    ) -> Option<impl Iterator<Item = Undelivered> + 't> {
        let mut messages = Vec::new();
        for (to, Msg { header, body, .. }) in self.first.as_ref()? {
            if headers.contains(header) {
                messages.push(Addressed { to: *to, header: header.clone(), body: body.clone() });
            }
        }
        messages.sort();
        let first = Undelivered { since: None, messages: messages.clone() };
        let later = self.exchanges.iter().filter_map(move |Exchange { step, received, sent }| {
            let delivered = messages.iter().position(|message| message == received);
            let sent: Vec<_> = sent.iter().filter(|it| headers.contains(&it.header)).collect();
            if delivered.is_none() && sent.is_empty() {
                return None;
            }
            if let Some(index) = delivered {
                messages.remove(index);
            }
            messages.extend(sent.into_iter().cloned());
            messages.sort();
            Some(Undelivered { since: Some(*step), messages: messages.clone() })
        });
        Some(std::iter::once(first).chain(later))
    }
}
