//! Keeps the messages of a location in order across several connections.
//!
//! A sender reconnects when it sees its connection fail. The receiver may not have noticed yet, and
//! may still have unread messages from the old connection. So a new connection from the same run of
//! the sender's program waits until the old one has drained and closed.
//!
//! If a location has too many connections, the node closes its oldest, to leave room for other
//! locations. If most of them are unused, it closes the oldest unused one.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::oneshot;
use tokio::time::sleep;

/// How long a connection must be idle to count as drained. Even under load, data that has arrived
/// is read before this time expires: tokio polls sockets before it checks timers.
const DRAIN_TIME: Duration = Duration::from_millis(10);

/// The connections of each location that have not been told to close, the oldest first.
pub(crate) struct ConnectionOrder {
    open: Mutex<BTreeMap<Loc, VecDeque<Entry>>>,
    /// The maximum number of connections for each location.
    open_max: usize,
}

struct Entry {
    run: u64,
    is_used: Arc<AtomicBool>,
    /// A channel without messages. Dropping it tells the connection to close.
    close: oneshot::Sender<Infallible>,
    /// A channel without messages, which closes when the [`ConnectionGuard`] is dropped.
    closed: oneshot::Receiver<Infallible>,
}

/// The guard of one connection. The peer's next connection waits until it is dropped.
pub(crate) struct ConnectionGuard {
    /// Whether the connection has delivered a message.
    is_used: Arc<AtomicBool>,
    close: oneshot::Receiver<Infallible>,
    _closed: oneshot::Sender<Infallible>,
}

impl ConnectionOrder {
    /// Creates an empty set that allows each location `open_max` connections.
    pub fn new(open_max: usize) -> Self {
        Self { open: Mutex::default(), open_max }
    }

    /// Registers a new connection, and waits until the previous connection with the same `from` and
    /// `run` has closed.
    pub async fn wait_for_turn(&self, from: Loc, run: u64) -> ConnectionGuard {
        let (tell, close) = oneshot::channel();
        let (end, closed) = oneshot::channel();
        let is_used = Arc::<AtomicBool>::default();
        let entry = Entry { run, is_used: Arc::clone(&is_used), close: tell, closed };
        if let Some(old) = self.register(from, entry) {
            drop(old.close);
            // An error is the expected signal: the other end is dropped.
            drop(old.closed.await);
        }
        ConnectionGuard { is_used, close, _closed: end }
    }

    /// Adds the connection `new` of `from`, and returns the connection of the same run that it
    /// replaces. Closes an old connection if `from` has too many.
    fn register(&self, from: Loc, new: Entry) -> Option<Entry> {
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        let open = open.entry(from).or_default();
        open.retain(|entry| !entry.close.is_closed());
        let old = open.iter().position(|entry| entry.run == new.run).and_then(|at| open.remove(at));
        if open.len() >= self.open_max {
            let is_unused = |entry: &Entry| !entry.is_used.load(Ordering::Relaxed);
            // If only a few connections are unused, they are probably new and about to deliver a
            // message.
            let is_mostly_unused =
                2 * open.iter().filter(|entry| is_unused(entry)).count() > open.len();
            let oldest = open.iter().position(|entry| !is_mostly_unused || is_unused(entry));
            let oldest = oldest.and_then(|at| open.remove(at)).expect("`open_max` is not 0");
            drop(oldest.close);
        }
        open.push_back(new);
        old
    }
}

impl ConnectionGuard {
    /// Records that the connection has delivered a message.
    pub fn mark_used(&self) {
        self.is_used.store(true, Ordering::Relaxed);
    }

    /// Completes `DRAIN_TIME` after the connection is told to close. The listener races this
    /// against the next read, so it may be cancelled and called again.
    pub async fn wait_until_expired(&mut self) {
        if !self.close.is_terminated() {
            let Err(_) = (&mut self.close).await;
        }
        sleep(DRAIN_TIME).await;
    }
}
