//! The proofs that claims belong to, if one proof includes others.
//!
//! An included proof is checked again, for the whole system. So its lemmas hold there whatever the
//! including text sends to the included one. A `guarantee` names such a lemma, which brings the
//! claims above it along. Each proof assumes only its own lemmas and those that it names.

use std::collections::BTreeMap;

use evc_base::{FileId, SourceMap, Span};
use evc_hir::{DefId, Expr, ExprKind, Hir};

/// The place of a claim among the proofs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Home {
    /// The file of its proof, if that is an included one.
    included: Option<FileId>,
    /// Whether only that proof uses it.
    pub(crate) is_private: bool,
}

impl Home {
    /// Whether a claim with this home may assume one with another.
    pub(crate) fn sees(self, other: Self) -> bool {
        self.included == other.included || other.is_named()
    }

    fn is_named(self) -> bool {
        self.included.is_some() && !self.is_private
    }

    pub(crate) fn is_included(self) -> bool {
        self.included.is_some()
    }
}

/// The proofs of a specification.
pub(crate) struct Homes<'h> {
    sources: &'h SourceMap,
    specification: FileId,
    proof: Option<FileId>,
    /// The lemmas of included proofs that another proof names, with their places in a `guarantee`.
    named: BTreeMap<DefId, Span>,
}

impl<'h> Homes<'h> {
    pub(crate) fn new(
        hir: &Hir,
        sources: &'h SourceMap,
        specification: FileId,
        proof: Option<FileId>,
    ) -> Self {
        let mut homes = Self { sources, specification, proof, named: BTreeMap::new() };
        let propositions = hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
        let mut lemmas = BTreeMap::new();
        // An included text is checked before the one that includes it.
        for expr in propositions {
            let Some(id) = definition(expr).filter(|_| homes.is_in_proof(expr.span)) else {
                continue;
            };
            let own: &Span = lemmas.entry(id).or_insert(expr.span);
            if own.file != expr.span.file {
                homes.named.insert(id, *own);
            }
        }
        homes
    }

    /// Whether a place is in one of the proofs.
    pub(crate) fn is_in_proof(&self, span: Span) -> bool {
        Some(span.file) == self.proof || self.is_included(span.file)
    }

    fn is_included(&self, file: FileId) -> bool {
        let is_own = file == self.specification || Some(file) == self.proof;
        !is_own && self.sources.source(file).name.ends_with(".proof")
    }

    /// The home of the claim at a place; `None` if no proof needs it.
    pub(crate) fn of(&self, span: Span) -> Option<Home> {
        if !self.is_included(span.file) {
            return Some(Home::default());
        }
        let mut named = self.named.values().filter(|named| named.file == span.file);
        let is_private = !named.clone().any(|named| *named == span);
        let home = Home { included: Some(span.file), is_private };
        named.any(|named| span.start <= named.start).then_some(home)
    }

    /// The same for a proposition after `guarantee`. One that only names a lemma has no home.
    pub(crate) fn of_guarantee(&self, expr: &Expr) -> Option<Home> {
        let own = definition(expr).and_then(|id| self.named.get(&id));
        self.of(expr.span).filter(|_| own.is_none_or(|own| *own == expr.span))
    }
}

fn definition(expr: &Expr) -> Option<DefId> {
    let ExprKind::Global(id, _) = expr.kind else { return None };
    Some(id)
}
