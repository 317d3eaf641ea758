//! Finds the parameters that functions can take by reference, because they only read them.

use std::collections::BTreeSet;

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Unary};
use crate::recursion::TailCalls;
use crate::system::{FunctionId, LocalId, System};
use crate::ty::Ty;
use crate::visit;

/// Returns, for each function, the parameters that it takes by reference. The result is the
/// greatest fixed point, so a function also borrows a parameter that it passes on by reference.
pub fn borrowed_params(system: &System) -> Vec<BTreeSet<LocalId>> {
    let ids = || (0..).map(FunctionId).take(system.functions.len());
    let mut borrowed: Vec<_> = ids().map(|id| borrowable_params(system, id)).collect();
    loop {
        let before = borrowed.clone();
        // Most callees come after their callers.
        for (index, (params, function)) in before.iter().zip(&system.functions).enumerate().rev() {
            let stays = |param: &LocalId| only_inspects_param(&borrowed, *param, &function.body);
            let fewer = params.iter().copied().filter(stays).collect();
            *borrowed.get_mut(index).expect("each function has an entry") = fewer;
        }
        if borrowed == before {
            return borrowed;
        }
    }
}

/// Returns the parameters of the function `id` that are worth borrowing: maps, bags, signed values
/// and records that are not plain, unless the function needs to own them.
fn borrowable_params(system: &System, id: FunctionId) -> BTreeSet<LocalId> {
    let function = &system[id];
    let tail_calls = TailCalls::of_function(id, function);
    let is_step = function.body.ty.state_of_step().is_some();
    let mut found = BTreeSet::new();
    for (local, param) in function.locals.iter().take(function.params).zip((0..).map(LocalId)) {
        let mut is_owned = match &local.ty {
            // A step function moves the parts of a message into the state, so it needs to own the
            // message.
            ty @ Ty::Record(..) => {
                ty.is_plain() || (is_step && system.messages.iter().any(|it| it.ty == *ty))
            }
            ty => !matches!(ty, Ty::Map(..) | Ty::Bag(_) | Ty::Signed(_)),
        };
        visit::each_subexpr(&function.body, &mut |part| {
            // The function needs to own the parameter if it builds a record of the same type, which
            // takes over the fields, or if a tail call assigns a new value to the parameter.
            let next =
                tail_calls.tail_call_arguments(part).and_then(|args| args.get(param.index()));
            is_owned |= matches!(part.kind, ExprKind::Tuple(_)) && part.ty == local.ty;
            is_owned |= next.is_some_and(|arg| arg.kind != ExprKind::Local(param));
        });
        if !is_owned {
            found.insert(param);
        }
    }
    found
}

/// Returns whether `expr` uses `param` only in ways for which a reference suffices. `borrowed`
/// holds the parameters that each function takes by reference.
fn only_inspects_param(borrowed: &[BTreeSet<LocalId>], param: LocalId, expr: &Expr) -> bool {
    let is_param = |kind: &ExprKind| *kind == ExprKind::Local(param);
    let looks_at = |index: usize| match &expr.kind {
        ExprKind::Unary(Unary::Field(_) | Unary::IsEmpty, _)
        | ExprKind::Binary(Binary::Equal | Binary::Unequal | Binary::Contains, ..)
        | ExprKind::Primitive(
            Primitive::Length
            | Primitive::MapFind
            | Primitive::MapSize
            | Primitive::MapEntries
            | Primitive::Signer
            | Primitive::Content
            | Primitive::Digest,
            _,
        ) => true,
        ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Let(Pat::Wild, ..) => index == 0,
        ExprKind::Invoke(id, _) => {
            borrowed.get(id.index()).is_some_and(|params| params.contains(&LocalId(index as u32)))
        }
        _ => false,
    };
    match &expr.kind {
        // A function value may outlive the function.
        ExprKind::Local(_) | ExprKind::Lambda(..) => !visit::any_subexpr(expr, &is_param),
        _ => visit::parts(expr).into_iter().enumerate().all(|(index, part)| {
            (is_param(&part.without_conversions().kind) && looks_at(index))
                || only_inspects_param(borrowed, param, part)
        }),
    }
}
