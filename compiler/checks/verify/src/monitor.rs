//! Judges claims by the observations of a search.
//!
//! Each distinct step that is relevant to a claim gets a label. `evc_claims` computes the residual
//! after the step: the formula that the rest of a run has to satisfy to violate the claim. Each
//! residual from which a violation can follow is a mark of the search, and each violation is a bad
//! transition. Global `invariants` need no marks, because they test each state.

use evc_claims::{Observed, Refused, StatePredicate};
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::{Loc, Send};
use evc_search::{
    BadTransition, LabelId, LabelImages, Monitor, Network, Observer, StateJudge, Stops, Visibility,
};

use crate::error::{Outcome, other_error};
use crate::scope::budget::STATES_FOR_RESIDUAL;
use crate::system::observations::Observations;
use crate::system::observed_fault::{first_fault, has_fault_report};
use crate::system::occurring::Occurring;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::system::valuation::number_invariants;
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
    /// For each label, the index of its claim. It is `None` for the label that is shared by
    /// run-time errors in observed classes and changes of a valuation.
    labels: Vec<Option<usize>>,
    rules: Monitor,
    /// The marks that complete runs must not have, each with the index of its claim.
    due: Vec<(usize, usize)>,
    /// The nodes that may stop for good in complete runs.
    stops: Stops,
    /// Whether there are violations that the current search cannot detect, because it has no marks
    /// for them.
    pub(crate) lacks_marks: bool,
    /// Decides when to restart the search because of violations that it has no marks for.
    restart_schedule: RestartSchedule,
    /// Whether no step can be a violation on any network, so that a search may end as soon as no
    /// claim can be vacuous.
    pub(crate) is_proved: bool,
}

impl ClaimMonitor {
    /// Creates a monitor for `claims`, and the system on `network` whose processes make the
    /// observations that it needs.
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
                let predicate =
                    StatePredicate::new(&task.reference, *claim, task.input_messages()?);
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
            task.system_observing(&observed.cloned().collect::<Vec<_>>(), network)
        };
        let mut observable = match observe(&open, &invariants)? {
            Ok(observable) => observable,
            Err(_) => {
                for (claim, observed) in observed_classes(&open, &invariants) {
                    refused.extend(
                        task.system_observing(observed, network)?.err().map(|why| (claim, why)),
                    );
                }
                let is_open = |claim| refused.iter().all(|(other, _)| *other != claim);
                open.retain(|it| is_open(it.claim));
                invariants.retain(|it| is_open(it.invariant.claim));
                observe(&open, &invariants)?
                    .map_err(|_| other_error("the properties cannot be checked in one search"))?
            }
        };
        let invariants = Invariants::new(invariants, observable.observations.schema.clone());
        let Observations { declared, classes, .. } = observable.observations;
        let first_number = declared + classes - invariants.class_count();
        let numbered =
            number_invariants(first_number, invariants.all.iter().map(|it| &it.invariant));
        observable.system.update_initial_processes(|loc, process| {
            process.track_invariant_values(&numbered, loc)
        });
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

    /// Returns a copy of this monitor for the local analysis, which computes at most `work`
    /// transitions between residuals for each claim.
    ///
    /// # Panics
    /// If `self` has observed a step. The analysis would take that step as known, and miss it.
    pub(crate) fn for_local_analysis(&self, work: u64) -> Self {
        assert!(self.observations.heard.is_empty(), "an analysis needs a new monitor");
        Self {
            claims: self.claims.iter().map(|claim| claim.for_local_analysis(work)).collect(),
            ..self.clone()
        }
    }

    /// If an observed class has failed at run time, returns the claims that read such a class, each
    /// with the error. Returns `None` otherwise.
    pub(crate) fn claims_with_faults(
        &self,
        task: &Task<'_>,
        network: Network,
    ) -> Outcome<Option<Vec<(Claim, Refused)>>> {
        let Some(found) = &self.observations.fault else { return Ok(None) };
        let fault_alone = |observed: &[Observed]| -> Outcome<Option<Refused>> {
            let alone = task.system_observing(observed, network)?.map_err(other_error)?;
            let process = alone.system.initial().process(found.history.loc);
            let process = process.and_then(|process| process.machine().cloned());
            Ok(first_fault(process, &found.history).map(Refused::new))
        };
        if let Some(bound) = &task.bound
            && let Some(fault) = fault_alone(&[])?
        {
            return Err(other_error(bound.failure_message(&fault)));
        }
        let mut faulting = Vec::new();
        let all = || observed_classes(&self.claims, &self.invariants.all);
        for (claim, observed) in all() {
            faulting.extend(fault_alone(observed)?.map(|fault| (claim, fault)));
        }
        if faulting.is_empty() {
            // The classes exceed a limit only together.
            faulting.extend(all().map(|(claim, _)| (claim, Refused::new(&found.fault))));
        }
        Ok(Some(faulting))
    }

    /// Returns whether the only claim is a global invariant. A search then continues after a
    /// run-time error in an observed class, because a run without that error may violate the
    /// invariant.
    pub(crate) fn has_one_invariant(&self) -> bool {
        self.claims.is_empty() && self.invariants.all.len() == 1
    }

    /// Runs `analyse`, whose steps need not occur in any run. Afterwards forgets any run-time error
    /// in an observed class that it found, and any witness that a claim applies.
    pub(crate) fn run_speculatively<T>(&mut self, analyse: impl FnOnce(&mut Self) -> T) -> T {
        let fault = self.observations.fault.clone();
        let witnessed: Vec<bool> = self.claims.iter().map(|claim| claim.is_witnessed).collect();
        let result = analyse(self);
        self.observations.fault = fault;
        for (claim, was) in self.claims.iter_mut().zip(witnessed) {
            claim.is_witnessed = was;
        }
        result
    }

    /// The messages and class values that were observed.
    pub(crate) fn occurring_values(&self, task: &Task<'_>) -> Occurring {
        let mut occurring = self.observations.occurring_values();
        for seen in self.observations.seen.iter().flatten() {
            let classes = self.claims.iter().flat_map(|claim| &claim.observed);
            let classes = classes.chain(&task.compared).zip(&seen.values);
            for (observed, values) in classes.filter(|(it, _)| task.counts_as_occurring(&it.class))
            {
                let sent = observed.values_at_outputs(&task.reference, &seen.outputs);
                let values = values.iter().cloned().chain(sent);
                occurring.produced.extend(values.map(|value| (observed.class.ty, value)));
            }
        }
        occurring
    }

    /// Stops looking for violations of `claim`, because the reference interpreter has refuted a
    /// counterexample for `reason`.
    pub(crate) fn give_up_claim(&mut self, claim: Claim, reason: &Refused) {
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

    /// Returns the index of the claim that a complete run violates if `mark` stays set.
    pub(crate) fn claim_of_mark(&self, mark: usize) -> usize {
        let due = self.due.iter().find(|(other, _)| *other == mark);
        due.expect("only marks of open liveness properties are due").1
    }

    /// Returns the visibility of each label. `claims` are the same claims as in this monitor, but
    /// some of them may be marked as proved.
    pub(crate) fn visibility(&self, claims: &[MonitoredClaim]) -> Vec<Visibility> {
        let visibility = |(claim, other): (&MonitoredClaim, &MonitoredClaim)| match other.is_proved
        {
            false if other.is_postponed => Visibility::Unseen,
            false => claim.visibility(),
            true if other.may_apply() || !claim.may_apply() => Visibility::Unseen,
            // The only open question is whether the claim is vacuous.
            true => Visibility::Free,
        };
        let of_claims: Vec<Visibility> = self.claims.iter().zip(claims).map(visibility).collect();
        self.labels
            .iter()
            .map(|claim| claim.map_or(Visibility::Global, |at| of_claims[at]))
            .collect()
    }

    /// Returns a claim that distinguishes `labels` from their images under a permutation, if there
    /// is one.
    pub(crate) fn find_asymmetric_claim(&self, labels: &LabelImages) -> Option<Claim> {
        let differs = |at: &usize| {
            let is_own = |label: &LabelId| self.labels[label.index()] == Some(*at);
            let own = |labels: &[LabelId]| labels.iter().copied().filter(is_own).collect();
            let own = labels.iter().map(|(labels, image)| (own(labels), own(image))).collect();
            self.rules.mark_images(&own).is_none()
        };
        (0..self.claims.len()).find(differs).map(|at| self.claims[at].claim)
    }

    /// Re-evaluates the claims with all values that have occurred so far. New marks may then be
    /// needed.
    pub(crate) fn refresh_values(&mut self) {
        for claim in &mut self.claims {
            self.lacks_marks |= claim.refresh_values(&self.observations);
        }
    }

    /// Rebuilds the marks and bad transitions from all known violations, in preparation for another
    /// search.
    pub(crate) fn rebuild_rules(&mut self) {
        self.refresh_values();
        if std::mem::replace(&mut self.lacks_marks, false) {
            self.restart_schedule = self.restart_schedule.next();
        }
        let mut marks = Vec::new();
        self.due.clear();
        for (number, claim) in self.claims.iter_mut().enumerate() {
            claim.refine_residuals();
            if claim.is_open() {
                let due = claim.violation.add_marks(&mut marks);
                self.due.extend(due.into_iter().map(|mark| (mark, number)));
            }
        }
        self.rules = Monitor::new(marks);
        self.rules.allow_stops(self.stops.clone());
        for (mark, _) in &self.due {
            self.rules.add_due_mark(*mark);
        }
        for label in 0..self.labels.len() as u32 {
            self.add_rules(LabelId::new(label));
        }
        assert!(!self.lacks_marks, "there are marks for all that is known");
    }

    /// Returns the label that prevents reductions from skipping a step, creating it on first use.
    fn visible_label(&mut self) -> LabelId {
        let known = self.labels.iter().position(Option::is_none);
        let label = LabelId::new(known.unwrap_or(self.labels.len()) as u32);
        if known.is_none() {
            self.labels.push(None);
            self.add_rules(label);
        }
        label
    }

    /// Adds the rules for `label` to the search monitor, and records if the current marks do not
    /// suffice for them.
    fn add_rules(&mut self, label: LabelId) {
        let Some(number) = self.labels[label.index()] else {
            return self.rules.make_visible(label);
        };
        let claim = &self.claims[number];
        if claim.is_open() && !claim.violation.add_rules(label, &mut self.rules) {
            self.lacks_marks = true;
            self.restart_schedule.record_residual_count(
                self.claims.iter().map(|claim| claim.violation.live_count()).sum(),
            );
        }
    }
}

/// Returns each claim and invariant with the classes that it observes.
fn observed_classes<'c>(
    claims: &'c [MonitoredClaim],
    invariants: &'c [MonitoredInvariant],
) -> impl Iterator<Item = (Claim, &'c [Observed])> {
    let global = invariants.iter().map(|it| (it.invariant.claim, &it.invariant.observed[..]));
    claims.iter().map(|it| (it.claim, &it.observed[..])).chain(global)
}

impl Observer<DifferentialProcess> for ClaimMonitor {
    fn label_step(
        &mut self,
        loc: Loc,
        msg: &Message,
        sends: &mut Vec<Send<Message>>,
    ) -> Vec<LabelId> {
        let is_reported = has_fault_report(sends);
        let seen = self.observations.extract_observations(loc, msg, sends);
        if is_reported {
            return vec![self.visible_label()];
        }
        let mut labels = Vec::new();
        for number in 0..self.claims.len() {
            let next = LabelId::new(self.labels.len() as u32);
            let Some(label) = self.claims[number].label_step(&seen, next) else { continue };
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

    fn should_stop_search(&self, states: u64) -> bool {
        let is_over = self.is_proved && self.claims.iter().all(MonitoredClaim::may_apply);
        let starts_again = self.lacks_marks && self.restart_schedule.is_over(states);
        let has_fault = self.observations.fault.is_some() && !self.has_one_invariant();
        is_over || has_fault || starts_again
    }

    fn work_done(&self) -> u64 {
        self.claims.iter().map(|claim| claim.violation.steps).sum::<u64>() * STATES_FOR_RESIDUAL
    }
}
