//! Maps the messages of one version to a common table for both versions.
//!
//! The common table has the messages of the new version, followed by those that only the old
//! version has. A message whose body has grown is converted as on a real link. If the new version
//! cannot express a value of the old version, the value travels as a *twin*: a message that only
//! old nodes receive.

use evc_interp::Message;
use evc_runtime::upgrade::Crossing;

/// The number of each message of a version in the common table.
#[derive(Clone)]
pub(crate) struct Numbering(pub(super) Vec<Entry>);

/// The entry of one message.
#[derive(Clone)]
pub(super) struct Entry {
    pub number: u32,
    /// The conversions of the message's body, if its type differs in the common table.
    pub grown: Option<Grown>,
}

/// The conversions of a body that has grown or shrunk.
#[derive(Clone)]
pub(super) struct Grown {
    pub to_common: Crossing,
    pub from_common: Crossing,
    /// The index of the twin message, if some values need one.
    pub twin: Option<u32>,
}

impl Numbering {
    /// Returns the numbering of a version whose `count` messages are the first in the common table,
    /// unchanged.
    pub(super) fn identity(count: u32) -> Self {
        Self((0..count).map(|number| Entry { number, grown: None }).collect())
    }

    /// Converts `msg` from the common table to this version. Returns `None` if this version cannot
    /// receive it.
    pub(crate) fn to_version_message(&self, msg: &Message) -> Option<Message> {
        let Some(common) = msg.index else { return Some(msg.clone()) };
        let is_twin =
            |entry: &Entry| entry.grown.as_ref().is_some_and(|it| it.twin == Some(common));
        let index = self.0.iter().position(|entry| entry.number == common || is_twin(entry))?;
        let body = match &self.0[index] {
            Entry { number, grown: Some(grown) } if *number == common => {
                grown.from_common.value(&msg.body)?
            }
            _ => msg.body.clone(),
        };
        Some(Message { index: Some(index as u32), body, authentic: msg.authentic })
    }

    /// Converts `msg` from this version to the common table, using its twin if the body cannot be
    /// converted.
    pub(super) fn to_common_message(&self, msg: Message) -> Message {
        let Some(index) = msg.index else { return msg };
        let Entry { number, grown } = &self.0[index as usize];
        let Some(grown) = grown else { return Message { index: Some(*number), ..msg } };
        match grown.to_common.value(&msg.body) {
            Some(body) => Message { index: Some(*number), body, ..msg },
            None => {
                Message { index: Some(grown.twin.expect("a lossy crossing has a twin")), ..msg }
            }
        }
    }
}
