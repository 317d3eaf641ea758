//! Handlers whose branches give different parts: a state, messages, or both.
//!
//! The first analysis of a text gives all branches one type. A handler in which that fails is
//! analysed again, with a type for each of its ends, and each end is then completed to a pair.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Expr, ExprKind, PatKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The handlers of a program whose branches differ.
#[derive(Debug, Default)]
pub(super) struct Branches {
    /// The places of their bodies, as far as they are known.
    pub(super) mixed: BTreeSet<Span>,
    /// The places of the ends of the current handler, if it is one of them.
    pub(super) ends: BTreeSet<Span>,
}

/// The places of the ends of an expression: those of the branches of `if` and `case` and of the
/// body of `let`, or else its own.
pub(super) fn ends(expr: &ast::Expr) -> BTreeSet<Span> {
    let mut ends = BTreeSet::new();
    let mut waiting = vec![expr];
    while let Some(expr) = waiting.pop() {
        match &expr.kind {
            ast::ExprKind::If(_, yes, no) => waiting.extend([&**yes, &**no]),
            ast::ExprKind::Case(_, arms) => waiting.extend(arms.iter().map(|(_, body)| body)),
            ast::ExprKind::Let(_, _, body) => waiting.push(body),
            _ => _ = ends.insert(expr.span),
        }
    }
    ends
}

impl Infer {
    /// An end with its own type. A tuple of one component marks it until it is completed, because
    /// the type of a field may be known only at the end of the declaration.
    pub(super) fn open_end(&mut self, expr: &ast::Expr, expected: TyId) -> Expr {
        Expr { kind: ExprKind::Tuple(vec![self.infer(expr)]), ty: expected, span: expr.span }
    }

    /// Completes each end of a handler to a pair of the next state and a bag.
    pub(super) fn complete_ends(&mut self, handler: &mut Expr, state: TyId, bag: TyId) {
        let mut function = handler;
        for _ in ["slf", "m"] {
            let ExprKind::Lambda(_, body) = &mut function.kind else { return };
            function = body;
        }
        let ExprKind::Lambda(pat, body) = &mut function.kind else { return };
        let old = if let PatKind::Var(id) = pat.kind {
            Expr { kind: ExprKind::Local(id, Vec::new()), ty: state, span: pat.span }
        } else {
            let (whole, old) = self.fresh_argument(pat.span, "s", state);
            let parts = std::mem::replace(&mut **pat, whole);
            body.kind = ExprKind::Let(parts.into(), old.clone().into(), body.clone());
            old
        };
        let both = self.hir.types.product(&[state, bag]);
        let mut waiting = vec![&mut **body];
        while let Some(expr) = waiting.pop() {
            if let ExprKind::Tuple(marked) = &mut expr.kind {
                let end = marked.pop().expect("each end has been marked");
                *expr = self.completed(end, &old, bag, both);
                continue;
            }
            match &mut expr.kind {
                ExprKind::If(_, yes, no) => waiting.extend([&mut **yes, &mut **no]),
                ExprKind::Case(_, arms) => waiting.extend(arms.iter_mut().map(|(_, body)| body)),
                ExprKind::Let(_, _, body) | ExprKind::LetRec(_, _, body) => waiting.push(body),
                // Its error has been reported.
                _ => {}
            }
        }
    }

    fn completed(&mut self, end: Expr, old: &Expr, bag: TyId, both: TyId) -> Expr {
        let span = end.span;
        if self.is_ambiguous(end.ty, old.ty, bag) {
            self.report(problems::ambiguous_branch(span));
        }
        let parts = if self.hir.types.unify(old.ty, end.ty).is_ok() {
            vec![end, Expr { kind: ExprKind::Bag(Vec::new()), ty: bag, span }]
        } else if self.hir.types.unify(bag, end.ty).is_ok() {
            vec![Expr { span, ..old.clone() }, end]
        } else {
            if self.hir.types.unify(both, end.ty).is_err() {
                self.report_result(span, old.ty, bag, end.ty);
            }
            return end;
        };
        Expr { kind: ExprKind::Tuple(parts), ty: both, span }
    }

    /// Whether an end can be both the state and the bag, as `{}` can if the state is a bag too.
    fn is_ambiguous(&self, end: TyId, state: TyId, bag: TyId) -> bool {
        let types = &self.hir.types;
        let (View::Con(Con::Bag, [element]), View::Con(Con::Bag, _)) =
            (types.view(end), types.view(state))
        else {
            return false;
        };
        types.view(*element) == View::Var || types.is_same(state, bag)
    }

    /// Reports a result of a handler that is no state, no bag and no pair of the two.
    pub(super) fn report_result(&mut self, span: Span, state: TyId, bag: TyId, found: TyId) {
        if !self.ungrouped {
            let texts = self.hir.types.show_all(&[state, bag, found]);
            let [state, bag, found] = <[String; 3]>::try_from(texts).expect("each type has a text");
            self.report(problems::handler_result(span, &state, &bag, &found));
        }
    }
}
