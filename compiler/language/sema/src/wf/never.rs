//! Warns about classes that can never produce a value.

use evc_base::Diagnostic;

use super::firing::{Events, Firings};
use super::own_exprs;
use crate::hir::{ClassForm, Expr, ExprKind, Hir};
use crate::problems;

/// Returns a warning for each class that can never produce although its parts can, so that only the
/// innermost cause is reported.
pub(super) fn collect_warnings<'h>(hir: &'h Hir, firings: &mut Firings<'h>) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for root in own_exprs(hir) {
        root.for_each_subexpr(&mut |expr| found.extend(diagnose_silent_class(hir, firings, expr)));
    }
    found
}

/// Returns a warning if the class `expr` never produces although the classes that it is built from
/// do.
fn diagnose_silent_class<'h>(
    hir: &'h Hir,
    firings: &mut Firings<'h>,
    expr: &'h Expr,
) -> Option<Diagnostic> {
    match &expr.kind {
        ExprKind::Compose(_, inputs, prior) => {
            let parts: Vec<_> = inputs.iter().map(|input| firings.firing_of(input).may).collect();
            if parts.iter().any(Events::is_empty) || !firings.firing_of(expr).may.is_empty() {
                return None;
            }
            if let Some(prior) = prior.as_ref().filter(|prior| prior.default.is_none()) {
                return Some(problems::prior_without_default(prior.span));
            }
            let together = parts.iter().try_fold(None, |all: Option<Events>, part| match all {
                None => Some(Some(part.clone())),
                Some(all) if all.is_empty() => None,
                Some(all) => Some(Some(all.intersection(part))),
            });
            if together.flatten().is_some_and(|together| !together.is_empty()) {
                return Some(problems::always_empty_bag(expr.span));
            }
            let parts = inputs.iter().zip(parts).filter(|(_, part)| !part.any);
            let places = parts.map(|(input, part)| (input.span, describe_events(hir, &part)));
            Some(problems::inputs_never_coincide(expr.span, places.collect()))
        }
        ExprKind::At(class, places) => {
            let nowhere = matches!(&places.kind, ExprKind::Bag(places) if places.is_empty());
            (nowhere && !firings.firing_of(class).may.is_empty())
                .then(|| problems::placed_nowhere(expr.span, places.span))
        }
        ExprKind::Form(ClassForm::Skip, inner) => {
            let skipped = firings.firing_of(expr).may.is_empty();
            (skipped && !firings.firing_of(inner).may.is_empty())
                .then(|| problems::skips_only_event(expr.span, inner.span))
        }
        _ => None,
    }
}

/// Formats `events` as a label such as "produces at `ping` or the first event only".
fn describe_events(hir: &Hir, events: &Events) -> String {
    let mut parts: Vec<_> =
        events.headers.iter().map(|id| format!("`{}`", hir[*id].name)).collect();
    if events.first {
        parts.push("the first event".to_owned());
    }
    format!("produces at {} only", parts.join(" or "))
}
