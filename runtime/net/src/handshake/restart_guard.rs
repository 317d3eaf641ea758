//! Run IDs and message sequence numbers, by which nodes detect peers that have restarted.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;
use evc_runtime::wire::{self, Reader, WireError};
use evc_store::Note;
use tokio::sync::{Notify, SetOnce};

use super::error::HandshakeError;
use crate::host;
use crate::note_writer::NoteWriter;
use crate::starts::{StartId, Witnessed};

/// The bit that is set in a run ID if the node keeps its state on disk.
const DURABLE: u64 = 1 << 53;

/// Identifies one of the messages from one location to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MessageId {
    /// The random ID of the run of the sender's program.
    pub run: u64,
    /// The number of earlier messages on the same link in that run.
    pub number: u64,
}

impl MessageId {
    /// Returns the ID of the first message of a new run.
    pub fn begin() -> Self {
        // Readers of traces may support only numbers of 53 bits.
        Self { run: host::random_u64() >> 11, number: 0 }
    }

    /// Returns the ID of the first message of a new run of a node that keeps its state on disk.
    /// Peers recognise such a node by a bit in its run ID.
    pub fn restart_guard() -> Self {
        let Self { run, number } = Self::begin();
        Self { run: run | DURABLE, number }
    }
}

/// The run ID and the last start of each peer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Peers(BTreeMap<Loc, (u64, StartId)>);

impl Peers {
    /// The two files that each store a copy of this map. If a node combined an outdated start of a
    /// peer with the count of its newer messages, it would exclude that healthy peer, so one
    /// outdated file must not matter.
    pub const NOTES: [Note; 2] = [Note::Peers, Note::PeersMirror];

    /// Merges the two copies in `notes`, keeping the later start of each peer.
    pub fn merge(notes: &[Self; 2]) -> Self {
        let mut all: Vec<_> = notes.iter().flat_map(|peers| peers.0.clone()).collect();
        all.sort_by_key(|(_, (_, start))| start.index);
        let mut latest = BTreeMap::new();
        latest.extend(all);
        Self(latest)
    }

    /// Encodes the map for the data folder, as in [`evc_runtime::wire`].
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        wire::put_len(self.0.len(), &mut out);
        for (loc, (run, StartId { index, nonce })) in &self.0 {
            wire::put_loc(*loc, &mut out);
            for number in [run, index, nonce] {
                wire::put_u64(*number, &mut out);
            }
        }
        out
    }

    /// Decodes the map from `bytes`.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, WireError> {
        let mut input = Reader::trusting(bytes);
        let mut peers = BTreeMap::new();
        for _ in 0..input.take_len()? {
            let loc = input.take_loc()?;
            let run = input.take_u64()?;
            peers
                .insert(loc, (run, StartId { index: input.take_u64()?, nonce: input.take_u64()? }));
        }
        input.finish()?;
        Ok(Self(peers))
    }
}

/// What a node has observed of one peer.
#[derive(Clone, Copy, Debug)]
struct Known {
    next: MessageId,
    /// The peer's last start, if it has answered a challenge.
    start: Option<StartId>,
}

impl Known {
    /// Returns the last start and the next sequence number in `known`, if they belong to `run`, and
    /// otherwise an empty record.
    fn witnessed_in_run(known: Option<Self>, run: u64) -> Witnessed {
        match known.filter(|known| known.next.run == run) {
            Some(Self { next, start }) => Witnessed { start, next: next.number },
            None => Witnessed::default(),
        }
    }
}

/// Detects nodes that have lost their state. For each location that it has seen, it stores the run,
/// the last start and the number of the next message.
#[derive(Clone, Debug, Default)]
pub struct RestartGuard {
    /// The locations that the guard tracks; it ignores others.
    known: Arc<Mutex<BTreeMap<Loc, Option<Known>>>>,
    /// The nodes that may come back without their state.
    forgetful: Vec<Loc>,
    /// The peers' starts as stored in the node's data folder. This lock is held while a peer's
    /// start is changed.
    peers: Arc<tokio::sync::Mutex<Peers>>,
    /// Notifies waiters that a start was recorded in `peers`.
    recorded: Arc<Notify>,
    note_writer: Option<NoteWriter>,
    /// The signal that the peers have admitted this node; `None` at a client.
    admitted: Option<Arc<SetOnce<()>>>,
    /// Notifies waiters that a peer has sent an inquiry, so that it is running.
    inquired: Arc<Notify>,
}

impl RestartGuard {
    /// Creates a guard for the locations `locs`, of which those in `forgetful` may come back
    /// without their state.
    pub fn new(locs: impl IntoIterator<Item = Loc>, forgetful: &[Loc]) -> Self {
        let known = Arc::new(Mutex::new(locs.into_iter().map(|loc| (loc, None)).collect()));
        Self { known, forgetful: forgetful.to_vec(), ..Self::default() }
    }

    /// Makes all connections but inquiries wait until `admitted` is set.
    pub(crate) fn waiting_for(self, admitted: Arc<SetOnce<()>>) -> Self {
        Self { admitted: Some(admitted), ..self }
    }

    /// Turns this guard into one for a node with a data folder, starting from the stored `peers`.
    /// `next_received` has the ID of the next message from each peer that the node has received
    /// from.
    pub(crate) fn into_durable(
        self,
        next_received: &BTreeMap<Loc, MessageId>,
        peers: Peers,
        note_writer: NoteWriter,
    ) -> Self {
        let mut all = self.lock();
        all.extend(peers.0.keys().map(|loc| (*loc, None)));
        for (loc, known) in all.iter_mut() {
            let next = next_received.get(loc).copied();
            *known = match peers.0.get(loc) {
                Some(&(run, start)) => {
                    let next = next.filter(|next| next.run == run);
                    Some(Known {
                        next: next.unwrap_or(MessageId { run, number: 0 }),
                        start: Some(start),
                    })
                }
                None => next.map(|next| Known { next, start: None }),
            };
        }
        drop(all);
        let peers = Arc::new(peers.into());
        Self { peers, note_writer: Some(note_writer), ..self }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Loc, Option<Known>>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns what the guard has observed of `loc`, if anything.
    fn observed_of(&self, loc: Loc) -> Option<Known> {
        *self.lock().get(&loc)?
    }

    /// Starts to track `loc`, unless it is tracked already.
    pub(super) fn track(&self, loc: Loc) {
        self.lock().entry(loc).or_default();
    }

    /// Tells waiters that a peer has sent an inquiry.
    pub(super) fn notice_inquiry(&self) {
        self.inquired.notify_waiters();
    }

    /// Waits until some peer sends an inquiry after this call.
    pub(crate) fn next_inquiry(&self) -> impl Future<Output = ()> {
        self.inquired.notified()
    }

    /// Waits until the peers have admitted this node. Before that, its data folder may be
    /// stale, and the guard would reject healthy peers.
    pub(super) async fn wait_until_admitted(&self) {
        if let Some(admitted) = &self.admitted {
            admitted.wait().await;
        }
    }

    /// Records `next` as the next message expected from `loc`, unless another run of `loc` has
    /// connected since. Returns `false` if another start of `loc` has connected since; the messages
    /// must then be dropped.
    pub(crate) fn record_next_message(
        &self,
        loc: Loc,
        start: Option<StartId>,
        next: MessageId,
    ) -> bool {
        let mut all = self.lock();
        let Some(known) = all.get_mut(&loc) else { return true };
        let Some(known) = known.as_mut().filter(|known| known.next.run == next.run) else {
            return true;
        };
        let is_current = start.is_none() || start == known.start;
        if is_current {
            known.next.number = known.next.number.max(next.number);
        }
        is_current
    }

    /// Returns how many messages from `loc`, starting at `first`, have already been received.
    pub(crate) fn count_duplicates(&self, loc: Loc, first: MessageId) -> u64 {
        self.witnessed(loc, first.run).next.saturating_sub(first.number)
    }

    /// Returns the last start and the next sequence number that the node has seen of the `run` of
    /// `loc`.
    pub(crate) fn witnessed(&self, loc: Loc, run: u64) -> Witnessed {
        Known::witnessed_in_run(self.observed_of(loc), run)
    }

    /// Checks that `loc` still has the same run ID. Only a forgetful node may change it.
    pub(super) fn check_run(&self, loc: Loc, run: u64) -> Result<(), HandshakeError> {
        match self.observed_of(loc).map(|known| known.next.run) {
            Some(before) if before == run || self.forgetful.contains(&loc) => Ok(()),
            Some(before) if before & DURABLE != 0 => Err(HandshakeError::FolderLost(loc)),
            Some(_) => Err(HandshakeError::Restarted(loc)),
            None => Ok(()),
        }
    }

    /// Checks that `loc`, which answers no challenge, may connect with `next` as its next message,
    /// and records its run if that is new.
    pub(super) fn admit_unchallenged(
        &self,
        loc: Loc,
        next: MessageId,
    ) -> Result<(), HandshakeError> {
        self.check_run(loc, next.run)?;
        let mut all = self.lock();
        let Some(known) = all.get_mut(&loc) else { return Ok(()) };
        match *known {
            Some(before) if before.next.run != next.run => {}
            Some(before) if next.run & DURABLE != 0 && before.next.number > next.number => {
                return Err(HandshakeError::StaleFolder(loc));
            }
            Some(_) => return Ok(()),
            None => {}
        }
        *known = Some(Known { next, start: None });
        Ok(())
    }

    /// Records the `start` of `loc`, which has answered the challenge `witnessed`. Once this
    /// returns, the record survives a crash.
    pub(crate) async fn record_peer_start(
        &self,
        loc: Loc,
        run: u64,
        start: StartId,
        witnessed: Witnessed,
    ) -> Result<(), HandshakeError> {
        let mut peers = self.peers.lock().await;
        self.check_run(loc, run)?;
        {
            let mut all = self.lock();
            let Some(known) = all.get_mut(&loc) else { return Ok(()) };
            let now = Known::witnessed_in_run(*known, run);
            if now != witnessed && now.start != Some(start) {
                let why = format!("another start of `{loc}` has connected in the meantime");
                return Err(HandshakeError::Cut(std::io::Error::other(why)));
            }
            *known = Some(Known { next: MessageId { run, number: now.next }, start: Some(start) });
        }
        let mut after = peers.clone();
        after.0.insert(loc, (run, start));
        if let Some(note_writer) = self.note_writer.as_ref()
            && after != *peers
        {
            for note in Peers::NOTES {
                let written = note_writer.write(note, after.to_bytes()).await;
                written.map_err(|error| HandshakeError::Cut(std::io::Error::other(error)))?;
            }
        }
        *peers = after;
        self.recorded.notify_waiters();
        Ok(())
    }

    /// Returns whether the node's data folder has recorded a run of `loc`.
    pub(crate) async fn has_recorded(&self, loc: Loc) -> bool {
        self.peers.lock().await.0.contains_key(&loc)
    }

    /// Waits until the node is admitted and has recorded all of `locs`, and returns their run IDs.
    pub(crate) async fn wait_for_peer_runs(&self, locs: &[Loc]) -> BTreeMap<Loc, u64> {
        self.wait_until_admitted().await;
        loop {
            let peers = self.peers.lock().await;
            let run = |loc: &Loc| peers.0.get(loc).map(|(run, _)| (*loc, *run));
            if let Some(runs) = locs.iter().map(run).collect() {
                return runs;
            }
            let recorded = self.recorded.notified();
            drop(peers);
            recorded.await;
        }
    }
}
