//! Request-reply calls, for a server that has many requests outstanding at once.
//!
//! A request carries a call number, and its reply carries the same number. [`Calls`] never retries
//! a request by itself: its [errors](CallError) say whether the caller may retry.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use evc_runtime::upgrade::Table;
use evc_runtime::{Loc, Schema};
use tokio::sync::{Semaphore, oneshot};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};
use tracing::debug;

use crate::clients::embedded::{EmbeddedClient, Receiver, Sender};
use crate::handshake::MessageId;
use crate::queue::Loss;
use crate::versions::translator::Translator;

/// The limits on the outstanding calls of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of outstanding calls.
    pub calls: u16,
    /// The maximum total length of the outstanding requests, in bytes. A single request may be
    /// longer.
    pub bytes: u32,
    /// The time after which a call stops waiting for its reply.
    pub time: Duration,
}

impl Default for Limits {
    /// Returns limits of 1,024 calls, 64 MiB and five seconds.
    fn default() -> Self {
        Self { calls: 1024, bytes: 64 << 20, time: Duration::from_secs(5) }
    }
}

/// The reason why a call got no reply. The request can have taken effect only if the error is
/// [`Unknown`](Self::Unknown).
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// Too many calls are open.
    #[error("too many calls are open; try again later")]
    Busy,
    /// The request was not sent, for this reason.
    #[error("the request was not sent: {0}")]
    NotSent(Loss),
    /// The request was sent, and no reply has arrived in time. It may have had its effect, or may
    /// have it later.
    #[error("the request was sent, but its outcome is unknown")]
    Unknown,
}

/// A client on which any task can make calls. Clones share the client, which shuts down when the
/// last clone is dropped.
pub struct Calls<S: Schema>(Arc<Shared<S>>);

struct Shared<S: Schema> {
    sender: Mutex<Sender<S>>,
    waiters: Waiters<S::Msg>,
    /// The number of the next call.
    next: AtomicI64,
    limits: Limits,
    /// Has one permit for each call that may still start. `free_bytes` does the same for bytes.
    free_calls: Semaphore,
    free_bytes: Semaphore,
    /// The task that passes replies to their callers.
    _replying: JoinSet<()>,
}

/// The callers that wait for a reply, by call number.
type Waiters<M> = Arc<Mutex<BTreeMap<i64, oneshot::Sender<M>>>>;

/// A guard that removes a caller from `waiters` when dropped, so that a cancelled call leaves no
/// entry behind.
struct Waiting<'w, M> {
    waiters: &'w Waiters<M>,
    number: i64,
}

impl<M> Drop for Waiting<'_, M> {
    fn drop(&mut self) {
        lock(self.waiters).remove(&self.number);
    }
}

/// Locks `mutex`, even if it is poisoned.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // No code under the locks leaves an inconsistent state.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<S: Schema> Clone for Calls<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S: Schema> EmbeddedClient<S> {
    /// Turns the client into one for calls. `number_of` returns the number of the call that a
    /// message answers; other messages are dropped. Must be called within a runtime.
    pub fn into_calls(
        self,
        limits: Limits,
        number_of: impl Fn(&S::Msg) -> Option<i64> + Send + 'static,
    ) -> Calls<S> {
        let (sender, receiver) = self.split();
        let waiters = Waiters::default();
        let mut replying = JoinSet::new();
        replying.spawn(dispatch_replies(receiver, Arc::clone(&waiters), number_of));
        Calls(Arc::new(Shared {
            sender: Mutex::new(sender),
            waiters,
            // A random start keeps replies to an earlier run of the client from matching. At least
            // half of the positive numbers remain for calls.
            next: AtomicI64::new((MessageId::begin().run >> 2).cast_signed()),
            limits,
            free_calls: Semaphore::new(limits.calls.into()),
            free_bytes: Semaphore::new((limits.bytes as usize).min(Semaphore::MAX_PERMITS)),
            _replying: replying,
        }))
    }
}

/// Passes each incoming reply to the caller that waits for it, and drops all other messages.
async fn dispatch_replies<M>(
    mut receiver: Receiver<M>,
    waiters: Waiters<M>,
    number_of: impl Fn(&M) -> Option<i64>,
) {
    while let Some((from, msg)) = receiver.receive().await {
        let waiter = number_of(&msg).and_then(|number| lock(&waiters).remove(&number));
        if waiter.is_none_or(|waiter| waiter.send(msg).is_err()) {
            debug!("a message from {from} answers no open call");
        }
    }
}

impl<S: Schema> Calls<S> {
    /// Returns the location of the client, to which nodes must send their replies.
    pub fn location(&self) -> Loc {
        lock(&self.0.sender).at
    }

    /// Sends a request to the node `to`, and returns the first reply from any node. `request`
    /// builds the request from the call number. Dropping the future cancels the call, whose outcome
    /// is then unknown.
    ///
    /// # Errors
    /// If a limit is reached, the node is not connected or cannot express the request, or no reply
    /// arrives in time.
    pub async fn call(
        &self,
        to: Loc,
        request: impl FnOnce(i64) -> S::Msg,
    ) -> Result<S::Msg, CallError> {
        let Shared { sender, waiters, next, limits, free_calls, free_bytes, .. } = &*self.0;
        let deadline =
            crate::node::actions::instant_after(Instant::now(), saturating_millis(limits.time));
        let _call = free_calls.try_acquire().map_err(|_| CallError::Busy)?;
        let number = next.fetch_add(1, Ordering::Relaxed);
        let request = request(number);
        let frame = lock(sender).encode_frame(&request).map_err(CallError::NotSent)?.to_vec();
        drop(request);
        let bytes = u32::try_from(frame.len()).unwrap_or(u32::MAX).min(limits.bytes);
        let _bytes = free_bytes.try_acquire_many(bytes).map_err(|_| CallError::Busy)?;

        let status = lock(sender).link_status(to).map_err(CallError::NotSent)?;
        let peer = timeout_at(deadline, status.wait_for_peer_table()).await.ok().flatten();
        let peer = peer.ok_or(CallError::NotSent(Loss::Absent))?;
        let own = Arc::clone(&lock(sender).table);
        check_translatable(&frame, &own, &peer, to).map_err(CallError::NotSent)?;

        let (waiter, reply) = oneshot::channel();
        lock(waiters).insert(number, waiter);
        let _waiting = Waiting { waiters, number };
        lock(sender).push_frame(to, &frame).map_err(|loss| match loss {
            Loss::QueueFull => CallError::Busy,
            loss => CallError::NotSent(loss),
        })?;
        drop(frame);
        timeout_at(deadline, reply).await.ok().and_then(Result::ok).ok_or(CallError::Unknown)
    }

    /// Queues a message that has no reply. Like all messages on a link, it may be lost.
    ///
    /// # Errors
    /// As for [`EmbeddedClient::send`].
    pub fn send(&self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        lock(&self.0.sender).send(to, msg)
    }
}

/// Converts `time` to milliseconds, saturating at `u64::MAX`.
fn saturating_millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// Checks that the message in `frame` can be translated for the node `to`, whose version has the
/// message table `peer`.
fn check_translatable(frame: &[u8], own: &Arc<Table>, peer: &Table, to: Loc) -> Result<(), Loss> {
    let mut lost = None;
    if let Some(translator) = Translator::new(own, peer, &own.codecs, to, None) {
        translator.translate(frame, false, &mut |loss| lost = Some(loss));
    }
    lost.map_or(Ok(()), Err)
}
