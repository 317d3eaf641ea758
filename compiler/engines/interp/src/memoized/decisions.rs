//! Decision trees for the parts of actions.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

use super::place::Place;
use super::tables::Table;
use crate::execution::plan::SHORT_MAX;

/// A node of a decision tree: its root, or a child of another node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Known {
    /// The number of a part of an action, and that of the message.
    Begin(u32, u32),
    /// The parent node, and the number of the value that was read there.
    Also(u32, u32),
}

/// The next step towards the result of a part of an action.
#[derive(Clone, Copy)]
pub(super) enum Next {
    /// Look at a place. The number stands for what is known so far.
    Look(Place, u32),
    /// Nothing: this is the result.
    Result(u32),
}

/// The key of the result of a short part of an action: the numbers of the part, of the message, and
/// of all values that the part reads.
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
    /// The number of inner nodes so far; they are numbered.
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

    /// The step that reads a place.
    pub fn look(&self, place: Place) -> Next {
        let known = self.known.fetch_add(1, Relaxed);
        assert!(known < u32::MAX, "memory ends before the numbers");
        Next::Look(place, known)
    }
}
