//! The reads of a member. One round of the protocol serves all reads that began before it.

use tokio::time::Instant;

use crate::calls::Reader;
use crate::error::CallError;

/// The reads that wait for the protocol.
pub(crate) struct Reads<M> {
    /// The number of the last round.
    number: u64,
    /// The reads of that round, while it is open.
    open: Vec<Reader<M>>,
    /// Whether the round was open at the last call of [`Self::late`].
    is_old: bool,
    /// The reads for the next round.
    queue: Vec<Reader<M>>,
}

impl<M> Reads<M> {
    pub fn new() -> Self {
        Self { number: 0, open: Vec::new(), is_old: false, queue: Vec::new() }
    }

    pub fn push(&mut self, reader: Reader<M>) {
        self.queue.push(reader);
    }

    /// Continues after the rounds of earlier starts.
    pub fn resume(&mut self, number: u64) {
        self.number = self.number.max(number);
    }

    /// The number of a new round, if reads wait and no round is open.
    pub fn next(&mut self) -> Option<u64> {
        if !self.open.is_empty() || self.queue.is_empty() {
            return None;
        }
        self.open = std::mem::take(&mut self.queue);
        self.is_old = false;
        self.number += 1;
        Some(self.number)
    }

    /// The number of the open round, if it was open at the last call, too.
    pub fn late(&mut self) -> Option<u64> {
        let was_open = std::mem::replace(&mut self.is_old, true);
        (was_open && !self.open.is_empty()).then_some(self.number)
    }

    /// Takes the reads of a round that has succeeded.
    pub fn finish(&mut self, number: u64) -> Vec<Reader<M>> {
        if number == self.number { std::mem::take(&mut self.open) } else { Vec::new() }
    }

    /// Fails the reads whose deadline meets a condition.
    pub fn fail(&mut self, is_over: impl Fn(Instant) -> bool, error: &CallError) {
        for readers in [&mut self.open, &mut self.queue] {
            let over = readers.extract_if(.., |reader| is_over(reader.ticket.deadline));
            over.for_each(|reader| reader.answer(Err(error.clone())));
        }
    }
}
