//! The proposals of a member, from a call to a batch.
//!
//! Only a few batches of a member are on their way at a time, and calls wait for the next one. So
//! batches grow with the load, and an idle member sends a command at once.

use std::collections::VecDeque;

use tokio::time::Instant;

use crate::batch::{BATCH_BYTES, Batch, BatchId};
use crate::calls::{Flights, Waiter};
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
    /// The tag of the member.
    pub proposer: u64,
    queue: VecDeque<Proposal<R>>,
    pub flights: Flights<R>,
    /// The numbers of its last batch, and of the last one that is committed.
    proposed: u64,
    settled: u64,
}

impl<R> Proposals<R> {
    pub fn new(proposer: u64, flights: Flights<R>) -> Self {
        Self { proposer, queue: VecDeque::new(), flights, proposed: 0, settled: 0 }
    }

    pub fn push(&mut self, proposal: Proposal<R>) {
        self.queue.push_back(proposal);
    }

    /// Continues after the batches that the node has from earlier starts.
    pub fn resume(&mut self, proposed: u64) {
        self.proposed = self.proposed.max(proposed);
    }

    /// Notes that the batches up to a number are committed. Returns whether that is new.
    pub fn settle(&mut self, number: u64) -> bool {
        let is_new = number > self.settled;
        self.settled = self.settled.max(number);
        is_new
    }

    /// The next batch, if commands wait and the window has room.
    pub fn next(&mut self) -> Option<Batch> {
        if self.queue.is_empty() || self.proposed >= self.settled + WINDOW {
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
        self.flights.insert(id.number, self.queue.drain(..count).map(|it| it.waiter));
        Some(batch)
    }

    /// Fails the calls whose deadline meets a condition. Those that are not sent get `error`.
    pub fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        while let Some(proposal) = self.queue.pop_front_if(|it| is_over(it.waiter.ticket.deadline))
        {
            proposal.waiter.answer(Err(error.clone()));
        }
        self.flights.abandon(|_, deadline| is_over(deadline));
    }
}
