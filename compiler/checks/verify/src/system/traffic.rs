//! Tracks the undelivered messages along a single run.

use std::collections::BTreeSet;

use evc_interp::{Message, Messages};
use evc_reference::Addressed;
use evc_runtime::{Header, Loc, Schema, Send};

/// The messages with certain headers that were sent in a run and have not yet arrived.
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

    /// Resets the undelivered messages for a new run of `nodes`.
    pub(crate) fn begin_run(&mut self, nodes: &[Loc]) {
        nodes.clone_into(&mut self.nodes);
        self.messages =
            self.first.iter().filter_map(|(to, msg)| self.tracked_form(*to, msg)).collect();
        self.messages.sort();
    }

    /// Updates the undelivered messages for a step at `loc` that handles `msg` and produces
    /// `sends`. `msg` may be `None` if it is not tracked. Returns whether the undelivered messages
    /// may have changed.
    pub(crate) fn track_step(
        &mut self,
        loc: Loc,
        msg: Option<&Message>,
        sends: &[Send<Message>],
    ) -> bool {
        if self.headers.is_empty() {
            return false;
        }
        let received = msg.and_then(|msg| self.tracked_form(loc, msg));
        let delivered = received.and_then(|received| self.messages.binary_search(&received).ok());
        if let Some(index) = delivered {
            self.messages.remove(index);
        }
        let sent: Vec<_> =
            sends.iter().filter_map(|it| self.tracked_form(it.to, &it.msg)).collect();
        let has_changed = delivered.is_some() || !sent.is_empty();
        self.messages.extend(sent);
        self.messages.sort();
        has_changed
    }

    /// Whether a claim reads the undelivered copies of a message.
    pub(crate) fn tracks(&self, msg: &Message) -> bool {
        !self.headers.is_empty() && self.headers.contains(self.schema.header(msg))
    }

    /// If `msg` to `to` is tracked, returns it in the form in which it is stored, without its
    /// signature.
    fn tracked_form(&self, to: Loc, msg: &Message) -> Option<(Loc, Message)> {
        let is_tracked = self.tracks(msg) && self.nodes.contains(&to);
        is_tracked.then(|| (to, Message { authentic: false, ..msg.clone() }))
    }
}

/// Converts `undelivered` to the representation of the reference interpreter, sorted.
pub(crate) fn to_reference_messages(
    undelivered: &[(Loc, Message)],
    schema: &Messages,
) -> Vec<Addressed> {
    let addressed = |(to, msg): &(Loc, Message)| Addressed {
        to: *to,
        header: schema.header(msg).clone(),
        body: schema.body(msg),
    };
    let mut all: Vec<Addressed> = undelivered.iter().map(addressed).collect();
    all.sort();
    all
}
