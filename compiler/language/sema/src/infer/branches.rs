//! Supports handlers whose branches return different kinds of result: a state, messages, or both.
//!
//! The first pass gives all branches of a handler one type. If that fails, a second pass infers a
//! separate type for each of the handler's ends (its expressions in tail position), and then
//! completes each end to a pair of a state and a bag.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Expr, ExprKind, PatKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The handlers whose branches return different kinds of result.
#[derive(Debug, Default)]
pub(super) struct Branches {
    /// The spans of the bodies of such handlers that have been found so far.
    pub(super) mixed: BTreeSet<Span>,
    /// The spans of the tail expressions of the current handler, if it is in `mixed`.
    pub(super) ends: BTreeSet<Span>,
}

/// Returns the spans of the expressions in tail position of `expr`, looking through the branches of
/// `if` and `case` and the body of `let`.
pub(super) fn tail_spans(expr: &ast::Expr) -> BTreeSet<Span> {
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
    /// Infers the type of a handler's tail expression independently of the other branches, and
    /// marks it by wrapping it in a one-element tuple. `complete_tail_exprs` removes the mark
    /// later, because the type of a field may be known only at the end of the declaration.
    pub(super) fn infer_marked_tail(&mut self, expr: &ast::Expr, expected: TyId) -> Expr {
        Expr { kind: ExprKind::Tuple(vec![self.infer_expr(expr)]), ty: expected, span: expr.span }
    }

    /// Turns each marked tail expression of `handler` into a pair of the next state and a bag.
    pub(super) fn complete_tail_exprs(&mut self, handler: &mut Expr, state: TyId, bag: TyId) {
        let mut function = handler;
        for _ in ["slf", "m"] {
            let ExprKind::Lambda(_, body) = &mut function.kind else { return };
            function = body;
        }
        let ExprKind::Lambda(pat, body) = &mut function.kind else { return };
        let old = if let PatKind::Var(id) = pat.kind {
            Expr { kind: ExprKind::Local(id, Vec::new()), ty: state, span: pat.span }
        } else {
            let (whole, old) = self.fresh_variable(pat.span, "s", state);
            let parts = std::mem::replace(&mut **pat, whole);
            body.kind = ExprKind::Let(parts.into(), old.clone().into(), body.clone());
            old
        };
        let both = self.hir.types.product(&[state, bag]);
        let mut waiting = vec![&mut **body];
        while let Some(expr) = waiting.pop() {
            if let ExprKind::Tuple(marked) = &mut expr.kind {
                let end = marked.pop().expect("each end has been marked");
                *expr = self.complete_to_pair(end, &old, bag, both);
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

    /// Turns the tail expression `end` into a pair of type `both`. A state `s` becomes `(s, {})`, a
    /// bag `b` becomes `(old, b)`, and a pair is left as it is.
    fn complete_to_pair(&mut self, end: Expr, old: &Expr, bag: TyId, both: TyId) -> Expr {
        let span = end.span;
        if self.is_ambiguous_result(end.ty, old.ty, bag) {
            self.report(problems::ambiguous_branch(span));
        }
        let parts = if self.hir.types.unify(old.ty, end.ty).is_ok() {
            vec![end, Expr { kind: ExprKind::Bag(Vec::new()), ty: bag, span }]
        } else if self.hir.types.unify(bag, end.ty).is_ok() {
            vec![Expr { span, ..old.clone() }, end]
        } else {
            if self.hir.types.unify(both, end.ty).is_err() {
                self.report_handler_result(span, old.ty, bag, end.ty);
            }
            return end;
        };
        Expr { kind: ExprKind::Tuple(parts), ty: both, span }
    }

    /// Returns whether a result of type `end` could be either the state or the bag, as `{}` can if
    /// the state is a bag too.
    fn is_ambiguous_result(&self, end: TyId, state: TyId, bag: TyId) -> bool {
        let types = &self.hir.types;
        let (View::Con(Con::Bag, [element]), View::Con(Con::Bag, _)) =
            (types.view(end), types.view(state))
        else {
            return false;
        };
        types.view(*element) == View::Var || types.is_same(state, bag)
    }

    /// Reports that a handler's result is neither a state, nor a bag, nor a pair of the two.
    pub(super) fn report_handler_result(
        &mut self,
        span: Span,
        state: TyId,
        bag: TyId,
        found: TyId,
    ) {
        if !self.ungrouped {
            let texts = self.hir.types.show_all(&[state, bag, found]);
            let [state, bag, found] = <[String; 3]>::try_from(texts).expect("each type has a text");
            self.report(problems::wrong_handler_result(span, &state, &bag, &found));
        }
    }
}
