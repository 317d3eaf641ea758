//! Work on several threads.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};

use rayon_core::{Scope, ThreadPool, ThreadPoolBuilder};

/// The stack of a thread, in bytes. Processes compare and drop their values by recursion.
const STACK: usize = 1 << 24;

thread_local! {
    /// The threads that help this one. A search needs them a thousand times a second.
    static HELPERS: RefCell<Option<Rc<ThreadPool>>> = const { RefCell::new(None) };
}

/// The number of threads that pay off for some pieces of work, each as long as waking a thread. The
/// sum of the wakings and one thread's share of the work is least at the square root.
pub(crate) fn useful(threads: usize, pieces: usize) -> usize {
    threads.min(pieces.isqrt()).max(1)
}

/// Processes items in parallel, on `threads` threads, or on the current thread if the system cannot
/// start them.
pub(crate) fn in_parallel<T>(
    threads: usize,
    items: impl Iterator<Item = T> + Send,
    act: impl Fn(T) + Sync,
) {
    let Some(pool) = helpers(threads.saturating_sub(1)) else { return items.for_each(act) };
    let items = Mutex::new(items);
    let next = || items.lock().unwrap_or_else(PoisonError::into_inner).next();
    pool.in_place_scope(|scope| work(scope, threads - 1, &next, &act));
}

/// Maps the chunks of some items in parallel. The results have the order of the chunks.
pub(crate) fn map_chunks<T: Sync, R: Send>(
    threads: usize,
    items: &[T],
    chunk_size: usize,
    map: impl Fn(&[T]) -> R + Sync,
) -> Vec<R> {
    let chunks = items.chunks(chunk_size);
    let mut results: Vec<Option<R>> = chunks.clone().map(|_| None).collect();
    in_parallel(useful(threads, chunks.len()), chunks.zip(&mut results), |(chunk, result)| {
        *result = Some(map(chunk));
    });
    results.into_iter().map(|result| result.expect("each chunk was mapped")).collect()
}

/// Processes items with some helpers. Each thread that finds an item wakes two more, so no thread
/// has to wake all, and few wake in vain.
fn work<'s, T>(
    scope: &Scope<'s>,
    helpers: usize,
    next: &'s (impl Fn() -> Option<T> + Sync),
    act: &'s (impl Fn(T) + Sync),
) {
    let mut items = std::iter::from_fn(next).peekable();
    for half in [helpers.div_ceil(2), helpers / 2] {
        if half > 0 && items.peek().is_some() {
            scope.spawn(move |scope| work(scope, half - 1, next, act));
        }
    }
    items.for_each(act);
}

/// A pool of at least `count` threads; `None` if `count` is 0, or if they cannot be started.
fn helpers(count: usize) -> Option<Rc<ThreadPool>> {
    if count == 0 {
        return None;
    }
    HELPERS.with_borrow_mut(|pool| {
        if pool.as_ref().is_none_or(|pool| pool.current_num_threads() < count) {
            let builder = ThreadPoolBuilder::new().num_threads(count).stack_size(STACK);
            *pool = builder.build().ok().map(Rc::new);
        }
        pool.clone()
    })
}
