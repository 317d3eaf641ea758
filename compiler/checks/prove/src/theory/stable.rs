//! Stable predicates: named formulas that no step makes false.
//!
//! Lemmas use such a predicate as an atom. If a step changes nothing that the predicate reads, the
//! post-state has the same symbol. Otherwise it has a new symbol. Once the solver has proved that
//! the old one implies the new one, all queries about that step assume this. Most lemmas say that
//! the values at an access path satisfy a stable predicate, so only the new values there need a
//! proof.

use std::slice::from_ref;

use evc_ir::Ty;

use crate::logic::context::Context;
use crate::logic::symbols::{AxiomGroup, Description};
use crate::logic::term::{Term, Variable, binder_list, variable_names};
use crate::logic::triggers::{definition_axiom, single_trigger_clauses};
use crate::theory::state::When;

/// Returns the symbol for the stable predicate that `body` defines in the state `when`, declaring
/// it with its axioms on first use. Equal bodies share a symbol.
pub(crate) fn stable_predicate_symbol(
    context: &mut Context<'_>,
    name: &str,
    params: &[Variable],
    body: &Term,
    when: When,
) -> String {
    let description = Description::new(&format!("stable {name}"), &[&binder_list(params), body]);
    if let Some(known) = context.symbols.find_shared(&description) {
        return known;
    }
    let symbol = context.declare_skolem(name, params, &Ty::Bool);
    context.symbols.get_or_declare(&description, |_| symbol.clone());
    let atom = Term::apply(&symbol, variable_names(params));
    let numbers = params.iter().filter(|param| param.ty == Ty::Int);
    let trigger_terms = Term::all(numbers.map(|number| context.trigger_term(&number.name)));
    let axiom = Term::all([
        definition_axiom(context, params, &atom, body),
        Term::forall_with_trigger(params, &[&atom], &trigger_terms),
        // The body also implies the atom, wherever a single trigger term binds all its variables.
        single_trigger_clauses(context, &Term::forall(params, &body.implies(&atom))),
    ]);
    match when {
        When::After(_) => {
            context.symbols.add_optional_axiom(&symbol, AxiomGroup::PostDefinition, axiom)
        }
        When::Start | When::Before => context.symbols.add_axiom(&symbol, axiom),
    }
    symbol
}

/// Returns the fact that the pre-state atom `old` implies the post-state atom `new`, for all
/// `params`.
pub(crate) fn monotonicity_fact(
    context: &mut Context<'_>,
    params: &[Variable],
    old: &Term,
    new: &Term,
) -> Term {
    let fact =
        Term::all([old.implies(new), context.keep_relevant(old), context.keep_relevant(new)]);
    Term::all([old, new].map(|atom| Term::forall_with_trigger(params, from_ref(&atom), &fact)))
}
