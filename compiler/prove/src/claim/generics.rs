//! Instances of generic definitions. The parts of a claim become functions, which need their types.

use std::collections::BTreeMap;

use evc_hir::ty::{GenericId, TyId};
use evc_hir::{DefKind, Expr, ExprKind, Hir, LocalId, Pat, PatKind};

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
            let mut instance = Instance { hir, types, locals: BTreeMap::new() };
            body.each_mut(&mut |part| instance.expr(part));
            body
        }
        _ => expr.clone(),
    }
}

/// The substitution that makes an instance.
struct Instance<'h> {
    hir: &'h mut Hir,
    types: BTreeMap<GenericId, TyId>,
    /// The copies of the local variables, which have the types of the instance.
    locals: BTreeMap<LocalId, LocalId>,
}

impl Instance<'_> {
    fn ty(&mut self, ty: &mut TyId) {
        *ty = self.hir.types.substitute(*ty, &self.types);
    }

    fn local(&mut self, id: &mut LocalId) {
        if !self.locals.contains_key(id) {
            let mut copy = self.hir[*id].clone();
            self.ty(&mut copy.scheme.ty);
            self.locals.insert(*id, LocalId(self.hir.locals.len() as u32));
            self.hir.locals.push(copy);
        }
        *id = self.locals[id];
    }

    /// Changes an expression without its children.
    fn expr(&mut self, expr: &mut Expr) {
        self.ty(&mut expr.ty);
        match &mut expr.kind {
            ExprKind::Local(id, types) => {
                self.local(id);
                types.iter_mut().for_each(|ty| self.ty(ty));
            }
            ExprKind::Global(_, types) | ExprKind::Constant(_, types) => {
                types.iter_mut().for_each(|ty| self.ty(ty));
            }
            ExprKind::Type(ty) => self.ty(ty),
            ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
                self.pat(pat)
            }
            ExprKind::Case(_, arms) => arms.iter_mut().for_each(|(pat, _)| self.pat(pat)),
            ExprKind::LetRec(id, ..) => self.local(id),
            ExprKind::Quantified(_, ids, _) => ids.iter_mut().for_each(|id| self.local(id)),
            _ => {}
        }
    }

    fn pat(&mut self, pat: &mut Pat) {
        self.ty(&mut pat.ty);
        match &mut pat.kind {
            PatKind::Var(id) => self.local(id),
            PatKind::Tuple(parts) => parts.iter_mut().for_each(|part| self.pat(part)),
            PatKind::Record(fields) => fields.iter_mut().for_each(|(_, part)| self.pat(part)),
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(.., inner) => {
                self.pat(inner)
            }
            PatKind::Cons(head, tail) => {
                self.pat(head);
                self.pat(tail);
            }
            PatKind::Wild
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }
}
