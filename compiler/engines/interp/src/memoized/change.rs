//! The changes that the parts of actions make.

use super::contents::Contents;
use super::place::Place;
use super::{Row, Shared};

/// The change that a part of an action makes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Change {
    /// The parts of the state that it sets, and to what.
    pub sets: Vec<(usize, Source)>,
    /// The ID of the list of messages that it sends, if there are any.
    pub sends: Option<u32>,
    /// Whether it halts the machine.
    pub stops: bool,
}

/// Where a part of the next state comes from.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Source {
    /// The value that was at this place in the old state.
    Before(Place),
    /// The value with this ID.
    Value(u32),
    /// A map, given by the ID of its outline and the sources of its parts.
    Map(u32, Vec<Source>),
}

impl Source {
    /// Returns the ID of the new value, given the old state `before`.
    pub fn resolve_id(&self, before: &[u32], contents: &Contents) -> u32 {
        match self {
            Self::Before(place) => place.value_id(before, contents).expect("it was there before"),
            Self::Value(number) => *number,
            Self::Map(outline, parts) => contents.intern_rebuilt_map(
                *outline,
                parts.iter().map(|it| it.resolve_id(before, contents)).collect(),
            ),
        }
    }
}

/// Applies `changes` to the state `before`. Returns the new state, and whether the machine halts.
pub(super) fn apply_changes(before: &[u32], changes: &[u32], shared: &Shared) -> (Row, bool) {
    let Shared { contents, changes: known, .. } = shared;
    let mut parts = Row::from(before);
    let mut stops = false;
    for change in changes {
        known.with_value(*change, |change| {
            for (part, source) in &change.sets {
                let slot = parts.get_mut(*part).expect("a state has all its parts");
                *slot = source.resolve_id(before, contents);
            }
            stops |= change.stops;
        });
    }
    (parts, stops)
}
