//! Queues the proposals of a member, and groups them into batches.
//!
//! Only a few batches of a member are in flight at a time, and further calls queue up for the next
//! batch. So batches grow with the load, and an idle member sends a command at once.
//!
//! A member numbers its batches, and the log has exactly one batch for each number, without gaps.
//! An empty batch fills a number that must no longer carry commands, because its callers have timed
//! out or because the member may have used it before a restart. Either the empty or the original
//! batch may be committed, so no caller waits for that number.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use evc_net::instruments::{Histogram, Stopwatch};
use tokio::time::Instant;

use crate::base::calls::{InFlight, Waiter};
use crate::base::error::CallError;
use crate::batch::{BATCH_BYTES, Batch, BatchId};

/// How many batches of a member may be proposed but not committed. A later release must not lower
/// this number, because a member relies on it after a restart.
const WINDOW: u64 = 2;

/// An encoded item with its caller.
pub(crate) struct Proposal<R> {
    pub item: Vec<u8>,
    /// The command version that the item requires.
    pub version: u32,
    pub waiter: Waiter<R>,
}

/// A non-empty batch that is proposed but not yet committed.
struct Pending {
    number: u64,
    /// The latest deadline among the batch's callers.
    deadline: Instant,
    _stopwatch: Stopwatch,
}

/// The proposals of a member that are not committed.
pub(crate) struct Proposals<R> {
    /// The hash of the member's name.
    pub proposer: u64,
    queue: VecDeque<Proposal<R>>,
    /// The agreed command version, and the proposals that wait for a newer version.
    version: u32,
    premature: VecDeque<Proposal<R>>,
    pending: VecDeque<Pending>,
    pub in_flight: InFlight<R>,
    /// The numbers of the member's last proposed batch and last committed batch.
    proposed: u64,
    committed: u64,
    /// The highest batch number that the member may have used before its restart.
    fence: u64,
    /// The times from the proposal of a batch to its commit or its withdrawal.
    pub commits: Histogram,
}

impl<R> Proposals<R> {
    /// Creates an empty queue of proposals. If the member has run before, `logged` is the highest
    /// of its batch numbers in its node's log. That log has all batches that the member knew to be
    /// committed.
    pub fn new(proposer: u64, in_flight: InFlight<R>, logged: Option<u64>) -> Self {
        Self {
            proposer,
            queue: VecDeque::new(),
            version: 0,
            premature: VecDeque::new(),
            pending: VecDeque::new(),
            in_flight,
            proposed: 0,
            committed: 0,
            fence: logged.map_or(0, |logged| logged + WINDOW),
            commits: Histogram::default(),
        }
    }

    /// Queues `proposal`, or holds it back if it requires a newer command version than the agreed
    /// version.
    pub fn push(&mut self, proposal: Proposal<R>) {
        let is_premature = proposal.version > self.version;
        if is_premature { &mut self.premature } else { &mut self.queue }.push_back(proposal);
    }

    /// Records the agreed command `version`, and queues the proposals that were waiting for it.
    pub fn set_agreed_version(&mut self, version: u32) {
        if std::mem::replace(&mut self.version, version) < version {
            for it in std::mem::take(&mut self.premature) {
                self.push(it);
            }
            self.queue.make_contiguous().sort_by_key(|it| it.waiter.permit.deadline);
        }
    }

    /// Records that the batches up to `number` are committed. Returns whether that was not known
    /// before.
    pub fn mark_committed(&mut self, number: u64) -> bool {
        let is_new = number > self.committed;
        self.committed = self.committed.max(number);
        self.proposed = self.proposed.max(number);
        self.pending.retain(|pending| pending.number > number);
        is_new
    }

    fn empty_batch(&self, number: u64) -> Batch {
        Batch::new(BatchId { proposer: self.proposer, number }, std::iter::empty())
    }

    /// Builds the next batch from the queue and records it as in flight. Returns `None` if there is
    /// nothing to propose or `WINDOW` batches are uncommitted.
    pub fn next_batch(&mut self) -> Option<Batch> {
        if self.proposed >= self.committed + WINDOW {
            return None;
        }
        // After a restart, first fill each number that the previous run may have used with an empty
        // batch.
        if self.proposed < self.fence {
            self.proposed += 1;
            return Some(self.empty_batch(self.proposed));
        }
        let mut bytes = 0;
        let has_room = |proposal: &&Proposal<R>| {
            let before = bytes;
            bytes += proposal.item.len();
            before < BATCH_BYTES
        };
        let count = self.queue.iter().take_while(has_room).count();
        let deadline = self.queue.iter().take(count).map(|it| it.waiter.permit.deadline).max()?;
        self.proposed += 1;
        let id = BatchId { proposer: self.proposer, number: self.proposed };
        let batch = Batch::new(id, self.queue.iter().take(count).map(|it| &it.item[..]));
        self.in_flight.insert(id.number, self.queue.drain(..count).map(|it| it.waiter));
        self.pending.push_back(Pending {
            number: id.number,
            deadline,
            _stopwatch: self.commits.start(),
        });
        Some(batch)
    }

    /// Fails the calls whose deadline satisfies `is_over`: unsent calls with `error`, and sent
    /// calls with `Unknown`. Returns an empty batch to withdraw each pending batch that has no
    /// caller left.
    pub fn fail_expired(
        &mut self,
        is_over: impl Fn(Instant) -> bool,
        error: &CallError,
    ) -> Vec<Batch> {
        let is_late = |proposal: &mut Proposal<R>| is_over(proposal.waiter.permit.deadline);
        while let Some(proposal) = self.queue.pop_front_if(is_late) {
            proposal.waiter.answer(Err(error.clone()));
        }
        while let Some(Proposal { version, waiter, .. }) = self.premature.pop_front_if(is_late) {
            waiter.answer(Err(match error {
                CallError::NotSent => {
                    CallError::Unsupported { required: version, agreed: self.version }
                }
                other => other.clone(),
            }));
        }
        self.in_flight.abandon_where(|_, deadline| is_over(deadline));
        let mut withdrawals = Vec::new();
        while let Some(pending) = self.pending.pop_front_if(|it| is_over(it.deadline)) {
            withdrawals.push(self.empty_batch(pending.number));
        }
        withdrawals
    }
}
