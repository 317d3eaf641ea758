//! Branch coverage: the branches of a program that have run.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};

use evc_runtime::rng::Rng;

/// The set of the branches that any process of a program has taken. A branch is a handler, an arm
/// of a conditional or of a match, the second operand of `&` or `or`, or the body of a loop. Clones
/// share the set.
#[derive(Clone, Debug, Default)]
pub struct Branches(Arc<Taken>);

#[derive(Debug, Default)]
struct Taken {
    /// The number of all branches.
    probes: AtomicU64,
    /// The number of times that the set was emptied.
    epoch: AtomicU64,
    count: AtomicUsize,
    /// The sum of the keys of the taken branches.
    hash: AtomicU64,
}

/// Records whether one branch has been taken.
pub(crate) struct Probe {
    taken: Arc<Taken>,
    /// A random number, as in Zobrist hashing.
    key: u64,
    /// The last epoch in which the branch has run.
    epoch: AtomicU64,
}

impl Branches {
    /// Returns the number of branches taken. It grows during each step that takes a branch for the
    /// first time.
    pub fn taken_count(&self) -> usize {
        self.0.count.load(Relaxed)
    }

    /// The number of all branches of the program, taken or not.
    pub fn total_count(&self) -> u64 {
        self.0.probes.load(Relaxed)
    }

    /// Empties the set, and returns its hash. No other thread may run the program meanwhile.
    pub fn take_hash(&self) -> u64 {
        self.0.epoch.fetch_add(1, Relaxed);
        self.0.count.store(0, Relaxed);
        self.0.hash.swap(0, Relaxed)
    }

    /// Registers a new branch, and returns its probe.
    pub(crate) fn new_probe(&self) -> Probe {
        let key = Rng::new(self.0.probes.fetch_add(1, Relaxed)).next_u64();
        Probe { taken: Arc::clone(&self.0), key, epoch: AtomicU64::new(u64::MAX) }
    }
}

impl Probe {
    /// Adds the branch to the set.
    #[inline]
    pub fn mark_taken(&self) {
        // Threads share the probe, so only its first use writes to it.
        let epoch = self.taken.epoch.load(Relaxed);
        if self.epoch.load(Relaxed) != epoch && self.epoch.swap(epoch, Relaxed) != epoch {
            self.taken.count.fetch_add(1, Relaxed);
            self.taken.hash.fetch_add(self.key, Relaxed);
        }
    }
}
