//! Handles the claims that a proof file marks as `only-searched`, which leaves them to state-space
//! searches.

use evc_base::{Diagnostic, FileId, SourceMap, codes};
use evc_driver::Analysis;
use evc_hir::{ConstantId, DefId, Expr, ExprKind, Hir, IncludeId, ParamId};

use crate::error::{Diagnostics, Result};

/// The declaration to which the name of a claim refers.
#[derive(PartialEq, Eq)]
enum Declaration {
    Definition(DefId),
    Parameter(ParamId),
    Constant(ConstantId),
    /// The property or the refinement with this full name.
    Named(String),
}

impl Declaration {
    /// Returns the declaration that `proposition` names, where `proposition` follows `guarantee` or
    /// `only-searched`.
    fn named_by(proposition: &Expr) -> Option<Self> {
        match &proposition.kind {
            ExprKind::Holds(inner) => Self::named_by(inner),
            ExprKind::Global(id, _) => Some(Self::Definition(*id)),
            ExprKind::Param(id) => Some(Self::Parameter(*id)),
            ExprKind::Constant(id, _) => Some(Self::Constant(*id)),
            ExprKind::Any(inner) if let ExprKind::Tok(name) = &inner.kind => {
                Some(Self::Named(name.to_string()))
            }
            _ => None,
        }
    }

    fn name(&self, hir: &Hir) -> String {
        match self {
            Self::Definition(id) => qualified_name(hir, hir[*id].include, &hir[*id].name),
            Self::Parameter(id) => hir[*id].name.to_string(),
            Self::Constant(id) => hir[*id].name.to_string(),
            Self::Named(name) => name.clone(),
        }
    }
}

/// Removes the `only-searched` claims from a specification that was analysed with its proof, and
/// returns their names. A claim with a ranking is kept, because the proof is about that claim and
/// its `guarantee` determines the assumptions.
pub fn remove_only_searched_claims(
    Analysis { hir, sources, included, .. }: &mut Analysis,
) -> Result<Vec<String>> {
    let proof = *included.last().expect("the proof is the last text");
    let mut searched = only_searched_claims(hir, sources, proof)?;
    let ranked = ranked_claims(hir, sources, proof);
    searched.retain(|claim| !ranked.contains(claim));

    let is_named = |name: String| searched.contains(&Declaration::Named(name));
    let mut properties = std::mem::take(&mut hir.properties);
    properties
        .retain(|it| it.span.file == proof || !is_named(qualified_name(hir, it.include, &it.name)));
    hir.properties = properties;
    hir.refinements.retain(|it| !is_named(it.name.to_string()));
    hir.guarantees.retain(|it| {
        Declaration::named_by(&it.proposition).is_none_or(|it| !searched.contains(&it))
    });
    Ok(searched.iter().map(|claim| claim.name(hir)).collect())
}

/// Collects the claims in all `only-searched` lists, without duplicates. Fails if an entry is not a
/// claim of the specification.
fn only_searched_claims(hir: &Hir, sources: &SourceMap, proof: FileId) -> Result<Vec<Declaration>> {
    let is_word = |function: &Expr| {
        matches!(function.kind, ExprKind::Constant(id, _)
            if hir[id].name == "only-searched" && sources.is_library(hir[id].span))
    };
    let claims = claims_of_specification(hir, proof);
    let mut listed = Vec::new();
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
            match Declaration::named_by(element).filter(|claim| claims.contains(claim)) {
                Some(claim) if listed.contains(&claim) => {}
                Some(claim) => listed.push(claim),
                None => {
                    let found = sources.quote(element.span);
                    let message = format!("expected a claim of the specification, found `{found}`");
                    let error = Diagnostic::error(codes::NOT_YET, element.span, message);
                    errors
                        .push(error.help("list names of its guarantees, properties or `refines`"));
                }
            }
        }
    }
    Diagnostics::new(sources, errors).into_warnings()?;
    Ok(listed)
}

/// All claims that are not in the file `proof`.
fn claims_of_specification(hir: &Hir, proof: FileId) -> Vec<Declaration> {
    let guarantees = hir.guarantees.iter().map(|it| &it.proposition);
    let guarantees =
        guarantees.filter(|it| it.span.file != proof).filter_map(Declaration::named_by);
    let properties = hir.properties.iter().filter(|it| it.is_claim() && it.span.file != proof);
    let properties = properties.map(|it| qualified_name(hir, it.include, &it.name));
    let refinements = hir.refinements.iter().map(|it| it.name.to_string());
    guarantees.chain(properties.chain(refinements).map(Declaration::Named)).collect()
}

/// The claims that follow the word `ranking` in the file `proof`.
fn ranked_claims(hir: &Hir, sources: &SourceMap, proof: FileId) -> Vec<Declaration> {
    let mut ranked = Vec::new();
    for def in hir.defs.iter().filter(|def| def.span.file == proof) {
        def.body.for_each_subexpr(&mut |part| {
            if let ExprKind::Apply(function, claim) = &part.kind
                && let ExprKind::Global(id, _) = function.kind
                && hir[id].name == "ranking"
                && sources.is_library(hir[id].span)
            {
                ranked.extend(Declaration::named_by(claim));
            }
        });
    }
    ranked
}

/// Returns `name` with the prefix of its include, if it has one: `INCLUDE_name`.
fn qualified_name(hir: &Hir, include: Option<IncludeId>, name: &str) -> String {
    include.map_or_else(|| name.to_owned(), |id| format!("{}_{name}", hir[id].name))
}
