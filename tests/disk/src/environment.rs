//! The random choices, the time and the threads around simulated disks.

use std::ops::Range;
use std::path::Path;

/// The environment of disks. By default it has no time, no trace and no scheduler.
pub trait Environment: Send + Sync {
    /// A random number below a bound.
    fn below(&self, bound: usize) -> usize;

    /// `true` in one of so many cases.
    fn one_in(&self, cases: usize) -> bool {
        self.below(cases) == 0
    }

    /// Lets another thread go first. An operation calls this before it opens or changes anything.
    fn preempt(&self) {}

    /// Whether this thread can sleep.
    fn can_wait(&self) -> bool {
        false
    }

    /// Lets time pass for a thread that can wait.
    fn sleep(&self, _millis: u64) {
        unreachable!("no thread can wait");
    }

    /// Adds a write of a part of a file to the trace. For a sync, the part is empty.
    fn record(&self, _path: &Path, _part: Range<usize>) {}
}
