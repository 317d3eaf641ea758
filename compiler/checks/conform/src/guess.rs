//! Guesses: the interpretations that evc chooses where a log is ambiguous.

use evc_runtime::Loc;

use crate::line::Origin;

/// An interpretation of an ambiguous log that evc has chosen. A key of the mapping can override it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guess {
    /// The first line that was interpreted in this way.
    pub origin: Origin,
    /// The key of the mapping that overrides the guess.
    pub key: &'static str,
    /// A sentence that states the interpretation and how to override it.
    pub text: String,
}

/// The kinds of guesses.
#[derive(Clone, Debug)]
pub enum Reading {
    /// The object in `key={…}` is treated as a plain value, although it contains `paths` that the
    /// mapping reads.
    Nested {
        key: String,
        paths: Vec<String>,
    },
    /// The keys of the object in `key={…}` are treated as keys of the line. Holds `key`.
    Merged(String),
    /// The nested field `member` is treated as unrelated to the key `path`, which the line lacks.
    Namesake {
        member: String,
        path: String,
    },
    /// The objects of a line are one event.
    OneEvent,
    /// Each object of an array is a separate event, and the text before the array contains their
    /// name.
    SeveralEvents,
    VectorClock,
    Seconds,
    /// The timestamps of `node` go backwards after line number `after`, so its lines are sorted by
    /// time.
    Sorted {
        node: Loc,
        after: usize,
    },
}

impl Reading {
    /// Returns the guess that reports this interpretation to the user. `origin` is the first line
    /// to which it applies.
    pub fn to_guess(&self, origin: Origin) -> Guess {
        let (key, taken, other, effect) = match self {
            Self::Nested { key, .. } => (
                "objects",
                format!("the keys of the object after `{key}=` stay nested under `${key}`"),
                "merged",
                "read them as top-level keys",
            ),
            Self::Merged(key) => (
                "objects",
                format!("the keys of the object after `{key}=` count as top-level keys"),
                "nested",
                "keep them inside the object",
            ),
            Self::Namesake { member, path } => (
                "objects",
                format!(
                    "lines of this kind have no `${path}`, and evc does not use `${member}` in \
                     its place"
                ),
                "nested",
                "make that the rule for all lines",
            ),
            Self::OneEvent => (
                "objects",
                "the JSON objects of this line together describe one event".to_owned(),
                "merged",
                "read each as its own event, merged with the keys around it",
            ),
            Self::SeveralEvents => (
                "objects",
                "each object of this line is an event".to_owned(),
                "nested",
                "read them as one event",
            ),
            Self::VectorClock => (
                "clock",
                "the timestamp is a vector clock".to_owned(),
                "seconds",
                "read it as seconds and nanoseconds",
            ),
            Self::Seconds => (
                "clock",
                "the timestamp consists of seconds and a fraction of a second".to_owned(),
                "vector",
                "read it as a vector clock",
            ),
            Self::Sorted { node, after } => (
                "order",
                format!(
                    "the timestamps of {node} go backwards after line {after}, so evc sorts that \
                     node's lines by time"
                ),
                "file",
                "keep the file order",
            ),
        };
        Guess {
            origin,
            key,
            text: format!("{taken}; to {effect}, write `{key} = \"{other}\"` in the mapping"),
        }
    }
}
