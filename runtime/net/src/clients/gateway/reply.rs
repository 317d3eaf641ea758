//! The lines that a gateway writes.

use evc_runtime::json::{write_number, write_str, write_value};
use evc_runtime::{Header, Loc, Value};

/// A line that a gateway sends to a client. `line` is the 1-based number of the client's line that
/// is being answered.
pub(super) enum Reply<'a> {
    /// The client's line has the right secret, or none is needed.
    Welcome { line: u64 },
    /// The connection is now subscribed to the messages for `location`.
    Subscribed { line: u64, location: Loc },
    /// The message in the client's line has been queued for its node.
    Queued { line: u64 },
    /// The line has no effect. `retry` says whether the same line may succeed later.
    Error { line: u64, retry: bool, reason: &'a str },
    /// A message from a node.
    Message { from: Loc, header: &'a Header, value: &'a Value },
    /// Reports that `count` messages from nodes were dropped at this point.
    Lost { count: u64 },
    /// The last line of a connection that the gateway closes.
    Closed { reason: &'a str },
}

impl Reply<'_> {
    /// Formats the reply as JSON with a line feed, such as `{"type":"queued","line":3}`.
    pub fn to_json_line(&self) -> String {
        let object = match *self {
            Self::Welcome { line } => Object::new("welcome").with_number("line", line),
            Self::Subscribed { line, location } => Object::new("subscribed")
                .with_number("line", line)
                .with_string("location", location.name()),
            Self::Queued { line } => Object::new("queued").with_number("line", line),
            Self::Error { line, retry, reason } => Object::new("error")
                .with_number("line", line)
                .with_value("retry", &Value::Bool(retry))
                .with_string("reason", reason),
            Self::Message { from, header, value } => Object::new("message")
                .with_string("from", from.name())
                .with_string("header", &header.to_string())
                .with_value("value", value),
            Self::Lost { count } => Object::new("lost").with_number("count", count),
            Self::Closed { reason } => Object::new("closed").with_string("reason", reason),
        };
        object.into_line()
    }
}

/// The text of a JSON object without its closing brace.
pub(super) struct Object(String);

impl Object {
    pub fn new(kind: &str) -> Self {
        Self(format!("{{\"type\":\"{kind}\""))
    }

    /// Closes the object, and ends its line.
    pub fn into_line(self) -> String {
        self.0 + "}\n"
    }

    /// Appends the field `name`, whose value is written by `write`.
    fn with_field(mut self, name: &str, write: impl FnOnce(&mut String)) -> Self {
        self.0.extend([",\"", name, "\":"]);
        write(&mut self.0);
        self
    }

    fn with_number(self, name: &str, number: u64) -> Self {
        self.with_field(name, |out| write_number(number, out))
    }

    pub fn with_string(self, name: &str, text: &str) -> Self {
        self.with_field(name, |out| write_str(text, out))
    }

    pub fn with_value(self, name: &str, value: &Value) -> Self {
        self.with_field(name, |out| write_value(value, out))
    }
}
