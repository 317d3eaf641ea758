//! The limit on the work of guessing. It counts operations, so no result depends on a clock.
//!
//! One unit is the work for one word of a bit set, which takes about a nanosecond.

/// The work for one atom of one row.
pub(crate) const ATOM_COST: u64 = 5;

/// The work for one cube that unit propagation reads.
pub(crate) const VISIT_COST: u64 = 4;

/// The work for one cube that is carried into another frame, or that follows from a law of logic.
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

    /// Spends the work for so many items with a cost each.
    pub(crate) fn spend(&mut self, count: usize, cost: u64) {
        self.left = self.left.saturating_sub(count as u64 * cost);
    }
}
