//! Handles the type variables that are written in the source, such as `'a` (`types.md` of the
//! manual).
//!
//! A variable belongs to the bindings in which it occurs, and is universally quantified there. As
//! in Standard ML, inner bindings share the variables of outer ones, except that an inner binding
//! is generalised over a variable if possible. Outside all bindings, as in a message declaration, a
//! variable is an unknown type that its uses determine.

use std::collections::BTreeMap;

use evc_base::{Severity, Span};
use evc_syntax::ast;
use evc_syntax::parts::Part;
use smol_str::SmolStr;

use super::{Infer, Reason};
use crate::mismatch::Mismatch;
use crate::problems;
use crate::ty::{Clash, GenericId, Scheme, TyId, View};

/// The explicit type variables of a program.
#[derive(Debug, Default)]
pub(super) struct Explicit {
    /// The variables of the bindings being checked, by nesting depth and name.
    bound: BTreeMap<(u32, SmolStr), TyId>,
    /// The source location at which each variable is first written.
    places: BTreeMap<GenericId, Span>,
    /// While a type is being declared, its type parameters. Its definition may use no other
    /// variables.
    declared: Option<BTreeMap<SmolStr, TyId>>,
    /// The variables written outside all bindings, which represent unknown types.
    unknown: Vec<(TyId, ast::Name)>,
}

impl Explicit {
    /// Forgets the type variables of the previous top-level declaration.
    pub(super) fn begin_declaration(&mut self) {
        self.bound.clear();
    }
}

impl Infer {
    /// Raises the level at the start of a binding, so that it can be generalised over the type
    /// variables introduced inside it.
    pub(super) fn enter_level(&mut self) {
        self.level += 1;
    }

    /// Raises the level for `binding` and declares the type variables written in it, which inner
    /// bindings then share.
    pub(super) fn enter_binding(&mut self, binding: &ast::Binding) {
        self.enter_level_for(Part::Binding(binding));
    }

    /// Raises the level and declares the type variables written in `text`, apart from those in its
    /// inner bindings.
    pub(super) fn enter_level_for(&mut self, text: Part<'_>) {
        self.enter_level();
        for_each_own_type_variable(text, &mut |name| {
            self.resolve_type_variable(name);
        });
    }

    /// Lowers the level at the end of a binding. The next generalisation is over the variables
    /// introduced inside it, except those that pending uses still depend on.
    pub(super) fn leave_level(&mut self) {
        self.level -= 1;
        self.pin_postponed_variables();
        self.try_resolve_overloads();
        let inside = (self.level + 1, SmolStr::default());
        self.explicit.bound.split_off(&inside);
    }

    /// Resolves the written type variable `name`, such as `'a`, and creates it on its first use in
    /// the current binding.
    pub(super) fn resolve_type_variable(&mut self, name: &ast::Name) -> TyId {
        if let Some(declared) = &self.explicit.declared {
            if let Some(ty) = declared.get(&name.text) {
                return *ty;
            }
            self.report(problems::undeclared_variable(name.span, &name.text));
            return self.fresh_type();
        }
        let key = (self.level, name.text.clone());
        if let Some(ty) = self.explicit.bound.get(&key) {
            return *ty;
        }
        let ty = if self.level == 0 {
            let unknown = self.fresh_type();
            self.explicit.unknown.push((unknown, name.clone()));
            unknown
        } else {
            let around = (1..self.level).rev().map(|level| (level, name.text.clone()));
            let outer = around.filter_map(|key| self.explicit.bound.get(&key)).next().copied();
            let (ty, generic) =
                self.hir.types.new_rigid_variable(self.level, name.text.clone(), outer);
            self.explicit.places.insert(generic, name.span);
            ty
        };
        self.explicit.bound.insert(key, ty);
        ty
    }

    /// Calls `read` with `vars` as the only type variables in scope, as in the definition of a
    /// declared type. Returns the generic variables for `vars` and the result of `read`.
    pub(super) fn with_type_parameters<R>(
        &mut self,
        vars: &[ast::Name],
        read: impl FnOnce(&mut Self) -> R,
    ) -> (Vec<GenericId>, R) {
        let mut declared: BTreeMap<SmolStr, TyId> = BTreeMap::new();
        let mut generics = Vec::new();
        for var in vars {
            let (ty, generic) = self.hir.types.new_generic_variable();
            generics.push(generic);
            if declared.insert(var.text.clone(), ty).is_some() {
                let first = vars.iter().find(|other| other.text == var.text);
                let first = first.map_or(var.span, |first| first.span);
                self.report(problems::already_declared(var.span, &var.text, first));
            }
        }
        let outer = self.explicit.declared.replace(declared);
        let result = read(self);
        self.explicit.declared = outer;
        (generics, result)
    }

    /// Instantiates `scheme` with fresh type variables, and returns the type and those variables.
    /// Records which of them must have equality.
    pub(super) fn instantiate_scheme(&mut self, span: Span, scheme: &Scheme) -> (TyId, Vec<TyId>) {
        let (ty, args) = self.hir.types.instantiate(scheme, self.level);
        for (generic, arg) in scheme.generics.iter().zip(&args) {
            if !self.in_library {
                self.hiding.instances.entry(*generic).or_default().push(*arg);
            }
            if self.hir.types.needs_equality(*generic) {
                self.demand_equality(span, *arg);
            }
        }
        (ty, args)
    }

    /// Reports an error and returns `true` if `wanted` and `given` fail to unify because one of
    /// them is a type variable written in the source.
    pub(super) fn report_rigid_variable_clash(
        &mut self,
        span: Span,
        wanted: TyId,
        given: TyId,
        mismatch: &Mismatch,
        reason: &Reason,
    ) -> bool {
        let Some((name, place)) =
            self.as_explicit_variable(wanted).or_else(|| self.as_explicit_variable(given))
        else {
            return false;
        };
        let other = if self.as_explicit_variable(wanted).is_some() { given } else { wanted };
        let found = match self.as_explicit_variable(other) {
            Some((second, at)) if at != place => {
                problems::variables_differ(span, &name, place, &second, at, mismatch)
            }
            _ => {
                let other = self.hir.types.show(other);
                let reason = self.format_reason(reason);
                problems::variable_not_general(span, &name, place, &other, mismatch, reason)
            }
        };
        self.report(found);
        true
    }

    /// Returns whether `clash` is an ordinary mismatch, in which neither side is a type variable
    /// written in the source.
    pub(super) fn is_ordinary_mismatch(&self, clash: Clash) -> bool {
        matches!(clash, Clash::Mismatch(one, other)
            if self.as_explicit_variable(one).is_none()
                && self.as_explicit_variable(other).is_none())
    }

    /// Reports that the written type `variable` escapes its binding.
    pub(super) fn report_escaping_variable(&mut self, span: Span, variable: TyId) {
        if let Some((name, place)) = self.as_explicit_variable(variable) {
            self.report(problems::variable_escapes(span, &name, place));
        }
    }

    /// If `ty` is a type variable written in the source, returns its name and the location where it
    /// is first written.
    fn as_explicit_variable(&self, ty: TyId) -> Option<(SmolStr, Span)> {
        let View::Generic(generic) = self.hir.types.view(ty) else { return None };
        let name = self.hir.types.explicit_name(generic)?.clone();
        Some((name, *self.explicit.places.get(&generic)?))
    }

    /// Runs the checks that need the whole program: that the unknown types in declarations are
    /// determined, that the comparisons that involve them are valid, and that no variable shadows a
    /// constructor.
    pub(super) fn run_whole_program_checks(&mut self) {
        self.finish_postponed_uses();
        let is_error = |found: &evc_base::Diagnostic| found.severity == Severity::Error;
        let sound = !self.diagnostics.iter().any(is_error);
        for (ty, name) in std::mem::take(&mut self.explicit.unknown) {
            let unsolved = self.hir.types.any_part(ty, &|view| view == View::Var);
            if sound && unsolved {
                let partly = self.hir.types.view(ty) != View::Var;
                let known = partly.then(|| self.hir.types.show(ty));
                self.report(problems::unsolved_variable(name.span, &name.text, known));
            }
        }
        self.check_postponed_comparisons(!self.diagnostics.iter().any(is_error));
        self.suggest_compared_types();
        self.report_shadowed_constructors();
    }
}

/// Calls `f` on each type variable written in `part`, apart from those in its inner bindings.
fn for_each_own_type_variable<'t>(part: Part<'t>, f: &mut dyn FnMut(&'t ast::Name)) {
    if let Part::Type(ast::Type { kind: ast::TypeKind::Var(name), .. }) = part {
        f(name);
    }
    part.for_each_child(&mut |child| {
        if !matches!(child, Part::Binding(_)) {
            for_each_own_type_variable(child, f);
        }
    });
}
