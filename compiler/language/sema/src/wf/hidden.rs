//! Variables of patterns that hide a constructor.

use evc_base::Diagnostic;

use super::own_exprs;
use crate::hir::{Expr, ExprKind, Hir, LocalId, TypeDefKind};
use crate::problems;
use crate::ty::{Con, View};

/// Reports each variable in an arm of a `case` that has the name of a constructor of its type. It
/// matches every value, and not only that constructor.
pub(super) fn check(hir: &Hir) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut check = |expr: &Expr| {
        let ExprKind::Case(_, arms) = &expr.kind else { return };
        for (pat, _) in arms {
            pat.each_variable(&mut |id| found.extend(hiding(hir, id)));
        }
    };
    own_exprs(hir).for_each(|expr| expr.each(&mut check));
    found
}

fn hiding(hir: &Hir, id: LocalId) -> Option<Diagnostic> {
    let local = &hir[id];
    let name = &local.name;
    let help = match hir.types.view(local.scheme.ty) {
        View::Con(Con::Sum, _) if name == "none" => "write `import none`".to_owned(),
        View::Con(Con::Named(id, _), _)
            if let TypeDefKind::Data(constructors) = &hir[*id].kind
                && constructors.iter().any(|constructor| constructor.name == *name) =>
        {
            format!("match the constructor with its argument, as in `{name} _`")
        }
        _ => return None,
    };
    Some(problems::hidden_constructor(local.span, name, help))
}
