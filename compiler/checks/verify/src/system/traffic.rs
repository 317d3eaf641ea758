//! Follows the undelivered messages along a single run.

use std::collections::BTreeSet;

use evc_interp::{Message, Messages};
use evc_reference::Addressed;
use evc_runtime::{Header, Loc, Schema, Send};

/// The messages with some headers that were sent in a run and have not arrived.
pub(crate) struct Undelivered {
    headers: BTreeSet<Header>,
    schema: Messages,
    /// The first messages of the configuration.
    first: Vec<(Loc, Message)>,
    /// The honest nodes of the current run.
    nodes: Vec<Loc>,
    /// The messages with their receivers, sorted.
    pub(crate) messages: Vec<(Loc, Message)>,
}

impl Undelivered {
    pub(crate) fn new(
        headers: BTreeSet<Header>,
        schema: Messages,
        first: Vec<(Loc, Message)>,
    ) -> Self {
        Self { headers, schema, first, nodes: Vec::new(), messages: Vec::new() }
    }

    /// Begins a run of some nodes.
    pub(crate) fn begin(&mut self, nodes: &[Loc]) {
        nodes.clone_into(&mut self.nodes);
        self.messages = self.first.iter().filter_map(|(to, msg)| self.tracked(*to, msg)).collect();
        self.messages.sort();
    }

    /// Follows a step in which the node at `loc` has handled `msg`, or one that is not tracked.
    /// Returns whether the undelivered messages may have changed.
    pub(crate) fn follow(
        &mut self,
        loc: Loc,
        msg: Option<&Message>,
        sends: &[Send<Message>],
    ) -> bool {
        if self.headers.is_empty() {
            return false;
        }
        let received = msg.and_then(|msg| self.tracked(loc, msg));
        let delivered = received.and_then(|received| self.messages.binary_search(&received).ok());
        if let Some(index) = delivered {
            self.messages.remove(index);
        }
        let sent: Vec<_> = sends.iter().filter_map(|it| self.tracked(it.to, &it.msg)).collect();
        let has_changed = delivered.is_some() || !sent.is_empty();
        self.messages.extend(sent);
        self.messages.sort();
        has_changed
    }

    /// Whether a claim reads the undelivered copies of a message.
    pub(crate) fn tracks(&self, msg: &Message) -> bool {
        !self.headers.is_empty() && self.headers.contains(self.schema.header(msg))
    }

    /// Returns a message to a location as it is kept, if a claim reads it.
    fn tracked(&self, to: Loc, msg: &Message) -> Option<(Loc, Message)> {
        let is_tracked = self.tracks(msg) && self.nodes.contains(&to);
        is_tracked.then(|| (to, Message { authentic: false, ..msg.clone() }))
    }
}

/// Returns some undelivered messages as the definition of the language represents them, sorted.
pub(crate) fn addressed(undelivered: &[(Loc, Message)], schema: &Messages) -> Vec<Addressed> {
    let addressed = |(to, msg): &(Loc, Message)| Addressed {
        to: *to,
        header: schema.header(msg).clone(),
        body: schema.body(msg),
    };
    let mut all: Vec<Addressed> = undelivered.iter().map(addressed).collect();
    all.sort();
    all
}
