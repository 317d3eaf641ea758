//! An index of events, by the values of a class at them and by their order.
//!
//! A claim requires three things of an event: some parts of its value equal those of a known value,
//! another part is less or greater, and the event is earlier or later. The equal parts are the key.
//! The events of a location with the same key are stored in order, so the events before or after a
//! known event are contiguous. A segment tree over these events holds the minimum and maximum of
//! the compared parts. So the time of a lookup hardly depends on the number of other events.

#![allow(clippy::indexing_slicing, reason = "a wrong index would leave out events")]

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Bound, Range};

use evc_hir::Builtin;
use evc_runtime::{Loc, Value};

use crate::run::Run;

/// How a value compares with another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Comparison {
    Less,
    AtMost,
    Equal,
    Unequal,
    AtLeast,
    Greater,
}

/// An ordering constraint between the event being looked up and a known event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Moment {
    /// The index of the known event in the run.
    pub known: usize,
    /// Whether the event being looked up comes after the known event, rather than before it.
    pub is_later: bool,
    /// Whether both events must happen at the same location.
    pub is_local: bool,
}

/// An index of events, by parts of the values of a class at them.
#[derive(Debug, Default)]
pub(super) struct Index {
    of: BTreeMap<Vec<Value>, BTreeMap<Loc, Track>>,
}

/// The events of one location with the same key, in order.
#[derive(Debug, Default)]
struct Track {
    events: Vec<usize>,
    /// The compared part of each event's value. Empty if the index compares no part.
    parts: Vec<Value>,
    /// A segment tree: each node holds the indices of the minimum and the maximum part in its
    /// range. The children of node `n` are `2 n + 1` and `2 n + 2`.
    bounds: Vec<(usize, usize)>,
}

impl Comparison {
    pub fn from_builtin(builtin: Builtin) -> Option<Self> {
        Some(match builtin {
            Builtin::Less => Self::Less,
            Builtin::AtMost => Self::AtMost,
            Builtin::Equal => Self::Equal,
            Builtin::Unequal => Self::Unequal,
            Builtin::AtLeast => Self::AtLeast,
            Builtin::Greater => Self::Greater,
            _ => return None,
        })
    }

    /// The negation of the relation.
    pub fn not(self) -> Self {
        match self {
            Self::Less => Self::AtLeast,
            Self::AtMost => Self::Greater,
            Self::Equal => Self::Unequal,
            Self::Unequal => Self::Equal,
            Self::AtLeast => Self::Less,
            Self::Greater => Self::AtMost,
        }
    }

    /// Returns the comparison with its operands swapped. For example, `<` becomes `>`.
    pub fn converse(self) -> Self {
        match self {
            Self::Less => Self::Greater,
            Self::AtMost => Self::AtLeast,
            Self::AtLeast => Self::AtMost,
            Self::Greater => Self::Less,
            same @ (Self::Equal | Self::Unequal) => same,
        }
    }

    /// Returns the entries of `all` whose key has this relation to `known`.
    pub fn matching_entries<'m, T>(self, all: &'m BTreeMap<Value, T>, known: &Value) -> Vec<&'m T> {
        let below = (Bound::Unbounded, Bound::Excluded(known));
        let above = (Bound::Excluded(known), Bound::Unbounded);
        let ranges = match self {
            Self::Less => vec![below],
            Self::AtMost => vec![(Bound::Unbounded, Bound::Included(known))],
            Self::Equal => vec![(Bound::Included(known), Bound::Included(known))],
            Self::Unequal => vec![below, above],
            Self::AtLeast => vec![(Bound::Included(known), Bound::Unbounded)],
            Self::Greater => vec![above],
        };
        let found = ranges.into_iter().flat_map(|range| all.range::<Value, _>(range));
        found.map(|(_, entry)| entry).collect()
    }

    /// Whether some value from `least` to `greatest` may have this relation to `known`. The answer
    /// is exact if `least` equals `greatest`.
    fn may_hold_between(self, least: &Value, greatest: &Value, known: &Value) -> bool {
        match self {
            Self::Less => least < known,
            Self::AtMost => least <= known,
            Self::Equal => least <= known && known <= greatest,
            Self::Unequal => least != known || greatest != known,
            Self::AtLeast => greatest >= known,
            Self::Greater => greatest > known,
        }
    }
}

impl Index {
    /// Appends `event` under `key`, with its compared `part` if there is one.
    pub fn add(&mut self, key: Vec<Value>, loc: Loc, event: usize, part: Option<Value>) {
        let track = self.of.entry(key).or_default().entry(loc).or_default();
        track.events.push(event);
        track.parts.extend(part);
    }

    /// Prepares the index for look-ups, after all events have been added.
    pub fn build_trees(&mut self) {
        for track in self.of.values_mut().flat_map(BTreeMap::values_mut) {
            if !track.parts.is_empty() {
                assert_eq!(track.parts.len(), track.events.len(), "each event has a part or none");
                track.bounds = vec![(0, 0); 4 * track.parts.len()];
                track.build_subtree(0, 0..track.parts.len());
            }
        }
    }

    /// Adds to `found` the events that have `key`, satisfy the ordering constraints `moments`, and
    /// whose compared part may satisfy `compared`.
    pub fn find_events(
        &self,
        run: &Run,
        key: &[Value],
        moments: &[Moment],
        compared: Option<(Comparison, &Value)>,
        found: &mut BTreeSet<usize>,
    ) {
        for (loc, track) in self.of.get(key).into_iter().flatten() {
            let range = track.range_for_order(run, *loc, moments);
            match compared {
                Some((comparison, known)) => {
                    track.search_subtree(0, 0..track.events.len(), &range, comparison, known, found)
                }
                None => found.extend(&track.events[range]),
            }
        }
    }
}

impl Track {
    /// Builds the segment tree for `range` at `node`, and returns the indices of the minimum and
    /// maximum part.
    fn build_subtree(&mut self, node: usize, range: Range<usize>) -> (usize, usize) {
        let bounds = match range.len() {
            1 => (range.start, range.start),
            len => {
                let middle = range.start + len / 2;
                let a = self.build_subtree(2 * node + 1, range.start..middle);
                let b = self.build_subtree(2 * node + 2, middle..range.end);
                let least = if self.parts[b.0] < self.parts[a.0] { b.0 } else { a.0 };
                let greatest = if self.parts[b.1] > self.parts[a.1] { b.1 } else { a.1 };
                (least, greatest)
            }
        };
        self.bounds[node] = bounds;
        bounds
    }

    /// Returns the range of this track's events that may satisfy the ordering constraints
    /// `moments`.
    fn range_for_order(&self, run: &Run, loc: Loc, moments: &[Moment]) -> Range<usize> {
        let mut from = 0;
        let mut to = self.events.len();
        for Moment { known, is_later, is_local } in moments {
            if *is_local && run.event(*known).loc != loc {
                return 0..0;
            }
            if [loc, run.event(*known).loc].iter().any(|at| run.unordered_outputs(*at).is_some()) {
                continue;
            }
            // The events that may come after a known one are a suffix of each location's list.
            let before = |one: usize, other: usize| {
                if *is_local { one < other } else { run.is_before(one, other) != Ok(false) }
            };
            if *is_later {
                let first = self.events.partition_point(|event| !before(*known, *event));
                from = from.max(first);
            } else {
                let end = self.events.partition_point(|event| before(*event, *known));
                to = to.min(end);
            }
        }
        from..to.max(from)
    }

    /// Adds to `found` the events in `range` whose part may have the relation `comparison` to
    /// `known`. `node` is the segment tree's node for the range `covered`.
    fn search_subtree(
        &self,
        node: usize,
        covered: Range<usize>,
        range: &Range<usize>,
        comparison: Comparison,
        known: &Value,
        found: &mut BTreeSet<usize>,
    ) {
        if covered.end <= range.start || range.end <= covered.start {
            return;
        }
        let (least, greatest) = self.bounds[node];
        if !comparison.may_hold_between(&self.parts[least], &self.parts[greatest], known) {
            return;
        }
        if covered.len() == 1 {
            found.insert(self.events[covered.start]);
            return;
        }
        let middle = covered.start + covered.len() / 2;
        self.search_subtree(2 * node + 1, covered.start..middle, range, comparison, known, found);
        self.search_subtree(2 * node + 2, middle..covered.end, range, comparison, known, found);
    }
}
