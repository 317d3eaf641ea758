//! The analysis of single processes, which proves claims and finds reductions before a search.
//!
//! It only shortens the search, so it gives up if it takes too much effort; the search then finds
//! the same results without it.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_search::{
    Ample, BadTransition, Bisimulation, Faults, LocalReachability, Network, Observer, Options,
    Progress, Reduction, System, Verdict,
};

use crate::analysis::exploration::{Effort, Exploration, Precision};
use crate::monitor::ClaimMonitor;
use crate::scope::bounds::{Bounds, ReductionKind};
use crate::scope::supervisor::Meter;
use crate::system::occurring::Occurring;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, ObservationFilter, Task};

/// The limits if the system has at most [`FEW_STATES`] states.
const SMALL: Effort = Effort { steps: 500, work: 10_000, bytes: 4 << 20 };

/// The usual memory limit of an analysis before a search.
pub(crate) const BYTES_MAX: u64 = 128 << 20;

/// Visiting this many states is faster than analysing the processes.
const FEW_STATES: u64 = 500;

/// The local reachability of each process, with the observations of claims there.
pub(crate) struct Local {
    pub(crate) reachability: Rc<LocalReachability<DifferentialProcess>>,
    pub(crate) monitor: ClaimMonitor,
}

impl Local {
    /// The reductions that need the analysis.
    pub(crate) const REDUCTIONS: [ReductionKind; 3] =
        [ReductionKind::Proof, ReductionKind::Alike, ReductionKind::Order];

    /// Whether the bounds allow one of them.
    pub(crate) fn is_wanted(bounds: &Bounds) -> bool {
        Self::REDUCTIONS.iter().any(|kind| bounds.reductions.contains(kind))
    }

    /// The analysis before a search, if it is wanted and succeeds within its first limits.
    pub(crate) fn analyse(
        bounds: &Bounds,
        observable: &Observable,
        monitor: &mut ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Option<Self> {
        if !Self::is_wanted(bounds) {
            return None;
        }
        let steps = bounds.thresholds.local_steps;
        let effort = match bounds.local_max {
            Some(steps) => Effort::new(steps, u64::MAX),
            None if has_few_states(bounds, &observable.system, monitor, meter) => {
                Effort { steps: steps.min(SMALL.steps), ..SMALL }
            }
            None => Effort::new(steps, BYTES_MAX),
        };
        Self::best(bounds, &mut Exploration::new(bounds, observable, effort, meter), monitor)
    }

    /// A further attempt with higher limits, which probably gives up, too. So it begins with the
    /// exact analysis, which has fewer steps.
    pub(crate) fn retry(
        bounds: &Bounds,
        exploration: &mut Exploration<'_>,
        monitor: &mut ClaimMonitor,
    ) -> Option<Self> {
        if !exploration.may_succeed() {
            return None;
        }
        let mut marked = monitor.clone();
        match Self::new(bounds, exploration, Precision::Exact, monitor, &mut marked) {
            // The other analysis would prove no more.
            Some(exact) if !proves_all(bounds, &marked) => {
                *monitor = marked;
                Some(exact)
            }
            _ => Self::best(bounds, exploration, monitor),
        }
    }

    /// Analyses each process, and marks the claims that hold whatever messages arrive, in any order
    /// and number. If this takes too much effort, returns `None` and leaves the monitor as it is.
    fn best(
        bounds: &Bounds,
        exploration: &mut Exploration<'_>,
        monitor: &mut ClaimMonitor,
    ) -> Option<Self> {
        let unmarked = &monitor.clone();
        match Self::new(bounds, exploration, Precision::AnyNetwork, unmarked, monitor) {
            Some(local) if proves_all(bounds, monitor) => {
                monitor.is_proved = local.monitor.observations.fault.is_none()
                    && (local.reachability.faults() == 0 || bounds.faults == Faults::Allowed);
                Some(local)
            }
            // The exact analysis proves more, but only for the budgets of this network.
            local => Self::new(bounds, exploration, Precision::Exact, unmarked, monitor).or(local),
        }
    }

    /// One analysis of the claims of `unmarked`. It marks those that it proves in `monitor`.
    fn new(
        bounds: &Bounds,
        exploration: &mut Exploration<'_>,
        precision: Precision,
        unmarked: &ClaimMonitor,
        monitor: &mut ClaimMonitor,
    ) -> Option<Self> {
        let mut observer = unmarked.for_proof(exploration.effort.work);
        let reachability = exploration.observed(precision, &mut observer)?.into();
        let mut local = Self { reachability, monitor: observer };
        if bounds.reductions.contains(&ReductionKind::Proof) {
            local.prove(monitor);
        }
        Some(local)
    }

    /// Marks the claims that this analysis proves.
    fn prove(&mut self, monitor: &mut ClaimMonitor) {
        self.monitor.prepare();
        let rules = self.monitor.rules();
        // A bad transition after an initial mark that nothing sets again requires that one of the
        // labels that clear the mark comes first.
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
                && analysed.is_read_exactly(Network::RELIABLE)
                && !residuals.first().iter().any(|first| residuals.is_bad(first))
                && !residuals.all.iter().any(|residual| residual.recurs);
            if is_proved && !claim.is_proved {
                claim.is_proved = true;
                claim.violation.samples.clone_from(&residuals.samples);
            }
            claim.postpone(analysed.needs_complete_runs());
        }
    }

    /// The values of all its steps, if the task needs all values.
    pub(crate) fn values(&self, task: &Task<'_>) -> Option<Occurring> {
        task.needs_all_values().then(|| self.monitor.occurring(task))
    }

    /// The processes with the same future behaviour, as far as the claims of a monitor can tell.
    pub(crate) fn quotient(&self, monitor: &ClaimMonitor) -> Rc<Bisimulation<DifferentialProcess>> {
        let visibility = self.monitor.visibility(&monitor.claims);
        Bisimulation::observing(&self.reachability, &visibility, |it| it.valuation().cloned())
            .into()
    }

    /// Partial-order reduction, if it is enabled and sound.
    pub(crate) fn ample(
        &self,
        bounds: &Bounds,
        quotient: Option<Rc<Bisimulation<DifferentialProcess>>>,
        monitor: &ClaimMonitor,
    ) -> Option<Ample<DifferentialProcess>> {
        let visibility = self.monitor.visibility(&monitor.claims);
        bounds.has_partial_order().then(|| Ample::new(&self.reachability, quotient, visibility))?
    }
}

/// Whether proofs are enabled, and all claims of a monitor have one.
fn proves_all(bounds: &Bounds, monitor: &ClaimMonitor) -> bool {
    bounds.reductions.contains(&ReductionKind::Proof)
        && monitor.claims.iter().all(|claim| claim.is_proved)
        && monitor.invariants.all.is_empty()
}

/// Whether a system has at most [`FEW_STATES`] states.
fn has_few_states(
    bounds: &Bounds,
    system: &System<DifferentialProcess>,
    monitor: &ClaimMonitor,
    meter: &mut dyn Meter,
) -> bool {
    let memory_max_bytes = BYTES_MAX.min(bounds.memory_max_bytes);
    let few = Options { states_max: Some(FEW_STATES), memory_max_bytes, ..Options::SAFE };
    let mut filter = ObservationFilter::new(Some(monitor.observations.clone()));
    let mut on = |_: &Progress| meter.poll();
    let report = evc_search::watch(system, &mut filter, Reduction::NONE, &few, &mut on);
    report.is_ok_and(|report| report.verdict == Verdict::Verified)
}
