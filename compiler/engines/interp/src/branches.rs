//! Branch coverage: a count of the branches of a program that have run.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

/// The number of branches that any process of a program has taken. A branch is a handler, an arm of
/// a conditional or of a match, the second operand of `&` or `or`, or the body of a loop. Clones
/// share the number.
#[derive(Clone, Debug, Default)]
pub struct Branches(Arc<AtomicUsize>);

/// The counter of one branch.
pub(crate) struct Probe {
    branches: Branches,
    is_reached: AtomicBool,
}

impl Branches {
    /// The number so far. It grows during each step that takes a branch for the first time.
    pub fn reached(&self) -> usize {
        self.0.load(Ordering::Relaxed)
    }

    /// The counter of a further branch.
    pub(crate) fn probe(&self) -> Probe {
        Probe { branches: self.clone(), is_reached: AtomicBool::new(false) }
    }
}

impl Probe {
    /// Counts the branch, if it runs for the first time.
    #[inline]
    pub fn reach(&self) {
        // Threads share the flag, so only its first use writes to it.
        let is_reached = &self.is_reached;
        if !is_reached.load(Ordering::Relaxed) && !is_reached.swap(true, Ordering::Relaxed) {
            self.branches.0.fetch_add(1, Ordering::Relaxed);
        }
    }
}
