//! The theory of a proof: its ghost variables, and its lemmas as formulas about an arbitrary ghost
//! state and node.

use std::collections::BTreeMap;

use evc_hir::{DefId, MessageId};

use crate::sort::{Kind, Shape, Sort};
use crate::term::{Clause, Substitution, Term};

/// A ghost variable, which the proof keeps beside the states of the nodes. It is either a relation
/// that only grows, or a function.
pub(crate) struct Ghost {
    pub(crate) origin: Origin,
    pub(crate) name: String,
    pub(crate) keys: Vec<Sort>,
    pub(crate) value: Sort,
    /// The variable that represents the current version of the ghost variable in the formulas of
    /// lemmas.
    pub(crate) variable: Term,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Origin {
    Declared(DefId),
    /// `was-sent`: the destinations and bodies of a message.
    Sent(MessageId),
    /// `was-observed`: the locations and values of a class.
    Observed(Observed),
    /// `was-signed`: the signed values of a sort that honest processes have made.
    Signed(Sort),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Observed {
    Base(MessageId),
    Named(DefId),
}

/// A conjunct of a lemma.
#[derive(Clone)]
pub(crate) struct Part {
    /// The formula with the hints for its proof.
    pub(crate) formula: Term,
    pub(crate) statement: Term,
    /// Whether the conjunct is about the states of a node.
    pub(crate) is_about_node: bool,
}

/// A location with a state for each state machine.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Node {
    pub(crate) location: Term,
    pub(crate) states: Vec<Term>,
}

/// A version of each ghost variable, and the nodes that a query is about.
#[derive(Clone, Default)]
pub(crate) struct World {
    pub(crate) history: Vec<Term>,
    pub(crate) nodes: Vec<Node>,
}

pub(crate) struct Theory {
    pub(crate) ghosts: Vec<Ghost>,
    /// The variables that stand for a node in the formulas of lemmas.
    pub(crate) node: Node,
    /// For each machine, whether a lemma is about its state.
    pub(crate) is_tracked: Vec<bool>,
    /// The conjuncts of each lemma. Contracts with `invariants` and loop invariants have none.
    pub(crate) parts: Vec<Vec<Part>>,
    /// The facts about the parameters.
    pub(crate) assumptions: Vec<Term>,
    /// Maps the ghost relation of a message to the condition that `main` sends that message at the
    /// location of `node`. A message that any location may send has no entry.
    pub(crate) senders: BTreeMap<usize, Term>,
}

impl Ghost {
    pub(crate) fn is_relation(&self) -> bool {
        self.value == Sort::bool()
    }

    /// Returns a fresh variable for each key of the ghost variable.
    pub(crate) fn key_variables(&self) -> Vec<Term> {
        self.keys.iter().map(|sort| Term::variable("key", sort)).collect()
    }

    /// Returns the facts that the version `new` of this relation consists of the tuples of `old`
    /// and the elements of `clauses`.
    pub(crate) fn extension_facts(&self, old: &Term, new: &Term, clauses: &[Clause]) -> Vec<Term> {
        let keys = self.key_variables();
        let [before, after] = [old, new].map(|version| version.read(&keys, &self.value));
        let tuple = Term::sequence(keys.clone());
        let has_tuple = |clause: &Clause| {
            let matching = clause.clone().where_equal(&clause.element, &tuple);
            Term::exists(&matching.variables(), &matching.guard)
        };
        let grows = after.equals(&before.or(&Term::any(clauses.iter().map(has_tuple))));
        let mut facts = vec![Term::forall_with_triggers(&keys, &[&[&after], &[&before]], &grows)];
        // The solver needs to see each new tuple.
        for clause in clauses.iter().filter(|clause| clause.generators.is_empty()) {
            facts.push(clause.guard.implies(&new.read(clause.element.args(), &self.value)));
        }
        facts
    }

    /// Returns the fact that the version `new` of this relation contains all tuples of `old`.
    pub(crate) fn growth_fact(&self, old: &Term, new: &Term) -> Term {
        let keys = self.key_variables();
        let [before, after] = [old, new].map(|version| version.read(&keys, &self.value));
        Term::forall_with_triggers(&keys, &[&[&before]], &before.implies(&after))
    }
}

/// Returns the formula that `location` is Byzantine.
pub(crate) fn is_byzantine(location: &Term) -> Term {
    Term::function("lies", vec![location.clone()], &Sort::bool())
}

impl Theory {
    pub(crate) fn ghost_index(&self, origin: &Origin) -> Option<usize> {
        self.ghosts.iter().position(|ghost| ghost.origin == *origin)
    }

    pub(crate) fn has_signatures(&self) -> bool {
        self.ghosts.iter().any(|ghost| matches!(ghost.origin, Origin::Signed(_)))
    }

    /// Returns whether a ghost relation records the signed values of the sort `signed`.
    pub(crate) fn records_signed(&self, signed: &Sort) -> bool {
        self.ghost_index(&Origin::Signed(signed.clone())).is_some()
    }

    /// Returns the substitution that instantiates the formulas of lemmas for the ghost versions
    /// `history` and for `node`.
    pub(crate) fn lemma_substitution(&self, history: &[Term], node: Option<&Node>) -> Substitution {
        let variables: Vec<Term> = self.ghosts.iter().map(|ghost| ghost.variable.clone()).collect();
        let mut substitution = Substitution::new(&variables, history);
        if let Some(Node { location, states }) = node {
            substitution
                .extend(std::slice::from_ref(&self.node.location), std::slice::from_ref(location));
            substitution.extend(&self.node.states, states);
        }
        substitution
    }

    /// Returns the formula that no signature in `value` is forged: each signer is Byzantine, or
    /// `history` records the signed value. It covers only the signed sorts that `is_wanted`
    /// accepts.
    pub(crate) fn authenticity_formula(
        &self,
        value: &Term,
        history: &[Term],
        is_wanted: &dyn Fn(&Sort) -> bool,
    ) -> Term {
        let authentic = |part: &Term| self.authenticity_formula(part, history, is_wanted);
        let sort = value.sort();
        let signed = |sort: &Sort| {
            let ghost = self.ghost_index(&Origin::Signed(sort.clone()))?;
            is_wanted(sort).then_some(ghost)
        };
        if !sort.has_part(&|part| signed(part).is_some()) {
            return Term::bool(true);
        }
        match sort.kind() {
            Kind::Datatype(shape, variants) => {
                let mut facts = Vec::new();
                if let (Shape::Signed, Some(ghost)) = (shape, signed(sort)) {
                    let is_made = history[ghost].read(std::slice::from_ref(value), &Sort::bool());
                    facts.push(is_byzantine(&value.field(0)).or(&is_made));
                }
                for (variant, own) in variants.iter().enumerate() {
                    let fields = (0..own.fields.len()).map(|at| value.select_field(variant, at));
                    let fields = Term::all(fields.map(|field| authentic(&field)));
                    facts.push(value.is_variant(variant).implies(&fields));
                }
                Term::all(facts)
            }
            Kind::Map(..) => {
                let entries = Clause::map_entries(value);
                entries.forall(&authentic(&entries.element))
            }
            Kind::List(element) | Kind::Bag(element) => {
                let member = Term::variable("member", element);
                let fact = value.contains(&member).implies(&authentic(&member));
                Term::forall(&[member], &fact)
            }
            Kind::Int | Kind::Bool | Kind::Atom | Kind::Instruction | Kind::Code => {
                unreachable!("these sorts contain no signed value")
            }
        }
    }
}
