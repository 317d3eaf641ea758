//! Monitors one claim along single runs, by tracking the residuals to which the run so far leads.
//!
//! The monitor of an exhaustive search tries each step after each residual in advance. Long runs
//! have too many values for that, so this one computes residuals on demand, and caches them.

use evc_claims::{Automaton, Form, Formula, Letter, Observed, Refused, Samples, Seen, Truth};
use foldhash::fast::FixedState;
use indexmap::IndexMap;

/// The maximum number of residuals after one run.
const RESIDUALS_MAX: usize = 5_000;

/// A residual of the current run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Residual {
    formula: Formula,
    /// The step since which the run would violate the claim if it ended, according to this residual
    /// or its predecessors.
    open_since: Option<usize>,
}

/// The verdicts on a residual.
#[derive(Clone, Copy)]
struct Verdicts {
    is_violated: bool,
    is_open: bool,
}

/// Follows the residuals of a claim.
pub(super) struct ResidualMonitor {
    automaton: Automaton,
    initial: Vec<Formula>,
    /// The residuals of the current run, sorted.
    residuals: Vec<Residual>,
    /// A number that changes whenever the residuals do.
    version: u64,
    /// Each letter, with the last `version` of the residuals that the letter is known to leave
    /// unchanged.
    letters: IndexMap<Letter, u64, FixedState>,
    /// The index of the letter of each step.
    of_steps: IndexMap<Seen, Option<usize>, FixedState>,
    verdicts: IndexMap<Formula, Verdicts, FixedState>,
    /// The types of which only some values were tried.
    samples: Samples,
}

impl ResidualMonitor {
    pub(super) fn new(mut automaton: Automaton) -> Self {
        Self {
            initial: automaton.initial_states(),
            automaton,
            residuals: Vec::new(),
            version: 0,
            letters: IndexMap::default(),
            of_steps: IndexMap::default(),
            verdicts: IndexMap::default(),
            samples: Samples::new(),
        }
    }

    /// The classes that the claim observes.
    pub(super) fn observed(&self) -> &[Observed] {
        &self.automaton.observed
    }

    /// The form of a violation.
    pub(super) fn form(&self) -> Form {
        self.automaton.form
    }

    /// The [work](Automaton::work_done) in all runs so far.
    pub(super) fn work(&self) -> u64 {
        self.automaton.work_done()
    }

    /// Returns whether a verdict has tried only a sample of the values of some type.
    pub(super) fn is_sampled(&self) -> bool {
        !self.samples.is_empty()
    }

    /// The step since which the oldest obligation is open.
    pub(super) fn open_since(&self) -> Option<usize> {
        self.residuals.iter().filter_map(|residual| residual.open_since).min()
    }

    /// The residuals of the current run.
    pub(super) fn formulas(&self) -> impl Iterator<Item = Formula> {
        self.residuals.iter().map(|residual| residual.formula)
    }

    /// Resets the residuals for a new run. Returns whether the empty run already violates the
    /// claim.
    pub(super) fn begin_run(&mut self) -> Result<bool, Refused> {
        self.version += 1;
        self.residuals.clear();
        let mut is_any_violated = false;
        for formula in self.initial.clone() {
            let Verdicts { is_violated, is_open } = self.judge_residual(formula)?;
            self.residuals.push(Residual { formula, open_since: is_open.then_some(0) });
            is_any_violated |= is_violated;
        }
        Ok(is_any_violated)
    }

    /// Returns the index of the letter for the step `seen`, or `None` if the step is irrelevant to
    /// the claim.
    fn letter_index(&mut self, seen: &Seen) -> Result<Option<usize>, Refused> {
        if let Some(index) = self.of_steps.get(seen) {
            return Ok(*index);
        }
        let index = self.automaton.letter_of_step(seen)?.map(|letter| {
            let entry = self.letters.entry(letter);
            let index = entry.index();
            entry.or_insert(0);
            index
        });
        self.of_steps.insert(seen.clone(), index);
        Ok(index)
    }

    /// Advances the residuals by `seen`, the step with index `step`. Returns whether the run now
    /// violates the claim, whatever follows.
    pub(super) fn observe_step(&mut self, seen: &Seen, step: usize) -> Result<bool, Refused> {
        let Some(index) = self.letter_index(seen)? else { return Ok(false) };
        let (&letter, &unchanged) = self.letters.get_index(index).expect("letters stay");
        if unchanged == self.version {
            return Ok(false);
        }
        let mut next = Vec::with_capacity(self.residuals.len() + 4);
        for at in 0..self.residuals.len() {
            let residual = self.residuals[at];
            let after = self.automaton.successors(residual.formula, letter);
            for &formula in after.iter() {
                if formula == residual.formula {
                    next.push(residual);
                    continue;
                }
                let Verdicts { is_violated, is_open } = self.judge_residual(formula)?;
                if is_violated {
                    return Ok(true);
                }
                let open_since = is_open.then(|| residual.open_since.unwrap_or(step));
                next.push(Residual { formula, open_since });
            }
        }
        next.sort_unstable();
        next.dedup_by_key(|residual| residual.formula);
        if next.len() > RESIDUALS_MAX {
            return Err(Refused::new("a run produces more values than the search can compare"));
        }
        if next == self.residuals {
            self.letters[index] = self.version;
        } else {
            self.residuals = next;
            self.version += 1;
        }
        Ok(false)
    }

    /// Returns whether `formula` is a violation now, and whether it would be one if the run ended.
    /// The result is cached.
    fn judge_residual(&mut self, formula: Formula) -> Result<Verdicts, Refused> {
        if let Some(verdicts) = self.verdicts.get(&formula) {
            return Ok(*verdicts);
        }
        let is_true = |truth| match truth {
            Truth::Unknown(reason) => Err(reason),
            truth => Ok(truth == Truth::True),
        };
        let is_violated = is_true(self.automaton.is_true_now(formula, &mut self.samples))?;
        let is_open = self.form().may_stay_open
            && is_true(self.automaton.is_true_at_end(formula, &mut self.samples))?;
        Ok(*self.verdicts.entry(formula).or_insert(Verdicts { is_violated, is_open }))
    }
}
