//! Memory budgets, which bound the buffers of all connections together.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The bytes of a share that the budget does not count. So a few clients with large buffers cannot
/// keep others from sending small commands.
const FREE_BYTES: usize = 32 << 10;

/// The bytes that are left for shares.
#[derive(Clone, Debug)]
pub struct Budget(Arc<AtomicUsize>);

impl Budget {
    /// A budget of so many bytes.
    pub fn new(bytes: usize) -> Self {
        Self(Arc::new(AtomicUsize::new(bytes)))
    }

    /// An empty share.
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
    /// Makes the share cover so many bytes. `false` if the budget is too small; then the share
    /// stays as it is.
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
