//! Pending calls, and the limits on their number and size.

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::host;
use tokio::sync::{OwnedSemaphorePermit, RwLock, RwLockReadGuard, Semaphore, oneshot};
use tokio::time::{Instant, sleep};

use crate::base::error::CallError;
use crate::base::settings::Settings;

/// The limits on a member's pending calls.
pub(crate) struct Limits {
    calls: Arc<Semaphore>,
    bytes: Arc<Semaphore>,
    calls_max: usize,
    bytes_max: usize,
    /// The lock that each call of several steps holds for reading, so that a stop can wait for it.
    long_calls: RwLock<()>,
    /// The number of open calls of `stop`.
    stops: AtomicUsize,
    pub timeout: Duration,
    pub requests_max: u32,
}

/// The permit of a pending call, with its deadline. Dropping it makes room for another call.
pub(crate) struct Permit {
    pub deadline: Instant,
    _held: Option<[OwnedSemaphorePermit; 2]>,
}

/// The guard of a stop. The member admits no calls while it lives, and again if the stop is
/// cancelled.
pub(crate) struct Closed<'l>(&'l Limits);

impl Drop for Closed<'_> {
    fn drop(&mut self) {
        self.0.stops.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Limits {
    pub fn new(settings: &Settings) -> Self {
        Self {
            calls: Arc::new(Semaphore::new(settings.calls_max)),
            bytes: Arc::new(Semaphore::new(settings.call_bytes_max)),
            calls_max: settings.calls_max,
            bytes_max: settings.call_bytes_max,
            long_calls: RwLock::new(()),
            stops: AtomicUsize::new(0),
            timeout: settings.call_timeout,
            requests_max: settings.requests_max,
        }
    }

    /// Returns a permit for a call whose command is `bytes` long, or `Busy` if a limit is reached.
    /// A command above the byte limit is admitted if no other command is pending.
    pub fn admit_call(&self, bytes: usize) -> Result<Permit, CallError> {
        if self.stops.load(Ordering::Relaxed) > 0 {
            return Err(CallError::Stopped);
        }
        let bytes = u32::try_from(bytes.min(self.bytes_max)).expect("the settings are checked");
        let call = Arc::clone(&self.calls).try_acquire_owned().map_err(|_| CallError::Busy)?;
        let bytes = Arc::clone(&self.bytes).try_acquire_many_owned(bytes);
        let bytes = bytes.map_err(|_| CallError::Busy)?;
        Ok(Permit { deadline: Instant::now() + self.timeout, _held: Some([call, bytes]) })
    }

    /// Returns a permit that does not count against the limits, for a call that the member itself
    /// makes.
    pub fn exempt_permit(&self) -> Permit {
        Permit { deadline: Instant::now() + self.timeout, _held: None }
    }

    /// Makes a stop wait until the result is dropped. Returns `None` if a stop waits already.
    pub fn begin_long_call(&self) -> Option<RwLockReadGuard<'_, ()>> {
        self.long_calls.try_read().ok()
    }

    /// Admits no further calls, and waits until the open ones have ended, for at most `patience`.
    pub async fn close(&self, patience: Duration) -> Closed<'_> {
        self.stops.fetch_add(1, Ordering::Relaxed);
        let closed = Closed(self);
        let all = u32::try_from(self.calls_max).expect("the settings are checked");
        let calls_end = async {
            drop(self.long_calls.write().await);
            drop(self.calls.acquire_many(all).await.expect("the semaphore is never closed"));
        };
        tokio::select! {
            biased;
            () = calls_end => {}
            // The timer is made only if a call is open, so an idle member stops without a runtime.
            () = async { sleep(patience).await } => {}
        }
        closed
    }

    /// Returns whether more than half of the allowed calls or bytes are in use.
    pub fn are_half_used(&self) -> bool {
        self.calls.available_permits() < self.calls_max / 2
            || self.bytes.available_permits() < self.bytes_max / 2
    }
}

/// A caller that waits for the result of a proposal.
pub(crate) struct Waiter<R> {
    pub permit: Permit,
    pub reply: oneshot::Sender<Result<R, CallError>>,
}

impl<R> Waiter<R> {
    /// Releases the permit, and sends `result` to the caller.
    pub fn answer(self, result: Result<R, CallError>) {
        drop(self.permit);
        // The caller may have given up.
        drop(self.reply.send(result));
    }
}

/// A read that waits for the state machine.
pub(crate) struct PendingRead {
    pub permit: Permit,
    pub read: Box<Read>,
}

/// A callback that receives the state machine or an error, and answers the caller.
type Read = dyn FnOnce(Result<&dyn Any, CallError>, Permit) + Send;

impl PendingRead {
    /// Runs the read on `machine`, or passes the error to the caller.
    pub fn answer(self, machine: Result<&dyn Any, CallError>) {
        (self.read)(machine, self.permit);
    }
}

/// Reads that wait in the applier's queue. The driver keeps a clone, to fail them at their
/// deadlines.
#[derive(Clone)]
pub(crate) struct ReadyReads(Arc<Mutex<Vec<PendingRead>>>);

impl ReadyReads {
    pub fn new(reads: Vec<PendingRead>) -> Self {
        Self(Arc::new(Mutex::new(reads)))
    }

    fn lock(&self) -> MutexGuard<'_, Vec<PendingRead>> {
        host::lock(&self.0)
    }

    pub fn is_empty(&self) -> bool {
        self.lock().is_empty()
    }

    /// Removes one read.
    pub fn pop(&self) -> Option<PendingRead> {
        self.lock().pop()
    }

    /// Removes and returns the reads whose deadline satisfies `is_over`.
    pub fn take_expired(&self, is_over: impl Fn(Instant) -> bool) -> Vec<PendingRead> {
        self.lock().extract_if(.., |read| is_over(read.permit.deadline)).collect()
    }
}

/// The callers that wait for a member's proposed batches, by batch number. A caller that has timed
/// out becomes `None`, so the others stay aligned with their commands. Clones share the map.
pub(crate) struct InFlight<R>(Arc<Mutex<Waiters<R>>>);

type Waiters<R> = BTreeMap<u64, Vec<Option<Waiter<R>>>>;

impl<R> Clone for InFlight<R> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<R> InFlight<R> {
    pub fn new() -> Self {
        Self(Arc::default())
    }

    fn lock(&self) -> MutexGuard<'_, Waiters<R>> {
        host::lock(&self.0)
    }

    pub fn insert(&self, number: u64, waiters: impl Iterator<Item = Waiter<R>>) {
        self.lock().insert(number, waiters.map(Some).collect());
    }

    /// Removes and returns the callers that wait for batch `number`. A batch from before a restart
    /// has no callers.
    pub fn take_batch_waiters(&self, number: u64) -> impl Iterator<Item = Waiter<R>> + use<R> {
        self.lock().remove(&number).into_iter().flatten().flatten()
    }

    /// Removes and returns the caller of item `item` in batch `number`, if it is still waiting.
    pub fn take_item_waiter(&self, number: u64, item: usize) -> Option<Waiter<R>> {
        self.lock().get_mut(&number)?.get_mut(item)?.take()
    }

    /// Removes the callers for which `is_lost` holds, and answers them with `Unknown`. `is_lost`
    /// receives the batch number and the caller's deadline.
    pub fn abandon_where(&self, is_lost: impl Fn(u64, Instant) -> bool) {
        self.lock().retain(|number, waiters| {
            for slot in waiters.iter_mut() {
                if let Some(waiter) = slot.take_if(|it| is_lost(*number, it.permit.deadline)) {
                    waiter.answer(Err(CallError::Unknown));
                }
            }
            waiters.iter().any(Option::is_some)
        });
    }
}
