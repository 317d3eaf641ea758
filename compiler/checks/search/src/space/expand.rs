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
        Self::from_cache(cache, &initial)
    }

    /// Creates the expander from a `cache` that already contains the state `initial`, and returns
    /// it with the row of that state.
    pub(crate) fn from_cache(
        cache: TransitionCache<'s, P>,
        initial: &PackedState,
    ) -> (Self, Vec<u32>) {
        let (collapsed, row) = CollapsedStates::new(&cache, initial);
        (Self { cuts: Cuts::new(&cache), cache, collapsed }, row)
    }

    /// Replaces the contents of `found` by the successors of the state `row`, and computes missing
    /// cache entries. `observer` sees each process step that is computed for the first time. A
    /// state outside the bound has no successors.
    pub(crate) fn compute_successors(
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
            self.collapsed.append_successors(row, found);
            if found.missing.is_empty() {
                return;
            }
            for missing in std::mem::take(&mut found.missing) {
                self.collapsed.compute_missing_entry(missing, &mut self.cache, observer);
            }
        }
    }

    /// Whether a state is outside the bound of the system.
    pub(crate) fn is_cut(&mut self, row: &[u32]) -> bool {
        self.cuts
            .as_mut()
            .is_some_and(|cuts| cuts.is_outside_bound(row, &self.cache, &self.collapsed))
    }

    /// Returns whether the state `row` has a message that becomes deliverable only after time has
    /// passed.
    pub(crate) fn has_delayed_message(&self, row: &[u32]) -> bool {
        let mut state = PackedState::default();
        self.collapsed.decode_state(row, &mut state);
        let mut turns =
            state.flights.iter().map(|(flight, _)| self.cache.delivery_constraint(*flight));
        turns.any(|turn| matches!(turn, DeliveryConstraint::Later(_)))
    }

    /// Returns the message or action of `event` if fairness requires the event to happen while it
    /// stays enabled. That holds for boots, required deliveries and fair actions.
    pub(crate) fn due_message(
        &self,
        event: EventId,
        observer: &dyn Observer<P>,
    ) -> Option<MessageId> {
        let event = self.collapsed.event(event);
        let is_due = match event.kind {
            Kind::Boot => true,
            Kind::Deliver => self.cache.delivery_constraint(event.pending).is_due(),
            Kind::Act => observer.is_fair(&self.cache.message(event.pending)),
            Kind::Offer | Kind::Duplicate | Kind::Lose | Kind::Cut | Kind::Crash | Kind::Lie => {
                false
            }
        };
        is_due.then_some(event.pending)
    }

    /// Returns the location of the node at which `event` happens.
    pub(crate) fn event_location(&self, event: EventId) -> Loc {
        self.cache.loc(self.cache.destination(self.collapsed.event(event).pending))
    }

    /// The labels of an event.
    pub(crate) fn labels(&self, event: EventId) -> &[LabelId] {
        self.collapsed.labels(self.collapsed.event(event))
    }

    /// Returns the run-time error of the process step of `event`, if it failed.
    pub(crate) fn fault(&self, event: EventId) -> Option<&Fault> {
        self.collapsed.fault(event)
    }

    /// Returns the choice of the environment that `event` represents.
    pub(crate) fn choice(&self, event: EventId) -> Choice<P::Msg> {
        let event = self.collapsed.event(event);
        self.cache.choice_for(event.kind, event.pending)
    }

    /// Whether the tables have room for the next few thousand states.
    pub(crate) fn has_room(&self) -> bool {
        self.collapsed.has_room() && self.cache.has_room()
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.collapsed.bytes() + self.cache.bytes() + self.cuts.as_ref().map_or(0, Cuts::bytes)
    }
}
