//! Shares the seeds of many runs among threads.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use evc_runtime::stack;
use evc_search::Disk;

/// The machine resources that a simulation may use.
#[derive(Clone)]
pub struct Resources<'a> {
    /// The number of threads for many runs. With one, no thread is started.
    pub threads: usize,
    /// The disk for the lines of a long trace. Without a disk, they stay in memory.
    pub disk: Option<Arc<dyn Disk>>,
    /// Receives the number of runs that have been started, and the number of all runs.
    pub progress: &'a (dyn Fn(u64, u64) + Sync),
}

/// The seeds of the remaining runs.
pub(crate) struct Seeds<'a> {
    first: u64,
    runs: u64,
    /// The number of seeds that threads have requested so far.
    taken: AtomicU64,
    resources: &'a Resources<'a>,
}

impl Seeds<'_> {
    /// Takes the seed of the next run and reports progress. Returns `None` if all runs have been
    /// started.
    pub fn take_next_seed(&self) -> Option<u64> {
        let number = self.taken.fetch_add(1, Ordering::Relaxed);
        (number < self.runs).then(|| {
            (self.resources.progress)(number + 1, self.runs);
            self.first.wrapping_add(number)
        })
    }

    /// Prevents further runs from being started.
    fn stop(&self) {
        self.taken.store(self.runs, Ordering::Relaxed);
    }
}

/// Calls `work` on each thread. The calls share `runs` consecutive seeds, starting at `first`.
/// After an error, no further runs start.
pub(crate) fn run_seeds_in_parallel<E: Send>(
    first: u64,
    runs: u64,
    resources: &Resources<'_>,
    work: &(dyn Fn(&Seeds<'_>) -> Result<(), E> + Sync),
) -> Result<(), E> {
    let seeds = Seeds { first, runs, taken: AtomicU64::new(0), resources };
    let work = || work(&seeds).inspect_err(|_| seeds.stop());
    thread::scope(|scope| {
        // Starts as many threads as the system allows. The caller's thread works too.
        let spawn = |_| thread::Builder::new().spawn_scoped(scope, move || stack::ample(work)).ok();
        let others: Vec<_> = (1..resources.threads).map_while(spawn).collect();
        let own = work();
        let joined = others
            .into_iter()
            .map(|other| other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        joined.fold(own, Result::and)
    })
}
