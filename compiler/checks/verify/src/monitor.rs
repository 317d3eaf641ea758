//! Judges claims by the observations of a search.
//!
//! Each distinct step that makes a difference to a claim gets a label. `evc_claims` computes the
//! residual after the step: the formula that the rest of a run has to satisfy to violate the claim.
//! Each residual from which a violation can follow is a mark of the search, and each violation is a
//! bad transition. Global `invariants` need no marks: they test each state.

use evc_claims::{Observed, Refused, StatePredicate};
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::{Loc, Send};
use evc_search::{
    BadTransition, LabelId, LabelImages, Monitor, Network, Observer, StateJudge, Stops, Visibility,
};

use crate::budget::STATES_FOR_RESIDUAL;
use crate::error::{Outcome, input};
use crate::system::observations::Observations;
use crate::system::observed_fault::{first_fault, has_report};
use crate::system::occurring::Occurring;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::system::valuation::numbered_from;
pub(crate) use claim::{Application, MonitoredClaim};
use invariants::{Invariants, MonitoredInvariant};
pub(crate) use residuals::Goal;
use restart::RestartSchedule;

mod claim;
mod invariants;
mod residuals;
mod restart;

/// Judges claims during a search.
#[derive(Clone)]
pub(crate) struct ClaimMonitor {
    pub(crate) observations: Observations,
    pub(crate) claims: Vec<MonitoredClaim>,
    pub(crate) invariants: Invariants,
    /// The claims that cannot be observed, each with the reason.
    pub(crate) refused: Vec<(Claim, Refused)>,
    /// The claims that a search for bad transitions leaves out, because only complete runs violate
    /// them.
    pub(crate) postponed: Vec<Claim>,
    /// For each label, the index of its claim; `None` for the label of observed faults, and of
    /// changes of a valuation.
    labels: Vec<Option<usize>>,
    rules: Monitor,
    /// The marks that complete runs must not have, each with the index of its claim.
    due: Vec<(usize, usize)>,
    /// The nodes that may stop for good in complete runs.
    stops: Stops,
    /// Whether there are violations that the current search cannot detect, because it has no marks
    /// for them.
    pub(crate) lacks_marks: bool,
    /// When it is worthwhile to start again because of such violations.
    restart_schedule: RestartSchedule,
    /// Whether no step can be a violation on any network, so that a search may end as soon as no
    /// claim is vacuous.
    pub(crate) is_proved: bool,
}

impl ClaimMonitor {
    /// A monitor for some claims, and the processes that make the observations, on a network.
    pub(crate) fn new(
        task: &Task<'_>,
        claims: &[Claim],
        goal: Goal,
        network: Network,
    ) -> Outcome<(Self, Observable)> {
        let mut open = Vec::new();
        let mut refused = Vec::new();
        let mut postponed = Vec::new();
        let mut invariants = Vec::new();
        for claim in claims {
            if task.reference.is_global_invariant(*claim) {
                let predicate = StatePredicate::new(&task.reference, *claim, task.messages()?);
                match task.global_invariant(*claim) {
                    Ok(invariant) => {
                        invariants.push(MonitoredInvariant {
                            invariant,
                            predicate,
                            is_given_up: false,
                        });
                    }
                    Err(reason) => refused.push((*claim, reason)),
                }
                continue;
            }
            match MonitoredClaim::new(task, *claim, goal)? {
                Ok(monitored) if monitored.is_postponed => postponed.push(*claim),
                Ok(monitored) => open.push(monitored),
                Err(reason) => refused.push((*claim, reason)),
            }
        }
        let observe = |claims: &[MonitoredClaim], invariants: &[MonitoredInvariant]| {
            let observed = claims.iter().flat_map(|claim| &claim.observed).chain(&task.compared);
            let observed = observed.chain(invariants.iter().flat_map(|it| &it.invariant.observed));
            task.observe(&observed.cloned().collect::<Vec<_>>(), network)
        };
        let mut observable = match observe(&open, &invariants)? {
            Ok(observable) => observable,
            Err(_) => {
                for (claim, observed) in classes(&open, &invariants) {
                    refused.extend(task.observe(observed, network)?.err().map(|why| (claim, why)));
                }
                let is_open = |claim| refused.iter().all(|(other, _)| *other != claim);
                open.retain(|it| is_open(it.claim));
                invariants.retain(|it| is_open(it.invariant.claim));
                observe(&open, &invariants)?
                    .map_err(|_| input("the properties cannot be checked in one search"))?
            }
        };
        let invariants = Invariants::new(invariants, observable.observations.schema.clone());
        let Observations { declared, classes, .. } = observable.observations;
        let first_number = declared + classes - invariants.class_count();
        let numbered = numbered_from(first_number, invariants.all.iter().map(|it| &it.invariant));
        observable.system.prepare(|loc, process| process.observe(&numbered, loc));
        task.track_undelivered(&mut observable, numbered.iter().map(|(it, _)| it.claim))?;
        let mut count = 0;
        for claim in &mut open {
            claim.first = count;
            count += claim.observed.len();
        }
        let monitor = Self {
            observations: observable.observations.clone(),
            claims: open,
            invariants,
            refused,
            postponed,
            labels: Vec::new(),
            rules: Monitor::default(),
            due: Vec::new(),
            stops: task.bounds.stops.clone(),
            lacks_marks: false,
            restart_schedule: RestartSchedule::new(),
            is_proved: false,
        };
        Ok((monitor, observable))
    }

    /// A monitor for the analysis of single processes, which computes at most `work` steps between
    /// residuals for each claim.
    ///
    /// # Panics
    /// If `self` has observed a step. The analysis would take that step as known, and miss it.
    pub(crate) fn for_proof(&self, work: u64) -> Self {
        assert!(self.observations.heard.is_empty(), "an analysis needs a new monitor");
        Self {
            claims: self.claims.iter().map(|claim| claim.for_proof(work)).collect(),
            ..self.clone()
        }
    }

    /// The claims that read a class with an observed fault, each with that fault; `None` if there
    /// was no such fault.
    pub(crate) fn faulting(
        &self,
        task: &Task<'_>,
        network: Network,
    ) -> Outcome<Option<Vec<(Claim, Refused)>>> {
        let Some(found) = &self.observations.fault else { return Ok(None) };
        let fault_alone = |observed: &[Observed]| -> Outcome<Option<Refused>> {
            let alone = task.observe(observed, network)?.map_err(input)?;
            let process = alone.system.initial().process(found.history.loc);
            let process = process.and_then(|process| process.machine().cloned());
            Ok(first_fault(process, &found.history).map(Refused::new))
        };
        if let Some(bound) = &task.bound
            && let Some(fault) = fault_alone(&[])?
        {
            return Err(input(bound.failure(&fault)));
        }
        let mut faulting = Vec::new();
        let all = || classes(&self.claims, &self.invariants.all);
        for (claim, observed) in all() {
            faulting.extend(fault_alone(observed)?.map(|fault| (claim, fault)));
        }
        if faulting.is_empty() {
            // The classes exceed a limit only together.
            faulting.extend(all().map(|(claim, _)| (claim, Refused::new(&found.fault))));
        }
        Ok(Some(faulting))
    }

    /// Whether its only claim is a global invariant. A search then goes on after an observed fault,
    /// because a run without that fault may violate the invariant.
    pub(crate) fn has_one_invariant(&self) -> bool {
        self.claims.is_empty() && self.invariants.all.len() == 1
    }

    /// Runs an analysis whose steps need not occur in any run. They prove neither an observed fault
    /// nor that a claim applies to a run.
    pub(crate) fn speculate<T>(&mut self, analyse: impl FnOnce(&mut Self) -> T) -> T {
        let fault = self.observations.fault.clone();
        let witnessed: Vec<bool> = self.claims.iter().map(|claim| claim.is_witnessed).collect();
        let result = analyse(self);
        self.observations.fault = fault;
        self.claims.iter_mut().zip(witnessed).for_each(|(claim, was)| claim.is_witnessed = was);
        result
    }

    /// The messages and class values that were observed.
    pub(crate) fn occurring(&self, task: &Task<'_>) -> Occurring {
        let mut occurring = self.observations.occurring();
        for seen in self.observations.seen.iter().flatten() {
            let classes = self.claims.iter().flat_map(|claim| &claim.observed);
            let classes = classes.chain(&task.compared).zip(&seen.values);
            for (observed, values) in classes.filter(|(it, _)| task.counts_values(&it.class)) {
                let sent = observed.sent(&task.reference, &seen.outputs);
                let values = values.iter().cloned().chain(sent);
                occurring.produced.extend(values.map(|value| (observed.class.ty, value)));
            }
        }
        occurring
    }

    /// Stops looking for violations of a claim, because the definition has refuted one.
    pub(crate) fn give_up(&mut self, claim: Claim, reason: &Refused) {
        for monitored in self.claims.iter_mut().filter(|it| it.claim == claim) {
            monitored.obstacle = Some(reason.clone());
        }
        for monitored in self.invariants.all.iter_mut().filter(|it| it.invariant.claim == claim) {
            monitored.predicate.obstacle = Some(reason.clone());
            monitored.is_given_up = true;
        }
    }

    /// The index of the claim that a bad transition belongs to.
    pub(crate) fn claim_of_transition(&self, bad_transition: BadTransition) -> usize {
        self.labels[bad_transition.at.index()].expect("only claims have bad transitions")
    }

    /// The index of the claim that a complete run violates if a mark is set.
    pub(crate) fn claim_of_mark(&self, mark: usize) -> usize {
        let due = self.due.iter().find(|(other, _)| *other == mark);
        due.expect("only marks of open liveness properties are due").1
    }

    /// The visibility of each label. `claims` are the same claims, some of which may be proved.
    pub(crate) fn visibility(&self, claims: &[MonitoredClaim]) -> Vec<Visibility> {
        let visibility = |(claim, other): (&MonitoredClaim, &MonitoredClaim)| match other.is_proved
        {
            false if other.is_postponed => Visibility::Unseen,
            false => claim.visibility(),
            true if other.applies() || !claim.applies() => Visibility::Unseen,
            // Only whether it is vacuous is still open.
            true => Visibility::Free,
        };
        let of_claims: Vec<Visibility> = self.claims.iter().zip(claims).map(visibility).collect();
        self.labels
            .iter()
            .map(|claim| claim.map_or(Visibility::Global, |at| of_claims[at]))
            .collect()
    }

    /// A claim that does not treat these labels as it treats their images.
    pub(crate) fn asymmetric(&self, labels: &LabelImages) -> Option<Claim> {
        let differs = |at: &usize| {
            let is_own = |label: &LabelId| self.labels[label.index()] == Some(*at);
            let own = |labels: &[LabelId]| labels.iter().copied().filter(is_own).collect();
            let own = labels.iter().map(|(labels, image)| (own(labels), own(image))).collect();
            self.rules.mark_images(&own).is_none()
        };
        (0..self.claims.len()).find(differs).map(|at| self.claims[at].claim)
    }

    /// Takes into account all values that have occurred. New marks may then be needed.
    pub(crate) fn refresh(&mut self) {
        for claim in &mut self.claims {
            self.lacks_marks |= claim.refresh(&self.observations);
        }
    }

    /// Creates the marks and bad transitions for all violations that are known, for another search.
    pub(crate) fn prepare(&mut self) {
        self.refresh();
        if std::mem::replace(&mut self.lacks_marks, false) {
            self.restart_schedule = self.restart_schedule.next();
        }
        let mut marks = Vec::new();
        self.due.clear();
        for (number, claim) in self.claims.iter_mut().enumerate() {
            claim.refine();
            if claim.is_open() {
                let due = claim.violation.add_marks(&mut marks);
                self.due.extend(due.into_iter().map(|mark| (mark, number)));
            }
        }
        self.rules = Monitor::new(marks);
        self.rules.let_stop(self.stops.clone());
        self.due.iter().for_each(|(mark, _)| self.rules.due(*mark));
        (0..self.labels.len() as u32).for_each(|label| self.add_rules(LabelId::new(label)));
        assert!(!self.lacks_marks, "there are marks for all that is known");
    }

    /// The label that keeps reductions from leaving a step out.
    fn visible_label(&mut self) -> LabelId {
        let known = self.labels.iter().position(Option::is_none);
        let label = LabelId::new(known.unwrap_or(self.labels.len()) as u32);
        if known.is_none() {
            self.labels.push(None);
            self.add_rules(label);
        }
        label
    }

    fn add_rules(&mut self, label: LabelId) {
        let Some(number) = self.labels[label.index()] else {
            return self.rules.make_visible(label);
        };
        let claim = &self.claims[number];
        if claim.is_open() && !claim.violation.add_rules(label, &mut self.rules) {
            self.lacks_marks = true;
            self.restart_schedule
                .count(self.claims.iter().map(|claim| claim.violation.live()).sum());
        }
    }
}

/// Each claim with the classes that it observes.
fn classes<'c>(
    claims: &'c [MonitoredClaim],
    invariants: &'c [MonitoredInvariant],
) -> impl Iterator<Item = (Claim, &'c [Observed])> {
    let global = invariants.iter().map(|it| (it.invariant.claim, &it.invariant.observed[..]));
    claims.iter().map(|it| (it.claim, &it.observed[..])).chain(global)
}

impl Observer<DifferentialProcess> for ClaimMonitor {
    fn see(&mut self, loc: Loc, msg: &Message, sends: &mut Vec<Send<Message>>) -> Vec<LabelId> {
        let is_reported = has_report(sends);
        let seen = self.observations.take(loc, msg, sends);
        if is_reported {
            return vec![self.visible_label()];
        }
        let mut labels = Vec::new();
        for number in 0..self.claims.len() {
            let next = LabelId::new(self.labels.len() as u32);
            let Some(label) = self.claims[number].label(&seen, next) else { continue };
            if label == next {
                self.labels.push(Some(number));
                self.add_rules(label);
            }
            labels.push(label);
        }
        if !seen.values.iter().rev().take(self.invariants.class_count()).all(Vec::is_empty) {
            labels.push(self.visible_label());
        }
        labels
    }

    fn is_fair(&self, action: &Message) -> bool {
        self.observations.is_fair(action)
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }

    fn state_judge(&mut self) -> Option<&mut dyn StateJudge<DifferentialProcess>> {
        if self.invariants.all.is_empty() { None } else { Some(&mut self.invariants) }
    }

    fn has_enough(&self, states: u64) -> bool {
        let is_over = self.is_proved && self.claims.iter().all(MonitoredClaim::applies);
        let starts_again = self.lacks_marks && self.restart_schedule.is_over(states);
        let has_fault = self.observations.fault.is_some() && !self.has_one_invariant();
        is_over || has_fault || starts_again
    }

    fn work(&self) -> u64 {
        self.claims.iter().map(|claim| claim.violation.steps).sum::<u64>() * STATES_FOR_RESIDUAL
    }
}
