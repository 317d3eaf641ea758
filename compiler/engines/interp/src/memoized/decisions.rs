//! Decision trees for the parts of actions.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use super::place::Place;
use super::tables::Table;
use crate::execution::plan::SHORT_MAX;

/// Identifies a node of a decision tree.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Known {
    /// The root for a part of an action and a message, both by ID.
    Begin(u32, u32),
    /// A child: the ID of the parent node, and the ID of the value that was read there.
    Also(u32, u32),
}

/// What to do at a node of a decision tree.
#[derive(Clone, Copy)]
pub(super) enum Next {
    /// An inner node with this ID: read the place, and go to the child for its value.
    Look(Place, u32),
    /// A leaf with the result.
    Result(u32),
}

/// The cache key for a part of an action that reads few values: the IDs of the part, of the
/// message, and of all values that the part reads.
pub(super) type Short = [u32; SHORT_MAX + 2];

/// Decision trees for the parts of actions.
pub(super) struct Decisions {
    /// The results of short parts, which need no tree.
    pub short: Table<Short, u32>,
    /// The decision trees.
    pub all: Table<Known, Next>,
    /// The places that each part of an action read when it first ran for a message. It usually has
    /// to read the same places again.
    pub usual: Table<(u32, u32), Arc<[Place]>>,
    /// The number of inner nodes so far, which is the ID of the next one.
    known: AtomicU32,
}

impl Decisions {
    pub fn new() -> Self {
        Self {
            short: Table::new(),
            all: Table::new(),
            usual: Table::new(),
            known: AtomicU32::new(0),
        }
    }

    /// Creates an inner node, with a new ID, that reads `place`.
    pub fn new_read_node(&self, place: Place) -> Next {
        let known = self.known.fetch_add(1, Relaxed);
        assert!(known < u32::MAX, "memory ends before the numbers");
        Next::Look(place, known)
    }
}
