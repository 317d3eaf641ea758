//! Work on several threads.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};

use rayon_core::{Scope, ThreadPool, ThreadPoolBuilder};

/// The stack size of a thread, in bytes. It is large because processes compare and drop their
/// values recursively.
const STACK: usize = 1 << 24;

thread_local! {
    /// The pool of helper threads for the current thread. It is kept, because a search needs it a
    /// thousand times a second.
    static HELPERS: RefCell<Option<Rc<ThreadPool>>> = const { RefCell::new(None) };
}

/// Returns how many of `threads` are worth using for `pieces` units of work, each of which takes as
/// long as waking a thread. The time to wake the threads plus one thread's share of the work is
/// minimal at the square root of `pieces`.
pub(crate) fn useful_thread_count(threads: usize, pieces: usize) -> usize {
    threads.min(pieces.isqrt()).max(1)
}

/// Processes items in parallel, on `threads` threads, or on the current thread if the system cannot
/// start them.
pub(crate) fn for_each_in_parallel<T>(
    threads: usize,
    items: impl Iterator<Item = T> + Send,
    act: impl Fn(T) + Sync,
) {
    let Some(pool) = helper_pool(threads.saturating_sub(1)) else { return items.for_each(act) };
    let items = Mutex::new(items);
    let next = || items.lock().unwrap_or_else(PoisonError::into_inner).next();
    pool.in_place_scope(|scope| work_with_helpers(scope, threads - 1, &next, &act));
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
    for_each_in_parallel(
        useful_thread_count(threads, chunks.len()),
        chunks.zip(&mut results),
        |(chunk, result)| {
            *result = Some(map(chunk));
        },
    );
    results.into_iter().map(|result| result.expect("each chunk was mapped")).collect()
}

/// Calls `act` on the items from `next`, on this thread and on up to `helpers` others. Each thread
/// that finds an item wakes two more, so that no thread has to wake all others, and few threads
/// wake in vain.
fn work_with_helpers<'s, T>(
    scope: &Scope<'s>,
    helpers: usize,
    next: &'s (impl Fn() -> Option<T> + Sync),
    act: &'s (impl Fn(T) + Sync),
) {
    let mut items = std::iter::from_fn(next).peekable();
    for half in [helpers.div_ceil(2), helpers / 2] {
        if half > 0 && items.peek().is_some() {
            scope.spawn(move |scope| work_with_helpers(scope, half - 1, next, act));
        }
    }
    items.for_each(act);
}

/// Returns a cached pool of at least `count` threads. Returns `None` if `count` is 0, or if the
/// threads cannot be started.
fn helper_pool(count: usize) -> Option<Rc<ThreadPool>> {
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
