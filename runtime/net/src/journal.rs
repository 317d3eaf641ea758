//! The journal of a node with a data folder, from which it continues after a kill.
//!
//! The journal is a write-ahead log. The node records each event before its process handles it
//! (`entry`), and threads write the entries to a store (`writer`). Messages that follow from an
//! event are held back until the event is durable; the node continues in the meantime. Only
//! messages to itself need not wait. When the log has become long, a `snapshot` of the node's state
//! replaces it. After a restart, `restore` reads the snapshot, and `replay` lets the process handle
//! the events since then. Each log begins with a `head`, which describes the log to another version
//! for a `takeover`. If the specification's handling of a restart compensates for the loss of some
//! events, messages wait only for `barriers`, and a kill leaves an `owed_restart`.

mod barriers;
pub(crate) mod entry;
mod error;
mod head;
pub mod history;
pub(crate) mod inquiry;
mod owed_restart;
mod replay;
pub(crate) mod restart_notes;
pub(crate) mod restore;
pub(crate) mod snapshot;
mod takeover;
mod writer;

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use evc_runtime::trace::live::Sent;
use evc_runtime::{Loc, Process, Schema, schema};
use evc_store::{Disk, Note, Notes, StoreError, Untouched};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tracing::{info, warn};

use crate::admission::Unconfirmed;
use crate::config::file_name;
use crate::directory::Directory;
use crate::handshake::MessageId;
use crate::queue::QUEUE_BYTES_MAX;
use crate::receipts::Receipts;
use crate::report::counters::Counters;
use crate::report::instruments::Instrument;
use crate::stop::Stopping;
use crate::versions::lineage::Lineage;
use barriers::{Barrier, Offsets};
use entry::Entry;
use head::Head;
use restart_notes::RestartNotes;
use restore::{Restored, Restorer};
use snapshot::{MessageCounts, Snapshot};
use writer::{Progress, Writer};

pub use error::DataError;
pub use restore::Predecessor;
pub use takeover::Report;

/// The number of bytes of entries that may stay unwritten while no message waits for them.
const LAZY_BYTES_MAX: usize = 1 << 16;

/// How many bytes of entries a busy node collects before it gives them to the writer.
const BUFFER_BYTES_MAX: usize = 1 << 20;

/// How long the entry of a received message may stay unwritten if no outgoing message waits for it.
/// Syncing it at once would delay the next entry that a message does wait for. A log with barriers
/// has no such limit, because a restart compensates for the loss of entries after the last barrier.
const LAZY_TIME_MAX: Duration = Duration::from_millis(20);

/// A snapshot replaces the log once the log has more than this many events and is longer than the
/// last snapshot.
const EVENTS_MAX: u64 = 20_000;

/// The log length in bytes at which a snapshot replaces the log even if it has few events. If the
/// next log reaches this length while the snapshot is being written, the node waits. So a node's
/// start-up time does not depend on its age.
pub(crate) const BYTES_MAX: usize = 16 << 20;

/// How many messages may wait for the disk before the node waits, too.
const HELD_MAX: usize = 1 << 16;

/// An effect that waits until the events before it are durable.
pub(crate) enum Held<M> {
    /// A message to another location.
    Message(Loc, M, Sent),
    /// The link to the location skips this many sequence numbers.
    Gap(Loc, u64),
    /// A callback that requests the state of the node's companion, or shows the node's own state.
    Call(Box<dyn FnOnce() + Send>),
}

/// The journal of a running node.
pub(crate) struct Journal<M> {
    writer: Writer,
    /// The encoded entries that the writer does not have yet.
    buffer: Vec<u8>,
    /// The total number of entries recorded.
    entries: u64,
    /// The number of entries that have been handed to the writer.
    appended: u64,
    /// The length of the entries that the writer has received since it was last fully synced.
    backlog_bytes: usize,
    /// Whether `buffer` holds a barrier, or entries that a message waits for.
    is_urgent: bool,
    /// The deadline by which the buffered entries must be written.
    due: Option<Instant>,
    /// The waiting messages, each with the number of the last entry before it.
    held: VecDeque<(u64, Held<M>)>,
    pub counts: MessageCounts,
    /// The last barrier; `None` if messages wait for all events before them.
    barrier: Option<Barrier>,
    offsets: Offsets,
    /// When the node started. `age_before` is its running time before that, in milliseconds.
    began: Instant,
    age_before: u64,
    /// The node's total running time when it was last recorded.
    age: u64,
    /// Whether the node's state can be stored as a snapshot.
    is_stored: bool,
    /// Whether the messages in the entries are prefixed with their lengths.
    has_lengths: bool,
    /// The number of entries since the last snapshot. `bytes` is their total length.
    since: u64,
    bytes: usize,
    /// The length of the messages that a replay of the log would put into windows again.
    sent_bytes: usize,
    /// Where the journal reports which received messages are durable, if links are reliable.
    receipts: Option<Arc<Receipts>>,
    /// For each batch that is being written, its last entry, and the next message of each sender.
    unsynced_receipts: VecDeque<(u64, BTreeMap<Loc, MessageId>)>,
}

/// How a node opens its data folder.
pub(crate) struct Opening<'o> {
    pub directory: &'o Directory,
    /// Why the node waits for all its peers if the folder is new; `None` if it does not.
    pub if_new: Option<Unconfirmed>,
    /// The parameters that may differ from those in the folder; `None` for all.
    pub changing: Option<&'o [String]>,
    /// The receipts of the node's listener, if its links are reliable.
    pub receipts: Option<Arc<Receipts>>,
    pub stopping: Stopping,
}

/// The journal and the state of a node, as recovered from its data folder.
pub(crate) struct Reopened<P: Process> {
    pub journal: Journal<P::Msg>,
    pub snapshot: Snapshot<P, P::Msg>,
    /// The run ID, by which peers recognise the node.
    pub run: u64,
    pub is_new: bool,
    /// Whether the node has migrated its state from another version or other parameters.
    pub has_taken_over: bool,
    pub lineage: Lineage,
    /// The writer of the [`Lineage::agreement`].
    pub notes: Notes,
    pub restart_notes: RestartNotes,
}

/// Opens the data folder of a node, recovers its state, and starts its journal. If the state does
/// not fit the specification, the folder is left unchanged.
///
/// # Errors
/// If the folder cannot be used, is damaged, or does not fit the specification.
pub(crate) fn open_and_recover<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    restorer: Restorer<'_, P, S>,
    Opening { directory, if_new, changing, receipts, stopping }: Opening<'_>,
) -> Result<Reopened<P>, DataError> {
    let at = restorer.at;
    let schema = restorer.schema;
    let started = Instant::now();
    let folder = folder.join(file_name(at));
    let shown = folder.display().to_string();
    let disk = Disk::open(&folder).map_err(|source| match source.kind() {
        std::io::ErrorKind::WouldBlock => DataError::Busy(shown.clone()),
        _ => DataError::Folder { folder: shown.clone(), source },
    })?;
    let (untouched, kept) = Untouched::read(disk)?;
    let storage = restorer.process.storage();
    let Restored { mut snapshot, head, lineage, repeated, takeover } =
        restorer.restore(&shown, &kept, None)?;
    if let (Some(changing), Some(last), 1..) = (changing, kept.logs.last(), snapshot.events) {
        let last = Head::from_bytes(&last.head).map_err(|it| DataError::unreadable(&shown, it))?;
        let changed = last.changed_parameters(&head).map(str::to_owned);
        let names: Vec<String> = changed.filter(|name| !changing.contains(name)).collect();
        if !names.is_empty() {
            return Err(DataError::Parameters { folder: shown, names });
        }
    }
    let has_barriers = schema::restart(schema).is_some() && receipts.is_none();
    if takeover.is_some() || !has_barriers {
        // Close the epoch, since no restart event is owed: a migrated state needs none, and only a
        // log with barriers can have lost events.
        snapshot.counts.epoch = snapshot.counts.epoch.closed();
    }
    let stored = restart_notes::Stored::read(&kept);
    let stored = stored.map_err(|error| DataError::unreadable(&shown, error))?;
    let restored = kept.notes.get(&Note::Directory).map(|note| directory.restore_from_note(note));
    restored.transpose().map_err(|error| DataError::unreadable(&shown, error))?;
    let mut store = untouched.open(MessageId::restart_guard().run)?;
    for notice in &kept.notices {
        warn!("{at}: {notice}");
    }
    let has_lengths = head.rust_types().is_some();
    let head = head.to_bytes();
    let log = store.begin_log(&head)?;
    if let Some(takeover) = &takeover {
        store.state_writer().store_state(log, &snapshot.to_bytes(schema))?;
        info!("{at}: {takeover}");
        takeover.warnings().for_each(|warning| warn!("{at}: {warning}"));
    }
    let numbers = snapshot.counts.next_numbers();
    // A node that has handled an event was admitted, even if its folder has lost the note about it.
    let if_new = if_new.filter(|_| snapshot.events == 0);
    let restart_notes = stored.record_start(
        at,
        &folder,
        &numbers,
        store.note_writer(),
        if_new,
        stopping.clone(),
    )?;
    let is_new = kept.run.is_none();
    if is_new {
        info!("{at}: begins anew, and keeps its state in `{shown}`");
    } else {
        info!(
            "{at}: goes on after {} events, restored from `{shown}` in {} ms",
            snapshot.events,
            started.elapsed().as_millis()
        );
    }
    if let Err(why) = &storage.shape {
        warn!(
            "{at}: its state cannot be stored, because {why}. So the node keeps all events, and \
             each event makes its next start slower"
        );
    }
    store.take_notices().iter().for_each(|notice| warn!("{at}: {notice}"));
    let run = store.run();
    let notes = store.note_writer();
    let writer = Writer::start(at, head, store, stopping)
        .map_err(|source| DataError::Folder { folder: shown, source })?;
    let batches = kept.logs.iter().flat_map(|log| &log.batches);
    let mut journal = Journal {
        writer,
        buffer: Vec::new(),
        entries: 0,
        appended: 0,
        backlog_bytes: 0,
        is_urgent: false,
        due: None,
        held: VecDeque::new(),
        counts: snapshot.counts.clone(),
        barrier: has_barriers.then(Barrier::default),
        offsets: Offsets::new(numbers.into_keys(), snapshot.counts.epoch.closed()),
        began: Instant::now(),
        age_before: snapshot.age,
        age: snapshot.age,
        is_stored: storage.shape.is_ok(),
        has_lengths,
        since: if takeover.is_some() { 0 } else { repeated },
        bytes: if takeover.is_some() { 0 } else { batches.map(Vec::len).sum() },
        sent_bytes: 0,
        receipts,
        unsynced_receipts: VecDeque::new(),
    };
    journal.append_barrier();
    let has_taken_over = takeover.is_some();
    Ok(Reopened { journal, snapshot, run, is_new, has_taken_over, lineage, notes, restart_notes })
}

impl<M> Journal<M> {
    /// Registers the histogram of the journal's sync times with the node's `counters`.
    pub fn register_metrics(&self, counters: &Counters) {
        let help = "Time to write and sync a batch of events.";
        counters.register("sync", help, Instrument::Histogram(self.writer.sync_times()));
    }

    /// Returns the node's total running time over all starts, in milliseconds.
    fn age(&self) -> u64 {
        let age = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.age_before.saturating_add(age)
    }

    /// Returns the total running time, in milliseconds, that the node will have at `time`.
    pub fn age_at(&self, time: Instant) -> u64 {
        let age = time.saturating_duration_since(self.began).as_millis();
        self.age_before.saturating_add(u64::try_from(age).unwrap_or(u64::MAX))
    }

    /// Records an event, before the process handles it.
    pub fn record<S: Schema<Msg = M>>(&mut self, schema: &S, entry: &Entry<&M>) {
        let age = self.age();
        entry::put_entry(schema, self.has_lengths, age - self.age, entry, &mut self.buffer);
        self.age = age;
        self.entries += 1;
        self.since += 1;
        match entry {
            Entry::Received(from, message_id, _) => self.counts.record_received(*from, *message_id),
            Entry::Initial(msg) => self.counts.record_initial(schema.header(msg)),
            Entry::Own | Entry::Action(_) | Entry::Due(_) => {}
            Entry::Barrier => unreachable!("a barrier is no event"),
        }
        // The sender relies on its message being kept. Events that the node causes itself need no
        // deadline, because it can replay them.
        if matches!(entry, Entry::Received(..) | Entry::Initial(_)) && self.barrier.is_none() {
            self.due.get_or_insert_with(|| Instant::now() + LAZY_TIME_MAX);
        }
        if self.buffer.len() > BUFFER_BYTES_MAX {
            self.flush_buffer();
        }
    }

    /// Appends a barrier, so that later messages wait until all events so far are durable. Does
    /// nothing in a log without barriers, where messages always wait. The sync begins at once, so
    /// that it can overlap with the answers to earlier messages.
    pub fn append_barrier(&mut self) {
        let Some(barrier) = &mut self.barrier else { return };
        entry::put_barrier(&mut self.buffer);
        self.entries += 1;
        self.counts.epoch.advance();
        *barrier = Barrier { entry: self.entries, messages: 0 };
        self.is_urgent = true;
    }

    /// Records that the node will send no more messages, so that its next snapshot counts as
    /// complete.
    pub fn close_epoch(&mut self) {
        self.counts.epoch = self.counts.epoch.closed();
    }

    /// Holds back `msg` for the location `to` until the events that it depends on are durable:
    /// those before the last barrier or, without barriers, all events so far.
    pub fn hold_message(&mut self, to: Loc, msg: M, sent: Sent) {
        // The log accounts only for the numbers of messages to locations that it knows.
        let is_accounted =
            |barrier: &Barrier| barrier.has_room() && self.counts.sent.contains_key(&to);
        if !self.barrier.as_ref().is_none_or(is_accounted) {
            self.append_barrier();
        }
        let needed = self.barrier.as_mut().map_or(self.entries, |barrier| {
            barrier.messages += 1;
            barrier.entry
        });
        self.is_urgent |= needed > self.appended;
        *self.counts.sent.entry(to).or_default() += 1;
        match self.offsets.advance_to_epoch(to, self.counts.epoch) {
            0 => {}
            gap => self.held.push_back((needed, Held::Gap(to, gap))),
        }
        self.held.push_back((needed, Held::Message(to, msg, sent)));
    }

    /// Holds back `call` until all events so far are durable.
    pub fn call_when_durable(&mut self, call: Box<dyn FnOnce() + Send>) {
        self.is_urgent = true;
        self.held.push_back((self.entries, Held::Call(call)));
    }

    /// Takes the next held item, if the events before it are durable.
    pub fn release_next(&mut self) -> Option<Held<M>> {
        let (entry, _) = self.held.front()?;
        if *entry > self.writer.synced_entries() {
            None
        } else {
            self.held.pop_front().map(|(_, held)| held)
        }
    }

    /// Iterates over the messages to `to` that are held back.
    pub fn held_for(&self, to: Loc) -> impl Iterator<Item = &M> {
        self.held.iter().filter_map(move |(_, held)| match held {
            Held::Message(destination, msg, _) if *destination == to => Some(msg),
            Held::Message(..) | Held::Gap(..) | Held::Call(_) => None,
        })
    }

    /// Lets the listener acknowledge the messages whose events have become durable.
    pub fn report_receipts(&mut self) {
        let Some(receipts) = &self.receipts else { return };
        let is_synced = |(entry, _): &mut (u64, _)| *entry <= self.writer.synced_entries();
        while let Some((_, next_received)) = self.unsynced_receipts.pop_front_if(is_synced) {
            receipts.record_durable(&next_received);
        }
    }

    /// Returns whether the buffer holds a barrier, or entries that a message waits for.
    pub fn is_urgent(&self) -> bool {
        self.is_urgent
    }

    /// Hands the buffered entries to the writer if they are urgent, large or overdue.
    pub fn flush_if_needed(&mut self) {
        let is_due = || self.due.is_some_and(|due| due <= Instant::now());
        if self.is_urgent || self.buffer.len() > LAZY_BYTES_MAX || is_due() {
            self.flush_buffer();
        }
    }

    /// Returns the deadline by which the buffered entries must be written, if there is one.
    pub fn flush_deadline(&self) -> Option<Instant> {
        self.due
    }

    /// Hands all buffered entries to the writer.
    fn flush_buffer(&mut self) {
        if !self.buffer.is_empty() {
            self.bytes += self.buffer.len();
            if self.is_synced() {
                self.backlog_bytes = 0;
            }
            self.backlog_bytes += self.buffer.len();
            self.appended = self.entries;
            if self.receipts.is_some() {
                self.unsynced_receipts.push_back((self.entries, self.counts.next_received.clone()));
            }
            let room = Vec::with_capacity(self.buffer.len());
            self.writer.append(std::mem::replace(&mut self.buffer, room), self.entries);
        }
        (self.is_urgent, self.due) = (false, None);
    }

    /// Counts a message of `bytes` bytes to another node.
    pub fn count_sent_bytes(&mut self, bytes: usize) {
        self.sent_bytes += if self.receipts.is_some() { bytes } else { 0 };
    }

    /// Returns whether a snapshot should replace the log now.
    pub fn needs_snapshot(&self) -> bool {
        let has_sent_much = self.sent_bytes > QUEUE_BYTES_MAX / 2;
        let is_long = self.since > EVENTS_MAX || self.bytes > BYTES_MAX || has_sent_much;
        if !self.is_stored || !is_long {
            return false;
        }
        let (progress, last) = self.writer.snapshot_status();
        progress == Progress::Written && self.bytes + self.sent_bytes > last
    }

    /// Returns whether all entries that were handed to the writer are durable.
    fn is_synced(&self) -> bool {
        self.writer.synced_entries() >= self.appended
    }

    /// Returns whether the node must wait for the disk. It must if too many messages or entries are
    /// pending, or if a snapshot is still being written and the new log has become long, too.
    pub fn is_full(&self) -> bool {
        if self.held.len() > HELD_MAX || self.backlog_bytes > BYTES_MAX && !self.is_synced() {
            return true;
        }
        if self.bytes <= BYTES_MAX {
            return false;
        }
        let (progress, last) = self.writer.snapshot_status();
        progress == Progress::Writing && self.bytes > last
    }

    /// Starts to replace the log by a snapshot of the node after all events so far. `state` encodes
    /// the snapshot, given the states of the clients. If there is a companion `client`, its state
    /// is requested after the messages that are now held have been sent.
    pub fn save_snapshot(
        &mut self,
        client: Option<&CompanionHandle>,
        state: impl FnOnce(BTreeMap<Loc, Vec<u8>>) -> Vec<u8> + Send + 'static,
    ) {
        self.flush_buffer();
        (self.since, self.bytes, self.sent_bytes) = (0, 0, 0);
        let saving = self.writer.begin_snapshot();
        let Some(CompanionHandle { at, ask }) = client else {
            saving.finish(|| state(BTreeMap::new()));
            return;
        };
        let at = *at;
        let ask = ask.clone();
        let after = self.counts.sent.get(&at).copied().unwrap_or(0);
        let finish =
            Box::new(move |bytes| saving.finish(move || state(BTreeMap::from([(at, bytes)]))));
        // The state is not needed if the client has ended.
        let tell = move || drop(ask.send(Request { after, finish }));
        self.held.push_back((self.entries, Held::Call(Box::new(tell))));
    }

    /// Returns whether the log contains events or barriers that a snapshot could replace.
    pub fn has_events(&self) -> bool {
        self.is_stored && (self.since > 0 || self.barrier.is_some())
    }

    /// Whether a snapshot has been started but is not yet written.
    pub fn is_saving(&self) -> bool {
        self.writer.snapshot_status().0 != Progress::Written
    }

    /// Returns whether the snapshot in progress is waiting for the state of the node's companion.
    pub fn awaits_client(&self) -> bool {
        self.writer.snapshot_status().0 == Progress::Expected
    }

    /// Waits until more held messages may be released, or the writer has failed.
    pub fn changed(&self) -> impl Future<Output = ()> + Send + use<M> {
        self.writer.changed()
    }

    /// Returns whether the writer has ended, so that nothing more can be written.
    pub fn has_ended(&self) -> bool {
        self.writer.has_ended()
    }

    /// Writes all entries and closes the journal. Returns the held items, which may now be
    /// released.
    ///
    /// # Errors
    /// If not everything could be written; then no message may leave.
    pub async fn close(mut self) -> Result<impl Iterator<Item = Held<M>>, StoreError> {
        self.flush_buffer();
        self.writer.close().await?;
        Ok(self.held.into_iter().map(|(_, held)| held))
    }

    /// Closes the journal as dropping it would, but returns only when the data folder is unlocked.
    ///
    /// # Errors
    /// If a write has failed.
    pub async fn discard(self) -> Result<(), StoreError> {
        self.writer.close().await
    }
}

/// The handle with which a node asks its companion for the companion's state.
pub(crate) struct CompanionHandle {
    pub at: Loc,
    pub ask: mpsc::UnboundedSender<Request>,
}

/// A node's request for the state of its client.
pub(crate) struct Request {
    /// The number of messages from the node that the client must have received before it reports
    /// its state.
    pub after: u64,
    pub finish: Box<dyn FnOnce(Vec<u8>) + Send>,
}
