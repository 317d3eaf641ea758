//! The order of deadlines and timers, modelled without clock values.
//!
//! A timer is never early, and a deadline is never late: once it is due, its node handles nothing
//! else. So if a timer [outlasts] a deadline that was running when the timer began, that deadline
//! is due when the timer fires. A state keeps these pairs, and the deadlines that are due.
//!
//! The timer does not wait for the deadline itself, since the node of the deadline may be paused or
//! down. Apart from that, deadlines and timers happen at any time, and messages take any time.
//!
//! When a node restarts with its state, the deadlines that it had are due, and so are those that it
//! has after its event `restarted`.
//!
//! A deadline whose step fails at run time is over, as in the simulator. It starts again with the
//! next event.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_runtime::pace::outlasts;
use evc_runtime::{Effects, Loc, Process, Send};

/// The deadlines among the actions of a system.
#[derive(Clone)]
pub struct Deadlines<M> {
    /// Says whether an action is a deadline.
    pub is_deadline: Arc<dyn Fn(&M) -> bool + std::marker::Send + Sync>,
    /// The action by which a node switches to another version. It may precede deadlines that are
    /// due.
    pub takeover: Option<M>,
}

/// An action with its node.
type Placed<M> = (Loc, M);

/// The part of a state that says which deadlines precede which timers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Timing<M> {
    /// The deadlines that nodes offer, with their delays. A node may start at any time, so its
    /// deadlines are listed from its first step on.
    running: BTreeMap<Placed<M>, u64>,
    /// The running deadlines that are due.
    due: BTreeSet<Placed<M>>,
    /// The `(timer, deadline)` pairs in which the timer outlasts the deadline. Deadlines that are
    /// already due are left out.
    outlasted: BTreeSet<(Placed<M>, Placed<M>)>,
}

/// The effect of a step or a restart on the timing.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Tick<M> {
    loc: Loc,
    trigger: Trigger<M>,
    /// The node's deadlines and timers after the step. `None` if they stay as they were, as after a
    /// run-time error.
    offers: Option<Paced<M>>,
}

/// The cause of a tick.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Trigger<M> {
    Message,
    Action(M),
    Takeover,
    /// A node boots. The boot of a node that has kept its state precedes the deadlines that are
    /// due.
    Boot,
    /// The node has crashed, and begins with its initial state.
    Restart,
    /// The node has crashed and continues with the state that it had, or it handles `restarted`.
    Recovery,
}

/// The deadlines and timers that a process offers.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Paced<M> {
    /// The deadlines, each with its delay.
    deadlines: BTreeMap<M, u64>,
    /// The other actions, each with its minimum delay.
    timers: BTreeMap<M, u64>,
    /// The timers whose wait has just begun.
    begun: BTreeSet<M>,
}

/// The properties of an offered action that matter for timing: its kind and its delay.
#[derive(PartialEq, Eq)]
pub(crate) struct Urgency {
    is_deadline: bool,
    is_takeover: bool,
    pace: u64,
}

impl<M> Paced<M> {
    /// Whether the process offers a deadline.
    pub(crate) fn has_deadline(&self) -> bool {
        !self.deadlines.is_empty()
    }
}

impl<M: Clone + Ord> Deadlines<M> {
    /// Returns the kind and the delay of `action`, which must be one of a process's `offers`.
    pub(crate) fn urgency(&self, action: &M, offers: &Paced<M>) -> Urgency {
        let is_deadline = (self.is_deadline)(action);
        let paces = if is_deadline { &offers.deadlines } else { &offers.timers };
        let is_takeover = self.takeover.as_ref() == Some(action);
        Urgency { is_deadline, is_takeover, pace: paces[action] }
    }

    /// Returns the trigger of a step that takes `action`, or that handles a message if `action` is
    /// `None`.
    pub(crate) fn trigger(&self, action: Option<&M>) -> Trigger<M> {
        match action {
            None => Trigger::Message,
            Some(_) if action == self.takeover.as_ref() => Trigger::Takeover,
            Some(action) => Trigger::Action(action.clone()),
        }
    }

    /// Returns the tick for a step of the node at `loc` from the process `before` to `after`.
    /// `after` is `None` if the step failed at run time.
    pub(crate) fn tick_for_step<P: Process<Msg = M>>(
        &self,
        loc: Loc,
        trigger: Trigger<M>,
        before: &P,
        after: Option<&P>,
    ) -> Tick<M> {
        let action = if let Trigger::Action(action) = &trigger { Some(action) } else { None };
        let offers = after.map(|after| {
            let known = self.timed_offers(before).timers;
            let mut offers = self.timed_offers(after);
            offers.begun.retain(|timer| Some(timer) == action || !known.contains_key(timer));
            offers
        });
        Tick { loc, trigger, offers }
    }

    /// Returns the tick for the node at `loc` restarting with the process `initial`.
    pub(crate) fn tick_for_restart<P: Process<Msg = M>>(&self, loc: Loc, initial: &P) -> Tick<M> {
        let offers = Paced { deadlines: BTreeMap::new(), ..self.timed_offers(initial) };
        Tick { loc, trigger: Trigger::Restart, offers: Some(offers) }
    }

    /// Returns the deadlines and timers that `process` offers, with all timers marked as just
    /// begun.
    pub(crate) fn timed_offers<P: Process<Msg = M>>(&self, process: &P) -> Paced<M> {
        let mut fx = Effects::new();
        // A node takes no action if computing its offers fails. The search reports that error
        // elsewhere.
        if process.halted() || process.offer(&mut fx).is_err() {
            fx.clear();
        }
        let mut deadlines = BTreeMap::new();
        let mut timers = BTreeMap::new();
        for Send { delay_ms, msg, .. } in fx.drain() {
            let paces = if (self.is_deadline)(&msg) { &mut deadlines } else { &mut timers };
            let least = paces.entry(msg).or_insert(delay_ms);
            *least = delay_ms.min(*least);
        }
        let begun = timers.keys().cloned().collect();
        Paced { deadlines, timers, begun }
    }
}

impl<M: Clone + Ord> Timing<M> {
    /// The timing before any step.
    pub(crate) fn new() -> Self {
        Self { running: BTreeMap::new(), due: BTreeSet::new(), outlasted: BTreeSet::new() }
    }

    /// Returns this timing with `image` applied to each action, or `None` if some action has no
    /// image.
    pub(crate) fn map_actions(
        &self,
        image: impl Fn(&Placed<M>) -> Option<Placed<M>>,
    ) -> Option<Self> {
        let Self { running, due, outlasted } = self;
        let running = running.iter().map(|(deadline, pace)| Some((image(deadline)?, *pace)));
        let outlasted = outlasted.iter().map(|(timer, deadline)| image(timer).zip(image(deadline)));
        Some(Self {
            running: running.collect::<Option<_>>()?,
            due: due.iter().map(&image).collect::<Option<_>>()?,
            outlasted: outlasted.collect::<Option<_>>()?,
        })
    }

    /// Whether the deadlines allow a step or a restart at a node.
    pub(crate) fn allows_trigger(&self, loc: Loc, trigger: &Trigger<M>) -> bool {
        let has_none_due = || self.due.iter().all(|(at, _)| *at != loc);
        match trigger {
            Trigger::Takeover | Trigger::Boot | Trigger::Restart | Trigger::Recovery => true,
            Trigger::Message => has_none_due(),
            Trigger::Action(action) => {
                let action = (loc, action.clone());
                let waits = self.outlasted.iter().any(|(it, (at, _))| *it == action && *at == loc);
                self.running.contains_key(&action) || has_none_due() && !waits
            }
        }
    }

    /// Returns the timing after `tick`, or `None` if the deadlines forbid the tick. One clock is at
    /// most `drift` percent slower than another.
    pub(crate) fn after_tick(&self, tick: &Tick<M>, drift: u32) -> Option<Self> {
        let Tick { loc, trigger, .. } = tick;
        if !self.allows_trigger(*loc, trigger) {
            return None;
        }
        let mut next = self.with_offers(tick, drift);
        if *trigger == Trigger::Recovery {
            let Self { running, due, outlasted } = &mut next;
            due.extend(running.keys().filter(|(at, _)| at == loc).cloned());
            outlasted.retain(|(_, deadline)| !due.contains(deadline));
        }
        Some(next)
    }

    /// Returns the timing in which the action that the tick takes is removed, and the node's
    /// deadlines and timers are updated to its new offers.
    fn with_offers(&self, Tick { loc, trigger, offers }: &Tick<M>, drift: u32) -> Self {
        let mut next = self.clone();
        let Self { running, due, outlasted } = &mut next;
        let taken = if let Trigger::Action(action) = trigger { Some(action) } else { None };
        let is_taken = |(at, action): &Placed<M>| at == loc && Some(action) == taken;
        let Some(Paced { deadlines, timers, begun }) = offers else {
            running.retain(|deadline, _| !is_taken(deadline));
            due.retain(|deadline| !is_taken(deadline));
            outlasted.retain(|(_, deadline)| !is_taken(deadline));
            return next;
        };

        due.extend(outlasted.iter().filter(|(it, _)| is_taken(it)).map(|(_, it)| it.clone()));

        // An action that is offered again after it has happened counts as a new action.
        running.retain(|it, _| !is_taken(it) && (it.0 != *loc || deadlines.contains_key(&it.1)));
        due.retain(|deadline| running.contains_key(deadline));
        outlasted.retain(|((at, timer), deadline)| {
            let goes_on = at != loc || timers.contains_key(timer) && !begun.contains(timer);
            goes_on && running.contains_key(deadline)
        });
        for (deadline, pace) in deadlines {
            running.entry((*loc, deadline.clone())).or_insert(*pace);
        }

        for timer in begun {
            outlasted.extend(running.keys().map(|it| ((*loc, timer.clone()), it.clone())));
        }
        // The delay of a timer can change while it runs, if it has several `enable`s.
        outlasted.retain(|((at, timer), deadline)| {
            let is_longer = at != loc || outlasts(timers[timer], running[deadline], drift);
            is_longer && !due.contains(deadline)
        });
        next
    }
}
