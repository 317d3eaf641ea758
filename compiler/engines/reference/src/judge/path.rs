//! Paths from a value to its parts, and from an expression to the variable that stands for a part.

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
    /// A field of a record, by its place.
    Field(usize),
    /// An argument of a constructor, by its place.
    Argument(Constructor, usize),
    /// A number to which this one was added.
    Minus(i64),
}

impl Reference {
    /// The path from the value of an expression to that of a variable, if the first determines the
    /// second.
    pub(super) fn path(&self, expr: &Expr, variable: LocalId) -> Option<Vec<Step>> {
        let into = |steps: &[Step], part: &Expr| {
            self.path(part, variable).map(|rest| [steps, &rest].concat())
        };
        match &expr.kind {
            ExprKind::Local(id, _) => (*id == variable).then(Vec::new),
            ExprKind::ToInt(part) => self.path(part, variable),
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
            _ if let Some(Instruction { delay, to, message, body }) = Instruction::of(expr) => {
                delay
                    .and_then(|delay| into(&[Step::Component(0, false)], delay))
                    .or_else(|| into(&[Step::Component(1, false)], to))
                    .or_else(|| into(&[Step::Component(2, true), Step::Argument(message, 0)], body))
            }
            _ if let Some((part, added)) = sum(expr) => into(&[Step::Minus(added)], part),
            _ => self.path_through_helper(expr, variable),
        }
    }

    /// The path through the body of a helper such as `some`, and on through one of its arguments.
    fn path_through_helper(&self, expr: &Expr, variable: LocalId) -> Option<Vec<Step>> {
        let (head, args) = expr.spine();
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
            let rest = self.path(arg, variable)?;
            Some([self.path(body, param)?, rest].concat())
        })
    }

    /// The part of a value at a path; `None` if it has another form.
    pub(super) fn taken(&self, value: &Meaning, steps: &[Step]) -> Option<Meaning> {
        let mut value = value.clone();
        for step in steps {
            value = match (step, &value) {
                (Step::Component(at, true), Meaning::Tuple(parts)) => {
                    Meaning::rest(parts.get(*at..)?)
                }
                (Step::Component(at, false), Meaning::Tuple(parts))
                | (Step::Field(at), Meaning::Record(_, parts)) => parts.get(*at)?.clone(),
                (Step::Argument(constructor, at), _) => self.argument(*constructor, *at, &value)?,
                (Step::Minus(added), _) => Meaning::int(value.as_int()?.checked_sub(*added)?),
                _ => return None,
            };
        }
        Some(value)
    }
}

/// Whether the part at a path counts as a value that occurs if the whole does.
pub(super) fn occurs(steps: &[Step]) -> bool {
    !matches!(steps.last(), Some(Step::Argument(Constructor::Cons, 1) | Step::Minus(_)))
}

/// The other operand of a sum with a literal, and the number that is added to it.
fn sum(expr: &Expr) -> Option<(&Expr, i64)> {
    let (head, args) = expr.spine();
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

/// The local variables in an expression, each once.
pub(super) fn locals(expr: &Expr) -> Arc<[LocalId]> {
    let mut found = Vec::new();
    expr.each(&mut |part| {
        if let ExprKind::Local(id, _) = &part.kind
            && !found.contains(id)
        {
            found.push(*id);
        }
    });
    found.into()
}
