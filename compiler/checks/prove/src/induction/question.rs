//! The question for a condition of a candidate: its facts, its premises and its axioms.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_ir::Ty;

use super::{Condition, Induction};
use crate::attempts::{self, Attempt, Premises};
use crate::candidates::{Candidate, Origin};
use crate::claim::Section;
use crate::dialogue::{GOAL, Question};
use crate::symbols::Costly;
use crate::term::{Term, Variable};
use crate::triggers::with_triggers;
use crate::value::parts;

/// The maximum number of instances of one premise for the constants of a question.
const INSTANCES_MAX: usize = 100;

impl Induction<'_, '_> {
    /// The question whether the goal of a condition can have a truth value.
    pub(crate) fn question(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempt: Attempt,
        truth: bool,
    ) -> Question {
        let subject = &self.candidates[candidate];
        let has_clauses = attempt.has_clauses();
        let equations = if has_clauses { Costly::Clauses } else { Costly::Equation };
        let mut facts = self.theory.script.symbols.costly_in(equations, [&subject.before]);
        if subject.is_timeless() || condition == Condition::Start {
            facts
                .extend(self.theory.script.symbols.costly_in(Costly::Unfolding, [&subject.before]));
        }
        let mut values = Vec::new();
        let goal = match condition {
            Condition::Start => {
                facts.push(self.assumptions.start.clone());
                &subject.start
            }
            Condition::Consequence => {
                let minimality = if facts.is_empty() { None } else { self.minimality(subject) };
                facts.extend(minimality.map(|fact| self.stated(fact, attempt)));
                facts.push(self.assumptions.before.clone());
                &subject.before
            }
            Condition::Step(index) => {
                let step = &self.runs.steps[index];
                facts.extend(self.step(index));
                facts.extend((has_clauses || subject.needs_witness).then(|| step.values.clone()));
                // The instance for the same values is the premise that a step needs most.
                facts.push(self.stated(subject.before.clone(), attempt));
                facts.push(subject.hints[index].clone());
                let ty = step.message.map(|id| self.theory.script.system[id].ty.clone());
                values.extend(ty.zip(step.body.clone()));
                values.push((Ty::Loc, step.loc.clone()));
                &subject.after[index]
            }
        };
        values.extend(subject.variables.iter().map(|it| (it.ty.clone(), it.name.clone())));

        let mut question =
            Question { constants: subject.variables.clone(), facts, ..Question::default() };
        let goal = self.stated(if truth { goal.clone() } else { goal.not() }, attempt);
        if has_clauses {
            question.premises.push((GOAL, goal));
            let script = &mut self.theory.script;
            for (ty, value) in &values {
                let numbers = parts(script, ty, value, &Ty::Int);
                question.facts.push(Term::all(numbers.iter().map(|it| script.offered(&it.term))));
            }
        } else {
            question.facts.push(goal);
        }
        for number in self.premises(candidate, condition, alive, attempt) {
            let premise = match has_clauses {
                true => self.clauses(number, candidate, condition, attempt),
                false => self.selected(number, candidate, attempt, &values),
            };
            question.premises.push((number, premise));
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
        self.add_axioms(&mut question, subject, condition, attempt);
        question
    }

    /// A fact in the form that an attempt needs.
    fn stated(&mut self, fact: Term, attempt: Attempt) -> Term {
        if attempt.has_clauses() { with_triggers(&mut self.theory.script, &fact) } else { fact }
    }

    /// The candidates that an attempt assumes.
    fn premises(
        &self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempt: Attempt,
    ) -> Vec<usize> {
        let subject = &self.candidates[candidate];
        let expected = alive.range(..candidate).filter(|it| self.candidates[**it].is_expected);
        let latest = expected.rev().nth(attempts::LATEST);
        let is_allowed = |number: &&usize| match condition {
            Condition::Start => false,
            Condition::Consequence => **number < candidate || self.invariants.contains(number),
            Condition::Step(_) => true,
        };
        let is_useful = |number: &&usize| {
            let other = &self.candidates[**number];
            let is_earlier = **number <= candidate || self.invariants.contains(number);
            let is_near = is_earlier && (**number == candidate || other.counted.is_none());
            // The two methods do not suit each other's lemmas.
            let is_foreign = match attempt.has_clauses() {
                true => other.counted.is_some() && **number != candidate,
                false => matches!(other.section, Section::Stable(_)),
            };
            // The places of a conclusion serve its claim, and only distract from a lemma.
            let distracts =
                matches!(other.origin, Origin::Place(_)) && subject.section != Section::Claims;
            let is_hidden = subject.home.zip(other.home).is_some_and(|(own, it)| !own.sees(it));
            match attempt.premises {
                _ if is_foreign || distracts || is_hidden => false,
                Premises::Own => false,
                Premises::Latest => is_near && (!other.is_expected || Some(*number) > latest),
                Premises::Preceding => is_near || is_earlier && Some(*number) > latest,
                Premises::Near => is_near,
                Premises::Earlier => is_earlier,
                Premises::Simple | Premises::Ground => is_near || other.counted.is_none(),
                Premises::Section => other.section <= subject.section,
                Premises::All | Premises::Clauses => true,
            }
        };
        alive.iter().filter(is_allowed).filter(is_useful).copied().collect()
    }

    /// The candidate with a number as a premise with triggers by rule. A lemma may also rest on
    /// the earlier lemmas of its section after its step. Nothing rests on a refinement, so that may
    /// rest on all.
    fn clauses(
        &mut self,
        number: usize,
        candidate: usize,
        condition: Condition,
        attempt: Attempt,
    ) -> Term {
        let [subject, other] = [candidate, number].map(|it| &self.candidates[it]);
        let is_earlier = number < candidate
            && matches!(subject.section, Section::Stable(_))
            && other.section == subject.section;
        let is_wanted =
            attempt.premises == Premises::Clauses && (is_earlier || subject.is_about_steps());
        match condition {
            Condition::Step(step)
                if is_wanted
                    && other.is_expected
                    && !other.is_about_steps()
                    && other.after[step] != other.before =>
            {
                other
                    .clauses
                    .and(&self.stated(Term::forall(&other.variables, &other.after[step]), attempt))
            }
            _ => other.clauses.clone(),
        }
    }

    /// The candidate with a number as a premise whose triggers the solver chooses. Its instances
    /// are for parts of some values.
    fn selected(
        &mut self,
        number: usize,
        candidate: usize,
        attempt: Attempt,
        values: &[(Ty, Term)],
    ) -> Term {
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
            premise.extend(self.instances(other, &other.variables, values));
        }
        if attempt.has_instances {
            // Triggers find the locations, most of which are witnesses, not constants.
            let is_chosen =
                |variable: &&Variable| variable.ty != Ty::Loc && variable.ty.components().is_none();
            let variables = other.counted.as_ref().unwrap_or(&other.variables);
            let chosen: Vec<Variable> = variables.iter().filter(is_chosen).cloned().collect();
            premise.extend(self.instances(other, &chosen, values));
        }
        Term::all(premise)
    }

    /// Adds the costly axioms of an attempt, and that the stable predicates of a question stay
    /// true.
    fn add_axioms(
        &self,
        question: &mut Question,
        subject: &Candidate,
        condition: Condition,
        attempt: Attempt,
    ) {
        let symbols = &self.theory.script.symbols;
        let kinds: &[Costly] = match attempt.premises {
            _ if attempt.compares => &[Costly::Parts, Costly::Comparison],
            Premises::Section | Premises::Clauses => match subject.section {
                Section::Claims => &[Costly::Induction, Costly::Parts],
                _ => &[Costly::Parts],
            },
            Premises::Preceding | Premises::Earlier | Premises::All => {
                &[Costly::Sizes, Costly::Subsets]
            }
            _ => &[Costly::Sizes],
        };
        // The meaning of a predicate may use further ones.
        let mut meanings = Vec::new();
        while !attempt.is_lazy
            && let all = symbols.costly_in(Costly::Change, question.terms().chain(&meanings))
            && all.len() > meanings.len()
        {
            meanings = all;
        }
        question.facts.extend(meanings);
        for kind in kinds {
            question.facts.extend(symbols.costly_in(*kind, question.terms()));
        }
        if let Condition::Step(index) = condition
            && let Some(growth) = self.growth.get(&index)
        {
            let needed = symbols.needed_by(question.terms());
            let relevant = growth.iter().filter(|(atom, _)| needed.has(atom));
            question.facts.extend(relevant.map(|(_, fact)| fact.clone()));
        }
    }

    /// The facts of a step.
    pub(crate) fn step(&self, index: usize) -> Vec<Term> {
        let step = &self.runs.steps[index];
        let mut assumed =
            vec![self.assumptions.before.clone(), self.assumptions.after[index].clone()];
        assumed.dedup();
        [assumed, vec![step.guard.clone(), step.event.clone()]].concat()
    }

    /// The fact that the counterexample is minimal: no other counterexample has a smaller natural
    /// number as its first integer. That is the induction that recursive functions need.
    fn minimality(&mut self, candidate: &Candidate) -> Option<Term> {
        let script = &mut self.theory.script;
        let number = candidate.variables.iter().find(|variable| variable.ty == Ty::Int)?;
        let least = script.variable("least", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&least.name));
        let holds = Term::forall(&candidate.variables, &is_smaller.implies(&candidate.before));
        Some(holds.with(from_ref(&least), from_ref(&number.name)))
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
