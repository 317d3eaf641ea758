//! The statements of a log, independent of its format.

use evc_interp::Message;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;

use crate::model::{Kind, Model};
use crate::pattern::{Pattern, format_shortened};
use crate::printer::Printer;
use crate::timestamp::{Timestamp, VectorClock};

/// The position of a line in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The index of its file.
    pub file: usize,
    /// The line number in the file, starting at 1.
    pub number: usize,
    /// The position of the event among the objects of the line, starting at 1; 0 if the line has
    /// only one.
    pub item: usize,
    /// The number of lines that were read before this line, from all files.
    pub order: u64,
}

/// One statement of a log line, with its node and time. A line of text may yield several
/// statements.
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
    /// Whether the log records every send, so that a new event may happen only after all sends of
    /// the previous event are logged.
    pub(crate) is_strict: bool,
    /// Whether the logged state must be the state after the latest event. Otherwise it may also be
    /// the state before that event.
    pub(crate) has_new_state: bool,
    /// Whether the event may fail at run time, in which case it has no effect.
    pub(crate) may_fault: bool,
    /// The values of state variables, by their indices.
    pub(crate) state: Vec<(usize, Pattern)>,
}

/// What a log line states about its node.
#[derive(Clone, Debug)]
pub enum Statement {
    Nothing,
    Receives(MessagePattern),
    Does(MessagePattern),
    Sends(MessagePattern),
    Restarts(Recovery),
    /// The latest event sends nothing beyond the messages that are already logged.
    SendsNoMore,
}

/// A pattern for a message, built from the details in a log line.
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
    /// Returns the pattern that matches only `message`, with `peer` as its sender or destination.
    pub fn exactly(message: &Message, peer: Option<Loc>) -> Self {
        let kind = Kind::of(message).expect("no line describes the boot message");
        Self { kind, body: Pattern::Is(message.body.clone()), peer }
    }

    /// Returns whether `message`, sent from or to `peer`, matches this pattern. `peer` is `None` if
    /// the message is an action or comes from outside.
    pub fn matches(&self, message: &Message, peer: Option<Loc>) -> bool {
        Kind::of(message) == Some(self.kind)
            && self.peer.zip(peer).is_none_or(|(stated, peer)| stated == peer)
            && self.body.matches(&message.body)
    }

    /// Formats the body in full.
    pub fn format_body(&self, model: &Model) -> String {
        Printer::for_body(model, Some(self.kind)).format_pattern(&self.body)
    }

    /// Formats the pattern with `body` as the text of its body and `preposition` before its peer,
    /// as in `copy 1 from p`.
    pub fn describe(&self, model: &Model, body: &str, preposition: &str) -> String {
        let peer = self.peer.map(|peer| format!(" {preposition} {peer}")).unwrap_or_default();
        format!("{} {body}{peer}", model.declaration(self.kind).name)
    }
}

impl Statement {
    /// Describes the statement without naming its node, as in `sends copied 1`.
    pub fn describe(&self, model: &Model) -> String {
        self.describe_with(model, |message| format_shortened(&message.format_body(model)))
    }

    /// Describes the statement without naming its node, using `body` to format the body of its
    /// message.
    pub fn describe_with(&self, model: &Model, body: impl Fn(&MessagePattern) -> String) -> String {
        let text = |message: &MessagePattern, preposition| {
            message.describe(model, &body(message), preposition)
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
