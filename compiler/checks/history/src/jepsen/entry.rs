//! Entries: invocations and completions, as they are written.

use super::Mistake;
use crate::call::{Object, Process};
use crate::edn::{Value, quoted};

/// The name of the process that injects failures. It has no calls, whatever its entries say.
pub const NEMESIS: &str = "nemesis";

/// Returns the operation names of all supported objects.
pub fn all_function_names() -> impl Iterator<Item = &'static str> {
    [Object::Register, Object::Store, Object::Queue]
        .into_iter()
        .flat_map(Object::function_names)
        .copied()
}

/// Returns whether `function` has a result and no argument: `read`, `get` or `dequeue`.
pub fn is_query(function: &str) -> bool {
    matches!(function, "read" | "get" | "dequeue")
}

/// The `:type` of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl Kind {
    /// Parses the `:type` keyword `name` of an entry. `line` is used in the error.
    pub fn from_name(name: &str, line: usize) -> Result<Self, Mistake> {
        match name {
            "invoke" => Ok(Self::Invoke),
            "ok" => Ok(Self::Ok),
            "fail" => Ok(Self::Fail),
            "info" => Ok(Self::Info),
            other => {
                let found = quoted(format!(":{other}"));
                let reason =
                    format!("expected `:invoke`, `:ok`, `:fail` or `:info`, found {found}");
                Err(Mistake::new(line, reason))
            }
        }
    }
}

pub struct Entry {
    pub line: usize,
    pub process: Process,
    pub kind: Kind,
    pub function: String,
    pub key: Option<Value>,
    pub value: Option<Value>,
}

/// The entries that were found in a history file.
#[derive(Default)]
pub struct Entries {
    pub all: Vec<Entry>,
    /// The number of lines and maps that are not entries of clients.
    pub skipped: usize,
}
