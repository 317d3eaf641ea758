//! Gives the expressions that change a list at its ends the forms that [`Edit`](crate::Edit) has.
//!
//! Lowering makes `take` and `drop` primitives, which become slices where code only reads them, and
//! edits where it stores them. This step adds `tl xs` as `drop(1, xs)`, and `[a] ++ xs` as `a .
//! xs`. The validators do not know these equations. So the step is tested like a pass of
//! [`simplify`](crate::simplify), and comes before the validated ones.

use super::body::{Reach, fresh};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Shape, Sublist};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, System};
use crate::ty::Ty;
use crate::visit;

/// The maximum length of a literal that is put before a list one by one. Each element moves the
/// list.
const CONSES_MAX: usize = 4;

/// Rewrites the functions and the actions of a system. If the runtime has no sublists, this turns
/// them into loops instead.
pub fn prepare_sublists(system: &mut System, reach: Reach) {
    let rewrite = |expr: &mut Expr, locals: &mut Vec<Local>| {
        let rewritten = if reach == Reach::All {
            let tail = operand_of_tail(expr).map(|list| list.clone().without_first());
            tail.or_else(|| as_chain_of_conses(expr))
        } else {
            expr.as_sublist().map(|sublist| as_walk(&sublist, expr, locals))
        };
        if let Some(rewritten) = rewritten {
            expr.kind = rewritten.kind;
        }
    };
    for function in &mut system.functions {
        visit::each_mut(&mut function.body, &mut |part| rewrite(part, &mut function.locals));
    }
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        let mut locals = std::mem::take(&mut action.locals);
        visit::each_in_action_mut(action, &mut |part| rewrite(part, &mut locals));
        action.locals = locals;
    }
}

/// Returns the library's definition of a sublist. For `take`, that is the second component of
/// `walk left = count for x in list => if left > 0 then (left - 1, [x]) else (left, [])`.
fn as_walk(sublist: &Sublist<'_>, whole: &Expr, locals: &mut Vec<Local>) -> Expr {
    let list_ty = &whole.ty;
    let element_ty = list_ty.element().expect("a sublist is a list");
    let pair_ty = &Ty::Tuple([Ty::Int, list_ty.clone()].into());
    let left = fresh(locals, "left".into(), &Ty::Int);
    let element = fresh(locals, ANONYMOUS.into(), element_ty);
    let written = fresh(locals, ANONYMOUS.into(), list_ty);
    let new = |kind, ty: &Ty| Expr::new(kind, ty.clone(), whole.span);
    let with_left = |op, number, ty| {
        let left = new(ExprKind::Local(left), &Ty::Int);
        new(ExprKind::Binary(op, left.into(), new(ExprKind::Int(number), &Ty::Int).into()), ty)
    };
    let turn = |next, keeps_element: bool| {
        let kept = Vec::from_iter(keeps_element.then(|| new(ExprKind::Local(element), element_ty)));
        Box::new(new(ExprKind::Tuple(vec![next, new(ExprKind::List(kept), list_ty)]), pair_ty))
    };
    let is_take = sublist.primitive == Primitive::Take;
    let step = ExprKind::If(
        with_left(Binary::Greater, 0, &Ty::Bool).into(),
        turn(with_left(Binary::Subtract, 1, &Ty::Int), is_take),
        turn(new(ExprKind::Local(left), &Ty::Int), !is_take),
    );
    let walk = Fold {
        kind: FoldKind::Writing,
        list: sublist.list.clone(),
        start: sublist.count.clone(),
        state: Pat::Local(left),
        element: Pat::Local(element),
        tail: Pat::Wild,
        step: new(step, pair_ty),
    };
    let pat = Pat::Tuple(vec![Pat::Wild, Pat::Local(written)]);
    let walk = new(ExprKind::Fold(walk.into()), pair_ty);
    new(ExprKind::Let(pat, walk.into(), new(ExprKind::Local(written), list_ty).into()), list_ty)
}

/// Returns `list` for `case list of [] => [] of _ . rest => rest`.
fn operand_of_tail(expr: &Expr) -> Option<&Expr> {
    let ExprKind::Case(list, arms) = &expr.kind else { return None };
    let [(Shape::Nil, empty), (Shape::Cons(_, Pat::Local(rest)), tail)] = &arms[..] else {
        return None;
    };
    let is_tail = empty.kind == ExprKind::List(Vec::new()) && tail.kind == ExprKind::Local(*rest);
    is_tail.then_some(list)
}

/// Returns `a . b . list` for `[a; b] ++ list`, so that `list` can change in place. Nothing is
/// gained for a list that is built anew.
fn as_chain_of_conses(expr: &Expr) -> Option<Expr> {
    let ExprKind::Binary(Binary::Append, front, list) = &expr.kind else { return None };
    let (ExprKind::List(elements) | ExprKind::Bag(elements)) = &front.bare().kind else {
        return None;
    };
    let is_new =
        matches!(list.bare().kind, ExprKind::List(_) | ExprKind::Each(..) | ExprKind::Fold(_));
    if is_new || expr.ty.is_instructions() || !(1..=CONSES_MAX).contains(&elements.len()) {
        return None;
    }
    Some(elements.iter().rfold((**list).clone(), |rest, element| {
        let kind = ExprKind::Binary(Binary::Cons, element.clone().into(), rest.into());
        Expr::new(kind, expr.ty.clone(), expr.span)
    }))
}
