//! Expressions without a value, which prevent a valid specification from running.

use std::collections::BTreeSet;

use crate::{DefId, Expr, ExprKind, Hir};
use evc_base::{Diagnostic, Span, codes};

/// Reports each `any(…)` and each use of an undefined constant that the main class depends on.
pub fn check_runnable(hir: &Hir) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut seen = BTreeSet::new();
    if let Some(main) = &hir.main {
        report_valueless(hir, main, &mut seen, &mut found);
    }
    found
}

/// Adds to `found` an error for each valueless expression in `root` and in the definitions that it
/// uses. Definitions in `seen` are skipped.
fn report_valueless(
    hir: &Hir,
    root: &Expr,
    seen: &mut BTreeSet<DefId>,
    found: &mut Vec<Diagnostic>,
) {
    root.for_each_subexpr(&mut |expr| match &expr.kind {
        ExprKind::Any(_) => found.push(placeholder_error(expr.span)),
        ExprKind::Constant(id, _) if !hir[*id].library => {
            found.push(undefined_constant_error(expr.span, &hir[*id].name, hir[*id].span));
        }
        ExprKind::Global(id, _) if seen.insert(*id) => {
            report_valueless(hir, &hir[*id].body, seen, found)
        }
        _ => {}
    });
}

/// Returns the error for an `any(…)` placeholder in a program that is to be run.
fn placeholder_error(span: Span) -> Diagnostic {
    Diagnostic::error(codes::CANNOT_RUN, span, "`any` has no value at run time")
        .here("a placeholder for a value")
        .help("write the value that is meant")
}

/// Returns the error for a constant without a definition in a program that is to be run.
fn undefined_constant_error(span: Span, name: &str, declared: Span) -> Diagnostic {
    let title = format!("the constant `{name}` has no value at run time");
    Diagnostic::error(codes::CANNOT_RUN, span, title)
        .here("used here")
        .label(declared, "declared without a value")
        .help(format!("define it with `let {name} = …`, or make it a `parameter`"))
}
