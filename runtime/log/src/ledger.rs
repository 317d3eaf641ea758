//! The ledger: the state that members replicate beside the user's state machine. It has the index
//! of the last command, the agreed version of commands, and the latest requests.
//!
//! Its decisions depend only on the items so far, so they are the same at all members. Members may
//! differ in the replies that they have: a state machine with its own disk skips commands at a
//! start.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::{self, Read};

use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use crate::files::damaged;
use crate::item::Item;
use crate::request::RequestId;

/// The greatest total length of the kept replies.
const REPLY_BYTES_MAX: usize = 16 << 20;

/// The effect of an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decision<'b> {
    /// The command has got the next index.
    Apply(&'b [u8]),
    /// The request was applied before, with this index.
    Duplicate(u64),
    /// The request may be one of those that are forgotten.
    Expired,
    /// The item has no command.
    Noted,
}

/// The part of a ledger that a snapshot stores, as MessagePack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Stored {
    version: u32,
    /// The index of the last request that is forgotten.
    forgotten: u64,
    /// The keys of the later requests, and some of their replies, by their indices.
    keys: BTreeMap<u64, u128>,
    replies: BTreeMap<u64, ByteBuf>,
}

/// The ledger of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Ledger {
    index: u64,
    stored: Stored,
    /// The inverse of the stored keys.
    indices: BTreeMap<u128, u64>,
    reply_bytes: usize,
}

impl Ledger {
    /// The ledger after so many plain commands.
    pub fn plain(index: u64) -> Self {
        Self { index, ..Self::default() }
    }

    pub fn is_plain(&self) -> bool {
        self.stored.version == 0 && self.stored.keys.is_empty()
    }

    /// Reads the ledger of a snapshot, and no byte after it.
    pub fn read(index: u64, from: &mut impl Read) -> io::Result<Self> {
        let stored: Stored = rmp_serde::from_read(from).map_err(|it| damaged(it.to_string()))?;
        let indices = stored.keys.iter().map(|(index, key)| (*key, *index)).collect();
        let reply_bytes = stored.replies.values().map(|reply| reply.len()).sum();
        Ok(Self { index, stored, indices, reply_bytes })
    }

    /// Its bytes in a snapshot; none if it is [plain](Self::plain).
    pub fn bytes(&self) -> Vec<u8> {
        if self.is_plain() {
            return Vec::new();
        }
        rmp_serde::to_vec_named(&self.stored).expect("MessagePack has numbers, maps and bytes")
    }

    /// The index of the last command.
    pub fn index(&self) -> u64 {
        self.index
    }

    /// The agreed version of commands.
    pub fn version(&self) -> u32 {
        self.stored.version
    }

    /// Records the next item of the log.
    pub fn decide<'b>(&mut self, item: Item<'b>) -> Decision<'b> {
        match item {
            Item::Command(command) => {
                self.index += 1;
                Decision::Apply(command)
            }
            Item::Request { id, requests_max, command } => self.refusal(id).unwrap_or_else(|| {
                self.index += 1;
                self.remember(id.key, requests_max);
                Decision::Apply(command)
            }),
            Item::Version(version) => {
                self.stored.version = version.max(self.stored.version);
                Decision::Noted
            }
        }
    }

    fn refusal(&self, id: RequestId) -> Option<Decision<'static>> {
        if let Some(index) = self.indices.get(&id.key) {
            return Some(Decision::Duplicate(*index));
        }
        // An index in the future is from another cluster, such as the one before a restore.
        let is_new = (self.stored.forgotten..=self.index).contains(&id.after?);
        (!is_new).then_some(Decision::Expired)
    }

    fn remember(&mut self, key: u128, requests_max: u32) {
        self.stored.keys.insert(self.index, key);
        self.indices.insert(key, self.index);
        while self.stored.keys.len() > requests_max as usize {
            let (index, key) = self.stored.keys.pop_first().expect("there are too many");
            self.stored.forgotten = index;
            self.indices.remove(&key);
            self.reply_bytes -= self.stored.replies.remove(&index).map_or(0, |reply| reply.len());
        }
    }

    /// Keeps the reply of the last command, which is that of a request.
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

    /// The reply of the request with an index, if it is kept.
    pub fn reply(&self, index: u64) -> Option<&[u8]> {
        self.stored.replies.get(&index).map(|reply| reply.as_slice())
    }
}
