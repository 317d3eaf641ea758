//! Determines whether a step may fail at run time. Such a step consumes its message but is not an
//! event. So a ranking has to assume that no step fails, unless the code rules that out.
//!
//! The analysis reads all code of the steps, whether or not a run reaches it. It
//! cannot read the functions that a configuration supplies, so each verdict assumes that they
//! return.

use std::collections::BTreeSet;

use evc_ir::ranges::Ranges;
use evc_ir::summaries::Summaries;
use evc_ir::{Expr, ExprKind, Stmt, StmtKind, System, visit};

/// Returns whether `system` contains an operation that may fail at run time. Recursion counts as
/// such an operation, because its depth and the number of its tail calls are limited.
pub(crate) fn may_fault(system: &System) -> bool {
    let root = &system[system.root];
    let mut stmts = Vec::new();
    for action in &root.actions {
        visit::each_stmt(&action.body, &mut |stmt| stmts.push(stmt));
    }
    if stmts.iter().copied().any(faults_by_itself) {
        return true;
    }

    let mut wholes = vec![&root.placement];
    wholes.extend(root.vars.iter().filter_map(|variable| variable.init.as_ref()));
    for action in &root.actions {
        wholes.extend(action.guard.iter().chain(action.key.iter().map(|(_, value)| value)));
    }
    wholes.extend(stmts.into_iter().flat_map(visit::exprs));
    // Functions that only constraints call are no part of a step.
    let mut called = BTreeSet::new();
    let mut exprs = Vec::new();
    while let Some(whole) = wholes.pop() {
        visit::each_subexpr(whole, &mut |expr| {
            if let ExprKind::Invoke(id, _) = expr.kind
                && called.insert(id)
            {
                wholes.push(&system[id].body);
            }
            exprs.push(expr);
        });
    }
    if called.iter().any(|id| system[*id].is_recursive) {
        return true;
    }
    let summaries = Summaries::with_ranges(&system.functions, Ranges::analyse(system));
    exprs.into_iter().any(|expr| match expr.kind {
        // These expressions only propagate the run-time error of another expression.
        ExprKind::Invoke(..) | ExprKind::Lazy(_) => false,
        _ => !applies_parameter(expr) && summaries.faults_by_itself(expr),
    })
}

/// Returns whether `stmt` itself may fail at run time, ignoring its expressions and nested blocks.
#[deny(clippy::wildcard_enum_match_arm)]
fn faults_by_itself(stmt: &Stmt) -> bool {
    match &stmt.kind {
        // A negative delay is a run-time error.
        StmtKind::Send { delay, .. } => {
            delay.as_ref().is_some_and(|delay| !matches!(delay.kind, ExprKind::Int(0..)))
        }
        // This analysis does not inspect the delay of a computed instruction or the code of other
        // machines, so both may fail.
        StmtKind::Perform(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => true,
        StmtKind::Let(..)
        | StmtKind::If(..)
        | StmtKind::Case(..)
        | StmtKind::For(..)
        | StmtKind::Set(..)
        | StmtKind::Yield(_)
        | StmtKind::Stop => false,
        StmtKind::InPlace(change) => change.panic_unexpected(),
    }
}

/// Whether an expression is a parameter, applied to any number of arguments.
fn applies_parameter(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Call(function, _) => applies_parameter(function),
        kind => matches!(kind, ExprKind::Param(_)),
    }
}
