//! Runs long jobs on several threads, each with a stack that is large enough for the reference
//! interpreter.

use std::sync::{Mutex, PoisonError};
use std::thread;

use evc_runtime::stack;

/// Applies `map` to `items` on at most `threads` threads, including the current thread. The results
/// are in the order of the items.
pub(crate) fn map<T, R: Send>(
    threads: usize,
    items: impl ExactSizeIterator<Item = T> + Send,
    map: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let threads = threads.min(items.len());
    let items = Mutex::new(items.enumerate());
    let next = || items.lock().unwrap_or_else(PoisonError::into_inner).next();
    let work = || Vec::from_iter(std::iter::from_fn(next).map(|(index, item)| (index, map(item))));
    let mut results = thread::scope(|scope| {
        // If the system cannot start a thread, the threads that have started do all the work.
        let spawn = |_| thread::Builder::new().spawn_scoped(scope, || stack::ample(work)).ok();
        let others: Vec<_> = (1..threads).map_while(spawn).collect();
        let mut results = work();
        for other in others {
            results.extend(other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        }
        results
    });
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}
