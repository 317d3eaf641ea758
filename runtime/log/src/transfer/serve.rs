//! The server of transfers: it sends a member's archive to its peers.

use std::io::{self, BufReader, BufWriter, Seek, SeekFrom, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_net::Directory;
use evc_net::bulk::Incoming;
use tokio::task::JoinSet;
use tracing::info;

use super::{Connection, FetchResponse, Request, Shutdown};
use crate::applier::Jobs;
use crate::archive::{Catalog, snapshot_path};
use crate::error::Failure;
use crate::identity::Identity;
use crate::machine::StateMachine;
use crate::segment;
use crate::snapshot::{self, Cursor};

/// How many transfers a member serves at a time. Further ones wait.
const TRANSFERS_MAX: usize = 8;

/// The transfer server of a member.
pub(crate) struct Server<M: StateMachine> {
    pub folder: PathBuf,
    pub identity: Mutex<Identity>,
    pub directory: Directory,
    pub jobs: Jobs<M>,
}

impl<M: StateMachine> Server<M> {
    /// Serves connections until the node has stopped.
    pub async fn run(self: Arc<Self>, mut incoming: Incoming, shutdown: Shutdown) {
        let mut transfers = JoinSet::new();
        loop {
            tokio::select! {
                Some(_) = transfers.join_next() => {}
                next = incoming.recv(), if transfers.len() < TRANSFERS_MAX => {
                    let Some((peer, stream)) = next else { return };
                    let server = Arc::clone(&self);
                    let answer = move |connection: &mut Connection| server.answer(connection);
                    let served = Connection::run(stream, shutdown.clone(), answer);
                    transfers.spawn(async move {
                        if let Err(error) = served.await {
                            info!("a transfer to {peer} has ended early: {error}");
                        }
                    });
                }
            }
        }
    }

    /// The identity of the member.
    pub fn identity(&self) -> MutexGuard<'_, Identity> {
        self.identity.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores the cluster ID, unless the member already has one. Blocks.
    pub fn store_cluster_id(&self, cluster: u64) -> Result<(), Failure> {
        let mut identity = self.identity();
        if identity.cluster == 0 {
            let numbered = Identity { cluster, ..identity.clone() };
            numbered.write(&self.folder)?;
            *identity = numbered;
            self.directory.join(cluster);
        }
        Ok(())
    }

    fn answer(&self, connection: &mut Connection) -> io::Result<()> {
        match connection.receive()? {
            Request::AssignCluster { cluster } => connection.send(&self.assign_cluster(cluster)?),
            Request::Fetch { after, resume } => {
                let catalog = self.jobs.sync()?;
                let start = catalog.segments.iter().rposition(|first| *first - 1 <= after);
                match start {
                    _ if after >= catalog.position => {
                        connection.send(&FetchResponse::Batches { last: after })
                    }
                    Some(start) => send_batches(connection, &catalog, start, after),
                    None => send_snapshot(connection, &catalog, resume),
                }
            }
        }
    }

    /// Accepts a cluster ID if the member is waiting to join, and returns the member's name. Fails
    /// if the member belongs to another cluster.
    fn assign_cluster(&self, cluster: u64) -> io::Result<String> {
        let is_founder = self.identity().is_founder();
        if !is_founder {
            self.store_cluster_id(cluster).map_err(io::Error::other)?;
        }
        let identity = self.identity();
        if identity.cluster == cluster {
            Ok(identity.name.clone())
        } else {
            Err(io::Error::other("the peer belongs to another cluster"))
        }
    }
}

/// Sends the batches after the position `after`. `start` is the index of the segment with the first
/// of them.
fn send_batches(
    connection: &mut Connection,
    catalog: &Catalog,
    start: usize,
    after: u64,
) -> io::Result<()> {
    connection.send(&FetchResponse::Batches { last: catalog.position })?;
    let mut out = BufWriter::with_capacity(1 << 16, connection);
    for first in catalog.segments.iter().skip(start) {
        let mut reader = segment::Reader::open(&catalog.folder, *first)?;
        // The applier may be writing the batch after the last one.
        while reader.position <= catalog.position
            && let Some((position, batch)) = reader.next()?
        {
            if position > after {
                segment::write_record(&mut out, position, batch.bytes())?;
            }
        }
    }
    out.flush()
}

/// Sends the snapshot, or its rest if the peer has its beginning.
fn send_snapshot(
    connection: &mut Connection,
    catalog: &Catalog,
    resume: Option<Cursor>,
) -> io::Result<()> {
    let reader = snapshot::Reader::open(&snapshot_path(&catalog.folder))?;
    let cursor = resume.filter(|it| it.header == reader.cursor.header).unwrap_or(reader.cursor);
    let mut file = reader.into_file();
    file.seek(SeekFrom::Start(cursor.offset))?;
    connection.send(&FetchResponse::Snapshot(cursor))?;
    io::copy(&mut BufReader::with_capacity(1 << 18, file), connection)?;
    connection.flush()
}
