//! Updates in place: turns the functions that return the next state into procedures that change it.
//!
//! A specification threads a record through small functions, each of which returns the next version
//! and the instructions to send. Evaluated as written, each version is a copy, and each bag an
//! allocation. This transformation applies to the large [`in_place_variables`] of the installed
//! machine:
//!
//! 1. `sublists` rewrites `tl` to `drop`. `normal` rewrites definitions so that each version of a
//!    record has a name, `lookups` inlines keys and defaults into their lookups, and `inspected`
//!    lets code read lists without copying them.
//! 2. `expand` turns the assignment of a value into writes of the parts that differ, and a bag of
//!    instructions into sends (destination-driven code generation). All code still reads
//!    *snapshots*: locals with a copy of a place. A place can lie inside a payload or a map entry
//!    (`partial`), even one that a function receives as a separate argument (`residents`).
//! 3. `coalesce` computes a version in the place to which it is assigned later, and sends a bag
//!    where it is defined, if no other write or send lies in between. `idle` removes assignments of
//!    values that their places hold already, and `tuples` splits assignments of whole tuples.
//! 4. `snapshots` moves each read of a snapshot before the writes that would change it, or copies
//!    just that part. Then the code reads the places themselves.
//! 5. `last_uses` lets a value be stored after its other reads, so that it needs no copy.
//! 6. `saves` marks the writes that a run-time error can follow, and `operands` evaluates an
//!    operand early if it would borrow a place while that place changes.
//!
//! Where the precondition of a step does not hold, the code stays as it is, and copies its values.
//! In every build, [`validated`](crate::validated) checks the results of all steps but `sublists`.

mod body;
mod coalesce;
mod expand;
mod footprint;
mod idle;
mod inspected;
mod last_uses;
mod lookups;
mod normal;
mod operands;
mod origins;
mod partial;
mod residents;
mod saves;
mod snapshots;
mod sublists;
mod tuples;

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind};
use crate::place::Root;
use crate::summaries::Summaries;
use crate::system::{Action, StmtKind, System, Trigger, VarId};
use crate::ty::Ty;
use crate::visit;
use body::{Body, Program, assignment_stmt};
pub use sublists::prepare_sublists;

/// Returns the state variables of the installed machine that are updated in place: those that are
/// assigned and have a large type.
pub fn in_place_variables(system: &System) -> BTreeSet<VarId> {
    let mut found = BTreeSet::new();
    for action in &system[system.root].actions {
        visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
            StmtKind::Set(var, value) if is_worth_updating_in_place(system, &value.ty) => {
                found.extend([*var])
            }
            _ => {}
        });
    }
    found
}

/// Returns whether `ty` is worth updating in place: it is or contains a large record, a list or a
/// bag, and its parts can be places.
fn is_worth_updating_in_place(system: &System, ty: &Ty) -> bool {
    let mut is_costly = |part: &Ty| part.is_large_record() || part.element_type().is_some();
    match ty {
        Ty::Record(..) | Ty::Map(..) | Ty::Sum(..) | Ty::Named(_) | Ty::List(_) | Ty::Bag(_) => {
            system.any_nested_type(ty, &mut is_costly)
        }
        _ => ty.is_large_tuple(),
    }
}

/// Rewrites `system` into the normal form that [`with_in_place_updates`] needs, without changing
/// its meaning.
pub fn normalise(system: &mut System) {
    let variables = &in_place_variables(system);
    normal::normalise_definitions(system, variables);
    lookups::normalise_lookups(system, variables);
    inspected::normalise_inspected_lists(system);
    // The new definitions of sublists move to their reads.
    normal::substitute_trivial_definitions(system, variables);
}

/// Returns a version of the [normalised](normalise) `system` that behaves the same but updates its
/// state in place.
pub fn with_in_place_updates(system: &System) -> System {
    let summaries = Summaries::of_functions(&system.functions);
    let mut program = Program::new(system, &summaries);
    let mut result = system.clone();
    let root = result.machines.get_mut(system.root.index()).expect("a system has its root");
    let variables = in_place_variables(system);
    for action in root.actions.iter_mut().filter(|action| action.trigger != Trigger::Offer) {
        transform_action(&mut program, &variables, action);
    }
    result.procedures = program.procedures;
    saves::mark_writes_to_save(&mut result);
    operands::hoist_conflicting_operands(&mut result);
    result
}

/// Rewrites `action` so that it updates the state variables `variables` in place.
fn transform_action(program: &mut Program<'_>, variables: &BTreeSet<VarId>, action: &mut Action) {
    let machine = &program.system[program.system.root];
    let current = |var| Expr::new(ExprKind::After(var), machine[var].ty.clone(), machine[var].span);
    let mut block = std::mem::take(&mut action.body);
    visit::each_stmt_mut(&mut block, &mut |stmt| {
        if let StmtKind::Set(var, value) = &stmt.kind
            && variables.contains(var)
        {
            *stmt = assignment_stmt(&current(*var), value.clone());
        }
    });
    let mut body = Body::new(program, std::mem::take(&mut action.locals), None);
    for var in variables {
        let snapshot = body.take_snapshot(&current(*var));
        body::replace_variable_reads(&mut block, Root::When(*var), &snapshot.read);
        block.insert(0, snapshot.definition);
    }
    action.body = body.transform_block(block);
    action.locals = body.locals;
}
