//! The client of a transfer: a member catches up from the archive of another member.

use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use evc_net::bulk::Dialer;
use evc_net::{Directory, host};
use evc_runtime::Loc;
use evc_store::Cause;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, sleep, timeout};
use tracing::{info, warn};

use super::{Connection, FetchResponse, Request, SILENCE_MAX, Shutdown, Whereabouts};
use crate::applier::{Job, Jobs};
use crate::batch::Batch;
use crate::catalog::{Catalog, incoming_path};
use crate::chain::Checkpoint;
use crate::files::{self, SYNC_BYTES, damaged, is_damage};
use crate::segment::read_record;
use crate::snapshot::{self, Cursor, Header};

/// The pause before a peer that has failed is asked again.
const RETRY_AFTER: Duration = Duration::from_millis(250);

/// An archive that takes fetched data. All methods may block.
pub(crate) trait Sink: Clone + Send + 'static {
    /// Waits until all data so far are on disk, and returns the catalog.
    fn sync(&self) -> io::Result<Catalog>;

    /// Appends batches with their positions.
    fn append(&self, batches: Vec<(u64, Batch)>) -> io::Result<()>;

    /// Installs the incoming snapshot, which is complete.
    fn install(&self, header: Header) -> io::Result<()>;
}

impl Sink for Jobs {
    fn sync(&self) -> io::Result<Catalog> {
        Self::sync(self)
    }

    fn append(&self, batches: Vec<(u64, Batch)>) -> io::Result<()> {
        self.send(Job::Fetched(batches));
        Ok(())
    }

    fn install(&self, header: Header) -> io::Result<()> {
        self.send(Job::Install(header));
        Ok(())
    }
}

/// The means of a member to reach the transfer servers of its peers.
#[derive(Clone)]
pub(crate) struct Peers {
    pub directory: Directory,
    dialer: Dialer,
    pub shutdown: Shutdown,
    /// The lock of the thread that receives data. A cancelled one may still write for a moment.
    receiver: Arc<Mutex<()>>,
    /// The last peer that has answered a fetch. It is asked first, because only its snapshot can be
    /// resumed, and a wait for a silent one at each fetch would keep the member behind.
    pub source: watch::Sender<Option<Loc>>,
}

impl Peers {
    pub fn new(directory: Directory, dialer: Dialer, shutdown: Shutdown) -> Self {
        Self {
            directory,
            dialer,
            shutdown,
            receiver: Arc::default(),
            source: watch::Sender::default(),
        }
    }

    /// The client for a peer, if its address is known.
    pub fn client(&self, peer: Loc) -> Option<Client> {
        Some(self.client_at(peer, self.directory.address(peer)?))
    }

    pub fn client_at(&self, peer: Loc, address: String) -> Client {
        Client { peers: self.clone(), peer, address, patience: SILENCE_MAX }
    }
}

/// A client for the transfer server of a peer.
#[derive(Clone)]
pub(crate) struct Client {
    peers: Peers,
    peer: Loc,
    address: String,
    /// How long the peer may be silent.
    patience: Duration,
}

impl Client {
    async fn with_connection<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Connection) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let opened = timeout(self.patience, self.peers.dialer.open(self.peer, &self.address));
        let stream = opened.await?.map_err(io::Error::other)?;
        Connection::run(stream, self.peers.shutdown.clone(), self.patience, work).await
    }

    /// Gives the peer a cluster ID, and returns the peer's full name.
    pub async fn assign_cluster(&self, cluster: u64) -> io::Result<String> {
        self.with_connection(move |connection| {
            connection.send(&Request::AssignCluster { cluster }).and_then(|()| connection.receive())
        })
        .await
    }

    /// The newest version of commands that the peer knows.
    pub async fn command_version(&self) -> io::Result<u32> {
        self.with_connection(|connection| {
            connection.send(&Request::CommandVersion).and_then(|()| connection.receive())
        })
        .await
    }

    /// The checkpoint of the peer's chain at a position, or at its end if that comes first.
    pub async fn checkpoint(
        &self,
        position: u64,
        sender: Option<Whereabouts>,
    ) -> io::Result<Option<Checkpoint>> {
        self.with_connection(move |connection| {
            connection
                .send(&Request::Checkpoint { position, sender })
                .and_then(|()| connection.receive())
        })
        .await
    }

    /// Extends the archive of the member `at` up to the position `wanted`, or as far as the peer's
    /// archive reaches. Returns the position that is on disk. If a connection breaks, the next one
    /// resumes the transfer.
    async fn fetch(&self, at: Loc, sink: &impl Sink, wanted: u64) -> io::Result<u64> {
        let mut before = None;
        let mut outcome = Ok(());
        // The time until which errors do not count, because the peer has delivered data.
        let mut grace = None;
        loop {
            let receiver = Arc::clone(&self.peers.receiver).lock_owned().await;
            let archive = sink.clone();
            let read_progress = move || {
                let catalog = archive.sync()?;
                let resume = (catalog.position < wanted).then(|| resume_point(&catalog.folder));
                io::Result::Ok((catalog, resume.transpose()?.flatten()))
            };
            let (Catalog { folder, position, .. }, resume) =
                host::blocking(read_progress).await.expect("it does not panic")?;
            match (before.replace((position, resume)), outcome) {
                _ if position >= wanted => return Ok(position),
                (None, _) => {}
                (Some(before), _) if before != (position, resume) => {
                    // Another peer has another snapshot, so these chunks would be lost.
                    let has_chunks = resume.is_some_and(|it| it != Cursor::first(it.header));
                    let patience = if has_chunks { SILENCE_MAX } else { self.patience };
                    grace = Some(Instant::now() + patience);
                }
                (_, Err(_)) if Some(Instant::now()) < grace => sleep(RETRY_AFTER).await,
                (_, outcome) => return outcome.map(|()| position),
            }
            let source = self.peers.source.clone();
            let sink = sink.clone();
            let peer = self.peer;
            let fetch = move |connection: &mut Connection| {
                let _receiver = receiver;
                connection.send(&Request::Fetch { after: position, resume })?;
                let response = connection.receive()?;
                source.send_replace(Some(peer));
                match response {
                    FetchResponse::Batches { last } => {
                        receive_batches(connection, &sink, position, last)
                    }
                    FetchResponse::Snapshot(cursor) => {
                        let offset = cursor.offset;
                        if resume == Some(cursor) {
                            info!("{at}: resumes the snapshot of {peer} at byte {offset}")
                        } else {
                            info!("{at}: fetches the snapshot of {peer}")
                        }
                        receive_snapshot(connection, &incoming_path(&folder), cursor, resume)?;
                        sink.install(cursor.header)
                    }
                    FetchResponse::Refused(reason) => {
                        Err(io::Error::other(format!("{peer} answers: {reason}")))
                    }
                }
            };
            outcome = self.with_connection(fetch).await;
        }
    }
}

/// Extends the archive of the member `at` up to the position `wanted`, from the first source that
/// can. Returns that source and the position on disk, or `None` after a pause if all fail.
///
/// A source that hangs must not delay the others, so each one may at first be silent only for
/// `patience`. If that was too short for a slow one, the next round waits twice as long.
pub(crate) async fn catch_up(
    at: Loc,
    sources: &[Client],
    sink: &impl Sink,
    wanted: u64,
    mut patience: Duration,
) -> Option<(Loc, u64)> {
    let mut sources = sources.to_vec();
    loop {
        let mut has_timed_out = false;
        sources.sort_by_key(|it| *it.peers.source.borrow() != Some(it.peer));
        for source in &sources {
            let source = Client { patience, ..source.clone() };
            match source.fetch(at, sink, wanted).await {
                Ok(reached) if reached >= wanted => return Some((source.peer, reached)),
                Ok(_) => info!("{at}: {} lacks some of the commands that it needs", source.peer),
                Err(error) => {
                    has_timed_out |= error.kind() == io::ErrorKind::TimedOut;
                    warn!("{at}: cannot fetch from {}: {error}", source.peer);
                }
            }
        }
        patience *= 2;
        if !has_timed_out || patience > SILENCE_MAX {
            sleep(RETRY_AFTER).await;
            return None;
        }
    }
}

/// The cursor after the last valid chunk of a partly fetched snapshot, if the folder has one.
fn resume_point(folder: &Path) -> io::Result<Option<Cursor>> {
    let mut reader = match snapshot::Reader::open(&incoming_path(folder)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound || is_damage(&error) => {
            return Ok(None);
        }
        reader => reader?,
    };
    match reader.check() {
        // A new file avoids the bad sector.
        Err(error) if Cause::of(&error) == Cause::Unreadable => Ok(None),
        Err(error) if is_damage(&error) => Ok(Some(reader.cursor)),
        // The file is complete, but not installed. Resume at its last chunk, which is empty and has
        // 8 bytes.
        checked => {
            checked.map(|()| Some(Cursor { offset: reader.cursor.offset - 8, ..reader.cursor }))
        }
    }
}

fn receive_batches(
    connection: &mut Connection,
    sink: &impl Sink,
    after: u64,
    last: u64,
) -> io::Result<()> {
    let mut content = Vec::new();
    let mut next = after + 1;
    while next <= last {
        let mut batches = Vec::new();
        let mut bytes = 0;
        let mut receive = || {
            while next <= last && bytes < SYNC_BYTES {
                bytes += read_record(connection, next, &mut content)?;
                batches.push((next, Batch::read(&content)?));
                next += 1;
            }
            io::Result::Ok(())
        };
        let received = receive();
        // Keep these batches even if the connection broke, so that the next transfer resumes after
        // them.
        sink.append(batches)?;
        received?;
        // Waiting for the applier bounds the memory of queued batches.
        sink.sync()?;
    }
    Ok(())
}

/// Receives the chunks from `cursor` on into a file, whose valid chunks end at `resume`.
fn receive_snapshot(
    connection: &mut Connection,
    path: &Path,
    mut cursor: Cursor,
    resume: Option<Cursor>,
) -> io::Result<()> {
    let mut file = if resume == Some(cursor) {
        files::resume(path, cursor.offset)?
    } else if cursor == Cursor::first(cursor.header) {
        let mut file = files::create_temporary(path)?;
        file.write_all(&cursor.header.bytes())?;
        file
    } else {
        return Err(damaged("the peer begins in the middle of a snapshot"));
    };
    let mut chunk = Vec::new();
    loop {
        { cursor }.read(connection, &mut chunk)?;
        cursor.store(&mut file, &chunk)?;
        if chunk.is_empty() {
            let checkpoint = cursor.read_trailer(connection)?;
            cursor.write_trailer(&mut file, checkpoint)?;
            return file.sync();
        }
    }
}
