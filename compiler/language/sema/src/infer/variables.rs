//! Explicit type variables (`types.md` of the manual).
//!
//! A variable belongs to the bindings in whose text it occurs, and stands for every type there. As
//! in Standard ML, inner bindings share the variables of outer ones, except that an inner binding
//! is generalised over a variable if possible. Outside all bindings, as in a message declaration, a
//! variable is an unknown type that the uses determine.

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
    /// Those of the current bindings, by depth.
    bound: BTreeMap<(u32, SmolStr), TyId>,
    /// Where each is first written.
    places: BTreeMap<GenericId, Span>,
    /// The parameters of the type that is being declared, whose definition may use no others.
    declared: Option<BTreeMap<SmolStr, TyId>>,
    /// Those that represent unknown types.
    unknown: Vec<(TyId, ast::Name)>,
}

impl Explicit {
    /// Clears the state of the previous declaration.
    pub(super) fn begin(&mut self) {
        self.bound.clear();
    }
}

impl Infer {
    /// Starts a binding, which is generalised over the variables introduced inside it.
    pub(super) fn enter(&mut self) {
        self.level += 1;
    }

    /// Enters a binding with a text, whose variables are also known in inner bindings.
    pub(super) fn enter_binding(&mut self, binding: &ast::Binding) {
        self.enter_text(Part::Binding(binding));
    }

    /// Enters any part of a text.
    pub(super) fn enter_text(&mut self, text: Part<'_>) {
        self.enter();
        each_own_variable(text, &mut |name| {
            self.explicit_variable(name);
        });
    }

    /// Ends a binding: the next generalisation is over the variables introduced inside it.
    pub(super) fn leave(&mut self) {
        self.level -= 1;
        self.hold_waiting();
        self.hold_overloads();
        let inside = (self.level + 1, SmolStr::default());
        self.explicit.bound.split_off(&inside);
    }

    /// `'a`
    pub(super) fn explicit_variable(&mut self, name: &ast::Name) -> TyId {
        if let Some(declared) = &self.explicit.declared {
            if let Some(ty) = declared.get(&name.text) {
                return *ty;
            }
            self.report(problems::undeclared_variable(name.span, &name.text));
            return self.fresh();
        }
        let key = (self.level, name.text.clone());
        if let Some(ty) = self.explicit.bound.get(&key) {
            return *ty;
        }
        let ty = if self.level == 0 {
            let unknown = self.fresh();
            self.explicit.unknown.push((unknown, name.clone()));
            unknown
        } else {
            let around = (1..self.level).rev().map(|level| (level, name.text.clone()));
            let outer = around.filter_map(|key| self.explicit.bound.get(&key)).next().copied();
            let (ty, generic) = self.hir.types.rigid(self.level, name.text.clone(), outer);
            self.explicit.places.insert(generic, name.span);
            ty
        };
        self.explicit.bound.insert(key, ty);
        ty
    }

    /// Reads the definition of a declared type, which may use only the variables `vars`, and
    /// returns the generic variables with the result.
    pub(super) fn with_variables<R>(
        &mut self,
        vars: &[ast::Name],
        read: impl FnOnce(&mut Self) -> R,
    ) -> (Vec<GenericId>, R) {
        let mut declared: BTreeMap<SmolStr, TyId> = BTreeMap::new();
        let mut generics = Vec::new();
        for var in vars {
            let (ty, generic) = self.hir.types.generic();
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

    /// Instantiates a scheme: the type, and the instances of its generic variables.
    pub(super) fn instance(&mut self, span: Span, scheme: &Scheme) -> (TyId, Vec<TyId>) {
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

    /// If two types differ because of an explicit variable, reports that.
    pub(super) fn explicit_clash(
        &mut self,
        span: Span,
        wanted: TyId,
        given: TyId,
        mismatch: &Mismatch,
        reason: &Reason,
    ) -> bool {
        let Some((name, place)) = self.written(wanted).or_else(|| self.written(given)) else {
            return false;
        };
        let other = if self.written(wanted).is_some() { given } else { wanted };
        let found = match self.written(other) {
            Some((second, at)) if at != place => {
                problems::variables_differ(span, &name, place, &second, at, mismatch)
            }
            _ => {
                let other = self.hir.types.show(other);
                let reason = self.in_words(reason);
                problems::variable_not_general(span, &name, place, &other, mismatch, reason)
            }
        };
        self.report(found);
        true
    }

    /// Whether two types differ in their constructors, not in an explicit variable.
    pub(super) fn is_plain(&self, clash: Clash) -> bool {
        matches!(clash, Clash::Mismatch(one, other)
            if self.written(one).is_none() && self.written(other).is_none())
    }

    /// Reports an explicit variable that escapes its binding.
    pub(super) fn escape(&mut self, span: Span, variable: TyId) {
        if let Some((name, place)) = self.written(variable) {
            self.report(problems::variable_escapes(span, &name, place));
        }
    }

    /// The name and the place of an explicit variable.
    fn written(&self, ty: TyId) -> Option<(SmolStr, Span)> {
        let View::Generic(generic) = self.hir.types.view(ty) else { return None };
        let name = self.hir.types.explicit_name(generic)?.clone();
        Some((name, *self.explicit.places.get(&generic)?))
    }

    /// Checks what only the whole program determines: unknown types of declarations, comparisons
    /// that involve them, and variables that have the name of a constructor.
    pub(super) fn settle_program(&mut self) {
        self.settle_waiting();
        let is_error = |found: &evc_base::Diagnostic| found.severity == Severity::Error;
        let sound = !self.diagnostics.iter().any(is_error);
        for (ty, name) in std::mem::take(&mut self.explicit.unknown) {
            let unsolved = self.hir.types.any(ty, &|view| view == View::Var);
            if sound && unsolved {
                let partly = self.hir.types.view(ty) != View::Var;
                let known = partly.then(|| self.hir.types.show(ty));
                self.report(problems::unsolved_variable(name.span, &name.text, known));
            }
        }
        self.settle_undecided(!self.diagnostics.iter().any(is_error));
        self.name_compared_types();
        self.report_hiding();
    }
}

/// Calls `f` for the type variables in a part of a text, without inner bindings.
fn each_own_variable<'t>(part: Part<'t>, f: &mut dyn FnMut(&'t ast::Name)) {
    if let Part::Type(ast::Type { kind: ast::TypeKind::Var(name), .. }) = part {
        f(name);
    }
    part.each_child(&mut |child| {
        if !matches!(child, Part::Binding(_)) {
            each_own_variable(child, f);
        }
    });
}
