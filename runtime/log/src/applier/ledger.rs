//! The ledger: the state that members replicate alongside the user's state machine. It holds the
//! index of the last command, the agreed command version, and the latest requests.
//!
//! The ledger's decisions depend only on the items so far, so they are the same at all members. The
//! stored replies may differ between members, because a state machine with its own disk skips the
//! commands that it already has when it starts.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::{self, Read};

use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use crate::base::files::corruption_error;
use crate::base::item::Item;
use crate::base::request::RequestId;

/// The maximum total length of the stored replies.
const REPLY_BYTES_MAX: usize = 16 << 20;

/// What the ledger has decided to do with an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision<'b> {
    /// The command has been assigned the next index, and must be applied.
    Apply(&'b [u8]),
    /// The request was applied before, with this index.
    Duplicate(u64),
    /// The request is rejected, because it may have been applied and then forgotten.
    Expired,
    /// The item contains no command, and has changed only the ledger.
    Noted,
}

/// The part of a ledger that a snapshot stores, as MessagePack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Stored {
    version: u32,
    /// The index of the latest request that has been forgotten.
    forgotten: u64,
    /// The keys of the remembered requests, and some of their replies, by command index.
    keys: BTreeMap<u64, u128>,
    replies: BTreeMap<u64, ByteBuf>,
}

/// The ledger of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ledger {
    index: u64,
    stored: Stored,
    /// The command index of each remembered request, by key: the inverse of `stored.keys`.
    indices: BTreeMap<u128, u64>,
    reply_bytes: usize,
}

impl Ledger {
    /// Returns the ledger after `index` commands, none of which had a request identifier or a
    /// version.
    pub fn plain(index: u64) -> Self {
        Self { index, ..Self::default() }
    }

    /// Returns whether the ledger has neither requests nor a command version, so that a snapshot
    /// need not store it.
    pub fn is_plain(&self) -> bool {
        self.stored.version == 0 && self.stored.keys.is_empty()
    }

    /// Reads the ledger of a snapshot whose last command is `index`. Consumes no bytes after the
    /// ledger.
    pub fn read(index: u64, from: &mut impl Read) -> io::Result<Self> {
        let stored: Stored =
            rmp_serde::from_read(from).map_err(|it| corruption_error(it.to_string()))?;
        let indices = stored.keys.iter().map(|(index, key)| (*key, *index)).collect();
        let reply_bytes = stored.replies.values().map(|reply| reply.len()).sum();
        Ok(Self { index, stored, indices, reply_bytes })
    }

    /// Encodes the ledger for a snapshot. The result is empty if the ledger is
    /// [plain](Self::plain).
    pub fn to_bytes(&self) -> Vec<u8> {
        if self.is_plain() {
            return Vec::new();
        }
        rmp_serde::to_vec_named(&self.stored).expect("MessagePack has numbers, maps and bytes")
    }

    /// The index of the last command.
    pub fn index(&self) -> u64 {
        self.index
    }

    /// The command version on which the cluster has agreed.
    pub fn version(&self) -> u32 {
        self.stored.version
    }

    /// Updates the ledger with `item`, the next item of the log, and returns whether its command
    /// must be applied or is rejected.
    pub fn record_item<'b>(&mut self, item: Item<'b>) -> Decision<'b> {
        match item {
            Item::Command(command) => {
                self.index += 1;
                Decision::Apply(command)
            }
            Item::Request { id, requests_max, command } => {
                self.rejection_for(id).unwrap_or_else(|| {
                    self.index += 1;
                    self.remember_request(id.key, requests_max);
                    Decision::Apply(command)
                })
            }
            Item::Version(version) => {
                self.stored.version = version.max(self.stored.version);
                Decision::Noted
            }
        }
    }

    /// Returns `Duplicate` or `Expired` if the request `id` must be rejected, and `None` if it is
    /// new.
    fn rejection_for(&self, id: RequestId) -> Option<Decision<'static>> {
        if let Some(index) = self.indices.get(&id.key) {
            return Some(Decision::Duplicate(*index));
        }
        // An index beyond the last command comes from another cluster, such as the cluster before a
        // restore.
        let is_new = (self.stored.forgotten..=self.index).contains(&id.after?);
        (!is_new).then_some(Decision::Expired)
    }

    /// Records `key` as the request of the last command, and forgets the oldest requests beyond
    /// `requests_max`.
    fn remember_request(&mut self, key: u128, requests_max: u32) {
        self.stored.keys.insert(self.index, key);
        self.indices.insert(key, self.index);
        while self.stored.keys.len() > requests_max as usize {
            let (index, key) = self.stored.keys.pop_first().expect("there are too many");
            self.stored.forgotten = index;
            self.indices.remove(&key);
            self.reply_bytes -= self.stored.replies.remove(&index).map_or(0, |reply| reply.len());
        }
    }

    /// Stores `reply` for the last command, which must belong to a request. Drops the oldest
    /// replies beyond `REPLY_BYTES_MAX`, and ignores a reply that exceeds this limit alone.
    pub fn keep_reply(&mut self, reply: Vec<u8>) {
        if reply.len() > REPLY_BYTES_MAX {
            return;
        }
        self.reply_bytes += reply.len();
        self.stored.replies.insert(self.index, reply.into());
        while self.reply_bytes > REPLY_BYTES_MAX {
            let (_, oldest) = self.stored.replies.pop_first().expect("replies have these bytes");
            self.reply_bytes -= oldest.len();
        }
    }

    /// Returns the reply to the request that was applied at `index`, if it is still stored.
    pub fn stored_reply(&self, index: u64) -> Option<&[u8]> {
        self.stored.replies.get(&index).map(|reply| reply.as_slice())
    }
}
