//! Removes the bags of states that always have exactly one element.
//!
//! Library functions, and classes with several transitions that may fire together, store their
//! state in a bag. Often this bag has one element initially, and every update produces a bag with
//! one element.
//!
//! *After this* no variable is a bag that certainly always has one element.

use crate::expr::{Expr, ExprKind, Unary};
use crate::system::{Machine, StmtKind, System, VarId};
use crate::ty::Ty;
use crate::visit;

/// Replaces each state variable that is always a bag with exactly one element by a variable that
/// holds this element.
pub fn unwrap_singleton_bags(system: &mut System) {
    for machine in &mut system.machines {
        let bags = (0..machine.vars.len() as u32).map(VarId);
        let mut single: Vec<VarId> = bags.filter(|id| starts_single(machine, *id)).collect();
        // The result of an update may depend on other variables.
        loop {
            let before = single.len();
            let known = single.clone();
            single.retain(|id| stays_single(machine, *id, &known));
            if single.len() == before {
                break;
            }
        }
        if !single.is_empty() {
            unwrap_variables(machine, &single);
        }
    }
}

/// Returns whether the initial value of the variable `id` is a bag with exactly one element.
fn starts_single(machine: &Machine, id: VarId) -> bool {
    let init = machine.vars.get(id.index()).and_then(|var| var.init.as_ref());
    init.is_some_and(|init| matches!(init.ty, Ty::Bag(_)) && only_element(init, &[]).is_some())
}

/// Returns whether every update of the variable `id` stores a bag with exactly one element,
/// assuming that the `known` variables hold such bags.
fn stays_single(machine: &Machine, id: VarId, known: &[VarId]) -> bool {
    let mut single = true;
    for action in &machine.actions {
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Set(var, value) = &stmt.kind
                && *var == id
            {
                single &= only_element(value, known).is_some();
            }
        });
    }
    single
}

/// Returns an expression for the only element of the list or bag `expr`, if it certainly has
/// exactly one. The variables in `known` are assumed to have exactly one element.
fn only_element(expr: &Expr, known: &[VarId]) -> Option<Expr> {
    let kind = match &expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => match &parts[..] {
            [part] => return Some(part.clone()),
            _ => return None,
        },
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => return only_element(inner, known),
        ExprKind::When(id) | ExprKind::After(id) if known.contains(id) => expr.kind.clone(),
        ExprKind::Each(pat, source, body) => {
            let value = only_element(source, known)?;
            let body = only_element(body, known)?;
            ExprKind::Let(pat.clone(), value.into(), body.into())
        }
        ExprKind::Let(pat, value, body) => {
            ExprKind::Let(pat.clone(), value.clone(), only_element(body, known)?.into())
        }
        ExprKind::If(condition, yes, no) => {
            let yes = only_element(yes, known)?;
            let no = only_element(no, known)?;
            ExprKind::If(condition.clone(), yes.into(), no.into())
        }
        ExprKind::Case(value, arms) => {
            let arms =
                arms.iter().map(|(shape, arm)| Some((shape.clone(), only_element(arm, known)?)));
            ExprKind::Case(value.clone(), arms.collect::<Option<_>>()?)
        }
        _ => return None,
    };
    let ty = expr.ty.element_type()?.clone();
    Some(Expr::new(kind, ty, expr.span))
}

/// Changes each variable in `single` to hold its only element instead of a bag.
fn unwrap_variables(machine: &mut Machine, single: &[VarId]) {
    for action in &mut machine.actions {
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::Set(id, value) = &mut stmt.kind
                && single.contains(id)
                && let Some(element) = only_element(value, single)
            {
                *value = element;
            }
        });
    }
    for id in single {
        let Some(var) = machine.vars.get_mut(id.index()) else { continue };
        if let Some(element) = var.init.as_ref().and_then(|init| only_element(init, &[])) {
            var.ty = element.ty.clone();
            var.init = Some(element);
        }
    }
    let types: Vec<_> = machine.vars.iter().map(|var| var.ty.clone()).collect();
    let mut wrap = |expr: &mut Expr| wrap_reads_in_bags(expr, single, &types);
    let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
    inits.for_each(&mut wrap);
    for action in &mut machine.actions {
        action.guard.iter_mut().for_each(&mut wrap);
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            visit::exprs_mut(stmt).into_iter().for_each(&mut wrap);
        });
    }
}

/// Wraps each read of a variable in `single` in a bag literal, where `expr` still expects the bag.
fn wrap_reads_in_bags(expr: &mut Expr, single: &[VarId], types: &[Ty]) {
    if let ExprKind::When(id) | ExprKind::After(id) = expr.kind
        && single.contains(&id)
        && let Some(ty) = types.get(id.index())
        && expr.ty != *ty
    {
        let element = Expr::new(expr.kind.clone(), ty.clone(), expr.span);
        expr.kind = ExprKind::Bag(vec![element]);
        return;
    }
    for part in visit::parts_mut(expr) {
        wrap_reads_in_bags(part, single, types);
    }
}
