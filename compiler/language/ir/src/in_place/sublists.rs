//! Rewrites the expressions that change a list at either end into the forms that an
//! [`Edit`](crate::Edit) can express.
//!
//! Lowering turns `take` and `drop` into primitives, which become slices where code only reads
//! them, and edits where it stores them. This step also rewrites `tl xs` to `drop(1, xs)`, and
//! `[a] ++ xs` to `a . xs`. The validators do not know these equations. So the step is tested like
//! a pass of [`simplify`](crate::simplify), and runs before the validated steps.

use super::body::{Reach, fresh_local};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Shape, Sublist};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, System};
use crate::ty::Ty;
use crate::visit;

/// The maximum length of a list literal whose elements are prepended one by one. Each prepend
/// shifts the whole list.
const CONSES_MAX: usize = 4;

/// Rewrites `tl xs` to `drop(1, xs)` and `[a] ++ xs` to `a . xs` throughout `system`. If `reach`
/// shows that the runtime has no sublists, it instead expands `take` and `drop` into loops.
pub fn prepare_sublists(system: &mut System, reach: Reach) {
    let rewrite = |expr: &mut Expr, locals: &mut Vec<Local>| {
        let rewritten = if reach == Reach::All {
            let tail = operand_of_tail(expr).map(|list| list.clone().without_first());
            tail.or_else(|| as_chain_of_conses(expr))
        } else {
            expr.as_sublist().map(|sublist| sublist_as_fold(&sublist, expr, locals))
        };
        if let Some(rewritten) = rewritten {
            expr.kind = rewritten.kind;
        }
    };
    for function in &mut system.functions {
        visit::each_subexpr_mut(&mut function.body, &mut |part| {
            rewrite(part, &mut function.locals)
        });
    }
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        let mut locals = std::mem::take(&mut action.locals);
        visit::each_in_action_mut(action, &mut |part| rewrite(part, &mut locals));
        action.locals = locals;
    }
}

/// Returns `take` or `drop` as the fold that defines it in the library. For `take`, that is the
/// second component of `walk left = count for x in list => if left > 0 then (left - 1, [x]) else
/// (left, [])`.
fn sublist_as_fold(sublist: &Sublist<'_>, whole: &Expr, locals: &mut Vec<Local>) -> Expr {
    let list_ty = &whole.ty;
    let element_ty = list_ty.element_type().expect("a sublist is a list");
    let pair_ty = &Ty::Tuple([Ty::Int, list_ty.clone()].into());
    let left = fresh_local(locals, "left".into(), &Ty::Int);
    let element = fresh_local(locals, ANONYMOUS.into(), element_ty);
    let written = fresh_local(locals, ANONYMOUS.into(), list_ty);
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
