//! The task of a lossy link, which forgets a message as soon as it is written.
//!
//! A message is lost if the queue is full (it holds [a limited number](super::QUEUE_MAX) of
//! messages, and [fewer long ones](super::QUEUE_BYTES_MAX)), if the node stops, if the connection
//! was cut after the system had taken the whole message, or if the peer has rejected an earlier
//! message of the connection.
//!
//! The loss in a cut connection cannot be detected without acknowledgements; the cut itself is
//! counted and reported. A message that was written only partly has certainly not arrived, because
//! only complete frames are accepted, so it is sent again on the next connection. To detect a cut
//! early, an idle link watches for the peer to close the connection.

use std::io;
use std::sync::Arc;

use evc_runtime::upgrade::Table;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::yield_now;

use super::connector::{Connector, End};
use super::status::State;
use crate::connection::{Connection, GONE};
use crate::frame::{self, Whole};
use crate::handshake::{Negotiated, TAKEN};
use crate::queue::Queue;
use crate::report::observe::DialError;

/// Writes the messages in `queue` until the link is closed or the node is excluded. After a stop or
/// the peer's retirement, it continues for at most `FLUSH_TIME_MAX`.
pub(super) async fn run(connector: Connector, queue: Arc<Queue>) {
    let exclusion = connector.exclusion();
    let deadline = connector.deadline();
    let table = Arc::clone(&connector.route.link_context.versions.table);
    let mut writer = Writer { connector, queue, pending: Vec::new(), table, begin: 0 };
    tokio::select! {
        biased;
        () = exclusion => {}
        () = writer.connect_and_write() => {}
        () = deadline => {}
    }
    writer.queue.close();
    writer.connector.status.set(State::Failing);
    let pending = frame::count_complete_frames(writer.unwritten()).messages;
    writer.connector.report_unsent(pending + writer.queue.message_count());
}

/// Connects to the peer, and writes the queued messages.
struct Writer {
    connector: Connector,
    queue: Arc<Queue>,
    /// Messages taken from the queue, in the form in which they are written.
    pending: Vec<u8>,
    /// The message table with which the pending messages are encoded.
    table: Arc<Table>,
    /// The start of the first message that no connection has written completely.
    begin: usize,
}

impl Writer {
    /// Returns the pending messages that no connection has written completely.
    fn unwritten(&self) -> &[u8] {
        self.pending.get(self.begin..).unwrap_or_default()
    }

    /// Waits for the node's admission, and then connects and writes messages, reconnecting after
    /// each cut, until the link ends.
    async fn connect_and_write(&mut self) {
        if !self.connector.wait_until_admitted().await {
            return;
        }
        loop {
            if self.pending.is_empty()
                && !self.connector.wait_until_needed(self.queue.wait_for_messages()).await
            {
                return;
            }
            let connected = self.connector.connect_with_retry(|_| {}).await;
            let Some((mut connection, negotiated)) = connected else { return };
            let end = self.serve_connection(&mut connection, &negotiated).await;
            self.connector.status.set(State::Idle);
            match end {
                End::Done => return,
                // When a run stops, nodes close each other's connections; this loses nothing.
                End::Cut(_) if self.connector.stopping.is_set() && self.pending.is_empty() => {}
                End::Cut(error) => self.connector.record_failure(&DialError::Cut(error)),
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
                if self.connector.route.local_dialer.is_none() {
                    // Writing to a socket takes longer than most events. So the node first handles
                    // what it can, and the resulting messages are written together.
                    yield_now().await;
                }
                self.take_queued_messages();
            }
            if let Err(error) = self.connector.check_version(negotiated) {
                return End::Cut(error);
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
        if !Arc::ptr_eq(&self.table, &self.connector.route.link_context.versions.table) {
            self.table = Arc::clone(&self.connector.route.link_context.versions.table);
        }
        if self.connector.route.local_dialer.is_none() {
            self.connector.reporter.flush_trace();
        }
    }

    /// Re-encodes the pending messages for the peer's message `table`, if it differs.
    fn translate_pending(&mut self, table: &Arc<Table>) {
        let Some(translated) = self.connector.translate(self.unwritten(), &self.table, table)
        else {
            return;
        };
        self.pending = translated;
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
            let count = self.connector.with_write_timeout(connection.write(rest)).await?;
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
            self.connector.route.hello.first.number += messages as u64 + lost;
            self.connector.reporter.counters.count_sent(messages);
        }
        self.pending.clear();
        self.begin = 0;
        // With TLS, accepted bytes are not necessarily written yet.
        self.connector.with_write_timeout(connection.flush()).await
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
