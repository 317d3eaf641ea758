//! Moves the construction of a collection into the only branch that reads it.
//!
//! *After this* no definition builds a collection that only one branch of a later statement reads,
//! unless building it may fail or something changes in between.

use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Moves each definition of a collection into the only branch that reads it, in `block` and all
/// nested blocks.
pub fn sink_collection_definitions(block: &mut Vec<Stmt>) {
    // Go backward, so that a definition can move into the same branch as a later definition that
    // reads it.
    for at in (0..block.len()).rev() {
        if let Some((reader, branch)) = only_reading_branch(block, at) {
            let definition = block.remove(at);
            let reader = block.get_mut(reader - 1).expect("the reader follows the definition");
            let branch = visit::blocks_mut(reader).into_iter().nth(branch).expect("it was found");
            branch.insert(0, definition);
        }
    }
    block.iter_mut().flat_map(visit::blocks_mut).for_each(sink_collection_definitions);
}

/// If the collection defined at index `at` is read in only one branch of one later statement, and
/// can move there, returns the indices of that statement and that branch.
fn only_reading_branch(block: &[Stmt], at: usize) -> Option<(usize, usize)> {
    let StmtKind::Let(Pat::Local(local), value) = &block.get(at)?.kind else { return None };
    let is_lazy = |kind: &ExprKind| matches!(kind, ExprKind::Lazy(_));
    if !builds_collection(value) || value.may_fault() || visit::any_subexpr(value, &is_lazy) {
        return None;
    }
    let reads = |stmts: &[Stmt]| visit::reads_local(stmts, *local);
    let later = block.iter().enumerate().skip(at + 1);
    let (index, reader) = single_item(later.filter(|(_, stmt)| reads(std::slice::from_ref(stmt))))?;
    let (StmtKind::If(subject, ..) | StmtKind::Case(subject, _)) = &reader.kind else {
        return None;
    };
    let is_read =
        |kind: &ExprKind| matches!(kind, ExprKind::Local(id) | ExprKind::Lazy(id) if id == local);
    if visit::any_subexpr(subject, &is_read) || changes_state(block.get(at..index)?) {
        return None;
    }
    let (branch, _) =
        single_item(visit::blocks(reader).into_iter().enumerate().filter(|(_, it)| reads(it)))?;
    Some((index, branch))
}

/// Returns the item if `items` has exactly one.
fn single_item<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    let first = items.next()?;
    items.next().is_none().then_some(first)
}

fn builds_collection(value: &Expr) -> bool {
    matches!(value.ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..)) && !value.is_path()
}

/// Returns whether `stmts` set a variable, or spawn or step machines.
fn changes_state(stmts: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(stmts, &mut |stmt| {
        found |=
            matches!(stmt.kind, StmtKind::Set(..) | StmtKind::Spawn { .. } | StmtKind::Step { .. });
    });
    found
}
