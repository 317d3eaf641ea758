//! Expressions without a value, which prevent a valid specification from running.

use std::collections::BTreeSet;

use crate::{DefId, Expr, ExprKind, Hir};
use evc_base::{Diagnostic, Span, codes};

/// The unfinished parts, and uses of constants without a definition, in the main class.
pub fn check(hir: &Hir) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut seen = BTreeSet::new();
    hir.main.iter().for_each(|main| look(hir, main, &mut seen, &mut found));
    found
}

fn look(hir: &Hir, root: &Expr, seen: &mut BTreeSet<DefId>, found: &mut Vec<Diagnostic>) {
    root.each(&mut |expr| match &expr.kind {
        ExprKind::Any(_) => found.push(hole(expr.span)),
        ExprKind::Constant(id, _) if !hir[*id].library => {
            found.push(undefined_constant(expr.span, &hir[*id].name, hir[*id].span));
        }
        ExprKind::Global(id, _) if seen.insert(*id) => look(hir, &hir[*id].body, seen, found),
        _ => {}
    });
}

/// A hole in a program to run.
fn hole(span: Span) -> Diagnostic {
    Diagnostic::error(codes::CANNOT_RUN, span, "`any` has no value at run time")
        .here("a placeholder for a value")
        .help("write the value that is meant")
}

/// A constant without a definition in a program to run.
fn undefined_constant(span: Span, name: &str, declared: Span) -> Diagnostic {
    let title = format!("the constant `{name}` has no value at run time");
    Diagnostic::error(codes::CANNOT_RUN, span, title)
        .here("used here")
        .label(declared, "declared without a value")
        .help(format!("define it with `let {name} = …`, or make it a `parameter`"))
}
