//! The applier: the thread that owns the state machine and the archive, and does its jobs in order.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize, Ordering};

use evc_net::companion::Save;
use evc_net::host;
use evc_runtime::Loc;
use tokio::sync::{mpsc, oneshot, watch};
use tracing::{info, warn};

use crate::archive::Archive;
use crate::batch::{Batch, hash64};
use crate::blocking::on_ample_stack;
use crate::calls::{InFlight, ReadyReads};
use crate::catalog::{Catalog, incoming_path};
use crate::chain::Chain;
use crate::erased::{AnyMachine, AnyReply};
use crate::error::{CallError, Failure};
use crate::identity::{FORMAT, Identity};
use crate::incidents::Incidents;
use crate::recovery::Recovery;
use crate::refusals::Refusals;
use crate::replica::{Image, Replica};
use crate::snapshot::{self, Header};

/// A job of the applier.
pub(crate) enum Job {
    /// A committed batch with its position. The applier skips it if the archive has it already.
    Apply(u64, Batch),
    /// Committed batches from a peer, with their positions. The node does not have them.
    Fetched(Vec<(u64, Batch)>),
    /// Reads that are ready: all batches that they have to see are ahead of them in the queue.
    Read(ReadyReads),
    /// The member's own batches up to this number are committed. If their callers still wait, the
    /// batches came in a snapshot, and there are no replies.
    Committed(u64),
    /// The node is about to store its state and drop its batches, so the archive has to be synced.
    Save(Save),
    /// A transfer needs the archive synced, and its catalog.
    Sync(oneshot::Sender<Catalog>),
    /// A stream needs the applied commands.
    Follow(oneshot::Sender<History>),
    /// A fetched snapshot is complete.
    Install(Header),
    /// A new snapshot has to replace all files of the archive, because one is damaged or outdated.
    Rewrite,
    /// A backup needs the current state.
    Backup(oneshot::Sender<Image>),
    Stop,
}

/// The applied commands in an archive.
pub(crate) struct History {
    pub catalog: Catalog,
    pub refusals: Arc<Refusals>,
    /// The index of the last one.
    pub index: u64,
}

/// The progress of an applier, shared with other threads.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// The index of the last command that it has applied.
    pub index: watch::Sender<u64>,
    /// The version of commands on which the cluster has agreed.
    pub command_version: AtomicU32,
    /// Whether the cluster has used request identifiers or versions of commands.
    pub has_ledger: AtomicBool,
    /// The total length of the batches in its queue.
    pub backlog_bytes: AtomicUsize,
    /// Whether it has to drop its remaining jobs.
    pub is_cancelled: AtomicBool,
    pub incidents: Incidents,
}

impl Progress {
    /// Does work that [waits for files](host::waiting_for_files) until the applier is cancelled.
    pub fn waiting_for_files<T>(self: &Arc<Self>, at: Loc, work: impl FnOnce() -> T) -> T {
        let progress = Arc::clone(self);
        host::waiting_for_files(at, move || progress.is_cancelled.load(Ordering::Relaxed), work)
    }
}

/// The sending end of an applier's queue.
#[derive(Clone)]
pub(crate) struct Jobs {
    sender: mpsc::UnboundedSender<Job>,
    pub progress: Arc<Progress>,
}

impl Jobs {
    /// Queues a job. If the applier has ended, the job is dropped, which closes its reply channel.
    pub fn send(&self, job: Job) {
        if let Job::Apply(_, batch) = &job {
            self.progress.backlog_bytes.fetch_add(batch.bytes().len(), Ordering::Relaxed);
        }
        drop(self.sender.send(job));
    }

    /// Blocks until all jobs so far are done and on disk, and returns the catalog.
    pub fn sync(&self) -> io::Result<Catalog> {
        let (sender, catalog) = oneshot::channel();
        self.send(Job::Sync(sender));
        host::block_on(catalog).map_err(|_| io::Error::other("the member is stopping"))
    }
}

/// A snapshot that another thread writes.
struct SnapshotTask {
    path: PathBuf,
    header: Header,
    written: oneshot::Receiver<io::Result<u64>>,
}

/// The next input of an applier.
enum Work {
    /// `None` if all senders are gone.
    Job(Option<Job>),
    /// The result of the snapshot's thread; `None` if it has panicked.
    Snapshot(Option<io::Result<u64>>),
}

/// The state of the thread.
pub(crate) struct Applier {
    at: Loc,
    proposer: u64,
    replica: Replica,
    archive: Archive,
    in_flight: InFlight<AnyReply>,
    jobs: mpsc::UnboundedReceiver<Job>,
    progress: Arc<Progress>,
    snapshot_task: Option<SnapshotTask>,
}

impl Applier {
    /// Restores a state machine from a member's folder: from the snapshot, then the archive's
    /// batches, then the node's batches. Blocks.
    pub fn open(
        identity: &Identity,
        folder: &Path,
        recovery: Recovery,
        snapshot_bytes: u64,
        machine: Box<dyn AnyMachine>,
        in_flight: InFlight<AnyReply>,
    ) -> Result<(Self, Jobs), Failure> {
        let applied = machine.applied();
        let ahead = |stored| Failure::MachineAhead { folder: folder.to_owned(), applied, stored };
        let is_first_start = !identity.has_run && recovery.position == identity.inherited;
        if is_first_start {
            // Any commands in the state machine come from another cluster. The backup replaces
            // them.
            let stored = Archive::snapshot(folder)?.map_or(0, |reader| reader.cursor.header.index);
            if applied > stored {
                return Err(ahead(stored));
            }
        }
        // The node lacks fetched batches. If a power loss took them from the archive, too, a state
        // machine with its own disk would be ahead of both.
        Archive::sync_files(folder)?;
        let mut replica = Replica::new(machine, if is_first_start { 0 } else { applied });
        replica.restore(folder)?;
        let replay = |position, batch: &Batch| replica.apply(position, batch, |_, _| ());
        let archive = Archive::open(folder, recovery.synced(), snapshot_bytes, replay)?;
        let (sender, jobs) = mpsc::unbounded_channel();
        let progress = Arc::new(Progress::default());
        let queue = Jobs { sender, progress: Arc::clone(&progress) };
        let at = identity.loc();
        let proposer = hash64(at.name().as_bytes());
        let mut applier =
            Self { at, proposer, replica, archive, in_flight, jobs, progress, snapshot_task: None };
        for (position, batch) in &recovery.batches {
            let is_new = applier.store(*position, batch)?;
            applier.apply(*position, batch, is_new)?;
        }
        if identity.format == FORMAT && !applier.commit_persisted(&recovery)? {
            return Err(ahead(applier.replica.ledger.index()));
        }
        applier.publish_progress();
        Ok((applier, queue))
    }

    /// Appends the uncommitted batches of the node that the state machine has on its own disk: a
    /// crash has lost only their commits. If they do not explain all its commands, this changes
    /// nothing, and returns `false`.
    fn commit_persisted(&mut self, recovery: &Recovery) -> Result<bool, Failure> {
        let archived = self.archive.catalog().position;
        let batches = (recovery.position + 1..).zip(&recovery.uncommitted);
        let batches = batches.filter(|(position, _)| *position > archived);
        if self.is_ahead() && self.replica.stays_ahead(batches.clone().map(|(_, batch)| batch)) {
            return Ok(false);
        }
        for (position, batch) in batches {
            if self.is_ahead() {
                self.archive.append(position, batch)?;
                self.apply(position, batch, true)?;
            }
        }
        Ok(true)
    }

    /// Whether the state machine has commands that the archive lacks. Only a folder of format 1
    /// allows that.
    pub fn is_ahead(&self) -> bool {
        self.replica.is_ahead()
    }

    /// The newest version of commands that the state machine knows.
    pub fn command_version(&self) -> u32 {
        self.replica.machine.command_version()
    }

    pub fn chain(&self) -> Chain {
        self.archive.chain().clone()
    }

    /// Does jobs until it is stopped. Blocks.
    pub fn run(mut self) -> Result<(), Failure> {
        let ended = Arc::clone(&self.progress).waiting_for_files(self.at, || self.work());
        self.progress.is_cancelled.store(true, Ordering::Relaxed);
        // The result does not matter: the next start removes the temporary file.
        drop(self.snapshot_task.map(|snapshot_task| host::block_on(snapshot_task.written)));
        ended
    }

    fn work(&mut self) -> Result<(), Failure> {
        while !self.progress.is_cancelled.load(Ordering::Relaxed) {
            match host::block_on(self.next()) {
                Work::Job(Some(Job::Stop) | None) => break,
                Work::Job(Some(job)) => self.perform(job)?,
                Work::Snapshot(written) => {
                    let task = self.snapshot_task.take().expect("its thread has ended");
                    self.finish_snapshot(task, written.ok_or(Failure::Panicked)?)?;
                }
            }
            self.publish_progress();
            self.begin_snapshot()?;
        }
        Ok(())
    }

    async fn next(&mut self) -> Work {
        let Some(snapshot_task) = &mut self.snapshot_task else {
            return Work::Job(self.jobs.recv().await);
        };
        tokio::select! {
            biased;
            written = &mut snapshot_task.written => Work::Snapshot(written.ok()),
            job = self.jobs.recv() => Work::Job(job),
        }
    }

    fn publish_progress(&self) {
        self.progress.command_version.store(self.replica.ledger.version(), Ordering::Relaxed);
        self.progress.has_ledger.store(!self.replica.ledger.is_plain(), Ordering::Relaxed);
        let now = self.replica.ledger.index();
        self.progress.index.send_if_modified(|index| std::mem::replace(index, now) != now);
    }

    fn perform(&mut self, job: Job) -> Result<(), Failure> {
        match job {
            Job::Apply(position, batch) => {
                self.progress.backlog_bytes.fetch_sub(batch.bytes().len(), Ordering::Relaxed);
                let is_new = self.store(position, &batch)?;
                // The node may forget this commit, but a backup after a kill has to have it.
                self.archive.flush()?;
                self.apply(position, &batch, is_new)?;
            }
            Job::Fetched(batches) => {
                let before = self.archive.catalog().position;
                for (position, batch) in &batches {
                    self.store(*position, batch)?;
                }
                // Sync before applying. Otherwise a crash could leave a state machine with its own
                // disk ahead of the archive.
                self.archive.sync()?;
                for (position, batch) in &batches {
                    self.apply(*position, batch, *position > before)?;
                }
            }
            Job::Read(reads) => {
                while let Some(read) = reads.pop() {
                    read.answer(Ok(&*self.replica.machine));
                }
            }
            Job::Committed(committed) => self.in_flight.abandon(|number, _| number <= committed),
            Job::Save(save) => {
                self.archive.sync()?;
                save.with(Vec::new());
            }
            Job::Sync(catalog) => {
                self.archive.sync()?;
                // The transfer may have ended.
                drop(catalog.send(self.archive.catalog().clone()));
            }
            Job::Follow(reply) => {
                self.archive.flush()?;
                let history = History {
                    catalog: self.archive.catalog().clone(),
                    refusals: Arc::clone(&self.replica.refusals),
                    index: self.replica.ledger.index(),
                };
                // The caller may have given up.
                drop(reply.send(history));
            }
            Job::Install(header) => {
                let Catalog { folder, position, .. } = self.archive.catalog().clone();
                self.archive.install_snapshot(&incoming_path(&folder), header)?;
                if header.position > position {
                    self.replica.restore(&folder)?;
                    info!("{}: has restored a snapshot of {} commands", self.at, header.index);
                }
            }
            Job::Rewrite => self.archive.condemn()?,
            // The caller may have given up.
            Job::Backup(reply) => {
                drop(reply.send(self.replica.image(self.archive.catalog().position)?))
            }
            Job::Stop => unreachable!("the loop ends at this job"),
        }
        Ok(())
    }

    /// Appends a batch to the archive. Returns `false` if the archive has it already, and fails if
    /// the archive has another batch at its position.
    fn store(&mut self, position: u64, batch: &Batch) -> Result<bool, Failure> {
        let is_new = position > self.archive.catalog().position;
        if is_new {
            self.archive.append(position, batch)?;
        } else if self.archive.chain().contradicts(position, batch) {
            return Err(Failure::Contradicted);
        }
        Ok(is_new)
    }

    /// Applies a batch if it is new, and answers its callers.
    fn apply(&mut self, position: u64, batch: &Batch, is_new: bool) -> Result<(), Failure> {
        let id = batch.id();
        let own = (id.proposer == self.proposer).then_some(id.number);
        // A caller stays in flight until its result is there, so that its deadline still ends the
        // call behind a slow state machine.
        let answer = |item, result| {
            if let Some(waiter) = own.and_then(|number| self.in_flight.take_one(number, item)) {
                waiter.answer(result);
            }
        };
        let applied = if is_new { self.replica.apply(position, batch, answer) } else { Ok(()) };
        // A fetched snapshot has the batch, but not its replies.
        for waiter in own.into_iter().flat_map(|number| self.in_flight.take(number)) {
            waiter.answer(Err(CallError::Unknown));
        }
        applied
    }

    /// Starts the thread of a snapshot, if one is due.
    fn begin_snapshot(&mut self) -> Result<(), Failure> {
        if self.snapshot_task.is_some() || self.is_ahead() || !self.archive.is_snapshot_due() {
            return Ok(());
        }
        let path = self.archive.begin_snapshot()?;
        let image = self.replica.image(self.archive.catalog().position)?;
        let header = image.header;
        let progress = Arc::clone(&self.progress);
        let file = path.clone();
        let checkpoint = Some(self.archive.chain().last());
        let at = self.at;
        let write = move || {
            progress.waiting_for_files(at, || {
                snapshot::write(&file, header, checkpoint, image, &progress.is_cancelled)
            })
        };
        let written = host::spawn("snapshot", || on_ample_stack(write));
        let written = written.map_err(Failure::of_file(&path))?;
        self.snapshot_task = Some(SnapshotTask { path, header, written });
        Ok(())
    }

    /// Installs a snapshot whose thread has ended.
    fn finish_snapshot(
        &mut self,
        task: SnapshotTask,
        written: io::Result<u64>,
    ) -> Result<(), Failure> {
        let SnapshotTask { path, header, .. } = task;
        if written.is_err() {
            self.progress.incidents.failed_snapshots.increment();
        }
        match written {
            Ok(_) => {
                self.archive.install_snapshot(&path, header)?;
                let oldest = self.archive.catalog().segments.first();
                let discarded = oldest.map_or(header.position, |first| first - 1);
                Arc::make_mut(&mut self.replica.refusals).forget(discarded);
            }
            Err(error) => warn!(
                "{}: cannot write `{}`, so the batches stay until the next attempt: {error}",
                self.at,
                path.display()
            ),
        }
        Ok(())
    }
}
