//! Open calls, and their limits.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};
use tokio::time::Instant;

use crate::error::CallError;
use crate::settings::Settings;

/// The limits of a member's open calls.
pub(crate) struct Limits {
    calls: Arc<Semaphore>,
    bytes: Arc<Semaphore>,
    bytes_max: usize,
    pub timeout: Duration,
}

/// The admission of a call. Dropping it makes room for another.
pub(crate) struct Ticket {
    pub deadline: Instant,
    _permits: [OwnedSemaphorePermit; 2],
}

impl Limits {
    pub fn new(settings: &Settings) -> Self {
        Self {
            calls: Arc::new(Semaphore::new(settings.calls_max)),
            bytes: Arc::new(Semaphore::new(settings.call_bytes_max)),
            bytes_max: settings.call_bytes_max,
            timeout: settings.call_timeout,
        }
    }

    /// Admits a call with a command of this length. One command may exceed the limit alone.
    pub fn admit(&self, bytes: usize) -> Result<Ticket, CallError> {
        let bytes = u32::try_from(bytes.min(self.bytes_max)).expect("the settings are checked");
        let call = Arc::clone(&self.calls).try_acquire_owned().map_err(|_| CallError::Busy)?;
        let bytes = Arc::clone(&self.bytes).try_acquire_many_owned(bytes);
        let bytes = bytes.map_err(|_| CallError::Busy)?;
        Ok(Ticket { deadline: Instant::now() + self.timeout, _permits: [call, bytes] })
    }
}

/// The caller of a proposal.
pub(crate) struct Waiter<R> {
    pub ticket: Ticket,
    pub reply: oneshot::Sender<Result<R, CallError>>,
}

impl<R> Waiter<R> {
    pub fn answer(self, result: Result<R, CallError>) {
        drop(self.ticket);
        // The caller may have given up.
        drop(self.reply.send(result));
    }
}

/// A read of the state machine `M`.
pub(crate) struct Reader<M> {
    pub ticket: Ticket,
    pub read: Box<Read<M>>,
}

/// A function that gets the state machine, or the reason why it does not, and tells the caller.
type Read<M> = dyn FnOnce(Result<&M, CallError>, Ticket) + Send;

impl<M> Reader<M> {
    pub fn answer(self, machine: Result<&M, CallError>) {
        (self.read)(machine, self.ticket);
    }
}

/// The callers of the batches that a member has proposed, by the numbers of these. A caller whose
/// time is over leaves a gap. Clones share them.
pub(crate) struct Flights<R>(Arc<Mutex<Waiters<R>>>);

type Waiters<R> = BTreeMap<u64, Vec<Option<Waiter<R>>>>;

impl<R> Clone for Flights<R> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<R> Flights<R> {
    pub fn new() -> Self {
        Self(Arc::default())
    }

    fn lock(&self) -> MutexGuard<'_, Waiters<R>> {
        // No code under the lock can panic and leave an inconsistent state.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn insert(&self, number: u64, waiters: impl Iterator<Item = Waiter<R>>) {
        self.lock().insert(number, waiters.map(Some).collect());
    }

    /// Takes the callers of a batch. A batch of an earlier start has none.
    pub fn take(&self, number: u64) -> impl Iterator<Item = Option<Waiter<R>>> + use<R> {
        self.lock().remove(&number).into_iter().flatten()
    }

    /// Tells the callers that meet a condition that their outcome is unknown. The condition gets
    /// the number of the batch and the deadline.
    pub fn abandon(&self, is_lost: impl Fn(u64, Instant) -> bool) {
        self.lock().retain(|number, waiters| {
            for place in waiters.iter_mut() {
                if let Some(waiter) = place.take_if(|it| is_lost(*number, it.ticket.deadline)) {
                    waiter.answer(Err(CallError::Unknown));
                }
            }
            waiters.iter().any(Option::is_some)
        });
    }
}
