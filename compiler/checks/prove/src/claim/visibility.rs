//! The visibility of lemmas, if one proof file includes others.
//!
//! An included proof is checked again, for the whole system. So its lemmas hold there, whatever the
//! including specification sends to the included one. A `guarantee` imports such a lemma by its
//! name, and the claims above that lemma are then proved too. Each proof assumes only its own
//! lemmas and imported lemmas.

use std::collections::BTreeMap;

use evc_base::{FileId, SourceMap, Span};
use evc_hir::{DefId, Expr, ExprKind, Hir};

/// One copy of a source file. A file that is included twice has two copies with the same spans.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Text {
    file: FileId,
    /// The number of earlier copies.
    copy: usize,
}

/// The position of a claim in one copy of a source file, which identifies the claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Place {
    text: Text,
    /// The claim's offset in the file.
    start: u32,
}

impl Place {
    /// Returns the position of `span` in the first copy of its file.
    pub(crate) fn in_first_copy(span: Span) -> Self {
        Self { text: Text { file: span.file, copy: 0 }, start: span.start }
    }
}

/// Converts the `spans` of all properties, or of all guarantees, in specification order, to their
/// positions. A repeated span belongs to the next copy of its file.
pub(crate) fn claim_positions(spans: impl Iterator<Item = Span>) -> impl Iterator<Item = Place> {
    let mut copies = BTreeMap::new();
    spans.map(move |span| {
        let copy = *copies.entry(span).and_modify(|copy| *copy += 1).or_insert(0);
        Place { text: Text { file: span.file, copy }, start: span.start }
    })
}

/// The visibility of a claim: its proof file, and whether other proofs may assume it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Visibility {
    /// The file of the claim's proof, if that proof is included by another.
    included: Option<Text>,
    /// Whether only the claim's own proof uses the claim.
    pub(crate) is_private: bool,
}

impl Visibility {
    /// Whether a claim with this visibility may assume a claim with the `other` one.
    pub(crate) fn may_assume(self, other: Self) -> bool {
        self.included == other.included || other.is_imported_by_name()
    }

    fn is_imported_by_name(self) -> bool {
        self.included.is_some() && !self.is_private
    }

    pub(crate) fn is_included(self) -> bool {
        self.included.is_some()
    }
}

/// The proof files of a specification.
pub(crate) struct ProofFiles<'h> {
    sources: &'h SourceMap,
    specification: FileId,
    proof: Option<FileId>,
    /// The lemmas of included proofs that another proof imports, each with the position of its own
    /// `guarantee`.
    named: BTreeMap<DefId, Place>,
}

impl<'h> ProofFiles<'h> {
    pub(crate) fn new(
        hir: &Hir,
        sources: &'h SourceMap,
        specification: FileId,
        proof: Option<FileId>,
    ) -> Self {
        let mut files = Self { sources, specification, proof, named: BTreeMap::new() };
        let propositions = hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
        let mut lemmas = BTreeMap::new();
        // An included file is checked before the file that includes it.
        for (expr, place) in
            propositions.clone().zip(claim_positions(propositions.map(|it| it.span)))
        {
            let Some(id) = referenced_definition(expr) else { continue };
            if !files.is_in_proof(expr.span) {
                continue;
            }
            let own: &Place = lemmas.entry(id).or_insert(place);
            if own.text.file != expr.span.file {
                files.named.insert(id, *own);
            }
        }
        files
    }

    /// Whether a span is in one of the proof files.
    pub(crate) fn is_in_proof(&self, span: Span) -> bool {
        Some(span.file) == self.proof || self.is_included_proof(span.file)
    }

    fn is_included_proof(&self, file: FileId) -> bool {
        let is_own = file == self.specification || Some(file) == self.proof;
        !is_own && self.sources.source(file).name.ends_with(".proof")
    }

    /// Returns the visibility of the claim at `place`, or `None` if no proof needs the claim.
    pub(crate) fn visibility_at(&self, place: Place) -> Option<Visibility> {
        if !self.is_included_proof(place.text.file) {
            return Some(Visibility::default());
        }
        let mut named = self.named.values().filter(|named| named.text == place.text);
        let is_private = !named.clone().any(|named| *named == place);
        let visibility = Visibility { included: Some(place.text), is_private };
        named.any(|named| place.start <= named.start).then_some(visibility)
    }

    /// Returns the visibility of the proposition `expr` of a `guarantee` at `place`. Returns `None`
    /// if no proof needs it, or if the `guarantee` only imports a lemma.
    pub(crate) fn guarantee_visibility(&self, expr: &Expr, place: Place) -> Option<Visibility> {
        let own = referenced_definition(expr).and_then(|id| self.named.get(&id));
        if own.is_some_and(|own| *own != place) {
            return None;
        }
        self.visibility_at(place)
    }
}

fn referenced_definition(expr: &Expr) -> Option<DefId> {
    let ExprKind::Global(id, _) = expr.kind else { return None };
    Some(id)
}
