//! The methods with explicit triggers.
//!
//! Each formula of a query is rewritten into clauses with triggers, so the solver's instantiations
//! are predictable, and a few attempts suffice. The goal is a premise: the unsat core then shows
//! whether the proof has needed it.

use evc_ir::Ty;

use super::{Attempt, Attempts, Method};
use crate::claim::Section;
use crate::induction::obligation::{Condition, Obligation};
use crate::logic::query::{Effort, GOAL, Query};
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::Term;
use crate::logic::triggers::with_triggers;
use crate::logic::value::parts_of_type;

const GUESS: Attempts = &[&plain_attempt(Premises::All, Effort::RELEVANCY_QUICK)];

/// Attempts with a very low work limit. It suffices for most steps, given the right premises.
const SHORT_ATTEMPTS: Attempts = &[
    &lazy_attempt(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain_attempt(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain_attempt(Premises::All, Effort::RELEVANCY_SHORT),
];

/// The method for lemmas with stable predicates: E-matching on explicit triggers first, and
/// model-based quantifier instantiation last.
pub(crate) const TRIGGERS: Method = Method {
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[&plain_attempt(Premises::All, Effort::RELEVANCY_SHORT)],
    second_consequence: &[&plain_attempt(Premises::All, Effort::RELEVANCY_QUICK)],
    long_step: &[
        &plain_attempt(Premises::Section, Effort::RELEVANCY_QUICK),
        &lazy_attempt(Premises::Section, Effort::RELEVANCY_QUICK),
        &plain_attempt(Premises::All, Effort::RELEVANCY_QUICK),
        &plain_attempt(Premises::Section, Effort::RELEVANCY_LONG),
        &plain_attempt(Premises::All, Effort::MBQI),
    ],
    last_resort: &[
        &plain_attempt(Premises::All, Effort::RELEVANCY_LONG),
        &plain_attempt(Premises::All, Effort::MBQI),
    ],
    after_failure: Some(&AFTER_FAILURE),
};

/// The short form of [`TRIGGERS`], used once a lemma has failed. Most of the others then fail too,
/// and the user needs only the first failure.
const AFTER_FAILURE: Method = Method {
    second_consequence: &[],
    long_step: &[&plain_attempt(Premises::Section, Effort::RELEVANCY_QUICK)],
    last_resort: &[],
    after_failure: None,
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[&plain_attempt(Premises::All, Effort::RELEVANCY_SHORT)],
};

/// The form of [`TRIGGERS`] for a refinement, which compares the cardinalities of two
/// specifications.
pub(crate) const COMPARISON: Method = Method {
    step: &[
        &plain_attempt(Premises::Section, Effort::RELEVANCY_SHORT),
        &comparing_attempt(Premises::Section, Effort::RELEVANCY_SHORT),
    ],
    second_consequence: &[
        &plain_attempt(Premises::All, Effort::RELEVANCY_QUICK),
        &comparing_attempt(Premises::All, Effort::RELEVANCY_QUICK),
    ],
    long_step: &[
        &plain_attempt(Premises::Section, Effort::RELEVANCY_QUICK),
        &comparing_attempt(Premises::Section, Effort::RELEVANCY_QUICK),
        &plain_attempt(Premises::All, Effort::RELEVANCY_QUICK),
        &comparing_attempt(Premises::Section, Effort::RELEVANCY_DEEP),
        &comparing_attempt(Premises::All, Effort::RELEVANCY_DEEP),
        &plain_attempt(Premises::All, Effort::MBQI),
    ],
    last_resort: &[&comparing_attempt(Premises::All, Effort::RELEVANCY_DEEP)],
    ..TRIGGERS
};

/// The attempts to prove that a predicate is stable. Each of them includes the predicate's
/// definition.
pub(crate) const STABILITY: Attempts = &[
    &plain_attempt(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain_attempt(Premises::All, Effort::RELEVANCY_SHORT),
    &plain_attempt(Premises::Section, Effort::RELEVANCY_QUICK),
    &plain_attempt(Premises::All, Effort::RELEVANCY_QUICK),
    &plain_attempt(Premises::Section, Effort::RELEVANCY_LONG),
    &plain_attempt(Premises::All, Effort::MBQI),
];

/// A quick attempt with the premises up to the end of the candidate's section. It also produces the
/// counterexamples for a proof with stable predicates.
pub(crate) const SECTION: &dyn Attempt = &plain_attempt(Premises::Section, Effort::RELEVANCY_QUICK);

/// An attempt whose premises are clauses with explicit triggers.
struct Clauses {
    premises: Premises,
    axioms: Axioms,
    effort: Effort,
}

/// The candidates that a query assumes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Premises {
    /// The candidates up to the end of the candidate's section.
    Section,
    /// All candidates. Some of them are also assumed in the post-state.
    All,
}

/// The optional axioms of a query.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Axioms {
    /// The axioms about list membership, and the definitions of stable predicates in the
    /// post-state. A claim of the specification also gets the induction principles of folds.
    Plain,
    /// The axioms of `Plain` without the definitions. The solver can then use only the fact that
    /// the predicates stay true.
    Lazy,
    /// The axioms of `Plain`, with the comparison of the sizes of two subsets instead of the
    /// induction principles.
    Comparing,
}

const fn plain_attempt(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Plain, effort }
}

const fn lazy_attempt(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Lazy, effort }
}

const fn comparing_attempt(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Comparing, effort }
}

impl Attempt for Clauses {
    fn query(&self, obligation: &mut Obligation<'_, '_>) -> Query {
        let subject = obligation.subject();
        let facts = background_facts(obligation);
        let mut query = Query { constants: subject.variables.clone(), facts, ..Query::default() };
        let goal = obligation.asserted_goal();
        query.premises.push((GOAL, with_triggers(obligation.context, &goal)));
        for (ty, constant) in obligation.typed_constants() {
            let context = &mut *obligation.context;
            let numbers = parts_of_type(context, &ty, &constant, &Ty::Int);
            query.facts.push(Term::all(numbers.iter().map(|it| context.trigger_term(&it.term))));
        }
        for number in obligation.available_premises() {
            if self.assumes_candidate(obligation, number) {
                query.premises.push((number, self.premise_formula(obligation, number)));
            }
        }
        obligation.add_view_premises(&mut query);
        if self.axioms != Axioms::Lazy {
            obligation.add_post_state_definitions(&mut query);
        }
        let groups: &[AxiomGroup] = match (self.axioms, subject.section) {
            (Axioms::Comparing, _) => &[AxiomGroup::Membership, AxiomGroup::Comparison],
            (_, Section::Claims) => &[AxiomGroup::Induction, AxiomGroup::Membership],
            _ => &[AxiomGroup::Membership],
        };
        obligation.add_axioms(&mut query, groups);
        query
    }

    fn effort(&self) -> Effort {
        self.effort
    }

    fn has_all_premises(&self) -> bool {
        self.premises == Premises::All
    }
}

impl Clauses {
    /// Returns whether this attempt assumes the candidate `number` for `obligation`.
    fn assumes_candidate(&self, obligation: &Obligation<'_, '_>, number: usize) -> bool {
        let other = &obligation.candidates[number];
        // Candidates with a cardinality hinder a query with explicit triggers.
        let hinders = other.counted.is_some() && number != obligation.candidate;
        !hinders
            && (self.premises == Premises::All || other.section <= obligation.subject().section)
    }

    /// Returns the formula with which the candidate `number` is assumed. A lemma may also assume
    /// the earlier lemmas of its section in the post-state. A refinement may assume all lemmas in
    /// the post-state, because no candidate depends on the refinement.
    fn premise_formula(&self, obligation: &mut Obligation<'_, '_>, number: usize) -> Term {
        let subject = obligation.subject();
        let other = &obligation.candidates[number];
        let is_earlier = number < obligation.candidate
            && matches!(subject.section, Section::Stable(_))
            && other.section == subject.section;
        if let Condition::Consecution(step) = obligation.condition
            && self.premises == Premises::All
            && (is_earlier || subject.is_about_steps())
            && other.is_required
            && !other.is_about_steps()
            && other.after[step] != other.before
        {
            let after = Term::forall(&other.variables, &other.after[step]);
            return other.clauses.and(&with_triggers(obligation.context, &after));
        }
        other.clauses.clone()
    }
}

/// Returns the facts that the query asserts about the state or the step of `obligation`.
fn background_facts(obligation: &mut Obligation<'_, '_>) -> Vec<Term> {
    let Obligation { assumptions, transitions, .. } = *obligation;
    let subject = obligation.subject();
    let mut facts = obligation.recursion_equations(AxiomGroup::Clauses);
    match obligation.condition {
        Condition::Initiation => facts.push(assumptions.start.clone()),
        Condition::Consequence => {
            if !facts.is_empty()
                && let Some(minimality) = obligation.strong_induction_hypothesis()
            {
                facts.push(with_triggers(obligation.context, &minimality));
            }
            facts.push(assumptions.before.clone());
        }
        Condition::Consecution(index) => {
            facts.extend(assumptions.facts_for_step(transitions, index));
            facts.push(transitions.steps[index].values.clone());
            // The induction hypothesis at the same Skolem constants is the premise that a step
            // needs most.
            facts.push(with_triggers(obligation.context, &subject.before));
            facts.push(subject.hints[index].clone());
        }
    }
    facts
}
