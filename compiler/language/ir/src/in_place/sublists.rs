//! Rewrites the expressions that change a list at either end into the forms that an
//! [`Edit`](crate::Edit) can express.
//!
//! Lowering turns `take` and `drop` into primitives, which become slices where code only reads
//! them, and edits where it stores them. This step also rewrites `tl xs` to `drop(1, xs)`, and
//! `[a] ++ xs` to `a . xs`. The validators do not know these equations. So the step is tested like
//! a pass of [`simplify`](crate::simplify), and runs before the validated steps.

use crate::expr::{Binary, Expr, ExprKind, Pat, Shape};
use crate::system::System;
use crate::visit;

/// The maximum length of a list literal whose elements are prepended one by one. Each prepend
/// shifts the whole list.
const CONSES_MAX: usize = 4;

/// Rewrites `tl xs` to `drop(1, xs)` and `[a] ++ xs` to `a . xs` throughout `system`.
pub fn prepare_sublists(system: &mut System) {
    let mut rewrite = |expr: &mut Expr| {
        let tail = operand_of_tail(expr).map(|list| list.clone().without_first());
        if let Some(rewritten) = tail.or_else(|| as_chain_of_conses(expr)) {
            expr.kind = rewritten.kind;
        }
    };
    for function in &mut system.functions {
        visit::each_subexpr_mut(&mut function.body, &mut rewrite);
    }
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        visit::each_in_action_mut(action, &mut rewrite);
    }
}

/// If `expr` is the inlined `tl list`, that is `case list of [] => [] of _ . rest => rest`, returns
/// `list`.
fn operand_of_tail(expr: &Expr) -> Option<&Expr> {
    let ExprKind::Case(list, arms) = &expr.kind else { return None };
    let [(Shape::Nil, empty), (Shape::Cons(_, Pat::Local(rest)), tail)] = &arms[..] else {
        return None;
    };
    let is_tail = empty.kind == ExprKind::List(Vec::new()) && tail.kind == ExprKind::Local(*rest);
    is_tail.then_some(list)
}

/// Rewrites `[a; b] ++ list` to `a . b . list`, so that `list` can change in place. Returns `None`
/// if `list` is newly built, because nothing would be gained.
fn as_chain_of_conses(expr: &Expr) -> Option<Expr> {
    let ExprKind::Binary(Binary::Append, front, list) = &expr.kind else { return None };
    let (ExprKind::List(elements) | ExprKind::Bag(elements)) = &front.without_conversions().kind
    else {
        return None;
    };
    let is_new = matches!(
        list.without_conversions().kind,
        ExprKind::List(_) | ExprKind::Each(..) | ExprKind::Fold(_)
    );
    if is_new || expr.ty.is_instructions() || !(1..=CONSES_MAX).contains(&elements.len()) {
        return None;
    }
    Some(elements.iter().rfold((**list).clone(), |rest, element| {
        let kind = ExprKind::Binary(Binary::Cons, element.clone().into(), rest.into());
        Expr::new(kind, expr.ty.clone(), expr.span)
    }))
}
