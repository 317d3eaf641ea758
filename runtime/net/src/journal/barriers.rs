//! Barriers are the log entries that outgoing messages wait for, in a node whose specification
//! handles restarts. A node with reliable links has none: it must remember each message from or to
//! a peer, or a crash would repeat or lose that message.
//!
//! Such a node logs a barrier after each event whose loss a restart would not compensate for
//! (`node/durability.rs`). A message waits only until the log is synced up to the last barrier. So
//! a crash can lose events whose messages were already sent, and the log then counts too few
//! messages.
//!
//! Peers use these counts to detect a stale copy of a data folder (`starts.rs`). Therefore each
//! barrier begins an *epoch*, and the sequence number of a message is its count plus
//! [`MESSAGES_MAX`] for each barrier. An epoch has at most that many messages. A log thus accounts
//! for all numbers of its last epoch, even if it has lost its end, but for none of the next epoch:
//! a copy that lacks a barrier is stale.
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

    /// Returns the epoch in which a node continues if it logs no more barriers. Its sequence
    /// numbers come after those of all messages that the node may have sent.
    pub fn closed(self) -> Self {
        Self { number: self.number + u64::from(self.is_open), is_open: false }
    }

    /// Returns whether the node may have sent messages in this epoch that its log does not count.
    pub fn is_open(self) -> bool {
        self.is_open
    }

    /// Returns what is added in this epoch to the count of earlier messages to get a message's
    /// sequence number.
    pub fn offset(self) -> u64 {
        self.number * MESSAGES_MAX
    }

    /// Appends the encoding of the epoch to `out`.
    pub fn encode(self, out: &mut Vec<u8>) {
        wire::put_u64(self.number, out);
        wire::put_u64(self.is_open.into(), out);
    }

    /// Decodes an epoch from `input`.
    pub fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(Self { number: input.take_u64()?, is_open: input.take_u64()? != 0 })
    }
}

/// The last barrier of a running node.
#[derive(Default)]
pub(super) struct Barrier {
    /// The number of the barrier's log entry.
    pub entry: u64,
    /// The number of messages sent since the barrier.
    pub messages: u64,
}

impl Barrier {
    /// Returns whether the epoch that this barrier began has room for another message.
    pub fn has_room(&self) -> bool {
        self.messages < MESSAGES_MAX
    }
}

/// The epoch offset that the link to each location has reached. A new link has no entry.
pub(super) struct Offsets(BTreeMap<Loc, u64>);

impl Offsets {
    /// Creates the offsets for `links` that begin in `epoch`.
    pub fn new(links: impl Iterator<Item = Loc>, epoch: Epoch) -> Self {
        Self(links.map(|to| (to, epoch.offset())).collect())
    }

    /// Advances the link to `to` to `epoch`, and returns how many sequence numbers the link must
    /// skip.
    pub fn advance_to_epoch(&mut self, to: Loc, epoch: Epoch) -> u64 {
        match epoch.offset() {
            0 => 0,
            offset => offset - self.0.insert(to, offset).unwrap_or(0),
        }
    }
}
