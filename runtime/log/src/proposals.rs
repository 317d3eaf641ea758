//! The proposals of a member, from a call to a batch.
//!
//! Only a few batches of a member are in flight at a time, and further calls queue up for the next
//! batch. So batches grow with the load, and an idle member sends a command at once.

use std::collections::VecDeque;

use tokio::time::Instant;

use crate::batch::{BATCH_BYTES, Batch, BatchId};
use crate::calls::{InFlight, Waiter};
use crate::error::CallError;

/// How many batches of a member may be proposed but not committed.
const WINDOW: u64 = 2;

/// An encoded command with its caller.
pub(crate) struct Proposal<R> {
    pub command: Vec<u8>,
    pub waiter: Waiter<R>,
}

/// The proposals of a member that are not committed.
pub(crate) struct Proposals<R> {
    /// The hash of the member's name.
    pub proposer: u64,
    queue: VecDeque<Proposal<R>>,
    pub in_flight: InFlight<R>,
    /// The numbers of its last proposed batch, and of its last committed one.
    proposed: u64,
    committed: u64,
}

impl<R> Proposals<R> {
    pub fn new(proposer: u64, in_flight: InFlight<R>) -> Self {
        Self { proposer, queue: VecDeque::new(), in_flight, proposed: 0, committed: 0 }
    }

    pub fn push(&mut self, proposal: Proposal<R>) {
        self.queue.push_back(proposal);
    }

    /// Continues the numbering after the batches that the node proposed before a restart.
    pub fn resume(&mut self, proposed: u64) {
        self.proposed = self.proposed.max(proposed);
    }

    /// Records that the batches up to `number` are committed. Returns whether that is new.
    pub fn commit(&mut self, number: u64) -> bool {
        let is_new = number > self.committed;
        self.committed = self.committed.max(number);
        is_new
    }

    /// The next batch, if commands wait and the window has room.
    pub fn next(&mut self) -> Option<Batch> {
        if self.queue.is_empty() || self.proposed >= self.committed + WINDOW {
            return None;
        }
        let mut bytes = 0;
        let has_room = |proposal: &&Proposal<R>| {
            let before = bytes;
            bytes += proposal.command.len();
            before < BATCH_BYTES
        };
        let count = self.queue.iter().take_while(has_room).count();
        self.proposed += 1;
        let id = BatchId { proposer: self.proposer, number: self.proposed };
        let batch = Batch::new(id, self.queue.iter().take(count).map(|it| &it.command[..]));
        self.in_flight.insert(id.number, self.queue.drain(..count).map(|it| it.waiter));
        Some(batch)
    }

    /// Fails the calls whose deadline satisfies `is_over`. Unsent calls get `error`, and sent ones
    /// get `Unknown`.
    pub fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        while let Some(proposal) = self.queue.pop_front_if(|it| is_over(it.waiter.permit.deadline))
        {
            proposal.waiter.answer(Err(error.clone()));
        }
        self.in_flight.abandon(|_, deadline| is_over(deadline));
    }
}
