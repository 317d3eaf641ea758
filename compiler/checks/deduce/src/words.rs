//! The built-in functions of proof files that this prover interprets, such as `ghost` and
//! `ensures`.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{SourceMap, Span};
use evc_hir::{ConstantId, DefId, Expr, ExprKind, Hir};

/// A built-in function of proof files. `proof.evml` of `evc-driver` declares and explains each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Word {
    Ghost,
    Unset,
    Writes,
    Invariants,
    Loop,
    Follows,
    Definition,
    Induction,
    Have,
    Using,
    Lies,
    WasSigned,
    WasSent,
    WasObserved,
    ValueAt,
    Ensures,
}

impl Word {
    fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "ghost" => Self::Ghost,
            "unset" => Self::Unset,
            "writes" => Self::Writes,
            "invariants" => Self::Invariants,
            "loop" => Self::Loop,
            "follows" => Self::Follows,
            "definition" => Self::Definition,
            "induction" => Self::Induction,
            "have" => Self::Have,
            "using" => Self::Using,
            "lies" => Self::Lies,
            "was-signed" => Self::WasSigned,
            "was-sent" => Self::WasSent,
            "was-observed" => Self::WasObserved,
            "value-at" => Self::ValueAt,
            "ensures" => Self::Ensures,
            _ => return None,
        })
    }

    /// Returns whether this built-in reads ghost state, or the state of a node.
    pub(crate) fn reads_state(self) -> bool {
        use Word::{Ghost, ValueAt, WasObserved, WasSent, WasSigned};
        matches!(self, Ghost | WasSigned | WasSent | WasObserved | ValueAt)
    }

    /// Returns whether `evc-prove` also supports this built-in.
    pub(crate) fn is_shared(self) -> bool {
        matches!(self, Self::WasSent | Self::WasObserved | Self::ValueAt | Self::Ensures)
    }
}

/// The declarations of the proof built-ins in a typed tree.
pub(crate) struct Words<'h> {
    hir: &'h Hir,
    constants: BTreeMap<ConstantId, Word>,
    definitions: BTreeMap<DefId, Word>,
}

impl<'h> Words<'h> {
    pub(crate) fn new(hir: &'h Hir, sources: &SourceMap) -> Self {
        let word = |name: &str, span: Span| {
            let is_vocabulary =
                sources.is_library(span) && sources.source(span.file).name == "proof.evml";
            if is_vocabulary { Word::from_name(name) } else { None }
        };
        let constants = (0..).map(ConstantId).zip(&hir.constants);
        let definitions = (0..).map(DefId).zip(&hir.defs);
        Self {
            hir,
            constants: constants
                .filter_map(|(id, it)| Some((id, word(&it.name, it.span)?)))
                .collect(),
            definitions: definitions
                .filter_map(|(id, it)| Some((id, word(&it.name, it.span)?)))
                .collect(),
        }
    }

    /// Returns the proof built-in that `expr` names, if any.
    pub(crate) fn word_named_by(&self, expr: &Expr) -> Option<Word> {
        match &expr.kind {
            ExprKind::Constant(id, _) => self.constants.get(id).copied(),
            ExprKind::Global(id, _) => self.definitions.get(id).copied(),
            _ => None,
        }
    }

    /// Returns the arguments if `expr` applies the built-in `word` to exactly `N` arguments.
    pub(crate) fn match_call<'e, const N: usize>(
        &self,
        word: Word,
        expr: &'e Expr,
    ) -> Option<[&'e Expr; N]> {
        let (head, args) = expr.head_and_args();
        if self.word_named_by(head) == Some(word) { args.try_into().ok() } else { None }
    }

    /// Returns whether `expr`, or a definition that it uses, contains a proof built-in that
    /// satisfies `is_it`.
    pub(crate) fn any_occurs_in(&self, expr: &Expr, is_it: &dyn Fn(Word) -> bool) -> bool {
        let mut found = false;
        each_reached(self.hir, expr, &mut |part| {
            found |= self.word_named_by(part).is_some_and(is_it)
        });
        found
    }
}

/// Visits all subexpressions of `expr`, and of all definitions that it uses.
pub(crate) fn each_reached<'h>(hir: &'h Hir, expr: &'h Expr, visit: &mut dyn FnMut(&'h Expr)) {
    expr.for_each_subexpr(visit);
    for id in hir.definitions_used_by([expr]) {
        hir[id].body.for_each_subexpr(visit);
    }
}

/// Like [`each_reached`], but skips the initial states and the transitions of state machines.
pub(crate) fn each_outside_states<'h>(
    hir: &'h Hir,
    expr: &'h Expr,
    visit: &mut dyn FnMut(&'h Expr),
) {
    let mut seen = BTreeSet::new();
    let mut waiting = vec![expr];
    while let Some(part) = waiting.pop() {
        visit(part);
        match part.kind {
            ExprKind::State(..) => {}
            ExprKind::Global(id, _) if seen.insert(id) => waiting.push(&hir[id].body),
            _ => part.for_each_child(&mut |child| waiting.push(child)),
        }
    }
}
