//! An engine-independent form of sent messages, so that engines can be compared.

use std::fmt::{self, Display, Formatter};

use evc_reference::Instruction;
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Schema, Send};

/// The observable parts of a sent message.
#[derive(PartialEq)]
pub(crate) struct Sent {
    delay_ms: u64,
    to: Loc,
    msg: Msg,
}

impl Sent {
    /// Converts a message that a compiled process has sent.
    pub(crate) fn from_send<S: Schema>(schema: &S, send: &Send<S::Msg>) -> Self {
        Self { delay_ms: send.delay_ms, to: send.to, msg: message_content(schema, &send.msg) }
    }
}

impl From<Instruction> for Sent {
    fn from(Instruction { delay_ms, to, content, .. }: Instruction) -> Self {
        Self { delay_ms, to, msg: content }
    }
}

impl Display for Sent {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { delay_ms, to, msg: Msg { header, body, authentic } } = self;
        let signed = if *authentic { ", signed" } else { "" };
        write!(f, "{header} {body} to {to}{signed}")?;
        if *delay_ms > 0 { write!(f, " after {delay_ms} ms") } else { Ok(()) }
    }
}

/// The header, the body and the signature of a message.
pub(crate) fn message_content<S: Schema>(schema: &S, msg: &S::Msg) -> Msg {
    let header = schema.header(msg).clone();
    Msg { header, body: schema.body(msg), authentic: schema.authentic(msg) }
}

/// Formats `list` for use in a sentence: its elements in backticks and separated by semicolons, or
/// "nothing" if it is empty.
pub(crate) fn quote_list<T: Display>(list: &[T]) -> String {
    match list {
        [] => "nothing".to_owned(),
        _ => format!("`{}`", list.iter().map(T::to_string).collect::<Vec<_>>().join("; ")),
    }
}
