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
        self.pat.for_each_variable(&mut |id| variables.push(id));
        variables
    }
}

/// The bindings around an expression, the outermost first.
#[derive(Clone, Default)]
pub(super) struct Environment(Vec<Rc<Binding>>);

impl Environment {
    /// Returns a copy of the environment in which `pat` is also bound to `value`.
    pub(super) fn with_binding(&self, pat: &Pat, value: Expr) -> Self {
        let mut bindings = self.0.clone();
        bindings.push(Rc::new(Binding { pat: pat.clone(), value }));
        Self(bindings)
    }

    /// Returns the innermost binding of the variable `id`. The location and the values of events
    /// have no binding.
    pub(super) fn binding(&self, id: LocalId) -> Option<&Binding> {
        self.0.iter().map(|binding| &**binding).rfind(|binding| binding.variables().contains(&id))
    }

    /// Returns `expr` wrapped in a `let` for each binding that it uses.
    pub(super) fn close_expr(&self, expr: &Expr) -> Expr {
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

/// Returns `expr` with each of the type variables `generics` replaced by the corresponding type in
/// `instances`.
pub(super) fn instantiate_generics(
    types: &mut Types,
    generics: &[GenericId],
    instances: &[TyId],
    mut expr: Expr,
) -> Expr {
    assert_eq!(generics.len(), instances.len(), "each generic type has an instance");
    expr.instantiate(types, &generics.iter().copied().zip(instances.iter().copied()).collect());
    expr
}
