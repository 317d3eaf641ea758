//! Calls of an object.

use std::fmt::{self, Display};
use std::sync::Arc;

/// A value, as text. Values of a register and of a queue are written as in EDN.
pub type Text = Arc<str>;

/// The value of an empty register, and the result of a dequeue from an empty queue.
pub const NIL: &str = "nil";

/// A sequential object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Object {
    /// A register that usually begins as `nil`, with `:read`, `:write` and `:cas`.
    Register,
    /// A string that usually begins empty, with `:get`, `:put` and `:append`.
    Store,
    /// A FIFO queue, with `:enqueue` and `:dequeue`.
    Queue,
}

impl Object {
    /// Returns the names of the object's operations, as Jepsen writes them in `:f`.
    pub(crate) fn function_names(self) -> &'static [&'static str] {
        match self {
            Self::Register => &["read", "write", "cas"],
            Self::Store => &["get", "put", "append"],
            Self::Queue => &["enqueue", "dequeue"],
        }
    }
}

/// A client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Process {
    /// A client that is identified by a number, as is usual.
    Number(i64),
    /// A client that is identified by any other value, such as `:final`.
    Name(Text),
}

impl Display for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "{number}"),
            Self::Name(name) => f.write_str(&name.replace(char::is_control, "\u{fffd}")),
        }
    }
}

/// An operation with its result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Operation {
    /// A read with its result, or `None` if the outcome of the call is unknown.
    Read(Option<Text>),
    /// A write.
    Write(Text),
    /// A compare-and-set that expects the first value and writes the second.
    Swap(Text, Text),
    /// An append.
    Append(Text),
    /// An enqueue.
    Enqueue(Text),
    /// A dequeue with its result, or `None` if the outcome of the call is unknown.
    Dequeue(Option<Text>),
}

/// The invocation or the completion of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The number of invocations and completions before it in the history.
    pub index: usize,
    /// The number of its line.
    pub line: usize,
}

/// A call that may have had an effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The client.
    pub process: Process,
    /// The key of the call, written as in EDN, if the history has several objects.
    pub key: Option<Text>,
    /// The operation, with its result.
    pub operation: Operation,
    /// Its invocation.
    pub began: Moment,
    /// The completion, if the call completed with `:ok`.
    pub ended: Option<Moment>,
}

impl Call {
    /// Returns a copy of the call with an unknown outcome: it has no completion and no result.
    pub(crate) fn with_unknown_outcome(&self) -> Self {
        let operation = match &self.operation {
            Operation::Read(_) => Operation::Read(None),
            Operation::Dequeue(_) => Operation::Dequeue(None),
            other => other.clone(),
        };
        Self { operation, ended: None, ..self.clone() }
    }
}

impl Operation {
    /// Formats the operation with the names that `object` uses, as in `read → 5` or `put "a"`.
    pub fn describe(&self, object: Object) -> String {
        let is_store = object == Object::Store;
        let value =
            move |text: &Text| if is_store { format!("{text:?}") } else { text.to_string() };
        let result = move |text: &Option<Text>| text.as_ref().map_or("?".to_owned(), value);
        match self {
            Self::Read(found) => {
                format!("{} → {}", if is_store { "get" } else { "read" }, result(found))
            }
            Self::Write(new) => {
                format!("{} {}", if is_store { "put" } else { "write" }, value(new))
            }
            Self::Swap(old, new) => format!("cas {old} to {new}"),
            Self::Append(rest) => format!("append {}", value(rest)),
            Self::Enqueue(element) => format!("enqueue {element}"),
            Self::Dequeue(found) => format!("dequeue → {}", result(found)),
        }
    }
}
