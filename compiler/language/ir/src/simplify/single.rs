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

/// Runs the pass on the variables of all machines.
pub fn run(system: &mut System) {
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
            unbag(machine, &single);
        }
    }
}

fn starts_single(machine: &Machine, id: VarId) -> bool {
    let init = machine.vars.get(id.index()).and_then(|var| var.init.as_ref());
    init.is_some_and(|init| matches!(init.ty, Ty::Bag(_)) && element(init, &[]).is_some())
}

fn stays_single(machine: &Machine, id: VarId, known: &[VarId]) -> bool {
    let mut single = true;
    for action in &machine.actions {
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Set(var, value) = &stmt.kind
                && *var == id
            {
                single &= element(value, known).is_some();
            }
        });
    }
    single
}

/// The only element of a list or bag, if it certainly has exactly one, assuming that the variables
/// in `known` do.
fn element(expr: &Expr, known: &[VarId]) -> Option<Expr> {
    let kind = match &expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => match &parts[..] {
            [part] => return Some(part.clone()),
            _ => return None,
        },
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => return element(inner, known),
        ExprKind::When(id) | ExprKind::After(id) if known.contains(id) => expr.kind.clone(),
        ExprKind::Each(pat, source, body) => {
            let value = element(source, known)?;
            let body = element(body, known)?;
            ExprKind::Let(pat.clone(), value.into(), body.into())
        }
        ExprKind::Let(pat, value, body) => {
            ExprKind::Let(pat.clone(), value.clone(), element(body, known)?.into())
        }
        ExprKind::If(condition, yes, no) => {
            let yes = element(yes, known)?;
            let no = element(no, known)?;
            ExprKind::If(condition.clone(), yes.into(), no.into())
        }
        ExprKind::Case(value, arms) => {
            let arms = arms.iter().map(|(shape, arm)| Some((shape.clone(), element(arm, known)?)));
            ExprKind::Case(value.clone(), arms.collect::<Option<_>>()?)
        }
        _ => return None,
    };
    let ty = expr.ty.element()?.clone();
    Some(Expr::new(kind, ty, expr.span))
}

/// Changes the variables to hold the elements instead of the bags.
fn unbag(machine: &mut Machine, single: &[VarId]) {
    for action in &mut machine.actions {
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::Set(id, value) = &mut stmt.kind
                && single.contains(id)
                && let Some(element) = element(value, single)
            {
                *value = element;
            }
        });
    }
    for id in single {
        let Some(var) = machine.vars.get_mut(id.index()) else { continue };
        if let Some(element) = var.init.as_ref().and_then(|init| element(init, &[])) {
            var.ty = element.ty.clone();
            var.init = Some(element);
        }
    }
    let types: Vec<_> = machine.vars.iter().map(|var| var.ty.clone()).collect();
    let mut wrap = |expr: &mut Expr| rewrap(expr, single, &types);
    let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
    inits.for_each(&mut wrap);
    for action in &mut machine.actions {
        action.guard.iter_mut().for_each(&mut wrap);
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            visit::exprs_mut(stmt).into_iter().for_each(&mut wrap);
        });
    }
}

/// Wraps a read of such a variable in a bag.
fn rewrap(expr: &mut Expr, single: &[VarId], types: &[Ty]) {
    if let ExprKind::When(id) | ExprKind::After(id) = expr.kind
        && single.contains(&id)
        && let Some(ty) = types.get(id.index())
        && expr.ty != *ty
    {
        let element = Expr::new(expr.kind.clone(), ty.clone(), expr.span);
        expr.kind = ExprKind::Bag(vec![element]);
        return;
    }
    visit::parts_mut(expr).into_iter().for_each(|part| rewrap(part, single, types));
}
