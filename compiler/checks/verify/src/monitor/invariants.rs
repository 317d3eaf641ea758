//! Tests the global invariants on each state of a search.

use evc_claims::{GlobalInvariant, StatePredicate};
use evc_interp::{Message, Messages};
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_search::{Observation, StateJudge};
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::system::process::DifferentialProcess;
use crate::system::traffic::to_reference_messages;

/// The ID that stands for the valuation of a process after a run-time error in an observed class.
const UNKNOWN: u32 = u32::MAX;

/// A global invariant with the results of its tests.
#[derive(Clone)]
pub(crate) struct MonitoredInvariant {
    pub(crate) invariant: GlobalInvariant,
    pub(crate) predicate: StatePredicate,
    /// Whether the reference interpreter has refuted a counterexample, so that states are no longer
    /// tested.
    pub(crate) is_given_up: bool,
}

/// The global invariants of a search.
#[derive(Clone)]
pub(crate) struct Invariants {
    pub(crate) all: Vec<MonitoredInvariant>,
    /// The distinct valuations. Each has the ID of its values for every invariant.
    valuations: IndexSet<Vec<u32>, FixedState>,
    schema: Messages,
    /// The first invariant that was false in the last illegitimate state.
    pub(crate) last_violated: Option<Claim>,
}

impl Invariants {
    pub(super) fn new(all: Vec<MonitoredInvariant>, schema: Messages) -> Self {
        Self { all, valuations: IndexSet::default(), schema, last_violated: None }
    }

    /// Returns the total number of classes that the invariants observe.
    pub(super) fn class_count(&self) -> usize {
        self.all.iter().map(|it| it.invariant.observed.len()).sum()
    }

    /// Returns the first invariant that is false in the state described by `observation`.
    fn first_violated(&mut self, observation: &Observation<Message>) -> Option<Claim> {
        let undelivered = to_reference_messages(&observation.undelivered, &self.schema);
        let mut open = self.all.iter_mut().enumerate().filter(|(_, it)| !it.is_given_up);
        open.find_map(|(at, MonitoredInvariant { invariant, predicate, .. })| {
            let own = |(loc, number): &(Loc, u32)| (*loc, self.valuations[*number as usize][at]);
            let state: Vec<_> = observation.nodes.iter().map(own).collect();
            (predicate.holds(&state, &undelivered, None) == Some(false)).then_some(invariant.claim)
        })
    }
}

impl StateJudge<DifferentialProcess> for Invariants {
    fn observe(&mut self, _: Loc, process: &DifferentialProcess) -> Option<u32> {
        let Some(valuation) = process.valuation() else { return Some(UNKNOWN) };
        let number = |it: &mut MonitoredInvariant| {
            it.predicate.intern_node_values(valuation.values_for(it.invariant.claim))
        };
        let numbers: Vec<u32> = self.all.iter_mut().map(number).collect();
        Some(self.valuations.insert_full(numbers).0 as u32)
    }

    fn is_legitimate(&mut self, observation: &Observation<Message>) -> bool {
        if observation.nodes.iter().any(|(_, number)| *number == UNKNOWN) {
            return true;
        }
        let violated = self.first_violated(observation);
        self.last_violated = violated.or(self.last_violated);
        violated.is_none()
    }
}
