//! Inlines a local that holds a condition and is read once.
//!
//! If several classes depend on a condition, lowering binds it to a local. After the conditionals
//! that test it are joined, usually only one is left, which is easier to read with the condition in
//! it.
//!
//! *After this* no local holds a comparison that is read only once.

use std::collections::BTreeMap;

use crate::expr::{Expr, ExprKind, Pat, Unary};
use crate::system::{Action, LocalId, StmtKind};
use crate::visit;

/// Inlines each local of `action` that holds a condition and is read only once. The definitions
/// remain, unread.
pub fn inline_single_use_conditions(action: &mut Action) {
    while let Some((id, condition)) = find_single_use_condition(action) {
        for stmt in &mut action.body {
            visit::each_in_stmt_mut(stmt, &mut |part| {
                if part.kind == ExprKind::Local(id) {
                    *part = condition.clone();
                }
            });
        }
    }
}

/// Returns the first local of `action` that holds a condition and is read exactly once, with that
/// condition.
fn find_single_use_condition(action: &Action) -> Option<(LocalId, Expr)> {
    let mut reads: BTreeMap<LocalId, usize> = BTreeMap::new();
    visit::each_expr(&action.body, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            *reads.entry(id).or_default() += 1;
        }
    });
    let mut found = None;
    visit::each_stmt(&action.body, &mut |stmt| {
        if let StmtKind::Let(Pat::Local(id), value) = &stmt.kind
            && reads.get(id) == Some(&1)
            && !value.is_atomic()
            && is_inlinable_condition(value)
        {
            found.get_or_insert_with(|| (*id, value.clone()));
        }
    });
    found
}

/// Returns whether `expr` consists of comparisons, has the same value anywhere in an action, and
/// cannot fail.
fn is_inlinable_condition(expr: &Expr) -> bool {
    let compares = match &expr.kind {
        ExprKind::And(..) | ExprKind::Or(..) | ExprKind::Unary(Unary::Not, _) => true,
        ExprKind::Binary(op, ..) => op.is_comparison(),
        ExprKind::Tuple(_) => true,
        ExprKind::After(_) => false,
        _ => expr.is_atomic(),
    };
    compares && visit::parts(expr).into_iter().all(is_inlinable_condition)
}
