//! The threads that write a node's log and snapshots.
//!
//! Each log thread writes and syncs one batch at a time. While all these threads are busy, the node
//! continues, and the entries that it submits in the meantime become the next batch (group commit).
//! A snapshot is computed and written by a separate thread, so that the log never waits for it.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use evc_runtime::{Loc, stack};
use evc_store::{Notice, Placed, States, Store, StoreError};
use tokio::sync::Notify;
use tracing::warn;

use crate::host::{self, Condvar};
use crate::report::instruments::Histogram;
use crate::stop::Stopping;

/// How many batches can be written at the same time. With a limit of one, each batch would wait for
/// the previous write, which has often just begun.
const WRITES_MAX: usize = 2;

/// A job for the threads of the log.
enum Job {
    /// Write these encoded entries. The number is that of the last entry.
    Entries(Vec<u8>, u64),
    /// Begin a new log. The snapshot with this number will replace all earlier logs.
    Log(u64),
    /// A snapshot could not be written, so the node must stop.
    Failed(StoreError),
}

/// A function that writes a snapshot, which replaces everything before the new log.
type WriteState = Box<dyn FnOnce(&[u8]) -> Result<(), StoreError> + Send>;

struct Shared {
    at: Loc,
    stopping: Stopping,
    waiting: Mutex<Waiting>,
    /// Notifies the threads of the log of work.
    work: Condvar,
    /// Notifies the snapshot thread that the new log has begun, or that logging has ended.
    begun: Condvar,
    /// The number of entries that are durable.
    synced: AtomicU64,
    /// Notifies the node that `synced` has changed, a snapshot is written, or logging has ended.
    changed: Notify,
    syncs: Histogram,
}

#[derive(Default)]
struct Waiting {
    jobs: VecDeque<Job>,
    /// The number of log threads. `idle` counts those that wait for work.
    threads: usize,
    idle: usize,
    state: Progress,
    /// The number of the snapshot that is expected.
    number: u64,
    /// The function that writes the expected snapshot; set once the new log has begun.
    keep: Option<WriteState>,
    /// The length of the last snapshot in bytes.
    state_bytes: usize,
    /// Whether the node has ended.
    closed: bool,
    /// Whether logging has ended. `failure` holds the reason, unless the node closed the log.
    has_ended: bool,
    failure: Option<StoreError>,
}

/// The log, which only one thread changes at a time.
struct Log {
    store: Store,
    /// The batches that might not survive a crash, each as its batch number and the number of its
    /// last entry.
    unsynced: VecDeque<(u64, u64)>,
    /// Whether a thread waits until no batch is being written.
    is_awaited: bool,
    /// Whether a change of the store has failed. A later batch would follow a gap, yet syncing it
    /// would mark all earlier entries as synced.
    has_failed: bool,
}

impl Log {
    /// Applies `change` to the store. If it fails or panics, the log stays marked as failed.
    fn change_store<T>(
        &mut self,
        change: impl FnOnce(&mut Store) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        self.has_failed = true;
        let changed = change(&mut self.store)?;
        self.has_failed = false;
        Ok(changed)
    }
}

/// The log, with the condition variable on which its threads wait for each other.
struct SharedLog {
    log: Mutex<Log>,
    /// Notifies a thread that no batch is being written, or that the log has ended.
    idle: Condvar,
}

impl SharedLog {
    fn new(store: Store) -> Self {
        let log = Log { store, unsynced: VecDeque::new(), is_awaited: false, has_failed: false };
        Self { log: Mutex::new(log), idle: Condvar::default() }
    }

    fn lock(&self) -> MutexGuard<'_, Log> {
        // After a panic, nothing more is written.
        host::lock(&self.log)
    }

    /// Waits until no batch is being written. Other threads may take jobs in the meantime.
    fn wait_idle(&self, mut log: MutexGuard<'_, Log>) {
        log.is_awaited = true;
        drop(self.idle.wait(&self.log, log));
    }
}

/// The progress of storing a snapshot of the node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Progress {
    /// The last snapshot has been written.
    #[default]
    Written,
    /// The node waits for the state of its client.
    Expected,
    /// The snapshot is being written.
    Writing,
}

impl Shared {
    fn new(at: Loc, stopping: Stopping) -> Self {
        Self {
            at,
            stopping,
            waiting: Mutex::default(),
            work: Condvar::default(),
            begun: Condvar::default(),
            synced: AtomicU64::new(0),
            changed: Notify::new(),
            syncs: Histogram::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Waiting> {
        // No code under the lock can panic and leave an inconsistent state.
        host::lock(&self.waiting)
    }

    /// Takes the next job, if there is one and logging has not ended.
    fn take_job(&self) -> Option<Job> {
        let mut waiting = self.lock();
        if waiting.has_ended { None } else { waiting.jobs.pop_front() }
    }

    /// Waits until a job is queued. Returns `false` if the thread should end instead.
    fn wait_for_job(&self) -> bool {
        let mut waiting = self.lock();
        while waiting.jobs.is_empty() && !waiting.closed && !waiting.has_ended {
            waiting.idle += 1;
            waiting = self.work.wait(&self.waiting, waiting);
            waiting.idle -= 1;
        }
        !waiting.jobs.is_empty() && !waiting.has_ended
    }

    /// Executes jobs until logging ends; this is the main loop of a log thread. Jobs are taken
    /// while the log's lock is held, so batches are written in the order of the jobs.
    fn run_log_thread(&self, head: &[u8], shared_log: &SharedLog) -> Result<(), StoreError> {
        let mut batch_writer = shared_log.lock().store.batch_writer();
        loop {
            let mut log = shared_log.lock();
            if log.has_failed {
                return Ok(());
            }
            let Some(job) = self.take_job() else {
                drop(log);
                if !self.wait_for_job() {
                    return Ok(());
                }
                continue;
            };
            let is_idle = log.store.is_idle();
            let stopwatch = self.syncs.start();
            match job {
                Job::Entries(entries, last) => {
                    match log.change_store(|store| store.place_batch(&entries))? {
                        Some(placed) => {
                            log.unsynced.push_back((placed.number(), last));
                            drop(log);
                            batch_writer.write(&placed)?;
                            self.record_written_batch(shared_log, &placed)?;
                        }
                        None => {
                            stopwatch.cancel();
                            self.lock().jobs.push_front(Job::Entries(entries, last));
                            shared_log.wait_idle(log);
                        }
                    }
                }
                Job::Log(_) if !is_idle => {
                    stopwatch.cancel();
                    self.lock().jobs.push_front(job);
                    shared_log.wait_idle(log);
                }
                Job::Log(expected) => {
                    log.change_store(|store| self.begin_new_log(head, store, expected))?
                }
                Job::Failed(error) => return Err(error),
            }
            self.log_notices(&batch_writer.take_notices());
        }
    }

    /// Records that a batch is written, and tells the node which entries are durable now.
    fn record_written_batch(
        &self,
        shared_log: &SharedLog,
        placed: &Placed,
    ) -> Result<(), StoreError> {
        let mut log = shared_log.lock();
        // The other thread may have failed while this one wrote.
        if log.has_failed {
            return Ok(());
        }
        log.change_store(|store| store.mark_written(placed))?;
        let synced = log.store.synced_up_to();
        let mut last = None;
        while let Some((_, entry)) = log.unsynced.pop_front_if(|(number, _)| *number < synced) {
            last = Some(entry);
        }
        let is_awaited = log.store.is_idle() && std::mem::take(&mut log.is_awaited);
        let notices = log.store.take_notices();
        drop(log);
        if is_awaited {
            shared_log.idle.notify_one();
        }
        if let Some(last) = last {
            // Another thread may have stored a greater number in the meantime.
            self.synced.fetch_max(last, Ordering::Release);
            self.changed.notify_one();
        }
        self.log_notices(&notices);
        Ok(())
    }

    /// Begins a new log, and prepares the function that writes the snapshot numbered `expected`,
    /// which will precede it.
    fn begin_new_log(
        &self,
        head: &[u8],
        store: &mut Store,
        expected: u64,
    ) -> Result<(), StoreError> {
        let at = self.at;
        let log = store.begin_log(head)?;
        let states = store.state_writer();
        let keep: WriteState = Box::new(move |state| store_snapshot(at, states, log, state));
        let mut waiting = self.lock();
        // A snapshot with another number covers other events, so it must not use this log.
        if waiting.number == expected {
            waiting.keep = Some(keep);
        }
        drop(waiting);
        self.begun.notify_one();
        self.log_notices(&store.take_notices());
        Ok(())
    }

    fn log_notices(&self, notices: &[Notice]) {
        for notice in notices {
            warn!("{}: {notice}", self.at);
        }
    }

    /// Ends all log threads, because one of them has failed with `error`.
    fn fail_all_threads(&self, shared_log: &SharedLog, error: StoreError) {
        let mut waiting = self.lock();
        waiting.has_ended = true;
        waiting.failure.get_or_insert(error);
        waiting.jobs.clear();
        drop(waiting);
        self.work.notify_all();
        // The thread that holds the lock looks for jobs before it waits.
        drop(shared_log.lock());
        shared_log.idle.notify_all();
    }

    /// Records that a thread of the log has ended.
    fn record_thread_exit(&self) {
        let mut waiting = self.lock();
        waiting.threads -= 1;
        waiting.has_ended |= waiting.threads == 0;
        if waiting.has_ended {
            // Drop the snapshot writer, because it keeps the data folder locked.
            waiting.keep = None;
        }
        drop(waiting);
        self.begun.notify_one();
        self.changed.notify_one();
    }

    /// Computes a snapshot with `state`, and writes it once the new log has begun.
    fn write_snapshot(&self, state: impl FnOnce() -> Vec<u8> + Send) {
        // A state may be nested deeper than the stack of this thread allows.
        let written = catch_unwind(AssertUnwindSafe(|| {
            let state = stack::ample(state);
            let keep = self.wait_for_snapshot_writer();
            let write = || keep.map(|keep| keep(&state).map(|()| state.len())).transpose();
            self.stopping.waiting_for_files(self.at, write)
        }));
        let mut waiting = self.lock();
        waiting.state = Progress::Written;
        match written.unwrap_or_else(|_| Err(panic_error(self.at))) {
            Ok(length) => waiting.state_bytes = length.unwrap_or(waiting.state_bytes),
            Err(error) => {
                drop(waiting);
                self.push_job(Job::Failed(error));
            }
        }
        self.changed.notify_one();
    }

    /// Waits until the new log has begun, and returns the function that writes the snapshot; `None`
    /// if logging has ended.
    fn wait_for_snapshot_writer(&self) -> Option<WriteState> {
        let mut waiting = self.lock();
        while waiting.keep.is_none() && !waiting.has_ended {
            waiting = self.begun.wait(&self.waiting, waiting);
        }
        waiting.keep.take()
    }

    /// Cancels the snapshot, and keeps the log.
    fn cancel_snapshot(&self) {
        let mut waiting = self.lock();
        (waiting.state, waiting.keep) = (Progress::Written, None);
        waiting.number += 1;
        drop(waiting);
        self.changed.notify_one();
    }

    /// Tells the log threads to end once everything is written.
    fn close(&self) {
        self.lock().closed = true;
        self.work.notify_all();
    }

    /// Queues `job` for the log threads. Entries are merged into the last queued batch, if there is
    /// one.
    fn push_job(&self, job: Job) {
        let mut waiting = self.lock();
        if waiting.has_ended {
            return;
        }
        match (waiting.jobs.back_mut(), job) {
            (Some(Job::Entries(entries, last)), Job::Entries(more, new)) => {
                entries.extend(more);
                *last = new;
                return;
            }
            (_, job) => waiting.jobs.push_back(job),
        }
        let is_idle = waiting.idle > 0;
        drop(waiting);
        if is_idle {
            self.work.notify_one();
        }
    }
}

/// Stores `state` as the snapshot that precedes the log `number`, and logs the store's notices.
fn store_snapshot(
    at: Loc,
    mut states: States,
    number: u64,
    state: &[u8],
) -> Result<(), StoreError> {
    states.store_state(number, state)?;
    states.take_notices().iter().for_each(|notice| warn!("{at}: {notice}"));
    Ok(())
}

/// Returns the error that reports a panic in a writer thread of the node `at`.
fn panic_error(at: Loc) -> StoreError {
    let source = std::io::Error::other("a bug in this program ended its log");
    StoreError::System { action: "write the state of", path: at.to_string(), source }
}

/// The node's handle to the writer threads. When it is dropped, they write the pending entries and
/// end.
pub(crate) struct Writer(Arc<Shared>);

impl Writer {
    /// Starts the threads for the node `at`; `head` describes the node in each log.
    ///
    /// # Errors
    /// If the system provides no thread.
    pub fn start(
        at: Loc,
        head: Vec<u8>,
        store: Store,
        stopping: Stopping,
    ) -> std::io::Result<Self> {
        let shared = Arc::new(Shared::new(at, stopping));
        let shared_log = Arc::new((head, SharedLog::new(store)));
        // If a thread cannot be started, dropping this writer ends the earlier threads.
        let writer = Self(Arc::clone(&shared));
        for _ in 0..WRITES_MAX {
            let worker = Arc::clone(&shared);
            let shared_log = Arc::clone(&shared_log);
            shared.lock().threads += 1;
            host::spawn(&format!("log of {at}"), move || {
                let (head, log) = &*shared_log;
                let write =
                    || worker.stopping.waiting_for_files(at, || worker.run_log_thread(head, log));
                let written = catch_unwind(AssertUnwindSafe(write));
                if let Err(error) = written.unwrap_or_else(|_| Err(panic_error(at))) {
                    worker.fail_all_threads(log, error);
                }
                // It keeps the folder locked.
                drop(shared_log);
                worker.record_thread_exit();
            })?;
        }
        Ok(writer)
    }

    /// Queues the encoded `entries` for writing. `last` is the number of the last entry.
    pub fn append(&self, entries: Vec<u8>, last: u64) {
        self.0.push_job(Job::Entries(entries, last));
    }

    /// Starts a new log, and returns the handle that writes the snapshot to replace all earlier
    /// logs.
    pub fn begin_snapshot(&self) -> Saving {
        let mut waiting = self.0.lock();
        // Otherwise the thread of an older snapshot would write that snapshot in place of this one.
        assert_eq!(waiting.state, Progress::Written, "states are stored one after the other");
        (waiting.state, waiting.keep) = (Progress::Expected, None);
        waiting.number += 1;
        let number = waiting.number;
        drop(waiting);
        self.0.push_job(Job::Log(number));
        Saving { shared: Arc::clone(&self.0), has_come: false }
    }

    /// Returns the progress of the current snapshot, and the length of the last snapshot that was
    /// written.
    pub fn snapshot_status(&self) -> (Progress, usize) {
        let waiting = self.0.lock();
        (waiting.state, waiting.state_bytes)
    }

    /// The number of entries that are durable.
    pub fn synced_entries(&self) -> u64 {
        self.0.synced.load(Ordering::Acquire)
    }

    /// Returns the histogram of the times taken to make a batch, or the start of a log, durable.
    pub fn sync_times(&self) -> Histogram {
        self.0.syncs.clone()
    }

    /// Waits until more entries are durable, a snapshot is written, or a log thread has ended.
    pub fn changed(&self) -> impl Future<Output = ()> + Send + use<> {
        let shared = Arc::clone(&self.0);
        async move { shared.changed.notified().await }
    }

    /// Returns whether logging has ended. Unless the writer is closed, that happens only after an
    /// error.
    pub fn has_ended(&self) -> bool {
        self.0.lock().has_ended
    }

    /// Writes the remaining jobs, and ends the threads.
    ///
    /// # Errors
    /// If not everything could be written.
    pub async fn close(self) -> Result<(), StoreError> {
        self.0.close();
        loop {
            {
                let mut waiting = self.0.lock();
                // The folder is free when all threads have finished.
                if waiting.state != Progress::Writing && waiting.threads == 0 {
                    return waiting.failure.take().map_or(Ok(()), Err);
                }
            }
            self.changed().await;
        }
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// A snapshot that has been started. If it is dropped before [`Saving::finish`], the log is kept.
pub(crate) struct Saving {
    shared: Arc<Shared>,
    has_come: bool,
}

impl Saving {
    /// Spawns a thread that computes the snapshot with `state` and writes it, since both take time.
    pub fn finish(mut self, state: impl FnOnce() -> Vec<u8> + Send + 'static) {
        self.has_come = true;
        self.shared.lock().state = Progress::Writing;
        let at = self.shared.at;
        let shared = Arc::clone(&self.shared);
        if let Err(error) =
            host::spawn(&format!("state of {at}"), move || shared.write_snapshot(state))
        {
            warn!("{at}: its state cannot be written now, because there is no thread: {error}");
            self.shared.cancel_snapshot();
        }
    }
}

impl Drop for Saving {
    fn drop(&mut self) {
        if !self.has_come {
            self.shared.cancel_snapshot();
        }
    }
}
