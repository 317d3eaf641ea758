//! The actions that a process offers, and when its node takes them.
//!
//! A node takes an action when no message waits, but not before the action has been offered for as
//! long as its pace says. The choice among several is random; its seed is the number of the run,
//! which a trace contains. A process whose actions never end must not keep the processor busy. So
//! after [`IN_A_ROW`] actions without a message from elsewhere, the node makes a pause before each
//! further one.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Send, pace};
use tokio::time::Instant;

/// How many actions happen without a pause if no message of another location arrives in between.
const IN_A_ROW: u32 = 64;

/// The pause before each action after the first `IN_A_ROW`.
const PAUSE: Duration = Duration::from_millis(1);

/// The longest delay: about a hundred years. Longer ones are reduced to it, because clocks are
/// limited.
const DELAY_MAX: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

/// The time after a delay.
pub(crate) fn after(start: Instant, delay_ms: u64) -> Instant {
    start + DELAY_MAX.min(Duration::from_millis(delay_ms))
}

/// The actions of one process.
pub(crate) struct Actions<M> {
    offered: BTreeMap<M, Offer>,
    /// The actions that the process offers; reused for all events.
    fx: Effects<M>,
    rng: Rng,
    /// How many actions have happened since the last message of another location.
    in_a_row: u32,
    /// The earliest time of the next action.
    ready: Option<Instant>,
}

/// An action that may happen.
#[derive(Clone, Copy)]
struct Offer {
    /// Its place among the actions that the process offers, from 0.
    place: usize,
    /// When the process began to offer it.
    since: Instant,
    /// The wait that was drawn then, if it has a range.
    drawn_ms: Option<u64>,
    /// When it may happen.
    due: Instant,
}

impl<M: Clone + Ord> Actions<M> {
    /// Creates an empty set of actions for the process at `at`, in the run `run` of its program.
    pub fn new(at: Loc, run: u64) -> Self {
        let mix = |seed: u64, byte: u8| seed.rotate_left(8) ^ u64::from(byte);
        let seed = at.name().bytes().fold(run, mix);
        let offered = BTreeMap::new();
        let fx = Effects::new();
        let rng = Rng::new(seed);
        Self { offered, fx, rng, in_a_row: 0, ready: None }
    }

    /// Replaces the actions by those that the process offers now. If several actions are equal, the
    /// first counts, unless it `has_range`.
    ///
    /// # Errors
    /// If the process faults. There are no actions then.
    #[inline]
    pub fn ask<P: Process<Msg = M>>(
        &mut self,
        process: &P,
        has_range: impl Fn(&M) -> bool,
    ) -> Result<(), Fault> {
        let offered = process.offer(&mut self.fx);
        if offered.is_err() {
            self.fx.clear();
        }
        if !(self.fx.sends().is_empty() && self.offered.is_empty()) {
            self.replace_offers(&has_range);
        }
        offered
    }

    #[inline(never)]
    fn replace_offers(&mut self, has_range: &dyn Fn(&M) -> bool) {
        let now = Instant::now();
        let before = std::mem::take(&mut self.offered);
        let sends = self.fx.sends();
        for Send { delay_ms, msg, .. } in sends {
            if self.offered.contains_key(msg) {
                continue;
            }
            let (since, drawn_ms) = match before.get(msg) {
                Some(offer) => (offer.since, offer.drawn_ms),
                None => (now, has_range(msg).then(|| pace::draw(msg, sends, &mut self.rng))),
            };
            let due = after(since, drawn_ms.unwrap_or(*delay_ms));
            let place = self.offered.len();
            self.offered.insert(msg.clone(), Offer { place, since, drawn_ms, due });
        }
        self.fx.clear();
    }

    /// Notes that a message of another location was received.
    pub fn interrupted(&mut self) {
        (self.in_a_row, self.ready) = (0, None);
    }

    /// When the next action may happen.
    pub fn next_due(&self) -> Option<Instant> {
        let due = self.offered.values().map(|offer| offer.due).min()?;
        Some(self.ready.map_or(due, |ready| ready.max(due)))
    }

    /// Takes one of the actions that may happen now, with its place among those that the process
    /// offers.
    pub fn take(&mut self) -> Option<(usize, M)> {
        let next = self.next_due()?;
        let now = Instant::now();
        if next > now {
            return None;
        }
        let mut due = self.offered.iter().filter(|(_, offer)| offer.due <= now);
        let count = due.clone().count() as u64;
        let chosen = usize::try_from(self.rng.below(count)).expect("it was counted in memory");
        let chosen = due.nth(chosen).map(|(msg, _)| msg.clone())?;
        let (msg, offer) = self.offered.remove_entry(&chosen)?;
        self.in_a_row = self.in_a_row.saturating_add(1);
        self.ready = (self.in_a_row >= IN_A_ROW).then(|| now + PAUSE);
        Some((offer.place, msg))
    }
}
