//! The proof method that tries different selections of premises. Released proof files rely on it.
//!
//! The solver chooses the triggers, and no single query discharges all conditions. So the method
//! tries many selections of premises, and instantiates some of them itself. A candidate is
//! *counted* if it contains a cardinality term.

use std::slice::from_ref;

use evc_ir::Ty;

use super::{Attempt, Method, triggers};
use crate::claim::Section;
use crate::induction::obligation::{Condition, Obligation};
use crate::invariants::candidates::{Candidate, Origin};
use crate::logic::context::Context;
use crate::logic::query::{Effort, Query};
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::{Term, Variable};
use crate::logic::value::parts_of_type;

/// The number of required candidates in [`Premises::Latest`], besides the candidate itself.
const LATEST: usize = 3;

/// The maximum number of instantiations of one premise for the constants of a query.
const INSTANTIATIONS_MAX: usize = 100;

/// The method for lemmas that count comprehensions and have no stable predicates.
pub(crate) const SELECTION: Method = Method {
    guess: &[&plain_attempt(Premises::Uncounted, Effort::QUICK)],
    view: &[],
    step: &[
        &plain_attempt(Premises::Own, Effort::QUICK),
        &plain_attempt(Premises::EarlierUncounted, Effort::QUICK),
        &plain_attempt(Premises::Earlier, Effort::QUICK),
        &plain_attempt(Premises::Uncounted, Effort::QUICK),
        &instantiated_attempt(Premises::EarlierUncounted, Effort::QUICK),
        &ground_attempt(Premises::Uncounted, Effort::QUICK),
        triggers::SECTION,
    ],
    consequence: &[
        &plain_attempt(Premises::Earlier, Effort::QUICK),
        &instantiated_attempt(Premises::Preceding, Effort::QUICK),
    ],
    second_consequence: &[&instantiated_attempt(Premises::Preceding, Effort::MEDIUM)],
    long_step: &[
        &plain_attempt(Premises::EarlierUncounted, Effort::MBQI),
        &plain_attempt(Premises::Latest, Effort::LONG),
        &plain_attempt(Premises::Earlier, Effort::LONG),
        &plain_attempt(Premises::All, Effort::MBQI),
        &instantiated_attempt(Premises::All, Effort::LONG),
    ],
    last_resort: &[
        &instantiated_attempt(Premises::Preceding, Effort::LONG),
        &plain_attempt(Premises::Earlier, Effort::MBQI),
    ],
    after_failure: None,
};

/// The method for link guesses. Assuming all links at once would exhaust the work limit of a quick
/// query.
pub(crate) const LINKS: Method =
    Method { guess: &[&plain_attempt(Premises::Linked, Effort::QUICK)], ..SELECTION };

/// The attempt that produces counterexamples: its models come closest to satisfying all premises.
pub(crate) const MODEL: &dyn Attempt = &instantiated_attempt(Premises::All, Effort::QUICK);

/// An attempt with a selection of premises, whose triggers the solver chooses.
struct Selection {
    premises: Premises,
    instantiation: Instantiation,
    effort: Effort,
}

/// The candidates that a query assumes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Premises {
    /// No premises. A step assumes only the candidate itself, at the Skolem constants of the goal.
    Own,
    /// Only the link that the candidate's `Origin::Link` names, if any.
    Linked,
    /// The premises of `EarlierUncounted` that are guesses, or that come directly before the
    /// candidate.
    Latest,
    /// The premises of `Earlier` that contain no cardinality, and the candidate itself.
    EarlierUncounted,
    /// All candidates that contain no cardinality, and the candidate itself.
    Uncounted,
    /// The premises of `EarlierUncounted`, and the candidates with a cardinality that come directly
    /// before the candidate.
    Preceding,
    /// The invariants, and the candidates up to this one in the order of the proof file.
    Earlier,
    All,
}

impl Premises {
    /// Returns whether this selection may include candidates with a cardinality, other than the
    /// candidate itself.
    fn may_include_counted(self) -> bool {
        matches!(self, Self::Preceding | Self::Earlier | Self::All)
    }
}

/// The variables of a premise that the prover itself instantiates with the constants of the query.
#[derive(Clone, Copy)]
enum Instantiation {
    None,
    /// The variables that are neither tuples nor locations. In a premise with cardinalities, only
    /// the variables of those cardinalities are used. Locations are left to triggers, because most
    /// of them are witnesses rather than constants.
    Partial,
    /// All variables of a premise without a cardinality. Triggers miss some ground instantiations:
    /// for example, if a step only compares a set with the empty set, the set's key occurs in no
    /// term.
    Ground,
}

const fn plain_attempt(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::None, effort }
}

const fn instantiated_attempt(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::Partial, effort }
}

const fn ground_attempt(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::Ground, effort }
}

impl Attempt for Selection {
    fn query(&self, obligation: &mut Obligation<'_, '_>) -> Query {
        let constants = obligation.subject().variables.clone();
        let mut query =
            Query { constants, facts: background_facts(obligation), ..Query::default() };
        query.facts.push(obligation.asserted_goal());
        let values = obligation.typed_constants();
        for number in self.selected_premises(obligation) {
            query.premises.push((number, self.premise_formula(obligation, number, &values)));
        }
        obligation.add_view_premises(&mut query);
        obligation.add_post_state_definitions(&mut query);
        let groups: &[AxiomGroup] = if self.premises.may_include_counted() {
            &[AxiomGroup::Sizes, AxiomGroup::Subsets]
        } else {
            &[AxiomGroup::Sizes]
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

impl Selection {
    /// Returns the indices of the candidates that this attempt assumes for `obligation`.
    fn selected_premises(&self, obligation: &Obligation<'_, '_>) -> Vec<usize> {
        let Obligation { candidates, invariants, alive, candidate, .. } = *obligation;
        let required = alive.range(..candidate).filter(|it| candidates[**it].is_required);
        let latest = required.rev().nth(LATEST);
        let is_selected = |number: &usize| {
            let other = &candidates[*number];
            let is_earlier = *number <= candidate || invariants.contains(number);
            let is_earlier_uncounted =
                is_earlier && (*number == candidate || other.counted.is_none());
            match self.premises {
                // Lemmas with stable predicates hinder a query without explicit triggers.
                _ if matches!(other.section, Section::Stable(_)) => false,
                Premises::Own => false,
                Premises::Linked => candidates[candidate].origin == Origin::Link(Some(*number)),
                Premises::Latest => {
                    is_earlier_uncounted && (!other.is_required || Some(number) > latest)
                }
                Premises::Preceding => is_earlier_uncounted || is_earlier && Some(number) > latest,
                Premises::EarlierUncounted => is_earlier_uncounted,
                Premises::Earlier => is_earlier,
                Premises::Uncounted => is_earlier_uncounted || other.counted.is_none(),
                Premises::All => true,
            }
        };
        obligation.available_premises().into_iter().filter(is_selected).collect()
    }

    /// Returns the formula with which the candidate `number` is assumed. Some attempts add its
    /// instantiations for the parts of `values`.
    fn premise_formula(
        &self,
        obligation: &mut Obligation<'_, '_>,
        number: usize,
        values: &[(Ty, Term)],
    ) -> Term {
        let other = &obligation.candidates[number];
        let whole = Term::forall(&other.variables, &other.before);
        let mut premise = match &other.counted {
            // The variables of a cardinality stay free, because each further set would cause
            // instantiations with every other set.
            Some(counted) if !self.premises.may_include_counted() => {
                vec![other.quantified_except(counted)]
            }
            // No trigger of the query matches the arguments of a cardinality, so they are
            // instantiated here.
            Some(counted) if number == obligation.candidate => {
                vec![whole, other.quantified_except(counted)]
            }
            Some(_) | None => vec![whole],
        };
        let chosen = match self.instantiation {
            Instantiation::Partial => {
                let is_chosen = |it: &&Variable| it.ty != Ty::Loc && it.ty.components().is_none();
                let variables = other.counted.as_ref().unwrap_or(&other.variables);
                variables.iter().filter(is_chosen).cloned().collect()
            }
            Instantiation::Ground if other.counted.is_none() => other.variables.clone(),
            Instantiation::Ground | Instantiation::None => Vec::new(),
        };
        premise.extend(instantiate_candidate(obligation.context, other, &chosen, values));
        Term::all(premise)
    }
}

/// Returns the facts that the query asserts about the state or the step of `obligation`.
fn background_facts(obligation: &mut Obligation<'_, '_>) -> Vec<Term> {
    let Obligation { assumptions, transitions, .. } = *obligation;
    let subject = obligation.subject();
    let mut facts = obligation.recursion_equations(AxiomGroup::Equation);
    match obligation.condition {
        Condition::Initiation => facts.push(assumptions.start.clone()),
        Condition::Consequence => {
            if !facts.is_empty() {
                facts.extend(obligation.strong_induction_hypothesis());
            }
            facts.push(assumptions.before.clone());
        }
        Condition::Consecution(index) => {
            facts.extend(assumptions.facts_for_step(transitions, index));
            if subject.needs_witness {
                facts.push(transitions.steps[index].values.clone());
            }
            // The induction hypothesis at the same Skolem constants is the premise that a step
            // needs most.
            facts.push(subject.before.clone());
            facts.push(subject.hints[index].clone());
        }
    }
    facts
}

/// Returns the instantiations of `candidate` in which parts of `values` replace the `chosen`
/// variables. Returns none if no variable is chosen, or if there would be too many.
fn instantiate_candidate(
    context: &mut Context<'_>,
    candidate: &Candidate,
    chosen: &[Variable],
    values: &[(Ty, Term)],
) -> Vec<Term> {
    if chosen.is_empty() {
        return Vec::new();
    }
    let mut tuples = vec![Vec::new()];
    for variable in chosen {
        let found =
            values.iter().flat_map(|(ty, whole)| parts_of_type(context, ty, whole, &variable.ty));
        let choices: Vec<Term> = found.map(|part| part.term).collect();
        if tuples.len() * choices.len() > INSTANTIATIONS_MAX {
            return Vec::new();
        }
        let longer = |tuple: &Vec<Term>| {
            choices.iter().map(|choice| [tuple, from_ref(choice)].concat()).collect::<Vec<_>>()
        };
        tuples = tuples.iter().flat_map(longer).collect();
    }
    let open = candidate.quantified_except(chosen);
    tuples.iter().map(|tuple| open.with_values(chosen, tuple)).collect()
}
