//! The inbox of a node: messages that have arrived but are not handled.
//!
//! Messages that arrive together are delivered together, and the node takes all waiting messages at
//! once. So a busy node needs one lock and one wake-up for many messages.
//!
//! The inbox limits the number of messages and their *size*: the bytes of their encoding plus the
//! elements of their lists, which may have no bytes. A decoded message takes many times the memory
//! of its encoding. So a connection waits for room before it decodes, and a message counts until
//! the node has handled it.
//!
//! Nodes of the same program hand their messages over directly, without decoding. Each such node
//! has separate limits, so that it cannot crowd out other senders, and connections cannot crowd it
//! out.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use evc_runtime::Loc;
use tokio::sync::Notify;
use tokio::task::yield_now;
use tokio::time::Instant;

use crate::handshake::MessageId;
use crate::queue::{Loss, QUEUE_BYTES_MAX, Room};
use crate::report::metrics::Gauge;
use crate::signing::unverified::Unverified;
use crate::signing::values::ValueSignature;
use crate::socket::PEER_TIMEOUT;

/// How many messages may wait for one node before it stops reading. It takes them all at once, and
/// the same number may arrive while it handles them.
pub const INBOX_MAX: usize = 1024;

/// How many messages of one node may wait for another node of its program. Two nodes that send more
/// to each other in one event yield in vain, so this is far more than a lossy link's queue holds.
pub(crate) const LOCAL_MESSAGES_MAX: usize = 32 * INBOX_MAX;

/// The total size of a node's messages at which the node stops reading.
pub(crate) const SIZE_MAX: usize = 1 << 20;

/// A message with its sender and number; `None` for initial messages.
pub(crate) struct Delivery<M> {
    pub from: Option<(Loc, MessageId)>,
    pub msg: M,
    /// The signatures that the node has to verify; `None` if all are verified.
    pub unverified: Option<Box<Unverified>>,
}

struct Shared<M> {
    waiting: Mutex<Waiting<M>>,
    /// Notifies senders of free space, or that the node has stopped.
    room: Notify,
    /// The lock that serves waiting senders in order.
    next_sender: tokio::sync::Mutex<()>,
}

struct Waiting<M> {
    deliveries: VecDeque<Delivery<M>>,
    /// The size of the deliveries.
    size: usize,
    /// The size of all messages that are decoded but not handled.
    reserved: usize,
    /// How many of the deliveries are from nodes of this program.
    local_messages: usize,
    /// How many times the node has taken all deliveries.
    refills: u64,
    /// Whether one of the two ends is closed.
    closed: bool,
    /// The receiver, if it waits for messages or for the end of the inbox.
    receiver: Option<Waker>,
}

/// Releases the lock, and then wakes the receiver.
fn wake_receiver<M>(mut waiting: MutexGuard<'_, Waiting<M>>) {
    if let Some(receiver) = waiting.receiver.take() {
        drop(waiting);
        receiver.wake();
    }
}

impl<M> Waiting<M> {
    fn is_full(&self) -> bool {
        self.deliveries.len() - self.local_messages >= INBOX_MAX || self.reserved >= SIZE_MAX
    }
}

impl<M> Shared<M> {
    fn lock(&self) -> MutexGuard<'_, Waiting<M>> {
        // No code under the lock can panic and leave an inconsistent state.
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn close(&self) {
        let mut waiting = self.lock();
        waiting.closed = true;
        wake_receiver(waiting);
        self.room.notify_waiters();
    }
}

/// Creates an inbox and the sender for it.
pub(crate) fn inbox<M>() -> (InboxSender<M>, Inbox<M>) {
    let deliveries = VecDeque::new();
    let waiting = Waiting {
        deliveries,
        size: 0,
        reserved: 0,
        local_messages: 0,
        refills: 0,
        closed: false,
        receiver: None,
    };
    let shared = Arc::new(Shared {
        waiting: Mutex::new(waiting),
        room: Notify::new(),
        next_sender: tokio::sync::Mutex::default(),
    });
    (InboxSender(Arc::clone(&shared)), Inbox { shared, taken: VecDeque::new(), taken_size: 0 })
}

/// A reservation of space in an inbox, for decoded messages that will be delivered.
#[must_use = "the room is free again only after the delivery"]
pub(crate) struct Reservation {
    size: usize,
}

/// The sending end of an inbox. When it is dropped, the inbox ends.
pub(crate) struct InboxSender<M>(Arc<Shared<M>>);

impl<M> InboxSender<M> {
    /// Waits until the inbox is not full, or the node has stopped. Senders are served in order.
    pub async fn wait_for_room(&self) {
        let _turn = self.0.next_sender.lock().await;
        loop {
            // Register before the check, so that no notification is missed.
            let room = self.0.room.notified();
            {
                let waiting = self.0.lock();
                if waiting.closed || !waiting.is_full() {
                    return;
                }
            }
            room.await;
        }
    }

    /// Reserves `size` in the inbox for messages that were just decoded.
    pub fn reserve(&self, size: usize) -> Reservation {
        self.0.lock().reserved += size;
        Reservation { size }
    }

    /// Delivers `batch`, for which space has been reserved. Returns `false` if the node has
    /// stopped.
    pub fn deliver(
        &self,
        batch: &mut VecDeque<Delivery<M>>,
        Reservation { size }: Reservation,
    ) -> bool {
        let mut waiting = self.0.lock();
        if waiting.closed {
            return false;
        }
        waiting.deliveries.append(batch);
        waiting.size += size;
        wake_receiver(waiting);
        true
    }

    /// Waits until the node has stopped.
    pub async fn wait_until_closed(&self) {
        loop {
            let room = self.0.room.notified();
            if self.0.lock().closed {
                return;
            }
            room.await;
        }
    }
}

impl<M> InboxSender<M> {
    /// Returns an unbounded sender, with which nodes of the same program deliver to a client's
    /// inbox.
    pub fn local_sender(&self) -> LocalSender<M> {
        LocalSender(Arc::clone(&self.0))
    }

    /// Returns a bounded sender, with which one node of the same program delivers to a node's
    /// inbox. If it `is_reliable`, it exceeds its bounds rather than lose a message.
    pub fn node_sender(&self, is_reliable: bool) -> NodeSender<M> {
        NodeSender { shared: Arc::clone(&self.0), is_reliable, usage: Usage::default() }
    }
}

impl<M: Send + 'static> InboxSender<M> {
    /// Returns a gauge that reports how many messages are waiting in the inbox.
    pub fn length_gauge(&self) -> Gauge {
        let shared = Arc::downgrade(&self.0);
        Box::new(move || shared.upgrade().map_or(0, |shared| shared.lock().deliveries.len()))
    }
}

impl<M> Drop for InboxSender<M> {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// An unbounded sender, for callers that must neither wait nor lose messages.
pub(crate) struct LocalSender<M>(Arc<Shared<M>>);

impl<M> LocalSender<M> {
    /// Delivers a message; `false` if the inbox is closed.
    pub fn push(&self, delivery: Delivery<M>) -> bool {
        let mut waiting = self.0.lock();
        if waiting.closed {
            return false;
        }
        waiting.deliveries.push_back(delivery);
        wake_receiver(waiting);
        true
    }
}

impl<M> Clone for LocalSender<M> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

/// The sender with which a node hands messages over to another node of its program.
pub(crate) struct NodeSender<M> {
    shared: Arc<Shared<M>>,
    is_reliable: bool,
    usage: Usage,
}

/// How much of its limits a [`NodeSender`] has used.
#[derive(Default)]
struct Usage {
    /// The receiver's `refills` count at the time of the last message.
    refills: u64,
    /// The number of messages handed over since the receiver last took its deliveries. `bytes` is
    /// the total length of their encodings.
    messages: usize,
    bytes: usize,
    /// When the sender first exceeded its limits, if it has since the last refill.
    exceeded: Option<Instant>,
}

impl Usage {
    /// Counts messages that are handed over, with the length of their encodings.
    fn add<M>(&mut self, waiting: &mut Waiting<M>, messages: usize, bytes: usize) {
        if self.refills != waiting.refills {
            *self = Self { refills: waiting.refills, ..Self::default() };
        }
        self.messages += messages;
        self.bytes += bytes;
        waiting.local_messages += messages;
    }
}

/// Why a [`NodeSender`] cannot deliver a message.
pub(crate) enum PushError<M> {
    /// The sender's waiting messages are too many or too long.
    Full(M),
    /// The receiver has stopped.
    Closed,
}

impl<M> NodeSender<M> {
    /// Delivers a message whose encoding is `bytes` long.
    pub fn push(
        &mut self,
        from: (Loc, MessageId),
        msg: M,
        bytes: usize,
    ) -> Result<(), PushError<M>> {
        let mut waiting = self.shared.lock();
        if waiting.closed {
            return Err(PushError::Closed);
        }
        let room = self.remaining_room();
        if self.usage.refills == waiting.refills && (room.messages == 0 || room.bytes < bytes) {
            return Err(PushError::Full(msg));
        }
        self.usage.add(&mut waiting, 1, bytes);
        waiting.deliveries.push_back(Delivery { from: Some(from), msg, unverified: None });
        wake_receiver(waiting);
        Ok(())
    }

    /// Returns the capacity that this sender had left after its last message.
    pub fn remaining_room(&self) -> Room {
        let Usage { messages, bytes, .. } = self.usage;
        Room { messages: LOCAL_MESSAGES_MAX - messages, bytes: QUEUE_BYTES_MAX - bytes }
    }

    /// Delivers messages for which there is [room](Self::remaining_room), and whose encodings are
    /// `bytes` long; `false` if the receiver has stopped.
    pub fn append(&mut self, batch: &mut VecDeque<Delivery<M>>, bytes: usize) -> bool {
        let mut waiting = self.shared.lock();
        if waiting.closed {
            return false;
        }
        self.usage.add(&mut waiting, batch.len(), bytes);
        waiting.deliveries.append(batch);
        wake_receiver(waiting);
        true
    }

    /// Delivers a message. While there is no room, yields to other tasks, but at most `turns`
    /// times, because the receiver may be waiting for the sender. A reliable sender then gets new
    /// room, unless the receiver has taken nothing for [`PEER_TIMEOUT`].
    pub async fn send(
        &mut self,
        from: (Loc, MessageId),
        msg: M,
        bytes: usize,
        turns: u32,
    ) -> Result<(), Loss> {
        let mut waiting = msg;
        for _ in 0..turns {
            yield_now().await;
            match self.push(from, waiting, bytes) {
                Ok(()) => return Ok(()),
                Err(PushError::Full(msg)) => waiting = msg,
                Err(PushError::Closed) => return Err(Loss::Stopped),
            }
        }
        let exceeded = *self.usage.exceeded.get_or_insert_with(Instant::now);
        if !self.is_reliable || exceeded.elapsed() >= PEER_TIMEOUT {
            return Err(Loss::QueueFull);
        }
        (self.usage.messages, self.usage.bytes) = (0, 0);
        self.push(from, waiting, bytes).map_err(|_| Loss::Stopped)
    }
}

impl<M> Clone for NodeSender<M> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared), usage: Usage::default(), ..*self }
    }
}

/// The receiving end of an inbox.
pub(crate) struct Inbox<M> {
    shared: Arc<Shared<M>>,
    /// The messages that the node has taken but not handled.
    taken: VecDeque<Delivery<M>>,
    /// The total size of the messages that the node took last.
    taken_size: usize,
}

impl<M> Inbox<M> {
    /// Takes the next message, if there is one. Skips messages that follow a rejected message on
    /// the same connection.
    #[inline(always)]
    pub fn take(&mut self) -> Option<Delivery<M>> {
        if !matches!(self.taken.front(), Some(Delivery { unverified: None, .. })) {
            self.skip_rejected();
        }
        self.taken.pop_front()
    }

    /// Drops rejected messages and refills the queue until the front message can be handled, or
    /// none is left.
    #[inline(never)]
    fn skip_rejected(&mut self) {
        loop {
            if self.taken.is_empty() {
                self.refill();
            }
            let unverified = self.taken.front().and_then(|next| next.unverified.as_deref());
            if !unverified.is_some_and(Unverified::is_refused) {
                return;
            }
            self.taken.pop_front();
        }
    }

    /// Frees the room of the messages that the node has handled, and takes those that wait.
    fn refill(&mut self) {
        let mut waiting = self.shared.lock();
        let was_full = waiting.is_full();
        waiting.reserved -= self.taken_size;
        waiting.local_messages = 0;
        waiting.refills += 1;
        self.taken_size = std::mem::take(&mut waiting.size);
        std::mem::swap(&mut waiting.deliveries, &mut self.taken);
        if self.taken.is_empty() {
            // A rejected batch has a size, but no messages.
            waiting.reserved -= std::mem::take(&mut self.taken_size);
        }
        drop(waiting);
        if was_full {
            self.shared.room.notify_waiters();
        }
    }

    /// Returns the signatures that still have to be verified in the messages that the node has
    /// taken.
    pub fn unverified_signatures(&self) -> impl Iterator<Item = &ValueSignature> {
        let unverified = self.taken.iter().filter_map(|delivery| delivery.unverified.as_deref());
        unverified.flat_map(Unverified::signatures)
    }

    /// Waits for the next message; `None` if the inbox has ended. Cancelling the future loses
    /// nothing.
    pub fn next(&mut self) -> impl Future<Output = Option<Delivery<M>>> {
        poll_fn(|context| self.poll_next(context))
    }

    fn poll_next(&mut self, context: &Context<'_>) -> Poll<Option<Delivery<M>>> {
        loop {
            // The receiver may wait only after it has freed all room.
            if self.taken.is_empty() && self.taken_size == 0 {
                let mut waiting = self.shared.lock();
                if waiting.deliveries.is_empty() && waiting.size == 0 {
                    if waiting.closed {
                        return Poll::Ready(None);
                    }
                    waiting.receiver = Some(context.waker().clone());
                    return Poll::Pending;
                }
            }
            if let Some(delivery) = self.take() {
                return Poll::Ready(Some(delivery));
            }
        }
    }

    /// Closes the inbox; waiting messages can still be taken.
    pub fn close(&mut self) {
        self.shared.close();
    }
}

impl<M> Drop for Inbox<M> {
    fn drop(&mut self) {
        self.close();
    }
}
