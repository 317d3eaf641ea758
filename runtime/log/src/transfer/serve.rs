//! The side of a transfer that answers.

use std::io::{self, BufReader, BufWriter, Seek, SeekFrom, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_net::Directory;
use evc_net::bulk::Incoming;
use tokio::task::JoinSet;
use tracing::info;

use super::{Alive, Pipe, Plan, Request};
use crate::applier::Jobs;
use crate::archive::{Catalog, snapshot_path};
use crate::error::Failure;
use crate::identity::Identity;
use crate::machine::StateMachine;
use crate::segment;
use crate::snapshot::{self, Cursor};

/// How many transfers a member serves at a time. Further ones wait.
const TRANSFERS_MAX: usize = 8;

/// The data with which a member serves transfers.
pub(crate) struct Server<M: StateMachine> {
    pub folder: PathBuf,
    pub identity: Mutex<Identity>,
    pub directory: Directory,
    pub jobs: Jobs<M>,
}

impl<M: StateMachine> Server<M> {
    /// Serves connections until the node has stopped.
    pub async fn run(self: Arc<Self>, mut incoming: Incoming, alive: Alive) {
        let mut transfers = JoinSet::new();
        loop {
            tokio::select! {
                Some(_) = transfers.join_next() => {}
                next = incoming.recv(), if transfers.len() < TRANSFERS_MAX => {
                    let Some((peer, stream)) = next else { return };
                    let server = Arc::clone(&self);
                    let served = Pipe::run(stream, alive.clone(), move |pipe| server.answer(pipe));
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

    /// Stores the number of the member's cluster, unless it has one. Blocks.
    pub fn belong_to(&self, cluster: u64) -> Result<(), Failure> {
        let mut identity = self.identity();
        if identity.cluster == 0 {
            let numbered = Identity { cluster, ..identity.clone() };
            numbered.write(&self.folder)?;
            *identity = numbered;
            self.directory.join(cluster);
        }
        Ok(())
    }

    fn answer(&self, pipe: &mut Pipe) -> io::Result<()> {
        match pipe.receive()? {
            Request::Enlist { cluster } => pipe.send(&self.enlist(cluster)?),
            Request::Fetch { after, resume } => {
                let catalog = self.jobs.sync()?;
                let start = catalog.segments.iter().rposition(|first| *first - 1 <= after);
                match start {
                    _ if after >= catalog.position => pipe.send(&Plan::Batches { last: after }),
                    Some(start) => send_batches(pipe, &catalog, start, after),
                    None => send_snapshot(pipe, &catalog, resume),
                }
            }
        }
    }

    /// Makes the member belong to a cluster, and returns its name.
    fn enlist(&self, cluster: u64) -> io::Result<String> {
        let is_founder = self.identity().is_founder();
        if !is_founder {
            self.belong_to(cluster).map_err(io::Error::other)?;
        }
        let identity = self.identity();
        if identity.cluster == cluster {
            Ok(identity.name.clone())
        } else {
            Err(io::Error::other("the peer belongs to another cluster"))
        }
    }
}

/// Sends the batches after a position, which is in the segment with the place `start`.
fn send_batches(pipe: &mut Pipe, catalog: &Catalog, start: usize, after: u64) -> io::Result<()> {
    pipe.send(&Plan::Batches { last: catalog.position })?;
    let mut out = BufWriter::with_capacity(1 << 16, pipe);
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
fn send_snapshot(pipe: &mut Pipe, catalog: &Catalog, resume: Option<Cursor>) -> io::Result<()> {
    let reader = snapshot::Reader::open(&snapshot_path(&catalog.folder))?;
    let cursor = resume.filter(|it| it.head == reader.cursor.head).unwrap_or(reader.cursor);
    let mut file = reader.into_file();
    file.seek(SeekFrom::Start(cursor.offset))?;
    pipe.send(&Plan::Snapshot(cursor))?;
    io::copy(&mut BufReader::with_capacity(1 << 18, file), pipe)?;
    pipe.flush()
}
