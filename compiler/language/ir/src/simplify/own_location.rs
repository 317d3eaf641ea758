//! Removes the second parameter for a process's own location.
//!
//! A function that signs values receives that location as an extra parameter, and compares it with
//! the signer. If all calls pass the same value for a parameter that the specification declares,
//! such as `slf`, the declared parameter suffices.

use std::collections::{BTreeMap, BTreeSet};

use super::open::take_expr;
use crate::expr::{Binary, Expr, ExprKind};
use crate::system::{Function, FunctionId, LocalId, System};
use crate::ty::Ty;
use crate::{locals, visit};

/// The name of the extra parameter that holds the process's own location.
pub const OWN: &str = "own";

/// Two parameters of a function that have the same value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Twins {
    function: FunctionId,
    own: LocalId,
    other: LocalId,
}

/// Removes the extra parameter for the process's own location from each function that always
/// receives the same value in another parameter.
pub fn remove_own_location_params(system: &mut System) {
    let twins: BTreeMap<_, _> =
        find_twin_params(system).into_iter().rev().map(|it| (it.function, it)).collect();
    each_call(system, &mut |_, callee, args| {
        if let Some(twins) = twins.get(&callee) {
            args.remove(twins.own.index());
        }
    });
    for (function, id) in system.functions.iter_mut().zip((0..).map(FunctionId)) {
        if let Some(twins) = twins.get(&id) {
            merge_twin_params(function, *twins);
        }
    }
}

/// Returns the pairs of an `own` parameter and another location parameter that have the same value
/// in every call. The result is the greatest fixed point.
fn find_twin_params(system: &mut System) -> BTreeSet<Twins> {
    let mut all = BTreeSet::new();
    for (code, function) in system.functions.iter().zip((0..).map(FunctionId)) {
        let params = code.locals.iter().take(code.params).zip((0..).map(LocalId));
        let mut locations = params.filter(|(param, _)| param.ty == Ty::Loc);
        if let Some((_, own)) = locations.find(|(param, _)| param.name == OWN)
            && system.carries.iter().all(|carry| carry.function != Some(function))
        {
            all.extend(locations.map(|(_, other)| Twins { function, own, other }));
        }
    }
    let mut assumed = BTreeSet::new();
    while assumed != all {
        assumed.clone_from(&all);
        each_call(system, &mut |caller, callee, args| {
            let arg = |param: LocalId| args.get(param.index()).map(|arg| &arg.kind);
            all.retain(|twins| match (arg(twins.own), arg(twins.other), caller) {
                _ if twins.function != callee => true,
                (Some(ExprKind::SelfLoc), Some(ExprKind::SelfLoc), _) => true,
                (Some(&ExprKind::Local(own)), Some(&ExprKind::Local(other)), Some(function)) => {
                    own == other || assumed.contains(&Twins { function, own, other })
                }
                _ => false,
            });
        });
    }
    all
}

/// Replaces the parameter `own` of `function` by `other` and removes it. Tests that then compare a
/// location with itself are removed too.
fn merge_twin_params(function: &mut Function, Twins { own, other, .. }: Twins) {
    locals::rename_expr(&mut function.body, &|id| {
        let id = if id == own { other } else { id };
        LocalId(id.0 - u32::from(id > own))
    });
    function.locals.remove(own.index());
    function.params -= 1;
    visit::each_subexpr_mut(&mut function.body, &mut |part| {
        if let ExprKind::If(test, yes, _) = &mut part.kind
            && let ExprKind::Binary(Binary::Equal, a, b) = &test.kind
            && a.ty == Ty::Loc
            && a.is_atomic()
            && a.is_same(b)
        {
            *part = take_expr(yes);
        }
    });
}

/// Calls `f` for each function call in `system`, with the calling function (if any), the callee and
/// the arguments.
fn each_call(
    system: &mut System,
    f: &mut impl FnMut(Option<FunctionId>, FunctionId, &mut Vec<Expr>),
) {
    let mut see = |caller, part: &mut Expr| {
        if let ExprKind::Invoke(callee, args) = &mut part.kind {
            f(caller, *callee, args);
        }
    };
    for (function, id) in system.functions.iter_mut().zip((0..).map(FunctionId)) {
        visit::each_subexpr_mut(&mut function.body, &mut |part| see(Some(id), part));
    }
    let mut see = |part: &mut Expr| see(None, part);
    for machine in &mut system.machines {
        let starts = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
        for expr in starts.chain([&mut machine.placement]) {
            visit::each_subexpr_mut(expr, &mut see);
        }
        for action in &mut machine.actions {
            visit::each_in_action_mut(action, &mut see);
        }
    }
    for expr in system.parameter_exprs_mut() {
        visit::each_subexpr_mut(expr, &mut see);
    }
}
