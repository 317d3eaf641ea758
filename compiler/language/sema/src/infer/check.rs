//! Type-checks expressions against an expected type.
//!
//! The expected type is passed on to subexpressions, so that a mismatch is reported at its cause
//! and not for the whole expression.

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;

use super::{Infer, Reason};
use crate::hir::{Connective, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Type-checks `expr` against the type `expected` and returns the typed expression. `reason`
    /// explains in a mismatch error why that type is expected.
    pub(super) fn check_expr(&mut self, expr: &ast::Expr, expected: TyId, reason: &Reason) -> Expr {
        let span = expr.span;
        if self.branches.ends.remove(&span) {
            return self.infer_marked_tail(expr, expected);
        }
        match &expr.kind {
            ast::ExprKind::If(condition, yes, no) => {
                let condition = self.check_bool(condition, "a condition is a `Bool`");
                let yes = self.check_expr(yes, expected, reason);
                let same = Some((yes.span, "the other branch has this type".into()));
                let no =
                    self.check_expr(no, expected, if reason.is_some() { reason } else { &same });
                let kind = ExprKind::If(condition.into(), yes.into(), no.into());
                return Expr { kind, ty: expected, span };
            }
            ast::ExprKind::Let(kind, binding, body) => {
                return self.check_local_let(span, *kind, binding, body, expected, reason);
            }
            ast::ExprKind::Case(value, arms) => {
                return self.check_case(span, value, arms, expected, reason);
            }
            ast::ExprKind::Map(_) | ast::ExprKind::Set(_) => {
                return self.check_map_literal(expr, expected, reason);
            }
            ast::ExprKind::Bag(elements) if self.reject_bag_meant_as_record(elements, expected) => {
                return Expr { ty: expected, ..self.error_expr(span) };
            }
            ast::ExprKind::Record(fields) => {
                return self.check_record_literal(span, fields, expected, reason);
            }
            ast::ExprKind::Update(record, fields) => {
                return self.check_record_update(span, record, fields, expected, reason);
            }
            ast::ExprKind::Comprehension(collected, clauses) => {
                return self.check_comprehension(span, collected, clauses, expected, reason);
            }
            ast::ExprKind::Wait(seconds, value) => {
                return self.check_wait(span, seconds, value, expected, reason);
            }
            _ => {}
        }
        match self.hir.types.view(expected) {
            View::Con(con, args) => {
                let con = con.clone();
                let args = args.to_vec();
                self.check_against_constructor(expr, &con, &args, expected, reason)
            }
            View::Var | View::Generic(_) => self.infer_then_coerce(expr, expected, reason),
        }
    }

    /// Type-checks `expr` against the type `expected`, which is known to be `con` applied to
    /// `args`.
    fn check_against_constructor(
        &mut self,
        expr: &ast::Expr,
        con: &Con,
        args: &[TyId],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let span = expr.span;
        match (&expr.kind, con, args) {
            (ast::ExprKind::Bounded(quantifier, clauses, body), Con::Prop | Con::Bool, _) => {
                self.check_bounded_quantifier(span, *quantifier, clauses, body, Some(con.clone()))
            }
            (_, Con::Prop, _) => {
                let found = self.infer_expr(expr);
                self.coerce_to_proposition(found)
            }
            (ast::ExprKind::Lambda(pat, body), Con::Arrow, [from, to]) => {
                self.check_lambda(span, pat, *from, reason, |infer| {
                    infer.check_expr(body, *to, reason)
                })
            }
            (ast::ExprKind::Tuple(parts), Con::Product, _) => {
                self.check_tuple(span, parts, expected, reason)
            }
            (ast::ExprKind::List(elements), Con::List, [element]) => {
                self.check_collection_elements(span, elements, Con::List, *element, reason)
            }
            (ast::ExprKind::Bag(elements), Con::Bag, [element]) => {
                self.check_collection_elements(span, elements, Con::Bag, *element, reason)
            }
            (ast::ExprKind::Infix(left, op, right), Con::Class, _)
                if self.class_operator_of(op).is_some() =>
            {
                self.check_class_operator(span, left, op, right, expected, reason)
            }
            (ast::ExprKind::Infix(left, op, right), Con::Bool, _)
                if op.text == "||" && self.class_operator_of(op).is_some() =>
            {
                self.report(problems::classes_as_condition(op.span));
                let why = "an operand of a boolean operator is a `Bool`";
                let operands = [self.check_bool(left, why), self.check_bool(right, why)];
                let [left, right] = operands.map(Box::new);
                Expr {
                    kind: ExprKind::Logic(Connective::BOOLEAN_OR, left, right),
                    ty: expected,
                    span,
                }
            }
            (ast::ExprKind::Row(first, rest), Con::Class | Con::Bool, _)
                if rest.iter().any(|(op, _)| self.class_operator_of(op).is_some()) =>
            {
                self.check_operator_row(span, first, rest, Some((expected, reason)))
            }
            (kind, Con::Class, _) if is_class_form(kind) => {
                self.check_class_form(expr, expected, reason)
            }
            _ => self.infer_then_coerce(expr, expected, reason),
        }
    }

    /// Infers the type of `expr`, then coerces the result to `expected` or reports a mismatch.
    fn infer_then_coerce(&mut self, expr: &ast::Expr, expected: TyId, reason: &Reason) -> Expr {
        let found = self.infer_expr(expr);
        let bool = matches!(self.hir.types.view(expected), View::Con(Con::Bool, _));
        if bool && self.reject_prop_as_condition(expr, &found, reason) {
            return found;
        }
        let before = self.diagnostics.len();
        let ty = found.ty;
        let fitted = self.coerce_to(found, expected, reason);
        self.explain_needless_wrapping(before, expr, expected, ty);
        fitted
    }

    /// Type-checks the tuple `parts` against the product type `expected`, component by component.
    fn check_tuple(
        &mut self,
        span: Span,
        parts: &[ast::Expr],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let before = self.diagnostics.len();
        let wanted = self.split_product_type(expected, parts.len());
        let mut checked = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            let wanted = wanted.as_ref().and_then(|wanted| wanted.get(at)).copied();
            checked.push(match wanted {
                Some(wanted) if !self.may_lack_components(part, wanted) => {
                    self.check_expr(part, wanted, reason)
                }
                _ => self.infer_expr(part),
            });
        }
        let types: Vec<_> = checked.iter().map(|part| part.ty).collect();
        let ty = self.hir.types.product(&types);
        // A wrong component has already been reported.
        if !self.has_errors_since(before) && self.hir.types.unify(expected, ty).is_err() {
            self.report_tuple_mismatch(span, expected, ty, parts.len(), reason);
        }
        if self.has_errors_since(before) {
            return Expr { kind: ExprKind::Error, ty: expected, span };
        }
        Expr { kind: ExprKind::Tuple(checked), ty: expected, span }
    }

    /// Returns whether any diagnostic from index `before` on is an error.
    fn has_errors_since(&self, before: usize) -> bool {
        self.diagnostics.iter().skip(before).any(Diagnostic::is_error)
    }

    /// Returns whether `wanted` is a product type but `part` is not written as a tuple. This
    /// happens for the last component of a tuple that is too short, so the error may concern the
    /// whole tuple.
    fn may_lack_components(&self, part: &ast::Expr, wanted: TyId) -> bool {
        matches!(self.hir.types.view(wanted), View::Con(Con::Product, _))
            && !matches!(part.kind, ast::ExprKind::Tuple(_))
    }

    /// Splits the product type `ty` into `count` component types, of which the last may itself be a
    /// product. Returns `None` if `ty` is not known to have that many components.
    fn split_product_type(&self, ty: TyId, count: usize) -> Option<Vec<TyId>> {
        let mut components = Vec::new();
        let mut rest = ty;
        while components.len() + 1 < count {
            let View::Con(Con::Product, [head, tail]) = self.hir.types.view(rest) else {
                return None;
            };
            components.push(*head);
            rest = *tail;
        }
        components.push(rest);
        Some(components)
    }

    /// Reports that a tuple of `parts` components does not have the type `expected`, with a
    /// specific message if the lengths differ.
    fn report_tuple_mismatch(
        &mut self,
        span: Span,
        expected: TyId,
        found: TyId,
        parts: usize,
        reason: &Reason,
    ) {
        let components = self.hir.types.product_components(expected).len();
        if components == parts || self.ungrouped {
            return self.unify(span, expected, found, reason);
        }
        let (expected, found) = self.format_type_pair(expected, found);
        self.report(problems::wrong_tuple_length(
            span,
            &expected,
            &found,
            self.format_reason(reason),
            components,
        ));
    }

    /// Formats two types so that a type variable has the same name in both.
    pub(super) fn format_type_pair(&self, one: TyId, other: TyId) -> (String, String) {
        let mut texts = self.hir.types.show_all(&[one, other]).into_iter();
        let mut next = || texts.next().unwrap_or_default();
        (next(), next())
    }
}

/// Returns whether `kind` is built-in syntax for an event class, such as `State (…)` or `f o X`.
fn is_class_form(kind: &ast::ExprKind) -> bool {
    matches!(
        kind,
        ast::ExprKind::Compose { .. }
            | ast::ExprKind::State { .. }
            | ast::ExprKind::Form(..)
            | ast::ExprKind::Null
            | ast::ExprKind::Local(..)
            | ast::ExprKind::Delegate(..)
    )
}
