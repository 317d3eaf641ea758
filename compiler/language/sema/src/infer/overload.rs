//! Declares overloaded constants and resolves their uses (`declarations.md` of the manual).
//!
//! A use is resolved once the outermost constructors of its type variables are known, which may
//! happen later. Until then it is pending, and no binding is generalised over its variables. Every
//! pending use has its own placeholder constant, which is replaced by the chosen alternative.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::ast;
use smol_str::SmolStr;

use super::{Infer, Reason};
use crate::hir::{Constant, ConstantId, Expr, ExprKind};
use crate::names::Entry;
use crate::problems;
use crate::ty::{GenericId, Scheme, TyId, View};

/// The overloaded constants and their uses.
#[derive(Debug, Default)]
pub(super) struct Overloads {
    declared: Vec<Overloaded>,
    /// The unresolved uses, in order.
    pending: Vec<Use>,
}

/// An overloaded constant.
#[derive(Debug)]
struct Overloaded {
    constant: Constant,
    /// The generic variables of the constant's type and of its alternatives.
    generics: Vec<GenericId>,
    choices: Choices,
}

/// The alternatives of an overloaded constant.
#[derive(Clone, Debug)]
pub(super) struct Choices {
    vars: Vec<TyId>,
    /// For each alternative, the name of its constant, if it has one, and one type for each
    /// variable in `vars`.
    choices: Vec<(Option<SmolStr>, Vec<TyId>)>,
}

/// A use of an overloaded constant whose alternative has not been chosen yet.
#[derive(Debug)]
struct Use {
    overloaded: usize,
    span: Span,
    /// The types that instantiate the overloading variables at this use.
    vars: Vec<TyId>,
    /// The types of each alternative, instantiated for this use.
    choices: Vec<Vec<TyId>>,
    constant: ConstantId,
}

impl Infer {
    /// Returns the source location of the declaration of the overloaded constant `index`.
    pub(super) fn overload_declaration_span(&self, index: u32) -> Option<Span> {
        let declared = self.overloads.declared.get(index as usize);
        declared.map(|overloaded| overloaded.constant.span)
    }

    /// Resolves the alternatives in the clause `with ('a, 'b) in {(t, u), …}` of an overloaded
    /// constant. Reports and skips those that are malformed or indistinguishable.
    pub(super) fn resolve_overload_choices(&mut self, written: &ast::Overloads) -> Choices {
        let vars = written.vars.iter().map(|var| self.resolve_type_variable(var)).collect();
        let mut choices: Vec<(Option<SmolStr>, Vec<TyId>)> = Vec::new();
        let mut places = Vec::new();
        for (name, types) in &written.choices {
            let Some(span) = types.first().map(|first| first.span) else { continue };
            if types.len() != written.vars.len() {
                let expected = written.vars.len();
                let found = types.len();
                self.report(problems::wrong_choice_size(span, expected, found));
                continue;
            }
            let types: Vec<_> = types.iter().map(|ty| self.resolve_type(ty)).collect();
            if types.iter().any(|ty| matches!(self.hir.types.view(*ty), View::Generic(_))) {
                self.report(problems::choice_is_variable(span));
                continue;
            }
            let same =
                choices.iter().position(|(_, other)| self.have_same_constructors(other, &types));
            if let Some(first) = same.and_then(|at| places.get(at)) {
                self.report(problems::indistinguishable_choices(span, *first));
                continue;
            }
            places.push(span);
            choices.push((name.as_ref().map(|name| name.text.clone()), types));
        }
        Choices { vars, choices }
    }

    /// Returns whether the types in `some` and `others` have pairwise the same outermost
    /// constructors.
    fn have_same_constructors(&self, some: &[TyId], others: &[TyId]) -> bool {
        some.iter().zip(others).all(|(a, b)| self.have_same_constructor(*a, *b))
    }

    /// Returns whether the types `a` and `b` have the same outermost constructor.
    fn have_same_constructor(&self, a: TyId, b: TyId) -> bool {
        match (self.hir.types.view(a), self.hir.types.view(b)) {
            (View::Con(a, _), View::Con(b, _)) => a == b,
            _ => false,
        }
    }

    /// Declares an overloaded constant.
    pub(super) fn declare_overloaded(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        scheme: Scheme,
        choices: Choices,
    ) -> Entry {
        let parts = choices.choices.iter().flat_map(|(_, types)| types).chain(&choices.vars);
        let parts: Vec<_> = std::iter::once(&scheme.ty).chain(parts).copied().collect();
        let all = self.hir.types.product(&parts);
        let generics = self.hir.types.generalise(all, self.level).generics;
        for var in &choices.vars {
            let variable = self.hir.types.view(*var);
            if !self.hir.types.any_part(scheme.ty, &|view| view == variable) {
                let text = self.hir.types.show(*var);
                self.report(problems::overloading_unused(name.span, &text));
            }
        }
        let constant = Constant {
            name: name.text.clone(),
            scheme,
            library: self.in_library,
            doc: item.doc.clone(),
            span: name.span,
        };
        self.overloads.declared.push(Overloaded { constant, generics, choices });
        Entry::Overloaded(self.overloads.declared.len() as u32 - 1)
    }

    /// Builds a reference to the overloaded constant `index`, and records the use as pending until
    /// an alternative can be chosen.
    pub(super) fn build_overloaded_ref(&mut self, span: Span, index: u32) -> Expr {
        let overloaded = index as usize;
        let Some(declared) = self.overloads.declared.get(overloaded) else {
            return self.error_expr(span);
        };
        let constant = declared.constant.clone();
        let choices = declared.choices.clone();
        let generics = declared.generics.clone();
        let args: Vec<_> = generics.iter().map(|_| self.fresh_type()).collect();
        let by: BTreeMap<_, _> = generics.into_iter().zip(args.iter().copied()).collect();
        let types = &mut self.hir.types;
        let ty = types.substitute(constant.scheme.ty, &by);
        let mut copy = |types_of: &[TyId]| {
            types_of.iter().map(|ty| types.substitute(*ty, &by)).collect::<Vec<_>>()
        };
        let vars = copy(&choices.vars);
        let choices = choices.choices.iter().map(|(_, types_of)| copy(types_of)).collect();
        let id = ConstantId(self.hir.constants.len() as u32);
        self.hir.constants.push(constant);
        self.overloads.pending.push(Use { overloaded, span, vars, choices, constant: id });
        Expr { kind: ExprKind::Constant(id, args), ty, span }
    }

    /// Resolves the pending uses of overloaded constants as far as possible, and prevents the
    /// enclosing binding from being generalised over the variables of the unresolved uses.
    pub(super) fn try_resolve_overloads(&mut self) {
        for pending in std::mem::take(&mut self.overloads.pending) {
            if let Some(pending) = self.resolve_overload_use(pending) {
                for var in &pending.vars {
                    self.hir.types.prevent_generalisation(*var, self.level);
                }
                self.overloads.pending.push(pending);
            }
        }
    }

    /// Resolves all uses of overloaded constants in the current top-level declaration, and reports
    /// those that stay ambiguous. It iterates, because a later use may determine an earlier one.
    pub(super) fn resolve_all_overloads(&mut self) {
        loop {
            let before = self.overloads.pending.len();
            self.try_resolve_overloads();
            if self.overloads.pending.len() == before {
                break;
            }
        }
        for pending in std::mem::take(&mut self.overloads.pending) {
            if let Some(declared) = self.overloads.declared.get(pending.overloaded) {
                let name = declared.constant.name.clone();
                let choices = self.format_alternatives(&pending);
                let found = problems::unresolved_overloading(pending.span, &name, &choices);
                self.report(found);
            }
        }
    }

    /// Chooses the alternative for the use `pending` if exactly one fits, and reports an error if
    /// none does. Returns the use if several alternatives are still possible.
    fn resolve_overload_use(&mut self, pending: Use) -> Option<Use> {
        let possible = |choice: &Vec<TyId>| {
            let mut pairs = pending.vars.iter().zip(choice);
            pairs.all(|(var, ty)| {
                self.hir.types.view(*var) == View::Var || self.have_same_constructor(*var, *ty)
            })
        };
        let mut fitting = (0..).zip(&pending.choices).filter(|(_, choice)| possible(choice));
        match (fitting.next(), fitting.next()) {
            (Some(_), Some(_)) => Some(pending),
            (Some((at, choice)), None) => {
                let reason = self.overload_mismatch_reason(&pending);
                for (var, ty) in pending.vars.iter().zip(choice) {
                    self.unify(pending.span, *ty, *var, &reason);
                }
                self.commit_overload_choice(&pending, at);
                None
            }
            (None, _) => {
                self.report_no_matching_overload(&pending);
                None
            }
        }
    }

    /// Replaces the placeholder constant of the use `pending` by alternative `at`.
    fn commit_overload_choice(&mut self, pending: &Use, at: usize) {
        let Some(declared) = self.overloads.declared.get(pending.overloaded) else { return };
        let Some((name, types_of)) = declared.choices.choices.get(at) else { return };
        let mut by = BTreeMap::new();
        for (var, ty) in declared.choices.vars.iter().zip(types_of) {
            if let View::Generic(generic) = self.hir.types.view(*var) {
                by.insert(generic, *ty);
            }
        }
        let ty = self.hir.types.substitute(declared.constant.scheme.ty, &by);
        let name = name.as_ref().unwrap_or(&declared.constant.name);
        if let Some(constant) = self.hir.constants.get_mut(pending.constant.0 as usize) {
            constant.name = name.clone();
            constant.scheme = Scheme { generics: declared.generics.clone(), ty };
        }
    }

    /// Returns the explanation for a mismatch at a resolved use, which lists the alternatives that
    /// the constant is declared for.
    fn overload_mismatch_reason(&self, pending: &Use) -> Reason {
        let declared = self.overloads.declared.get(pending.overloaded)?;
        let choices = problems::quoted_alternatives(&self.format_alternatives(pending));
        Some((declared.constant.span, format!("declared for {choices}").into()))
    }

    /// Reports that no alternative of the overloaded constant fits the use `pending`.
    fn report_no_matching_overload(&mut self, pending: &Use) {
        let Some(declared) = self.overloads.declared.get(pending.overloaded) else { return };
        let name = declared.constant.name.clone();
        let place = declared.constant.span;
        let choices = self.format_alternatives(pending);
        let found = self.format_type_tuple(&pending.vars);
        self.report(problems::no_matching_overload(pending.span, &name, place, &choices, &found));
    }

    /// Formats the types of each alternative of the use `pending`.
    fn format_alternatives(&self, pending: &Use) -> Vec<String> {
        pending.choices.iter().map(|choice| self.format_type_tuple(choice)).collect()
    }

    /// Formats one type as `Int`, and several types as `(Int, Bool)`.
    fn format_type_tuple(&self, types_of: &[TyId]) -> String {
        match &self.hir.types.show_all(types_of)[..] {
            [one] => one.clone(),
            several => format!("({})", several.join(", ")),
        }
    }
}
