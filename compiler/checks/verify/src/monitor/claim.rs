//! A claim with its residuals and labels in a search.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::{Automaton, Letter, Observed, Reading, Refused, Seen, Statement, Truth};
use evc_reference::Claim;
use evc_runtime::Header;
use evc_search::{LabelId, Network, Visibility};

use super::residuals::{Goal, Residuals};
use crate::error::Outcome;
use crate::system::observations::Observations;
use crate::system::task::{Observable, Task};

/// The maximum number of steps between residuals that are computed for a claim.
const WORK_MAX: u64 = 20_000_000;

/// The maximum number of such steps that are computed to find out whether a claim is vacuous.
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
    /// Whether some run has each step that it sees, so that one step can be a witness.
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
    /// Whether the analysis of single processes has proved it, so that a search only has to find
    /// out whether it is vacuous.
    pub(crate) is_proved: bool,
    /// Whether it is a liveness property that is left to the search for complete runs.
    pub(crate) is_postponed: bool,
    /// Whether some labels are bad transitions after some residuals.
    has_bad_transitions: bool,
    /// The reason, if its marks cannot decide it.
    pub(crate) obstacle: Option<Refused>,
}

/// The question whether a claim applies to some run.
pub(crate) struct Application {
    /// The claim with `false` as its conclusion: it is violated by the runs that are looked for.
    pub(crate) claim: MonitoredClaim,
    /// The processes that make its observations.
    pub(crate) observable: Observable,
}

impl MonitoredClaim {
    /// A claim for a search with that goal, or why no search can judge it.
    pub(crate) fn new(task: &Task<'_>, claim: Claim, goal: Goal) -> Outcome<Result<Self, Refused>> {
        let universe = task.universe()?;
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
                sees_real_steps: task.takes_computed_steps(),
                first: 0,
                headers: task.reference.observed_headers(claim),
                known: BTreeMap::new(),
                labels: BTreeMap::new(),
                is_proved: false,
                is_postponed: false,
                has_bad_transitions: false,
                obstacle: None,
            };
            monitored.inspect(Ok(()));
            Ok(monitored)
        }))
    }

    /// The same claim for the analysis of single processes, which computes at most `work` steps
    /// between residuals. `self` must not have observed anything.
    pub(super) fn for_proof(&self, work: u64) -> Self {
        let violation = Residuals::new(self.violation.automaton.clone(), Goal::Prefix, work);
        Self { violation, ..self.clone() }
    }

    /// Whether it may apply to a run. Otherwise it is vacuous.
    pub(crate) fn applies(&self) -> bool {
        self.applies
    }

    /// Whether a search has to look for its violations.
    pub(super) fn is_open(&self) -> bool {
        self.obstacle.is_none() && !self.is_proved && !self.is_postponed
    }

    /// Its part of the observations of a step.
    pub(crate) fn part_of(&self, seen: &Seen) -> Seen {
        let values = seen.values[self.first..][..self.observed.len()].to_vec();
        let outputs =
            seen.outputs.iter().filter(|output| self.headers.contains(&output.msg.header));
        Seen { loc: seen.loc, values, outputs: outputs.cloned().collect() }
    }

    /// The label of a step, if it makes a difference. A new label is `next`.
    pub(super) fn label(&mut self, seen: &Seen, next: LabelId) -> Option<LabelId> {
        // The bisimulation needs labels even for a claim that is decided, so that it merges no
        // processes that the claim distinguishes.
        let is_local = self.violation.goal == Goal::Prefix;
        if !is_local && !self.is_open() && (!self.is_proved || self.applies()) {
            // A search may have found a bad transition before the claim was given up. The next
            // search looks for a run to that bad transition, and needs the same labels.
            let known = self.has_bad_transitions.then(|| self.known.get(&self.part_of(seen)));
            return *known??;
        }
        let seen = self.part_of(seen);
        if let Some(known) = self.known.get(&seen) {
            return *known;
        }
        let label = match self.letters(&seen) {
            Ok([None, applied]) if applied.is_none() || !is_local => None,
            Ok([letter, applied]) => {
                let label =
                    *self.labels.entry([letter, applied.filter(|_| is_local)]).or_insert(next);
                if let Some(letter) = letter.filter(|_| label == next && self.is_open()) {
                    let added = self.violation.add(letter, label);
                    self.inspect(added);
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

    /// The letters of a step for its violation and for its application.
    pub(crate) fn letters(&mut self, seen: &Seen) -> Result<[Option<Letter>; 2], Refused> {
        let letter = self.violation.automaton.letter(seen)?;
        // The analysis of single processes has steps that no run takes. It needs all their letters,
        // or a step to which the claim applies would count as the same as one to which it does not.
        if self.applies && self.violation.goal != Goal::Prefix {
            return Ok([letter, None]);
        }
        let applied = self.application.automaton.letter(seen)?;
        if let Some(applied) = applied.filter(|_| !self.applies) {
            // If there are too many combinations, the claim is taken to apply to some of them.
            self.applies = self.application.add(applied, LabelId::new(0)).is_err();
            self.check_application();
            self.is_witnessed |=
                self.sees_real_steps && self.applies && self.application.is_satisfied_by(applied);
        }
        Ok([letter, applied])
    }

    /// The question whether it applies to a run of `observable`, if that is open.
    pub(crate) fn application(&self, observable: &Observable) -> Option<Application> {
        (self.applies && !self.is_witnessed).then(|| Application {
            claim: Self { violation: self.application.clone(), ..self.clone() },
            observable: observable.clone(),
        })
    }

    /// Records that the claim may apply to a run if it applies to a sequence of the known steps.
    fn check_application(&mut self) {
        let initial = self.application.first();
        self.is_witnessed |= initial.iter().any(|residual| residual.at_end != Truth::False);
        self.applies |= self.application.all.iter().any(|residual| residual.at_end != Truth::False);
    }

    /// Gives the claim up if it has too many residuals, or one of them cannot be judged.
    fn inspect(&mut self, added: Result<(), Refused>) {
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
        self.postpone(self.needs_complete_runs());
        self.check_application();
    }

    /// Leaves it to the search for complete runs, if it is a liveness property that can be open.
    pub(crate) fn postpone(&mut self, can_be_open: bool) {
        let is_liveness = self.violation.automaton.form.is_liveness;
        self.is_postponed |=
            can_be_open && is_liveness && !self.is_proved && self.violation.goal == Goal::BadPrefix;
    }

    /// Takes into account all values that have occurred. Returns whether that changes which
    /// residuals violate the claim.
    pub(crate) fn refresh(&mut self, observations: &Observations) -> bool {
        if self.obstacle.is_some() || !self.violation.is_sampled() {
            return false;
        }
        observations.occurring().messages.iter().for_each(|msg| self.violation.automaton.hear(msg));
        let is_changed = self.violation.judge_again();
        self.inspect(Ok(()));
        is_changed
    }

    /// Reduces the number of its residuals, as far as the known values allow.
    pub(crate) fn refine(&mut self) {
        if self.is_open() {
            let refined = self.violation.refine();
            self.inspect(refined);
        }
    }

    /// Whether a complete run may violate the claim although none of its prefixes does.
    pub(crate) fn needs_complete_runs(&self) -> bool {
        let mut open = self.violation.all.iter().filter(|residual| residual.now == Truth::False);
        !self.is_proved && open.any(|residual| residual.at_end != Truth::False || residual.recurs)
    }

    /// Whether "earlier in the run" finds every violation in the finite runs on a network.
    pub(crate) fn is_read_exactly(&self, network: Network) -> bool {
        let automaton = &self.violation.automaton;
        // If steps of two nodes are exchanged, so are their outputs to one location.
        let exchanges =
            network.exchanges() && !(automaton.has_outputs() && automaton.form.needs_order);
        match automaton.form.reading {
            Reading::Complete => true,
            Reading::Causes | Reading::Effects => exchanges,
            Reading::Incomplete => false,
        }
    }

    /// The visibility of its labels: relative to which other labels their order matters.
    pub(super) fn visibility(&self) -> Visibility {
        let Residuals { all, automaton, .. } = &self.violation;
        let mut numbered = all.iter().enumerate();
        let is_ended = numbered.any(|(number, residual)| {
            residual.after.values().any(|after| self.violation.ends(number, after))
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
