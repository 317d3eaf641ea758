//! Proof obligations, and the parts of their queries that are the same for each method.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_ir::Ty;

use crate::claim::Section;
use crate::invariants::candidates::{Candidate, Origin};
use crate::logic::context::Context;
use crate::logic::query::Query;
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::Term;
use crate::theory::state::Transitions;

/// A verification condition of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Condition {
    /// The earlier candidates imply the candidate, which then needs no other condition.
    Consequence,
    /// The candidate holds in the initial state.
    Initiation,
    /// The step with this index preserves the candidate.
    Consecution(usize),
}

/// The assumptions of all claims, as a term for each state.
pub(crate) struct Assumptions {
    pub(crate) start: Term,
    pub(crate) before: Term,
    /// The assumptions after each step.
    pub(crate) after: Vec<Term>,
}

impl Assumptions {
    /// Returns the facts that hold for the step with this `index`: the assumptions before and after
    /// it, its guard, and the facts about its event.
    pub(crate) fn facts_for_step(&self, transitions: &Transitions, index: usize) -> Vec<Term> {
        let step = &transitions.steps[index];
        let mut assumed = vec![self.before.clone(), self.after[index].clone()];
        assumed.dedup();
        [assumed, vec![step.guard.clone(), step.event.clone()]].concat()
    }
}

/// A proof obligation: one verification condition of one candidate, with everything that its query
/// may assume. Candidates are identified by their indices.
pub(crate) struct Obligation<'o, 'a> {
    pub(crate) context: &'o mut Context<'a>,
    pub(crate) transitions: &'o Transitions,
    pub(crate) assumptions: &'o Assumptions,
    pub(crate) candidates: &'o [Candidate],
    /// The candidates that hold in every run.
    pub(crate) invariants: &'o BTreeSet<usize>,
    /// The candidates that have not been dropped.
    pub(crate) alive: &'o BTreeSet<usize>,
    /// For each step, the proved facts that stable predicates stay true. Each fact is paired with
    /// the predicate's atom in the post-state.
    pub(crate) monotonicity: &'o BTreeMap<usize, Vec<(Term, Term)>>,
    pub(crate) candidate: usize,
    pub(crate) condition: Condition,
    /// The value with which the query asserts the goal: false to prove the condition, and true to
    /// check for vacuity.
    pub(crate) truth: bool,
}

impl<'o> Obligation<'o, '_> {
    /// Returns the candidate that this obligation is about.
    pub(crate) fn subject(&self) -> &'o Candidate {
        &self.candidates[self.candidate]
    }

    /// Returns the goal as the query asserts it, which is negated unless `truth` is set. Its free
    /// variables are those of the candidate, and become Skolem constants.
    pub(crate) fn asserted_goal(&self) -> Term {
        let subject = self.subject();
        let goal = match self.condition {
            Condition::Initiation => &subject.start,
            Condition::Consequence => &subject.before,
            Condition::Consecution(index) => &subject.after[index],
        };
        if self.truth { goal.clone() } else { goal.not() }
    }

    /// Returns the equations, from the axiom group `group`, of the recursive functions that the
    /// candidate calls.
    pub(crate) fn recursion_equations(&self, group: AxiomGroup) -> Vec<Term> {
        let subject = self.subject();
        let axioms = |group| self.context.symbols.optional_axioms_in(group, [&subject.before]);
        let mut equations = axioms(group);
        if subject.is_rigid() || self.condition == Condition::Initiation {
            equations.extend(axioms(AxiomGroup::Unfolding));
        }
        equations
    }

    /// Returns the hypothesis for strong induction on the candidate's first integer variable: the
    /// candidate holds for all smaller natural numbers. Lemmas about recursive functions need it.
    pub(crate) fn strong_induction_hypothesis(&mut self) -> Option<Term> {
        let Candidate { variables, before, .. } = self.subject();
        let number = variables.iter().find(|variable| variable.ty == Ty::Int)?;
        let least = self.context.fresh_variable("least", &Ty::Int);
        let is_smaller = Term::int(0).at_most(&number.name).and(&number.name.less(&least.name));
        let holds = Term::forall(variables, &is_smaller.implies(before));
        Some(holds.with_values(from_ref(&least), from_ref(&number.name)))
    }

    /// Returns the constants of the query with their types: the message and the location of a step,
    /// and the Skolem constants.
    pub(crate) fn typed_constants(&self) -> Vec<(Ty, Term)> {
        let mut constants = Vec::new();
        if let Condition::Consecution(index) = self.condition {
            let step = &self.transitions.steps[index];
            let ty = step.message.map(|id| self.context.system[id].ty.clone());
            constants.extend(ty.zip(step.body.clone()));
            constants.push((Ty::Loc, step.loc.clone()));
        }
        constants
            .extend(self.subject().variables.iter().map(|it| (it.ty.clone(), it.name.clone())));
        constants
    }

    /// Returns the indices of the candidates from which a method may choose its premises.
    pub(crate) fn available_premises(&self) -> Vec<usize> {
        let subject = self.subject();
        let is_available = |number: &usize| {
            let other = &self.candidates[*number];
            let is_sound = match self.condition {
                Condition::Initiation => false,
                Condition::Consequence => {
                    *number < self.candidate || self.invariants.contains(number)
                }
                Condition::Consecution(_) => true,
            };
            // Guesses about access paths help only the claims of the specification, and slow down
            // the queries for lemmas.
            let distracts =
                matches!(other.origin, Origin::AccessPath(_)) && subject.section != Section::Claims;
            let is_hidden = subject
                .visibility
                .zip(other.visibility)
                .is_some_and(|(own, it)| !own.may_assume(it));
            is_sound && !distracts && !is_hidden
        };
        self.alive.iter().copied().filter(is_available).collect()
    }

    /// Adds to `query`, as premises in the post-state, those views of the claim that contain a
    /// cardinality. The views precede the claim, so they hold after the step whether or not the
    /// claim does.
    pub(crate) fn add_view_premises(&self, query: &mut Query) {
        let Condition::Consecution(index) = self.condition else { return };
        let Origin::Claim(claim) = self.subject().origin else { return };
        for number in self.alive.range(..self.candidate) {
            let view = &self.candidates[*number];
            if view.origin == Origin::View(claim) && view.counted.is_some() {
                query.premises.push((*number, Term::forall(&view.variables, &view.after[index])));
            }
        }
    }

    /// Adds to `query` the post-state definitions of the stable predicates that it uses.
    pub(crate) fn add_post_state_definitions(&self, query: &mut Query) {
        let symbols = &self.context.symbols;
        // The definition of a predicate may use further predicates.
        let mut definitions = Vec::new();
        while let all = symbols
            .optional_axioms_in(AxiomGroup::PostDefinition, query.terms().chain(&definitions))
            && all.len() > definitions.len()
        {
            definitions = all;
        }
        query.facts.extend(definitions);
    }

    /// Adds to `query` the optional axioms in `groups`, and the facts that its stable predicates
    /// stay true.
    pub(crate) fn add_axioms(&self, query: &mut Query, groups: &[AxiomGroup]) {
        let symbols = &self.context.symbols;
        for group in groups {
            query.facts.extend(symbols.optional_axioms_in(*group, query.terms()));
        }
        if let Condition::Consecution(index) = self.condition
            && let Some(monotonicity) = self.monotonicity.get(&index)
        {
            let needed = symbols.symbols_needed_by(query.terms());
            let relevant = monotonicity.iter().filter(|(atom, _)| needed.contains_symbol_of(atom));
            query.facts.extend(relevant.map(|(_, fact)| fact.clone()));
        }
    }
}
