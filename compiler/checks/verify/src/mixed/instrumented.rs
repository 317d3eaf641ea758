//! The input of mixed runs: the network, the claims, and the specification instrumented for them.

use evc_reference::Claim;
use evc_search::Network;

use super::monitors::Monitor;
use crate::error::Outcome;
use crate::system::task::{Lowered, Task};

/// The limit on duplicates and on Byzantine messages in a run, if the scope allows any number.
const REPETITIONS_MAX: u32 = 1_000;

/// The claims of mixed runs, and the specification with the observations of their monitors.
pub(super) struct Instrumented {
    /// All claims that runs can violate.
    pub(super) claims: Vec<Claim>,
    /// The claims that have monitors.
    pub(super) monitored: Vec<Claim>,
    pub(super) lowered: Option<Lowered>,
    /// The input for counting the conditions and handlers that the runs reach, if they are counted.
    pub(super) counted: Option<Counted>,
}

/// The input for counting what runs reach.
pub(super) struct Counted {
    /// The conditions as claims, if there are any.
    pub(super) conditions: Option<Box<Instrumented>>,
}

impl Counted {
    pub(super) fn new(task: &Task<'_>) -> Outcome<Self> {
        let all = task.reference.conditions();
        let conditions = (!all.is_empty()).then(|| Instrumented::new(task, &all)).transpose()?;
        Ok(Self { conditions: conditions.map(Box::new) })
    }
}

impl Instrumented {
    /// Instruments the specification for as many claims as possible.
    pub(super) fn new(task: &Task<'_>, claims: &[Claim]) -> Outcome<Self> {
        let messages = task.input_messages()?;
        let has_automaton = |claim: &&Claim| !matches!(claim, Claim::Refinement(_));
        let monitor = |claim: &Claim| {
            Some((*claim, Monitor::new(task, &task.reference, &messages, *claim).ok()?))
        };
        let mut all: Vec<_> = claims.iter().filter(has_automaton).filter_map(monitor).collect();
        let lower = |all: &[(Claim, Monitor)]| {
            let observed: Vec<_> = all.iter().flat_map(|(_, it)| it.observed().to_vec()).collect();
            let lowered = task.lower_observed(&observed).ok()?;
            // An observed class may have no initial state.
            let program = task.deployment.program(&lowered.system).ok()?;
            task.system_for_walks(&lowered, &program, mixed_run_network(task))
                .is_ok()
                .then_some(lowered)
        };
        let mut lowered = lower(&all);
        if lowered.is_none() {
            all.retain(|one| lower(std::slice::from_ref(one)).is_some());
            lowered = lower(&all);
        }
        let monitored = if lowered.is_some() {
            all.iter().map(|(claim, _)| *claim).collect()
        } else {
            Vec::new()
        };
        Ok(Self { claims: claims.to_vec(), monitored, lowered, counted: None })
    }

    /// Returns a copy with the same claims but no monitors.
    pub(super) fn without_monitors(&self) -> Self {
        Self { claims: self.claims.clone(), monitored: Vec::new(), lowered: None, counted: None }
    }
}

/// Returns the network for mixed runs. Every run on it is also a run of the scope, and every
/// complete run is also complete there.
pub(super) fn mixed_run_network(task: &Task<'_>) -> Network {
    with_limited_repetitions(task.bounds.given)
}

/// Returns `network` in the form that a single run needs, in which a delivery removes its message.
pub(super) fn with_limited_repetitions(network: Network) -> Network {
    Network {
        duplicate: network.duplicate.min(REPETITIONS_MAX),
        lies: network.lies.min(REPETITIONS_MAX),
        expects: true,
        ..network
    }
}
