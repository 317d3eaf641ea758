//! The statements of a log, independent of its format.

use evc_interp::Message;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;

use crate::model::{Kind, Model};
use crate::pattern::{Pattern, alone};
use crate::timestamp::{Timestamp, VectorClock};

/// The position of a line in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The index of its file.
    pub file: usize,
    /// Its number in the file, from 1.
    pub number: usize,
    /// Its number among the objects of that line, from 1; 0 if it is the only one.
    pub item: usize,
    /// The number of lines that were read before it, from all files.
    pub order: u64,
}

/// One statement of a line. A line of text may have several.
#[derive(Clone, Debug)]
pub struct Line {
    pub(crate) origin: Origin,
    /// Its timestamp, if it has one.
    pub(crate) timestamp: Option<Timestamp>,
    /// Its vector clock, if it has one.
    pub(crate) vector: Option<VectorClock>,
    pub(crate) node: Loc,
    pub(crate) statement: Statement,
    /// Whether the line may also have no event, as with `may receive` in a mapping.
    pub(crate) is_optional: bool,
    /// Whether the log is complete about sends: a new event requires that all sends of the previous
    /// event are logged.
    pub(crate) is_strict: bool,
    /// Whether its state has to be that after the latest event. Otherwise it may be the old one.
    pub(crate) has_new_state: bool,
    /// Whether its event may fault, and then has no effect.
    pub(crate) may_fault: bool,
    /// The values of state variables, by their indices.
    pub(crate) state: Vec<(usize, Pattern)>,
}

/// A statement of a line about its node.
#[derive(Clone, Debug)]
pub enum Statement {
    Nothing,
    Receives(MessagePattern),
    Does(MessagePattern),
    Sends(MessagePattern),
    Restarts(Recovery),
    /// The latest event has no sends besides those that are logged.
    SendsNoMore,
}

/// A pattern for a message, as a line gives it.
#[derive(Clone, Debug)]
pub struct MessagePattern {
    pub kind: Kind,
    pub body: Pattern,
    /// The sender of a receipt, or the destination of a send.
    pub peer: Option<Loc>,
}

impl Line {
    pub(crate) fn new(origin: Origin, node: Loc, statement: Statement) -> Self {
        Self {
            origin,
            timestamp: None,
            vector: None,
            node,
            statement,
            is_optional: false,
            is_strict: false,
            has_new_state: false,
            may_fault: false,
            state: Vec::new(),
        }
    }
}

impl MessagePattern {
    /// The pattern that matches only this message.
    pub fn exactly(message: &Message, peer: Option<Loc>) -> Self {
        let kind = Kind::of(message).expect("no line describes the boot message");
        Self { kind, body: Pattern::Is(message.body.clone()), peer }
    }

    /// Whether a message matches. `peer` is `None` if the message is an action or comes from
    /// outside.
    pub fn matches(&self, message: &Message, peer: Option<Loc>) -> bool {
        Kind::of(message) == Some(self.kind)
            && self.peer.zip(peer).is_none_or(|(stated, peer)| stated == peer)
            && self.body.matches(&message.body)
    }

    /// The text, with this text for the body, and a preposition before the peer.
    pub fn text(&self, model: &Model, body: &str, preposition: &str) -> String {
        let peer = self.peer.map(|peer| format!(" {preposition} {peer}")).unwrap_or_default();
        format!("{} {body}{peer}", model.declaration(self.kind).name)
    }
}

impl Statement {
    /// Describes the statement without naming its node, as in `sends copied 1`.
    pub fn text(&self, model: &Model) -> String {
        self.text_with(model, |message| alone(&message.body))
    }

    /// The same, with a given text for the body of its message.
    pub fn text_with(&self, model: &Model, body: impl Fn(&MessagePattern) -> String) -> String {
        let text = |message: &MessagePattern, preposition| {
            message.text(model, &body(message), preposition)
        };
        match self {
            Self::Nothing => "has no event".to_owned(),
            Self::Receives(message) => format!("receives {}", text(message, "from")),
            Self::Does(action) => format!("does {}", text(action, "at")),
            Self::Sends(message) => format!("sends {}", text(message, "to")),
            Self::Restarts(Recovery::Fresh) => "restarts with its initial state".to_owned(),
            Self::Restarts(Recovery::Kept) => "restarts with the state that it had".to_owned(),
            Self::SendsNoMore => "sends nothing more".to_owned(),
        }
    }
}
