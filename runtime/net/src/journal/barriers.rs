//! Barriers: the entries of a log for which messages wait, if the node notices its restarts.
//!
//! Such a node logs a barrier after each event that a restart would not make up for
//! (`node/durability.rs`). A message waits only until the log is synced up to the last barrier. So
//! a crash can lose events whose messages have left, and the log then counts too few messages.
//!
//! Peers recognise an old copy of a folder by these counts (`starts.rs`). So each barrier begins an
//! *epoch*, and the number of a message is its count plus [`MESSAGES_MAX`] for each barrier. An
//! epoch has at most that many messages. So a log accounts for all numbers of its last epoch, also
//! if it has lost its end, but for none of the next epoch: a copy that lacks a barrier is old.
//!
//! `tests/verdicts/old-copies/guard.evml` is a model of this rule.

use std::collections::BTreeMap;

use evc_runtime::Loc;
use evc_runtime::wire::{self, Reader, WireError};

/// The maximum number of messages in an epoch. Data folders depend on this value.
const MESSAGES_MAX: u64 = 1 << 16;

/// The part of a node's history between two barriers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Epoch {
    /// The number of earlier epochs.
    number: u64,
    is_open: bool,
}

impl Epoch {
    /// Begins the next epoch, at a barrier.
    pub fn advance(&mut self) {
        *self = Self { number: self.number + 1, is_open: true };
    }

    /// The epoch in which a node goes on if it logs no more barriers: its numbers follow those of
    /// all messages that it may have sent.
    pub fn closed(self) -> Self {
        Self { number: self.number + u64::from(self.is_open), is_open: false }
    }

    /// Whether the node may have sent messages in it that its log does not count.
    pub fn is_open(self) -> bool {
        self.is_open
    }

    /// The difference between the number of a message and the count of those before it.
    pub fn offset(self) -> u64 {
        self.number * MESSAGES_MAX
    }

    /// Appends its bytes.
    pub fn put(self, out: &mut Vec<u8>) {
        wire::put_u64(self.number, out);
        wire::put_u64(self.is_open.into(), out);
    }

    /// Reads its bytes.
    pub fn take(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(Self { number: input.take_u64()?, is_open: input.take_u64()? != 0 })
    }
}

/// The last barrier of a running node.
#[derive(Default)]
pub(super) struct Barrier {
    /// The number of its entry.
    pub entry: u64,
    /// The number of messages since then.
    pub messages: u64,
}

impl Barrier {
    /// Whether its epoch has room for another message.
    pub fn has_room(&self) -> bool {
        self.messages < MESSAGES_MAX
    }
}

/// The offset that the link to each location has reached. A new link has none.
pub(super) struct Offsets(BTreeMap<Loc, u64>);

impl Offsets {
    /// The offsets of links that begin in an epoch.
    pub fn new(links: impl Iterator<Item = Loc>, epoch: Epoch) -> Self {
        Self(links.map(|to| (to, epoch.offset())).collect())
    }

    /// How many numbers the link to a location has to skip before a message of an epoch.
    pub fn gap(&mut self, to: Loc, epoch: Epoch) -> u64 {
        match epoch.offset() {
            0 => 0,
            offset => offset - self.0.insert(to, offset).unwrap_or(0),
        }
    }
}
