//! The actions that a process offers, and when its node takes them.
//!
//! A node takes an action when no message waits, but only after the action has been offered for the
//! time of its *pace* (`after t`). The choice among several is random; its seed is the number of
//! the run, which a trace contains. A process whose actions never end must not keep the processor
//! busy. So after [`IN_A_ROW`] actions without a message from elsewhere, the node makes a pause
//! before each further one.
//!
//! A deadline that is due precedes everything. The node checks for one after it has taken an input,
//! and that moment counts as the time of the event: if the node is paused afterwards, only the
//! messages of the event are late.

mod clocks;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Send, pace};
use tokio::time::Instant;

use self::clocks::Reading;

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

/// The meaning of the pace of an action.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pacing {
    /// The action waits for the delay that it had when it was first offered.
    Fixed,
    /// It waits for a random time within its range (`after t..u`).
    Range,
    /// It happens when its pace is over, before all else.
    Deadline,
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
    /// Whether the process has ever offered a deadline.
    has_deadlines: bool,
    /// The time of the last check for a deadline; `None` if the offers have been replaced since.
    last_check: Option<Reading>,
}

/// An action that may happen.
#[derive(Clone, Copy)]
struct Offer {
    /// Its index among the actions that the process offers, from 0.
    index: usize,
    /// When the process began to offer it.
    since: Instant,
    /// The random delay that was chosen then, if its pace is a range.
    drawn_ms: Option<u64>,
    /// When it may happen.
    due: Instant,
    /// For a deadline, the time of the event that began it.
    begun: Option<Reading>,
}

impl Offer {
    /// Whether it is a deadline that is due.
    fn is_overdue(&self, now: Reading) -> bool {
        self.begun.is_some_and(|begun| now.since(begun) >= self.due - self.since)
    }
}

impl<M: Clone + Ord> Actions<M> {
    /// Creates an empty set of actions for the process at `at`, in the run `run` of its program.
    pub fn new(at: Loc, run: u64) -> Self {
        let mix = |seed: u64, byte: u8| seed.rotate_left(8) ^ u64::from(byte);
        let seed = at.name().bytes().fold(run, mix);
        let offered = BTreeMap::new();
        let fx = Effects::new();
        let rng = Rng::new(seed);
        Self { offered, fx, rng, in_a_row: 0, ready: None, has_deadlines: false, last_check: None }
    }

    /// Replaces the actions by those that the process offers now. If several actions are equal, the
    /// first counts, unless it has a range.
    ///
    /// # Errors
    /// If the process faults. There are no actions then.
    #[inline]
    pub fn ask<P: Process<Msg = M>>(
        &mut self,
        process: &P,
        pacing: impl Fn(&M) -> Pacing,
    ) -> Result<(), Fault> {
        let offered = process.offer(&mut self.fx);
        if offered.is_err() {
            self.fx.clear();
        }
        if !(self.fx.sends().is_empty() && self.offered.is_empty()) {
            self.replace_offers(&pacing);
        }
        offered
    }

    #[inline(never)]
    fn replace_offers(&mut self, pacing: &dyn Fn(&M) -> Pacing) {
        let now = Instant::now();
        let mut last_check = self.last_check.take();
        let before = std::mem::take(&mut self.offered);
        let sends = self.fx.sends();
        for Send { delay_ms, msg, .. } in sends {
            if self.offered.contains_key(msg) {
                continue;
            }
            let (since, drawn_ms, begun) = match (before.get(msg), pacing(msg)) {
                (Some(offer), _) => (offer.since, offer.drawn_ms, offer.begun),
                (None, Pacing::Fixed) => (now, None, None),
                (None, Pacing::Range) => (now, Some(pace::draw(msg, sends, &mut self.rng)), None),
                (None, Pacing::Deadline) => {
                    self.has_deadlines = true;
                    let begun = *last_check.get_or_insert_with(Reading::now);
                    (begun.monotonic, None, Some(begun))
                }
            };
            let due = match before.get(msg) {
                Some(offer) if begun.is_some() => offer.due,
                _ => after(since, drawn_ms.unwrap_or(*delay_ms)),
            };
            let index = self.offered.len();
            self.offered.insert(msg.clone(), Offer { index, since, drawn_ms, due, begun });
        }
        self.fx.clear();
    }

    /// Whether the node has to look for a deadline before each event.
    #[inline]
    pub fn has_deadlines(&self) -> bool {
        self.has_deadlines
    }

    /// Makes all deadlines due, because the node has been down for an unknown time.
    pub fn expire(&mut self) {
        let deadlines = self.offered.values_mut().filter(|offer| offer.begun.is_some());
        deadlines.for_each(|offer| offer.due = offer.since);
    }

    /// Takes the first deadline that is due, with its index among the actions.
    pub fn take_deadline(&mut self) -> Option<(usize, M)> {
        self.take_deadline_at(Reading::now())
    }

    fn take_deadline_at(&mut self, now: Reading) -> Option<(usize, M)> {
        self.last_check = Some(now);
        let overdue = self.offered.iter().filter(|(_, offer)| offer.is_overdue(now));
        let first = overdue.min_by_key(|(_, offer)| offer.due)?.0.clone();
        self.offered.remove_entry(&first).map(|(msg, offer)| (offer.index, msg))
    }

    /// Resets the count of consecutive actions, because a message of another location has arrived.
    pub fn interrupted(&mut self) {
        (self.in_a_row, self.ready) = (0, None);
    }

    /// When the next action may happen.
    pub fn next_due(&self) -> Option<Instant> {
        let due = self.offered.values().map(|offer| offer.due).min()?;
        Some(self.ready.map_or(due, |ready| ready.max(due)))
    }

    /// Takes one of the actions that may happen now, with its index among those that the process
    /// offers.
    pub fn take(&mut self) -> Option<(usize, M)> {
        let next = self.next_due()?;
        let now = Instant::now();
        if self.has_deadlines
            && let Some(deadline) = self.take_deadline()
        {
            return Some(deadline);
        }
        if next > now {
            return None;
        }
        let mut due = self.offered.iter().filter(|(_, offer)| offer.due <= now);
        let count = due.clone().count() as u64;
        let chosen =
            usize::try_from(self.rng.below(count)).expect("it is below the length of a map");
        let chosen = due.nth(chosen).map(|(msg, _)| msg.clone())?;
        let (msg, offer) = self.offered.remove_entry(&chosen)?;
        self.in_a_row = self.in_a_row.saturating_add(1);
        self.ready = (self.in_a_row >= IN_A_ROW).then(|| now + PAUSE);
        Some((offer.index, msg))
    }
}
