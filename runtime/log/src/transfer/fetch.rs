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
use crate::base::files::{self, SYNC_BYTES, corruption_error, is_damage};
use crate::batch::Batch;
use crate::storage::catalog::{Catalog, incoming_path};
use crate::storage::chain::Checkpoint;
use crate::storage::headroom::Headroom;
use crate::storage::segment::read_record;
use crate::storage::snapshot::{self, Cursor, Header};

/// The pause before a peer that has failed is tried again.
const RETRY_AFTER: Duration = Duration::from_millis(250);

/// An archive that receives fetched data. All methods may block.
pub(crate) trait Sink: Clone + Send + 'static {
    /// Waits until all data received so far are on disk, and returns the catalog.
    fn sync_archive(&self) -> io::Result<Catalog>;

    /// Appends batches with their positions.
    fn append(&self, batches: Vec<(u64, Batch)>) -> io::Result<()>;

    /// Installs the incoming snapshot, which is complete.
    fn install(&self, header: Header) -> io::Result<()>;
}

impl Sink for Jobs {
    fn sync_archive(&self) -> io::Result<Catalog> {
        Self::sync_archive(self)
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

/// What a member needs to connect to the transfer servers of its peers.
#[derive(Clone)]
pub(crate) struct Peers {
    pub directory: Directory,
    dialer: Dialer,
    pub shutdown: Shutdown,
    /// The lock held by the thread that receives data, because a cancelled thread may still write
    /// for a moment.
    receiver: Arc<Mutex<()>>,
    /// The last peer that has answered a fetch. It is tried first, because only its snapshot can be
    /// resumed, and because waiting for a silent peer at each fetch would keep the member behind.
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

    /// Returns a client for `peer`, or `None` if its address is unknown.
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
    /// Connects to the peer, and runs `work` with the connection on a new thread.
    async fn with_connection<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Connection) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let opened = timeout(self.patience, self.peers.dialer.open(self.peer, &self.address));
        let stream = opened.await?.map_err(io::Error::other)?;
        Connection::run_on_thread(stream, self.peers.shutdown.clone(), self.patience, work).await
    }

    /// Gives the peer a cluster ID, and returns the peer's full name.
    pub async fn assign_cluster(&self, cluster: u64) -> io::Result<String> {
        self.with_connection(move |connection| {
            connection.send(&Request::AssignCluster { cluster }).and_then(|()| connection.receive())
        })
        .await
    }

    /// Queries the newest command version that the peer supports.
    pub async fn request_command_version(&self) -> io::Result<u32> {
        self.with_connection(|connection| {
            connection.send(&Request::CommandVersion).and_then(|()| connection.receive())
        })
        .await
    }

    /// Returns whether the peer runs at this address.
    pub async fn is_reachable(&self) -> bool {
        self.request_command_version().await.is_ok()
    }

    /// Queries the checkpoint of the peer's chain at `position`, or at the chain's end if that
    /// comes first. Returns `None` if the position is too old for the peer.
    pub async fn request_checkpoint(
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
    async fn fetch_up_to(&self, at: Loc, sink: &impl Sink, wanted: u64) -> io::Result<u64> {
        let mut before = None;
        let mut outcome = Ok(());
        // Errors before this time are retried, because the peer has recently delivered data.
        let mut grace = None;
        loop {
            let receiver = Arc::clone(&self.peers.receiver).lock_owned().await;
            let archive = sink.clone();
            let read_progress = move || {
                let catalog = archive.sync_archive()?;
                let resume = (catalog.position < wanted).then(|| resume_point(&catalog.folder));
                io::Result::Ok((catalog, resume.transpose()?.flatten()))
            };
            let (Catalog { folder, position, .. }, resume) =
                host::blocking(read_progress).await.expect("it does not panic")?;
            match (before.replace((position, resume)), outcome) {
                _ if position >= wanted => return Ok(position),
                (None, _) => {}
                (Some(before), _) if before != (position, resume) => {
                    // Another peer would send a different snapshot and these chunks would be lost,
                    // so wait longer for this peer.
                    let has_chunks =
                        resume.is_some_and(|it| it != Cursor::at_first_chunk(it.header));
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

/// Extends the archive of the member `at` up to the position `wanted`, from the first of `sources`
/// that can supply the data. Returns that source and the position on disk, or `None` after a pause
/// if all fail.
///
/// A source that hangs must not delay the others, so each source may at first be silent only for
/// `patience`. If that was too short for a slow source, the next round waits twice as long.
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
            match source.fetch_up_to(at, sink, wanted).await {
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

/// Returns the cursor after the last valid chunk of a partly fetched snapshot in `folder`, or
/// `None` if there is nothing to resume.
fn resume_point(folder: &Path) -> io::Result<Option<Cursor>> {
    let mut reader = match snapshot::Reader::open(&incoming_path(folder)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound || is_damage(&error) => {
            return Ok(None);
        }
        reader => reader?,
    };
    match reader.verify_remaining_chunks() {
        // Start over with a new file, which avoids the bad sector.
        Err(error) if Cause::of(&error) == Cause::Unreadable => Ok(None),
        Err(error) if is_damage(&error) => Ok(Some(reader.cursor)),
        // The file is complete, but not installed. Resume at its last chunk, which is empty and has
        // 8 bytes.
        checked => {
            checked.map(|()| Some(Cursor { offset: reader.cursor.offset - 8, ..reader.cursor }))
        }
    }
}

/// Receives the batches after position `after` up to `last`, and appends them to `sink`.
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
                batches.push((next, Batch::from_bytes(&content)?));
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
        sink.sync_archive()?;
    }
    Ok(())
}

/// Receives the chunks of a snapshot from `cursor` on, and writes them to the file `path`. `resume`
/// is the end of the valid chunks that the file already has.
fn receive_snapshot(
    connection: &mut Connection,
    path: &Path,
    mut cursor: Cursor,
    resume: Option<Cursor>,
) -> io::Result<()> {
    let mut file = if resume == Some(cursor) {
        files::truncate_and_reopen(path, cursor.offset)?
    } else if cursor == Cursor::at_first_chunk(cursor.header) {
        let mut file = files::create_temporary(path)?;
        file.write_all(&cursor.header.to_bytes())?;
        file
    } else {
        return Err(corruption_error("the peer begins in the middle of a snapshot"));
    };
    let headroom = Headroom::for_file(path, cursor.offset);
    let mut chunk = Vec::new();
    loop {
        { cursor }.read_chunk(connection, &mut chunk)?;
        cursor.write_chunk_and_sync(&mut file, &headroom, &chunk)?;
        if chunk.is_empty() {
            let checkpoint = cursor.read_trailer(connection)?;
            cursor.write_trailer(&mut file, checkpoint)?;
            return file.sync();
        }
    }
}
