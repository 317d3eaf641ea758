//! The history of a node's starts, with which the node detects a stale copy of its data folder.
//!
//! Each start has a random nonce, which is on disk before any peer learns it. So two folders that
//! contain the same start have the same history up to that start. A peer remembers the last start
//! that it has seen, and the sequence number of the next message. A folder contains everything that
//! this peer has seen if and only if it has that start, and the node had sent at least that many
//! messages by the end of it.
//!
//! `tests/verdicts/old-copies/guard.evml` is a model of this rule.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};

use evc_runtime::Loc;
use evc_runtime::wire::{self, Reader, WireError};

/// The number of starts that a data folder remembers. For an earlier start, only the count of
/// messages is compared.
const STARTS_MAX: usize = 1000;

/// The identity of one start of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StartId {
    /// The number of earlier starts.
    pub index: u64,
    /// A random number.
    pub nonce: u64,
}

/// What a node has observed of a peer that has a data folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Witnessed {
    /// The peer's last observed start; `None` if there was none, or the peer ran an older evc.
    pub start: Option<StartId>,
    /// The sequence number of the peer's next message.
    pub next: u64,
}

/// The most recent starts of a node, ending with the current start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Starts {
    /// The number of earlier starts that are no longer remembered.
    forgotten: u64,
    starts: VecDeque<Start>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Start {
    nonce: u64,
    /// How many messages the node had sent to each location before this start.
    sent: BTreeMap<Loc, u64>,
}

impl Starts {
    /// Returns the history of a node without a data folder, whose run has only this start.
    pub fn single() -> Self {
        let start = Start { nonce: 0, sent: BTreeMap::new() };
        Self { forgotten: 0, starts: VecDeque::from([start]) }
    }

    /// Appends a start, and forgets the oldest start if there are too many.
    pub fn push_start(&mut self, nonce: u64, sent: BTreeMap<Loc, u64>) {
        self.starts.push_back(Start { nonce, sent });
        if self.starts.len() > STARTS_MAX {
            self.starts.pop_front();
            self.forgotten += 1;
        }
    }

    /// The current start.
    pub fn current(&self) -> StartId {
        let start = self.starts.back().expect("a running node has started");
        StartId { index: self.forgotten + self.starts.len() as u64 - 1, nonce: start.nonce }
    }

    /// Returns whether some start began with exactly the message counts `numbers`.
    pub fn has_begun_at(&self, numbers: &BTreeMap<Loc, u64>) -> bool {
        self.starts.iter().any(|start| start.sent == *numbers)
    }

    /// Returns whether this history contains everything that `peer` has `witnessed` of the node.
    /// `next` is the sequence number of the node's next message to that peer.
    pub fn covers_witnessed(&self, peer: Loc, witnessed: Witnessed, next: u64) -> bool {
        let remembered = witnessed.start.filter(|start| start.index >= self.forgotten);
        let Some(StartId { index, nonce }) = remembered else { return witnessed.next <= next };
        let position = usize::try_from(index - self.forgotten).unwrap_or(usize::MAX);
        let mut since = self.starts.iter().skip(position);
        since.next().is_some_and(|start| start.nonce == nonce)
            && since
                .next()
                .is_none_or(|after| witnessed.next <= after.sent.get(&peer).copied().unwrap_or(0))
    }

    /// Encodes the starts for the data folder, as in [`evc_runtime::wire`].
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut out = Vec::new();
        wire::put_u64(self.forgotten, &mut out);
        wire::put_len(self.starts.len(), &mut out);
        for Start { nonce, sent } in &self.starts {
            wire::put_u64(*nonce, &mut out);
            wire::put_len(sent.len(), &mut out);
            for (to, count) in sent {
                wire::put_loc(*to, &mut out);
                wire::put_u64(*count, &mut out);
            }
        }
        out
    }

    /// Decodes the starts from `bytes`.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, WireError> {
        let mut input = Reader::trusting(bytes);
        let forgotten = input.take_u64()?;
        let mut starts = VecDeque::new();
        for _ in 0..input.take_len()? {
            let nonce = input.take_u64()?;
            let mut sent = BTreeMap::new();
            for _ in 0..input.take_len()? {
                sent.insert(input.take_loc()?, input.take_u64()?);
            }
            starts.push_back(Start { nonce, sent });
        }
        input.finish()?;
        Ok(Self { forgotten, starts })
    }
}
