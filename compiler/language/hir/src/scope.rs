//! Replaces the names in propositions by what they stand for.

#![expect(
    clippy::indexing_slicing,
    reason = "a pattern has no more parts than a value of its type"
)]

use std::collections::BTreeMap;

use crate::ty::{Con, View};
use crate::{Builtin, DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind};

/// The meaning of local variables: expressions whose own variables are those of quantifiers.
pub type Scope = BTreeMap<LocalId, Expr>;

/// The reduct of an application: the body of the function, with its arguments in the scope.
/// `args` are further arguments, the last one first. `None` if the function is recursive or
/// built in.
pub fn reduced(
    hir: &Hir,
    head: &Expr,
    mut args: Vec<Expr>,
    scope: &Scope,
) -> Option<(Expr, Scope)> {
    let continued = |body: &Expr, args: Vec<Expr>, scope: Scope| match args.is_empty() {
        true => Some((body.clone(), scope)),
        false => reduced(hir, body, args, &scope),
    };
    match &head.kind {
        ExprKind::Apply(function, arg) => {
            args.push(resolved(arg, scope));
            reduced(hir, function, args, scope)
        }
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => {
            continued(&hir[*id].body, args, Scope::new())
        }
        ExprKind::Local(id, _) => continued(scope.get(id)?, args, Scope::new()),
        ExprKind::Lambda(pat, body) => {
            let scope = bound(hir, pat, args.pop()?, scope);
            continued(body, args, scope)
        }
        ExprKind::Let(pat, value, body) => {
            continued(body, args, bound(hir, pat, resolved(value, scope), scope))
        }
        // `not` and `before` can be arguments, too.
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

/// An expression in which only variables of quantifiers are left.
pub fn resolved(expr: &Expr, scope: &Scope) -> Expr {
    let mut expr = expr.clone();
    expr.substitute(scope);
    expr
}

/// The expression that is a variable of the text.
pub fn name(hir: &Hir, id: LocalId) -> Expr {
    Expr { kind: ExprKind::Local(id, Vec::new()), ty: hir[id].scheme.ty, span: hir[id].span }
}

/// A scope with the variables of a pattern that matches every value.
pub fn bound(hir: &Hir, pat: &Pat, value: Expr, scope: &Scope) -> Scope {
    let mut scope = scope.clone();
    bind(hir, pat, value, &mut scope);
    scope
}

/// Adds to a scope the variables of a pattern that matches every value.
pub fn bind(hir: &Hir, pat: &Pat, value: Expr, scope: &mut Scope) {
    match (&pat.kind, &value.kind) {
        (PatKind::Wild | PatKind::Unit, _) => {}
        (PatKind::Var(id), _) => {
            scope.insert(*id, value);
        }
        (PatKind::Tuple(pats), ExprKind::Tuple(parts)) if pats.len() <= parts.len() => {
            for (at, pat) in pats.iter().enumerate() {
                let is_last = at + 1 == pats.len() && pats.len() < parts.len();
                let part = match is_last {
                    true => {
                        Expr { kind: ExprKind::Tuple(parts[at..].to_vec()), ty: pat.ty, ..value }
                    }
                    false => parts[at].clone(),
                };
                bind(hir, pat, part, scope);
            }
        }
        (PatKind::Record(fields), ExprKind::Record(parts)) => {
            for (field, inner) in fields {
                bind(hir, inner, parts[hir.position(pat.ty, field)].clone(), scope);
            }
        }
        _ => pat.each_variable(&mut |id| {
            let kind =
                ExprKind::Let(pat.clone().into(), value.clone().into(), name(hir, id).into());
            scope.insert(id, Expr { kind, ..name(hir, id) });
        }),
    }
}
