//! Shares the seeds of many runs among the processors.

use std::io::Write;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use evc_runtime::stack;

use crate::failure::Outcome;
use crate::terminal;

/// The interval between checks whether all runs are complete, and the number of checks between two
/// progress reports.
const WAIT: Duration = Duration::from_millis(5);
const WAITS: u32 = 100;

/// The seeds of the remaining runs.
pub struct Seeds {
    first: u64,
    runs: u64,
    /// The number of seeds that have been asked for.
    taken: AtomicU64,
}

impl Seeds {
    /// The seed of the next run; `None` if all have been started.
    pub fn take(&self) -> Option<u64> {
        let number = self.taken.fetch_add(1, Ordering::Relaxed);
        (number < self.runs).then(|| self.first.wrapping_add(number))
    }

    /// Prevents further runs from being started.
    fn stop(&self) {
        self.taken.store(self.runs, Ordering::Relaxed);
    }
}

/// Calls `work` on each processor. Each call takes seeds until all `runs` consecutive seeds are
/// taken.
pub fn share(first: u64, runs: u64, work: &(dyn Fn(&Seeds) -> Outcome + Sync)) -> Outcome {
    let seeds = Seeds { first, runs, taken: AtomicU64::new(0) };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let work = || work(&seeds).inspect_err(|_| seeds.stop());
        // Starts as many threads as the system allows.
        let spawn =
            |_| std::thread::Builder::new().spawn_scoped(scope, move || stack::ample(work)).ok();
        let workers: Vec<_> = (0..threads).map_while(spawn).collect();
        if workers.is_empty() {
            return work();
        }
        tell_progress(&seeds, || workers.iter().all(std::thread::ScopedJoinHandle::is_finished));
        workers.into_iter().try_for_each(|worker| match worker.join() {
            Ok(done) => done,
            Err(panic) => std::panic::resume_unwind(panic),
        })
    })
}

/// Shows the progress on a terminal until all runs are complete.
fn tell_progress(seeds: &Seeds, is_done: impl Fn() -> bool) {
    let mut err = std::io::stderr();
    let mut waits = 0;
    let mut shown = false;
    while !is_done() {
        std::thread::sleep(WAIT);
        waits += 1;
        if waits % WAITS != 0 || !terminal::rewrites_lines() {
            continue;
        }
        let runs = seeds.runs;
        let started = seeds.taken.load(Ordering::Relaxed).min(runs);
        let percent = started * 100 / runs.max(1);
        // If standard error is closed, progress is not shown, but the runs continue.
        let _ = write!(err, "\r{started} of {runs} runs ({percent}%)\x1b[K");
        let _ = err.flush();
        shown = true;
    }
    if shown {
        let _ = write!(err, "\r\x1b[K");
    }
}
