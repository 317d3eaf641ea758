//! Resolves the types that are written in the source.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::ast;
use smol_str::SmolStr;

use super::hiding::Binder;
use super::{Alias, Infer};
use crate::hir::{Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId};

impl Infer {
    /// Resolves the written type `ty`. An invalid or oversized type is reported and becomes a fresh
    /// type variable.
    pub(super) fn resolve_type(&mut self, ty: &ast::Type) -> TyId {
        let written = self.resolve_type_unbounded(ty);
        self.limit_type_size(ty.span, written)
    }

    /// Resolves the written type `ty` recursively, without checking its size.
    fn resolve_type_unbounded(&mut self, ty: &ast::Type) -> TyId {
        match &ty.kind {
            ast::TypeKind::Var(name) => self.resolve_type_variable(name),
            ast::TypeKind::Constructor(_, args)
                if args.len() == 1 && self.reject_trailing_type_args(ty) =>
            {
                self.fresh_type()
            }
            ast::TypeKind::Constructor(name, args) => self.resolve_type_application(name, args),
            ast::TypeKind::Product(components) => {
                let components: Vec<_> =
                    components.iter().map(|c| self.resolve_type_unbounded(c)).collect();
                self.hir.types.product(&components)
            }
            ast::TypeKind::Record(fields) => {
                let types =
                    fields.iter().map(|field| self.resolve_type_unbounded(&field.value)).collect();
                self.resolve_record_type(fields, types)
            }
            ast::TypeKind::Sum(left, right) => {
                let args =
                    vec![self.resolve_type_unbounded(left), self.resolve_type_unbounded(right)];
                self.hir.types.con(Con::Sum, args)
            }
            ast::TypeKind::Arrow(from, to) | ast::TypeKind::DependentArrow(_, from, to) => {
                let from = self.resolve_type_unbounded(from);
                let to = self.resolve_type_unbounded(to);
                self.hir.types.arrow(from, to)
            }
            ast::TypeKind::Subset(name, base, predicate) => {
                self.resolve_subset_type(name, base, predicate)
            }
        }
    }

    /// Resolves the subset type `{x : T | P}` to its base type `T`, and records the predicate `P`.
    /// The predicate belongs to the logic, where comparisons of unknown types are allowed.
    fn resolve_subset_type(
        &mut self,
        name: &ast::Name,
        base: &ast::Type,
        predicate: &ast::Expr,
    ) -> TyId {
        let base = self.resolve_type_unbounded(base);
        let mark = self.scope.mark();
        self.bind_variable(name, base, Binder::Declaration);
        let others = std::mem::take(&mut self.comparisons);
        let predicate = self.check_proposition(predicate);
        self.comparisons = others;
        self.scope.leave(mark);
        self.hir.predicates.push(predicate);
        base
    }

    /// Resolves the type `name` applied to `args`, such as `Int List`, and expands abbreviations.
    /// Reports an unknown name or a wrong number of arguments.
    fn resolve_type_application(&mut self, name: &ast::Name, args: &[ast::Type]) -> TyId {
        self.record_type_use(name);
        let args: Vec<_> = args.iter().map(|arg| self.resolve_type_unbounded(arg)).collect();
        let declared = self.aliases.get(&name.text).cloned();
        let declared =
            declared.or_else(|| self.implicit_library_type(name).map(|(alias, _)| alias));
        match declared.or_else(|| self.resolve_outer_library_type(name)) {
            Some(Alias::Known(scheme) | Alias::Fixed(scheme, _)) => {
                if !self.check_type_arity(name, scheme.generics.len(), args.len()) {
                    return self.fresh_type();
                }
                let by: BTreeMap<_, _> = scheme.generics.iter().copied().zip(args).collect();
                return self.hir.types.substitute(scheme.ty, &by);
            }
            Some(Alias::Unread) => return self.fresh_type(),
            None => {}
        }
        if let Some((con, arity)) = Con::from_name(&name.text) {
            return if self.check_type_arity(name, arity, args.len()) {
                self.hir.types.con(con, args)
            } else {
                self.fresh_type()
            };
        }
        match name.text.as_str() {
            "Interface" if self.check_type_arity(name, 0, args.len()) => {
                self.hir.types.interface_type()
            }
            "Interface" => self.fresh_type(),
            _ if self.unread => self.fresh_type(),
            text if self.library.has_type(text) => {
                self.report(problems::type_not_imported(name.span, text));
                self.fresh_type()
            }
            text => {
                let built_in = Con::built_in_names().chain(["Interface"]).map(SmolStr::new_static);
                let built_in: Vec<SmolStr> = built_in.collect();
                let known = built_in.iter().chain(self.aliases.keys());
                let similar = self.spelling.suggest_similar(text, known);
                self.report(problems::unknown_type(name.span, text, similar.as_deref()));
                self.fresh_type()
            }
        }
    }

    /// Returns the number of type arguments that the type `name` takes, or `None` if it is not a
    /// known type.
    pub(super) fn type_arity_of(&self, name: &str) -> Option<usize> {
        match self.aliases.get(name).or_else(|| self.library.types.get(name)) {
            Some(Alias::Known(scheme) | Alias::Fixed(scheme, _)) => Some(scheme.generics.len()),
            Some(Alias::Unread) => None,
            None if name == "Interface" => Some(0),
            None => Con::from_name(name).map(|(_, arity)| arity),
        }
    }

    /// Whether a name denotes a type.
    pub(super) fn is_type_name(&self, name: &str) -> bool {
        self.aliases.contains_key(name) || is_built_in_type(name)
    }

    /// If `name`, which appears where a value is expected, is a type, builds the expression of type
    /// `Type` that denotes it.
    pub(super) fn type_as_value(&mut self, span: Span, name: &str) -> Option<Expr> {
        self.is_type_name(name).then(|| {
            let ty =
                self.resolve_type_application(&ast::Name { text: SmolStr::new(name), span }, &[]);
            self.expr_of_atomic_type(span, ExprKind::Type(ty), Con::Type)
        })
    }

    /// Returns whether the type constructor `name` has the `expected` number of arguments, and
    /// reports an error if it does not.
    fn check_type_arity(&mut self, name: &ast::Name, expected: usize, found: usize) -> bool {
        if expected != found {
            self.report(problems::wrong_type_arity(name.span, &name.text, expected, found));
        }
        expected == found
    }
}

/// Returns whether `name` is the name of a built-in type.
pub(super) fn is_built_in_type(name: &str) -> bool {
    name == "Interface" || Con::from_name(name).is_some()
}

/// Returns whether `ty` is written as `Type`, the type of types.
pub(super) fn is_type(ty: &ast::Type) -> bool {
    ty.is_type()
}
