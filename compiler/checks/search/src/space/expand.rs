//! Computes the successors of states on demand, for searches on one thread.

use evc_runtime::{Fault, Loc, Process};

use crate::flight::DeliveryConstraint;
use crate::ids::{EventId, LabelId, MessageId};
use crate::observer::Observer;
use crate::space::collapse::{CollapsedStates, Successors};
use crate::space::cuts::Cuts;
use crate::space::kind::Kind;
use crate::space::packed::PackedState;
use crate::space::steps::TransitionCache;
use crate::system::{Choice, System};

/// The caches of a system, filled as states are expanded.
pub(crate) struct StateExpander<'s, P: Process> {
    pub(crate) cache: TransitionCache<'s, P>,
    pub(crate) collapsed: CollapsedStates,
    cuts: Option<Cuts<P>>,
}

impl<'s, P: Process> StateExpander<'s, P> {
    /// Creates the expander, and returns it with the row of the initial state.
    pub(crate) fn new(system: &System<P>) -> (Self, Vec<u32>) {
        let (cache, initial) = TransitionCache::new(system);
        Self::of(cache, &initial)
    }

    /// Creates the expander from a cache that already contains the initial state, and perhaps more.
    pub(crate) fn of(cache: TransitionCache<'s, P>, initial: &PackedState) -> (Self, Vec<u32>) {
        let (collapsed, row) = CollapsedStates::new(&cache, initial);
        (Self { cuts: Cuts::new(&cache), cache, collapsed }, row)
    }

    /// The successors of a state as rows, each with its event. The observer sees each process step
    /// that is computed for the first time. A cut state has no successors.
    pub(crate) fn successors(
        &mut self,
        row: &[u32],
        observer: &mut dyn Observer<P>,
        found: &mut Successors,
    ) {
        loop {
            found.rows.clear();
            found.events.clear();
            found.held_back.iter_mut().for_each(Vec::clear);
            if self.is_cut(row) {
                return;
            }
            self.collapsed.successors(row, found);
            if found.missing.is_empty() {
                return;
            }
            for missing in std::mem::take(&mut found.missing) {
                self.collapsed.compute(missing, &mut self.cache, observer);
            }
        }
    }

    /// Whether a state is outside the bound of the system.
    pub(crate) fn is_cut(&mut self, row: &[u32]) -> bool {
        self.cuts.as_mut().is_some_and(|cuts| cuts.contains(row, &self.cache, &self.collapsed))
    }

    /// Whether a message in a state becomes deliverable only after time has passed.
    pub(crate) fn waits(&self, row: &[u32]) -> bool {
        let mut state = PackedState::default();
        self.collapsed.unfold(row, &mut state);
        let mut turns = state.flights.iter().map(|(flight, _)| self.cache.turn(*flight));
        turns.any(|turn| matches!(turn, DeliveryConstraint::Later(_)))
    }

    /// The message or action of an event, if the event must eventually happen while it stays
    /// possible: a boot, a delivery, or a fair action.
    pub(crate) fn due(&self, event: EventId, observer: &dyn Observer<P>) -> Option<MessageId> {
        let event = self.collapsed.event(event);
        let is_due = match event.kind {
            Kind::Boot => true,
            Kind::Deliver => self.cache.turn(event.pending).is_due(),
            Kind::Act => observer.is_fair(&self.cache.message(event.pending)),
            Kind::Offer | Kind::Duplicate | Kind::Lose | Kind::Cut | Kind::Crash | Kind::Lie => {
                false
            }
        };
        is_due.then_some(event.pending)
    }

    /// The node at which an event happens.
    pub(crate) fn node(&self, event: EventId) -> Loc {
        self.cache.loc(self.cache.destination(self.collapsed.event(event).pending))
    }

    /// The labels of an event.
    pub(crate) fn labels(&self, event: EventId) -> &[LabelId] {
        self.collapsed.labels(self.collapsed.event(event))
    }

    /// The fault of the process step at an event, if it faulted.
    pub(crate) fn fault(&self, event: EventId) -> Option<&Fault> {
        self.collapsed.fault(event)
    }

    /// The choice of the environment that an event stands for.
    pub(crate) fn choice(&self, event: EventId) -> Choice<P::Msg> {
        let event = self.collapsed.event(event);
        self.cache.chosen(event.kind, event.pending)
    }

    /// Whether the tables have room for the next few thousand states.
    pub(crate) fn has_room(&self) -> bool {
        self.collapsed.has_room() && self.cache.has_room()
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.collapsed.bytes() + self.cache.bytes() + self.cuts.as_ref().map_or(0, Cuts::bytes)
    }
}
