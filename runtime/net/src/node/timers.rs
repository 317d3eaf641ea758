//! The local queues of a node, which hold its delayed messages and its messages to itself.

mod wakeup;

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use evc_runtime::Loc;
use evc_runtime::trace::live::Sent;
use tokio::time::Instant;

use self::wakeup::Wakeup;
use crate::node::actions::instant_after;

/// When this many of a node's messages to itself are queued, the queue is long.
pub(crate) const OWN_MAX: usize = 1024;

/// Messages that wait inside a node.
pub(crate) struct Queues<M> {
    pub own: VecDeque<M>,
    pub delayed: BinaryHeap<Reverse<Delayed<M>>>,
    /// How many messages have been delayed so far; orders those that are due at the same time.
    pub delays: u64,
    /// The timer that wakes the node when a delayed message or anything else is due.
    pub wakeup: Wakeup,
    /// How many messages to itself the node handles before the next one from the inbox.
    pub own_first: usize,
    /// The turn of the inbox, if it has one because `own` is long.
    pub turn: Option<Turn>,
    pub events_in_a_row: u32,
}

/// A turn in which a node handles only the messages of others.
pub(crate) struct Turn {
    /// How many more messages the turn has.
    left: usize,
    /// The length of the node's own queue at which the turn ends early.
    own_max: usize,
}

impl<M> Queues<M> {
    pub fn new() -> Self {
        Self {
            own: VecDeque::new(),
            delayed: BinaryHeap::new(),
            delays: 0,
            wakeup: Wakeup::default(),
            own_first: 1,
            turn: None,
            events_in_a_row: 0,
        }
    }

    /// Decides whose turn it is after a message from the inbox. While the node's own queue is long,
    /// the inbox gets as many events as that queue has messages, and then the queue gets as many.
    /// The turn of the inbox ends early if it makes the queue much longer.
    #[inline(always)]
    pub fn count_message_of_others(&mut self) {
        let length = self.own.len();
        if length < OWN_MAX {
            (self.own_first, self.turn) = (1, None);
            return;
        }
        let turn = self.turn.get_or_insert(Turn { left: length, own_max: length + OWN_MAX });
        turn.left -= 1;
        if turn.left == 0 || length >= turn.own_max {
            (self.own_first, self.turn) = (length, None);
        }
    }

    /// Schedules `msg` to be sent to `to` after `delay_ms` milliseconds.
    pub fn push_delayed(&mut self, delay_ms: u64, to: Loc, msg: M, sent: Sent) {
        let due = instant_after(Instant::now(), delay_ms);
        self.delays += 1;
        self.delayed.push(Reverse(Delayed { due, number: self.delays, to, msg, sent }));
    }

    /// Removes and returns the earliest delayed message, if it is due at `now`.
    pub fn pop_due(&mut self, now: Instant) -> Option<Delayed<M>> {
        if self.next_due()? > now {
            return None;
        }
        self.delayed.pop().map(|Reverse(delayed)| delayed)
    }

    /// Returns when the earliest delayed message is due.
    pub fn next_due(&self) -> Option<Instant> {
        self.delayed.peek().map(|Reverse(delayed)| delayed.due)
    }
}

/// A delayed message.
pub(crate) struct Delayed<M> {
    pub due: Instant,
    /// The sequence number of this message among all delayed messages.
    pub number: u64,
    pub to: Loc,
    pub msg: M,
    /// The event that sent it.
    pub sent: Sent,
}

impl<M> Delayed<M> {
    fn sort_key(&self) -> (Instant, u64) {
        (self.due, self.number)
    }
}

impl<M> PartialEq for Delayed<M> {
    fn eq(&self, other: &Self) -> bool {
        self.sort_key() == other.sort_key()
    }
}

impl<M> Eq for Delayed<M> {}

impl<M> Ord for Delayed<M> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.sort_key().cmp(&other.sort_key())
    }
}

impl<M> PartialOrd for Delayed<M> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
