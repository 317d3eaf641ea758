//! The residuals of a claim that can follow each other, given the steps that were observed.

use std::collections::{BTreeMap, BTreeSet};

use evc_check::SightId;
use evc_claims::{Automaton, Formula, Letter, Samples, Truth};

/// The maximum number of residuals of a claim.
const RESIDUALS_MAX: usize = 10_000;

/// The number of residuals that a claim may have before they are refined.
const MANY: usize = 32;

/// What a run comes to by some steps.
#[derive(Clone, Debug)]
pub(super) struct Residual {
    /// What the rest of the run has to satisfy.
    pub(super) formula: Formula,
    /// Whether the run violates the claim, whatever follows.
    pub(super) now: Truth,
    /// Whether it violates the claim if nothing more happens.
    pub(super) at_end: Truth,
    /// The sights that change it, with the residuals after them, by index.
    pub(super) after: BTreeMap<SightId, Vec<usize>>,
    /// The residuals that lead here, by index.
    before: BTreeSet<usize>,
    /// Whether a violation can follow.
    pub(super) is_live: bool,
    /// Whether the verdicts depend on which values occur.
    is_sampled: bool,
}

/// Which residuals count as violations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goal {
    /// Those that violate the claim whatever follows.
    Now,
    /// Also those that do so if nothing more happens.
    AtEnd,
}

/// The residuals of a claim.
#[derive(Clone, Debug)]
pub(super) struct Residuals {
    pub(super) all: Vec<Residual>,
    numbers: BTreeMap<Formula, usize>,
    /// How many of them are there before any event.
    pub(super) first: usize,
    letters: Vec<(Letter, SightId)>,
    goal: Goal,
    /// How many steps may still be computed.
    work: u64,
    /// The number of residuals from which on it is worthwhile to refine them.
    many: usize,
    /// The types of which only some values were tried.
    pub(super) samples: Samples,
}

/// Too many residuals, or steps between them.
pub(super) struct TooMany;

impl Residuals {
    /// The residuals before any event.
    pub(super) fn new(automaton: &mut Automaton, goal: Goal, work: u64) -> Self {
        let mut residuals = Self {
            all: Vec::new(),
            numbers: BTreeMap::new(),
            first: 0,
            letters: Vec::new(),
            goal,
            work,
            many: MANY,
            samples: Samples::new(),
        };
        for formula in automaton.initial() {
            residuals.number(automaton, formula);
        }
        residuals.first = residuals.all.len();
        residuals
    }

    /// Whether there are so many residuals that it is worthwhile to refine them.
    pub(super) fn are_many(&self) -> bool {
        self.all.len() > self.many
    }

    /// Begins again if more values are known, among which a violation can choose. Then there is a
    /// residual for each value rather than for each set of values. Returns whether it did.
    ///
    /// # Errors
    /// If there are too many residuals.
    pub(super) fn refine(&mut self, automaton: &mut Automaton) -> Result<bool, TooMany> {
        let mut is_refined = false;
        loop {
            let first = automaton.initial();
            let known = self.all.iter().take(self.first).map(|own| own.formula);
            if known.eq(first) {
                self.many = 2 * self.all.len() + MANY;
                return Ok(is_refined);
            }
            is_refined = true;
            let mut finer = Self::new(automaton, self.goal, self.work);
            finer.many = usize::MAX;
            for (letter, sight) in std::mem::take(&mut self.letters) {
                finer.add(automaton, letter, sight)?;
            }
            *self = finer;
        }
    }

    /// The index of a residual, which is added if it is new.
    fn number(&mut self, automaton: &mut Automaton, formula: Formula) -> usize {
        if let Some(known) = self.numbers.get(&formula) {
            return *known;
        }
        let number = self.all.len();
        self.numbers.insert(formula, number);
        self.all.push(Residual {
            formula,
            now: Truth::False,
            at_end: Truth::False,
            after: BTreeMap::new(),
            before: BTreeSet::new(),
            is_live: false,
            is_sampled: false,
        });
        self.judge(automaton, number);
        number
    }

    /// Determines whether a residual is a violation.
    fn judge(&mut self, automaton: &mut Automaton, number: usize) {
        let formula = self.all[number].formula;
        let mut samples = Samples::new();
        let now = automaton.is_violated(formula, false, &mut samples);
        let at_end = automaton.is_violated(formula, true, &mut samples);
        let own = &mut self.all[number];
        own.is_sampled = !samples.is_empty() || matches!(at_end, Truth::Unknown(_));
        (own.now, own.at_end) = (now, at_end);
        for (ty, count) in samples {
            let known = self.samples.entry(ty).or_default();
            *known = count.max(*known);
        }
        if self.is_goal(number) {
            self.enliven(number);
        }
    }

    /// Judges residuals again whose verdicts depend on which values occur.
    pub(super) fn judge_again(&mut self, automaton: &mut Automaton) {
        for number in 0..self.all.len() {
            if self.all[number].is_sampled {
                self.judge(automaton, number);
            }
        }
    }

    /// Whether a residual is a violation, or may be one.
    pub(super) fn is_goal(&self, number: usize) -> bool {
        let own = &self.all[number];
        own.now != Truth::False || self.goal == Goal::AtEnd && own.at_end != Truth::False
    }

    /// Records that a violation can follow a residual, and those before it.
    fn enliven(&mut self, number: usize) {
        let mut left = vec![number];
        while let Some(number) = left.pop() {
            let own = &mut self.all[number];
            if !std::mem::replace(&mut own.is_live, true) {
                left.extend(&own.before);
            }
        }
    }

    /// Adds the observation of a step, and all residuals to which it leads.
    ///
    /// # Errors
    /// If there are too many.
    pub(super) fn add(
        &mut self,
        automaton: &mut Automaton,
        letter: Letter,
        sight: SightId,
    ) -> Result<(), TooMany> {
        let known = self.all.len();
        for number in 0..known {
            self.step(automaton, number, (letter, sight))?;
        }
        self.letters.push((letter, sight));
        let mut number = known;
        while number < self.all.len() {
            for at in 0..self.letters.len() {
                self.step(automaton, number, self.letters[at])?;
            }
            number += 1;
        }
        Ok(())
    }

    fn step(
        &mut self,
        automaton: &mut Automaton,
        number: usize,
        (letter, sight): (Letter, SightId),
    ) -> Result<(), TooMany> {
        // A violation stays one.
        if self.all[number].now != Truth::False {
            return Ok(());
        }
        self.work = self.work.saturating_sub(1);
        if self.work == 0 || self.all.len() > RESIDUALS_MAX {
            return Err(TooMany);
        }
        let formula = self.all[number].formula;
        let after = automaton.after(formula, letter);
        if after[..] == [formula] {
            return Ok(());
        }
        let after: Vec<usize> = after.iter().map(|own| self.number(automaton, *own)).collect();
        for next in &after {
            self.all[*next].before.insert(number);
            if self.all[*next].is_live {
                self.enliven(number);
            }
        }
        self.all[number].after.insert(sight, after);
        Ok(())
    }
}
