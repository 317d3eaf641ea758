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
//! Guarantees:
//! - a message arrives at most once;
//! - messages arrive in the order they were sent, and the next connection continues with what is
//!   sent next;
//! - a message is lost only if the queue is full (it holds [a limited number](QUEUE_MAX) of
//!   messages, and [fewer long ones](QUEUE_BYTES_MAX)), if it is longer than a frame, if the node
//!   stops, if the connection was cut after the system had taken the whole message, or if the peer
//!   rejects it, for example because it names a location that is not in the peer's configuration:
//!   then the peer closes the connection, and the messages sent after the rejected one are lost
//!   too;
//! - a message that the peer's version of the specification lacks, or cannot express, is counted
//!   and not sent.
//!
//! The loss in a cut connection cannot be detected without acknowledgements, which the protocol
//! leaves to the specification; the cut itself is counted and reported. A message that was written
//! only partly has certainly not arrived, because only complete frames are accepted, so it is sent
//! again on the next connection. To detect a cut early, an idle link watches for the peer to close
//! the connection.

mod status;

use std::io;
use std::sync::Arc;
use std::time::Duration;

use evc_runtime::Loc;
use evc_runtime::upgrade::Table;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::yield_now;
use tokio::time::sleep;

use self::status::State;
use crate::admission::Admission;
use crate::connection::{Connection, GONE, LocalDialer};
use crate::directory::Address;
use crate::frame::{self, Whole};
use crate::handshake::{self, Hello, Negotiated, TAKEN};
use crate::host::BoxFuture;
use crate::latch::Latch;
use crate::queue::{Loss, Queue, Room};
use crate::report::metrics::Gauge;
use crate::report::observe::{DialError, Reporter};
use crate::signing::Signer;
use crate::socket;
use crate::starts::Starts;
use crate::stop::Stopping;
use crate::transport::security::Security;
use crate::versions::translator::Translator;
use crate::versions::{Purpose, Versions};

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
}

impl Route {
    /// Returns the sender's history of starts, if it answers challenges on this route.
    fn sender_starts(&self) -> Option<&Starts> {
        self.admission.as_ref()?.starts()
    }
}

/// The sending end of a link. When it is dropped, the link writes queued messages and ends.
#[derive(Debug)]
pub(crate) struct Link {
    queue: Arc<Queue>,
    /// Whether lost messages keep their sequence numbers, by being replaced with gap frames.
    has_gaps: bool,
    status: Arc<LinkStatus>,
}

impl Link {
    /// Creates a link, and the task that has to run for it.
    pub fn new(
        route: Route,
        reporter: Reporter,
        stopping: Stopping,
    ) -> (Self, BoxFuture<'static, ()>) {
        let queue = Arc::new(Queue::default());
        let mut link = Self::from_queue(&queue);
        link.has_gaps = route.sender_starts().is_some();
        let status = link.status();
        let table = Arc::clone(&route.link_context.versions.table);
        let pending = Vec::new();
        let worker = Worker {
            route,
            reporter,
            stopping,
            queue,
            status,
            pending,
            table,
            begin: 0,
            failing: None,
        };
        (link, Box::pin(worker.run()))
    }

    /// Creates a link without a task of its own; the caller writes `queue` to a connection.
    pub fn from_queue(queue: &Arc<Queue>) -> Self {
        Self { queue: Arc::clone(queue), has_gaps: false, status: Arc::new(LinkStatus::new()) }
    }

    /// Returns the status of the link's connection.
    pub fn status(&self) -> Arc<LinkStatus> {
        Arc::clone(&self.status)
    }

    /// Returns a gauge that reports how many messages are queued.
    pub fn length_gauge(&self) -> Gauge {
        let queue = Arc::downgrade(&self.queue);
        Box::new(move || queue.upgrade().map_or(0, |queue| queue.message_count()))
    }

    /// Queues a frame, if there is space now.
    ///
    /// # Errors
    /// If the queue is full, or the link has ended because the node stops.
    pub fn push(&self, frame: &[u8]) -> Result<(), Loss> {
        self.queue.push(frame)
    }

    /// Returns the free capacity of the link's queue.
    pub fn remaining_room(&self) -> Room {
        self.queue.remaining_room()
    }

    /// Queues frames for which there is [room](Self::remaining_room); `false` if the link has
    /// ended.
    pub fn append(&self, frames: &[u8], messages: usize) -> bool {
        self.queue.append(frames, messages)
    }

    /// Skips `count` sequence numbers, for example that of a lost message. Does nothing on a link
    /// without gap frames.
    pub fn skip_sequence_numbers(&self, count: u64) {
        if self.has_gaps {
            self.queue.skip_sequence_numbers(count);
        }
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
        self.queue.close();
    }
}

/// Connects along `route` and performs the handshake.
pub(crate) fn dial(
    route: &Route,
    purpose: Purpose,
) -> BoxFuture<'_, Result<(Connection, Negotiated), DialError>> {
    Box::pin(async move {
        let dialled = connect_and_initiate(route, purpose).await;
        if let Some(admission) = &route.admission {
            admission.record_handshake(route.hello.to, dialled.as_ref().map(drop)).await;
        }
        dialled
    })
}

async fn connect_and_initiate(
    route: &Route,
    purpose: Purpose,
) -> Result<(Connection, Negotiated), DialError> {
    let mut connection = open_connection(route).await?;
    let versions = &route.link_context.versions;
    let starts = route.sender_starts();
    let negotiated = handshake::initiate(&mut connection, route.hello, versions, purpose, starts);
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

/// The task of a link, which connects to the peer and writes the queued messages.
struct Worker {
    route: Route,
    reporter: Reporter,
    stopping: Stopping,
    queue: Arc<Queue>,
    status: Arc<LinkStatus>,
    /// Messages taken from the queue, in the form in which they are written.
    pending: Vec<u8>,
    /// The message table with which the pending messages are encoded.
    table: Arc<Table>,
    /// The start of the first message that no connection has written completely.
    begin: usize,
    /// Why the last connection attempt failed; `None` if it succeeded.
    failing: Option<&'static str>,
}

/// How a connection ended.
enum End {
    /// Everything is sent, and the link has ended.
    Done,
    Cut(io::Error),
}

impl Worker {
    /// Writes the link's messages until the link is closed or the node is excluded. After a stop or
    /// the peer's retirement, it continues for at most `FLUSH_TIME_MAX`.
    async fn run(mut self) {
        let mut stopping = self.stopping.clone();
        let directory = self.route.link_context.versions.directory.clone();
        let to = self.destination();
        let retirement = async move {
            match &directory {
                Some(directory) => directory.wait_until_retired(to).await,
                None => std::future::pending().await,
            }
        };
        let deadline = async move {
            tokio::select! {
                () = stopping.wait() => {}
                () = retirement => {}
            }
            sleep(FLUSH_TIME_MAX).await;
        };
        let admission = self.route.admission.clone();
        let exclusion = async move {
            match &admission {
                Some(admission) => admission.wait_until_excluded().await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = Latch::new(exclusion) => {}
            () = self.connect_and_write() => {}
            () = Latch::new(deadline) => {}
        }
        self.close_and_report_unsent();
    }

    /// Closes the link, and reports its unsent messages as lost.
    fn close_and_report_unsent(self) {
        self.queue.close();
        self.status.set(State::Failing);
        let pending =
            frame::count_complete_frames(self.pending.get(self.begin..).unwrap_or_default());
        let left = pending.messages + self.queue.message_count();
        let directory = self.route.link_context.versions.directory.as_ref();
        if directory.is_some_and(|directory| directory.is_retired(self.destination())) {
            for _ in 0..left {
                self.reporter.report_loss(self.destination(), &Loss::NoPlace);
            }
        } else {
            self.reporter.report_unsent_at_stop(self.destination(), left);
        }
    }

    fn destination(&self) -> Loc {
        self.route.hello.to
    }

    /// Waits for the node's admission, and then connects and writes messages, reconnecting after
    /// each cut, until the link ends.
    async fn connect_and_write(&mut self) {
        if let Some(admission) = &self.route.admission
            && !admission.wait_until_admitted(&mut self.stopping).await
        {
            return;
        }
        loop {
            if self.pending.is_empty() && !self.wait_until_needed().await {
                return;
            }
            let Some((mut connection, negotiated)) = self.connect_with_retry().await else {
                return;
            };
            self.status.set(State::Connected(Arc::clone(&negotiated.table)));
            let end = self.serve_connection(&mut connection, &negotiated).await;
            self.status.set(State::Idle);
            match end {
                End::Done => return,
                // When a run stops, nodes close each other's connections; this loses nothing.
                End::Cut(_) if self.stopping.is_set() && self.pending.is_empty() => {}
                End::Cut(error) => self.record_failure(&DialError::Cut(error)),
            }
        }
    }

    /// Waits until there is a reason to connect. Returns `false` if the link has ended.
    async fn wait_until_needed(&mut self) -> bool {
        if std::mem::take(&mut self.route.at_once) {
            return true;
        }
        let was_cut = self.failing.is_some();
        tokio::select! {
            biased;
            more = self.queue.wait_for_messages() => more,
            () = self.status.wait_until_wanted() => true,
            () = sleep(BACK_OFF.1), if was_cut && self.route.stays_connected => true,
        }
    }

    /// Records and reports a failed connection attempt or a cut connection.
    fn record_failure(&mut self, error: &DialError) {
        let last = self.failing.replace(error.cause());
        self.reporter.report_unreachable(
            self.destination(),
            &self.route.address.current(),
            error,
            last != self.failing,
        );
    }

    /// Connects to the peer, retrying with back-off. Gives up at the first failure after the node
    /// has stopped.
    async fn connect_with_retry(&mut self) -> Option<(Connection, Negotiated)> {
        let (mut pause, pause_max) = BACK_OFF;
        loop {
            let last = self.stopping.is_set();
            self.route.address.forget_changes();
            match dial(&self.route, Purpose::Messages).await {
                Ok(connection) => {
                    self.reporter.report_connected(
                        self.destination(),
                        &self.route.address.current(),
                        self.failing.is_some(),
                    );
                    self.failing = None;
                    return Some(connection);
                }
                Err(error) => self.record_failure(&error),
            }
            self.status.set(State::Failing);
            if last {
                return None;
            }
            tokio::select! {
                () = sleep(pause) => pause = pause_max.min(pause * 2),
                () = self.stopping.wait() => {}
                () = self.route.address.changed() => pause = BACK_OFF.0,
            }
        }
    }

    /// Writes queued messages to `connection` until the link ends or the connection is cut.
    async fn serve_connection(
        &mut self,
        connection: &mut Connection,
        negotiated: &Negotiated,
    ) -> End {
        loop {
            if self.pending.is_empty() {
                tokio::select! {
                    biased;
                    more = self.queue.wait_for_messages() => if !more {
                        return close_and_await_ack(connection).await;
                    },
                    end = next_byte(connection) => return End::Cut(unexpected_read_error(end)),
                }
                if self.route.local_dialer.is_none() {
                    // Writing to a socket takes longer than most events. So the node first handles
                    // what it can, and the resulting messages are written together.
                    yield_now().await;
                }
                self.take_queued_messages();
            }
            if let Err(why) = self
                .route
                .link_context
                .versions
                .check_peer_version(self.destination(), negotiated.version_info)
            {
                return End::Cut(io::Error::other(why));
            }
            self.translate_pending(&negotiated.table);
            if let Err(error) = self.write_pending(connection).await {
                return End::Cut(error);
            }
        }
    }

    /// Moves all queued messages to `pending`, so that they are written together.
    fn take_queued_messages(&mut self) {
        frame::reset_buffer(&mut self.pending);
        self.queue.take_all(&mut self.pending);
        if !Arc::ptr_eq(&self.table, &self.route.link_context.versions.table) {
            self.table = Arc::clone(&self.route.link_context.versions.table);
        }
        if self.route.local_dialer.is_none() {
            self.reporter.flush_trace();
        }
    }

    /// Re-encodes the pending messages for the peer's message `table`, if it differs.
    fn translate_pending(&mut self, table: &Arc<Table>) {
        let to = self.destination();
        let signer = self.route.link_context.signer.as_deref();
        let codecs = &self.route.link_context.versions.table.codecs;
        let Some(translator) = Translator::new(&self.table, table, codecs, to, signer) else {
            return;
        };
        let frames = self.pending.get(self.begin..).unwrap_or_default();
        let has_gaps = self.route.sender_starts().is_some();
        self.pending = translator
            .translate(frames, has_gaps, &mut |loss| self.reporter.report_loss(to, &loss));
        self.begin = 0;
        self.table = Arc::clone(table);
        self.queue.set_bytes_in_writing(self.pending.len());
    }

    /// Writes everything pending. After an error, messages that were not written completely remain
    /// pending.
    async fn write_pending(&mut self, connection: &mut Connection) -> io::Result<()> {
        // How many of the pending bytes the system has accepted.
        let mut taken = 0;
        while let Some(rest) =
            self.pending.get(self.begin + taken..).filter(|rest| !rest.is_empty())
        {
            let count = self.with_write_timeout(connection.write(rest)).await?;
            if count == 0 {
                return Err(io::ErrorKind::WriteZero.into());
            }
            taken += count;
            let written = self.pending.get(self.begin..self.begin + taken).unwrap_or_default();
            let Whole { bytes, messages, lost } = frame::count_complete_frames(written);
            taken -= bytes;
            self.begin += bytes;
            self.queue.record_written(bytes);
            // The next connection starts after these messages.
            self.route.hello.first.number += messages as u64 + lost;
            self.reporter.counters.count_sent(messages);
        }
        self.pending.clear();
        self.begin = 0;
        // With TLS, accepted bytes are not necessarily written yet.
        self.with_write_timeout(connection.flush()).await
    }

    /// Waits for the write `written`, and fails if the peer reads nothing for too long. There is no
    /// time limit for a node of this program, because it cannot fail alone.
    async fn with_write_timeout<T>(
        &self,
        written: impl Future<Output = io::Result<T>>,
    ) -> io::Result<T> {
        if self.route.local_dialer.is_some() {
            return written.await;
        }
        tokio::select! {
            biased;
            written = written => written,
            // In a block, so that only a write that has to wait reads the clock.
            () = async { sleep(PEER_TIMEOUT).await } => {
                let why = format!("the peer has read nothing for {} s", PEER_TIMEOUT.as_secs());
                Err(io::Error::new(io::ErrorKind::TimedOut, why))
            }
        }
    }
}

/// Ends the connection and waits until the peer confirms that it has accepted everything.
async fn close_and_await_ack(connection: &mut Connection) -> End {
    if let Err(error) = connection.shutdown().await {
        return End::Cut(error);
    }
    match next_byte(connection).await {
        Ok(Some(TAKEN)) => End::Done,
        end => End::Cut(unexpected_read_error(end)),
    }
}

/// Reads one byte from `connection`; returns `None` if the peer has closed it.
async fn next_byte(connection: &mut Connection) -> io::Result<Option<u8>> {
    let mut byte = [0];
    let count = connection.read(&mut byte).await?;
    Ok(byte.into_iter().take(count).next())
}

/// Returns the error for a read that completed on a link, which expects the peer neither to close
/// the connection nor to send data.
fn unexpected_read_error(end: io::Result<Option<u8>>) -> io::Error {
    use io::{Error, ErrorKind};
    match end {
        Ok(None) => Error::new(ErrorKind::UnexpectedEof, GONE),
        Ok(Some(_)) => Error::new(
            ErrorKind::InvalidData,
            "the peer sent data on a connection on which it may only receive",
        ),
        Err(error) => error,
    }
}
