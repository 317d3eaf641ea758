//! Warns about sends with a negative delay.

use evc_base::Diagnostic;

use super::own_exprs;
use crate::hir::{Builtin, Component, Expr, ExprKind, Hir};
use crate::problems;

/// Returns a warning for each delayed send or broadcast whose delay is a negative literal.
pub(super) fn collect_warnings(hir: &Hir) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut check = |expr: &Expr| {
        let ExprKind::Apply(function, delay) = &expr.kind else { return };
        let delayed = [Component::SendAfter, Component::BroadcastAfter];
        if let ExprKind::Component(_, component) = function.kind
            && delayed.contains(&component)
            && is_negative_literal(delay)
        {
            found.push(problems::negative_delay(delay.span));
        }
    };
    for expr in own_exprs(hir) {
        expr.for_each_subexpr(&mut check);
    }
    found
}

fn is_negative_literal(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Int(value) => *value < 0,
        ExprKind::Apply(function, operand) => {
            matches!(function.kind, ExprKind::Builtin(Builtin::Negate))
                && matches!(operand.kind, ExprKind::Int(value) if value > 0)
        }
        _ => false,
    }
}
