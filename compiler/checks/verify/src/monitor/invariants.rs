//! The global invariants of a search, as the judge of its states.

use evc_claims::{GlobalInvariant, StatePredicate};
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_search::StateJudge;
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::system::process::DifferentialProcess;

/// The number that stands for the valuation of a process after an observed fault.
const UNKNOWN: u32 = u32::MAX;

/// A global invariant with the results of its tests.
#[derive(Clone)]
pub(crate) struct MonitoredInvariant {
    pub(crate) invariant: GlobalInvariant,
    pub(crate) predicate: StatePredicate,
    /// Whether the definition has refuted a counterexample, so that states are tested no longer.
    pub(crate) is_given_up: bool,
}

/// The global invariants of a search.
#[derive(Clone)]
pub(crate) struct Invariants {
    pub(crate) all: Vec<MonitoredInvariant>,
    /// The distinct valuations, as the number of the values for each invariant.
    valuations: IndexSet<Vec<u32>, FixedState>,
}

impl Invariants {
    pub(super) fn new(all: Vec<MonitoredInvariant>) -> Self {
        Self { all, valuations: IndexSet::default() }
    }

    /// The first invariant that is false if the nodes have the valuations with these numbers.
    pub(crate) fn violated(&mut self, observed: &[(Loc, u32)]) -> Option<Claim> {
        let mut open = self.all.iter_mut().enumerate().filter(|(_, it)| !it.is_given_up);
        open.find_map(|(at, MonitoredInvariant { invariant, predicate, .. })| {
            let own = |(loc, number): &(Loc, u32)| (*loc, self.valuations[*number as usize][at]);
            let state: Vec<_> = observed.iter().map(own).collect();
            (predicate.holds(&state, None) == Some(false)).then_some(invariant.claim)
        })
    }
}

impl StateJudge<DifferentialProcess> for Invariants {
    fn observe(&mut self, _: Loc, process: &DifferentialProcess) -> Option<u32> {
        let Some(valuation) = process.valuation() else { return Some(UNKNOWN) };
        let number =
            |it: &mut MonitoredInvariant| it.predicate.number(valuation.of(it.invariant.claim));
        let numbers: Vec<u32> = self.all.iter_mut().map(number).collect();
        Some(self.valuations.insert_full(numbers).0 as u32)
    }

    fn is_legitimate(&mut self, observed: &[(Loc, u32)]) -> bool {
        observed.iter().any(|(_, number)| *number == UNKNOWN) || self.violated(observed).is_none()
    }
}
