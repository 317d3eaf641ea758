//! Stable predicates: named formulas that no step makes false.
//!
//! Lemmas use such a predicate as an atom. If a step changes nothing that the predicate reads, the
//! post-state has the same symbol. Otherwise it has a new symbol. Once the solver has proved that
//! the old one implies the new one, all queries about that step assume this. Most lemmas say that
//! the values at an access path satisfy a stable predicate, so only the new values there need a
//! proof.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::context::Context;
use crate::state::When;
use crate::symbols::{AxiomGroup, Description};
use crate::term::{Term, Variable, binders, names};
use crate::triggers::{definition, simple_clauses};

/// The symbol of the predicate that `body` defines in one state. Equal bodies have the same symbol.
pub(crate) fn symbol(
    context: &mut Context<'_>,
    name: &str,
    params: &[Variable],
    body: &Term,
    when: When,
) -> String {
    let description = Description::new(&format!("stable {name}"), &[&binders(params), body]);
    if let Some(known) = context.symbols.shared(&description) {
        return known;
    }
    let symbol = context.skolem(name, params, &Ty::Bool);
    context.symbols.share(&description, |_| symbol.clone());
    let atom = Term::apply(&symbol, names(params));
    let numbers = params.iter().filter(|param| param.ty == Ty::Int);
    let trigger_terms = Term::all(numbers.map(|number| context.trigger_term(&number.name)));
    let axiom = Term::all([
        definition(context, params, &atom, body),
        Term::triggered(params, &[&atom], &trigger_terms),
        // The body also implies the atom, wherever a single trigger term binds all its variables.
        simple_clauses(context, &Term::forall(params, &body.implies(&atom))),
    ]);
    match when {
        When::After(_) => {
            context.symbols.optional_axiom(&symbol, AxiomGroup::PostDefinition, axiom)
        }
        When::Start | When::Before => context.symbols.axiom(&symbol, axiom),
    }
    symbol
}

/// The fact that an atom in the pre-state implies the same atom in the post-state.
pub(crate) fn monotonicity(
    context: &mut Context<'_>,
    params: &[Variable],
    old: &Term,
    new: &Term,
) -> Term {
    let fact =
        Term::all([old.implies(new), context.keep_relevant(old), context.keep_relevant(new)]);
    Term::all([old, new].map(|atom| Term::triggered(params, from_ref(&atom), &fact)))
}
