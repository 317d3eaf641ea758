//! Updates in place: turns the functions that return the next state into procedures that change it.
//!
//! A text threads a record through small functions, each of which returns the next version and the
//! instructions to send. Evaluated as written, each version is a copy, and each bag an allocation.
//! This transformation applies to the large [`variables`] of the installed machine:
//!
//! 1. `sublists` gives `tl` the form of `drop`. `normal` gives definitions a form in which each
//!    version of a record has a name, `lookups` brings the keys and defaults of lookups together
//!    with them, and `inspected` lets code read lists where they are.
//! 2. `expand` turns the assignment of a value into the writes of what differs, and a bag of
//!    instructions into sends (destination-driven code generation). All code still reads
//!    *snapshots*: locals with a copy of a place. Places reach into payloads and entries
//!    (`partial`), also those that a function gets as an argument of their own (`residents`).
//! 3. `coalesce` computes a version in the place to which it is assigned later, and sends a bag
//!    where it is defined, if no other write or send lies in between. `idle` removes the
//!    assignments of values that are there already, and `tuples` divides those of whole tuples.
//! 4. `snapshots` moves each read of a snapshot before the writes that would change it, or copies
//!    just that part. Then the code reads the places themselves.
//! 5. `last_uses` lets a value be stored after its other reads, so that it needs no copy.
//! 6. `saves` marks the writes that a fault can follow, and `operands` evaluates those operands
//!    first that would borrow a place while it changes.
//!
//! Where the condition of a step fails, the code stays as it is, and copies. In every build,
//! [`validated`](crate::validated) checks the results of all steps but `sublists`.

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
pub use body::Reach;
use body::{Body, Program, assignment};
pub use sublists::prepare_sublists;

/// The variables of the installed machine that are updated in place.
pub fn variables(system: &System) -> BTreeSet<VarId> {
    let mut found = BTreeSet::new();
    for action in &system[system.root].actions {
        visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
            StmtKind::Set(var, value) if is_large(system, &value.ty) => found.extend([*var]),
            _ => {}
        });
    }
    found
}

/// Whether a type is or contains a large record, a list or a bag, and its parts can be places.
fn is_large(system: &System, ty: &Ty) -> bool {
    let mut is_costly = |part: &Ty| part.is_large_record() || part.element().is_some();
    match ty {
        Ty::Record(..) | Ty::Map(..) | Ty::Sum(..) | Ty::Named(_) | Ty::List(_) | Ty::Bag(_) => {
            system.any_type(ty, &mut is_costly)
        }
        _ => ty.is_large_tuple(),
    }
}

/// Brings a system into the form that [`transform`] needs. Its meaning stays.
pub fn normalise(system: &mut System, reach: Reach) {
    let variables = &variables(system);
    normal::normalise(system, variables);
    lookups::normalise(system, variables);
    if reach == Reach::All {
        inspected::normalise(system);
        // The new definitions of sublists move to their reads.
        normal::substitute_trivial_definitions(system, variables);
    }
}

/// The system that does in place what a [normalised](normalise) one does.
pub fn transform(system: &System, reach: Reach) -> System {
    let summaries = Summaries::of(&system.functions);
    let mut program = Program::new(system, &summaries, reach);
    let mut result = system.clone();
    let root = result.machines.get_mut(system.root.index()).expect("a system has its root");
    let variables = variables(system);
    for action in root.actions.iter_mut().filter(|action| action.trigger != Trigger::Offer) {
        transform_action(&mut program, &variables, action);
    }
    result.procedures = program.procedures;
    saves::mark(&mut result);
    operands::separate(&mut result);
    result
}

fn transform_action(program: &mut Program<'_>, variables: &BTreeSet<VarId>, action: &mut Action) {
    let machine = &program.system[program.system.root];
    let current = |var| Expr::new(ExprKind::After(var), machine[var].ty.clone(), machine[var].span);
    let mut block = std::mem::take(&mut action.body);
    visit::each_stmt_mut(&mut block, &mut |stmt| {
        if let StmtKind::Set(var, value) = &stmt.kind
            && variables.contains(var)
        {
            *stmt = assignment(&current(*var), value.clone());
        }
    });
    let mut body = Body::new(program, std::mem::take(&mut action.locals), None);
    for var in variables {
        let snapshot = body.snapshot(&current(*var));
        body::replace_root(&mut block, Root::When(*var), &snapshot.read);
        block.insert(0, snapshot.definition);
    }
    action.body = body.transform(block);
    action.locals = body.locals;
}
