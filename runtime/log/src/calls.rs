//! Open calls, and their limits.

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::host;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use tokio::time::Instant;

use crate::error::CallError;
use crate::settings::Settings;

/// The limits of a member's open calls.
pub(crate) struct Limits {
    calls: Arc<Semaphore>,
    bytes: Arc<Semaphore>,
    calls_max: usize,
    bytes_max: usize,
    pub timeout: Duration,
    pub requests_max: u32,
}

/// The permit of an open call, with its deadline. Dropping it makes room for another call.
pub(crate) struct Permit {
    pub deadline: Instant,
    _held: Option<[OwnedSemaphorePermit; 2]>,
}

impl Limits {
    pub fn new(settings: &Settings) -> Self {
        Self {
            calls: Arc::new(Semaphore::new(settings.calls_max)),
            bytes: Arc::new(Semaphore::new(settings.call_bytes_max)),
            calls_max: settings.calls_max,
            bytes_max: settings.call_bytes_max,
            timeout: settings.call_timeout,
            requests_max: settings.requests_max,
        }
    }

    /// Admits a call with a command of this length. A command above the byte limit is admitted if
    /// no other command is open.
    pub fn admit(&self, bytes: usize) -> Result<Permit, CallError> {
        let bytes = u32::try_from(bytes.min(self.bytes_max)).expect("the settings are checked");
        let call = Arc::clone(&self.calls).try_acquire_owned().map_err(|_| CallError::Busy)?;
        let bytes = Arc::clone(&self.bytes).try_acquire_many_owned(bytes);
        let bytes = bytes.map_err(|_| CallError::Busy)?;
        Ok(Permit { deadline: Instant::now() + self.timeout, _held: Some([call, bytes]) })
    }

    /// Admits the member's own call, whatever the load.
    pub fn exempt(&self) -> Permit {
        Permit { deadline: Instant::now() + self.timeout, _held: None }
    }

    /// Whether more than half of the calls or of the bytes are in use.
    pub fn are_half_used(&self) -> bool {
        self.calls.available_permits() < self.calls_max / 2
            || self.bytes.available_permits() < self.bytes_max / 2
    }
}

/// The caller of a proposal.
pub(crate) struct Waiter<R> {
    pub permit: Permit,
    pub reply: oneshot::Sender<Result<R, CallError>>,
}

impl<R> Waiter<R> {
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

/// A callback that gets the state machine or an error, and answers the caller.
type Read = dyn FnOnce(Result<&dyn Any, CallError>, Permit) + Send;

impl PendingRead {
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

    /// Removes the reads whose deadline satisfies `is_over`.
    pub fn take(&self, is_over: impl Fn(Instant) -> bool) -> Vec<PendingRead> {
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

    /// Removes the callers of a batch. A batch from before a restart has none.
    pub fn take(&self, number: u64) -> impl Iterator<Item = Waiter<R>> + use<R> {
        self.lock().remove(&number).into_iter().flatten().flatten()
    }

    /// Removes the caller of one item of a batch, if it still waits.
    pub fn take_one(&self, number: u64, item: usize) -> Option<Waiter<R>> {
        self.lock().get_mut(&number)?.get_mut(item)?.take()
    }

    /// Answers `Unknown` to the callers for which `is_lost` holds. It gets the batch number and the
    /// caller's deadline.
    pub fn abandon(&self, is_lost: impl Fn(u64, Instant) -> bool) {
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
