//! How far a node may acknowledge the messages of each peer.
//!
//! A node without a data folder acknowledges what it has read, because it loses everything when it
//! ends. A node with a folder acknowledges a message only when its event is on disk.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;

use crate::handshake::MessageId;

/// The progress of a node with the messages of its peers, shared by its listener and its journal.
#[derive(Default)]
pub(crate) struct Receipts {
    has_folder: bool,
    peers: Mutex<BTreeMap<Loc, Receipt>>,
}

/// The progress with the messages of one run of a peer. Each field is the first number that has not
/// got so far.
#[derive(Default)]
struct Receipt {
    run: u64,
    /// Read from the newest connection, including gaps and repeated messages.
    read: u64,
    /// Put into the inbox.
    delivered: u64,
    /// Handled, and on disk.
    durable: u64,
}

/// What a node can acknowledge now.
pub(crate) struct Acknowledgement {
    /// The first number that the peer still has to keep.
    pub number: u64,
    /// Whether that covers all that the node has read.
    pub is_complete: bool,
}

impl Receipts {
    pub fn new(has_folder: bool) -> Self {
        Self { has_folder, peers: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Loc, Receipt>> {
        // No code under the lock can panic.
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the frames of `from` before `next` are read. `last_delivered` is the last of
    /// them that has gone to the inbox, unless all were gaps or repetitions.
    pub fn record_read(&self, from: Loc, next: MessageId, last_delivered: Option<MessageId>) {
        let mut peers = self.lock();
        let receipt = peers.entry(from).or_default();
        if receipt.run != next.run {
            *receipt = Receipt { run: next.run, ..Receipt::default() };
        }
        receipt.read = next.number;
        if let Some(last) = last_delivered {
            receipt.delivered = last.number.wrapping_add(1);
        }
    }

    /// Records that the events of all messages before those in `next_received` are on disk.
    pub fn record_durable(&self, next_received: &BTreeMap<Loc, MessageId>) {
        for (from, receipt) in self.lock().iter_mut() {
            if let Some(next) = next_received.get(from).filter(|next| next.run == receipt.run) {
                receipt.durable = next.number;
            }
        }
    }

    /// Returns what the node can acknowledge to the `run` of `from`, or `None` if another run of
    /// that peer has replaced it.
    pub fn acknowledgement(&self, from: Loc, run: u64) -> Option<Acknowledgement> {
        let peers = self.lock();
        let Receipt { read, delivered, durable, .. } =
            *peers.get(&from).filter(|receipt| receipt.run == run)?;
        let waits_for_disk = self.has_folder && durable < delivered;
        let number = if waits_for_disk { durable.min(read) } else { read };
        Some(Acknowledgement { number, is_complete: number == read })
    }
}
