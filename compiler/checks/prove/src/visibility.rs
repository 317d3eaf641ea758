//! The visibility of lemmas, if one proof file includes others.
//!
//! An included proof is checked again, for the whole system. So its lemmas hold there whatever the
//! including text sends to the included one. A `guarantee` imports such a lemma by its name, and
//! the claims above that lemma are then proved too. Each proof assumes only its own lemmas and
//! imported ones.

use std::collections::BTreeMap;

use evc_base::{FileId, SourceMap, Span};
use evc_hir::{DefId, Expr, ExprKind, Hir};

/// One copy of a text. A text that is included twice has two, with the same spans.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Text {
    file: FileId,
    /// The number of earlier copies.
    copy: usize,
}

/// The place of a claim, which identifies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Place {
    text: Text,
    /// Its offset in the text.
    start: u32,
}

impl Place {
    /// The place of a span in the first copy of its text.
    pub(crate) fn first(span: Span) -> Self {
        Self { text: Text { file: span.file, copy: 0 }, start: span.start }
    }
}

/// The places of all properties, or of all guarantees, from their spans in the order of the
/// specification.
pub(crate) fn places(spans: impl Iterator<Item = Span>) -> impl Iterator<Item = Place> {
    let mut copies = BTreeMap::new();
    spans.map(move |span| {
        let copy = *copies.entry(span).and_modify(|copy| *copy += 1).or_insert(0);
        Place { text: Text { file: span.file, copy }, start: span.start }
    })
}

/// The visibility of a claim: its proof file, and whether other proofs may assume it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Visibility {
    /// The text of its proof, if that is an included one.
    included: Option<Text>,
    /// Whether only that proof uses it.
    pub(crate) is_private: bool,
}

impl Visibility {
    /// Whether a claim with this visibility may assume a claim with the `other` one.
    pub(crate) fn may_assume(self, other: Self) -> bool {
        self.included == other.included || other.is_named()
    }

    fn is_named(self) -> bool {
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
    /// The lemmas of included proofs that another proof imports, each with its place in its own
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
        // An included text is checked before the one that includes it.
        for (expr, place) in propositions.clone().zip(places(propositions.map(|it| it.span))) {
            let Some(id) = definition(expr).filter(|_| files.is_in_proof(expr.span)) else {
                continue;
            };
            let own: &Place = lemmas.entry(id).or_insert(place);
            if own.text.file != expr.span.file {
                files.named.insert(id, *own);
            }
        }
        files
    }

    /// Whether a span is in one of the proof files.
    pub(crate) fn is_in_proof(&self, span: Span) -> bool {
        Some(span.file) == self.proof || self.is_included(span.file)
    }

    fn is_included(&self, file: FileId) -> bool {
        let is_own = file == self.specification || Some(file) == self.proof;
        !is_own && self.sources.source(file).name.ends_with(".proof")
    }

    /// The visibility of the claim at a place; `None` if no proof needs the claim.
    pub(crate) fn of(&self, place: Place) -> Option<Visibility> {
        if !self.is_included(place.text.file) {
            return Some(Visibility::default());
        }
        let mut named = self.named.values().filter(|named| named.text == place.text);
        let is_private = !named.clone().any(|named| *named == place);
        let visibility = Visibility { included: Some(place.text), is_private };
        named.any(|named| place.start <= named.start).then_some(visibility)
    }

    /// The same for a proposition after `guarantee`; `None` also if it only imports a lemma.
    pub(crate) fn of_guarantee(&self, expr: &Expr, place: Place) -> Option<Visibility> {
        let own = definition(expr).and_then(|id| self.named.get(&id));
        self.of(place).filter(|_| own.is_none_or(|own| *own == place))
    }
}

fn definition(expr: &Expr) -> Option<DefId> {
    let ExprKind::Global(id, _) = expr.kind else { return None };
    Some(id)
}
