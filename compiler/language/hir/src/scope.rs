//! Substitutes values for the names in propositions.

#![expect(
    clippy::indexing_slicing,
    reason = "a pattern has no more parts than a value of its type"
)]

use std::collections::BTreeMap;

use crate::ty::{Con, View};
use crate::{Builtin, DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind};

/// A substitution for local variables. The only free variables in its expressions are quantified
/// variables.
pub type Scope = BTreeMap<LocalId, Expr>;

/// Beta-reduces the application of `head` to `args`, which are in reverse order. Returns the body
/// of the function and a scope that binds its parameters, or `None` if the function is recursive or
/// built in.
pub fn reduce_application(
    hir: &Hir,
    head: &Expr,
    mut args: Vec<Expr>,
    scope: &Scope,
) -> Option<(Expr, Scope)> {
    let continued = |body: &Expr, args: Vec<Expr>, scope: Scope| {
        if args.is_empty() {
            Some((body.clone(), scope))
        } else {
            reduce_application(hir, body, args, &scope)
        }
    };
    match &head.kind {
        ExprKind::Apply(function, arg) => {
            args.push(apply_scope(arg, scope));
            reduce_application(hir, function, args, scope)
        }
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => {
            continued(&hir[*id].body, args, Scope::new())
        }
        ExprKind::Local(id, _) => continued(scope.get(id)?, args, Scope::new()),
        ExprKind::Lambda(pat, body) => {
            let scope = scope_with_pattern(hir, pat, args.pop()?, scope);
            continued(body, args, scope)
        }
        ExprKind::Let(pat, value, body) => {
            continued(body, args, scope_with_pattern(hir, pat, apply_scope(value, scope), scope))
        }
        // `not` and `before` can be passed as arguments, so a reduction may end in one of them.
        ExprKind::Builtin(Builtin::Negation | Builtin::Before | Builtin::LocallyBefore)
            if !args.is_empty() =>
        {
            let apply = |function: Expr, arg: Expr| {
                let View::Con(Con::Arrow, [_, ty]) = hir.types.view(function.ty) else {
                    panic!("the type checker accepts only functions here");
                };
                Expr {
                    ty: *ty,
                    span: function.span,
                    kind: ExprKind::Apply(function.into(), arg.into()),
                }
            };
            Some((args.into_iter().rev().fold(head.clone(), apply), Scope::new()))
        }
        _ => None,
    }
}

/// Returns `expr` with `scope` substituted, so that its only free variables are quantified
/// variables.
pub fn apply_scope(expr: &Expr, scope: &Scope) -> Expr {
    let mut expr = expr.clone();
    expr.substitute(scope);
    expr
}

/// Returns an expression that refers to the local variable `id`.
pub fn local_variable_expr(hir: &Hir, id: LocalId) -> Expr {
    Expr { kind: ExprKind::Local(id, Vec::new()), ty: hir[id].scheme.ty, span: hir[id].span }
}

/// Returns a copy of `scope` that also binds the variables of the irrefutable pattern `pat` to the
/// parts of `value`.
pub fn scope_with_pattern(hir: &Hir, pat: &Pat, value: Expr, scope: &Scope) -> Scope {
    let mut scope = scope.clone();
    bind_pattern(hir, pat, value, &mut scope);
    scope
}

/// Binds the variables of the irrefutable pattern `pat` to the parts of `value` in `scope`.
pub fn bind_pattern(hir: &Hir, pat: &Pat, value: Expr, scope: &mut Scope) {
    match (&pat.kind, &value.kind) {
        (PatKind::Wild | PatKind::Unit, _) => {}
        (PatKind::Var(id), _) => {
            scope.insert(*id, value);
        }
        (PatKind::Tuple(pats), ExprKind::Tuple(parts)) if pats.len() <= parts.len() => {
            for (at, pat) in pats.iter().enumerate() {
                let is_last = at + 1 == pats.len() && pats.len() < parts.len();
                let part = if is_last {
                    Expr { kind: ExprKind::Tuple(parts[at..].to_vec()), ty: pat.ty, ..value }
                } else {
                    parts[at].clone()
                };
                bind_pattern(hir, pat, part, scope);
            }
        }
        (PatKind::Record(fields), ExprKind::Record(parts)) => {
            for (field, inner) in fields {
                bind_pattern(hir, inner, parts[hir.field_index(pat.ty, field)].clone(), scope);
            }
        }
        // The value cannot be destructured here, so each variable `x` stands for
        // `let pat = value in x`.
        _ => pat.for_each_variable(&mut |id| {
            let kind = ExprKind::Let(
                pat.clone().into(),
                value.clone().into(),
                local_variable_expr(hir, id).into(),
            );
            scope.insert(id, Expr { kind, ..local_variable_expr(hir, id) });
        }),
    }
}
