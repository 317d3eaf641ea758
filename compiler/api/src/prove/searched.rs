//! The claims that a proof file leaves to searches, with the word `only-searched`.

use evc_base::{Diagnostic, codes};
use evc_driver::Analysis;
use evc_hir::{DefId, Expr, ExprKind};

use crate::error::{Diagnostics, Result};

/// Removes these claims from a specification with its proof, and returns their names.
pub fn leave_out(Analysis { hir, sources, included, .. }: &mut Analysis) -> Result<Vec<String>> {
    let proof = *included.last().expect("the proof is the last text");
    let is_word = |function: &Expr| {
        matches!(function.kind, ExprKind::Constant(id, _)
            if hir[id].name == "only-searched" && sources.is_library(hir[id].span))
    };
    let claims = hir.guarantees.iter().map(|it| &it.proposition).filter(|it| it.span.file != proof);
    let claims: Vec<DefId> = claims.filter_map(definition).collect();
    let mut searched = Vec::new();
    let mut errors = Vec::new();
    for def in &hir.defs {
        let ExprKind::Apply(function, list) = &def.body.kind else { continue };
        if !is_word(function) {
            continue;
        }
        let elements = match &list.kind {
            ExprKind::List(elements) => elements,
            _ => std::slice::from_ref(&**list),
        };
        for element in elements {
            match definition(element).filter(|id| claims.contains(id)) {
                Some(id) if searched.contains(&id) => {}
                Some(id) => searched.push(id),
                None => {
                    let found = sources.quote(element.span);
                    let message =
                        format!("expected a guarantee of the specification, found `{found}`");
                    let error = Diagnostic::error(codes::NOT_YET, element.span, message);
                    errors.push(error.help("list names that follow its `guarantee`"));
                }
            }
        }
    }
    Diagnostics::new(sources, errors).into_warnings()?;
    hir.guarantees
        .retain(|it| definition(&it.proposition).is_none_or(|id| !searched.contains(&id)));
    let name = |id: DefId| match hir[id].include {
        Some(include) => format!("{}_{}", hir[include].name, hir[id].name),
        None => hir[id].name.to_string(),
    };
    Ok(searched.into_iter().map(name).collect())
}

/// The definition that a proposition names.
fn definition(proposition: &Expr) -> Option<DefId> {
    match &proposition.kind {
        ExprKind::Holds(inner) => definition(inner),
        ExprKind::Global(id, _) => Some(*id),
        _ => None,
    }
}
