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
    /// A queue in which the oldest element comes first, with `:enqueue` and `:dequeue`.
    Queue,
}

impl Object {
    /// The names of its functions.
    pub(crate) fn functions(self) -> &'static [&'static str] {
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
    /// One with a number, as usual.
    Number(i64),
    /// One with any other value, such as `:final`.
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
    /// A read with its result, which an uncertain call does not have.
    Read(Option<Text>),
    /// A write.
    Write(Text),
    /// A compare-and-set that finds the first value and leaves the second.
    Swap(Text, Text),
    /// An append.
    Append(Text),
    /// An enqueue.
    Enqueue(Text),
    /// A dequeue with its result, which an uncertain call does not have.
    Dequeue(Option<Text>),
}

/// The invocation or the completion of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The number of earlier ones in the history.
    pub index: usize,
    /// The number of its line.
    pub line: usize,
}

/// A call that may have had an effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The client.
    pub process: Process,
    /// Its key as in EDN, if the history has several objects.
    pub key: Option<Text>,
    /// What it does.
    pub operation: Operation,
    /// Its invocation.
    pub began: Moment,
    /// Its completion, if it is certain.
    pub ended: Option<Moment>,
}

impl Call {
    /// The same call with an unknown outcome.
    pub(crate) fn uncertain(&self) -> Self {
        let operation = match &self.operation {
            Operation::Read(_) => Operation::Read(None),
            Operation::Dequeue(_) => Operation::Dequeue(None),
            other => other.clone(),
        };
        Self { operation, ended: None, ..self.clone() }
    }
}

impl Operation {
    /// The operation in the words of an object.
    pub fn shown(&self, object: Object) -> String {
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
