//! The effects of a step. A process can only record effects; the caller of
//! [`Process::step`](crate::Process::step) carries them out.

use crate::fault::{Fault, Site};
use crate::loc::Loc;
use crate::num;

/// A message to be sent.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Send<M> {
    /// How long to wait before sending, in milliseconds.
    pub delay_ms: u64,
    /// The destination.
    pub to: Loc,
    /// The message.
    pub msg: M,
}

/// The effects of one step, in the order the process produced them.
///
/// One value can be reused for all steps, to avoid allocations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effects<M> {
    sends: Vec<Send<M>>,
}

impl<M> Effects<M> {
    /// Creates an empty list of effects.
    pub const fn new() -> Self {
        Self { sends: Vec::new() }
    }

    /// Sends `msg` to `to` without a delay.
    #[inline(always)]
    pub fn send(&mut self, to: Loc, msg: M) {
        self.send_after(0, to, msg);
    }

    /// Sends `msg` to each location in `to`, in order and without a delay.
    ///
    /// ```
    /// use evc_runtime::{Effects, Loc};
    ///
    /// let (mut all, mut each, nodes) = (Effects::new(), Effects::new(), ["a", "b"].map(Loc::new));
    /// all.broadcast(&nodes, "hello".to_owned());
    /// nodes.iter().for_each(|node| each.send(*node, "hello".to_owned()));
    /// assert_eq!(all, each);
    /// ```
    #[inline(always)]
    pub fn broadcast(&mut self, to: &[Loc], msg: M)
    where
        M: Clone,
    {
        let Some((last, others)) = to.split_last() else { return };
        for to in others {
            self.send(*to, msg.clone());
        }
        self.send(*last, msg);
    }

    /// Sends `msg` to `to` after `delay_ms` milliseconds.
    #[inline(always)]
    pub fn send_after(&mut self, delay_ms: u64, to: Loc, msg: M) {
        // The branch is an optimisation. Where the Rust compiler knows that the vector need not
        // grow, it builds the message directly in the vector. Otherwise it builds the message on
        // the stack, and copies as many bytes as the largest message has.
        if self.sends.len() < self.sends.capacity() {
            self.sends.push(Send { delay_ms, to, msg });
        } else {
            self.grow_and_push(Send { delay_ms, to, msg });
        }
    }

    /// Pushes `send` when the vector is full. This is the slow path of `send_after`.
    #[cold]
    #[inline(never)]
    fn grow_and_push(&mut self, send: Send<M>) {
        self.sends.push(send);
    }

    /// Sends the message that `instruction` describes as (delay in milliseconds, destination,
    /// message). `site` is the source location for an error.
    ///
    /// # Errors
    /// If the delay is negative.
    pub fn perform(&mut self, instruction: (i64, Loc, M), site: Site) -> Result<(), Fault> {
        let (delay, to, msg) = instruction;
        self.send_after(num::delay(delay, site)?, to, msg);
        Ok(())
    }

    /// Appends the effects in `others`.
    #[inline(always)]
    pub fn append(&mut self, mut others: Self) {
        if !others.sends.is_empty() {
            self.sends.append(&mut others.sends);
        }
    }

    /// The messages to send, in order.
    pub fn sends(&self) -> &[Send<M>] {
        &self.sends
    }

    /// Removes and returns the messages to send, in order.
    pub fn drain(&mut self) -> std::vec::Drain<'_, Send<M>> {
        self.sends.drain(..)
    }

    /// Discards all recorded effects, for example after a run-time error.
    pub fn clear(&mut self) {
        self.sends.clear();
    }
}

impl<M> Default for Effects<M> {
    fn default() -> Self {
        Self::new()
    }
}
