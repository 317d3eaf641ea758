//! Memory budgets, which bound the buffers of all connections together.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The number of bytes per share that do not count against the budget, so that a few clients with
/// large buffers cannot keep others from sending small commands.
const FREE_BYTES: usize = 32 << 10;

/// A shared counter of the bytes that buffers may still reserve.
#[derive(Clone, Debug)]
pub struct Budget(Arc<AtomicUsize>);

impl Budget {
    /// Creates a budget of `bytes` bytes.
    pub fn new(bytes: usize) -> Self {
        Self(Arc::new(AtomicUsize::new(bytes)))
    }

    /// Returns a new share of this budget, with no bytes reserved.
    pub fn share(&self) -> Share {
        Share { budget: self.clone(), taken: 0 }
    }
}

/// The part of a budget for one buffer. Dropping it returns its bytes.
#[derive(Debug)]
pub struct Share {
    budget: Budget,
    taken: usize,
}

impl Share {
    /// Changes the share to cover a buffer of `bytes` bytes. Returns `false`, and leaves the share
    /// unchanged, if the budget is too small.
    #[must_use]
    pub fn resize(&mut self, bytes: usize) -> bool {
        let wanted = bytes.saturating_sub(FREE_BYTES);
        let exchange = |left: usize| (left + self.taken).checked_sub(wanted);
        let fits = self.budget.0.try_update(Ordering::Relaxed, Ordering::Relaxed, exchange).is_ok();
        if fits {
            self.taken = wanted;
        }
        fits
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        self.budget.0.fetch_add(self.taken, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::{Budget, FREE_BYTES};

    #[test]
    fn shares_together_stay_within_the_budget() {
        let budget = Budget::new(100);
        let mut first = budget.share();
        let mut second = budget.share();
        assert!(first.resize(FREE_BYTES + 100));
        assert!(second.resize(FREE_BYTES));
        assert!(!second.resize(FREE_BYTES + 1));
        assert!(first.resize(FREE_BYTES + 60));
        assert!(!second.resize(FREE_BYTES + 41));
        assert!(second.resize(FREE_BYTES + 40));
        drop(first);
        assert!(second.resize(FREE_BYTES + 100));
    }
}
