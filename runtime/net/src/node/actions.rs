//! The actions that a process offers, and when its node takes them.
//!
//! A node takes an action when no message waits, but only after the action has been offered for the
//! time of its *pace* (`after t`). The choice among several is random; its seed is the run ID,
//! which a trace contains. A process whose actions never end must not keep the processor busy. So
//! after [`IN_A_ROW`] actions without a message from elsewhere, the node pauses before each further
//! action.
//!
//! The process is queried for its offers after every event, not once for a batch of events. A
//! specification restarts a timer by withdrawing its action, and the next event may offer the same
//! action again.
//!
//! A deadline that is due precedes everything. The node checks for one after it has taken an input,
//! and that moment counts as the time of the event: if the node is paused afterwards, only the
//! messages of the event are late.

mod clocks;
#[cfg(test)]
mod tests;

use std::cell::LazyCell;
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

/// The maximum delay, about a hundred years. Longer delays are capped, because clocks have a
/// limited range.
const DELAY_MAX: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

/// Returns the instant `delay_ms` milliseconds after `start`, with the delay capped at `DELAY_MAX`.
pub(crate) fn instant_after(start: Instant, delay_ms: u64) -> Instant {
    start + DELAY_MAX.min(Duration::from_millis(delay_ms))
}

/// How the delay (pace) of an action is interpreted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pacing {
    /// The action waits for a fixed delay, counted from its first offer.
    Fixed,
    /// The action waits for a random time within its range (`after t..u`).
    Range,
    /// The action happens as soon as its delay is over, before any other event.
    Deadline,
}

/// The actions of one process.
pub(crate) struct Actions<M> {
    offered: BTreeMap<M, Offer>,
    /// The latest offers of the process.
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
    /// The action's 0-based index among the actions that the process offers.
    index: usize,
    /// Whether the process has offered the action again; used only while the offers are being
    /// replaced.
    is_renewed: bool,
    /// When the process began to offer the action.
    since: Instant,
    wait: Wait,
    /// The earliest time at which the action may happen.
    due: Instant,
}

/// How long an action waits, depending on its [`Pacing`].
#[derive(Clone, Copy)]
enum Wait {
    /// The delay of the action's latest offer, in milliseconds.
    Fixed(u64),
    /// The random delay that was chosen at its first offer.
    Drawn(u64),
    /// The time of the event that began the deadline.
    Deadline(Reading),
}

impl Offer {
    /// Records that the process offers the action again, at `index` and with a delay of `pace_ms`.
    fn renew(&mut self, index: usize, pace_ms: u64) {
        self.index = index;
        self.is_renewed = true;
        if matches!(self.wait, Wait::Fixed(before) if before != pace_ms) {
            self.wait = Wait::Fixed(pace_ms);
            self.due = instant_after(self.since, pace_ms);
        }
    }

    /// Returns whether this offer is a deadline that is due at `now`.
    fn is_overdue(&self, now: Reading) -> bool {
        matches!(self.wait, Wait::Deadline(begun)
            if now.elapsed_since(begun) >= self.due - self.since)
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

    /// Replaces the actions by those that `process` offers now. If several actions are equal, the
    /// first counts, unless it has a range.
    ///
    /// # Errors
    /// If the process fails at run time. No actions are offered then.
    #[inline]
    pub fn refresh_offers<P: Process<Msg = M>>(
        &mut self,
        process: &P,
        pacing: impl Fn(&M) -> Pacing,
    ) -> Result<(), Fault> {
        self.fx.clear();
        let offered = process.offer(&mut self.fx);
        if offered.is_err() {
            self.fx.clear();
        }
        if !(self.fx.sends().is_empty() && self.offered.is_empty()) {
            self.replace_offers(&pacing);
        }
        offered
    }

    /// Updates `offered` from the latest offers, keeping the timers of actions that are offered
    /// again. Most events change no offer, and then this neither allocates nor reads a clock.
    #[inline(never)]
    fn replace_offers(&mut self, pacing: &dyn Fn(&M) -> Pacing) {
        let now = LazyCell::new(Instant::now);
        let mut last_check = self.last_check.take();
        let sends = self.fx.sends();
        let mut index = 0;
        for Send { delay_ms, msg, .. } in sends {
            match self.offered.get_mut(msg) {
                Some(offer) if offer.is_renewed => continue,
                Some(offer) => offer.renew(index, *delay_ms),
                None => {
                    let (since, wait) = match pacing(msg) {
                        Pacing::Fixed => (*now, Wait::Fixed(*delay_ms)),
                        Pacing::Range => (*now, Wait::Drawn(pace::draw(msg, sends, &mut self.rng))),
                        Pacing::Deadline => {
                            self.has_deadlines = true;
                            let begun = *last_check.get_or_insert_with(Reading::now);
                            (begun.monotonic, Wait::Deadline(begun))
                        }
                    };
                    let due = instant_after(
                        since,
                        if let Wait::Drawn(ms) = wait { ms } else { *delay_ms },
                    );
                    let offer = Offer { index, is_renewed: true, since, wait, due };
                    self.offered.insert(msg.clone(), offer);
                }
            }
            index += 1;
        }
        self.offered.retain(|_, offer| std::mem::take(&mut offer.is_renewed));
    }

    /// Whether the node has to look for a deadline before each event.
    #[inline]
    pub fn has_deadlines(&self) -> bool {
        self.has_deadlines
    }

    /// Makes all deadlines due, because the node has been down for an unknown time.
    pub fn expire_deadlines(&mut self) {
        let deadlines =
            self.offered.values_mut().filter(|offer| matches!(offer.wait, Wait::Deadline(_)));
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
        Some(self.remove(&first))
    }

    /// Removes `action`, and returns its index and the message of its latest offer. An earlier
    /// offer is equal to the latest, but its bags may be in a different order.
    fn remove(&mut self, action: &M) -> (usize, M) {
        let latest = self.fx.sends().iter().find(|send| send.msg == *action);
        let (offer, latest) = self.offered.remove(action).zip(latest).expect("it is offered");
        (offer.index, latest.msg.clone())
    }

    /// Resets the count of consecutive actions, because a message of another location has arrived.
    pub fn reset_consecutive_count(&mut self) {
        (self.in_a_row, self.ready) = (0, None);
    }

    /// Returns the earliest time at which an action may happen, if any is offered.
    pub fn next_due(&self) -> Option<Instant> {
        let due = self.offered.values().map(|offer| offer.due).min()?;
        Some(self.ready.map_or(due, |ready| ready.max(due)))
    }

    /// Takes a due deadline, or else a random action that may happen now. Also returns its index
    /// among the actions that the process offers.
    pub fn take_ready(&mut self) -> Option<(usize, M)> {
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
        self.in_a_row = self.in_a_row.saturating_add(1);
        self.ready = (self.in_a_row >= IN_A_ROW).then(|| now + PAUSE);
        Some(self.remove(&chosen))
    }
}
