//! The applier: the thread that owns the state machine and the archive, and does its jobs in order.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use evc_net::companion::Save;
use evc_runtime::Loc;
use tokio::sync::oneshot;
use tracing::{info, warn};

use crate::archive::{self, Archive, Catalog};
use crate::batch::{Batch, tag};
use crate::calls::{Flights, Reader, Waiter};
use crate::command::decode;
use crate::error::{CallError, Failure};
use crate::identity::{FORMAT, Identity};
use crate::machine::StateMachine;
use crate::recovery::Recovery;
use crate::snapshot::{self, Head};

/// How often an idle applier looks whether a snapshot is written.
const POLL: Duration = Duration::from_millis(100);

/// A job of the applier.
pub(crate) enum Job<M: StateMachine> {
    /// A committed batch with its position. The applier skips one that it has.
    Apply(u64, Batch),
    /// Committed batches from a peer, with their positions. The node does not have them.
    Fetched(Vec<(u64, Batch)>),
    /// Reads for which all earlier batches have come.
    Read(Vec<Reader<M>>),
    /// The member's own batches up to this number have come, or are in a snapshot.
    Settle(u64),
    /// The node wants to forget the batches so far.
    Save(Save),
    /// A transfer needs the archive on disk, and its catalog.
    Sync(mpsc::Sender<Catalog>),
    /// A fetched snapshot is complete.
    Install(Head),
    /// A backup needs the current state.
    View(oneshot::Sender<(Head, M::Snapshot)>),
    Stop,
}

/// The figures of an applier, for other threads.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// The index of the last command that it has applied.
    pub index: AtomicU64,
    /// The length of the batches that wait for it.
    pub backlog_bytes: AtomicUsize,
    /// Whether it has to drop its remaining jobs.
    pub is_cancelled: AtomicBool,
}

/// The sending end of an applier's queue.
pub(crate) struct Jobs<M: StateMachine> {
    sender: mpsc::Sender<Job<M>>,
    pub progress: Arc<Progress>,
}

impl<M: StateMachine> Clone for Jobs<M> {
    fn clone(&self) -> Self {
        Self { sender: self.sender.clone(), progress: Arc::clone(&self.progress) }
    }
}

impl<M: StateMachine> Jobs<M> {
    /// Queues a job. If the applier has ended, dropping the job tells those who wait for it.
    pub fn send(&self, job: Job<M>) {
        if let Job::Apply(_, batch) = &job {
            self.progress.backlog_bytes.fetch_add(batch.bytes().len(), Ordering::Relaxed);
        }
        drop(self.sender.send(job));
    }

    /// Blocks until all jobs so far are done and on disk, and returns the catalog.
    pub fn sync(&self) -> io::Result<Catalog> {
        let (sender, catalog) = mpsc::channel();
        self.send(Job::Sync(sender));
        catalog.recv().map_err(|_| io::Error::other("the member is stopping"))
    }
}

/// A state machine with the index of the last command of the log that it was given.
struct Replica<M> {
    machine: M,
    index: u64,
    /// The index up to which it had the commands on its own disk.
    kept: u64,
}

impl<M: StateMachine> Replica<M> {
    /// Restores the snapshot in a member's folder, if there is one and the machine is behind it.
    fn restore(&mut self, folder: &Path) -> Result<(), Failure> {
        let Some(mut reader) = Archive::snapshot(folder)? else { return Ok(()) };
        self.index = reader.cursor.head.index;
        if self.index <= self.kept {
            return Ok(());
        }
        let path = archive::snapshot_path(folder);
        let Err(error) =
            self.machine.restore(self.index, &mut reader).and_then(|()| reader.check())
        else {
            return Ok(());
        };
        // The state machine may report a damaged file in its own words, or refuse an intact one.
        let checked = snapshot::Reader::open(&path).and_then(|mut reader| reader.check());
        checked.map_err(Failure::of_own_file(&path))?;
        Err(Failure::of_file(path)(error))
    }

    /// Applies the commands of a batch, and answers their callers.
    fn apply(
        &mut self,
        batch: &Batch,
        mut waiters: impl Iterator<Item = Option<Waiter<M::Reply>>>,
    ) -> Result<(), Failure> {
        for bytes in batch.commands() {
            self.index += 1;
            let index = self.index;
            let waiter = waiters.next().flatten();
            if index <= self.kept {
                continue;
            }
            let command = decode(bytes).map_err(|reason| Failure::Undecodable { index, reason })?;
            let reply = self.machine.apply(index, command).map_err(Failure::of_machine)?;
            if let Some(waiter) = waiter {
                waiter.answer(Ok(reply));
            }
        }
        Ok(())
    }
}

/// A snapshot that another thread writes.
struct Writing {
    path: PathBuf,
    head: Head,
    thread: JoinHandle<io::Result<u64>>,
}

/// The state of the thread.
pub(crate) struct Applier<M: StateMachine> {
    at: Loc,
    proposer: u64,
    replica: Replica<M>,
    archive: Archive,
    flights: Flights<M::Reply>,
    jobs: mpsc::Receiver<Job<M>>,
    progress: Arc<Progress>,
    writing: Option<Writing>,
}

impl<M: StateMachine> Applier<M> {
    /// Brings a state machine to the last batch in a member's folder, which the archive or the node
    /// has. Blocks.
    pub fn open(
        identity: &Identity,
        folder: &Path,
        recovery: Recovery,
        snapshot_bytes: u64,
        machine: M,
        flights: Flights<M::Reply>,
    ) -> Result<(Self, Jobs<M>), Failure> {
        let applied = machine.applied();
        let ahead = |stored| Failure::MachineAhead { folder: folder.to_owned(), applied, stored };
        let mut replica = Replica { kept: applied, index: 0, machine };
        if !identity.has_run && recovery.position == identity.inherited {
            // The commands of the machine are from another cluster, so the backup replaces them.
            let stored = Archive::snapshot(folder)?.map_or(0, |reader| reader.cursor.head.index);
            if applied > stored {
                return Err(ahead(stored));
            }
            replica.kept = 0;
        }
        replica.restore(folder)?;
        let replay = |batch: &Batch| replica.apply(batch, std::iter::empty());
        let archive = Archive::open(folder, recovery.synced(), snapshot_bytes, replay)?;
        let (sender, jobs) = mpsc::channel();
        let progress = Arc::new(Progress::default());
        let queue = Jobs { sender, progress: Arc::clone(&progress) };
        let at = identity.loc();
        let proposer = tag(at.name().as_bytes());
        let mut applier =
            Self { at, proposer, replica, archive, flights, jobs, progress, writing: None };
        for (position, batch) in &recovery.batches {
            let is_new = applier.store(*position, batch)?;
            applier.apply(batch, is_new)?;
        }
        if applier.is_ahead() && identity.format == FORMAT {
            return Err(ahead(applier.replica.index));
        }
        applier.progress.index.store(applier.replica.index, Ordering::Relaxed);
        Ok((applier, queue))
    }

    /// Whether the state machine has commands that the archive lacks. Only a folder of format 1
    /// allows that.
    pub fn is_ahead(&self) -> bool {
        self.replica.kept > self.replica.index
    }

    /// Does jobs until it is stopped. Blocks.
    pub fn run(mut self) -> Result<(), Failure> {
        let ended = self.work();
        self.progress.is_cancelled.store(true, Ordering::Relaxed);
        // The next start removes the file, whatever has become of it.
        drop(self.writing.map(|writing| writing.thread.join()));
        ended
    }

    fn work(&mut self) -> Result<(), Failure> {
        while !self.progress.is_cancelled.load(Ordering::Relaxed) {
            let job = match self.writing {
                Some(_) => self.jobs.recv_timeout(POLL),
                None => self.jobs.recv().map_err(RecvTimeoutError::from),
            };
            match job {
                Ok(Job::Stop) | Err(RecvTimeoutError::Disconnected) => break,
                Ok(job) => self.perform(job)?,
                Err(RecvTimeoutError::Timeout) => {}
            }
            self.progress.index.store(self.replica.index, Ordering::Relaxed);
            self.keep_snapshot()?;
        }
        Ok(())
    }

    fn perform(&mut self, job: Job<M>) -> Result<(), Failure> {
        match job {
            Job::Apply(position, batch) => {
                self.progress.backlog_bytes.fetch_sub(batch.bytes().len(), Ordering::Relaxed);
                let is_new = self.store(position, &batch)?;
                self.apply(&batch, is_new)?;
            }
            Job::Fetched(batches) => {
                let before = self.archive.catalog().position;
                for (position, batch) in &batches {
                    self.store(*position, batch)?;
                }
                // Otherwise a crash could leave a state machine with a disk ahead of the archive.
                self.archive.sync()?;
                for (position, batch) in &batches {
                    self.apply(batch, *position > before)?;
                }
            }
            Job::Read(readers) => {
                readers.into_iter().for_each(|reader| reader.answer(Ok(&self.replica.machine)));
            }
            Job::Settle(settled) => self.flights.abandon(|number, _| number <= settled),
            Job::Save(save) => {
                self.archive.sync()?;
                save.with(Vec::new());
            }
            Job::Sync(catalog) => {
                self.archive.sync()?;
                // The transfer may have ended.
                drop(catalog.send(self.archive.catalog().clone()));
            }
            Job::Install(head) => {
                let Catalog { folder, position, .. } = self.archive.catalog().clone();
                self.archive.adopt(&archive::incoming_path(&folder), head)?;
                if head.position > position {
                    self.replica.restore(&folder)?;
                    info!("{}: has restored a snapshot of {} commands", self.at, head.index);
                }
            }
            // The caller may have given up.
            Job::View(view) => drop(view.send(self.view()?)),
            Job::Stop => unreachable!("the loop ends at this job"),
        }
        Ok(())
    }

    /// Appends a batch to the archive; `false` if that has it already.
    fn store(&mut self, position: u64, batch: &Batch) -> Result<bool, Failure> {
        let is_new = position > self.archive.catalog().position;
        if is_new {
            self.archive.append(position, batch)?;
        }
        Ok(is_new)
    }

    /// Gives the state machine a batch if it is new, and answers the callers.
    fn apply(&mut self, batch: &Batch, is_new: bool) -> Result<(), Failure> {
        let id = batch.id();
        let own = (id.proposer == self.proposer).then(|| self.flights.take(id.number));
        let waiters = own.into_iter().flatten();
        if is_new {
            return self.replica.apply(batch, waiters);
        }
        // A fetched snapshot has the batch, but not its replies.
        waiters.flatten().for_each(|waiter| waiter.answer(Err(CallError::Unknown)));
        Ok(())
    }

    /// The current state. Its position is exact unless the machine is ahead of the log.
    fn view(&mut self) -> Result<(Head, M::Snapshot), Failure> {
        let index = self.replica.index.max(self.replica.kept);
        let head = Head::new(self.archive.catalog().position, index);
        Ok((head, self.replica.machine.snapshot().map_err(Failure::of_machine)?))
    }

    /// Adopts a snapshot that is written, and begins the next one when it is due.
    fn keep_snapshot(&mut self) -> Result<(), Failure> {
        if let Some(Writing { path, head, thread }) =
            self.writing.take_if(|writing| writing.thread.is_finished())
        {
            match thread.join().map_err(|_| Failure::Panicked)? {
                Ok(_) => self.archive.adopt(&path, head)?,
                Err(error) => warn!(
                    "{}: cannot write `{}`, so the batches stay until the next attempt: {error}",
                    self.at,
                    path.display()
                ),
            }
        }
        if self.writing.is_none() && !self.is_ahead() && self.archive.is_long() {
            let path = self.archive.begin_snapshot()?;
            let (head, state) = self.view()?;
            let progress = Arc::clone(&self.progress);
            let file = path.clone();
            let write = move || snapshot::write(&file, head, state, &progress.is_cancelled);
            let thread = thread::Builder::new().name("snapshot".to_owned()).spawn(write);
            let thread = thread.map_err(Failure::of_file(&path))?;
            self.writing = Some(Writing { path, head, thread });
        }
        Ok(())
    }
}
