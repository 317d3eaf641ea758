//! Expressions of an expected type.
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
    /// An expression of an expected type.
    pub(super) fn check(&mut self, expr: &ast::Expr, expected: TyId, reason: &Reason) -> Expr {
        let span = expr.span;
        if self.branches.ends.remove(&span) {
            return self.open_end(expr, expected);
        }
        match &expr.kind {
            ast::ExprKind::If(condition, yes, no) => {
                let condition = self.check_bool(condition, "a condition is a `Bool`");
                let yes = self.check(yes, expected, reason);
                let same = Some((yes.span, "the other branch has this type".into()));
                let no = self.check(no, expected, if reason.is_some() { reason } else { &same });
                let kind = ExprKind::If(condition.into(), yes.into(), no.into());
                return Expr { kind, ty: expected, span };
            }
            ast::ExprKind::Let(kind, binding, body) => {
                return self.local_definition(span, *kind, binding, body, expected, reason);
            }
            ast::ExprKind::Case(value, arms) => {
                return self.case(span, value, arms, expected, reason);
            }
            ast::ExprKind::Map(_) | ast::ExprKind::Set(_) => {
                return self.map(expr, expected, reason);
            }
            ast::ExprKind::Bag(elements) if self.is_mistaken_record(elements, expected) => {
                return Expr { ty: expected, ..self.error(span) };
            }
            ast::ExprKind::Record(fields) => return self.record(span, fields, expected, reason),
            ast::ExprKind::Update(record, fields) => {
                return self.update(span, record, fields, expected, reason);
            }
            ast::ExprKind::Comprehension(collected, clauses) => {
                return self.comprehension(span, collected, clauses, expected, reason);
            }
            ast::ExprKind::Wait(seconds, value) => {
                return self.wait(span, seconds, value, expected, reason);
            }
            _ => {}
        }
        match self.hir.types.view(expected) {
            View::Con(con, args) => {
                let con = con.clone();
                let args = args.to_vec();
                self.check_against(expr, &con, &args, expected, reason)
            }
            View::Var | View::Generic(_) => self.check_inferred(expr, expected, reason),
        }
    }

    /// An expression whose expected type is built by a known constructor.
    fn check_against(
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
                self.bounded_quantifier(span, *quantifier, clauses, body, Some(con.clone()))
            }
            (_, Con::Prop, _) => {
                let found = self.infer(expr);
                self.as_proposition(found)
            }
            (ast::ExprKind::Lambda(pat, body), Con::Arrow, [from, to]) => {
                self.lambda(span, pat, *from, reason, |infer| infer.check(body, *to, reason))
            }
            (ast::ExprKind::Tuple(parts), Con::Product, _) => {
                self.tuple(span, parts, expected, reason)
            }
            (ast::ExprKind::List(elements), Con::List, [element]) => {
                self.elements(span, elements, Con::List, *element, reason)
            }
            (ast::ExprKind::Bag(elements), Con::Bag, [element]) => {
                self.elements(span, elements, Con::Bag, *element, reason)
            }
            (ast::ExprKind::Infix(left, op, right), Con::Class, _)
                if self.class_operator_of(op).is_some() =>
            {
                self.class_operator(span, left, op, right, expected, reason)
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
                self.row(span, first, rest, Some((expected, reason)))
            }
            (kind, Con::Class, _) if is_class_form(kind) => self.class_form(expr, expected, reason),
            _ => self.check_inferred(expr, expected, reason),
        }
    }

    /// An expression that is inferred first and then compared with the expected type.
    fn check_inferred(&mut self, expr: &ast::Expr, expected: TyId, reason: &Reason) -> Expr {
        let found = self.infer(expr);
        let bool = matches!(self.hir.types.view(expected), View::Con(Con::Bool, _));
        if bool && self.is_misplaced(expr, &found, reason) {
            return found;
        }
        let before = self.diagnostics.len();
        let ty = found.ty;
        let fitted = self.fit(found, expected, reason);
        self.explain_wrapped(before, expr, expected, ty);
        fitted
    }

    /// A tuple where a product is expected, component by component.
    fn tuple(&mut self, span: Span, parts: &[ast::Expr], expected: TyId, reason: &Reason) -> Expr {
        let before = self.diagnostics.len();
        let wanted = self.split(expected, parts.len());
        let mut checked = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            let wanted = wanted.as_ref().and_then(|wanted| wanted.get(at)).copied();
            checked.push(match wanted {
                Some(wanted) if !self.lacks_components(part, wanted) => {
                    self.check(part, wanted, reason)
                }
                _ => self.infer(part),
            });
        }
        let types: Vec<_> = checked.iter().map(|part| part.ty).collect();
        let ty = self.hir.types.product(&types);
        // A wrong component has already been reported.
        if !self.reported_since(before) && self.hir.types.unify(expected, ty).is_err() {
            self.report_tuple(span, expected, ty, parts.len(), reason);
        }
        if self.reported_since(before) {
            return Expr { kind: ExprKind::Error, ty: expected, span };
        }
        Expr { kind: ExprKind::Tuple(checked), ty: expected, span }
    }

    /// Whether there are errors after the first `before` diagnostics.
    fn reported_since(&self, before: usize) -> bool {
        self.diagnostics.iter().skip(before).any(Diagnostic::is_error)
    }

    /// Whether a product is expected of an expression that is not a literal tuple, as for the last
    /// component of a tuple that is too short: then the whole tuple may be wrong.
    fn lacks_components(&self, part: &ast::Expr, wanted: TyId) -> bool {
        matches!(self.hir.types.view(wanted), View::Con(Con::Product, _))
            && !matches!(part.kind, ast::ExprKind::Tuple(_))
    }

    /// The types of the components of a tuple of this length, if the product determines them.
    fn split(&self, ty: TyId, count: usize) -> Option<Vec<TyId>> {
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

    fn report_tuple(
        &mut self,
        span: Span,
        expected: TyId,
        found: TyId,
        parts: usize,
        reason: &Reason,
    ) {
        let components = self.hir.types.components(expected).len();
        if components == parts || self.ungrouped {
            return self.unify(span, expected, found, reason);
        }
        let (expected, found) = self.texts(expected, found);
        self.report(problems::tuple_length(
            span,
            &expected,
            &found,
            self.in_words(reason),
            components,
        ));
    }

    /// Two types as text, with shared names of variables.
    pub(super) fn texts(&self, one: TyId, other: TyId) -> (String, String) {
        let mut texts = self.hir.types.show_all(&[one, other]).into_iter();
        let mut next = || texts.next().unwrap_or_default();
        (next(), next())
    }
}

/// Whether an expression is a class form with a keyword.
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
