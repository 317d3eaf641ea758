//! The meaning of a line of a log.

use evc_interp::Message;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;

use crate::model::{Kind, Model};
use crate::pattern::Pattern;
use crate::stamp::{Stamp, Vector};

/// The place of a line.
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
    /// Its place in time, if it has one.
    pub(crate) stamp: Option<Stamp>,
    /// Its vector clock, if it has one.
    pub(crate) vector: Option<Vector>,
    pub(crate) node: Loc,
    pub(crate) statement: Statement,
    /// Whether the statement may be false.
    pub(crate) is_optional: bool,
    /// Whether the node may have another event only after earlier lines have stated all its sends.
    pub(crate) is_strict: bool,
    /// Whether its event may fault, and then has no effect.
    pub(crate) may_fault: bool,
    /// The values of state variables, by their indices.
    pub(crate) state: Vec<(usize, Pattern)>,
}

/// What a line says that its node does.
#[derive(Clone, Debug)]
pub enum Statement {
    Nothing,
    Receives(Described),
    Does(Described),
    Sends(Described),
    Restarts(Recovery),
    /// Earlier lines have stated all sends of the latest event.
    SendsNoMore,
}

/// A message as a line describes it.
#[derive(Clone, Debug)]
pub struct Described {
    pub kind: Kind,
    pub body: Pattern,
    /// The sender of a receipt, or the destination of a send.
    pub peer: Option<Loc>,
}

impl Line {
    pub(crate) fn new(origin: Origin, node: Loc, statement: Statement) -> Self {
        Self {
            origin,
            stamp: None,
            vector: None,
            node,
            statement,
            is_optional: false,
            is_strict: false,
            may_fault: false,
            state: Vec::new(),
        }
    }
}

impl Described {
    /// The description that only one message fits.
    pub fn exactly(message: &Message, peer: Option<Loc>) -> Self {
        let kind = Kind::of(message).expect("no line describes the boot message");
        Self { kind, body: Pattern::Is(message.body.clone()), peer }
    }

    /// Whether a message fits. `peer` is `None` if the message is an action or comes from outside.
    pub fn fits(&self, message: &Message, peer: Option<Loc>) -> bool {
        Kind::of(message) == Some(self.kind)
            && self.peer.zip(peer).is_none_or(|(stated, peer)| stated == peer)
            && self.body.fits(&message.body)
    }

    /// The text, with a preposition before the peer.
    pub fn text(&self, model: &Model, preposition: &str) -> String {
        let peer = self.peer.map(|peer| format!(" {preposition} {peer}")).unwrap_or_default();
        format!("{} {}{peer}", model.of(self.kind).name, self.body)
    }
}

impl Statement {
    /// The predicate of a sentence about the node.
    pub fn text(&self, model: &Model) -> String {
        match self {
            Self::Nothing => "has no event".to_owned(),
            Self::Receives(message) => format!("receives {}", message.text(model, "from")),
            Self::Does(action) => format!("does {}", action.text(model, "at")),
            Self::Sends(message) => format!("sends {}", message.text(model, "to")),
            Self::Restarts(Recovery::Fresh) => "restarts with its initial state".to_owned(),
            Self::Restarts(Recovery::Kept) => "restarts with the state that it had".to_owned(),
            Self::SendsNoMore => "sends nothing more".to_owned(),
        }
    }
}
