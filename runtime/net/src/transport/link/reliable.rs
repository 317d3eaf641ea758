//! The task of a reliable link, which repeats what the peer has not acknowledged.
//!
//! Each connection begins with the oldest frame of the window, and the peer skips the numbers that
//! it has received before. Two kinds of peers cannot do that. One that has restarted without its
//! state no longer knows these numbers, so the link drops what its earlier life may have handled.
//! One that sends no acknowledgements gets each message once, as on a lossy link.

use std::io;
use std::sync::Arc;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader, split};
use tokio::task::yield_now;
use tokio::time::sleep;
use tracing::warn;

use super::backlog::{self, Backpressure};
use super::connector::{Connector, End};
use super::status::State;
use super::window::Window;
use super::{BACK_OFF, Route};
use crate::connection::{Connection, GONE};
use crate::frame;
use crate::handshake::Negotiated;
use crate::latch::Latch;
use crate::queue::Loss;
use crate::report::observe::DialError;

/// Writes the messages in `window` until the link is closed or the node is excluded. After a stop
/// or the peer's retirement, it continues for at most `FLUSH_TIME_MAX`.
pub(super) async fn run(connector: Connector, window: Arc<Window>, backpressure: Backpressure) {
    let exclusion = connector.exclusion();
    let deadline = connector.deadline();
    let limit = Latch::new(backlog::limit(
        Arc::clone(&window),
        Arc::clone(&connector.status),
        backpressure,
        connector.reporter.clone(),
        connector.destination(),
    ));
    let mut writer = Writer { connector, window, peer_run: None, is_lossy: false };
    tokio::select! {
        biased;
        () = exclusion => {}
        () = writer.connect_and_write() => {}
        () = deadline => {}
        () = limit => {}
    }
    let Writer { connector, window, .. } = writer;
    connector.status.set(State::Failing);
    window.wait_until_closed().await;
    // A node with a data folder sends the rest after its next start.
    if !(connector.route.is_counted_on_disk() && connector.stopping.is_set()) {
        connector.report_unsent(window.unwritten_count());
    }
}

/// Connects to the peer, and writes the frames of the window.
struct Writer {
    connector: Connector,
    window: Arc<Window>,
    /// The last run of the peer that has promised acknowledgements.
    peer_run: Option<u64>,
    /// Whether the peer of the last connection sent no acknowledgements.
    is_lossy: bool,
}

impl Writer {
    /// Waits for the node's admission, and then connects and writes messages, reconnecting after
    /// each cut, until the link ends.
    async fn connect_and_write(&mut self) {
        if !self.connector.wait_until_admitted().await {
            return;
        }
        while self.connector.wait_until_needed(self.window.wait_for_frames()).await {
            let prepare = |route: &mut Route| {
                let frames = self.window.rewind();
                route.hello.first.number = frames.first;
                route.repeated = frames.next - frames.first;
                route.terms.dropped_before = self.window.dropped_before();
            };
            let connected = self.connector.connect_with_retry(prepare).await;
            let Some((connection, negotiated)) = connected else { return };
            self.adapt_to_peer(negotiated.acknowledging_run);
            if self.window.oldest_number() != self.connector.route.hello.first.number {
                // The hello has announced frames that are dropped now.
                self.connector.route.at_once = true;
                continue;
            }
            let end = self.serve_connection(connection, &negotiated).await;
            self.connector.status.set(State::Idle);
            match end {
                End::Done => return,
                // When a run stops, nodes close each other's connections.
                End::Cut(_) if self.connector.stopping.is_set() => {}
                End::Cut(error) => {
                    self.connector.record_failure(&DialError::Cut(error));
                    self.window.rewind();
                    // A peer that rejects a repeated message must not keep both nodes busy.
                    sleep(BACK_OFF.0).await;
                }
            }
        }
    }

    /// Reacts to the answer of a new connection: the peer's `run`, if it acknowledges messages.
    fn adapt_to_peer(&mut self, run: Option<u64>) {
        let Connector { reporter, route, .. } = &self.connector;
        let to = route.hello.to;
        let was_lossy = std::mem::replace(&mut self.is_lossy, run.is_none());
        if self.is_lossy && !was_lossy {
            warn!(
                "{}: the link to {to} can lose messages, because that node acknowledges none: it \
                 runs evc 0.1.3, or its configuration allows losses",
                reporter.at
            );
        }
        let Some(run) = run else { return };
        if self.peer_run.replace(run).is_some_and(|earlier| earlier != run) {
            for _ in 0..self.window.drop_written() {
                reporter.report_loss(to, &Loss::Restarted);
            }
        }
    }

    /// Writes frames to `connection` and reads acknowledgements, until the link ends or the
    /// connection is cut.
    async fn serve_connection(&self, connection: Connection, negotiated: &Negotiated) -> End {
        let (reader, writer) = split(connection);
        let mut cut = std::pin::pin!(self.read_acknowledgements(reader));
        tokio::select! {
            biased;
            written = self.write_frames(writer, negotiated) => if let Err(error) = written {
                return End::Cut(error);
            },
            error = &mut cut => return End::Cut(error),
        }
        // The peer closes the connection when it has read everything.
        cut.await;
        End::Done
    }

    /// Writes the frames of the window until the link ends, and then ends this half of the
    /// connection.
    async fn write_frames(
        &self,
        mut writer: impl AsyncWrite + Unpin,
        negotiated: &Negotiated,
    ) -> io::Result<()> {
        let Connector { route, reporter, .. } = &self.connector;
        let mut frames = Vec::new();
        while self.window.wait_for_frames().await {
            if route.local_dialer.is_none() {
                // Writing to a socket takes longer than most events. So the node first handles what
                // it can, and the resulting messages are written together.
                yield_now().await;
            }
            self.connector.check_version(negotiated)?;
            let chunk = self.window.take_chunk(&mut frames);
            if self.window.dropped_before() != route.terms.dropped_before {
                // Only a hello can tell the peer that it has missed messages.
                return Err(io::Error::other("the link has dropped messages"));
            }
            if route.local_dialer.is_none() {
                reporter.flush_trace();
            }
            let table = &route.link_context.versions.table;
            let translated = self.connector.translate(&frames, table, &negotiated.table);
            let frames = translated.as_ref().unwrap_or(&frames);
            reporter.counters.count_sent(frame::count_complete_frames(frames).messages);
            if self.is_lossy {
                self.window.acknowledge(chunk.next);
            }
            self.write_all(&mut writer, frames).await?;
        }
        writer.shutdown().await
    }

    /// Writes `bytes`, and fails if the peer reads nothing for too long.
    async fn write_all(
        &self,
        writer: &mut (impl AsyncWrite + Unpin),
        mut bytes: &[u8],
    ) -> io::Result<()> {
        while !bytes.is_empty() {
            if self.connector.with_write_timeout(writer.write_buf(&mut bytes)).await? == 0 {
                return Err(io::ErrorKind::WriteZero.into());
            }
        }
        // With TLS, accepted bytes are not necessarily written yet.
        self.connector.with_write_timeout(writer.flush()).await
    }

    /// Applies the peer's acknowledgements to the window, and returns why the connection has ended.
    async fn read_acknowledgements(&self, reader: impl AsyncRead + Unpin) -> io::Error {
        let mut reader = BufReader::with_capacity(size_of::<[u64; 16]>(), reader);
        loop {
            match reader.read_u64().await {
                Ok(number) => self.window.acknowledge(number),
                Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                    return io::Error::new(error.kind(), GONE);
                }
                Err(error) => return error,
            }
        }
    }
}
