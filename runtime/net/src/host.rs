//! Abstracts the machine on which nodes run, which is either real or simulated for the current
//! thread. This module provides threads, sockets and random numbers; [`evc_store::fs`] provides
//! files, and tokio the clock.
//!
//! A simulation runs one thread at a time. So a thread of a node or a log may wait only through
//! this module, and may hold a lock across a sync only if all threads take it with [`lock`].

use std::cell::RefCell;
use std::collections::hash_map::RandomState;
use std::hash::{BuildHasher, Hasher};
use std::io;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::sync::{self, Arc, Mutex, MutexGuard, PoisonError, TryLockError};
use std::thread;
use std::time::Duration;

use evc_runtime::Loc;
use evc_store::shortage::Patience;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tracing::warn;

use crate::connection::Stream;

/// The pause between two attempts of a simulated thread to take a lock.
const LOCK_PAUSE: Duration = Duration::from_millis(1);

/// The pause between two attempts to get a file descriptor.
pub const SHORTAGE_PAUSE: Duration = Duration::from_millis(20);

/// The connections that arrive at a simulated address.
pub type Incoming = mpsc::UnboundedReceiver<Box<dyn Stream>>;

/// A boxed future, which is compiled with this crate. Without the box, rustc would compile the
/// future again in each crate that polls it, even if it is not generic.
pub(crate) type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A simulated connection that is being opened.
pub type Connecting = Pin<Box<dyn Future<Output = io::Result<Box<dyn Stream>>> + Send>>;

/// A simulated machine, which provides random numbers, threads and sockets.
pub trait Host: Send + Sync {
    /// A random number.
    fn random(&self) -> u64;

    /// Starts a thread that uses this host, too.
    fn spawn(&self, work: Box<dyn FnOnce() + Send>);

    /// Blocks a thread of this host until `future` is ready.
    fn block_on(&self, future: Pin<&mut dyn Future<Output = ()>>);

    /// Listens at `address` until the returned receiver is dropped.
    fn listen(&self, address: &str) -> io::Result<Incoming>;

    /// Opens a connection from the location `from` to `address`.
    fn connect(&self, from: Loc, address: &str) -> Connecting;
}

thread_local! {
    static SIMULATED: RefCell<Option<Arc<dyn Host>>> = const { RefCell::new(None) };
}

/// Makes this thread use the simulated `host`, or the real machine again if `host` is `None`.
pub fn simulate(host: Option<Arc<dyn Host>>) {
    SIMULATED.set(host);
}

pub(crate) fn simulated_host() -> Option<Arc<dyn Host>> {
    SIMULATED.with_borrow(Clone::clone)
}

/// Returns a random number, from the simulated host if there is one.
pub(crate) fn random_u64() -> u64 {
    // The keys of a hash map are the standard library's source of randomness.
    simulated_host()
        .map_or_else(|| RandomState::new().build_hasher().finish(), |host| host.random())
}

/// Starts a thread that runs `work`. The returned channel receives the result, or is closed if
/// `work` panics.
///
/// # Errors
/// If the system provides no thread.
pub fn spawn<T: Send + 'static>(
    name: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<oneshot::Receiver<T>> {
    let (sender, result) = oneshot::channel();
    // The caller may have given up.
    spawn_boxed(name, Box::new(move || drop(sender.send(work()))))?;
    Ok(result)
}

/// The part of [`spawn`] that is not generic, and so is compiled only once.
fn spawn_boxed(name: &str, work: Box<dyn FnOnce() + Send>) -> io::Result<()> {
    match simulated_host() {
        Some(host) => host.spawn(work),
        None => drop(thread::Builder::new().name(name.to_owned()).spawn(work)?),
    }
    Ok(())
}

/// Runs short, blocking `work` on another thread and returns its result, or `None` if it panics.
pub async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    if simulated_host().is_none() {
        return spawn_blocking(work).await.ok();
    }
    spawn("blocking", work).expect("a simulation has threads").await.ok()
}

/// Blocks a thread of [`spawn`] or [`blocking`] until a future is ready.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    let Some(host) = simulated_host() else { return pollster::block_on(future) };
    let mut result = None;
    host.block_on(pin!(async { result = Some(future.await) }));
    result.expect("the future is ready")
}

/// Runs `work` on the current thread, which must come from [`spawn`] or [`blocking`]. If the
/// program has too many open files, the operations of [`evc_store::fs`] in `work` wait and retry,
/// and fail only when `is_stopping` returns `true`.
pub fn waiting_for_files<T>(
    at: Loc,
    is_stopping: impl Fn() -> bool + 'static,
    work: impl FnOnce() -> T,
) -> T {
    let _patience = Patience::new(Rc::new(move |error, attempts| {
        if attempts == 0 {
            warn!("{at}: waits until it can open a file; raise `ulimit -n`: {error}");
        }
        match simulated_host() {
            Some(_) => block_on(sleep(SHORTAGE_PAUSE)),
            None => thread::sleep(SHORTAGE_PAUSE),
        }
        !is_stopping()
    }));
    work()
}

/// Locks `mutex`, even if it is poisoned.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    loop {
        match mutex.try_lock() {
            Ok(guard) => return guard,
            Err(TryLockError::Poisoned(error)) => return error.into_inner(),
            Err(TryLockError::WouldBlock) if simulated_host().is_some() => {
                block_on(sleep(LOCK_PAUSE))
            }
            Err(TryLockError::WouldBlock) => {
                return mutex.lock().unwrap_or_else(PoisonError::into_inner);
            }
        }
    }
}

/// A condition variable for real and for simulated threads. A wait may end without a notification.
#[derive(Default)]
pub(crate) struct Condvar {
    real: sync::Condvar,
    simulated: Notify,
}

impl Condvar {
    /// Releases the guard of a mutex, waits for a notification, and takes the lock again.
    pub fn wait<'m, T>(&self, mutex: &'m Mutex<T>, guard: MutexGuard<'m, T>) -> MutexGuard<'m, T> {
        if simulated_host().is_none() {
            return self.real.wait(guard).unwrap_or_else(PoisonError::into_inner);
        }
        // No other thread runs before this one waits.
        drop(guard);
        block_on(self.simulated.notified());
        lock(mutex)
    }

    pub fn notify_one(&self) {
        self.real.notify_one();
        self.simulated.notify_one();
    }

    pub fn notify_all(&self) {
        self.real.notify_all();
        self.simulated.notify_waiters();
    }
}
