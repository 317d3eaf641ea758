//! Stable predicates: named formulas that no step makes false.
//!
//! Such a predicate stays an atom. A step that changes nothing that it reads keeps its symbol.
//! After another step it has a second symbol, and once the solver has shown that the first implies
//! the second, all questions about that step know it. Most lemmas say that what is in some place
//! satisfies a stable predicate, so only the new content of the place needs an argument.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::moment::When;
use crate::script::Script;
use crate::symbols::Costly;
use crate::term::{Term, Variable, binders, names};
use crate::triggers::{definition, simple_clauses};

/// The symbol for a formula with some parameters at a moment. Equal formulas have the same one.
pub(crate) fn symbol(
    script: &mut Script<'_>,
    name: &str,
    params: &[Variable],
    body: &Term,
    when: When,
) -> String {
    let description = format!("stable {name} {} {body}", binders(params));
    if let Some(known) = script.symbols.shared(&description) {
        return known;
    }
    let symbol = script.skolem(name, params, &Ty::Bool);
    script.symbols.share(&description, |_| symbol.clone());
    let atom = Term::apply(&symbol, names(params));
    let numbers = params.iter().filter(|param| param.ty == Ty::Int);
    let offers = Term::all(numbers.map(|number| script.offered(&number.name)));
    let meaning = Term::all([
        definition(script, params, &atom, body),
        Term::triggered(params, &[&atom], &offers),
        // One atom that has all witnesses makes the predicate known, too.
        simple_clauses(script, &Term::forall(params, &body.implies(&atom))),
    ]);
    match when {
        When::After(_) => script.symbols.costly(&symbol, Costly::Change, meaning),
        When::Start | When::Before => script.symbols.axiom(&symbol, meaning),
    }
    symbol
}

/// The fact that an atom before a step implies the same atom after it.
pub(crate) fn growth(script: &mut Script<'_>, params: &[Variable], old: &Term, new: &Term) -> Term {
    let fact = Term::all([old.implies(new), script.noticed(old), script.noticed(new)]);
    Term::all([old, new].map(|atom| Term::triggered(params, from_ref(&atom), &fact)))
}
