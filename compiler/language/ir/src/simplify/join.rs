//! Joins conditionals with the same condition.
//!
//! Lowering tests the conditions of each class separately, so an action becomes a sequence of many
//! conditionals. Locals and state do not change within an action, so a condition has the same value
//! everywhere, unless it tests for machines that are spawned or stepped in between. So neighbours
//! that begin with the same condition become one conditional, and a conditional that contains only
//! another becomes one with both conditions.
//!
//! *After this* no two neighbouring conditionals begin with the same condition, and none without an
//! alternative contains only another such conditional.

use crate::expr::{Expr, ExprKind};
use crate::frames;
use crate::system::{Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Joins the neighbouring conditionals that begin with the same condition, in `block` and all
/// nested blocks.
pub fn join_conditionals(block: &mut Vec<Stmt>) {
    split_conjunctions(block);
    join_neighbours(block);
    collapse_nested_ifs(block);
}

/// Rewrites each `if a & b { … }` without an `else` to `if a { if b { … } }`.
fn split_conjunctions(block: &mut [Stmt]) {
    for stmt in block {
        let span = stmt.span;
        for block in visit::blocks_mut(stmt) {
            split_conjunctions(block);
        }
        let StmtKind::If(condition, yes, no) = &mut stmt.kind else { continue };
        if !no.is_empty() {
            continue;
        }
        while let ExprKind::And(first, second) = &condition.kind {
            let first = (**first).clone();
            let second = (**second).clone();
            let inner = StmtKind::If(second, std::mem::take(yes), Vec::new());
            let mut inner = vec![Stmt { kind: inner, span }];
            split_conjunctions(&mut inner);
            *yes = inner;
            *condition = first;
        }
    }
}

/// Merges neighbouring conditionals with the same condition, unless the first can change that
/// condition.
fn join_neighbours(block: &mut Vec<Stmt>) {
    let mut joined: Vec<Stmt> = Vec::new();
    for stmt in block.drain(..) {
        match (joined.last_mut().map(|last| &mut last.kind), stmt) {
            (
                Some(StmtKind::If(same, yes, no)),
                Stmt { kind: StmtKind::If(condition, then, otherwise), .. },
            ) if same.is_same(&condition)
                && !frames::is_condition_changed_by(&condition, yes)
                && !frames::is_condition_changed_by(&condition, no) =>
            {
                yes.extend(then);
                no.extend(otherwise);
            }
            (_, stmt) => joined.push(stmt),
        }
    }
    for stmt in &mut joined {
        visit::blocks_mut(stmt).into_iter().for_each(join_neighbours);
    }
    *block = joined;
}

/// Rewrites each `if a { if b { … } }` without an `else` to `if a & b { … }`.
fn collapse_nested_ifs(block: &mut [Stmt]) {
    for stmt in block {
        for block in visit::blocks_mut(stmt) {
            collapse_nested_ifs(block);
        }
        let StmtKind::If(condition, yes, no) = &mut stmt.kind else { continue };
        let just_one = matches!(
            (&yes[..], &no[..]),
            ([Stmt { kind: StmtKind::If(_, _, otherwise), .. }], []) if otherwise.is_empty()
        );
        if just_one && let Some(Stmt { kind: StmtKind::If(second, then, _), .. }) = yes.pop() {
            // The two spans may be in different files, because one condition may come from the
            // library or an included file.
            let span = if condition.span.file == second.span.file {
                condition.span.to(second.span)
            } else {
                condition.span
            };
            let kind = ExprKind::And(condition.clone().into(), second.into());
            *condition = Expr::new(kind, Ty::Bool, span);
            *yes = then;
        }
    }
}
