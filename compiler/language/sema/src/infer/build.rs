//! Builds the typed expressions that other constructs are desugared to. The subexpressions have
//! already been type-checked.

use evc_base::Span;

use super::Infer;
use crate::hir::{Builtin, ConstantId, DefId, Expr, ExprKind, Pat, PatKind};
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Creates a local variable that does not occur in the source. Returns a pattern that binds it
    /// and an expression that reads it.
    pub(super) fn fresh_variable(&mut self, span: Span, name: &str, ty: TyId) -> (Pat, Expr) {
        let id = self.add_local(name.into(), ty, span);
        let value = Expr { kind: ExprKind::Local(id, Vec::new()), ty, span };
        (Pat { kind: PatKind::Var(id), ty, span }, value)
    }

    /// Builds the function `\pat. body`.
    pub(super) fn build_lambda(&mut self, pat: Pat, body: Expr) -> Expr {
        let ty = self.hir.types.arrow(pat.ty, body.ty);
        Expr { span: body.span, kind: ExprKind::Lambda(pat.into(), body.into()), ty }
    }

    /// Builds the application of `function` to `args` at `span`, and unifies the argument types.
    pub(super) fn build_call(
        &mut self,
        span: Span,
        function: Expr,
        args: impl IntoIterator<Item = Expr>,
    ) -> Expr {
        args.into_iter().fold(function, |function, arg| {
            let View::Con(Con::Arrow, &[from, ty]) = self.hir.types.view(function.ty) else {
                // The function has an error.
                return self.error_expr(span);
            };
            if self.hir.types.unify(from, arg.ty).is_err() && self.is_error_free() {
                self.unify(arg.span, from, arg.ty, &None);
            }
            Expr { kind: ExprKind::Apply(function.into(), arg.into()), ty, span }
        })
    }

    /// Builds the application of `builtin` to `operand`.
    pub(super) fn build_builtin_call(&mut self, builtin: Builtin, operand: Expr) -> Expr {
        let function = self.build_builtin_ref(operand.span, builtin);
        self.build_call(operand.span, function, [operand])
    }

    /// Builds a reference to the library's constant or definition `name`, even if the current file
    /// does not import it.
    pub(super) fn library_value(&mut self, span: Span, name: &str) -> Expr {
        let mut constants = self.hir.constants.iter();
        if let Some(at) = constants.position(|constant| constant.library && constant.name == name) {
            return self.build_constant_ref(span, ConstantId(at as u32));
        }
        let mut definitions = self.hir.defs.iter().take(self.hir.library);
        let Some(at) = definitions.position(|def| def.name == name) else {
            return self.report_unknown_name(span, name);
        };
        let id = DefId(at as u32);
        let scheme = self.hir[id].scheme.clone();
        let (ty, args) = self.instantiate_scheme(span, &scheme);
        Expr { kind: ExprKind::Global(id, args), ty, span }
    }
}

/// Builds the expression `if condition then yes else no`.
pub(super) fn build_if(span: Span, condition: Expr, yes: Expr, no: Expr) -> Expr {
    Expr { ty: yes.ty, kind: ExprKind::If(condition.into(), yes.into(), no.into()), span }
}
