//! The analysis of single processes, which proves claims and finds reductions before a search.
//!
//! It only shortens the search, so it gives up if it takes too much effort; the search then finds
//! the same results without it.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_search::{BadTransition, Bisimulation, Faults, LocalReachability, Observer};

use crate::analysis::exploration::{Exploration, Precision};
use crate::monitor::ClaimMonitor;
use crate::scope::bounds::Bounds;
use crate::scope::shortcuts::Shortcut;
use crate::system::occurring::Occurring;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The states that each process can reach in isolation, and a monitor that has observed their
/// steps.
pub(crate) struct Local {
    pub(crate) reachability: Rc<LocalReachability<DifferentialProcess>>,
    pub(crate) monitor: ClaimMonitor,
}

impl Local {
    /// Analyses each process, and marks the claims that hold whatever messages arrive, in any order
    /// and number. If this takes too much effort, returns `None` and leaves the monitor as it is.
    pub(crate) fn analyse(
        bounds: &Bounds,
        exploration: &mut Exploration<'_>,
        monitor: &mut ClaimMonitor,
    ) -> Option<Self> {
        if exploration.precisions()[0] == Precision::Exact {
            let mut marked = monitor.clone();
            let exact = Self::new(bounds, exploration, Precision::Exact, monitor, &mut marked);
            // The analysis for any network would prove no more than the exact one.
            if exact.is_some() && !proves_all_claims(bounds, &marked) {
                *monitor = marked;
                return exact;
            }
        }
        let unmarked = &monitor.clone();
        match Self::new(bounds, exploration, Precision::AnyNetwork, unmarked, monitor) {
            Some(local) if proves_all_claims(bounds, monitor) => {
                monitor.is_proved = local.monitor.observations.fault.is_none()
                    && (local.reachability.fault_count() == 0 || bounds.faults == Faults::Allowed);
                Some(local)
            }
            // The exact analysis proves more, but only for the budgets of this network.
            local => Self::new(bounds, exploration, Precision::Exact, unmarked, monitor).or(local),
        }
    }

    /// Runs one analysis of the claims of `unmarked`, and marks the proved claims in `monitor`.
    fn new(
        bounds: &Bounds,
        exploration: &mut Exploration<'_>,
        precision: Precision,
        unmarked: &ClaimMonitor,
        monitor: &mut ClaimMonitor,
    ) -> Option<Self> {
        let mut observer = unmarked.for_local_analysis(exploration.effort.work);
        let reachability = exploration.explore_and_label(precision, &mut observer)?.into();
        let mut local = Self { reachability, monitor: observer };
        if bounds.shortcuts.contains(&Shortcut::Proof) {
            local.mark_proved_claims(bounds, monitor);
        }
        Some(local)
    }

    /// Marks the claims that this analysis proves as proved in `monitor`.
    fn mark_proved_claims(&mut self, bounds: &Bounds, monitor: &mut ClaimMonitor) {
        // The analysis has the steps of all networks, and on the freest of them steps commute.
        let may_read_earlier = bounds.shortcuts.contains(&Shortcut::Earlier);
        self.monitor.rebuild_rules();
        let rules = self.monitor.rules();
        // Suppose a transition is bad only while an initial mark is set, and nothing sets that mark
        // again. The transition is harmless if a label that clears the mark always comes first.
        let requirement = |bad_transition: &BadTransition| {
            let mark = &rules.marks()[bad_transition.after?];
            (mark.is_first && mark.from.is_empty()).then_some((bad_transition.at, &mark.until))
        };
        let bad_transitions = rules.all_bad_transitions();
        let requirements: Vec<_> = bad_transitions.iter().filter_map(requirement).collect();
        let preceded = evc_search::always_preceded(&self.reachability, &requirements);
        let is_preceded = |bad_transition: &&BadTransition| {
            requirement(bad_transition).is_some() && preceded.contains(&bad_transition.at)
        };
        let claim_of =
            |bad_transition: &BadTransition| self.monitor.claim_of_transition(*bad_transition);
        let possible: BTreeSet<usize> = bad_transitions
            .iter()
            .filter(|bad_transition| !is_preceded(bad_transition))
            .map(claim_of)
            .collect();
        let at_one_node: BTreeSet<usize> =
            self.reachability.bad_transitions(rules).iter().map(claim_of).collect();
        for (number, (claim, analysed)) in
            monitor.claims.iter_mut().zip(&self.monitor.claims).enumerate()
        {
            let residuals = &analysed.violation;
            let form = residuals.automaton.form;
            // Several nodes can send outputs to one location.
            let is_local = form.is_single || form.is_local && !residuals.automaton.has_outputs();
            let is_safe = !possible.contains(&number) || is_local && !at_one_node.contains(&number);
            let is_proved = is_safe
                && analysed.obstacle.is_none()
                && analysed.is_read_exactly(may_read_earlier)
                && !residuals.initial_residuals().iter().any(|first| residuals.is_bad(first))
                && !residuals.all.iter().any(|residual| residual.recurs);
            if is_proved && !claim.is_proved {
                claim.is_proved = true;
                claim.violation.samples.clone_from(&residuals.samples);
            }
            claim.postpone_if_liveness(analysed.needs_complete_runs());
        }
    }

    /// Returns the values that occur in the analysed steps, if `task` needs all occurring values.
    pub(crate) fn occurring_values(&self, task: &Task<'_>) -> Option<Occurring> {
        task.needs_all_values().then(|| self.monitor.occurring_values(task))
    }

    /// Groups the process states whose future behaviour the claims of `monitor` cannot distinguish.
    pub(crate) fn bisimulation_quotient(
        &self,
        monitor: &ClaimMonitor,
    ) -> Bisimulation<DifferentialProcess> {
        let visibility = self.monitor.visibility(&monitor.claims);
        Bisimulation::with_observation(&self.reachability, &visibility, |process| {
            process.valuations().map(Option::<&_>::cloned)
        })
    }
}

/// Returns whether local proofs are enabled and prove all claims of `monitor`. Global invariants
/// are never proved in this way.
fn proves_all_claims(bounds: &Bounds, monitor: &ClaimMonitor) -> bool {
    bounds.shortcuts.contains(&Shortcut::Proof)
        && monitor.claims.iter().all(|claim| claim.is_proved)
        && monitor.invariants.all.is_empty()
}
