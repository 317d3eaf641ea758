//! The limit on the work of guessing. It counts operations, so no result depends on a clock.
//!
//! One unit is the work for one word of a bit set, which takes about a nanosecond.

/// The cost of evaluating one atom for one row.
pub(crate) const ATOM_COST: u64 = 5;

/// The cost of visiting one cube during unit propagation.
pub(crate) const VISIT_COST: u64 = 4;

/// The cost of carrying one cube into another frame, or of deriving it from a law of logic.
pub(crate) const CUBE_COST: u64 = 200;

/// The work that is left.
pub(crate) struct Budget {
    left: u64,
}

impl Budget {
    pub(crate) fn new(units: u64) -> Self {
        Self { left: units }
    }

    pub(crate) fn left(&self) -> u64 {
        self.left
    }

    pub(crate) fn is_spent(&self) -> bool {
        self.left == 0
    }

    /// Charges the budget for `count` items of `cost` units each.
    pub(crate) fn spend(&mut self, count: usize, cost: u64) {
        self.left = self.left.saturating_sub(count as u64 * cost);
    }
}
