//! The query for a verification condition: its goal, facts, premises and axioms.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_ir::Ty;

use super::{Condition, Induction};
use crate::attempts::{self, Attempt, Premises};
use crate::candidates::{Candidate, Origin};
use crate::claim::Section;
use crate::query::{GOAL, Query};
use crate::symbols::AxiomGroup;
use crate::term::{Term, Variable};
use crate::triggers::with_triggers;
use crate::value::parts;

/// The maximum number of instantiations of one premise for the constants of a query.
const INSTANTIATIONS_MAX: usize = 100;

impl Induction<'_, '_> {
    /// The query that asserts the goal of a condition with the value `truth`: false to prove the
    /// condition, and true to check for vacuity. The candidate's variables become Skolem constants.
    pub(crate) fn query(
        &mut self,
        candidate: usize,
        condition: Condition,
        alive: &BTreeSet<usize>,
        attempt: Attempt,
        truth: bool,
    ) -> Query {
        let subject = &self.candidates[candidate];
        let has_clauses = attempt.has_clauses();
        let equations = if has_clauses { AxiomGroup::Clauses } else { AxiomGroup::Equation };
        let mut facts =
            self.theory.context.symbols.optional_axioms_in(equations, [&subject.before]);
        if subject.is_rigid() || condition == Condition::Initiation {
            facts.extend(
                self.theory
                    .context
                    .symbols
                    .optional_axioms_in(AxiomGroup::Unfolding, [&subject.before]),
            );
        }
        let mut values = Vec::new();
        let goal = match condition {
            Condition::Initiation => {
                facts.push(self.assumptions.start.clone());
                &subject.start
            }
            Condition::Consequence => {
                let minimality = if facts.is_empty() { None } else { self.minimality(subject) };
                facts.extend(minimality.map(|fact| self.stated(fact, attempt)));
                facts.push(self.assumptions.before.clone());
                &subject.before
            }
            Condition::Consecution(index) => {
                let step = &self.transitions.steps[index];
                facts.extend(self.step(index));
                facts.extend((has_clauses || subject.needs_witness).then(|| step.values.clone()));
                // The induction hypothesis at the same Skolem constants is the premise that a step
                // needs most.
                facts.push(self.stated(subject.before.clone(), attempt));
                facts.push(subject.hints[index].clone());
                let ty = step.message.map(|id| self.theory.context.system[id].ty.clone());
                values.extend(ty.zip(step.body.clone()));
                values.push((Ty::Loc, step.loc.clone()));
                &subject.after[index]
            }
        };
        values.extend(subject.variables.iter().map(|it| (it.ty.clone(), it.name.clone())));

        let mut query = Query { constants: subject.variables.clone(), facts, ..Query::default() };
        let goal = self.stated(if truth { goal.clone() } else { goal.not() }, attempt);
        if has_clauses {
            query.premises.push((GOAL, goal));
            let context = &mut self.theory.context;
            for (ty, value) in &values {
                let numbers = parts(context, ty, value, &Ty::Int);
                query
                    .facts
                    .push(Term::all(numbers.iter().map(|it| context.trigger_term(&it.term))));
            }
        } else {
            query.facts.push(goal);
        }
        for number in self.premises(candidate, condition, alive, attempt) {
            let premise = match has_clauses {
                true => self.clauses(number, candidate, condition, attempt),
                false => self.selected(number, candidate, attempt, &values),
            };
            query.premises.push((number, premise));
        }
        // The views of a claim precede the claim, so they hold after the step whether or not the
        // claim does.
        if let (Condition::Consecution(index), Origin::Claim(claim)) = (condition, subject.origin) {
            for number in alive.range(..candidate) {
                let view = &self.candidates[*number];
                if view.origin == Origin::View(claim) && view.counted.is_some() {
                    query
                        .premises
                        .push((*number, Term::forall(&view.variables, &view.after[index])));
                }
            }
        }
        self.add_axioms(&mut query, subject, condition, attempt);
        query
    }

    /// The fact with explicit triggers if the attempt uses them, and otherwise unchanged.
    fn stated(&mut self, fact: Term, attempt: Attempt) -> Term {
        if attempt.has_clauses() { with_triggers(&mut self.theory.context, &fact) } else { fact }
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
        let expected = alive.range(..candidate).filter(|it| self.candidates[**it].is_required);
        let latest = expected.rev().nth(attempts::LATEST);
        let is_allowed = |number: &&usize| match condition {
            Condition::Initiation => false,
            Condition::Consequence => **number < candidate || self.invariants.contains(number),
            Condition::Consecution(_) => true,
        };
        let is_useful = |number: &&usize| {
            let other = &self.candidates[**number];
            let is_earlier = **number <= candidate || self.invariants.contains(number);
            let is_earlier_uncounted =
                is_earlier && (**number == candidate || other.counted.is_none());
            // Counted candidates hinder a query with explicit triggers, and lemmas with stable
            // predicates hinder one without.
            let is_foreign = match attempt.has_clauses() {
                true => other.counted.is_some() && **number != candidate,
                false => matches!(other.section, Section::Stable(_)),
            };
            // Guesses about access paths help only the claims of the specification, and slow down
            // the queries for lemmas.
            let distracts =
                matches!(other.origin, Origin::AccessPath(_)) && subject.section != Section::Claims;
            let is_hidden = subject
                .visibility
                .zip(other.visibility)
                .is_some_and(|(own, it)| !own.may_assume(it));
            match attempt.premises {
                _ if is_foreign || distracts || is_hidden => false,
                Premises::Own => false,
                Premises::Latest => {
                    is_earlier_uncounted && (!other.is_required || Some(*number) > latest)
                }
                Premises::Preceding => is_earlier_uncounted || is_earlier && Some(*number) > latest,
                Premises::EarlierUncounted => is_earlier_uncounted,
                Premises::Earlier => is_earlier,
                Premises::Uncounted | Premises::Ground => {
                    is_earlier_uncounted || other.counted.is_none()
                }
                Premises::Section => other.section <= subject.section,
                Premises::All | Premises::Clauses => true,
            }
        };
        alive.iter().filter(is_allowed).filter(is_useful).copied().collect()
    }

    /// The candidate `number` as a premise with explicit triggers. A lemma may also assume the
    /// earlier lemmas of its section in the post-state. A refinement may assume all of them there,
    /// because no candidate depends on it.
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
            Condition::Consecution(step)
                if is_wanted
                    && other.is_required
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

    /// The candidate `number` as a premise whose triggers the solver chooses. Some attempts add its
    /// instantiations for the parts of `values`.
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
            // The variables of a cardinality stay free: each further set would cause instantiations
            // with every other set.
            (
                Some(counted),
                Premises::Latest
                | Premises::EarlierUncounted
                | Premises::Uncounted
                | Premises::Ground,
            ) => {
                vec![other.open(counted)]
            }
            // No trigger of the query matches the arguments of a cardinality, so they are
            // instantiated here.
            (Some(counted), _) if number == candidate => vec![whole, other.open(counted)],
            (Some(_), _) => vec![whole],
        };
        if attempt.premises == Premises::Ground && other.counted.is_none() {
            premise.extend(self.instantiations(other, &other.variables, values));
        }
        if attempt.instantiates {
            // Locations are left to triggers: most of them are witnesses, not constants.
            let is_chosen =
                |variable: &&Variable| variable.ty != Ty::Loc && variable.ty.components().is_none();
            let variables = other.counted.as_ref().unwrap_or(&other.variables);
            let chosen: Vec<Variable> = variables.iter().filter(is_chosen).cloned().collect();
            premise.extend(self.instantiations(other, &chosen, values));
        }
        Term::all(premise)
    }

    /// Adds the optional axioms of an attempt, and the monotonicity of the stable predicates in the
    /// query.
    fn add_axioms(
        &self,
        query: &mut Query,
        subject: &Candidate,
        condition: Condition,
        attempt: Attempt,
    ) {
        let symbols = &self.theory.context.symbols;
        let kinds: &[AxiomGroup] = match attempt.premises {
            _ if attempt.compares_sizes => &[AxiomGroup::Membership, AxiomGroup::Comparison],
            Premises::Section | Premises::Clauses => match subject.section {
                Section::Claims => &[AxiomGroup::Induction, AxiomGroup::Membership],
                _ => &[AxiomGroup::Membership],
            },
            Premises::Preceding | Premises::Earlier | Premises::All => {
                &[AxiomGroup::Sizes, AxiomGroup::Subsets]
            }
            _ => &[AxiomGroup::Sizes],
        };
        // The definition of a predicate may use further predicates.
        let mut definitions = Vec::new();
        while !attempt.hides_definitions
            && let all = symbols
                .optional_axioms_in(AxiomGroup::PostDefinition, query.terms().chain(&definitions))
            && all.len() > definitions.len()
        {
            definitions = all;
        }
        query.facts.extend(definitions);
        for kind in kinds {
            query.facts.extend(symbols.optional_axioms_in(*kind, query.terms()));
        }
        if let Condition::Consecution(index) = condition
            && let Some(monotonicity) = self.monotonicity.get(&index)
        {
            let needed = symbols.needed_by(query.terms());
            let relevant = monotonicity.iter().filter(|(atom, _)| needed.has(atom));
            query.facts.extend(relevant.map(|(_, fact)| fact.clone()));
        }
    }

    /// The facts that hold of a step: the assumptions, its guard and its event.
    pub(crate) fn step(&self, index: usize) -> Vec<Term> {
        let step = &self.transitions.steps[index];
        let mut assumed =
            vec![self.assumptions.before.clone(), self.assumptions.after[index].clone()];
        assumed.dedup();
        [assumed, vec![step.guard.clone(), step.event.clone()]].concat()
    }

    /// The hypothesis of strong induction on the candidate's first integer: the candidate holds for
    /// all smaller natural numbers. Lemmas about recursive functions need it.
    fn minimality(&mut self, candidate: &Candidate) -> Option<Term> {
        let context = &mut self.theory.context;
        let number = candidate.variables.iter().find(|variable| variable.ty == Ty::Int)?;
        let least = context.variable("least", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&least.name));
        let holds = Term::forall(&candidate.variables, &is_smaller.implies(&candidate.before));
        Some(holds.with(from_ref(&least), from_ref(&number.name)))
    }

    /// The instantiations of a candidate in which parts of `values` replace the `chosen` variables;
    /// none if there would be too many.
    fn instantiations(
        &mut self,
        candidate: &Candidate,
        chosen: &[Variable],
        values: &[(Ty, Term)],
    ) -> Vec<Term> {
        let mut tuples = vec![Vec::new(); usize::from(!chosen.is_empty())];
        for variable in chosen {
            let found = values
                .iter()
                .flat_map(|(ty, whole)| parts(&mut self.theory.context, ty, whole, &variable.ty));
            let choices: Vec<Term> = found.map(|part| part.term).collect();
            if tuples.len() * choices.len() > INSTANTIATIONS_MAX {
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
