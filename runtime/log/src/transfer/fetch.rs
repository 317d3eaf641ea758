//! The side of a transfer that asks: a member catches up from the archive of another one.

use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;

use evc_net::bulk::Dialer;
use evc_runtime::Loc;
use tokio::task::spawn_blocking;
use tracing::info;

use super::{Alive, Pipe, Plan, Request};
use crate::applier::{Job, Jobs};
use crate::archive::{Catalog, incoming_path};
use crate::batch::Batch;
use crate::files::{damaged, is_damage};
use crate::machine::StateMachine;
use crate::segment::read_record;
use crate::snapshot::{self, Cursor, SYNC_BYTES};

/// A peer, and the way to it.
pub(crate) struct Source {
    pub dialer: Dialer,
    pub peer: Loc,
    pub address: String,
    pub alive: Alive,
}

impl Source {
    async fn ask<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Pipe) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let stream = self.dialer.open(self.peer, &self.address).await.map_err(io::Error::other)?;
        Pipe::run(stream, self.alive.clone(), work).await
    }

    /// Makes the peer belong to a cluster, and returns its whole name.
    pub async fn enlist(&self, cluster: u64) -> io::Result<String> {
        self.ask(move |pipe| pipe.send(&Request::Enlist { cluster }).and_then(|()| pipe.receive()))
            .await
    }

    /// Brings the archive of the member `at` to a position, or as far as the peer can. Returns the
    /// position that is on disk.
    pub async fn catch_up<M: StateMachine>(
        &self,
        at: Loc,
        jobs: &Jobs<M>,
        wanted: u64,
    ) -> io::Result<u64> {
        let mut reached = None;
        loop {
            let queue = jobs.clone();
            let look = move || {
                let catalog = queue.sync()?;
                let resume = (catalog.position < wanted).then(|| incomplete(&catalog.folder));
                io::Result::Ok((catalog, resume.transpose()?.flatten()))
            };
            let (Catalog { folder, position, .. }, resume) = spawn_blocking(look).await??;
            if position >= wanted || reached.replace(position) == Some(position) {
                return Ok(position);
            }
            let jobs = jobs.clone();
            let peer = self.peer;
            let fetch = move |pipe: &mut Pipe| {
                pipe.send(&Request::Fetch { after: position, resume })?;
                match pipe.receive()? {
                    Plan::Batches { last } => receive_batches(pipe, &jobs, position, last),
                    Plan::Snapshot(cursor) => {
                        let offset = cursor.offset;
                        if resume == Some(cursor) {
                            info!("{at}: resumes the snapshot of {peer} at byte {offset}")
                        } else {
                            info!("{at}: fetches the snapshot of {peer}")
                        }
                        receive_snapshot(pipe, &incoming_path(&folder), cursor, resume)?;
                        jobs.send(Job::Install(cursor.head));
                        Ok(())
                    }
                }
            };
            self.ask(fetch).await?;
        }
    }
}

/// The end of the valid pieces of an incomplete snapshot in a member's folder, if there is one.
fn incomplete(folder: &Path) -> io::Result<Option<Cursor>> {
    let mut reader = match snapshot::Reader::open(&incoming_path(folder)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound || is_damage(&error) => {
            return Ok(None);
        }
        reader => reader?,
    };
    match reader.check() {
        Err(error) if is_damage(&error) => Ok(Some(reader.cursor)),
        // A complete file lacks only the confirmation of its last piece, which is empty.
        checked => {
            checked.map(|()| Some(Cursor { offset: reader.cursor.offset - 8, ..reader.cursor }))
        }
    }
}

fn receive_batches<M: StateMachine>(
    pipe: &mut Pipe,
    jobs: &Jobs<M>,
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
                bytes += read_record(pipe, next, &mut content)?;
                batches.push((next, Batch::read(&content)?));
                next += 1;
            }
            io::Result::Ok(())
        };
        let received = receive();
        // After a cut, the next transfer resumes behind these batches.
        jobs.send(Job::Fetched(batches));
        received?;
        // This limits the memory for batches that wait.
        jobs.sync()?;
    }
    Ok(())
}

/// Receives the pieces from `cursor` on into a file, whose valid pieces end at `resume`.
fn receive_snapshot(
    pipe: &mut Pipe,
    path: &Path,
    mut cursor: Cursor,
    resume: Option<Cursor>,
) -> io::Result<()> {
    let mut file = if resume == Some(cursor) {
        let file = OpenOptions::new().append(true).open(path)?;
        file.set_len(cursor.offset)?;
        file
    } else if cursor == Cursor::first(cursor.head) {
        let mut file = File::create(path)?;
        file.write_all(&cursor.head.bytes())?;
        file
    } else {
        return Err(damaged("the peer begins in the middle of a snapshot"));
    };
    let mut piece = Vec::new();
    loop {
        { cursor }.read(pipe, &mut piece)?;
        cursor.write(&mut file, &piece)?;
        if piece.is_empty() {
            return Ok(());
        }
    }
}
