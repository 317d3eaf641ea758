//! Type-checks rows, which are long chains of associative operators such as `a + b - c + …`.
//!
//! A row is flat in the syntax tree, however long it is, and the expression built from it is
//! shallow. If the order in which the operators are applied does not matter, that expression is a
//! balanced tree. Otherwise the intermediate value is bound to a variable after every `PART`
//! operators, and the row continues from that variable.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use super::reason::{Reason, Why};
use crate::hir::{Builtin, Expr, ExprKind, Pat, PatKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The number of operators in a row after which the intermediate value is bound to a variable.
const PART: usize = 64;

/// The operators of a row, each with its right operand.
type Rest<'r> = &'r [(ast::Name, ast::Expr)];

impl Infer {
    /// Type-checks a long chain of operators, such as `a + b - …` or `X || Y || …`, and builds a
    /// shallow expression for it. `expected` is the expected type with its reason, if there is one.
    pub(super) fn check_operator_row(
        &mut self,
        span: Span,
        first: &ast::Expr,
        rest: Rest<'_>,
        expected: Option<(TyId, &Reason)>,
    ) -> Expr {
        let Some((operator, _)) = rest.first() else { return self.infer_expr(first) };
        if self.class_operator_of(operator).is_some() {
            return self.check_parallel_row(span, first, rest, expected);
        }
        let function = self.infer_name(operator.span, &operator.text);
        let (ExprKind::Builtin(Builtin::Append), Some((list, _))) =
            (&function.kind, self.operand_types(function.ty))
        else {
            return self.infer_left_to_right_row(span, first, rest);
        };
        let why =
            Why::Operator(operator.text.clone(), function.ty, self.hir.types.current_moment());
        let reason = Some((operator.span, why));
        let all = std::iter::once(first).chain(rest.iter().map(|(_, operand)| operand));
        let lists = all.map(|operand| self.check_expr(operand, list, &reason)).collect();
        let joined = |a: Expr, b: Expr| {
            let span = a.span.to(b.span);
            let partial = ExprKind::Apply(function.clone().into(), a.into());
            let partial = Expr { kind: partial, ty: function.ty, span };
            Expr { kind: ExprKind::Apply(partial.into(), b.into()), ty: list, span }
        };
        build_balanced_tree(lists, &joined)
    }

    /// Type-checks the chain `X || Y || …` and builds a balanced tree of parallel compositions.
    fn check_parallel_row(
        &mut self,
        span: Span,
        first: &ast::Expr,
        rest: Rest<'_>,
        expected: Option<(TyId, &Reason)>,
    ) -> Expr {
        let operands = || std::iter::once(first).chain(rest.iter().map(|(_, operand)| operand));
        let is_bool =
            |(ty, _): &(TyId, &Reason)| matches!(self.hir.types.view(*ty), View::Con(Con::Bool, _));
        if let Some((bool, _)) = expected.filter(is_bool) {
            let operator = rest.first().map_or(span, |(operator, _)| operator.span);
            self.report(problems::classes_as_condition(operator));
            for operand in operands() {
                self.check_bool(operand, "an operand of a boolean operator is a `Bool`");
            }
            return Expr { ty: bool, ..self.error_expr(span) };
        }
        let element = self.fresh_type();
        let class = self.hir.types.con(Con::Class, [element]);
        if let Some((ty, reason)) = expected {
            self.unify(span, ty, class, reason);
        }
        let mut reason = expected.and_then(|(_, reason)| reason.clone());
        let mut classes = Vec::new();
        for operand in operands() {
            classes.push(self.check_expr(operand, class, &reason));
            reason = reason.or(Some((first.span, "the first class has this type".into())));
        }
        let beside = |a: Expr, b: Expr| {
            let span = a.span.to(b.span);
            Expr { kind: ExprKind::Parallel(a.into(), b.into()), ty: class, span }
        };
        build_balanced_tree(classes, &beside)
    }

    /// Infers a chain such as `a + b - …` from left to right. To keep the tree shallow, binds the
    /// intermediate value with a `let` after every `PART` operators.
    fn infer_left_to_right_row(&mut self, span: Span, first: &ast::Expr, rest: Rest<'_>) -> Expr {
        let mut named: Vec<(Pat, Expr)> = Vec::new();
        let mut value = self.infer_expr(first);
        for (at, part) in rest.chunks(PART).enumerate() {
            if at > 0 {
                value = self.bind_intermediate_value(value, &mut named);
            }
            for (operator, operand) in part {
                value = self.apply_row_operator(value, operator, operand);
            }
        }
        named.into_iter().rev().fold(value, |body, (pat, value)| {
            let ty = body.ty;
            Expr { kind: ExprKind::Let(pat.into(), value.into(), body.into()), ty, span }
        })
    }

    /// Binds `value` to a new local variable, pushes the binding onto `named`, and returns a
    /// reference to the variable.
    fn bind_intermediate_value(&mut self, value: Expr, named: &mut Vec<(Pat, Expr)>) -> Expr {
        let ty = value.ty;
        let span = value.span;
        let id = self.add_local("part".into(), ty, span);
        named.push((Pat { kind: PatKind::Var(id), ty, span }, value));
        Expr { kind: ExprKind::Local(id, Vec::new()), ty, span }
    }

    /// Type-checks `left operator right`, where `left` is the already typed start of an operator
    /// chain.
    fn apply_row_operator(&mut self, left: Expr, operator: &ast::Name, right: &ast::Expr) -> Expr {
        let function = self.infer_name(operator.span, &operator.text);
        let first = self.fresh_type();
        let second = self.fresh_type();
        let result = self.fresh_type();
        let rest = self.hir.types.arrow(second, result);
        let whole = self.hir.types.arrow(first, rest);
        self.unify(operator.span, whole, function.ty, &None);
        let why =
            Why::Operator(operator.text.clone(), function.ty, self.hir.types.current_moment());
        let reason = Some((operator.span, why));
        let span = left.span.to(right.span);
        let left = self.coerce_to(left, first, &reason);
        let right = self.check_expr(right, second, &reason);
        let partial = Expr { kind: ExprKind::Apply(function.into(), left.into()), ty: rest, span };
        Expr { kind: ExprKind::Apply(partial.into(), right.into()), ty: result, span }
    }
}

/// Combines `leaves`, in order, into a balanced tree with `join`: four leaves yield
/// `join(join(a, b), join(c, d))`.
fn build_balanced_tree(mut leaves: Vec<Expr>, join: &dyn Fn(Expr, Expr) -> Expr) -> Expr {
    while leaves.len() > 1 {
        let mut joined = Vec::with_capacity(leaves.len().div_ceil(2));
        let mut left = leaves.into_iter();
        while let Some(a) = left.next() {
            joined.push(match left.next() {
                Some(b) => join(a, b),
                None => a,
            });
        }
        leaves = joined;
    }
    leaves.pop().expect("a row has operands")
}
