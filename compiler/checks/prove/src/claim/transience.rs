//! Transient states: those that the main class has only in a sub-process, in a simulated location,
//! or until some event. The theory would describe a copy that sees all events.
//!
//! A proof has no parameters with which to evaluate the main class. So an argument counts as
//! transient if its function has any of these forms.

use std::collections::BTreeSet;

use evc_hir::{ClassForm, Expr, ExprKind, Hir};

/// Whether the main class uses a state, but nowhere surely from the first event to the last.
pub(super) fn is_transient(hir: &Hir, state: &Expr) -> bool {
    let place = declaration(hir, state).span;
    let offering = hir.enables.iter().map(|enable| &enable.class);
    let mut open: Vec<&Expr> = hir.main.iter().chain(offering).collect();
    let is_used = open.iter().any(|class| reaches(hir, class, |part| part.span == place));
    let mut seen = BTreeSet::new();
    while let Some(class) = open.pop() {
        match &class.kind {
            _ if class.span == place => return false,
            ExprKind::Global(id, _) => open.extend(seen.insert(*id).then_some(&hir[*id].body)),
            ExprKind::Delegate(spawner, _) => open.push(spawner),
            ExprKind::Apply(user, _) | ExprKind::Let(_, _, user) | ExprKind::LetRec(_, _, user)
                if reaches(hir, user, hides_events) =>
            {
                open.push(user);
            }
            _ if hides_events(class) => {}
            _ => class.each_child(&mut |child| open.push(child)),
        }
    }
    is_used
}

/// The expression that declares a state. All classes of a `process` have its place.
fn declaration<'h>(hir: &'h Hir, state: &'h Expr) -> &'h Expr {
    match &state.kind {
        ExprKind::Global(id, _) => declaration(hir, &hir[*id].body),
        ExprKind::Apply(inner, _) | ExprKind::Lambda(_, inner) | ExprKind::Let(_, _, inner) => {
            declaration(hir, inner)
        }
        _ => state,
    }
}

/// Whether a form gives a class in it only some of the events of its location.
fn hides_events(class: &Expr) -> bool {
    use ExprKind::{ClassRec, Delegate, Form, Simulated, Until};
    matches!(
        class.kind,
        Until(..) | Form(ClassForm::Once, _) | Simulated(..) | Delegate(..) | ClassRec(..)
    )
}

/// Whether an expression, or a definition that it uses, has a part that meets a condition.
fn reaches(hir: &Hir, expr: &Expr, is_it: impl Fn(&Expr) -> bool) -> bool {
    let mut found = false;
    for body in hir.definitions_in([expr]).into_iter().map(|id| &hir[id].body).chain([expr]) {
        body.each(&mut |part| found |= is_it(part));
    }
    found
}
