//! Propositions (`types.md` of the manual).
//!
//! A proposition has no value at run time; a `Bool` is converted to the proposition that it is
//! true. Both are accepted in propositional positions only.

use evc_base::{Span, codes};
use evc_syntax::ast::{self, Quantifier};

use super::hiding::Binder;
use super::{Infer, Reason};
use crate::hir::{Builtin, Connective, Expr, ExprKind};
use crate::problems::{self, BooleanOperator};
use crate::ty::{Con, View};

impl Infer {
    /// An expression in a propositional position: a proposition, or a `Bool`.
    pub(super) fn proposition(&mut self, expr: &ast::Expr) -> Expr {
        let prop = self.atom(Con::Prop);
        self.check(expr, prop, &None)
    }

    /// Converts an expression whose parts are not in propositional positions.
    pub(super) fn as_proposition(&mut self, found: Expr) -> Expr {
        let prop = self.atom(Con::Prop);
        let span = found.span;
        if matches!(found.kind, ExprKind::Error) {
            return Expr { ty: prop, ..found };
        }
        if matches!(found.kind, ExprKind::Access(..)) && self.hir.types.view(found.ty) == View::Var
        {
            // The field of a record whose type is not known yet.
            let bool = self.atom(Con::Bool);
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
        Expr { ty: prop, ..self.error(span) }
    }

    /// `P /\\ Q` and the other connectives of propositions.
    pub(super) fn logic(
        &mut self,
        span: Span,
        connective: Connective,
        left: &ast::Expr,
        right: &ast::Expr,
    ) -> Expr {
        let left = self.proposition(left);
        let right = self.proposition(right);
        let kind = ExprKind::Logic(connective, left.into(), right.into());
        self.constant(span, kind, Con::Prop)
    }

    /// `forall x y : T. P` or `exists x y : T. P`
    pub(super) fn quantified(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        names: &[ast::Name],
        ty: &ast::Type,
        body: &ast::Expr,
    ) -> Expr {
        let ty = self.ty(ty);
        let mark = self.scope.mark();
        let locals =
            names.iter().map(|name| self.bind_variable(name, ty, Binder::Declaration)).collect();
        let body = self.proposition(body);
        self.scope.leave(mark);
        self.constant(span, ExprKind::Quantified(quantifier, locals, body.into()), Con::Prop)
    }

    /// `c observes v @ e`
    pub(super) fn observes(
        &mut self,
        span: Span,
        class: &ast::Expr,
        value: &ast::Expr,
        event: &ast::Expr,
    ) -> Expr {
        let (class, element) = self.any_class(class, (span, "`observes` takes an event class"));
        let why = Some((class.span, "the class has values of this type".into()));
        let value = self.check(value, element, &why);
        let event_type = self.atom(Con::Event);
        let why = Some((span, "`observes` takes an event after `@`".into()));
        let event = self.check(event, event_type, &why);
        let kind = ExprKind::Observes(class.into(), value.into(), event.into());
        self.constant(span, kind, Con::Prop)
    }

    /// The argument of `not`, which must be a proposition itself.
    pub(super) fn negated(&mut self, function: &Expr, argument: &ast::Expr) -> Expr {
        let found = self.infer(argument);
        if matches!(self.hir.types.view(found.ty), View::Con(Con::Bool, _)) {
            self.report(problems::not_of_bool(function.span, found.span));
            let prop = self.atom(Con::Prop);
            return Expr { ty: prop, ..self.error(found.span) };
        }
        self.as_proposition(found)
    }

    /// Whether an expression is a proposition that no `Bool` can replace, unlike `a = 1 /\ b = 2`.
    pub(super) fn is_logical(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Holds(_) | ExprKind::Error => false,
            ExprKind::Logic(connective, left, right) if !connective.is_boolean() => {
                self.is_logical(left) || self.is_logical(right)
            }
            ExprKind::Apply(_, operand) if names_negation(expr) => self.is_logical(operand),
            _ => matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop, _)),
        }
    }

    /// An application of `!`, `&` or `or`. If an operand can only be a proposition, the mistake is
    /// the operator: its error replaces the errors of the operands, which follow the first `before`
    /// diagnostics, and the result is a proposition.
    pub(super) fn boolean(&mut self, before: usize, expr: Expr) -> Expr {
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
        let Some(logical) = operands.iter().find(|operand| self.is_logical(operand)) else {
            return expr;
        };
        let is_prop = |ty| matches!(self.hir.types.view(ty), View::Con(Con::Prop, _));
        let propositions = operands.iter().filter(|operand| is_prop(operand.ty));
        let places: Vec<Span> = propositions.map(|operand| operand.span).collect();
        let mut since = self.diagnostics.split_off(before);
        since.retain(|it| it.code != codes::TYPE_MISMATCH || !places.contains(&it.primary.span));
        self.diagnostics.extend(since);
        self.report(problems::boolean_of_proposition(operator, expr.span, logical.span));
        Expr { ty: self.atom(Con::Prop), ..expr }
    }

    /// Reports a proposition where a `Bool` is needed, if the expression is one.
    pub(super) fn is_misplaced(&mut self, expr: &ast::Expr, found: &Expr, reason: &Reason) -> bool {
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
            _ if names_negation(found) => "write `!` instead of `not`",
            _ if is_boolean(found) => "only a property can use propositions",
            _ => "combine conditions with `&`, `or` and `!`",
        };
        self.report(problems::proposition_as_condition(expr.span, self.in_words(reason), help));
        true
    }
}

/// Whether an expression is `not P`.
fn names_negation(expr: &Expr) -> bool {
    matches!(&expr.kind, ExprKind::Apply(function, _)
        if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)))
}

/// Whether an expression is an application of `!`, `&` or `or`.
fn is_boolean(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Apply(function, _) => matches!(function.kind, ExprKind::Builtin(Builtin::Not)),
        kind => matches!(kind, ExprKind::Logic(connective, ..) if connective.is_boolean()),
    }
}
