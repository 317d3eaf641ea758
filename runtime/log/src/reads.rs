//! The reads of a member. One round of the protocol serves all reads that began before it.

use std::collections::VecDeque;

use tokio::time::Instant;

use crate::calls::{PendingRead, ReadyReads};
use crate::error::CallError;

/// The reads that wait for the protocol.
pub(crate) struct Reads {
    /// The number of the last round.
    number: u64,
    /// The reads of that round, while it is open.
    open: Vec<PendingRead>,
    /// Whether the current round was already open at the last call of [`Self::overdue`].
    was_open_before: bool,
    /// The reads for the next round.
    queue: Vec<PendingRead>,
    /// The reads of earlier rounds that may still wait for the applier, from the oldest.
    ready: VecDeque<ReadyReads>,
}

impl Reads {
    pub fn new() -> Self {
        Self {
            number: 0,
            open: Vec::new(),
            was_open_before: false,
            queue: Vec::new(),
            ready: VecDeque::new(),
        }
    }

    pub fn push(&mut self, read: PendingRead) {
        self.queue.push(read);
    }

    /// Continues the numbering after the rounds from before a restart.
    pub fn resume(&mut self, number: u64) {
        self.number = self.number.max(number);
    }

    /// The number of a new round, if reads wait and no round is open.
    pub fn next(&mut self) -> Option<u64> {
        if !self.open.is_empty() || self.queue.is_empty() {
            return None;
        }
        self.open = std::mem::take(&mut self.queue);
        self.was_open_before = false;
        self.number += 1;
        Some(self.number)
    }

    /// The number of the open round, if it was already open at the previous call of this method.
    /// The driver then retransmits it.
    pub fn overdue(&mut self) -> Option<u64> {
        let was_open = std::mem::replace(&mut self.was_open_before, true);
        (was_open && !self.open.is_empty()).then_some(self.number)
    }

    /// Returns the reads of a round that has succeeded, unless it is an old one.
    pub fn finish(&mut self, number: u64) -> Option<ReadyReads> {
        while self.ready.pop_front_if(|reads| reads.is_empty()).is_some() {}
        let reads =
            (number == self.number).then(|| ReadyReads::new(std::mem::take(&mut self.open)))?;
        self.ready.push_back(reads.clone());
        Some(reads)
    }

    /// Fails the reads that wait for the applier beyond their deadlines.
    pub fn fail_ready(&self, now: Instant) {
        let late = self.ready.iter().flat_map(|reads| reads.take(|deadline| deadline <= now));
        late.for_each(|read| read.answer(Err(CallError::Behind)));
    }

    /// Fails the reads that wait for the protocol, if their deadline satisfies `is_over`.
    pub fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        for reads in [&mut self.open, &mut self.queue] {
            let over = reads.extract_if(.., |read| is_over(read.permit.deadline));
            over.for_each(|read| read.answer(Err(error.clone())));
        }
    }
}
