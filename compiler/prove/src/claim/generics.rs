//! Instances of generic definitions. The parts of a claim become functions, which need their types.

use std::collections::BTreeMap;

use evc_hir::ty::{GenericId, TyId};
use evc_hir::{DefKind, Expr, ExprKind, Hir, LocalId, PatKind};

/// An application in which a generic definition at the head is replaced by its instance.
pub(super) fn with_instance(hir: &mut Hir, expr: &Expr) -> Expr {
    match &expr.kind {
        ExprKind::Apply(function, arg) => Expr {
            kind: ExprKind::Apply(with_instance(hir, function).into(), arg.clone()),
            ..*expr
        },
        ExprKind::Global(id, types) if !types.is_empty() && hir[*id].kind != DefKind::LetRec => {
            let types =
                hir[*id].scheme.generics.iter().copied().zip(types.iter().copied()).collect();
            let mut body = hir[*id].body.clone();
            body.instantiate(&mut hir.types, &types);
            copy_locals(hir, &mut body, &types);
            body
        }
        _ => expr.clone(),
    }
}

/// Replaces the local variables of an expression by copies that have the types of an instance.
fn copy_locals(hir: &mut Hir, expr: &mut Expr, types: &BTreeMap<GenericId, TyId>) {
    let mut copies = BTreeMap::new();
    let mut replace = |id: &mut LocalId| {
        *id = *copies.entry(*id).or_insert_with(|| {
            let mut copy = hir[*id].clone();
            copy.scheme.ty = hir.types.substitute(copy.scheme.ty, types);
            hir.locals.push(copy);
            LocalId(hir.locals.len() as u32 - 1)
        });
    };
    expr.each_mut(&mut |part| {
        part.each_pattern_mut(&mut |pat| {
            if let PatKind::Var(id) = &mut pat.kind {
                replace(id);
            }
        });
        match &mut part.kind {
            ExprKind::Local(id, _) | ExprKind::LetRec(id, ..) => replace(id),
            ExprKind::Quantified(_, ids, _) => ids.iter_mut().for_each(&mut replace),
            _ => {}
        }
    });
}
