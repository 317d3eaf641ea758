//! Detects transient states: states that the main class runs only in a sub-process, in a simulated
//! location, or until some event. For such a state, the theory would wrongly describe a copy that
//! sees all events.
//!
//! A proof has no parameter values with which to evaluate the main class. So an argument counts as
//! transient if the function that it is passed to contains any of these constructs.

use std::collections::BTreeSet;

use evc_hir::{ClassForm, Expr, ExprKind, Hir};

/// Returns whether the main class uses `state`, but no use is certain to run from the first event
/// to the last.
pub(super) fn is_transient(hir: &Hir, state: &Expr) -> bool {
    let place = state_declaration(hir, state).span;
    let offering = hir.enables.iter().map(|enable| &enable.class);
    let mut open: Vec<&Expr> = hir.main.iter().chain(offering).collect();
    let is_used =
        open.iter().any(|class| any_reachable_expr(hir, class, |part| part.span == place));
    let mut seen = BTreeSet::new();
    while let Some(class) = open.pop() {
        match &class.kind {
            _ if class.span == place => return false,
            ExprKind::Global(id, _) => open.extend(seen.insert(*id).then_some(&hir[*id].body)),
            ExprKind::Delegate(spawner, _) => open.push(spawner),
            ExprKind::Apply(user, _) | ExprKind::Let(_, _, user) | ExprKind::LetRec(_, _, user)
                if any_reachable_expr(hir, user, hides_events) =>
            {
                open.push(user);
            }
            _ if hides_events(class) => {}
            _ => class.for_each_child(&mut |child| open.push(child)),
        }
    }
    is_used
}

/// Returns the expression that declares `state`, looking through definitions, applications, lambdas
/// and `let`. All classes of one `process` share the span of that expression.
fn state_declaration<'h>(hir: &'h Hir, state: &'h Expr) -> &'h Expr {
    match &state.kind {
        ExprKind::Global(id, _) => state_declaration(hir, &hir[*id].body),
        ExprKind::Apply(inner, _) | ExprKind::Lambda(_, inner) | ExprKind::Let(_, _, inner) => {
            state_declaration(hir, inner)
        }
        _ => state,
    }
}

/// Returns whether `class` is a combinator, such as `until` or `Once`, that passes only some of its
/// location's events to an inner class.
fn hides_events(class: &Expr) -> bool {
    use ExprKind::{ClassRec, Delegate, Form, Simulated, Until};
    matches!(
        class.kind,
        Until(..) | Form(ClassForm::Once, _) | Simulated(..) | Delegate(..) | ClassRec(..)
    )
}

/// Returns whether any subexpression of `expr`, or of a definition that `expr` uses, satisfies
/// `is_it`.
fn any_reachable_expr(hir: &Hir, expr: &Expr, is_it: impl Fn(&Expr) -> bool) -> bool {
    let mut found = false;
    for body in hir.definitions_used_by([expr]).into_iter().map(|id| &hir[id].body).chain([expr]) {
        body.for_each_subexpr(&mut |part| found |= is_it(part));
    }
    found
}
