//! Common subexpression elimination for applications of a parameter's function, constants that
//! depend on parameters, and lookups in maps.
//!
//! Lowering emits an application wherever the specification has one: `uid slf` in four classes
//! makes four applications at one event. If a block certainly evaluates one of them, this pass
//! first binds its value to a local, and the rest of the block reads this local. If the application
//! fails, the step would have failed anyway, because a run-time error undoes the whole event.
//!
//! Offers are computed after every event, and several `enable` declarations often make the same
//! query on the state. So in offers, calls that return an integer or a truth value are shared too.
//!
//! *After this* no block repeats such an expression that has certainly been evaluated.

use smol_str::{SmolStr, format_smolstr};

use crate::expr::{Expr, ExprKind, Pat, Primitive, Unary};
use crate::system::{Local, LocalId, Stmt, StmtKind, System, Trigger};
use crate::ty::Ty;
use crate::visit;

/// A function that returns the name of a parameter or of a called function, and `None` for other
/// expressions.
type Names<'a> = &'a dyn Fn(&ExprKind) -> Option<SmolStr>;

/// Binds each repeated call, constant or map-membership test in the actions of `system` to a local,
/// so that it is evaluated once.
pub fn share_common_subexpressions(system: &mut System) {
    let System { params, functions, machines, .. } = system;
    let names = |kind: &ExprKind| match kind {
        ExprKind::Param(id) => params.get(id.index()).map(|param| param.name.clone()),
        ExprKind::Invoke(id, _) => functions.get(id.index()).map(|function| function.name.clone()),
        _ => None,
    };
    for action in machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        share_in_block(&mut action.body, action.trigger, &mut action.locals, &names);
    }
}

/// Binds each repeated candidate in `body` to a new local, and replaces its occurrences by that
/// local.
fn share_in_block(
    body: &mut Vec<Stmt>,
    trigger: Trigger,
    locals: &mut Vec<Local>,
    names: Names<'_>,
) {
    let mut index = 0;
    while let Some(stmt) = body.get(index) {
        // Go statement by statement, because a statement's bindings are known only after it.
        let mut calls = sharing_candidates(stmt, trigger).into_iter();
        if let Some(call) = calls.find(|call| is_worth_sharing(call, body, index)) {
            let id = LocalId(locals.len() as u32);
            locals.push(Local { name: local_name_for(&call, locals, names), ty: call.ty.clone() });
            for stmt in body.iter_mut().skip(index) {
                replace_with_local(stmt, &call, id);
            }
            let span = call.span;
            body.insert(index, Stmt { kind: StmtKind::Let(Pat::Local(id), call), span });
        } else if let Some(stmt) = body.get_mut(index) {
            for inner in visit::blocks_mut(stmt) {
                share_in_block(inner, trigger, locals, names);
            }
        }
        index += 1;
    }
}

/// Returns the expressions in `stmt` and its blocks that are worth sharing, in source order. An
/// application is left out if it reads a variable *after* the event or tests a group, because it
/// must not move before a change to either.
fn sharing_candidates(stmt: &Stmt, trigger: Trigger) -> Vec<Expr> {
    let changes = |kind: &ExprKind| matches!(kind, ExprKind::After(_) | ExprKind::Childless(_));
    let mut found = Vec::new();
    for_each_subexpression(std::slice::from_ref(stmt), &mut |part| {
        if let ExprKind::Call(_, argument) = &part.kind
            && argument.is_atomic()
            && !visit::any_subexpr(part, &changes)
        {
            found.push(part.clone());
        }
        if as_map_membership_test(part).is_some()
            || is_constant_call(&part.kind)
            || trigger == Trigger::Offer && is_query(part)
        {
            found.push(part.clone());
        }
    });
    found
}

/// Returns whether `kind` is a call without arguments, whose value depends only on the parameters
/// of the system.
fn is_constant_call(kind: &ExprKind) -> bool {
    matches!(kind, ExprKind::Invoke(_, args) if args.is_empty())
}

/// Returns whether `expr` is a call that computes an integer or a truth value from variables.
fn is_query(expr: &Expr) -> bool {
    matches!(expr.ty, Ty::Int | Ty::Bool)
        && matches!(&expr.kind, ExprKind::Invoke(_, args) if args.iter().all(Expr::is_path))
}

/// If `expr` tests whether a map contains a key, and both are locals, returns the key and the map.
fn as_map_membership_test(expr: &Expr) -> Option<(&Expr, &Expr)> {
    let ExprKind::Unary(Unary::IsLeft, found) = &expr.kind else { return None };
    let ExprKind::Primitive(Primitive::MapFind, args) = &found.kind else { return None };
    match &args[..] {
        [key, map] if [key, map].iter().all(|part| matches!(part.kind, ExprKind::Local(_))) => {
            Some((key, map))
        }
        _ => None,
    }
}

/// Calls `f` on every expression and subexpression in `block`.
fn for_each_subexpression(block: &[Stmt], f: &mut dyn FnMut(&Expr)) {
    visit::each_stmt(block, &mut |stmt| {
        for expr in visit::exprs(stmt) {
            visit::each_subexpr(expr, f);
        }
    });
}

/// Returns whether the statements of `body` from index `from` on certainly evaluate `call`, contain
/// it more than once, and bind nothing that it reads.
fn is_worth_sharing(call: &Expr, body: &[Stmt], from: usize) -> bool {
    let rest = body.get(from..).unwrap_or_default();
    if !rest.iter().flat_map(visit::exprs).any(|expr| always_evaluates(expr, call)) {
        return false;
    }
    let mut bound = false;
    let mut binds =
        |pat: &Pat| visit::each_bound_local(pat, &mut |id| bound |= reads_local(call, id));
    visit::each_stmt(rest, &mut |stmt| {
        visit::stmt_patterns(stmt).into_iter().for_each(&mut binds);
    });
    let mut count = 0;
    for_each_subexpression(rest, &mut |part| {
        count += usize::from(part.is_same(call));
        visit::patterns(part).into_iter().for_each(&mut binds);
    });
    count > 1 && !bound
}

fn reads_local(expr: &Expr, id: LocalId) -> bool {
    let mut found = false;
    visit::each_subexpr(expr, &mut |part| found |= part.kind == ExprKind::Local(id));
    found
}

/// Returns whether evaluating `expr` always evaluates `call`.
fn always_evaluates(expr: &Expr, call: &Expr) -> bool {
    expr.is_same(call)
        || visit::always_evaluated_parts(expr).into_iter().any(|part| always_evaluates(part, call))
}

/// Replaces each occurrence of `call` in `stmt` by the local `id`.
fn replace_with_local(stmt: &mut Stmt, call: &Expr, id: LocalId) {
    visit::each_in_stmt_mut(stmt, &mut |part| {
        if part.is_same(call) {
            part.kind = ExprKind::Local(id);
        }
    });
}

/// Returns a name for the local that holds `call`. For example, it is `uid_self` for `uid self`,
/// `own_quorum` for the constant `quorum`, and `slot_in_log` for the test whether `slot` is in
/// `log`.
fn local_name_for(call: &Expr, locals: &[Local], names: Names<'_>) -> SmolStr {
    let local = |id: LocalId| locals.get(id.index()).map(|local| local.name.clone());
    let word = |expr: &Expr| match &expr.kind {
        ExprKind::SelfLoc => Some("self".into()),
        ExprKind::Local(id) => local(*id),
        kind => names(kind),
    };
    if let ExprKind::Invoke(..) = call.kind {
        return format_smolstr!("own_{}", word(call).unwrap_or_default());
    }
    if let Some((key, map)) = as_map_membership_test(call) {
        let key = word(key).filter(|key| key != super::ANONYMOUS).unwrap_or("is".into());
        let map = word(map).unwrap_or_default();
        return format_smolstr!("{key}_in_{map}");
    }
    let ExprKind::Call(function, argument) = &call.kind else { return "value".into() };
    let function = word(function);
    let argument = word(argument);
    let value = || SmolStr::new_static("value");
    format_smolstr!("{}_{}", function.unwrap_or_else(value), argument.unwrap_or_else(value))
}
