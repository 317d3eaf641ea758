//! Enumerates and renames the locals that code binds.

use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Action, LocalId, Stmt, StmtKind};
use crate::visit;

type Rename<'a> = &'a dyn Fn(LocalId) -> LocalId;

/// Calls `f` on every local that an expression binds.
pub fn bound_in_expr(expr: &Expr, f: &mut dyn FnMut(LocalId)) {
    visit::each_subexpr(expr, &mut |part| {
        for pat in visit::patterns(part) {
            visit::each_bound_local(pat, f);
        }
    });
}

/// Whether an expression binds any local.
pub fn binds_any_local(expr: &Expr) -> bool {
    let mut found = false;
    bound_in_expr(expr, &mut |_| found = true);
    found
}

/// Calls `f` on every local that a block binds.
pub fn bound_in_block(block: &[Stmt], f: &mut dyn FnMut(LocalId)) {
    visit::each_stmt(block, &mut |stmt| {
        for pat in visit::stmt_patterns(stmt) {
            visit::each_bound_local(pat, f);
        }
        if let StmtKind::Step { into: Some(id), .. } = stmt.kind {
            f(id);
        }
        for expr in visit::exprs(stmt) {
            bound_in_expr(expr, f);
        }
    });
}

/// Calls `f` on every local that an action binds.
pub fn bound_in_action(action: &Action, f: &mut dyn FnMut(LocalId)) {
    visit::each_bound_local(&action.pattern, f);
    let keys = action.key.iter().map(|(_, value)| value);
    for expr in keys.chain(&action.guard) {
        bound_in_expr(expr, f);
    }
    bound_in_block(&action.body, f);
}

/// Renumbers the locals in a pattern.
pub fn rename_pat(pat: &mut Pat, new_id: Rename<'_>) {
    match pat {
        Pat::Wild => {}
        Pat::Local(id) => *id = new_id(*id),
        Pat::Tuple(parts) => {
            for part in parts.iter_mut() {
                rename_pat(part, new_id);
            }
        }
    }
}

/// Renumbers the locals that an expression binds or reads.
pub fn rename_expr(expr: &mut Expr, new_id: Rename<'_>) {
    visit::each_subexpr_mut(expr, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = &mut part.kind {
            *id = new_id(*id);
        }
        for pat in visit::patterns_mut(part) {
            rename_pat(pat, new_id);
        }
    });
}

/// Renumbers the locals that a block binds or reads.
pub fn rename_block(body: &mut [Stmt], new_id: Rename<'_>) {
    for stmt in body {
        for expr in visit::exprs_mut(stmt) {
            rename_expr(expr, new_id);
        }
        for pat in visit::stmt_patterns_mut(stmt) {
            rename_pat(pat, new_id);
        }
        if let StmtKind::Step { into: Some(id), .. } = &mut stmt.kind {
            *id = new_id(*id);
        }
        for block in visit::blocks_mut(stmt) {
            rename_block(block, new_id);
        }
    }
}
