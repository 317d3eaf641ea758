//! Work on several threads.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::{Mutex, PoisonError};

use rayon_core::{ThreadPool, ThreadPoolBuilder};

/// The stack of a thread, in bytes. Processes compare and drop their values by recursion.
const STACK: usize = 1 << 24;

thread_local! {
    /// The threads that help this one. A search needs them a thousand times a second.
    static HELPERS: RefCell<Option<Rc<ThreadPool>>> = const { RefCell::new(None) };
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
    let work = || std::iter::from_fn(next).for_each(&act);
    pool.in_place_scope(|scope| {
        (1..threads).for_each(|_| scope.spawn(|_| work()));
        work();
    });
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
