//! Guesses: the choices of evc where a log allows several readings.

use evc_runtime::Loc;

use crate::line::Origin;

/// A reading that evc has chosen, and that a key of the mapping overrides.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guess {
    /// The first line with this reading.
    pub origin: Origin,
    /// The key of the mapping that overrides it.
    pub key: &'static str,
    /// A sentence that gives the reading, and how to override it.
    pub text: String,
}

/// The kinds of guesses.
#[derive(Clone, Debug)]
pub enum Reading {
    /// The object in the value of `key` is only that value, although it has `paths` that the
    /// mapping reads.
    Nested {
        key: String,
        paths: Vec<String>,
    },
    /// The keys of the object in the value of this key are keys of the line.
    Merged(String),
    /// An inner member is not the key at `path`, which the line lacks.
    Namesake {
        member: String,
        path: String,
    },
    /// The objects of a line are one event.
    OneEvent,
    /// The objects of an array are several events, which the text before them names.
    SeveralEvents,
    VectorClock,
    Seconds,
    /// The time of a node goes back after the line with a number, and its lines are sorted.
    Sorted {
        node: Loc,
        after: usize,
    },
}

impl Reading {
    /// The guess for the first line with this reading.
    pub fn at(&self, origin: Origin) -> Guess {
        let (key, taken, other, effect) = match self {
            Self::Nested { key, .. } => (
                "objects",
                format!("the object after `{key}=` is only `${key}`"),
                "merged",
                "gives its keys to the line",
            ),
            Self::Merged(key) => (
                "objects",
                format!("the object after `{key}=` gives its keys to the line"),
                "nested",
                "leaves them in that value",
            ),
            Self::Namesake { member, path } => (
                "objects",
                format!("`${member}` is not `${path}`, which no line of this name has"),
                "nested",
                "says so for all lines",
            ),
            Self::OneEvent => (
                "objects",
                "the objects of this line are one event".to_owned(),
                "merged",
                "makes each an event",
            ),
            Self::SeveralEvents => (
                "objects",
                "each object of this line is an event".to_owned(),
                "nested",
                "makes them one",
            ),
            Self::VectorClock => (
                "clock",
                "the time is a vector clock".to_owned(),
                "seconds",
                "reads seconds and nanoseconds",
            ),
            Self::Seconds => (
                "clock",
                "the time is seconds and their fraction".to_owned(),
                "vector",
                "reads a vector clock",
            ),
            Self::Sorted { node, after } => (
                "order",
                format!(
                    "the time of {node} goes back after line {after}, and its lines are sorted"
                ),
                "file",
                "keeps their order",
            ),
        };
        Guess {
            origin,
            key,
            text: format!("{taken}; `{key} = \"{other}\"` in the mapping {effect}"),
        }
    }
}
