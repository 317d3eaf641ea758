//! Substitution in the typed tree: of values for variables, and of types for generic types.

use std::rc::Rc;

use evc_hir::ty::{GenericId, TyId, Types};
use evc_hir::{Expr, ExprKind, LocalId, Pat};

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

    /// The binding of a variable. The location and the values of events have none.
    pub(super) fn binding(&self, id: LocalId) -> Option<&Binding> {
        self.0.iter().map(|binding| &**binding).rfind(|binding| binding.variables().contains(&id))
    }

    /// The expression, wrapped in a `let` for each binding that it uses.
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

/// An expression with instances for some generic types.
pub(super) fn instance(
    types: &mut Types,
    generics: &[GenericId],
    instances: &[TyId],
    mut expr: Expr,
) -> Expr {
    assert_eq!(generics.len(), instances.len(), "each generic type has an instance");
    expr.instantiate(types, &generics.iter().copied().zip(instances.iter().copied()).collect());
    expr
}
