//! Data types and abstract types (`types.md` of the manual).

use evc_base::Span;
use evc_syntax::ast::{self, ItemKind};
use smol_str::{SmolStr, format_smolstr};

use super::parameter::Declared;
use super::{Alias, Infer, decl};
use crate::hir::{
    AbstractFunction, ConstantId, Constructor, DataFunction, DefKind, Expr, ExprKind, TypeDefId,
    TypeDefKind,
};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, View};

impl Infer {
    /// Analyses `item` if it declares a type, a constant, or a `[set]` or `[map]` parameter.
    pub(super) fn declare_type_or_constant(&mut self, item: &ast::Item) {
        match &item.kind {
            ItemKind::TypeParameter { vars, name, decider, ty } => {
                let decider = decider.as_ref();
                self.declare_type_parameter(Declared { item, vars, name, decider, ty });
            }
            ItemKind::TypeConstant { vars, name, decider, ty } => {
                let decider = decider.as_ref();
                self.declare_type_constant(Declared { item, vars, name, decider, ty });
            }
            ItemKind::Parameter { name, ty, constraint } => {
                if let Some(constraint) = constraint {
                    self.report(problems::constraint_of_type(constraint.span, &name.text));
                }
                self.declare_type_parameter(Declared { item, vars: &[], name, decider: None, ty });
            }
            ItemKind::Constant { name, args, ty, overloads: None }
                if args.is_empty() && super::types::is_type(ty) =>
            {
                self.declare_type_constant(Declared { item, vars: &[], name, decider: None, ty });
            }
            ItemKind::Constant { name, args, ty, overloads } => {
                self.declare_constant(item, name, args, ty, overloads.as_ref());
            }
            ItemKind::SetParameter { name, element } => {
                self.declare_set_parameter(item, name, element)
            }
            ItemKind::MapParameter { name, key, value } => {
                self.declare_map_parameter(item, name, key, value);
            }
            ItemKind::TypeAlias { vars, name, ty } => {
                self.declare_abbreviation(item, vars, name, ty)
            }
            ItemKind::Data { name, constructors } => {
                self.declare_data_type(item, name, constructors)
            }
            ItemKind::AbsType { name, ty, bindings } => {
                self.declare_abstract_type(item, name, ty, bindings);
            }
            _ => {}
        }
    }

    /// Declares the type in `data D = C1 of T1 | C2`, and binds `C`, `is_C` and `get_C` for each
    /// constructor `C`.
    fn declare_data_type(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        cases: &[(ast::Name, Option<ast::Type>)],
    ) {
        let (id, scheme) = self.add_type(item, name, &[]);
        self.declare_type(name, Alias::Known(scheme));
        let mut constructors: Vec<Constructor> = Vec::new();
        for (case, written) in cases {
            let mut ty = self.atomic_type(Con::Unit);
            if let Some(written) = written {
                ty = self.with_type_parameters(&[], |infer| infer.resolve_type(written)).1;
                self.name_record_type(case, written, ty);
            }
            if let Some(first) = constructors.iter().find(|other| other.name == case.text) {
                self.report(problems::already_declared(case.span, &case.text, first.span));
                continue;
            }
            self.reject_reserved_name(case);
            constructors.push(Constructor {
                name: case.text.clone(),
                ty,
                is_constant: written.is_none(),
                span: case.span,
            });
        }
        for (index, constructor) in constructors.iter().enumerate() {
            for (prefix, function) in DATA_FUNCTIONS {
                let text = format_smolstr!("{prefix}{}", constructor.name);
                self.reject_redeclaration(&ast::Name {
                    text: text.clone(),
                    span: constructor.span,
                });
                self.scope.bind(text, Entry::Data(id, index as u32, *function));
            }
        }
        self.define_type(id, TypeDefKind::Data(constructors));
    }

    /// Declares the type and the bindings in `abstype T = U with b1 and b2`. Each binding may use
    /// earlier bindings and the conversions between `T` and `U`. Afterwards the bindings are
    /// ordinary definitions.
    fn declare_abstract_type(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        ty: &ast::Type,
        bindings: &[ast::Binding],
    ) {
        let represented = self.with_type_parameters(&[], |infer| infer.resolve_type(ty)).1;
        let (id, scheme) = self.add_type(item, name, &[]);
        self.declare_type(name, Alias::Known(scheme));
        self.define_type(id, TypeDefKind::Abstract(represented));
        let outside = self.scope.mark();
        for (prefix, function) in ABSTRACT_FUNCTIONS {
            let entry = Entry::Abstract(id, *function);
            self.scope.bind(format_smolstr!("{prefix}{}", name.text), entry);
        }
        let mut names: Vec<SmolStr> = Vec::new();
        for binding in bindings {
            self.define_non_recursive(item, DefKind::Let, binding);
            decl::each_variable(&binding.target, &mut |name| names.push(name.text.clone()));
        }
        let defined: Vec<(SmolStr, Option<Entry>)> =
            names.into_iter().map(|name| (name.clone(), self.scope.get(&name))).collect();
        self.scope.leave(outside);
        for (name, entry) in defined {
            if let Some(entry) = entry {
                self.scope.bind(name, entry);
            }
        }
    }

    /// Builds a reference to the constant `id`, with a fresh instance of its type.
    pub(super) fn build_constant_ref(&mut self, span: Span, id: ConstantId) -> Expr {
        let scheme = self.hir[id].scheme.clone();
        let (ty, args) = self.instantiate_scheme(span, &scheme);
        Expr { kind: ExprKind::Constant(id, args), ty, span }
    }

    /// If `name` denotes a constructor without an argument, returns its data type and index. In a
    /// configuration this includes `C of Unit`, because that is also printed as `C`.
    pub(super) fn nullary_constructor(&self, name: &str) -> Option<(TypeDefId, u32)> {
        let (id, index) = self.constructor_in_scope(name)?;
        let TypeDefKind::Data(constructors) = &self.hir[id].kind else { return None };
        let constructor = constructors.get(index as usize)?;
        let is_unit = matches!(self.hir.types.view(constructor.ty), View::Con(Con::Unit, _));
        let is_constant = constructor.is_constant || self.outer && is_unit;
        (is_constant && !self.constructors_are_functions).then_some((id, index))
    }

    /// Builds the value of the nullary constructor `index` of the data type `id`, by applying the
    /// constructor to `()`.
    pub(super) fn build_nullary_value(&mut self, span: Span, id: TypeDefId, index: u32) -> Expr {
        let function = self.build_data_function(span, id, index, DataFunction::Build);
        let unit = self.expr_of_atomic_type(span, ExprKind::Unit, Con::Unit);
        self.build_call(span, function, [unit])
    }

    /// Builds a reference to `C`, `is_C` or `get_C`, where `C` is the constructor `index` of the
    /// data type `id`.
    pub(super) fn build_data_function(
        &mut self,
        span: Span,
        id: TypeDefId,
        index: u32,
        function: DataFunction,
    ) -> Expr {
        let def = &self.hir[id];
        let TypeDefKind::Data(constructors) = &def.kind else { return self.error_expr(span) };
        let Some(constructor) = constructors.get(index as usize) else {
            return self.error_expr(span);
        };
        let part = constructor.ty;
        let name = def.name.clone();
        let whole = self.hir.types.atom(Con::Named(id, name));
        let ty = match function {
            DataFunction::Build => self.hir.types.arrow(part, whole),
            DataFunction::Test => {
                let bool = self.atomic_type(Con::Bool);
                self.hir.types.arrow(whole, bool)
            }
            DataFunction::Get => self.hir.types.arrow(whole, part),
        };
        Expr { kind: ExprKind::Data(id, index, function), ty, span }
    }

    /// Builds a reference to the conversion `abs_T` or `rep_T` of the abstract type `id`.
    pub(super) fn build_abstype_conversion(
        &mut self,
        span: Span,
        id: TypeDefId,
        function: AbstractFunction,
    ) -> Expr {
        let def = &self.hir[id];
        let TypeDefKind::Abstract(represented) = def.kind else { return self.error_expr(span) };
        let name = def.name.clone();
        let named = self.hir.types.atom(Con::Named(id, name));
        let ty = match function {
            AbstractFunction::Abstract => self.hir.types.arrow(represented, named),
            AbstractFunction::Represent => self.hir.types.arrow(named, represented),
        };
        Expr { kind: ExprKind::Abstract(id, function), ty, span }
    }

    /// Returns a copy of the stored expression `index`, located at `span`. Such expressions are
    /// abbreviated by a name, as the operations of a `[map]` parameter are.
    pub(super) fn stored_expr(&mut self, span: Span, index: u32) -> Expr {
        match self.kept.get(index as usize) {
            Some(value) => Expr { span, ..value.clone() },
            None => self.error_expr(span),
        }
    }
}

/// The functions that each constructor declares, with the prefixes of their names.
const DATA_FUNCTIONS: &[(&str, DataFunction)] =
    &[("", DataFunction::Build), ("is_", DataFunction::Test), ("get_", DataFunction::Get)];

/// The conversion functions that each abstract type declares, with the prefixes of their names.
const ABSTRACT_FUNCTIONS: &[(&str, AbstractFunction)] =
    &[("abs_", AbstractFunction::Abstract), ("rep_", AbstractFunction::Represent)];
