//! The journal of a node with a data folder, from which it continues after a kill.
//!
//! The journal is a write-ahead log. The node records each event before its process handles it
//! (`entry`), and threads write the entries to a store (`writer`). Messages that follow from an
//! event are held back until the event is durable; the node continues in the meantime. Only
//! messages to itself need not wait. When the log has become long, a `snapshot` of the node's state
//! replaces it. After a restart, `restore` reads the snapshot, and `replay` lets the process handle
//! the events since then. Each log begins with a `head`, which describes the log to another version
//! for a `takeover`. If a restart makes up for some events, messages wait only for `barriers`,
//! and a kill leaves an `owed_restart`.

pub(crate) mod admission;
mod barriers;
pub(crate) mod entry;
mod error;
mod head;
pub mod history;
pub(crate) mod inquiry;
pub(crate) mod note_writer;
mod owed_restart;
mod replay;
pub(crate) mod restart_notes;
pub(crate) mod restore;
pub(crate) mod snapshot;
pub(crate) mod starts;
mod takeover;
mod writer;

use std::collections::{BTreeMap, VecDeque};
use std::path::Path;
use std::time::Duration;

use evc_runtime::trace::live::Sent;
use evc_runtime::{Loc, Process, Schema, schema};
use evc_store::{Disk, Note, Notes, StoreError, Untouched};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tracing::{info, warn};

use crate::cluster::stop::Stopping;
use crate::config::file_name;
use crate::directory::Directory;
use crate::report::counters::Counters;
use crate::report::instruments::Instrument;
use crate::transport::handshake::MessageId;
use crate::versions::lineage::Lineage;
use barriers::{Barrier, Offsets};
use entry::Entry;
use restart_notes::RestartNotes;
use restore::{Restored, Restorer};
use snapshot::{MessageCounts, Snapshot};
use writer::{Progress, Writer};

pub use error::DataError;
pub use restore::Predecessor;
pub use takeover::Report;

/// How many bytes of entries may wait when no message waits for them.
const LAZY_BYTES_MAX: usize = 1 << 16;

/// How many bytes of entries a busy node collects before it gives them to the writer.
const BUFFER_BYTES_MAX: usize = 1 << 20;

/// How long the entry of a received message may stay unwritten if no outgoing message waits for it.
/// Syncing it at once would delay the next entry that a message does wait for. A log with barriers
/// has no such limit, because a restart makes up for the entries after the last barrier.
const LAZY_TIME_MAX: Duration = Duration::from_millis(20);

/// A log that has this many events and is longer than the last state is replaced by a state.
const EVENTS_MAX: u64 = 20_000;

/// The length in bytes at which a state replaces the log even after fewer events. While the state
/// is written, the next log can become as long; then the node waits. So the time in which a node
/// starts does not depend on its age.
pub(crate) const BYTES_MAX: usize = 16 << 20;

/// How many messages may wait for the disk before the node waits, too.
const HELD_MAX: usize = 1 << 16;

/// An effect that waits until the events before it are durable.
pub(crate) enum Held<M> {
    /// A message to another location.
    Message(Loc, M, Sent),
    /// The link to a location skips so many numbers.
    Gap(Loc, u64),
    /// The node asks its client for the client's state, or shows its own.
    Call(Box<dyn FnOnce() + Send>),
}

/// The journal of a running node.
pub(crate) struct Journal<M> {
    writer: Writer,
    /// The encoded entries that the writer does not have yet.
    buffer: Vec<u8>,
    /// The number of all entries.
    entries: u64,
    /// The number of the entries that the writer has.
    appended: u64,
    /// The length of the entries that the writer has received since it was last fully synced.
    backlog_bytes: usize,
    /// Whether the writer lacks a barrier, or entries for which a message waits.
    is_urgent: bool,
    /// When the entries have to be written in any case.
    due: Option<Instant>,
    /// The waiting messages, each with the number of the last entry before it.
    held: VecDeque<(u64, Held<M>)>,
    pub counts: MessageCounts,
    /// The last barrier; `None` if messages wait for all events before them.
    barrier: Option<Barrier>,
    offsets: Offsets,
    /// When the node started, and how long it had run before.
    began: Instant,
    age_before: u64,
    /// The node's total running time when it was last recorded.
    age: u64,
    /// Whether states can be stored.
    is_stored: bool,
    /// Whether the messages in the entries have lengths.
    has_lengths: bool,
    /// The entries since the last state, and their length.
    since: u64,
    bytes: usize,
}

/// A node that continues from its data folder.
pub(crate) struct Reopened<P: Process> {
    pub journal: Journal<P::Msg>,
    pub snapshot: Snapshot<P, P::Msg>,
    /// The number by which others recognise the node.
    pub run: u64,
    pub is_new: bool,
    /// Whether it has taken over from another version, or from other parameters.
    pub has_taken_over: bool,
    pub lineage: Lineage,
    /// The writer of the [`Lineage::agreement`].
    pub notes: Notes,
    pub restart_notes: RestartNotes,
}

/// Opens the folder of a node, and recovers its state. If the state does not fit, nothing in the
/// folder changes.
///
/// # Errors
/// If the folder cannot be used, is damaged, or does not fit the specification.
pub(crate) fn open<P: Process, S: Schema<Msg = P::Msg>>(
    folder: &Path,
    restorer: Restorer<'_, P, S>,
    directory: &Directory,
    is_founder: bool,
    stopping: Stopping,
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
    let has_barriers = schema::restart(schema).is_some();
    if takeover.is_some() || !has_barriers {
        // The state of a takeover owes no restart, and only a log with barriers can lack events.
        snapshot.counts.epoch = snapshot.counts.epoch.closed();
    }
    let stored = restart_notes::Stored::read(&kept);
    let stored = stored.map_err(|error| DataError::unreadable(&shown, error))?;
    let restored = kept.notes.get(&Note::Directory).map(|note| directory.restore(note));
    restored.transpose().map_err(|error| DataError::unreadable(&shown, error))?;
    let mut store = untouched.open(MessageId::restart_guard().run)?;
    kept.notices.iter().for_each(|notice| warn!("{at}: {notice}"));
    let has_lengths = head.rust_types().is_some();
    let head = head.bytes();
    let log = store.begin(&head)?;
    if let Some(takeover) = &takeover {
        store.states().keep(log, &snapshot.save(schema))?;
        info!("{at}: {takeover}");
        takeover.warnings().for_each(|warning| warn!("{at}: {warning}"));
    }
    let numbers = snapshot.counts.next_numbers();
    // A node that has handled an event was admitted, even if its folder has lost the note about it.
    let is_founding = is_founder && snapshot.events == 0;
    let restart_notes =
        stored.renew(at, &folder, &numbers, store.notes(), is_founding, stopping.clone())?;
    let is_new = kept.run.is_none();
    if is_new {
        info!("{at}: keeps its state in `{shown}`");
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
    store.notices().iter().for_each(|notice| warn!("{at}: {notice}"));
    let run = store.run();
    let notes = store.notes();
    let writer = Writer::start(at, head, store, stopping)
        .map_err(|source| DataError::Folder { folder: shown, source })?;
    let batches = kept.logs.iter().flat_map(|log| &log.batches).filter(|_| takeover.is_none());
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
        bytes: batches.map(Vec::len).sum(),
    };
    journal.barrier();
    let has_taken_over = takeover.is_some();
    Ok(Reopened { journal, snapshot, run, is_new, has_taken_over, lineage, notes, restart_notes })
}

impl<M> Journal<M> {
    /// Adds the times of its syncs to the metrics of the node.
    pub fn register(&self, counters: &Counters) {
        let help = "Time to write and sync a batch of events.";
        counters.register("sync", help, Instrument::Histogram(self.writer.syncs()));
    }

    /// How long the node has run, in milliseconds.
    fn age(&self) -> u64 {
        let age = u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.age_before.saturating_add(age)
    }

    /// Its age at a later time.
    pub fn age_at(&self, time: Instant) -> u64 {
        let age = time.saturating_duration_since(self.began).as_millis();
        self.age_before.saturating_add(u64::try_from(age).unwrap_or(u64::MAX))
    }

    /// Records an event, before the process handles it.
    pub fn record<S: Schema<Msg = M>>(&mut self, schema: &S, entry: &Entry<&M>) {
        let age = self.age();
        entry::put(schema, self.has_lengths, age - self.age, entry, &mut self.buffer);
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
            self.write();
        }
    }

    /// Lets later messages wait for all events so far. Without barriers, they do so anyway. The
    /// sync begins at once, so that it can overlap with the answers to earlier messages.
    pub fn barrier(&mut self) {
        let Some(barrier) = &mut self.barrier else { return };
        entry::put_barrier(&mut self.buffer);
        self.entries += 1;
        self.counts.epoch.advance();
        *barrier = Barrier { entry: self.entries, messages: 0 };
        self.is_urgent = true;
    }

    /// Records that the node sends no more messages, so that its next state lacks no event.
    pub fn close_epoch(&mut self) {
        self.counts.epoch = self.counts.epoch.closed();
    }

    /// Holds a message to another location back until the events that it needs are durable: those
    /// before the last barrier, or else all so far.
    pub fn hold(&mut self, to: Loc, msg: M, sent: Sent) {
        // The log accounts only for the numbers of messages to locations that it knows.
        let is_accounted =
            |barrier: &Barrier| barrier.has_room() && self.counts.sent.contains_key(&to);
        if !self.barrier.as_ref().is_none_or(is_accounted) {
            self.barrier();
        }
        let needed = self.barrier.as_mut().map_or(self.entries, |barrier| {
            barrier.messages += 1;
            barrier.entry
        });
        self.is_urgent |= needed > self.appended;
        *self.counts.sent.entry(to).or_default() += 1;
        match self.offsets.gap(to, self.counts.epoch) {
            0 => {}
            gap => self.held.push_back((needed, Held::Gap(to, gap))),
        }
        self.held.push_back((needed, Held::Message(to, msg, sent)));
    }

    /// Holds a call back until all events so far are durable.
    pub fn when_durable(&mut self, call: Box<dyn FnOnce() + Send>) {
        self.is_urgent = true;
        self.held.push_back((self.entries, Held::Call(call)));
    }

    /// Takes the next held item, if the events before it are durable.
    pub fn release(&mut self) -> Option<Held<M>> {
        let (entry, _) = self.held.front()?;
        if *entry > self.writer.synced() {
            None
        } else {
            self.held.pop_front().map(|(_, held)| held)
        }
    }

    /// Whether the writer lacks a barrier, or entries for which a message waits.
    pub fn is_urgent(&self) -> bool {
        self.is_urgent
    }

    /// Gives the entries to the writer if they are urgent, long, or have waited long enough.
    pub fn flush(&mut self) {
        let is_due = || self.due.is_some_and(|due| due <= Instant::now());
        if self.is_urgent || self.buffer.len() > LAZY_BYTES_MAX || is_due() {
            self.write();
        }
    }

    /// When the entries have to be written in any case.
    pub fn next_due(&self) -> Option<Instant> {
        self.due
    }

    fn write(&mut self) {
        if !self.buffer.is_empty() {
            self.bytes += self.buffer.len();
            if self.is_synced() {
                self.backlog_bytes = 0;
            }
            self.backlog_bytes += self.buffer.len();
            self.appended = self.entries;
            let room = Vec::with_capacity(self.buffer.len());
            self.writer.append(std::mem::replace(&mut self.buffer, room), self.entries);
        }
        (self.is_urgent, self.due) = (false, None);
    }

    /// Whether the state of the node should replace the log now.
    pub fn needs_snapshot(&self) -> bool {
        if !self.is_stored || self.since <= EVENTS_MAX && self.bytes <= BYTES_MAX {
            return false;
        }
        let (progress, last) = self.writer.state();
        progress == Progress::Written && self.bytes > last
    }

    /// Whether all entries that the writer has are durable.
    fn is_synced(&self) -> bool {
        self.writer.synced() >= self.appended
    }

    /// Whether the node has to wait for the disk: too many messages or entries wait for it, or its
    /// state is being written and the log that follows has become long, too.
    pub fn is_full(&self) -> bool {
        if self.held.len() > HELD_MAX || self.backlog_bytes > BYTES_MAX && !self.is_synced() {
            return true;
        }
        if self.bytes <= BYTES_MAX {
            return false;
        }
        let (progress, last) = self.writer.state();
        progress == Progress::Writing && self.bytes > last
    }

    /// Replaces the log by the state of the node after all events so far. `state` computes it from
    /// the states of clients. If a client keeps its state with the node, the node asks the client
    /// after sending the messages that are held now.
    pub fn save(
        &mut self,
        client: Option<&CompanionHandle>,
        state: impl FnOnce(BTreeMap<Loc, Vec<u8>>) -> Vec<u8> + Send + 'static,
    ) {
        self.write();
        (self.since, self.bytes) = (0, 0);
        let saving = self.writer.save();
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

    /// Whether the log contains events or barriers, and a state could replace them.
    pub fn has_events(&self) -> bool {
        self.is_stored && (self.since > 0 || self.barrier.is_some())
    }

    /// Whether a snapshot has been started but is not yet written.
    pub fn is_saving(&self) -> bool {
        self.writer.state().0 != Progress::Written
    }

    /// Whether storing the node's state waits for the state of its client.
    pub fn awaits_client(&self) -> bool {
        self.writer.state().0 == Progress::Expected
    }

    /// Waits until more messages may leave, or the writer has failed.
    pub fn changed(&self) -> impl Future<Output = ()> + Send + use<M> {
        self.writer.changed()
    }

    /// Whether nothing can be written any more.
    pub fn has_ended(&self) -> bool {
        self.writer.has_ended()
    }

    /// Writes everything and ends. Returns the held items, which may now be released.
    ///
    /// # Errors
    /// If not everything could be written; then no message may leave.
    pub async fn close(mut self) -> Result<impl Iterator<Item = Held<M>>, StoreError> {
        self.write();
        self.writer.close().await?;
        Ok(self.held.into_iter().map(|(_, held)| held))
    }

    /// Ends like a drop, but returns only when the folder is unlocked.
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
    /// How many messages from the node the client has received in that state.
    pub after: u64,
    pub finish: Box<dyn FnOnce(Vec<u8>) + Send>,
}
