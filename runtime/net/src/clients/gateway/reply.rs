//! The lines that a gateway writes.

use evc_runtime::json::{write_number, write_str, write_value};
use evc_runtime::{Header, Loc, Value};

/// A line for a client. `line` is the number of the client's line that it answers, from 1.
pub(super) enum Reply<'a> {
    /// The connection receives the messages for the location.
    Subscribed { line: u64, location: Loc },
    /// The message of the line is in the queue for its node.
    Queued { line: u64 },
    /// The line has no effect. `retry` says whether the same line may succeed later.
    Error { line: u64, retry: bool, reason: &'a str },
    /// A message of a node.
    Message { from: Loc, header: &'a Header, value: &'a Value },
    /// A gap in the messages of nodes.
    Lost { count: u64 },
    /// The last line of a connection that the gateway closes.
    Closed { reason: &'a str },
}

impl Reply<'_> {
    /// Its JSON text, with a line feed.
    pub fn text(&self) -> String {
        let object = match *self {
            Self::Subscribed { line, location } => {
                Object::new("subscribed").number("line", line).string("location", location.name())
            }
            Self::Queued { line } => Object::new("queued").number("line", line),
            Self::Error { line, retry, reason } => Object::new("error")
                .number("line", line)
                .value("retry", &Value::Bool(retry))
                .string("reason", reason),
            Self::Message { from, header, value } => Object::new("message")
                .string("from", from.name())
                .string("header", &header.to_string())
                .value("value", value),
            Self::Lost { count } => Object::new("lost").number("count", count),
            Self::Closed { reason } => Object::new("closed").string("reason", reason),
        };
        object.0 + "}\n"
    }
}

/// The text of a JSON object without its closing brace.
struct Object(String);

impl Object {
    fn new(kind: &str) -> Self {
        Self(format!("{{\"type\":\"{kind}\""))
    }

    fn member(mut self, name: &str, write: impl FnOnce(&mut String)) -> Self {
        self.0.extend([",\"", name, "\":"]);
        write(&mut self.0);
        self
    }

    fn number(self, name: &str, number: u64) -> Self {
        self.member(name, |out| write_number(number, out))
    }

    fn string(self, name: &str, text: &str) -> Self {
        self.member(name, |out| write_str(text, out))
    }

    fn value(self, name: &str, value: &Value) -> Self {
        self.member(name, |out| write_value(value, out))
    }
}
