//! The methods with explicit triggers.
//!
//! Each formula of a query is rewritten into clauses with triggers, so the solver's instantiations
//! are predictable, and a few attempts suffice. The goal is a premise: the unsat core then shows
//! whether the proof has needed it.

use evc_ir::Ty;

use super::{Attempt, Attempts, Method};
use crate::claim::Section;
use crate::obligation::{Condition, Obligation};
use crate::query::{Effort, GOAL, Query};
use crate::symbols::AxiomGroup;
use crate::term::Term;
use crate::triggers::with_triggers;
use crate::value::parts;

const GUESS: Attempts = &[&plain(Premises::All, Effort::RELEVANCY_QUICK)];

/// Attempts with a very low work limit. It suffices for most steps, given the right premises.
const SHORT_ATTEMPTS: Attempts = &[
    &lazy(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain(Premises::All, Effort::RELEVANCY_SHORT),
];

/// The method for lemmas with stable predicates: E-matching on explicit triggers first, and
/// model-based quantifier instantiation last.
pub(crate) const TRIGGERS: Method = Method {
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[&plain(Premises::All, Effort::RELEVANCY_SHORT)],
    second_consequence: &[&plain(Premises::All, Effort::RELEVANCY_QUICK)],
    long_step: &[
        &plain(Premises::Section, Effort::RELEVANCY_QUICK),
        &lazy(Premises::Section, Effort::RELEVANCY_QUICK),
        &plain(Premises::All, Effort::RELEVANCY_QUICK),
        &plain(Premises::Section, Effort::RELEVANCY_LONG),
        &plain(Premises::All, Effort::MBQI),
    ],
    last_resort: &[
        &plain(Premises::All, Effort::RELEVANCY_LONG),
        &plain(Premises::All, Effort::MBQI),
    ],
    after_failure: Some(&AFTER_FAILURE),
};

/// The short form of [`TRIGGERS`], used once a lemma has failed. Most of the others then fail too,
/// and the user needs only the first failure.
const AFTER_FAILURE: Method = Method {
    second_consequence: &[],
    long_step: &[&plain(Premises::Section, Effort::RELEVANCY_QUICK)],
    last_resort: &[],
    after_failure: None,
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[&plain(Premises::All, Effort::RELEVANCY_SHORT)],
};

/// The form of [`TRIGGERS`] for a refinement, which compares the cardinalities of two
/// specifications.
pub(crate) const COMPARISON: Method = Method {
    step: &[
        &plain(Premises::Section, Effort::RELEVANCY_SHORT),
        &comparing(Premises::Section, Effort::RELEVANCY_SHORT),
    ],
    second_consequence: &[
        &plain(Premises::All, Effort::RELEVANCY_QUICK),
        &comparing(Premises::All, Effort::RELEVANCY_QUICK),
    ],
    long_step: &[
        &plain(Premises::Section, Effort::RELEVANCY_QUICK),
        &comparing(Premises::Section, Effort::RELEVANCY_QUICK),
        &plain(Premises::All, Effort::RELEVANCY_QUICK),
        &comparing(Premises::Section, Effort::RELEVANCY_DEEP),
        &comparing(Premises::All, Effort::RELEVANCY_DEEP),
        &plain(Premises::All, Effort::MBQI),
    ],
    last_resort: &[&comparing(Premises::All, Effort::RELEVANCY_DEEP)],
    ..TRIGGERS
};

/// The attempts to prove that a predicate is stable. Each has the predicate's definition.
pub(crate) const STABILITY: Attempts = &[
    &plain(Premises::Section, Effort::RELEVANCY_SHORT),
    &plain(Premises::All, Effort::RELEVANCY_SHORT),
    &plain(Premises::Section, Effort::RELEVANCY_QUICK),
    &plain(Premises::All, Effort::RELEVANCY_QUICK),
    &plain(Premises::Section, Effort::RELEVANCY_LONG),
    &plain(Premises::All, Effort::MBQI),
];

/// A quick attempt with the premises up to the end of the candidate's section. It also produces the
/// counterexamples for a proof with stable predicates.
pub(crate) const SECTION: &dyn Attempt = &plain(Premises::Section, Effort::RELEVANCY_QUICK);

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
    /// All candidates, some of them also in the post-state.
    All,
}

/// The optional axioms of a query.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Axioms {
    /// The members of lists, and the definitions of stable predicates in the post-state. A claim of
    /// the specification also gets the induction principles of folds.
    Plain,
    /// The axioms of `Plain` without the definitions. The solver then knows only that the
    /// predicates stay true.
    Lazy,
    /// The axioms of `Plain`, with the comparison of the sizes of two subsets instead of the
    /// induction principles.
    Comparing,
}

const fn plain(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Plain, effort }
}

const fn lazy(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Lazy, effort }
}

const fn comparing(premises: Premises, effort: Effort) -> Clauses {
    Clauses { premises, axioms: Axioms::Comparing, effort }
}

impl Attempt for Clauses {
    fn query(&self, obligation: &mut Obligation<'_, '_>) -> Query {
        let subject = obligation.subject();
        let facts = facts(obligation);
        let mut query = Query { constants: subject.variables.clone(), facts, ..Query::default() };
        let goal = obligation.goal();
        query.premises.push((GOAL, with_triggers(obligation.context, &goal)));
        for (ty, constant) in obligation.constants() {
            let context = &mut *obligation.context;
            let numbers = parts(context, &ty, &constant, &Ty::Int);
            query.facts.push(Term::all(numbers.iter().map(|it| context.trigger_term(&it.term))));
        }
        for number in obligation.available() {
            if self.assumes(obligation, number) {
                query.premises.push((number, self.premise(obligation, number)));
            }
        }
        obligation.add_views(&mut query);
        if self.axioms != Axioms::Lazy {
            obligation.add_definitions(&mut query);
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
    /// Whether the candidate `number` is a premise.
    fn assumes(&self, obligation: &Obligation<'_, '_>, number: usize) -> bool {
        let other = &obligation.candidates[number];
        // Candidates with a cardinality hinder a query with explicit triggers.
        let hinders = other.counted.is_some() && number != obligation.candidate;
        !hinders
            && (self.premises == Premises::All || other.section <= obligation.subject().section)
    }

    /// The candidate `number` as a premise. A lemma may also assume the earlier lemmas of its
    /// section in the post-state. A refinement may assume all of them there, because no candidate
    /// depends on it.
    fn premise(&self, obligation: &mut Obligation<'_, '_>, number: usize) -> Term {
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

/// The facts about the state or the step of a condition.
fn facts(obligation: &mut Obligation<'_, '_>) -> Vec<Term> {
    let Obligation { assumptions, transitions, .. } = *obligation;
    let subject = obligation.subject();
    let mut facts = obligation.equations(AxiomGroup::Clauses);
    match obligation.condition {
        Condition::Initiation => facts.push(assumptions.start.clone()),
        Condition::Consequence => {
            if !facts.is_empty()
                && let Some(minimality) = obligation.minimality()
            {
                facts.push(with_triggers(obligation.context, &minimality));
            }
            facts.push(assumptions.before.clone());
        }
        Condition::Consecution(index) => {
            facts.extend(assumptions.with_step(transitions, index));
            facts.push(transitions.steps[index].values.clone());
            // The induction hypothesis at the same Skolem constants is the premise that a step
            // needs most.
            facts.push(with_triggers(obligation.context, &subject.before));
            facts.push(subject.hints[index].clone());
        }
    }
    facts
}
