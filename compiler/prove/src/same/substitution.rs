//! Closes expressions of the typed tree: values replace their variables, and types their generic
//! types.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_hir::ty::{GenericId, TyId, Types, View};
use evc_hir::{Expr, ExprKind, LocalId, Pat, PatKind};

/// A pattern with its value, a closed expression.
pub(super) struct Binding {
    pub(super) pat: Pat,
    pub(super) value: Expr,
}

impl Binding {
    fn variables(&self) -> Vec<LocalId> {
        let mut variables = Vec::new();
        self.pat.each_variable(&mut |id| variables.push(id));
        variables
    }
}

/// The bindings around an expression, the outermost first.
#[derive(Clone, Default)]
pub(super) struct Environment(Vec<Rc<Binding>>);

impl Environment {
    /// The environment with a further binding.
    pub(super) fn with(&self, pat: &Pat, value: Expr) -> Self {
        let mut bindings = self.0.clone();
        bindings.push(Rc::new(Binding { pat: pat.clone(), value }));
        Self(bindings)
    }

    /// The binding of a variable.
    pub(super) fn binding(&self, id: LocalId) -> &Binding {
        let found = self.0.iter().rfind(|binding| binding.variables().contains(&id));
        found.expect("a variable is bound before it is used")
    }

    /// An expression inside a `let` for each binding that it uses.
    pub(super) fn close(&self, expr: &Expr) -> Expr {
        let mut free = expr.free_variables();
        let mut closed = expr.clone();
        for binding in self.0.iter().rev() {
            let count = free.len();
            let variables = binding.variables();
            free.retain(|id| !variables.contains(id));
            if free.len() < count {
                let Binding { pat, value } = &**binding;
                let kind = ExprKind::Let(pat.clone().into(), value.clone().into(), closed.into());
                closed = Expr { kind, ty: expr.ty, span: expr.span };
            }
        }
        closed
    }
}

/// The replacement of generic types by their instances.
pub(super) struct Instantiation<'t> {
    types: &'t mut Types,
    instances: BTreeMap<GenericId, TyId>,
}

impl<'t> Instantiation<'t> {
    pub(super) fn new(types: &'t mut Types, generics: &[GenericId], instances: &[TyId]) -> Self {
        assert_eq!(generics.len(), instances.len(), "each generic type has an instance");
        Self { types, instances: generics.iter().copied().zip(instances.iter().copied()).collect() }
    }

    pub(super) fn expr(&mut self, mut expr: Expr) -> Expr {
        if self.instances.is_empty() {
            return expr;
        }
        expr.each_mut(&mut |part| {
            part.ty = self.ty(part.ty);
            match &mut part.kind {
                ExprKind::Local(_, instances)
                | ExprKind::Global(_, instances)
                | ExprKind::Constant(_, instances) => {
                    instances.iter_mut().for_each(|ty| *ty = self.ty(*ty));
                }
                ExprKind::Type(ty) => *ty = self.ty(*ty),
                ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
                    self.pat(pat);
                }
                ExprKind::Case(_, arms) => arms.iter_mut().for_each(|(pat, _)| self.pat(pat)),
                _ => {}
            }
        });
        expr
    }

    fn pat(&mut self, pat: &mut Pat) {
        pat.ty = self.ty(pat.ty);
        match &mut pat.kind {
            PatKind::Tuple(parts) => parts.iter_mut().for_each(|part| self.pat(part)),
            PatKind::Record(fields) => fields.iter_mut().for_each(|(_, part)| self.pat(part)),
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                self.pat(inner);
            }
            PatKind::Cons(head, tail) => {
                self.pat(head);
                self.pat(tail);
            }
            PatKind::Wild
            | PatKind::Var(_)
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }

    fn ty(&mut self, ty: TyId) -> TyId {
        match self.types.view(ty) {
            View::Generic(generic) if let Some(instance) = self.instances.get(&generic) => {
                *instance
            }
            View::Generic(_) | View::Var => ty,
            View::Con(con, args) => {
                let con = con.clone();
                let old = args.to_vec();
                let new: Vec<TyId> = old.iter().map(|arg| self.ty(*arg)).collect();
                if new == old { ty } else { self.types.con(con, new) }
            }
        }
    }
}
