//! The random choices of a run, and its trace.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_disk::Environment;
use evc_net::host::{block_on, lock};
use evc_runtime::rng::Rng;
use tokio::time::{sleep, timeout};

use crate::threads::{can_wait, elapsed};

/// The source of all choices. Clones share it.
#[derive(Clone)]
pub struct Dice {
    rng: Arc<Mutex<Rng>>,
    /// The hash of all writes to disks and links, with their times.
    trace: Arc<Mutex<DefaultHasher>>,
}

impl Dice {
    pub fn new(seed: u64) -> Self {
        Self { rng: Arc::new(Mutex::new(Rng::new(seed))), trace: Arc::default() }
    }

    pub fn bits(&self) -> u64 {
        lock(&self.rng).next_u64()
    }

    pub fn below(&self, bound: usize) -> usize {
        lock(&self.rng).below(bound as u64) as usize
    }

    /// `true` in one of so many cases.
    pub fn one_in(&self, cases: usize) -> bool {
        self.below(cases) == 0
    }

    /// One of some items, of which there is at least one.
    pub fn pick<T: Clone>(&self, items: &[T]) -> T {
        items.get(self.below(items.len())).expect("the index is below the length").clone()
    }

    /// A time up to so many milliseconds.
    pub fn millis(&self, most: u64) -> Duration {
        Duration::from_millis(lock(&self.rng).within(0, most))
    }

    /// Waits for a call, but sometimes drops it at a random time; `None` in that case.
    pub async fn may_cancel<T>(&self, call: impl Future<Output = T>) -> Option<T> {
        if self.one_in(8) {
            timeout(self.millis(self.pick(&[2, 30, 300])), call).await.ok()
        } else {
            Some(call.await)
        }
    }

    pub fn record(&self, event: impl Hash) {
        (elapsed(), event).hash(&mut *lock(&self.trace));
    }

    pub fn trace(&self) -> u64 {
        lock(&self.trace).finish()
    }
}

impl Environment for Dice {
    fn below(&self, bound: usize) -> usize {
        self.below(bound)
    }

    fn can_wait(&self) -> bool {
        can_wait()
    }

    fn sleep(&self, millis: u64) {
        block_on(sleep(Duration::from_millis(millis)));
    }

    fn record(&self, path: &Path, part: Range<usize>) {
        self.record((path, part));
    }
}
