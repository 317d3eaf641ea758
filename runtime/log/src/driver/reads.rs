//! Groups the reads of a member into rounds. One round of the protocol serves all reads that began
//! before it.

use std::collections::VecDeque;

use tokio::time::Instant;

use crate::base::calls::{PendingRead, ReadyReads};
use crate::base::error::CallError;

/// The reads that wait for the protocol.
pub(crate) struct Reads {
    /// The number of the last round.
    number: u64,
    /// The reads of the last round, until that round has finished.
    open: Vec<PendingRead>,
    /// Whether the current round was already open at the last call of [`Self::overdue_round`].
    was_open_before: bool,
    /// The reads for the next round.
    queue: Vec<PendingRead>,
    /// The reads of earlier rounds that may still be waiting for the applier, oldest first.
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

    /// Makes the round numbers continue after `number`, so that no number from before a restart is
    /// reused.
    pub fn resume_numbering(&mut self, number: u64) {
        self.number = self.number.max(number);
    }

    /// Starts a round for the queued reads, and returns its number. Returns `None` if no read is
    /// queued or a round is still open.
    pub fn start_round(&mut self) -> Option<u64> {
        if !self.open.is_empty() || self.queue.is_empty() {
            return None;
        }
        self.open = std::mem::take(&mut self.queue);
        self.was_open_before = false;
        self.number += 1;
        Some(self.number)
    }

    /// Returns the number of the open round, if it was already open at the previous call of this
    /// method. The driver then retransmits the round.
    pub fn overdue_round(&mut self) -> Option<u64> {
        let was_open = std::mem::replace(&mut self.was_open_before, true);
        (was_open && !self.open.is_empty()).then_some(self.number)
    }

    /// Ends the successful round `number` and returns its reads, or `None` if it is not the current
    /// round.
    pub fn finish_round(&mut self, number: u64) -> Option<ReadyReads> {
        while self.ready.pop_front_if(|reads| reads.is_empty()).is_some() {}
        let reads =
            (number == self.number).then(|| ReadyReads::new(std::mem::take(&mut self.open)))?;
        self.ready.push_back(reads.clone());
        Some(reads)
    }

    /// Fails with `Behind` the reads that are still waiting for the applier after their deadline.
    pub fn fail_late_ready_reads(&self, now: Instant) {
        let late =
            self.ready.iter().flat_map(|reads| reads.take_expired(|deadline| deadline <= now));
        for read in late {
            read.answer(Err(CallError::Behind));
        }
    }

    /// Fails the reads that wait for the protocol, if their deadline satisfies `is_over`.
    pub fn fail_expired(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        for reads in [&mut self.open, &mut self.queue] {
            let over = reads.extract_if(.., |read| is_over(read.permit.deadline));
            for read in over {
                read.answer(Err(error.clone()));
            }
        }
    }
}
