//! Finds the greatest set of candidates that is inductive (Flanagan and Leino 2001, "Houdini").
//!
//! A candidate stays if it holds at the start and all candidates before a step imply it after the
//! step, or if the earlier candidates imply it at the same moment. The others are dropped, and this
//! repeats until a fixed point. The remaining candidates hold in every run.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::mem::take;

use crate::attempts::{self, Attempt, Method, Premises};
use crate::candidates::{Candidate, Origin};
use crate::dialogue::{Answer, GOAL};
use crate::moment::Runs;
use crate::process::Solver;
use crate::stable;
use crate::symbols::Costly;
use crate::term::Term;
use crate::theory::Theory;

mod question;

/// A condition for a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    /// The earlier candidates imply it.
    Consequence,
    /// It holds at the start.
    Start,
    /// The step with this index keeps it.
    Step(usize),
}

/// The assumptions of all proofs.
pub(crate) struct Assumptions {
    pub(crate) start: Term,
    pub(crate) before: Term,
    /// The assumptions after each step.
    pub(crate) after: Vec<Term>,
}

/// The proof of a condition.
#[derive(Clone)]
pub(crate) struct Shown {
    pub(crate) attempt: Attempt,
    /// The premises that it needs.
    pub(crate) needed: BTreeSet<usize>,
    /// Whether it is known to need its goal, so that the other facts are not what is contradictory.
    pub(crate) needs_goal: bool,
}

/// A condition that was not shown.
pub(crate) struct Failure {
    pub(crate) candidate: usize,
    pub(crate) condition: Condition,
    /// The candidates that were still assumed.
    pub(crate) premises: BTreeSet<usize>,
}

/// An induction over the steps of a theory. It knows candidates by their indices.
pub(crate) struct Induction<'i, 'a> {
    pub(crate) theory: &'i mut Theory<'a>,
    pub(crate) runs: &'i Runs,
    pub(crate) assumptions: &'i Assumptions,
    pub(crate) candidates: &'i [Candidate],
    pub(crate) solver: &'i mut Solver,
    /// Receives each candidate that is about to be tried.
    pub(crate) progress: &'i dyn Fn(&Candidate),
    /// The candidates that hold in every run.
    pub(crate) invariants: BTreeSet<usize>,
    /// The conditions that were shown.
    pub(crate) shown: BTreeMap<(usize, Condition), Shown>,
    /// For some steps, the facts that stable predicates stay true, each with its atom after the
    /// step.
    pub(crate) growth: BTreeMap<usize, Vec<(Term, Term)>>,
}

impl<'i, 'a> Induction<'i, 'a> {
    /// An induction that knows no invariant.
    pub(crate) fn new(
        theory: &'i mut Theory<'a>,
        runs: &'i Runs,
        assumptions: &'i Assumptions,
        candidates: &'i [Candidate],
        solver: &'i mut Solver,
    ) -> Self {
        Self {
            theory,
            runs,
            assumptions,
            candidates,
            solver,
            progress: &|_| (),
            invariants: BTreeSet::new(),
            shown: BTreeMap::new(),
            growth: BTreeMap::new(),
        }
    }

    /// Shows that no step makes the atom of a stable predicate false, and lets later questions know
    /// it. Returns the first step for which that fails.
    pub(crate) fn stabilise(&mut self, atom: usize) -> io::Result<Option<Failure>> {
        let Candidate { variables, before, after, .. } = &self.candidates[atom];
        let premises = self.invariants.clone();
        let mut attempts = [attempts::TRIGGERS.step, attempts::TRIGGERS.long_step].concat();
        attempts.retain(|attempt| !attempt.is_lazy);
        for (step, after) in after.iter().enumerate().filter(|(_, after)| *after != before) {
            let condition = Condition::Step(step);
            if !self.show(atom, condition, &premises, &attempts)? {
                return Ok(Some(Failure { candidate: atom, condition, premises }));
            }
            let fact = stable::growth(&mut self.theory.script, variables, before, after);
            self.growth.entry(step).or_default().push((after.clone(), fact));
        }
        Ok(None)
    }

    /// Adds the greatest inductive subset of some candidates to the invariants. Returns why the
    /// others were dropped, in the order in which they were dropped. Unless `thorough` is set, it
    /// only makes quick attempts.
    pub(crate) fn extend(
        &mut self,
        candidates: &BTreeSet<usize>,
        method: &dyn Fn(&Candidate) -> &'static Method,
        is_thorough: bool,
    ) -> io::Result<Vec<Failure>> {
        let mut alive = &self.invariants | candidates;
        let mut failures = Vec::new();
        loop {
            let known = failures.len();
            // The guesses come first, so that no long attempt relies on a false guess.
            let mut open: Vec<usize> = alive.difference(&self.invariants).copied().collect();
            open.sort_by_key(|candidate| self.candidates[*candidate].is_expected);
            for candidate in open {
                let is_thorough = is_thorough && self.candidates[candidate].is_expected;
                if is_thorough && failures.len() > known {
                    break;
                }
                let is_failed = |failure: &Failure| {
                    matches!(self.candidates[failure.candidate].origin, Origin::Claim(_))
                };
                (self.progress)(&self.candidates[candidate]);
                let method = method(&self.candidates[candidate]);
                let method =
                    if failures.iter().any(is_failed) { method.after_failure } else { None }
                        .unwrap_or(method);
                if let Some(condition) = self.unmet(candidate, &alive, method, is_thorough)? {
                    failures.push(Failure { candidate, condition, premises: alive.clone() });
                    alive.remove(&candidate);
                }
            }
            if failures.len() == known {
                self.invariants = alive;
                return Ok(failures);
            }
        }
    }

    /// A condition that keeps a candidate from being inductive, if there is one.
    fn unmet(
        &mut self,
        candidate: usize,
        alive: &BTreeSet<usize>,
        method: &Method,
        is_thorough: bool,
    ) -> io::Result<Option<Condition>> {
        let Candidate { before, after, .. } = &self.candidates[candidate];
        let changing = after.iter().enumerate().filter(|(_, after)| *after != before);
        let mut open: Vec<Condition> = changing.map(|(step, _)| Condition::Step(step)).collect();
        open.insert(0, Condition::Start);
        open.retain(|condition| !self.is_shown(candidate, *condition, alive));
        // A refinement is true of each moment, so nothing follows from deriving it.
        let method = &match self.candidates[candidate].is_about_steps() {
            true => Method {
                view: &[],
                consequence: &[],
                second_consequence: &[],
                last_resort: &[],
                ..*method
            },
            false => *method,
        };
        if open.is_empty() || self.is_shown(candidate, Condition::Consequence, alive) {
            return Ok(None);
        }
        let attempts = if is_thorough { method.step } else { method.guess };
        let derivation = match self.candidates[candidate].origin {
            _ if is_thorough => method.consequence,
            Origin::View(_) => method.view,
            _ => &[],
        };
        // A lemma about a recursive function needs an induction on a number, and none on steps.
        let symbols = &self.theory.script.symbols;
        let is_recursive = is_thorough && !symbols.costly_in(Costly::Clauses, [before]).is_empty();
        let derivation = [derivation, if is_recursive { method.last_resort } else { &[] }].concat();
        if self.show(candidate, Condition::Consequence, alive, &derivation)? {
            return Ok(None);
        }
        let mut second_consequence = method.second_consequence;
        for condition in open {
            if self.show(candidate, condition, alive, attempts)? {
                continue;
            }
            if !is_thorough {
                return Ok(Some(condition));
            }
            if self.show(candidate, Condition::Consequence, alive, take(&mut second_consequence))? {
                break;
            }
            if !self.show(candidate, condition, alive, method.long_step)? {
                let follows =
                    self.show(candidate, Condition::Consequence, alive, method.last_resort)?;
                return Ok((!follows).then_some(condition));
            }
        }
        Ok(None)
    }

    fn is_shown(&self, candidate: usize, condition: Condition, alive: &BTreeSet<usize>) -> bool {
        self.shown.get(&(candidate, condition)).is_some_and(|shown| shown.needed.is_subset(alive))
    }

    /// Tries to show a condition.
    fn show(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempts: &[Attempt],
    ) -> io::Result<bool> {
        let mut asked = Vec::new();
        for attempt in attempts {
            let question = self.question(candidate, condition, alive, *attempt, false);
            let premises = question.premises.iter().filter(|(number, _)| *number != GOAL);
            let asking =
                (premises.cloned().collect::<Vec<_>>(), question.facts.len(), attempt.effort);
            if asked.contains(&asking) {
                continue;
            }
            asked.push(asking);
            match question.ask(self.solver, &self.theory.script.symbols, attempt.effort)? {
                Answer::Contradiction(mut needed) => {
                    let needs_goal = needed.remove(&GOAL);
                    self.shown.insert(
                        (candidate, condition),
                        Shown { attempt: *attempt, needed, needs_goal },
                    );
                    return Ok(true);
                }
                Answer::Model { is_certain: true, .. }
                    if matches!(attempt.premises, Premises::All | Premises::Clauses) =>
                {
                    break;
                }
                Answer::Model { .. } | Answer::Unknown => {}
            }
        }
        Ok(false)
    }
}
