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

/// Joins the conditionals of a block and of all blocks in it.
pub fn run(block: &mut Vec<Stmt>) {
    split(block);
    join(block);
    collapse(block);
}

/// Splits conjunctions into nested conditionals, where there is no alternative.
fn split(block: &mut [Stmt]) {
    for stmt in block {
        let span = stmt.span;
        visit::blocks_mut(stmt).into_iter().for_each(|block| split(block));
        let StmtKind::If(condition, yes, no) = &mut stmt.kind else { continue };
        if !no.is_empty() {
            continue;
        }
        while let ExprKind::And(first, second) = &condition.kind {
            let first = (**first).clone();
            let second = (**second).clone();
            let inner = StmtKind::If(second, std::mem::take(yes), Vec::new());
            let mut inner = vec![Stmt { kind: inner, span }];
            split(&mut inner);
            *yes = inner;
            *condition = first;
        }
    }
}

/// Joins neighbours with equal conditions.
fn join(block: &mut Vec<Stmt>) {
    let mut joined: Vec<Stmt> = Vec::new();
    for stmt in block.drain(..) {
        match (joined.last_mut().map(|last| &mut last.kind), stmt) {
            (
                Some(StmtKind::If(same, yes, no)),
                Stmt { kind: StmtKind::If(condition, then, otherwise), .. },
            ) if same.is_same(&condition)
                && !frames::is_changed(&condition, yes)
                && !frames::is_changed(&condition, no) =>
            {
                yes.extend(then);
                no.extend(otherwise);
            }
            (_, stmt) => joined.push(stmt),
        }
    }
    for stmt in &mut joined {
        visit::blocks_mut(stmt).into_iter().for_each(join);
    }
    *block = joined;
}

/// Merges a conditional that contains only another one into a conditional with both conditions.
fn collapse(block: &mut [Stmt]) {
    for stmt in block {
        visit::blocks_mut(stmt).into_iter().for_each(|block| collapse(block));
        let StmtKind::If(condition, yes, no) = &mut stmt.kind else { continue };
        let just_one = matches!(
            (&yes[..], &no[..]),
            ([Stmt { kind: StmtKind::If(_, _, otherwise), .. }], []) if otherwise.is_empty()
        );
        if just_one && let Some(Stmt { kind: StmtKind::If(second, then, _), .. }) = yes.pop() {
            // One of them may come from the library or from an included text.
            let span = match condition.span.file == second.span.file {
                true => condition.span.to(second.span),
                false => condition.span,
            };
            let kind = ExprKind::And(condition.clone().into(), second.into());
            *condition = Expr::new(kind, Ty::Bool, span);
            *yes = then;
        }
    }
}
