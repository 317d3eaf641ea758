//! Finds the greatest set of candidates that is inductive (Flanagan and Leino 2001, "Houdini").
//!
//! A candidate stays if it holds at the start and all candidates before a step imply it after the
//! step, or if the earlier candidates imply it at the same moment. The others are dropped, and this
//! repeats until a fixed point. The remaining candidates hold in every run.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::slice::from_ref;

use evc_ir::Ty;

use crate::attempts::{self, Attempt, Premises};
use crate::candidates::{Candidate, Origin};
use crate::dialogue::{Answer, Question};
use crate::moment::Runs;
use crate::process::Solver;
use crate::symbols::Costly;
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::value::parts;

/// The maximum number of instances of one premise for the constants of a question.
const INSTANCES_MAX: usize = 100;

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
    /// The candidates that hold in every run.
    pub(crate) invariants: BTreeSet<usize>,
    /// The conditions that were shown.
    pub(crate) shown: BTreeMap<(usize, Condition), Shown>,
}

impl Induction<'_, '_> {
    /// Adds the greatest inductive subset of some candidates to the invariants. Returns why the
    /// others were dropped, in the order in which they were dropped. Unless `thorough` is set, it
    /// only makes quick attempts.
    pub(crate) fn extend(
        &mut self,
        candidates: &BTreeSet<usize>,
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
                if let Some(condition) = self.unmet(candidate, &alive, is_thorough)? {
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
        is_thorough: bool,
    ) -> io::Result<Option<Condition>> {
        let Candidate { before, after, .. } = &self.candidates[candidate];
        let changing = after.iter().enumerate().filter(|(_, after)| *after != before);
        let mut open: Vec<Condition> = changing.map(|(step, _)| Condition::Step(step)).collect();
        open.insert(0, Condition::Start);
        open.retain(|condition| !self.is_shown(candidate, *condition, alive));
        if open.is_empty() || self.is_shown(candidate, Condition::Consequence, alive) {
            return Ok(None);
        }
        let attempts = if is_thorough { &attempts::STEP[..] } else { &attempts::GUESS };
        if is_thorough
            && self.show(candidate, Condition::Consequence, alive, &attempts::CONSEQUENCE)?
        {
            return Ok(None);
        }
        for condition in open {
            if !self.show(candidate, condition, alive, attempts)? {
                let follows = is_thorough
                    && self.show(
                        candidate,
                        Condition::Consequence,
                        alive,
                        &attempts::LAST_RESORT,
                    )?;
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
            let asking = (question.premises.clone(), question.facts.len(), attempt.effort);
            if asked.contains(&asking) {
                continue;
            }
            asked.push(asking);
            match question.ask(self.solver, &self.theory.script.symbols, attempt.effort)? {
                Answer::Contradiction(needed) => {
                    self.shown.insert((candidate, condition), Shown { attempt: *attempt, needed });
                    return Ok(true);
                }
                Answer::Model { is_certain: true, .. }
                    if matches!(attempt.premises, Premises::All) =>
                {
                    break;
                }
                Answer::Model { .. } | Answer::Unknown => {}
            }
        }
        Ok(false)
    }

    /// The question whether the goal of a condition can have a truth value.
    pub(crate) fn question(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempt: Attempt,
        truth: bool,
    ) -> Question {
        let goal = |term: &Term| if truth { term.clone() } else { term.not() };
        let subject = &self.candidates[candidate];
        let mut question = Question { constants: subject.variables.clone(), ..Question::default() };
        question.facts = self.theory.script.symbols.costly_in(Costly::Equation, [&subject.before]);
        let is_recursive = !question.facts.is_empty();
        let mut premises = alive.clone();
        let expected =
            alive.range(..candidate).filter(|number| self.candidates[**number].is_expected);
        let latest = expected.rev().nth(attempts::LATEST);
        premises.retain(|number| {
            let other = &self.candidates[*number];
            let is_earlier = *number <= candidate || self.invariants.contains(number);
            let is_near = is_earlier && (*number == candidate || other.counted.is_none());
            match attempt.premises {
                Premises::Own => false,
                Premises::Latest => is_near && (!other.is_expected || Some(number) > latest),
                Premises::Preceding => is_near || is_earlier && Some(number) > latest,
                Premises::Near => is_near,
                Premises::Earlier => is_earlier,
                Premises::Simple | Premises::Ground => is_near || other.counted.is_none(),
                Premises::All => true,
            }
        });
        let mut bodies = Vec::new();
        match condition {
            Condition::Start => {
                premises.clear();
                question.facts.extend([self.assumptions.start.clone(), goal(&subject.start)]);
            }
            Condition::Consequence => {
                premises.retain(|other| *other < candidate || self.invariants.contains(other));
                question.facts.extend([self.assumptions.before.clone(), goal(&subject.before)]);
                if is_recursive {
                    self.assume_smaller(subject, &mut question);
                }
            }
            Condition::Step(index) => {
                let step = &self.runs.steps[index];
                question.facts.extend(self.step(index));
                // The instance for the same values is the premise that a step needs most.
                question.facts.extend([
                    subject.before.clone(),
                    subject.hints[index].clone(),
                    goal(&subject.after[index]),
                ]);
                let ty = step.message.map(|id| self.theory.script.system[id].ty.clone());
                bodies.extend(ty.zip(step.body.clone()));
                bodies.push((Ty::Loc, step.loc.clone()));
            }
        }
        bodies.extend(
            subject.variables.iter().map(|variable| (variable.ty.clone(), variable.name.clone())),
        );
        for number in premises {
            let other = &self.candidates[number];
            let whole = Term::forall(&other.variables, &other.before);
            let mut premise = match (&other.counted, attempt.premises) {
                (None, _) => vec![whole],
                // Each further set causes quantifier instances with every other set.
                (
                    Some(counted),
                    Premises::Latest | Premises::Near | Premises::Simple | Premises::Ground,
                ) => {
                    vec![other.open(counted)]
                }
                // The arguments of a cardinality occur in no trigger that a question has.
                (Some(counted), _) if number == candidate => vec![whole, other.open(counted)],
                (Some(_), _) => vec![whole],
            };
            if attempt.premises == Premises::Ground && other.counted.is_none() {
                premise.extend(self.instances(other, &other.variables, &bodies));
            }
            if attempt.has_instances {
                // Triggers find the locations, most of which are witnesses, not constants.
                let is_chosen = |variable: &&Variable| {
                    variable.ty != Ty::Loc && variable.ty.components().is_none()
                };
                let variables = other.counted.as_ref().unwrap_or(&other.variables);
                let chosen: Vec<Variable> = variables.iter().filter(is_chosen).cloned().collect();
                premise.extend(self.instances(other, &chosen, &bodies));
            }
            question.premises.push((number, Term::all(premise)));
        }
        // The views of a claim precede the claim, so they hold after the step whether or not the
        // claim does.
        if let (Condition::Step(index), Origin::Claim(goal)) = (condition, subject.origin) {
            for number in alive.range(..candidate) {
                let view = &self.candidates[*number];
                if view.origin == Origin::View(goal) && view.counted.is_some() {
                    question
                        .premises
                        .push((*number, Term::forall(&view.variables, &view.after[index])));
                }
            }
        }
        if let Premises::Preceding | Premises::Earlier | Premises::All = attempt.premises {
            let subsets = self.theory.script.symbols.costly_in(Costly::Subsets, question.terms());
            question.facts.extend(subsets);
        }
        question
    }

    /// The facts of a step.
    pub(crate) fn step(&self, index: usize) -> Vec<Term> {
        let step = &self.runs.steps[index];
        let mut assumed =
            vec![self.assumptions.before.clone(), self.assumptions.after[index].clone()];
        assumed.dedup();
        [assumed, vec![step.guard.clone(), step.event.clone()]].concat()
    }

    /// Adds that the counterexample is minimal: no other counterexample has a smaller natural
    /// number as its first integer. That is the induction that recursive functions need.
    fn assume_smaller(&mut self, candidate: &Candidate, question: &mut Question) {
        let script = &mut self.theory.script;
        let Some(number) = candidate.variables.iter().find(|variable| variable.ty == Ty::Int)
        else {
            return;
        };
        let least = script.variable("least", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&least.name));
        let holds = Term::forall(&candidate.variables, &is_smaller.implies(&candidate.before));
        question.facts.push(holds.with(from_ref(&least), from_ref(&number.name)));
    }

    /// The instances of a candidate in which parts of `values` replace the `chosen` variables; none
    /// if there would be too many instances.
    fn instances(
        &mut self,
        candidate: &Candidate,
        chosen: &[Variable],
        values: &[(Ty, Term)],
    ) -> Vec<Term> {
        let mut tuples = vec![Vec::new(); usize::from(!chosen.is_empty())];
        for variable in chosen {
            let found = values
                .iter()
                .flat_map(|(ty, whole)| parts(&mut self.theory.script, ty, whole, &variable.ty));
            let choices: Vec<Term> = found.map(|part| part.term).collect();
            if tuples.len() * choices.len() > INSTANCES_MAX {
                return Vec::new();
            }
            let longer = |tuple: &Vec<Term>| {
                choices.iter().map(|choice| [tuple, from_ref(choice)].concat()).collect::<Vec<_>>()
            };
            tuples = tuples.iter().flat_map(longer).collect();
        }
        let open = candidate.open(chosen);
        tuples.iter().map(|tuple| open.with(chosen, tuple)).collect()
    }
}
