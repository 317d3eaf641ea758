//! The changes that the parts of actions make.

use super::contents::Contents;
use super::place::Place;
use super::{Row, Shared};

/// The change that a part of an action makes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Change {
    /// The parts of the state that it sets, and to what.
    pub sets: Vec<(usize, Source)>,
    /// The number that identifies the list of messages that it sends, if there are any.
    pub sends: Option<u32>,
    /// Whether it halts the machine.
    pub stops: bool,
}

/// Where a part of the next state comes from.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Source {
    /// It was at this place before.
    Before(Place),
    /// It is the value with this number.
    Value(u32),
    /// It is a map with an outline and parts.
    Map(u32, Vec<Source>),
}

impl Source {
    /// The number of the value.
    pub fn of(&self, before: &[u32], contents: &Contents) -> u32 {
        match self {
            Self::Before(place) => place.of(before, contents).expect("it was there before"),
            Self::Value(number) => *number,
            Self::Map(outline, parts) => {
                contents.joined(*outline, parts.iter().map(|it| it.of(before, contents)).collect())
            }
        }
    }
}

/// The state after some changes, and whether the machine has halted.
pub(super) fn after(before: &[u32], changes: &[u32], shared: &Shared) -> (Row, bool) {
    let Shared { contents, changes: known, .. } = shared;
    let mut parts = Row::from(before);
    let mut stops = false;
    for change in changes {
        known.with(*change, |change| {
            for (part, source) in &change.sets {
                let slot = parts.get_mut(*part).expect("a state has all its parts");
                *slot = source.of(before, contents);
            }
            stops |= change.stops;
        });
    }
    (parts, stops)
}
