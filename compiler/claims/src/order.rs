//! When `before` may be read as "earlier in the run".
//!
//! A search knows in which order events happen, not which of them is the cause of another one.

use std::collections::BTreeSet;

use evc_hir::LocalId;

use crate::formula::{Atom, Events, Formula, Formulas, Node};

/// How the verdict on a claim depends on reading `before` as "earlier in the run".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// The claim does not ask for causes.
    Irrelevant,
    /// A violation needs an event without its cause. Some run has only the causes of an event
    /// before it, so a violation is found exactly if there is one.
    Causes,
    /// A violation needs an event without its effect. Some run that ends has only the effects of an
    /// event behind it.
    Effects,
    /// A violation needs the order, which is there more often than a cause. Each violation is
    /// found, and the definition of the language refutes others.
    Wider,
    /// Violations can be missed.
    Other,
}

/// How the violation of a claim depends on the reading.
pub(crate) fn reading(formulas: &Formulas, violation: Formula) -> Reading {
    let (mut orders, mut chosen) = (BTreeSet::new(), BTreeSet::new());
    collect(formulas, violation, &mut orders);
    outermost(formulas, violation, &mut chosen);
    let has = |truth: bool| orders.iter().any(|(own, ..)| *own == truth);
    let one = |side: fn(&(bool, LocalId, LocalId)) -> LocalId| {
        let events: BTreeSet<LocalId> = orders.iter().map(side).collect();
        events.len() == 1 && events.is_subset(&chosen)
    };
    match (has(true), has(false)) {
        (false, false) => Reading::Irrelevant,
        (true, false) => Reading::Wider,
        (false, true) if one(|(_, _, second)| *second) => Reading::Causes,
        (false, true) if one(|(_, first, _)| *first) => Reading::Effects,
        _ => Reading::Other,
    }
}

/// Adds the atoms `a before b`, each with the truth value that a violation needs.
fn collect(formulas: &Formulas, formula: Formula, found: &mut BTreeSet<(bool, LocalId, LocalId)>) {
    match &**formulas.node(formula) {
        Node::All(parts) | Node::Any(parts) => {
            parts.iter().for_each(|part| collect(formulas, *part, found));
        }
        Node::Event(_, _, body) | Node::Value { body, .. } => collect(formulas, *body, found),
        Node::Literal(Atom::Before { first, second, here: None }, truth) => {
            found.insert((*truth, *first, *second));
        }
        Node::Literal(..) | Node::False | Node::True | Node::Unknown(_) => {}
    }
}

/// Adds the events that a violation chooses before all others.
fn outermost(formulas: &Formulas, formula: Formula, found: &mut BTreeSet<LocalId>) {
    match &**formulas.node(formula) {
        Node::All(parts) | Node::Any(parts) => {
            parts.iter().for_each(|part| outermost(formulas, *part, found));
        }
        Node::Event(Events::Some, variable, body) => {
            found.insert(*variable);
            outermost(formulas, *body, found);
        }
        Node::Value { is_some: true, body, .. } => outermost(formulas, *body, found),
        _ => {}
    }
}
