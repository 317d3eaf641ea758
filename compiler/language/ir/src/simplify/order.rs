//! Moves updates after the reads of old values.
//!
//! Lowering writes the update of a state where it reaches the class, often before sends that read
//! the old state. An engine can change a state in place only if nothing reads the old value
//! afterwards, so an update moves down its block until a statement reads the new value.
//!
//! Definitions that name parts of the new state move down, too, until a statement reads them.
//!
//! An update that tests whether a group has machines stays before the statements that spawn or step
//! them.
//!
//! *After this* no update comes before a statement that could come before it.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind};
use crate::frames;
use crate::system::{LocalId, Stmt, StmtKind, VarId};
use crate::visit;

/// Moves each update down past the reads of the old value, in `block` and all nested blocks.
pub fn move_updates_late(block: &mut Vec<Stmt>) {
    for stmt in block.iter_mut() {
        visit::blocks_mut(stmt).into_iter().for_each(move_updates_late);
    }
    let mut ordered: Vec<Stmt> = Vec::with_capacity(block.len());
    // Go backward, so that each update is inserted among statements that are already ordered.
    for stmt in block.drain(..).rev() {
        let set = updated_variables(&stmt);
        let named = locals_bound_to_new_state(&stmt);
        let stays = |other: &Stmt| match &set {
            Some(set) => {
                updated_variables(other).is_some()
                    || reads_new_value_of(other, set)
                    || frames::tests_group_changed_by(&stmt, other)
            }
            None => {
                let other_reads =
                    |id: &LocalId| visit::reads_local(std::slice::from_ref(other), *id);
                named.is_empty()
                    || updated_variables(other).is_some()
                    || named.iter().any(other_reads)
            }
        };
        // `ordered` is reversed: its end is the next statement.
        let passed = ordered.iter().rev().take_while(|other| !stays(other)).count();
        let place = ordered.len() - passed;
        ordered.insert(place, stmt);
    }
    ordered.reverse();
    *block = ordered;
}

/// Returns the variables that `stmt` updates, or `None` if it updates none or has any other effect.
pub(super) fn updated_variables(stmt: &Stmt) -> Option<BTreeSet<VarId>> {
    match &stmt.kind {
        StmtKind::Set(id, _) => Some(BTreeSet::from([*id])),
        StmtKind::If(..) | StmtKind::Case(..) => {
            let mut all = BTreeSet::new();
            for stmt in visit::blocks(stmt).into_iter().flatten() {
                match &stmt.kind {
                    StmtKind::Let(..) => {}
                    _ => all.extend(updated_variables(stmt)?),
                }
            }
            (!all.is_empty()).then_some(all)
        }
        _ => None,
    }
}

/// Returns the locals that `stmt` binds to parts of a state variable's new value.
fn locals_bound_to_new_state(stmt: &Stmt) -> Vec<LocalId> {
    let mut named = Vec::new();
    if let StmtKind::Let(pat, Expr { kind: ExprKind::After(_), .. }) = &stmt.kind {
        visit::each_bound_local(pat, &mut |id| named.push(id));
    }
    named
}

/// Returns whether `stmt` reads the new value of one of `vars`.
fn reads_new_value_of(stmt: &Stmt, vars: &BTreeSet<VarId>) -> bool {
    let mut found = false;
    visit::each_expr(std::slice::from_ref(stmt), &mut |part| {
        found |= matches!(part.kind, ExprKind::After(id) if vars.contains(&id));
    });
    found
}
