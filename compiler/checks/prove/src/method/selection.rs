//! The method of premise selection, on which released proof files rely.
//!
//! The solver chooses the triggers, and no single query discharges all conditions. So the method
//! tries many selections of premises, and instantiates some of them itself. A candidate is
//! *counted* if it has a cardinality.

use std::slice::from_ref;

use evc_ir::Ty;

use super::{Attempt, Method, triggers};
use crate::candidates::{Candidate, Origin};
use crate::claim::Section;
use crate::context::Context;
use crate::obligation::{Condition, Obligation};
use crate::query::{Effort, Query};
use crate::symbols::AxiomGroup;
use crate::term::{Term, Variable};
use crate::value::parts;

/// The number of required candidates in [`Premises::Latest`], besides the candidate itself.
const LATEST: usize = 3;

/// The maximum number of instantiations of one premise for the constants of a query.
const INSTANTIATIONS_MAX: usize = 100;

/// The method for lemmas that count comprehensions and have no stable predicates.
pub(crate) const SELECTION: Method = Method {
    guess: &[&plain(Premises::Uncounted, Effort::QUICK)],
    view: &[],
    step: &[
        &plain(Premises::Own, Effort::QUICK),
        &plain(Premises::EarlierUncounted, Effort::QUICK),
        &plain(Premises::Earlier, Effort::QUICK),
        &plain(Premises::Uncounted, Effort::QUICK),
        &instantiated(Premises::EarlierUncounted, Effort::QUICK),
        &ground(Premises::Uncounted, Effort::QUICK),
        triggers::SECTION,
    ],
    consequence: &[
        &plain(Premises::Earlier, Effort::QUICK),
        &instantiated(Premises::Preceding, Effort::QUICK),
    ],
    second_consequence: &[&instantiated(Premises::Preceding, Effort::MEDIUM)],
    long_step: &[
        &plain(Premises::EarlierUncounted, Effort::MBQI),
        &plain(Premises::Latest, Effort::LONG),
        &plain(Premises::Earlier, Effort::LONG),
        &plain(Premises::All, Effort::MBQI),
        &instantiated(Premises::All, Effort::LONG),
    ],
    last_resort: &[
        &instantiated(Premises::Preceding, Effort::LONG),
        &plain(Premises::Earlier, Effort::MBQI),
    ],
    after_failure: None,
};

/// The method for links. All of them together would exhaust the work of a quick query.
pub(crate) const LINKS: Method =
    Method { guess: &[&plain(Premises::Linked, Effort::QUICK)], ..SELECTION };

/// The attempt that produces counterexamples: its models come closest to satisfying all premises.
pub(crate) const MODEL: &dyn Attempt = &instantiated(Premises::All, Effort::QUICK);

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
    /// The premise that a link names, if it names one.
    Linked,
    /// The premises of `EarlierUncounted` that are guesses, or stand directly before the candidate.
    Latest,
    /// The uncounted premises of `Earlier`, and the candidate itself.
    EarlierUncounted,
    /// All uncounted candidates, and the candidate itself.
    Uncounted,
    /// The premises of `EarlierUncounted`, and the counted candidates directly before the
    /// candidate.
    Preceding,
    /// The invariants, and the candidates up to this one in the order of the proof file.
    Earlier,
    All,
}

impl Premises {
    /// Whether counted candidates other than the candidate itself may be among them.
    fn has_counted(self) -> bool {
        matches!(self, Self::Preceding | Self::Earlier | Self::All)
    }
}

/// The variables of a premise that the prover itself instantiates with the constants of the query.
#[derive(Clone, Copy)]
enum Instantiation {
    None,
    /// The variables that are neither tuples nor locations; in a counted premise, only those of its
    /// cardinalities. Locations are left to triggers: most of them are witnesses, not constants.
    Partial,
    /// All variables of an uncounted premise. Triggers miss some ground instantiations: the key of
    /// a set that a step only compares with the empty set occurs in no term.
    Ground,
}

const fn plain(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::None, effort }
}

const fn instantiated(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::Partial, effort }
}

const fn ground(premises: Premises, effort: Effort) -> Selection {
    Selection { premises, instantiation: Instantiation::Ground, effort }
}

impl Attempt for Selection {
    fn query(&self, obligation: &mut Obligation<'_, '_>) -> Query {
        let constants = obligation.subject().variables.clone();
        let mut query = Query { constants, facts: facts(obligation), ..Query::default() };
        query.facts.push(obligation.goal());
        let values = obligation.constants();
        for number in self.selected(obligation) {
            query.premises.push((number, self.premise(obligation, number, &values)));
        }
        obligation.add_views(&mut query);
        obligation.add_definitions(&mut query);
        let groups: &[AxiomGroup] = if self.premises.has_counted() {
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
    /// The candidates that are premises.
    fn selected(&self, obligation: &Obligation<'_, '_>) -> Vec<usize> {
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
        obligation.available().into_iter().filter(is_selected).collect()
    }

    /// The candidate `number` as a premise. Some attempts add its instantiations for the parts of
    /// `values`.
    fn premise(
        &self,
        obligation: &mut Obligation<'_, '_>,
        number: usize,
        values: &[(Ty, Term)],
    ) -> Term {
        let other = &obligation.candidates[number];
        let whole = Term::forall(&other.variables, &other.before);
        let mut premise = match &other.counted {
            // The variables of a cardinality stay free: each further set would cause instantiations
            // with every other set.
            Some(counted) if !self.premises.has_counted() => vec![other.open(counted)],
            // No trigger of the query matches the arguments of a cardinality, so they are
            // instantiated here.
            Some(counted) if number == obligation.candidate => vec![whole, other.open(counted)],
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
        premise.extend(instantiations(obligation.context, other, &chosen, values));
        Term::all(premise)
    }
}

/// The facts about the state or the step of a condition.
fn facts(obligation: &mut Obligation<'_, '_>) -> Vec<Term> {
    let Obligation { assumptions, transitions, .. } = *obligation;
    let subject = obligation.subject();
    let mut facts = obligation.equations(AxiomGroup::Equation);
    match obligation.condition {
        Condition::Initiation => facts.push(assumptions.start.clone()),
        Condition::Consequence => {
            if !facts.is_empty() {
                facts.extend(obligation.minimality());
            }
            facts.push(assumptions.before.clone());
        }
        Condition::Consecution(index) => {
            facts.extend(assumptions.with_step(transitions, index));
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

/// The instantiations of a candidate in which parts of `values` replace the `chosen` variables;
/// none if no variable is chosen, or if there would be too many.
fn instantiations(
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
        let found = values.iter().flat_map(|(ty, whole)| parts(context, ty, whole, &variable.ty));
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
