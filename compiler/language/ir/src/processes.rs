//! Finds the process of the specification to which a statement of an action belongs.
//!
//! Lowering merges all classes of a location into one machine. Generated code separates them again,
//! to be easier to read. The results of this module decide only the layout of code, never its
//! meaning.

use std::collections::BTreeMap;
use std::slice;

use evc_base::Span;

use crate::borrows::mutably_borrowed_places;
use crate::expr::{Binary, Expr, ExprKind};
use crate::place::Root;
use crate::system::{Definition, DefinitionKind, Stmt, StmtKind, System, VarId};
use crate::visit;

/// Returns whether the installed machine has state variables of more than one process.
pub fn has_several_processes(system: &System) -> bool {
    let owners = system[system.root].vars.iter().filter_map(|var| class_at(system, var.span));
    let mut processes = owners.filter(|owner| owner.kind == DefinitionKind::Process);
    processes.next().is_some_and(|first| processes.any(|other| other != first))
}

/// Returns whether `stmt` only restricts its block to some locations, as in `Acceptor @ acceptors`.
pub fn is_placement(stmt: &Stmt) -> bool {
    /// Returns whether `condition` only tests that the machine's location is in bags that are
    /// parameters or state variables.
    fn is_membership(condition: &Expr) -> bool {
        match &condition.kind {
            ExprKind::And(a, b) | ExprKind::Or(a, b) => is_membership(a) && is_membership(b),
            ExprKind::Binary(Binary::Contains, group, loc) => {
                matches!(group.without_conversions().kind, ExprKind::Param(_) | ExprKind::When(_))
                    && loc.kind == ExprKind::SelfLoc
            }
            _ => false,
        }
    }
    matches!(&stmt.kind, StmtKind::If(condition, _, no)
        if no.is_empty() && is_membership(condition))
}

/// Returns whether `stmt` is code that the actions for all messages share: it steps spawned
/// machines, or tests for the first event.
pub fn is_common_to_all_messages(stmt: &Stmt) -> bool {
    let mut is_common = false;
    visit::each_stmt(slice::from_ref(stmt), &mut |stmt| match &stmt.kind {
        StmtKind::Step { .. } => is_common = true,
        StmtKind::If(test, ..) => {
            is_common |= visit::any_subexpr(test, &|kind| *kind == ExprKind::First)
        }
        _ => {}
    });
    is_common
}

/// Returns the class that `stmt`, a statement of the installed machine, belongs to. That is the
/// class whose state it changes. Otherwise it is the class whose source text contains most of its
/// expressions, or else a class whose state it reads.
pub fn owning_class<'s>(system: &'s System, stmt: &Stmt) -> Option<&'s Definition> {
    if is_common_to_all_messages(stmt) || is_placement(stmt) {
        return None;
    }
    let of_var = |var: VarId| class_at(system, system[system.root][var].span);
    let changed =
        mutably_borrowed_places(&system.procedures, stmt).into_iter().find_map(|place| match place
            .root
        {
            Root::After(var) => of_var(var),
            _ => None,
        });
    let mut counts = BTreeMap::<&Definition, usize>::new();
    let mut read = None;
    visit::each_expr(slice::from_ref(stmt), &mut |part| match part.kind {
        ExprKind::When(var) | ExprKind::After(var) => read = read.or_else(|| of_var(var)),
        // A path may have the span of its variable.
        _ if part.is_path() => {}
        _ => {
            if let Some(it) = class_at(system, part.span) {
                *counts.entry(it).or_default() += 1;
            }
        }
    });
    let written = counts.into_iter().max_by_key(|(_, count)| *count).map(|(class, _)| class);
    changed.or(written).or(read)
}

/// Returns the definition that contains `span`, unless it defines a plain value.
fn class_at(system: &System, span: Span) -> Option<&Definition> {
    system.definition_at(span).filter(|it| it.kind != DefinitionKind::Value)
}
