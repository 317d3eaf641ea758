//! Treats the library's `some` and `none` as names for the injections of `T + Unit`, in expressions
//! and in patterns.

use evc_base::Span;

use super::Infer;
use crate::hir::{Builtin, Expr, ExprKind};
use crate::names::Entry;
use crate::ty::{Con, TyId};

/// The constructors of an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OptionConstructor {
    Some,
    None,
}

impl Infer {
    /// Returns whether the pattern `none` at `span` is the library's constructor and not a
    /// variable. Without an import, the answer must not depend on which part of the library has
    /// been loaded.
    pub(super) fn is_none_constructor(&self, span: Span) -> bool {
        match self.scope.get("none") {
            Some(_) => self.option_constructor(span, "none") == Some(OptionConstructor::None),
            None => self.matches_options && self.may_resolve_to_library(span, "none"),
        }
    }

    /// Returns the option constructor that `name` denotes at `span`, if it is the library's `some`
    /// or `none`.
    pub(super) fn option_constructor(&self, span: Span, name: &str) -> Option<OptionConstructor> {
        let constructor = match name {
            "some" => OptionConstructor::Some,
            "none" => OptionConstructor::None,
            _ => return None,
        };
        // A configuration may use both constructors even if the specification does not.
        if self.outer && self.scope.get(name).is_none() {
            return Some(constructor);
        }
        let Entry::Global(id) = self.lookup_value(span, name)? else { return None };
        ((id.0 as usize) < self.hir.library).then_some(constructor)
    }

    /// Returns the option type `value + Unit`.
    pub(super) fn option_type_of(&mut self, value: TyId) -> TyId {
        let unit = self.atomic_type(Con::Unit);
        self.hir.types.con(Con::Sum, [value, unit])
    }

    /// Builds `inl` for `some` and `inr ()` for `none`, so that claims and lowering see plain
    /// injections.
    pub(super) fn build_option_injection(
        &mut self,
        span: Span,
        constructor: OptionConstructor,
    ) -> Expr {
        let value = self.fresh_type();
        let option = self.option_type_of(value);
        let unit = self.expr_of_atomic_type(span, ExprKind::Unit, Con::Unit);
        let (builtin, argument) = match constructor {
            OptionConstructor::Some => (Builtin::Inl, value),
            OptionConstructor::None => (Builtin::Inr, unit.ty),
        };
        let ty = self.hir.types.arrow(argument, option);
        let injection = Expr { kind: ExprKind::Builtin(builtin), ty, span };
        match constructor {
            OptionConstructor::Some => injection,
            OptionConstructor::None => self.build_call(span, injection, [unit]),
        }
    }
}
