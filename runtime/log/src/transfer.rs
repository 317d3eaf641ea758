//! Transfers between members, on [bulk connections](evc_net::bulk). Each end is a thread.
//!
//! A connection carries a request and its response. Each is a [record](crate::storage::segment)
//! with the key 0 that contains MessagePack. The response to a fetch is followed by the records of
//! the archive's files, unchanged.
//!
//! The encoding contains the names of fields and variants, so these must not change.

pub(crate) mod fetch;
pub(crate) mod locator;
pub(crate) mod serve;
#[cfg(test)]
mod tests;

use std::io::{self, BufReader, Read, Write};
use std::time::Duration;

use evc_net::bulk::Stream;
use evc_net::host;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::base::files::corruption_error;
use crate::storage::segment::{read_record, write_record};
use crate::storage::snapshot::Cursor;

/// The maximum time that a transfer waits for a silent peer.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// A request from the client of a transfer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    /// Gives a joining server its cluster ID. The response is the server's full name.
    #[serde(rename = "Enlist")]
    AssignCluster { cluster: u64 },
    /// Requests the data after position `after`. The response is a [`FetchResponse`]. `resume` is
    /// the end of a partly fetched snapshot.
    Fetch { after: u64, resume: Option<Cursor> },
    /// Requests the checkpoint of the hash chain at `position`, or at the chain's end if that comes
    /// first. The response is `None` if the position is too old.
    Checkpoint { position: u64, sender: Option<Whereabouts> },
    /// Requests the newest command version that the server supports.
    CommandVersion,
}

/// A member's address in the membership as of the index `commit`. A peer that has missed a change
/// of this address needs it: the peer's answers would go to the old address, so it might never
/// receive the new membership.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Whereabouts {
    pub address: String,
    pub commit: u64,
}

/// The response to a fetch. It announces the data that follow.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum FetchResponse {
    /// The batches up to position `last` follow.
    Batches { last: u64 },
    /// The chunks of a snapshot follow, starting at this cursor.
    Snapshot(Cursor),
    /// The server sends no data, and gives the reason.
    Refused(String),
}

/// A handle for stopping a member's transfer threads and waiting for them.
#[derive(Clone)]
pub(crate) struct Shutdown {
    /// The signal, whose sender is dropped when the member stops.
    signal: watch::Receiver<()>,
    /// A channel with one receiver for each running thread.
    threads: watch::Sender<()>,
}

impl Shutdown {
    pub fn new(signal: watch::Receiver<()>) -> Self {
        Self { signal, threads: watch::Sender::new(()) }
    }

    /// Waits until all transfer threads have ended, so that none writes to the folder when the next
    /// start opens it.
    pub async fn join(&self) {
        self.threads.closed().await;
    }
}

/// A bulk connection with blocking reads and writes.
pub(crate) struct Connection(BufReader<Blocking>);

struct Blocking {
    stream: Box<dyn Stream>,
    timer: Timer,
}

/// The timeout and the signals that end a thread's wait for its peer.
struct Timer {
    runtime: Handle,
    /// How long the peer may be silent.
    patience: Duration,
    shutdown: Shutdown,
    /// A signal that fires when the future for the thread's result is dropped.
    cancellation: watch::Receiver<()>,
}

impl Timer {
    /// Blocks until the I/O `operation` completes. Fails on a timeout, on cancellation, or when the
    /// member stops.
    fn block_on_operation<T>(
        &mut self,
        operation: impl Future<Output = io::Result<T>>,
    ) -> io::Result<T> {
        let _timers = self.runtime.enter();
        host::block_on(async {
            tokio::select! {
                biased;
                _ = self.shutdown.signal.changed() => Err(io::Error::other("the member is stopping")),
                _ = self.cancellation.changed() => Err(io::Error::other("it is cancelled")),
                done = timeout(self.patience, operation) => done?,
            }
        })
    }
}

impl Read for Blocking {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.timer.block_on_operation(self.stream.read(buffer))
    }
}

impl Read for Connection {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer)
    }
}

impl Write for Connection {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Blocking { stream, timer } = self.0.get_mut();
        timer.block_on_operation(stream.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        let Blocking { stream, timer } = self.0.get_mut();
        timer.block_on_operation(stream.flush())
    }
}

impl Connection {
    /// Runs `work` on a new thread with a blocking connection over `stream`, and waits for its
    /// result. The connection fails if the peer is silent for longer than `patience`, or if this
    /// future is dropped.
    pub async fn run_on_thread<T: Send + 'static>(
        stream: Box<dyn Stream>,
        shutdown: Shutdown,
        patience: Duration,
        work: impl FnOnce(&mut Self) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let running = shutdown.threads.subscribe();
        let (_interest, cancellation) = watch::channel(());
        let timer = Timer { runtime: Handle::current(), patience, shutdown, cancellation };
        let blocking = Blocking { stream, timer };
        let mut connection = Self(BufReader::with_capacity(1 << 16, blocking));
        let result = host::spawn("transfer", move || {
            let _running = running;
            work(&mut connection)
        })?;
        result.await.map_err(|_| io::Error::other("the thread of the transfer has panicked"))?
    }

    /// Sends `message` as one record of MessagePack, and flushes the connection.
    pub fn send(&mut self, message: &impl Serialize) -> io::Result<()> {
        let mut record = Vec::new();
        write_record(&mut record, 0, &rmp_serde::to_vec_named(message).map_err(io::Error::other)?)?;
        self.write_all(&record)?;
        self.flush()
    }

    /// Reads one record, and decodes it from MessagePack.
    pub fn receive<T: DeserializeOwned>(&mut self) -> io::Result<T> {
        let mut content = Vec::new();
        read_record(self, 0, &mut content)?;
        rmp_serde::from_slice(&content).map_err(|error| corruption_error(error.to_string()))
    }
}
