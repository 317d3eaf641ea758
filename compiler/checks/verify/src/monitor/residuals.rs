//! The transition graph of a claim's residuals, for the steps that have been observed.
//!
//! Each step is tried after each residual, whether or not any run combines the two. It is therefore
//! known before a search from which residuals a violation can follow, and only those residuals need
//! a mark. Most claims that hold have no such residual.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::{Automaton, Formula, Letter, Refused, Samples, Truth};
use evc_search::{BadTransition, LabelId, Monitor, MonitorState};

/// The maximum number of residuals of a claim.
const RESIDUALS_MAX: usize = 10_000;

/// The number of residuals that a claim may have before they are refined.
const MANY: usize = 32;

/// The residual of a claim after some steps.
#[derive(Clone)]
pub(crate) struct Residual {
    formula: Formula,
    /// Whether the run violates the claim, whatever follows.
    pub(crate) now: Truth,
    /// Whether it violates the claim if nothing more happens.
    pub(crate) at_end: Truth,
    /// Whether an infinite run can violate the claim from here although no prefix of the run does.
    pub(crate) recurs: bool,
    /// The labels that change it, with the residuals after them, by index.
    pub(crate) after: BTreeMap<LabelId, Vec<usize>>,
    /// The residuals that lead here, by index.
    before: BTreeSet<usize>,
    /// Whether a residual that the search looks for is reachable from this residual.
    is_live: bool,
    /// Whether the verdicts depend on which values occur.
    is_sampled: bool,
    /// How the current search tracks this residual.
    mark: Mark,
}

/// How a search tracks a residual.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    /// The search does not track the residual.
    None,
    /// The residual is present in every state.
    Always,
    /// The search tracks the residual with the mark that has this index.
    At(usize),
}

/// Which runs a search looks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Goal {
    /// Bad prefixes: runs that violate the claim whatever follows.
    BadPrefix,
    /// Bad prefixes, and complete runs that violate the claim.
    Complete,
    /// Bad prefixes, and runs that would violate the claim if they were complete. The local
    /// analysis does not know which runs are complete.
    Prefix,
}

/// The residuals of a claim.
#[derive(Clone)]
pub(crate) struct Residuals {
    pub(crate) automaton: Automaton,
    pub(crate) all: Vec<Residual>,
    numbers: BTreeMap<Formula, usize>,
    /// The number of residuals before any event.
    first: usize,
    letters: Vec<(Letter, LabelId)>,
    pub(crate) goal: Goal,
    /// The number of transitions between residuals that were computed. `steps_max` is the limit.
    pub(super) steps: u64,
    steps_max: u64,
    /// The number of residuals above which refining them is worthwhile.
    many: usize,
    /// The types of which only some values were tried.
    pub(crate) samples: Samples,
}

impl Residuals {
    /// The residuals before any event.
    pub(crate) fn new(automaton: Automaton, goal: Goal, steps_max: u64) -> Self {
        let mut residuals = Self {
            automaton,
            all: Vec::new(),
            numbers: BTreeMap::new(),
            first: 0,
            letters: Vec::new(),
            goal,
            steps: 0,
            steps_max,
            many: MANY,
            samples: Samples::new(),
        };
        residuals.reset_to_initial();
        residuals
    }

    /// Discards all residuals and adds the initial residuals.
    fn reset_to_initial(&mut self) {
        self.all.clear();
        self.numbers.clear();
        for formula in self.automaton.initial_states() {
            self.intern_residual(formula);
        }
        self.first = self.all.len();
    }

    /// Returns the number of residuals from which a goal is reachable.
    pub(crate) fn live_count(&self) -> usize {
        self.all.iter().filter(|residual| residual.is_live).count()
    }

    /// The residuals before any event.
    pub(crate) fn initial_residuals(&self) -> &[Residual] {
        &self.all[..self.first]
    }

    /// The labels that make a difference to some quantifier.
    pub(crate) fn labels(&self) -> impl Iterator<Item = LabelId> {
        self.letters.iter().map(|(_, label)| *label)
    }

    /// Adds `letter` with its `label`, and all residuals that become reachable. Refines the
    /// residuals if there are many.
    pub(crate) fn add_letter(&mut self, letter: Letter, label: LabelId) -> Result<(), Refused> {
        self.close_under_letter(letter, label)?;
        if self.all.len() > self.many { self.refine() } else { Ok(()) }
    }

    /// Applies `letter` to all known residuals, and then all letters to each new residual, until no
    /// new residual appears.
    fn close_under_letter(&mut self, letter: Letter, label: LabelId) -> Result<(), Refused> {
        let mut number = self.all.len();
        (0..number).try_for_each(|known| self.add_transition(known, letter, label))?;
        self.letters.push((letter, label));
        while number < self.all.len() {
            for (letter, label) in self.letters.clone() {
                self.add_transition(number, letter, label)?;
            }
            number += 1;
        }
        Ok(())
    }

    /// Recomputes the residuals if more values have become known among which a violation can
    /// choose. There is then a residual for each value rather than for each set of values.
    pub(crate) fn refine(&mut self) -> Result<(), Refused> {
        while !self
            .automaton
            .initial_states()
            .iter()
            .eq(self.initial_residuals().iter().map(|residual| &residual.formula))
        {
            self.reset_to_initial();
            for (letter, label) in std::mem::take(&mut self.letters) {
                self.close_under_letter(letter, label)?;
            }
        }
        self.many = 2 * self.all.len() + MANY;
        Ok(())
    }

    /// Computes the successors of the residual with index `number` under `letter`, and records them
    /// under `label`.
    fn add_transition(
        &mut self,
        number: usize,
        letter: Letter,
        label: LabelId,
    ) -> Result<(), Refused> {
        // No step undoes a violation.
        if self.all[number].now != Truth::False {
            return Ok(());
        }
        self.steps += 1;
        if self.steps >= self.steps_max || self.all.len() > RESIDUALS_MAX {
            return Err(Refused::new(
                "the observed classes produce more distinct values than the search can compare",
            ));
        }
        let formula = self.all[number].formula;
        let after = self.automaton.successors(formula, letter);
        if after[..] == [formula] {
            return Ok(());
        }
        let after: Vec<usize> = after.iter().map(|next| self.intern_residual(*next)).collect();
        for next in &after {
            self.all[*next].before.insert(number);
            if self.all[*next].is_live {
                self.mark_live(number);
            }
        }
        self.all[number].after.insert(label, after);
        Ok(())
    }

    /// Returns the index of the residual `formula`, adding it if it is new.
    fn intern_residual(&mut self, formula: Formula) -> usize {
        let number = *self.numbers.entry(formula).or_insert(self.all.len());
        if number == self.all.len() {
            self.all.push(Residual {
                formula,
                now: Truth::False,
                at_end: Truth::False,
                recurs: self.automaton.needs_recurring_event(formula),
                after: BTreeMap::new(),
                before: BTreeSet::new(),
                is_live: false,
                is_sampled: false,
                mark: Mark::None,
            });
            self.judge_residual(number);
        }
        number
    }

    /// Evaluates whether the residual with index `number` is a violation, now or at the end of the
    /// run. Returns whether a verdict has changed.
    fn judge_residual(&mut self, number: usize) -> bool {
        let residual = &mut self.all[number];
        let mut samples = Samples::new();
        let now = self.automaton.is_true_now(residual.formula, &mut samples);
        let at_end = self.automaton.is_true_at_end(residual.formula, &mut samples);
        let is_changed = now != residual.now || at_end != residual.at_end;
        let is_goal = now != Truth::False || self.goal != Goal::BadPrefix && at_end != Truth::False;
        residual.is_sampled = !samples.is_empty() || matches!(at_end, Truth::Unknown(_));
        residual.now = now;
        residual.at_end = at_end;
        self.samples.extend(samples);
        if is_goal {
            self.mark_live(number);
        }
        is_changed
    }

    /// Returns whether the statement is true of every run that ends in a step with `letter`.
    pub(crate) fn is_satisfied_by(&mut self, letter: Letter) -> bool {
        let Self { automaton, all, first, .. } = self;
        // The outputs of a step are in order, but need not be causes of each other.
        !automaton.form.has_causes
            && all[..*first].iter().any(|residual| {
                automaton.only_waits_for_events(residual.formula)
                    && automaton.successors(residual.formula, letter).iter().any(|after| {
                        automaton.is_true_at_end(*after, &mut Samples::new()) != Truth::False
                    })
            })
    }

    /// Whether some verdicts depend on which values occur.
    pub(crate) fn is_sampled(&self) -> bool {
        self.all.iter().any(|residual| residual.is_sampled)
    }

    /// Judges again each residual whose verdicts depend on which values occur. Returns whether a
    /// verdict has changed.
    pub(crate) fn rejudge_sampled(&mut self) -> bool {
        let mut is_changed = false;
        for number in 0..self.all.len() {
            is_changed |= self.all[number].is_sampled && self.judge_residual(number);
        }
        is_changed
    }

    /// Records that a goal is reachable from the residual with index `number`, and from all its
    /// predecessors.
    fn mark_live(&mut self, number: usize) {
        let mut left = vec![number];
        while let Some(number) = left.pop() {
            let residual = &mut self.all[number];
            if !std::mem::replace(&mut residual.is_live, true) {
                left.extend(&residual.before);
            }
        }
    }

    /// Returns whether reaching `residual` counts as a violation, which ends the search.
    pub(crate) fn is_bad(&self, residual: &Residual) -> bool {
        residual.now != Truth::False || self.goal == Goal::Prefix && residual.at_end != Truth::False
    }

    /// Returns whether a transition to the residuals `after` removes the residual `number` from the
    /// state. A transition to a violation does not count, because it is a bad transition anyway.
    pub(crate) fn ends_residual(&self, number: usize, after: &[usize]) -> bool {
        after.iter().all(|next| *next != number && self.all[*next].now == Truth::False)
    }

    /// Adds a mark for each residual that a search has to follow, and returns the marks that
    /// complete runs must not have.
    pub(crate) fn add_marks(&mut self, marks: &mut Vec<MonitorState>) -> Vec<usize> {
        let mut due = Vec::new();
        for number in 0..self.all.len() {
            let residual = &self.all[number];
            let is_first = number < self.first;
            let stays = residual.after.values().all(|after| !self.ends_residual(number, after));
            self.all[number].mark =
                if is_first && stays && self.automaton.only_waits_for_events(residual.formula) {
                    Mark::Always
                } else if residual.is_live && !self.is_bad(residual) {
                    if self.goal == Goal::Complete && residual.at_end != Truth::False {
                        due.push(marks.len());
                    }
                    marks.push(MonitorState { is_first, ..MonitorState::default() });
                    Mark::At(marks.len() - 1)
                } else {
                    Mark::None
                };
        }
        due
    }

    /// Adds the rules for `label` to `rules`. Returns whether the existing marks suffice to find
    /// every violation.
    pub(crate) fn add_rules(&self, label: LabelId, rules: &mut Monitor) -> bool {
        let mut suffice = true;
        for (number, residual) in self.all.iter().enumerate() {
            let from = match residual.mark {
                _ if !residual.is_live || self.is_bad(residual) => continue,
                Mark::None => {
                    suffice = false;
                    continue;
                }
                Mark::Always => None,
                Mark::At(mark) => Some(mark),
            };
            let Some(after) = residual.after.get(&label) else { continue };
            match from {
                _ if !self.ends_residual(number, after) => {}
                Some(mark) => rules.add_clearing_label(mark, label),
                None => suffice = false,
            }
            for next in after.iter().filter(|next| **next != number).map(|next| &self.all[*next]) {
                match next.mark {
                    _ if self.is_bad(next) => {
                        rules.add_bad_transition(BadTransition { after: from, at: label })
                    }
                    Mark::At(mark) => rules.add_setting_label(from, label, mark),
                    Mark::None | Mark::Always => {}
                }
            }
        }
        suffice
    }

    /// Builds a search monitor with all marks and rules for this claim alone.
    pub(crate) fn build_monitor(&mut self) -> Monitor {
        let mut marks = Vec::new();
        let due = self.add_marks(&mut marks);
        let mut rules = Monitor::new(marks);
        for mark in due {
            rules.add_due_mark(mark);
        }
        for label in self.labels() {
            assert!(self.add_rules(label, &mut rules), "there are marks for all that is known");
        }
        rules
    }
}
