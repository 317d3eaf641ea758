//! Removes code without effect: unread locals and empty conditionals.
//!
//! Definitions whose values may fault remain, because faults are part of the meaning.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Pat};
use crate::locals;
use crate::system::{Action, LocalId, Stmt, StmtKind};
use crate::visit;

/// Removes the dead code of an action.
pub fn run(action: &mut Action) {
    loop {
        let before = size(&action.body);
        let read = read_locals(action);
        block(&mut action.body, &read);
        if size(&action.body) == before {
            prune(&mut action.pattern, &read);
            prune_exprs(&mut action.body, &read);
            return locals::compact(action);
        }
    }
}

fn size(body: &[Stmt]) -> usize {
    let mut count = 0;
    visit::each_stmt(body, &mut |_| count += 1);
    count
}

fn read_locals(action: &Action) -> BTreeSet<LocalId> {
    let mut read = BTreeSet::new();
    let mut see = |part: &Expr| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            read.insert(id);
        }
    };
    let keys = action.key.iter().map(|(_, value)| value);
    keys.chain(&action.guard).for_each(|expr| visit::each(expr, &mut see));
    visit::each_expr(&action.body, &mut see);
    read
}

fn block(body: &mut Vec<Stmt>, read: &BTreeSet<LocalId>) {
    body.retain_mut(|stmt| {
        visit::stmt_patterns_mut(stmt).into_iter().for_each(|pat| prune(pat, read));
        visit::blocks_mut(stmt).into_iter().for_each(|inner| block(inner, read));
        does_something(stmt)
    });
}

/// Whether a statement has an effect or may fault.
fn does_something(stmt: &mut Stmt) -> bool {
    match &mut stmt.kind {
        StmtKind::Let(pat, value) => *pat != Pat::Wild || value.may_fault(),
        StmtKind::If(condition, yes, no) => {
            if yes.is_empty() && !no.is_empty() {
                negate(condition);
                std::mem::swap(yes, no);
            }
            !yes.is_empty() || condition.may_fault()
        }
        StmtKind::Case(value, arms) => {
            arms.iter().any(|(_, block)| !block.is_empty()) || value.may_fault()
        }
        StmtKind::For(_, bag, inner) => !inner.is_empty() || bag.may_fault(),
        StmtKind::Step { .. }
        | StmtKind::Set(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Yield(_)
        | StmtKind::Spawn { .. }
        | StmtKind::Stop => true,
        StmtKind::InPlace(change) => change.unexpected(),
    }
}

/// Negates a condition, so that the first branch is the only one.
fn negate(condition: &mut Expr) {
    use crate::expr::Unary;
    let ty = condition.ty.clone();
    let span = condition.span;
    let inner = std::mem::replace(condition, Expr::new(ExprKind::Unit, ty.clone(), span));
    let origin = inner.origin.negated();
    *condition = match inner.kind {
        ExprKind::Unary(Unary::Not, operand) => *operand,
        kind => {
            let operand = Expr { kind, ..inner };
            Expr { kind: ExprKind::Unary(Unary::Not, operand.into()), ty, span, origin }
        }
    };
}

/// Replaces locals that an expression binds and never reads by `_`.
pub(super) fn prune_unread(expr: &mut Expr) {
    let mut read = BTreeSet::new();
    visit::each(expr, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            read.insert(id);
        }
    });
    visit::each_mut(expr, &mut |part| {
        visit::patterns_mut(part).into_iter().for_each(|pat| prune(pat, &read));
    });
}

/// Replaces unread locals in the expressions of a block by `_`.
fn prune_exprs(body: &mut [Stmt], read: &BTreeSet<LocalId>) {
    for stmt in body {
        visit::each_in_stmt_mut(stmt, &mut |expr| {
            visit::patterns_mut(expr).into_iter().for_each(|pat| prune(pat, read));
        });
    }
}

/// Replaces unread locals in a pattern by `_`.
fn prune(pat: &mut Pat, read: &BTreeSet<LocalId>) {
    match pat {
        Pat::Local(id) if !read.contains(id) => *pat = Pat::Wild,
        Pat::Tuple(parts) => {
            parts.iter_mut().for_each(|part| prune(part, read));
            if parts.iter().all(|part| *part == Pat::Wild) {
                *pat = Pat::Wild;
            }
        }
        Pat::Wild | Pat::Local(_) => {}
    }
}
