//! The initiation and consecution queries for a target.

use std::collections::BTreeSet;
use std::io;

use super::abstraction::{Abstraction, Element, Target};
use super::cube::{Cube, Literal};
use super::predicates::Kind;
use super::session::{Answer, Session, assert_command};
use crate::logic::term::{Term, Variable};
use crate::theory::state::When;

/// The maximum number of atoms of a counterexample.
const ATOMS_MAX: usize = 2000;

/// The answer to a query.
pub(super) enum Outcome {
    /// The target cannot be reached. The set contains the IDs of the lemmas in the unsat core.
    Refuted(BTreeSet<usize>),
    /// A counterexample to induction.
    Reached {
        /// The diagram of the state before the step, with the preferred literals first. `None` for
        /// initiation.
        before: Option<Cube>,
        /// The sample for the state in the target.
        after: Cube,
    },
    /// The query is too hard.
    Unknown,
}

/// The query whether a step can enter a target from a state in which `lemmas` hold, or whether the
/// initial state is in the target.
#[derive(Clone, Copy)]
pub(super) struct Consecution<'c> {
    pub(super) abstraction: &'c Abstraction,
    pub(super) target: &'c Target,
    /// The step; `None` for initiation.
    pub(super) step: Option<usize>,
    pub(super) lemmas: &'c BTreeSet<usize>,
}

impl Consecution<'_> {
    fn target_state(&self) -> When {
        self.step.map_or(When::Start, When::After)
    }

    fn predicate_kind(&self, literal: &Literal) -> &Kind {
        &self.abstraction.predicates[literal.predicate].kind
    }

    /// Asks the solver whether the target can be reached, and extracts a counterexample to
    /// induction if it can.
    pub(super) fn check_reachability(&self, session: &mut Session<'_>) -> io::Result<Outcome> {
        let Self { abstraction, target, step, lemmas } = *self;
        let commands = self.smt_commands();
        // Most queries are unsatisfiable, and the solver sees that much faster if no values are
        // requested.
        if let Answer::Unsat(core) = session.check_sat_assuming(&commands, lemmas, &[])? {
            return Ok(Outcome::Refuted(core));
        }
        let mut elements = target.elements.clone();
        elements
            .extend(step.iter().flat_map(|step| abstraction.transitions[*step].elements.clone()));
        let atoms = self.atoms_to_evaluate(&elements);
        if atoms.len() > ATOMS_MAX {
            return Ok(Outcome::Unknown);
        }
        let changes =
            |atom: &&Literal| step.is_some_and(|step| abstraction.may_change(atom.predicate, step));
        let first = if step.is_some() { When::Before } else { When::Start };
        let mut requested: Vec<Term> =
            atoms.iter().map(|atom| abstraction.literal_term(atom, first, &elements)).collect();
        requested.extend(
            atoms
                .iter()
                .filter(changes)
                .map(|atom| abstraction.literal_term(atom, self.target_state(), &elements)),
        );
        let mut truths = match session.check_sat_assuming(&commands, lemmas, &requested)? {
            Answer::Unsat(core) => return Ok(Outcome::Refuted(core)),
            Answer::Unknown => return Ok(Outcome::Unknown),
            Answer::Model(truths) => truths.into_iter(),
        };
        let mut next =
            |atom: &Literal| atom.with_truth(truths.next().expect("each term has a value"));
        let before: Vec<Literal> = atoms.iter().map(&mut next).collect();
        let after = before
            .iter()
            .map(|literal| if changes(&literal) { next(literal) } else { literal.clone() })
            .collect();
        Ok(Outcome::Reached {
            before: step.map(|_| self.build_diagram(before)),
            after: self.merge_equal_elements(after),
        })
    }

    /// Returns the SMT commands of the query: the declarations of the target's constants, and the
    /// assertion that the target is entered.
    fn smt_commands(&self) -> String {
        let Target { constants, formula, cube, .. } = self.target;
        let declare =
            |Variable { name, sort, .. }: &Variable| format!("(declare-const {name} {sort})\n");
        let mut facts = vec![formula.at(self.target_state()).clone()];
        match self.step.map(|step| &self.abstraction.transitions[step]) {
            Some(transition) => {
                facts.extend([transition.guard.clone(), formula.before.not()]);
                facts.extend(cube.is_none().then(|| transition.event.clone()));
            }
            None => facts.push(self.abstraction.assumed_at_start.clone()),
        }
        constants.iter().map(declare).collect::<String>() + &assert_command(&Term::all(facts))
    }

    /// Returns the atoms to evaluate in a counterexample. Atoms about messages and observations are
    /// included only if the target or the step may need them, because additional messages never
    /// disable a step.
    fn atoms_to_evaluate(&self, elements: &[Element]) -> Vec<Literal> {
        let Self { abstraction, target, step, .. } = *self;
        let kept = target.cube.iter().flat_map(|cube| &cube.0);
        let mut atoms: Vec<Literal> =
            kept.filter(|literal| self.predicate_kind(literal).is_monotone()).cloned().collect();
        let boundary = target.elements.len();
        for (index, predicate) in abstraction.predicates.iter().enumerate() {
            let range = match &predicate.kind {
                kind if step.is_some_and(|step| {
                    abstraction.transitions[step].receives_message_of(kind)
                }) =>
                {
                    boundary..elements.len()
                }
                Kind::Observed if target.cube.is_none() => 0..boundary,
                Kind::Sent(_) | Kind::Observed => continue,
                _ => 0..elements.len(),
            };
            atoms.extend(abstraction.atoms_over_elements(index, elements, range));
        }
        atoms
    }

    /// Builds a cube from the `literals` of a state, merging elements that are equal into one
    /// variable.
    fn merge_equal_elements(&self, mut literals: Vec<Literal>) -> Cube {
        let is_equation = |literal: &&Literal| {
            literal.is_positive && *self.predicate_kind(literal) == Kind::Equality
        };
        let equations: Vec<Literal> = literals.iter().filter(is_equation).cloned().collect();
        for arg in literals.iter_mut().flat_map(|literal| &mut literal.args) {
            let equals = equations
                .iter()
                .filter(|equation| equation.args[0] == *arg)
                .map(|equation| equation.args[1]);
            *arg = equals.fold(*arg, usize::min);
        }
        literals.sort();
        literals.dedup();
        Cube(literals)
    }

    /// Builds the cube of those `literals` of a state that may appear in a lemma, with the
    /// preferred literals first.
    fn build_diagram(&self, literals: Vec<Literal>) -> Cube {
        let Cube(mut literals) = self.merge_equal_elements(literals);
        let rank = |literal: &Literal| {
            let Literal { args, is_positive, .. } = literal;
            let are_different = args.iter().enumerate().all(|(at, arg)| !args[..at].contains(arg));
            match self.predicate_kind(literal) {
                Kind::Sent(_) | Kind::Observed => is_positive.then_some(0),
                Kind::Property => Some(1),
                Kind::Shape if *is_positive => Some(if args.len() <= 2 { 3 } else { 4 }),
                Kind::Comparison => (*is_positive && are_different).then_some(3),
                Kind::Definition(_) => Some(if *is_positive { 1 } else { 5 }),
                Kind::Equality => (args[0] < args[1]).then_some(3),
                Kind::Shape => (args.len() <= 2).then_some(2),
                Kind::Successor => None,
            }
        };
        literals.retain(|literal| rank(literal).is_some());
        literals.sort_by_key(rank);
        Cube(literals)
    }
}
