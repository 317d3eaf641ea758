//! Timers and local queues: the delayed messages of a node, and those to itself.

mod wakeup;

use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use evc_runtime::Loc;
use evc_runtime::trace::live::Sent;
use tokio::time::Instant;

use self::wakeup::Wakeup;
use crate::node::actions::after;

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
    pub events_in_a_row: u32,
}

impl<M> Queues<M> {
    pub fn new() -> Self {
        Self {
            own: VecDeque::new(),
            delayed: BinaryHeap::new(),
            delays: 0,
            wakeup: Wakeup::default(),
            own_first: 1,
            events_in_a_row: 0,
        }
    }

    /// Adds a message that leaves after a delay.
    pub fn delay(&mut self, delay_ms: u64, to: Loc, msg: M, sent: Sent) {
        let due = after(Instant::now(), delay_ms);
        self.delays += 1;
        self.delayed.push(Reverse(Delayed { due, number: self.delays, to, msg, sent }));
    }

    /// The next delayed message that is due.
    pub fn due(&mut self, now: Instant) -> Option<Delayed<M>> {
        if self.next_due()? > now {
            return None;
        }
        self.delayed.pop().map(|Reverse(delayed)| delayed)
    }

    /// When the next one is due.
    pub fn next_due(&self) -> Option<Instant> {
        self.delayed.peek().map(|Reverse(delayed)| delayed.due)
    }
}

/// A delayed message.
pub(crate) struct Delayed<M> {
    pub due: Instant,
    /// Its number among all delayed messages.
    pub number: u64,
    pub to: Loc,
    pub msg: M,
    /// The event that sent it.
    pub sent: Sent,
}

impl<M> Delayed<M> {
    fn key(&self) -> (Instant, u64) {
        (self.due, self.number)
    }
}

impl<M> PartialEq for Delayed<M> {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl<M> Eq for Delayed<M> {}

impl<M> Ord for Delayed<M> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.key().cmp(&other.key())
    }
}

impl<M> PartialOrd for Delayed<M> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
