//! Detects arms of a `case` that lack the keyword `of`.
//!
//! In `case x of inl a => 1 inr b => 2`, the first arm contains the rest, because `=>` is also an
//! operator: `1` is applied to `inr` and `b`, and implies `2`. The resulting type errors would not
//! help.

use evc_base::Span;
use evc_syntax::ast::{self, Connective, ExprKind};

use super::Infer;
use crate::names::Entry;
use crate::problems;

/// A part of an arm's body that looks like the start of another arm whose `of` is missing.
#[derive(Clone, Copy, Debug)]
pub(super) struct LostArm {
    /// The source range that looks like a pattern.
    pattern: Span,
    /// The whole left operand of the `=>` that follows the pattern.
    operand: Span,
    /// The enclosing body.
    body: Span,
}

impl Infer {
    /// Returns the first place in the bodies of `arms` that looks like another arm with a missing
    /// `of`.
    pub(super) fn find_arm_without_of(
        &self,
        arms: &[(ast::Pattern, ast::Expr)],
    ) -> Option<LostArm> {
        arms.iter().find_map(|(_, body)| self.find_arm_in_body(body))
    }

    /// Returns the apparent arm in `body`, if `body` ends in an implication whose left operand ends
    /// in something like a pattern. For example, it finds `inr b` in `1 inr b => 2`.
    fn find_arm_in_body(&self, body: &ast::Expr) -> Option<LostArm> {
        let mut tail = body;
        while let ExprKind::Let(_, _, inner) | ExprKind::Lambda(_, inner) = &tail.kind {
            if inner.span.end != tail.span.end {
                return None;
            }
            tail = inner;
        }
        let ExprKind::Connective(Connective::Implies, left, _) = &tail.kind else { return None };
        // An arrow in parentheses is intended.
        if left.span.start != tail.span.start {
            return None;
        }
        let (pattern, operand) = self.trailing_pattern_spans(left)?;
        Some(LostArm { pattern, operand, body: body.span })
    }

    /// If `expr` ends in an application whose last arguments could be a pattern, returns the spans
    /// of that pattern and of the whole application. For `1 inr b`, the pattern is `inr b`.
    fn trailing_pattern_spans(&self, expr: &ast::Expr) -> Option<(Span, Span)> {
        match &expr.kind {
            ExprKind::If(_, _, last) | ExprKind::Connective(_, _, last)
                if last.span.end == expr.span.end =>
            {
                self.trailing_pattern_spans(last)
            }
            ExprKind::Infix(head, op, tail) if tail.span.end == expr.span.end => {
                match self.trailing_pattern_spans(head) {
                    Some((pattern, row)) if op.text == "." => {
                        Some((pattern.to(tail.span), row.to(tail.span)))
                    }
                    _ => self.trailing_pattern_spans(tail),
                }
            }
            ExprKind::Apply(function, argument) if argument.span.end == expr.span.end => {
                let constructor = match &function.kind {
                    ExprKind::Apply(_, constructor) => Some(constructor),
                    _ => None,
                };
                let constructor = constructor.filter(|name| self.is_constructor_name(name));
                let start = constructor.map_or(argument.span, |name| name.span);
                Some((start.to(argument.span), expr.span))
            }
            _ => None,
        }
    }

    /// Returns whether `expr` is the name `inl`, `inr` or that of a data constructor.
    fn is_constructor_name(&self, expr: &ast::Expr) -> bool {
        use crate::hir::{Builtin, DataFunction};
        let ExprKind::Name(name) = &expr.kind else { return false };
        matches!(
            self.scope.get(&name.text),
            Some(
                Entry::Builtin(Builtin::Inl | Builtin::Inr)
                    | Entry::Data(_, _, DataFunction::Build)
            )
        )
    }

    /// If the missing `of` of `lost` explains the diagnostics from index `before` on, replaces them
    /// by one error that says so, and returns `true`. It explains them if there is an error to the
    /// left of the `=>`, or an error in the body that something is not a proposition.
    pub(super) fn explain_missing_of(&mut self, lost: LostArm, before: usize) -> bool {
        let within = |outer: Span, inner: Span| outer.to(inner) == outer;
        let explained = self.diagnostics.iter().skip(before).any(|found| {
            let place = found.primary.span;
            found.is_error()
                && place.file == lost.body.file
                && (within(lost.operand, place)
                    || found.code == evc_base::codes::NOT_A_PROPOSITION && within(lost.body, place))
        });
        if explained {
            self.diagnostics.truncate(before);
            self.report(problems::arm_without_of(lost.pattern));
        }
        explained
    }
}
