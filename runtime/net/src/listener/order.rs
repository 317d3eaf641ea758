//! Keeps the messages of a location in order across several connections.
//!
//! A link reconnects when its connection is cut on its side. The node may not have noticed yet, and
//! may still have unread messages from the old connection. So a new connection of the same run
//! waits until the old one is empty, which then ends. So do the oldest connections of a location
//! that has too many, which would otherwise leave no room for other locations. If most of them have
//! brought no message, these end first.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use evc_runtime::Loc;
use tokio::sync::{oneshot, watch};
use tokio::time::sleep;

/// How long a connection must bring nothing to count as empty. Data that has reached this machine
/// is found sooner, however busy it is: the runtime polls the system before it checks timers.
const SILENCE: Duration = Duration::from_millis(10);

/// The connections of each location that have not been told to end, the oldest first.
pub(crate) struct ConnectionOrder {
    open: Mutex<BTreeMap<Loc, VecDeque<Open>>>,
    /// How many each location may have.
    open_max: usize,
}

struct Open {
    run: u64,
    is_used: Arc<AtomicBool>,
    newer: watch::Sender<bool>,
    /// Never receives anything; closed at the end of the turn.
    over: oneshot::Receiver<Infallible>,
}

/// The period in which messages of one connection are accepted.
pub(crate) struct Lease {
    /// Whether the connection has brought a message.
    is_used: Arc<AtomicBool>,
    newer: watch::Receiver<bool>,
    _over: oneshot::Sender<Infallible>,
}

impl ConnectionOrder {
    /// Creates them for locations that may have so many connections each.
    pub fn new(open_max: usize) -> Self {
        Self { open: Mutex::default(), open_max }
    }

    /// Waits for the turn of a connection from a location in that run of its program.
    pub async fn wait(&self, from: Loc, run: u64) -> Lease {
        let (tell, newer) = watch::channel(false);
        let (end, over) = oneshot::channel();
        let is_used = Arc::<AtomicBool>::default();
        let open = Open { run, is_used: Arc::clone(&is_used), newer: tell, over };
        if let Some(before) = self.enter(from, open) {
            before.newer.send_replace(true);
            // An error is the expected signal: the other end is dropped.
            drop(before.over.await);
        }
        Lease { is_used, newer, _over: end }
    }

    /// Adds a connection, and returns the one of the same run that it replaces.
    fn enter(&self, from: Loc, new: Open) -> Option<Open> {
        let mut open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        let open = open.entry(from).or_default();
        open.retain(|own| !own.newer.is_closed());
        let before = open.iter().position(|own| own.run == new.run).and_then(|at| open.remove(at));
        if open.len() >= self.open_max {
            let is_unused = |own: &Open| !own.is_used.load(Ordering::Relaxed);
            // A few unused connections are probably new, and about to bring their message.
            let are_many = 2 * open.iter().filter(|own| is_unused(own)).count() > open.len();
            let oldest = open.iter().position(|own| !are_many || is_unused(own));
            let oldest = oldest.and_then(|at| open.remove(at)).expect("a share is not empty");
            oldest.newer.send_replace(true);
        }
        open.push_back(new);
        before
    }
}

impl Lease {
    /// Notes that the connection has brought a message.
    pub fn used(&self) {
        self.is_used.store(true, Ordering::Relaxed);
    }

    /// Completes when a newer connection needs its place and this one has brought nothing for a
    /// while. May be cancelled and called again.
    pub async fn over(&mut self) {
        let told = self.newer.wait_for(|newer| *newer).await.is_ok();
        assert!(told, "a connection is told to end before it is forgotten");
        sleep(SILENCE).await;
    }
}
