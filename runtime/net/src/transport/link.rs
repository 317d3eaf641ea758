//! Links send the messages of one node to one other location.
//!
//! A link connects when there is something to send, or at once if the peer has to recognise
//! restarts. It keeps its connection. When the connection is cut, it connects again: after 20 ms at
//! first, then after twice as long each time, up to a second, and as soon as the peer has another
//! address. A link to another node reconnects even if it has nothing to send, so that the log tells
//! when the peer is back. A connection also counts as cut when the peer is [silent](PEER_TIMEOUT)
//! for too long. Between two nodes of one program, the connection is in memory, and carries
//! messages only if there are logs, traces or signatures. Messages that are sent while a connection
//! or the program is busy are written together; a link never delays a write to collect more.
//!
//! On every link, a message arrives at most once, and messages arrive in the order they were sent.
//! A message that is longer than a frame, or that the peer's version cannot express, is counted and
//! not sent. A message that the peer rejects is lost, too.
//!
//! A link between two nodes is `reliable`: it keeps each message in a `window` until the peer has
//! acknowledged it, within the limits of its `backlog`. All other links are `lossy`, and so are
//! those of a configuration that allows the loss of messages. Both kinds connect through a
//! `connector`.

mod backlog;
mod connector;
mod lossy;
mod reliable;
mod status;
mod window;

use std::sync::Arc;
use std::time::Duration;

use tokio::task::yield_now;

use self::connector::Connector;
use self::window::Window;
use crate::admission::Admission;
use crate::connection::{Connection, LocalDialer};
use crate::directory::Address;
use crate::handshake::{self, Credentials, Hello, Negotiated, Terms};
use crate::host::BoxFuture;
use crate::queue::{Loss, Queue, Room};
use crate::report::metrics::Gauge;
use crate::report::observe::{DialError, Reporter};
use crate::signing::Signer;
use crate::socket;
use crate::stop::Stopping;
use crate::transport::security::Security;
use crate::versions::{Purpose, Versions};

pub(crate) use self::backlog::{Backpressure, Congestion};
pub(crate) use self::status::LinkStatus;
pub use crate::queue::{QUEUE_BYTES_MAX, QUEUE_MAX};
pub use crate::socket::PEER_TIMEOUT;

/// The delay after the first failed connection attempt, and the maximum delay.
pub const BACK_OFF: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(1));

/// How long a stopping node continues to write queued messages.
pub const FLUSH_TIME_MAX: Duration = Duration::from_secs(1);

/// How many times a sender yields to other tasks before it drops a message for a full queue.
const TURNS_WHEN_FULL: u32 = 8;

/// The data that all links of a location share: its versions, and its key.
#[derive(Clone)]
pub(crate) struct LinkContext {
    pub versions: Arc<Versions>,
    /// The location's private key, if it signs messages.
    pub signer: Option<Arc<Signer>>,
}

/// The destination of a link, and how to connect to it.
#[derive(Clone)]
pub(crate) struct Route {
    pub hello: Hello,
    pub link_context: LinkContext,
    pub address: Address,
    pub security: Security,
    /// The in-memory dialer, if the destination is a node of the same program.
    pub local_dialer: Option<LocalDialer>,
    /// Whether to connect before there is anything to send, so that the peer knows this run.
    pub at_once: bool,
    /// Whether to connect again after a cut even if there is nothing to send.
    pub stays_connected: bool,
    /// The admission state of the sender, if both ends are nodes.
    pub admission: Option<Arc<Admission>>,
    /// What the sender asks of the destination, if both ends are nodes.
    pub terms: Terms,
    /// How many of the messages from `hello.first` on may have been sent before.
    pub repeated: u64,
}

impl Route {
    /// Returns what the sender says about itself, if both ends are nodes.
    fn credentials(&self) -> Option<Credentials<'_>> {
        let starts = self.admission.as_ref()?.starts();
        let next = self.hello.first.number + self.repeated;
        Some(Credentials { starts, next, terms: Some(self.terms) })
    }

    /// Returns whether the sender has a data folder that counts the messages on this route.
    fn is_counted_on_disk(&self) -> bool {
        self.admission.as_ref().is_some_and(|admission| admission.folder().is_some())
    }
}

/// The sending end of a link. When it is dropped, the link writes queued messages and ends.
#[derive(Debug)]
pub(crate) struct Link {
    buffer: Buffer,
    /// Whether lost messages keep their sequence numbers, by being replaced with gap frames.
    has_gaps: bool,
    status: Arc<LinkStatus>,
}

/// Where the messages of a link wait.
#[derive(Debug)]
enum Buffer {
    Lossy(Arc<Queue>),
    Reliable(Arc<Window>),
}

impl Link {
    /// Creates a lossy link, and the task that has to run for it.
    pub fn lossy(
        route: Route,
        reporter: Reporter,
        stopping: Stopping,
    ) -> (Self, BoxFuture<'static, ()>) {
        let queue = Arc::new(Queue::default());
        let connector = Connector::new(route, reporter, stopping);
        let link = Self::new(Buffer::Lossy(Arc::clone(&queue)), &connector);
        (link, Box::pin(lossy::run(connector, queue)))
    }

    /// Creates a reliable link, and the task that has to run for it.
    pub fn reliable(
        route: Route,
        backpressure: Backpressure,
        reporter: Reporter,
        stopping: Stopping,
    ) -> (Self, BoxFuture<'static, ()>) {
        let window = Arc::new(Window::new(route.hello.first.number, route.terms.dropped_before));
        let connector = Connector::new(route, reporter, stopping);
        let link = Self::new(Buffer::Reliable(Arc::clone(&window)), &connector);
        (link, Box::pin(reliable::run(connector, window, backpressure)))
    }

    fn new(buffer: Buffer, connector: &Connector) -> Self {
        let has_gaps = connector.route.is_counted_on_disk();
        Self { buffer, has_gaps, status: Arc::clone(&connector.status) }
    }

    /// Creates a link without a task of its own; the caller writes `queue` to a connection.
    pub fn from_queue(queue: &Arc<Queue>) -> Self {
        let buffer = Buffer::Lossy(Arc::clone(queue));
        Self { buffer, has_gaps: false, status: Arc::new(LinkStatus::new()) }
    }

    /// Returns the status of the link's connection.
    pub fn status(&self) -> Arc<LinkStatus> {
        Arc::clone(&self.status)
    }

    /// Returns a gauge that reports how many messages wait to be written or acknowledged.
    pub fn length_gauge(&self) -> Gauge {
        match &self.buffer {
            Buffer::Lossy(queue) => {
                let queue = Arc::downgrade(queue);
                Box::new(move || queue.upgrade().map_or(0, |queue| queue.message_count()))
            }
            Buffer::Reliable(window) => {
                let window = Arc::downgrade(window);
                Box::new(move || window.upgrade().map_or(0, |window| window.message_count()))
            }
        }
    }

    /// Queues a frame, if there is space now.
    ///
    /// # Errors
    /// If the link is lossy, and its queue is full, or it has ended because the node stops.
    pub fn push(&self, frame: &[u8]) -> Result<(), Loss> {
        match &self.buffer {
            Buffer::Lossy(queue) => return queue.push(frame),
            Buffer::Reliable(window) => window.append(frame, 1),
        }
        Ok(())
    }

    /// Returns the free capacity of the link's queue.
    pub fn remaining_room(&self) -> Room {
        match &self.buffer {
            Buffer::Lossy(queue) => queue.remaining_room(),
            Buffer::Reliable(_) => Room::UNLIMITED,
        }
    }

    /// Queues frames for which there is [room](Self::remaining_room); `false` if the link has
    /// ended.
    pub fn append(&self, frames: &[u8], messages: usize) -> bool {
        match &self.buffer {
            Buffer::Lossy(queue) => return queue.append(frames, messages),
            Buffer::Reliable(window) => window.append(frames, messages),
        }
        true
    }

    /// Skips `count` sequence numbers, for example that of a lost message. Does nothing on a link
    /// without gap frames.
    pub fn skip_sequence_numbers(&self, count: u64) {
        match &self.buffer {
            _ if !self.has_gaps => {}
            Buffer::Lossy(queue) => queue.skip_sequence_numbers(count),
            Buffer::Reliable(window) => window.append_gap(count),
        }
    }

    /// Returns a copy of the frames that the peer has not acknowledged, and the number below which
    /// the link has dropped messages. Returns `None` for a lossy link.
    pub fn unacknowledged(&self) -> Option<(Vec<u8>, u64)> {
        let Buffer::Reliable(window) = &self.buffer else { return None };
        Some((window.copy_frames(), window.dropped_before()))
    }

    /// Queues a frame. If the queue is full, other tasks run a few times, so that a short burst
    /// does not overflow the queue. A node never waits for a peer.
    ///
    /// # Errors
    /// If the queue stays full, or the link has ended because the node stops.
    pub async fn push_with_retries(&self, frame: &[u8]) -> Result<(), Loss> {
        for _ in 0..TURNS_WHEN_FULL {
            match self.push(frame) {
                Err(Loss::QueueFull) => yield_now().await,
                done => return done,
            }
        }
        Err(Loss::QueueFull)
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        match &self.buffer {
            Buffer::Lossy(queue) => queue.close(),
            Buffer::Reliable(window) => window.close(),
        }
    }
}

/// Connects along `route` and performs the handshake.
pub(crate) fn dial(
    route: &Route,
    purpose: Purpose,
) -> BoxFuture<'_, Result<(Connection, Negotiated), DialError>> {
    Box::pin(async move {
        let credentials = route.credentials();
        let dialled = match connect_and_initiate(route, purpose, credentials).await {
            Err(DialError::Handshake(error)) if handshake::is_refusal_of_terms(&error) => {
                let credentials = credentials.map(|all| Credentials { terms: None, ..all });
                connect_and_initiate(route, purpose, credentials).await
            }
            dialled => dialled,
        };
        if let Some(admission) = &route.admission {
            admission.record_handshake(route.hello.to, dialled.as_ref().map(drop)).await;
        }
        dialled
    })
}

async fn connect_and_initiate(
    route: &Route,
    purpose: Purpose,
    credentials: Option<Credentials<'_>>,
) -> Result<(Connection, Negotiated), DialError> {
    let mut connection = open_connection(route).await?;
    let versions = &route.link_context.versions;
    let negotiated =
        handshake::initiate(&mut connection, route.hello, versions, purpose, credentials);
    let negotiated = negotiated.await.map_err(DialError::Handshake)?;
    Ok((connection, negotiated))
}

/// Opens a connection along `route`, in memory or over a secured socket, without the handshake.
async fn open_connection(route: &Route) -> Result<Connection, DialError> {
    if let Some(local_dialer) = &route.local_dialer {
        return local_dialer.dial().map_err(DialError::Connect);
    }
    let stream = socket::connect(route.hello.from, &route.address.current())
        .await
        .map_err(DialError::Connect)?;
    let to = route.hello.to;
    let machine =
        route.link_context.versions.directory.as_ref().map_or(to, |it| it.certificate_owner(to));
    let secured = route.security.secure_outgoing(stream, machine).await;
    secured.map_err(DialError::Handshake)
}
