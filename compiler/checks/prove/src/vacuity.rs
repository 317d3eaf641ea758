//! Looks for the contradictions from which any claim would follow: that the assumptions are false,
//! or that a step cannot happen.
//!
//! A solver finds a contradiction only with the right axioms, terms and effort. So each question
//! that has shown a condition of a claim is asked again, with its goal asserted instead of denied.
//! If that is contradictory too, then the goal had no part in the proof (Beer, Ben-David, Eisner
//! and Rodeh 1997, on vacuity). A question with clauses has its goal as a premise, and is asked
//! again only if the unsatisfiable core lacks the goal.

use std::collections::BTreeSet;
use std::io;

use evc_ir::Direction;

use crate::attempts;
use crate::candidates::{Candidate, Origin};
use crate::dialogue::{Answer, Effort, Question};
use crate::induction::{Condition, Induction, Shown};
use crate::moment::Step;
use crate::symbols::Costly;
use crate::term::Term;

/// The runs that some assumptions leave.
pub(crate) enum Remaining {
    /// None: the assumptions contradict each other.
    Nothing,
    /// Only runs in which no message is received. These are the names of the messages.
    NoStep(Vec<String>),
    /// Runs without the messages of these names, as far as the solver can tell.
    Without(Vec<String>),
}

/// The claims that share their assumptions.
pub(crate) struct Group<'g> {
    /// Whether there is any assumption.
    pub(crate) has_assumptions: bool,
    /// For each step, the condition that a process handles its message.
    pub(crate) handled: &'g [Term],
    /// Whether a candidate belongs to one of the claims, or to a claim that they may need.
    pub(crate) has: &'g dyn Fn(&Candidate) -> bool,
}

impl Induction<'_, '_> {
    /// Tries to prove `false`, and that each step is impossible. The induction has the
    /// assumptions of the group.
    pub(crate) fn remaining(&mut self, group: &Group<'_>) -> io::Result<Remaining> {
        let start = vec![self.assumptions.start.clone()];
        if self.is_contradictory(start, group.has_assumptions)?
            || self.is_idle(Condition::Start, group)?
            || self.is_idle(Condition::Consequence, group)?
        {
            return Ok(Remaining::Nothing);
        }
        // An assumption may allow a step only after one of its kind. Only an induction excludes it.
        if self.assumes_events() {
            let is_silence = |number: &usize| self.candidates[*number].origin == Origin::Silence;
            self.extend(
                &(0..self.candidates.len()).filter(is_silence).collect(),
                &|_| &attempts::SELECTION,
                false,
            )?;
        }
        let system = self.theory.script.system;
        let steps = &self.runs.steps;
        let is_output = |step: usize| {
            steps[step].message.is_some_and(|id| system[id].direction == Direction::Output)
        };
        let mut excluded = BTreeSet::new();
        for (step, Step { message, .. }) in steps.iter().enumerate() {
            // Only an assumption can exclude a boot message, or an output that has been sent.
            let is_asked = group.has_assumptions || message.is_some() && !is_output(step);
            if is_asked && self.is_impossible(step, group)? {
                excluded.insert(step);
            }
        }
        let possible = self.possible(&excluded);
        let is_listed =
            |step: &usize| excluded.contains(step) || !possible.contains(step) && !is_output(*step);
        let listed = (0..steps.len()).filter(is_listed).filter_map(|step| steps[step].message);
        let names = listed.map(|id| system[id].name.to_string()).collect();
        let has_step = possible.iter().any(|step| steps[*step].message.is_some());
        Ok(match has_step || excluded.is_empty() {
            true => Remaining::Without(names),
            false => Remaining::NoStep(names),
        })
    }

    /// Whether the assumptions speak of more than the parameters.
    fn assumes_events(&self) -> bool {
        self.assumptions.after.iter().any(|after| *after != self.assumptions.before)
    }

    /// The steps that are not excluded, and need no message or one that such a step may send.
    fn possible(&self, excluded: &BTreeSet<usize>) -> BTreeSet<usize> {
        let steps = &self.runs.steps;
        let mut possible = BTreeSet::new();
        loop {
            let is_enabled = |step: &usize| {
                let Some(id) = steps[*step].message else { return true };
                let sends = |sender: &usize| {
                    steps[*sender].after.sent[id.index()] != self.runs.before.sent[id.index()]
                };
                self.theory.is_spontaneous(id) || possible.iter().any(sends)
            };
            let allowed = (0..steps.len()).filter(|step| !excluded.contains(step));
            let next: BTreeSet<usize> = allowed.filter(is_enabled).collect();
            if next == possible {
                return possible;
            }
            possible = next;
        }
    }

    /// Whether the assumptions and the invariants exclude the step with an index.
    fn is_impossible(&mut self, step: usize, group: &Group<'_>) -> io::Result<bool> {
        let handled = group.has_assumptions.then(|| group.handled[step].clone());
        let facts = match self.assumes_events() {
            true => self.step(step),
            false => vec![self.assumptions.before.clone(), self.runs.steps[step].guard.clone()],
        };
        let with = |is_wanted: fn(Origin) -> bool| -> Vec<Term> {
            let invariants = self.invariants.iter().map(|number| &self.candidates[*number]);
            let wanted = invariants.filter(|invariant| is_wanted(invariant.origin));
            let wanted = wanted.map(|invariant| invariant.clauses.clone());
            facts.iter().cloned().chain(handled.clone()).chain(wanted).collect()
        };
        let with_all = Question { facts: with(|_| true), ..Question::default() };
        let with_few = with(|origin| origin == Origin::Silence);
        Ok(self.is_refuted(&with_all, Effort::GLANCE)?
            || group.has_assumptions && self.is_contradictory(with_few, self.assumes_events())?
            || self.is_idle(Condition::Step(step), group)?)
    }

    /// Whether some facts contradict each other and the axioms.
    fn is_contradictory(&mut self, mut facts: Vec<Term>, uses_models: bool) -> io::Result<bool> {
        for kind in [Costly::Sizes, Costly::Subsets] {
            facts.extend(self.theory.script.symbols.costly_in(kind, &facts));
        }
        let question = Question { facts, ..Question::default() };
        Ok(self.is_refuted(&question, Effort::QUICK)?
            || uses_models && self.is_refuted(&question, Effort::MODELS)?)
    }

    /// Whether a question that has shown a condition is contradictory without its goal.
    fn is_idle(&mut self, condition: Condition, group: &Group<'_>) -> io::Result<bool> {
        for number in self.invariants.clone() {
            let candidate = &self.candidates[number];
            let Some(Shown { attempt, needed, needs_goal: false }) =
                self.shown.get(&(number, condition)).cloned()
            else {
                continue;
            };
            // A condition whose premises were dropped later is no part of the proof.
            if !candidate.is_expected
                || !(group.has)(candidate)
                || !needed.is_subset(&self.invariants)
            {
                continue;
            }
            let question = self.question(number, condition, &needed, attempt, true);
            if self.is_refuted(&question, attempt.effort)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_refuted(&mut self, question: &Question, effort: Effort) -> io::Result<bool> {
        let answer = question.ask(self.solver, &self.theory.script.symbols, effort)?;
        Ok(matches!(answer, Answer::Contradiction(_)))
    }
}
