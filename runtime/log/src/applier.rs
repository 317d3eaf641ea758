//! The applier: the thread that owns the state machine and the archive, and does its jobs in order.

pub(crate) mod backup;
pub(crate) mod erased;
pub(crate) mod ledger;
mod refusals;
mod replica;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicUsize, Ordering};

use evc_net::companion::Save;
use evc_net::host;
use evc_runtime::Loc;
use tokio::sync::{mpsc, oneshot, watch};
use tracing::{info, warn};

use crate::base::blocking::run_on_large_stack;
use crate::base::calls::{InFlight, ReadyReads};
use crate::base::error::{CallError, Failure};
use crate::base::incidents::Incidents;
use crate::batch::{Batch, hash64};
use crate::protocol::recovery::Recovery;
use crate::storage::archive::Archive;
use crate::storage::catalog::{Catalog, incoming_path};
use crate::storage::chain::Chain;
use crate::storage::identity::{FORMAT, Identity};
use crate::storage::snapshot::{self, Header};
use erased::{AnyMachine, AnyReply};
use refusals::Refusals;
use replica::{Image, Replica};

/// A job of the applier.
pub(crate) enum Job {
    /// A committed batch with its position. The applier skips it if the archive has it already.
    Apply(u64, Batch),
    /// Committed batches from a peer, with their positions. The node does not have them.
    Fetched(Vec<(u64, Batch)>),
    /// Reads that are ready to run, because every batch that they must see is earlier in the queue.
    Read(ReadyReads),
    /// Reports that the member's own batches up to this number are committed. A caller that is
    /// still waiting gets no reply, because its batch arrived inside a snapshot.
    Committed(u64),
    /// The node is about to store its state and drop its batches, so the archive has to be synced.
    Save(Save),
    /// Syncs the archive and returns its catalog, for a transfer to a peer.
    Sync(oneshot::Sender<Catalog>),
    /// Returns the history of applied commands, for a stream of commands.
    Follow(oneshot::Sender<History>),
    /// Installs a snapshot that has been fetched completely.
    Install(Header),
    /// Replaces all files of the archive with a new snapshot, because a file is damaged or
    /// outdated.
    Rewrite,
    /// Returns the current state, for a backup.
    Backup(oneshot::Sender<Image>),
    Stop,
}

/// The applied commands in an archive.
pub(crate) struct History {
    pub catalog: Catalog,
    pub refusals: Arc<Refusals>,
    /// The index of the last applied command.
    pub index: u64,
}

/// The progress of an applier, shared with other threads.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// The index of the last applied command.
    pub index: watch::Sender<u64>,
    /// The command version on which the cluster has agreed.
    pub command_version: AtomicU32,
    /// The total length of the batches in the applier's queue.
    pub backlog_bytes: AtomicUsize,
    /// Whether the applier must drop its remaining jobs.
    pub is_cancelled: AtomicBool,
    pub incidents: Incidents,
}

impl Progress {
    /// Runs `work`. If too many files are open, its file operations [wait](host::waiting_for_files)
    /// instead of failing, until the applier is cancelled.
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

    /// Blocks until all queued jobs are done and the archive is synced, and returns its catalog.
    pub fn sync_archive(&self) -> io::Result<Catalog> {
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
    /// The next job, or `None` if all senders have been dropped.
    Job(Option<Job>),
    /// The result of the snapshot's thread; `None` if it has panicked.
    Snapshot(Option<io::Result<u64>>),
}

/// The state of the applier thread.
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
            // On the first start, any commands in the state machine come from another cluster. They
            // are allowed only if the restored backup replaces them.
            let stored =
                Archive::open_snapshot(folder)?.map_or(0, |reader| reader.cursor.header.index);
            if applied > stored {
                return Err(ahead(stored));
            }
        }
        // The node does not store fetched batches. If a power loss also removed them from the
        // archive, a state machine with its own storage would be ahead of both.
        Archive::sync_files(folder)?;
        let mut replica = Replica::new(machine, if is_first_start { 0 } else { applied });
        replica.restore_snapshot(folder)?;
        let replay = |position, batch: &Batch| replica.apply_batch(position, batch, |_, _| ());
        let archive =
            Archive::open(folder, recovery.required_synced_position(), snapshot_bytes, replay)?;
        let (sender, jobs) = mpsc::unbounded_channel();
        let progress = Arc::new(Progress::default());
        let queue = Jobs { sender, progress: Arc::clone(&progress) };
        let at = identity.loc();
        let proposer = hash64(at.name().as_bytes());
        let mut applier =
            Self { at, proposer, replica, archive, in_flight, jobs, progress, snapshot_task: None };
        for (position, batch) in &recovery.batches {
            let is_new = applier.archive_batch(*position, batch)?;
            applier.apply_and_answer(*position, batch, is_new)?;
        }
        if identity.format == FORMAT && !applier.commit_persisted_batches(&recovery)? {
            return Err(ahead(applier.replica.ledger.index()));
        }
        applier.publish_progress();
        Ok((applier, queue))
    }

    /// Appends to the archive the node's uncommitted batches that the state machine has already
    /// persisted: a crash lost only the record that they were committed. If these batches do not
    /// account for all commands in the state machine, changes nothing and returns `false`.
    fn commit_persisted_batches(&mut self, recovery: &Recovery) -> Result<bool, Failure> {
        let archived = self.archive.catalog().position;
        let batches = (recovery.position + 1..).zip(&recovery.uncommitted);
        let batches = batches.filter(|(position, _)| *position > archived);
        if self.is_ahead_of_archive()
            && self.replica.stays_ahead_after(batches.clone().map(|(_, batch)| batch))
        {
            return Ok(false);
        }
        for (position, batch) in batches {
            if self.is_ahead_of_archive() {
                self.archive.append(position, batch)?;
                self.apply_and_answer(position, batch, true)?;
            }
        }
        Ok(true)
    }

    /// Returns whether the state machine has commands that the archive lacks. Only a folder of
    /// format 1 allows that.
    pub fn is_ahead_of_archive(&self) -> bool {
        self.replica.is_ahead()
    }

    /// Returns the newest command version that the state machine supports.
    pub fn command_version(&self) -> u32 {
        self.replica.machine.command_version()
    }

    /// Returns a shared handle to the archive's hash chain.
    pub fn chain(&self) -> Chain {
        self.archive.chain().clone()
    }

    /// Runs jobs until the applier is stopped, and then waits for a running snapshot thread.
    /// Blocks.
    pub fn run(mut self) -> Result<(), Failure> {
        let ended = Arc::clone(&self.progress).waiting_for_files(self.at, || self.process_jobs());
        self.progress.is_cancelled.store(true, Ordering::Relaxed);
        // The result does not matter: the next start removes the temporary file.
        drop(self.snapshot_task.map(|snapshot_task| host::block_on(snapshot_task.written)));
        ended
    }

    /// Runs jobs, and starts and installs snapshots, until the applier is stopped or cancelled.
    fn process_jobs(&mut self) -> Result<(), Failure> {
        while !self.progress.is_cancelled.load(Ordering::Relaxed) {
            match host::block_on(self.next_work()) {
                Work::Job(Some(Job::Stop) | None) => break,
                Work::Job(Some(job)) => self.perform_job(job)?,
                Work::Snapshot(written) => {
                    let task = self.snapshot_task.take().expect("its thread has ended");
                    self.finish_snapshot(task, written.ok_or(Failure::Panicked)?)?;
                }
            }
            self.publish_progress();
            self.begin_snapshot_if_due()?;
        }
        Ok(())
    }

    /// Waits for the next job or for the snapshot thread to finish. The snapshot has priority.
    async fn next_work(&mut self) -> Work {
        let Some(snapshot_task) = &mut self.snapshot_task else {
            return Work::Job(self.jobs.recv().await);
        };
        tokio::select! {
            biased;
            written = &mut snapshot_task.written => Work::Snapshot(written.ok()),
            job = self.jobs.recv() => Work::Job(job),
        }
    }

    /// Copies the applied index and the state of the ledger to the shared `Progress`.
    fn publish_progress(&self) {
        self.progress.command_version.store(self.replica.ledger.version(), Ordering::Relaxed);
        let now = self.replica.ledger.index();
        self.progress.index.send_if_modified(|index| std::mem::replace(index, now) != now);
    }

    fn perform_job(&mut self, job: Job) -> Result<(), Failure> {
        match job {
            Job::Apply(position, batch) => {
                self.progress.backlog_bytes.fetch_sub(batch.bytes().len(), Ordering::Relaxed);
                let is_new = self.archive_batch(position, &batch)?;
                // The node may forget this commit, but a backup taken after a kill must include it.
                self.archive.flush()?;
                self.apply_and_answer(position, &batch, is_new)?;
            }
            Job::Fetched(batches) => {
                let before = self.archive.catalog().position;
                for (position, batch) in &batches {
                    self.archive_batch(*position, batch)?;
                }
                // Sync before applying. Otherwise a crash could leave a state machine with its own
                // disk ahead of the archive.
                self.archive.sync()?;
                for (position, batch) in &batches {
                    self.apply_and_answer(*position, batch, *position > before)?;
                }
            }
            Job::Read(reads) => {
                while let Some(read) = reads.pop() {
                    read.answer(Ok(&*self.replica.machine));
                }
            }
            Job::Committed(committed) => {
                self.in_flight.abandon_where(|number, _| number <= committed)
            }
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
                    self.replica.restore_snapshot(&folder)?;
                    info!("{}: has restored a snapshot of {} commands", self.at, header.index);
                }
            }
            Job::Rewrite => self.archive.schedule_rewrite()?,
            // The caller may have given up.
            Job::Backup(reply) => {
                drop(reply.send(self.replica.capture_image(self.archive.catalog().position)?))
            }
            Job::Stop => unreachable!("the loop ends at this job"),
        }
        Ok(())
    }

    /// Appends `batch` to the archive and returns `true`. Returns `false` if the archive has the
    /// batch already, and fails if it has a different batch at `position`.
    fn archive_batch(&mut self, position: u64, batch: &Batch) -> Result<bool, Failure> {
        let is_new = position > self.archive.catalog().position;
        if is_new {
            self.archive.append(position, batch)?;
        } else if self.archive.chain().contradicts(position, batch) {
            return Err(Failure::Contradicted);
        }
        Ok(is_new)
    }

    /// Applies `batch` to the state machine if `is_new`, and answers the callers that wait for it.
    fn apply_and_answer(
        &mut self,
        position: u64,
        batch: &Batch,
        is_new: bool,
    ) -> Result<(), Failure> {
        let id = batch.id();
        let own = (id.proposer == self.proposer).then_some(id.number);
        // A caller stays in `in_flight` until its result is ready, so that its deadline can still
        // end the call when the state machine is slow.
        let answer = |item, result| {
            if let Some(waiter) =
                own.and_then(|number| self.in_flight.take_item_waiter(number, item))
            {
                waiter.answer(result);
            }
        };
        let applied =
            if is_new { self.replica.apply_batch(position, batch, answer) } else { Ok(()) };
        // Callers remain if the batch arrived in a fetched snapshot, which does not contain
        // replies.
        for waiter in own.into_iter().flat_map(|number| self.in_flight.take_batch_waiters(number)) {
            waiter.answer(Err(CallError::Unknown));
        }
        applied
    }

    /// Starts a thread that writes a snapshot, if a snapshot is due and none is being written.
    fn begin_snapshot_if_due(&mut self) -> Result<(), Failure> {
        if self.snapshot_task.is_some()
            || self.is_ahead_of_archive()
            || !self.archive.is_snapshot_due()
        {
            return Ok(());
        }
        let path = self.archive.begin_snapshot()?;
        let image = self.replica.capture_image(self.archive.catalog().position)?;
        let header = image.header;
        let progress = Arc::clone(&self.progress);
        let file = path.clone();
        let checkpoint = Some(self.archive.chain().last_checkpoint());
        let at = self.at;
        let write = move || {
            progress.waiting_for_files(at, || {
                snapshot::write_file(&file, header, checkpoint, image, &progress.is_cancelled)
            })
        };
        let written = host::spawn("snapshot", || run_on_large_stack(write));
        let written = written.map_err(Failure::for_file(&path))?;
        self.snapshot_task = Some(SnapshotTask { path, header, written });
        Ok(())
    }

    /// Installs the snapshot that `task` has written, or logs a warning if the write failed.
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
                Arc::make_mut(&mut self.replica.refusals).forget_up_to(discarded);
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
