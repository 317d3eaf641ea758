//! Builds the typed expressions that other forms stand for. Their parts are checked already.

use evc_base::Span;

use super::Infer;
use crate::hir::{Builtin, ConstantId, DefId, Expr, ExprKind, Pat, PatKind};
use crate::ty::{Con, TyId, View};

impl Infer {
    /// A new local variable without a name in the text: its pattern and its value.
    pub(super) fn fresh_argument(&mut self, span: Span, name: &str, ty: TyId) -> (Pat, Expr) {
        let id = self.local(name.into(), ty, span);
        let value = Expr { kind: ExprKind::Local(id, Vec::new()), ty, span };
        (Pat { kind: PatKind::Var(id), ty, span }, value)
    }

    /// `\pat. body`
    pub(super) fn wrap_lambda(&mut self, pat: Pat, body: Expr) -> Expr {
        let ty = self.hir.types.arrow(pat.ty, body.ty);
        Expr { span: body.span, kind: ExprKind::Lambda(pat.into(), body.into()), ty }
    }

    /// A function applied to arguments, at a place.
    pub(super) fn call(
        &mut self,
        span: Span,
        function: Expr,
        args: impl IntoIterator<Item = Expr>,
    ) -> Expr {
        args.into_iter().fold(function, |function, arg| {
            let View::Con(Con::Arrow, &[from, ty]) = self.hir.types.view(function.ty) else {
                // The function has an error.
                return self.error(span);
            };
            if self.hir.types.unify(from, arg.ty).is_err() && self.is_sound() {
                self.unify(arg.span, from, arg.ty, &None);
            }
            Expr { kind: ExprKind::Apply(function.into(), arg.into()), ty, span }
        })
    }

    /// A built-in function applied to an operand.
    pub(super) fn call_builtin(&mut self, builtin: Builtin, operand: Expr) -> Expr {
        let function = self.builtin(operand.span, builtin);
        self.call(operand.span, function, [operand])
    }

    /// A constant or definition of the library, whether the text imports it or not.
    pub(super) fn library_value(&mut self, span: Span, name: &str) -> Expr {
        let mut constants = self.hir.constants.iter();
        if let Some(at) = constants.position(|constant| constant.library && constant.name == name) {
            return self.constant_value(span, ConstantId(at as u32));
        }
        let mut definitions = self.hir.defs.iter().take(self.hir.library);
        let Some(at) = definitions.position(|def| def.name == name) else {
            return self.undeclared(span, name);
        };
        let id = DefId(at as u32);
        let scheme = self.hir[id].scheme.clone();
        let (ty, args) = self.instance(span, &scheme);
        Expr { kind: ExprKind::Global(id, args), ty, span }
    }
}

/// `if condition then yes else no`
pub(super) fn conditional(span: Span, condition: Expr, yes: Expr, no: Expr) -> Expr {
    Expr { ty: yes.ty, kind: ExprKind::If(condition.into(), yes.into(), no.into()), span }
}
