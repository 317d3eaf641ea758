//! A claim with its residuals and labels in a search.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::{Automaton, Letter, Observed, Reading, Refused, Seen, Statement, Truth};
use evc_reference::Claim;
use evc_runtime::Header;
use evc_search::{LabelId, Visibility};

use super::residuals::{Goal, Residuals};
use crate::error::Outcome;
use crate::system::observations::Observations;
use crate::system::task::{Observable, Task};

/// The maximum number of transitions between residuals that are computed for a claim.
const WORK_MAX: u64 = 20_000_000;

/// The maximum number of transitions between residuals that are computed to find out whether a
/// claim is vacuous.
const APPLICATION_WORK_MAX: u64 = 200_000;

/// A claim with its observations.
#[derive(Clone)]
pub(crate) struct MonitoredClaim {
    pub(crate) claim: Claim,
    pub(crate) violation: Residuals,
    /// The residuals of the statement that the claim applies to a run. Residuals are added only
    /// until the claim is known to apply.
    application: Residuals,
    /// Whether the claim applies to some sequence of the known steps, even if no run has that
    /// sequence.
    applies: bool,
    /// Whether it is known to apply to a run.
    pub(super) is_witnessed: bool,
    /// Whether every step that the claim sees occurs in some run, so that a single step can be a
    /// witness.
    sees_real_steps: bool,
    /// The classes that it observes.
    pub(crate) observed: Vec<Observed>,
    /// The index of its first class among the classes of all claims.
    pub(crate) first: usize,
    /// The headers of the messages that it observes.
    headers: BTreeSet<Header>,
    /// The labels of the steps.
    known: BTreeMap<Seen, Option<LabelId>>,
    /// The labels by the letters of both automata.
    labels: BTreeMap<[Option<Letter>; 2], LabelId>,
    /// Whether the local analysis has proved the claim, so that a search only has to find out
    /// whether it is vacuous.
    pub(crate) is_proved: bool,
    /// Whether it is a liveness property that is left to the search for complete runs.
    pub(crate) is_postponed: bool,
    /// Whether some labels are bad transitions after some residuals.
    has_bad_transitions: bool,
    /// The reason why marks cannot decide the claim, if there is one.
    pub(crate) obstacle: Option<Refused>,
}

/// The question whether a claim applies to some run.
pub(crate) struct Application {
    /// The claim with `false` as its conclusion, so that exactly the runs to which the claim
    /// applies violate it.
    pub(crate) claim: MonitoredClaim,
    /// The processes that make its observations.
    pub(crate) observable: Observable,
}

impl MonitoredClaim {
    /// Prepares `claim` for a search with `goal`, or returns why no search can judge it.
    pub(crate) fn new(task: &Task<'_>, claim: Claim, goal: Goal) -> Outcome<Result<Self, Refused>> {
        let universe = task.initial_universe()?;
        let automaton = |statement, observed: &[Observed]| {
            Automaton::new(&task.reference, universe.clone(), claim, statement, observed)
        };
        Ok(automaton(Statement::Violation, &[]).and_then(|violation| {
            let application = automaton(Statement::Application, &violation.observed)?;
            let mut monitored = Self {
                claim,
                violation: Residuals::new(violation, goal, WORK_MAX),
                observed: application.observed.to_vec(),
                application: Residuals::new(application, Goal::Complete, APPLICATION_WORK_MAX),
                applies: false,
                is_witnessed: false,
                sees_real_steps: task.computed_steps_occur(),
                first: 0,
                headers: task.reference.observed_headers(claim),
                known: BTreeMap::new(),
                labels: BTreeMap::new(),
                is_proved: false,
                is_postponed: false,
                has_bad_transitions: false,
                obstacle: None,
            };
            monitored.update_status(Ok(()));
            Ok(monitored)
        }))
    }

    /// Returns a copy of the claim for the local analysis, which computes at most `work`
    /// transitions between residuals. `self` must not have observed anything.
    pub(super) fn for_local_analysis(&self, work: u64) -> Self {
        let violation = Residuals::new(self.violation.automaton.clone(), Goal::Prefix, work);
        Self { violation, ..self.clone() }
    }

    /// Returns whether the claim may apply to some run. If not, it is vacuous.
    pub(crate) fn may_apply(&self) -> bool {
        self.applies
    }

    /// Whether a search has to look for its violations.
    pub(super) fn is_open(&self) -> bool {
        self.obstacle.is_none() && !self.is_proved && !self.is_postponed
    }

    /// Returns the part of the step `seen` that this claim observes.
    pub(crate) fn observed_part(&self, seen: &Seen) -> Seen {
        let values = seen.values[self.first..][..self.observed.len()].to_vec();
        let outputs =
            seen.outputs.iter().filter(|output| self.headers.contains(&output.msg.header));
        Seen { loc: seen.loc, values, outputs: outputs.cloned().collect() }
    }

    /// Returns the label of the step `seen`, or `None` if the step is irrelevant to the claim. If a
    /// new label is needed, it is `next`.
    pub(super) fn label_step(&mut self, seen: &Seen, next: LabelId) -> Option<LabelId> {
        // The bisimulation needs labels even for a claim that is decided, so that it merges no
        // processes that the claim distinguishes.
        let is_local = self.violation.goal == Goal::Prefix;
        if !is_local && !self.is_open() && (!self.is_proved || self.may_apply()) {
            // A search may have found a bad transition before the claim was given up. The next
            // search looks for a run to that bad transition, and needs the same labels.
            let known = self.has_bad_transitions.then(|| self.known.get(&self.observed_part(seen)));
            return *known??;
        }
        let seen = self.observed_part(seen);
        if let Some(known) = self.known.get(&seen) {
            return *known;
        }
        let label = match self.letters_for_step(&seen) {
            Ok([None, applied]) if applied.is_none() || !is_local => None,
            Ok([letter, applied]) => {
                let applied = if is_local { applied } else { None };
                let label = *self.labels.entry([letter, applied]).or_insert(next);
                if label == next
                    && self.is_open()
                    && let Some(letter) = letter
                {
                    let added = self.violation.add_letter(letter, label);
                    self.update_status(added);
                }
                Some(label)
            }
            Err(reason) => {
                self.obstacle = Some(reason);
                Some(next)
            }
        };
        self.known.insert(seen, label);
        label
    }

    /// Returns the letters of the step `seen` in the automaton for violations and in the automaton
    /// for applications. Also updates whether the claim applies.
    pub(crate) fn letters_for_step(&mut self, seen: &Seen) -> Result<[Option<Letter>; 2], Refused> {
        let letter = self.violation.automaton.letter_of_step(seen)?;
        // The local analysis has steps that no run takes. It needs all their letters, or it would
        // treat a step to which the claim applies as equal to a step to which it does not.
        if self.applies && self.violation.goal != Goal::Prefix {
            return Ok([letter, None]);
        }
        let applied = self.application.automaton.letter_of_step(seen)?;
        if !self.applies
            && let Some(applied) = applied
        {
            // If there are too many combinations, the claim is taken to apply to some of them.
            self.applies = self.application.add_letter(applied, LabelId::new(0)).is_err();
            self.check_application();
            self.is_witnessed |=
                self.sees_real_steps && self.applies && self.application.is_satisfied_by(applied);
        }
        Ok([letter, applied])
    }

    /// If the claim may apply but no witness is known, returns the input for a search of
    /// `observable` that looks for one.
    pub(crate) fn open_application(&self, observable: &Observable) -> Option<Application> {
        (self.applies && !self.is_witnessed).then(|| Application {
            claim: Self { violation: self.application.clone(), ..self.clone() },
            observable: observable.clone(),
        })
    }

    /// Records that the claim may apply to a run if it applies to a sequence of the known steps.
    fn check_application(&mut self) {
        let initial = self.application.initial_residuals();
        self.is_witnessed |= initial.iter().any(|residual| residual.at_end != Truth::False);
        self.applies |= self.application.all.iter().any(|residual| residual.at_end != Truth::False);
    }

    /// Updates the claim's status after its residuals have changed. Gives up on the claim if
    /// `added` is an error, such as too many residuals, or if a residual cannot be judged.
    fn update_status(&mut self, added: Result<(), Refused>) {
        let goal = self.violation.goal;
        let unknown = self.violation.all.iter().find_map(|residual| {
            match (&residual.now, &residual.at_end) {
                (Truth::Unknown(reason), _) => Some(reason.clone()),
                (_, Truth::Unknown(reason)) if goal == Goal::Complete => Some(reason.clone()),
                _ => None,
            }
        });
        self.has_bad_transitions =
            self.violation.all.iter().any(|residual| residual.now != Truth::False);
        self.obstacle = self.obstacle.take().or(added.err()).or(unknown);
        self.postpone_if_liveness(self.needs_complete_runs());
        self.check_application();
    }

    /// Leaves the claim to the search for complete runs, if it is an unproved liveness property and
    /// `can_be_open` is set.
    pub(crate) fn postpone_if_liveness(&mut self, can_be_open: bool) {
        let is_liveness = self.violation.automaton.form.is_liveness;
        self.is_postponed |=
            can_be_open && is_liveness && !self.is_proved && self.violation.goal == Goal::BadPrefix;
    }

    /// Re-evaluates the residuals with all values that have occurred. Returns whether that changes
    /// which residuals violate the claim.
    pub(crate) fn refresh_values(&mut self, observations: &Observations) -> bool {
        if self.obstacle.is_some() || !self.violation.is_sampled() {
            return false;
        }
        for msg in &observations.occurring_values().messages {
            self.violation.automaton.add_message_values(msg);
        }
        let is_changed = self.violation.rejudge_sampled();
        self.update_status(Ok(()));
        is_changed
    }

    /// Reduces the number of its residuals, as far as the known values allow.
    pub(crate) fn refine_residuals(&mut self) {
        if self.is_open() {
            let refined = self.violation.refine();
            self.update_status(refined);
        }
    }

    /// Whether a complete run may violate the claim although none of its prefixes does.
    pub(crate) fn needs_complete_runs(&self) -> bool {
        let mut open = self.violation.all.iter().filter(|residual| residual.now == Truth::False);
        !self.is_proved && open.any(|residual| residual.at_end != Truth::False || residual.recurs)
    }

    /// Returns whether a search that reads `before` as "earlier in the run" finds every violation
    /// in the finite runs. `may_read_earlier` says whether the needs of that shortcut hold.
    pub(crate) fn is_read_exactly(&self, may_read_earlier: bool) -> bool {
        let automaton = &self.violation.automaton;
        // If steps of two nodes are exchanged, so are their outputs to one location.
        let orders_outputs = automaton.has_outputs() && automaton.form.needs_order;
        match automaton.form.reading {
            Reading::Complete => true,
            Reading::Causes | Reading::Effects => may_read_earlier && !orders_outputs,
            Reading::Incomplete => false,
        }
    }

    /// Returns the visibility of the claim's labels, which says how far their order relative to
    /// other labels matters.
    pub(super) fn visibility(&self) -> Visibility {
        let Residuals { all, automaton, .. } = &self.violation;
        let mut numbered = all.iter().enumerate();
        let is_ended = numbered.any(|(number, residual)| {
            residual.after.values().any(|after| self.violation.ends_residual(number, after))
        });
        match automaton.form {
            _ if is_ended || self.obstacle.is_some() => Visibility::Global,
            form if form.has_causes || form.needs_order && automaton.has_outputs() => {
                Visibility::Global
            }
            form if form.needs_order => Visibility::Local,
            _ => Visibility::Free,
        }
    }
}
