//! Removes code without effect: unread locals and empty conditionals.
//!
//! A definition remains if its value may fail, because run-time errors are part of the meaning.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Pat};
use crate::locals;
use crate::system::{Action, LocalId, Stmt, StmtKind};
use crate::visit;

/// Removes the unread locals of `action`, and the statements that have no effect and cannot fail.
pub fn remove_dead_code(action: &mut Action) {
    loop {
        let before = count_stmts(&action.body);
        let read = locals_read_by(action);
        remove_dead_stmts(&mut action.body, &read);
        if count_stmts(&action.body) == before {
            prune_pattern(&mut action.pattern, &read);
            prune_exprs(&mut action.body, &read);
            return locals::compact_locals(action);
        }
    }
}

fn count_stmts(body: &[Stmt]) -> usize {
    let mut count = 0;
    visit::each_stmt(body, &mut |_| count += 1);
    count
}

fn locals_read_by(action: &Action) -> BTreeSet<LocalId> {
    let mut read = BTreeSet::new();
    let mut see = |part: &Expr| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            read.insert(id);
        }
    };
    let keys = action.key.iter().map(|(_, value)| value);
    for expr in keys.chain(&action.guard) {
        visit::each_subexpr(expr, &mut see);
    }
    visit::each_expr(&action.body, &mut see);
    read
}

/// Replaces the locals that are not in `read` by `_`, and removes the statements of `body` that
/// have no effect.
fn remove_dead_stmts(body: &mut Vec<Stmt>, read: &BTreeSet<LocalId>) {
    body.retain_mut(|stmt| {
        for pat in visit::stmt_patterns_mut(stmt) {
            prune_pattern(pat, read);
        }
        for inner in visit::blocks_mut(stmt) {
            remove_dead_stmts(inner, read);
        }
        must_keep_stmt(stmt)
    });
}

/// Returns whether `stmt` has an effect or may fail. As a side effect, it negates an `if` whose
/// first branch is empty, and swaps the branches.
fn must_keep_stmt(stmt: &mut Stmt) -> bool {
    match &mut stmt.kind {
        StmtKind::Let(pat, value) => *pat != Pat::Wild || value.may_fault(),
        StmtKind::If(condition, yes, no) => {
            if yes.is_empty() && !no.is_empty() {
                negate_in_place(condition);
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
        StmtKind::InPlace(change) => change.panic_unexpected(),
    }
}

/// Negates `condition`, by removing its outer negation or adding one.
fn negate_in_place(condition: &mut Expr) {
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
    visit::each_subexpr(expr, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            read.insert(id);
        }
    });
    visit::each_subexpr_mut(expr, &mut |part| {
        for pat in visit::patterns_mut(part) {
            prune_pattern(pat, &read);
        }
    });
}

/// Replaces the locals that are not in `read` by `_`, in the patterns inside the expressions of
/// `body`.
fn prune_exprs(body: &mut [Stmt], read: &BTreeSet<LocalId>) {
    for stmt in body {
        visit::each_in_stmt_mut(stmt, &mut |expr| {
            for pat in visit::patterns_mut(expr) {
                prune_pattern(pat, read);
            }
        });
    }
}

/// Replaces the locals of `pat` that are not in `read` by `_`.
fn prune_pattern(pat: &mut Pat, read: &BTreeSet<LocalId>) {
    match pat {
        Pat::Local(id) if !read.contains(id) => *pat = Pat::Wild,
        Pat::Tuple(parts) => {
            for part in parts.iter_mut() {
                prune_pattern(part, read);
            }
            if parts.iter().all(|part| *part == Pat::Wild) {
                *pat = Pat::Wild;
            }
        }
        Pat::Wild | Pat::Local(_) => {}
    }
}
