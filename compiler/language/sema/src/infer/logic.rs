//! Type-checks propositions (`types.md` of the manual).
//!
//! A proposition has no value at run time. Where a proposition is expected, a `Bool` is converted
//! to the proposition that it is true. A proposition is never accepted where a `Bool` is expected.

use evc_base::{Span, codes};
use evc_syntax::ast::{self, Quantifier};

use super::hiding::Binder;
use super::{Infer, Reason};
use crate::hir::{Builtin, Connective, Expr, ExprKind};
use crate::problems::{self, BooleanOperator};
use crate::ty::{Con, View};

impl Infer {
    /// Type-checks `expr` as a proposition. A `Bool` is accepted and converted.
    pub(super) fn check_proposition(&mut self, expr: &ast::Expr) -> Expr {
        let prop = self.atomic_type(Con::Prop);
        self.check_expr(expr, prop, &None)
    }

    /// Converts the typed expression `found` to a proposition. A `Bool` is wrapped in `Holds`; any
    /// other type except `Prop` is an error.
    pub(super) fn coerce_to_proposition(&mut self, found: Expr) -> Expr {
        let prop = self.atomic_type(Con::Prop);
        let span = found.span;
        if matches!(found.kind, ExprKind::Error) {
            return Expr { ty: prop, ..found };
        }
        if matches!(found.kind, ExprKind::Access(..)) && self.hir.types.view(found.ty) == View::Var
        {
            // The field of a record whose type is not known yet.
            let bool = self.atomic_type(Con::Bool);
            self.unify(span, bool, found.ty, &None);
        }
        let help = match self.hir.types.view(found.ty) {
            View::Con(Con::Bool, _) => {
                return Expr { kind: ExprKind::Holds(found.into()), ty: prop, span };
            }
            View::Con(Con::Prop, _) => return found,
            View::Var => {
                self.unify(span, prop, found.ty, &None);
                return found;
            }
            View::Con(Con::Arrow, _) => "give the function all its arguments",
            View::Con(Con::Class, _) => {
                "say what the class has at an event, as in `X observes v @ e`"
            }
            View::Con(..) | View::Generic(_) => "compare it with a value, as in `x = y`",
        };
        if !self.ungrouped {
            let text = self.hir.types.show(found.ty);
            self.report(problems::not_a_proposition(span, &text, help));
        }
        Expr { ty: prop, ..self.error_expr(span) }
    }

    /// Type-checks two propositions joined by a logical `connective`, such as `P /\ Q`.
    pub(super) fn check_logical_connective(
        &mut self,
        span: Span,
        connective: Connective,
        left: &ast::Expr,
        right: &ast::Expr,
    ) -> Expr {
        let left = self.check_proposition(left);
        let right = self.check_proposition(right);
        let kind = ExprKind::Logic(connective, left.into(), right.into());
        self.expr_of_atomic_type(span, kind, Con::Prop)
    }

    /// Type-checks the quantifier `forall x y : T. P` or `exists x y : T. P`.
    pub(super) fn check_type_quantifier(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        names: &[ast::Name],
        ty: &ast::Type,
        body: &ast::Expr,
    ) -> Expr {
        let ty = self.resolve_type(ty);
        let mark = self.scope.mark();
        let locals =
            names.iter().map(|name| self.bind_variable(name, ty, Binder::Declaration)).collect();
        let body = self.check_proposition(body);
        self.scope.leave(mark);
        self.expr_of_atomic_type(
            span,
            ExprKind::Quantified(quantifier, locals, body.into()),
            Con::Prop,
        )
    }

    /// Type-checks the proposition `c observes v @ e`.
    pub(super) fn check_observes(
        &mut self,
        span: Span,
        class: &ast::Expr,
        value: &ast::Expr,
        event: &ast::Expr,
    ) -> Expr {
        let (class, element) =
            self.check_any_class(class, (span, "`observes` takes an event class"));
        let why = Some((class.span, "the class has values of this type".into()));
        let value = self.check_expr(value, element, &why);
        let event_type = self.atomic_type(Con::Event);
        let why = Some((span, "`observes` takes an event after `@`".into()));
        let event = self.check_expr(event, event_type, &why);
        let kind = ExprKind::Observes(class.into(), value.into(), event.into());
        self.expr_of_atomic_type(span, kind, Con::Prop)
    }

    /// Type-checks the `argument` of `not`. It must be a proposition: a `Bool` is an error here and
    /// is not converted.
    pub(super) fn check_not_operand(&mut self, function: &Expr, argument: &ast::Expr) -> Expr {
        let found = self.infer_expr(argument);
        if matches!(self.hir.types.view(found.ty), View::Con(Con::Bool, _)) {
            self.report(problems::not_of_bool(function.span, found.span));
            let prop = self.atomic_type(Con::Prop);
            return Expr { ty: prop, ..self.error_expr(found.span) };
        }
        self.coerce_to_proposition(found)
    }

    /// Returns whether `expr` is a proposition that cannot be written as a `Bool`. For example,
    /// `a = 1 /\ b = 2` can be, so the result is `false`.
    pub(super) fn is_proper_proposition(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Holds(_) | ExprKind::Error => false,
            ExprKind::Logic(connective, left, right) if !connective.is_boolean() => {
                self.is_proper_proposition(left) || self.is_proper_proposition(right)
            }
            ExprKind::Apply(_, operand) if is_logical_negation(expr) => {
                self.is_proper_proposition(operand)
            }
            _ => matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop, _)),
        }
    }

    /// Checks `expr`, an application of `!`, `&` or `or`, for an operand that can only be a
    /// proposition. If it has one, the operator is wrong: one error about the operator replaces the
    /// operands' mismatches from index `before` on, and the result has the type `Prop`.
    pub(super) fn explain_boolean_of_prop(&mut self, before: usize, expr: Expr) -> Expr {
        let (operator, operands) = match &expr.kind {
            ExprKind::Logic(Connective::BOOLEAN_AND, left, right) => {
                (BooleanOperator::And, vec![left, right])
            }
            ExprKind::Logic(Connective::BOOLEAN_OR, left, right) => {
                (BooleanOperator::Or, vec![left, right])
            }
            ExprKind::Apply(not, operand) => (BooleanOperator::Not(not.span), vec![operand]),
            _ => return expr,
        };
        let Some(logical) = operands.iter().find(|operand| self.is_proper_proposition(operand))
        else {
            return expr;
        };
        let is_prop = |ty| matches!(self.hir.types.view(ty), View::Con(Con::Prop, _));
        let propositions = operands.iter().filter(|operand| is_prop(operand.ty));
        let places: Vec<Span> = propositions.map(|operand| operand.span).collect();
        let mut since = self.diagnostics.split_off(before);
        since.retain(|it| it.code != codes::TYPE_MISMATCH || !places.contains(&it.primary.span));
        self.diagnostics.extend(since);
        self.report(problems::boolean_of_proposition(operator, expr.span, logical.span));
        Expr { ty: self.atomic_type(Con::Prop), ..expr }
    }

    /// Reports an error and returns `true` if `found`, which is used where a `Bool` is needed, is a
    /// proposition.
    pub(super) fn reject_prop_as_condition(
        &mut self,
        expr: &ast::Expr,
        found: &Expr,
        reason: &Reason,
    ) -> bool {
        if !matches!(self.hir.types.view(found.ty), View::Con(Con::Prop, _)) {
            return false;
        }
        let help = match &expr.kind {
            ast::ExprKind::Connective(ast::Connective::Conj, ..) => "write `&` instead of `/\\`",
            ast::ExprKind::Connective(ast::Connective::Disj, ..) => "write `or` instead of `\\/`",
            ast::ExprKind::Connective(ast::Connective::Implies, ..) => "write `!(a) or b`",
            ast::ExprKind::Connective(ast::Connective::Iff, ..) => "compare the two with `=`",
            ast::ExprKind::Quantified { .. } => {
                "only a property can quantify over a type: write `forall x in xs : …` instead"
            }
            ast::ExprKind::Observes(..) => "only a property can mention events",
            ast::ExprKind::Infix(_, op, _) if matches!(&*op.text, "before" | "l-before") => {
                "only a property can mention events"
            }
            _ if is_logical_negation(found) => "write `!` instead of `not`",
            _ if is_boolean_operation(found) => "only a property can use propositions",
            _ => "combine conditions with `&`, `or` and `!`",
        };
        self.report(problems::proposition_as_condition(
            expr.span,
            self.format_reason(reason),
            help,
        ));
        true
    }
}

/// Whether an expression is `not P`.
fn is_logical_negation(expr: &Expr) -> bool {
    matches!(&expr.kind, ExprKind::Apply(function, _)
        if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)))
}

/// Whether an expression is an application of `!`, `&` or `or`.
fn is_boolean_operation(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Apply(function, _) => matches!(function.kind, ExprKind::Builtin(Builtin::Not)),
        kind => matches!(kind, ExprKind::Logic(connective, ..) if connective.is_boolean()),
    }
}
