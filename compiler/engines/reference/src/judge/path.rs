//! Access paths into values, and the path at which a variable occurs in a pattern-like expression.

use std::sync::Arc;

use evc_hir::{Builtin, DefKind, Expr, ExprKind, LocalId, PatKind};

use crate::Reference;
use crate::constructor::{Constructor, Instruction};
use crate::meaning::Meaning;

/// A selector: one step from a value to a part of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    /// A component of a tuple, and whether it is the last one, which contains all remaining
    /// components.
    Component(usize, bool),
    /// A field of a record, by index.
    Field(usize),
    /// An argument of a constructor, by index.
    Argument(Constructor, usize),
    /// Subtracts this number, to undo an addition.
    Minus(i64),
}

impl Reference {
    /// Returns the steps that extract the value of `variable` from the value of `expr`, if `expr`
    /// determines it. For example, `(a, n + 1)` gives for `n` the last component, minus 1.
    pub(super) fn path_to_variable(&self, expr: &Expr, variable: LocalId) -> Option<Vec<Step>> {
        let into = |steps: &[Step], part: &Expr| {
            self.path_to_variable(part, variable).map(|rest| [steps, &rest].concat())
        };
        match &expr.kind {
            ExprKind::Local(id, _) => (*id == variable).then(Vec::new),
            ExprKind::ToInt(part) => self.path_to_variable(part, variable),
            ExprKind::Tuple(parts) => (parts.iter().enumerate())
                .find_map(|(at, part)| into(&[Step::Component(at, at + 1 == parts.len())], part)),
            ExprKind::Record(parts) => {
                parts.iter().enumerate().find_map(|(at, part)| into(&[Step::Field(at)], part))
            }
            ExprKind::List(parts) => parts.iter().enumerate().find_map(|(at, part)| {
                let mut steps = vec![Step::Argument(Constructor::Cons, 1); at];
                steps.push(Step::Argument(Constructor::Cons, 0));
                into(&steps, part)
            }),
            _ if let Some((constructor, args)) = Constructor::of(expr) => (args.iter().enumerate())
                .find_map(|(at, arg)| into(&[Step::Argument(constructor, at)], arg)),
            _ if let Some(Instruction { delay, to, message, body }) =
                Instruction::from_expr(expr) =>
            {
                delay
                    .and_then(|delay| into(&[Step::Component(0, false)], delay))
                    .or_else(|| into(&[Step::Component(1, false)], to))
                    .or_else(|| into(&[Step::Component(2, true), Step::Argument(message, 0)], body))
            }
            _ if let Some((part, added)) = split_literal_addend(expr) => {
                into(&[Step::Minus(added)], part)
            }
            _ => self.path_through_helper(expr, variable),
        }
    }

    /// If `expr` calls a helper such as `some`, returns the path through the helper's body to a
    /// parameter, and on through that argument to `variable`.
    fn path_through_helper(&self, expr: &Expr, variable: LocalId) -> Option<Vec<Step>> {
        let (head, args) = expr.head_and_args();
        let ExprKind::Global(id, _) = head.kind else { return None };
        let def = Some(&self.program.hir[id]).filter(|def| def.kind != DefKind::LetRec)?;
        let mut body = &def.body;
        let mut params = Vec::new();
        for arg in args {
            let ExprKind::Lambda(pat, inner) = &body.kind else { return None };
            body = inner;
            if let PatKind::Var(param) = pat.kind {
                params.push((param, arg));
            }
        }
        params.into_iter().find_map(|(param, arg)| {
            let rest = self.path_to_variable(arg, variable)?;
            Some([self.path_to_variable(body, param)?, rest].concat())
        })
    }

    /// Returns the part of `value` that the path `steps` selects, or `None` if `value` has another
    /// shape.
    pub(super) fn follow_path(&self, value: &Meaning, steps: &[Step]) -> Option<Meaning> {
        let mut value = value.clone();
        for step in steps {
            value = match (step, &value) {
                (Step::Component(at, true), Meaning::Tuple(parts)) => {
                    Meaning::tuple_tail(parts.get(*at..)?)
                }
                (Step::Component(at, false), Meaning::Tuple(parts))
                | (Step::Field(at), Meaning::Record(_, parts)) => parts.get(*at)?.clone(),
                (Step::Argument(constructor, at), _) => {
                    self.constructor_argument(*constructor, *at, &value)?
                }
                (Step::Minus(added), _) => Meaning::int(value.as_int()?.checked_sub(*added)?),
                _ => return None,
            };
        }
        Some(value)
    }
}

/// Returns whether the part that `steps` selects counts as occurring in a run whenever the whole
/// value does. The tail of a list and the result of a subtraction do not count.
pub(super) fn selects_occurring_value(steps: &[Step]) -> bool {
    !matches!(steps.last(), Some(Step::Argument(Constructor::Cons, 1) | Step::Minus(_)))
}

/// If `expr` adds or subtracts a literal, returns the other operand and the number added. For
/// example, `n - 2` gives `n` and -2.
fn split_literal_addend(expr: &Expr) -> Option<(&Expr, i64)> {
    let (head, args) = expr.head_and_args();
    let [a, b] = args[..] else { return None };
    match (&head.kind, &a.kind, &b.kind) {
        (ExprKind::Builtin(Builtin::Add), _, ExprKind::Int(added)) => Some((a, *added)),
        (ExprKind::Builtin(Builtin::Add), ExprKind::Int(added), _) => Some((b, *added)),
        (ExprKind::Builtin(Builtin::Subtract), _, ExprKind::Int(taken)) => {
            Some((a, taken.checked_neg()?))
        }
        _ => None,
    }
}

/// Returns the local variables that `expr` mentions, without duplicates.
pub(super) fn mentioned_locals(expr: &Expr) -> Arc<[LocalId]> {
    let mut found = Vec::new();
    expr.for_each_subexpr(&mut |part| {
        if let ExprKind::Local(id, _) = &part.kind
            && !found.contains(id)
        {
            found.push(*id);
        }
    });
    found.into()
}
