//! Runs and the numbers of their messages, by which nodes recognise peers that have restarted.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use evc_runtime::Loc;

use super::error::HandshakeError;

/// The bit that is set in the number of a run if the node keeps its state on disk.
const LASTING: u64 = 1 << 53;

/// Identifies one of the messages from one location to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MessageId {
    /// The run of the sender's program: a random number.
    pub run: u64,
    /// The number of earlier messages on the same link in that run.
    pub number: u64,
}

impl MessageId {
    /// The first message of a new run.
    pub fn begin() -> Self {
        // The standard library's source of randomness without a dependency. Readers of traces may
        // support only numbers of 53 bits.
        let chance = std::collections::hash_map::RandomState::new().build_hasher().finish();
        Self { run: chance >> 11, number: 0 }
    }

    /// The first message of a node that keeps its state on disk. Peers recognise such a node by the
    /// number of its run.
    pub fn restart_guard() -> Self {
        let Self { run, number } = Self::begin();
        Self { run: run | LASTING, number }
    }
}

/// Detects nodes that have forgotten their state. For each location that it has seen, it stores the
/// run and the number of the next message.
#[derive(Clone, Debug, Default)]
pub struct RestartGuard {
    runs: Arc<BTreeMap<Loc, Mutex<Option<MessageId>>>>,
    /// Whether nodes without a data folder may restart.
    may_restart: bool,
}

impl RestartGuard {
    /// Creates a guard for the locations `locs`.
    pub fn new(locs: impl IntoIterator<Item = Loc>, may_restart: bool) -> Self {
        let runs = Arc::new(locs.into_iter().map(|loc| (loc, Mutex::default())).collect());
        Self { runs, may_restart }
    }

    /// Notes the next message of a location, unless another run of it has connected since.
    pub(crate) fn note(&self, loc: Loc, next: MessageId) {
        let Some(known) = self.runs.get(&loc) else { return };
        let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = known.as_mut().filter(|known| known.run == next.run) {
            known.number = known.number.max(next.number);
        }
    }

    /// How many messages of a location, from `first` on, have already been received.
    pub(crate) fn duplicates(&self, loc: Loc, first: MessageId) -> u64 {
        let Some(known) = self.runs.get(&loc) else { return 0 };
        match *known.lock().unwrap_or_else(PoisonError::into_inner) {
            Some(next) if next.run == first.run => next.number.saturating_sub(first.number),
            _ => 0,
        }
    }

    /// Notes the next message of a location that was seen before this program started.
    pub(crate) fn remember(&self, loc: Loc, next: MessageId) {
        if let Some(known) = self.runs.get(&loc) {
            *known.lock().unwrap_or_else(PoisonError::into_inner) = Some(next);
        }
    }

    /// Checks whether a location may connect with that message as the next one.
    pub(super) fn admit(&self, loc: Loc, next: MessageId) -> Result<(), HandshakeError> {
        let Some(known) = self.runs.get(&loc) else { return Ok(()) };
        let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
        match *known {
            Some(before) if before.run & LASTING != 0 => {
                if before.run != next.run {
                    return Err(HandshakeError::FolderLost(loc));
                }
                if before.number > next.number {
                    return Err(HandshakeError::StaleFolder(loc));
                }
            }
            Some(before) if before.run == next.run => {}
            Some(_) if !self.may_restart => return Err(HandshakeError::Restarted(loc)),
            _ => *known = Some(next),
        }
        Ok(())
    }
}
