//! Transfers between members, on [bulk connections](evc_net::bulk). Each end is a thread.
//!
//! A connection has requests and their answers, each a [record](crate::segment) with the key 0 and
//! MessagePack in it. After the answer to a fetch come the records of the files, unchanged.

pub(crate) mod fetch;
pub(crate) mod serve;

use std::io::{self, BufReader, Read, Write};
use std::time::Duration;

use evc_net::bulk::Stream;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};
use tokio::time::timeout;

use crate::files::damaged;
use crate::segment::{read_record, write_record};
use crate::snapshot::Cursor;

/// How long a transfer waits for its peer.
const SILENCE_MAX: Duration = Duration::from_secs(10);

/// A request of the side that has connected.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Request {
    /// The peer shall belong to this cluster. It answers with its name.
    Enlist { cluster: u64 },
    /// The peer shall send what follows a position. It answers with a [`Plan`]. `resume` is the end
    /// of an incomplete snapshot.
    Fetch { after: u64, resume: Option<Cursor> },
}

/// The data that follow the answer to a fetch.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Plan {
    /// The batches up to this position.
    Batches { last: u64 },
    /// The pieces of a snapshot from this place on.
    Snapshot(Cursor),
}

/// The signal that a member stops: its sender is dropped then.
pub(crate) type Alive = watch::Receiver<()>;

/// A bulk connection for a thread that blocks.
pub(crate) struct Pipe(BufReader<Blocking>);

struct Blocking {
    stream: Box<dyn Stream>,
    runtime: Handle,
    alive: Alive,
}

/// Waits for an operation on a connection, unless the peer is silent or the member stops.
fn wait<T>(
    runtime: &Handle,
    alive: &mut Alive,
    operation: impl Future<Output = io::Result<T>>,
) -> io::Result<T> {
    runtime.block_on(async {
        tokio::select! {
            biased;
            _ = alive.changed() => Err(io::Error::other("the member is stopping")),
            done = timeout(SILENCE_MAX, operation) => done?,
        }
    })
}

impl Read for Blocking {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        wait(&self.runtime, &mut self.alive, self.stream.read(buffer))
    }
}

impl Read for Pipe {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer)
    }
}

impl Write for Pipe {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Blocking { stream, runtime, alive } = self.0.get_mut();
        wait(runtime, alive, stream.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        let Blocking { stream, runtime, alive } = self.0.get_mut();
        wait(runtime, alive, stream.flush())
    }
}

impl Pipe {
    /// Runs a function with a connection on a new thread, and waits for its result.
    pub async fn run<T: Send + 'static>(
        stream: Box<dyn Stream>,
        alive: Alive,
        work: impl FnOnce(&mut Self) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let blocking = Blocking { stream, runtime: Handle::current(), alive };
        let mut pipe = Self(BufReader::with_capacity(1 << 16, blocking));
        let (sender, result) = oneshot::channel();
        let thread = std::thread::Builder::new().name("transfer".to_owned());
        // The caller may have given up.
        thread.spawn(move || drop(sender.send(work(&mut pipe))))?;
        result.await.map_err(|_| io::Error::other("the thread of the transfer has panicked"))?
    }

    pub fn send(&mut self, message: &impl Serialize) -> io::Result<()> {
        let mut record = Vec::new();
        write_record(&mut record, 0, &rmp_serde::to_vec_named(message).map_err(io::Error::other)?)?;
        self.write_all(&record)?;
        self.flush()
    }

    pub fn receive<T: DeserializeOwned>(&mut self) -> io::Result<T> {
        let mut content = Vec::new();
        read_record(self, 0, &mut content)?;
        rmp_serde::from_slice(&content).map_err(|error| damaged(error.to_string()))
    }
}
