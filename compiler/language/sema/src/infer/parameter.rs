//! Analyses types and constants that are declared without a definition: type parameters, constants,
//! and implementations of sets and maps (`declarations.md` and `types.md` of the manual).

use evc_syntax::ast::{self, TypeKind};
use smol_str::{SmolStr, format_smolstr};

use super::types::is_type;
use super::{Alias, Infer};
use crate::hir::{
    Abbreviation, Constant, ConstantId, Expr, ExprKind, LibraryType, Operation, Param, ParamId,
    TypeDef, TypeDefId, TypeDefKind,
};
use crate::names::Entry;
use crate::prelude::monomorphic;
use crate::problems;
use crate::ty::{Con, Scheme, TyId};

/// The declaration of a type without a definition, such as `'a T`, with an optional equality
/// decider.
#[derive(Clone, Copy)]
pub(super) struct Declared<'a> {
    /// The declaration.
    pub(super) item: &'a ast::Item,
    /// The type variables that precede the type's name.
    pub(super) vars: &'a [ast::Name],
    /// The name of the type.
    pub(super) name: &'a ast::Name,
    /// The name of the type's equality decider, if it has one.
    pub(super) decider: Option<&'a ast::Name>,
    /// The text after the colon: `Type`, or `Type * T Deq`.
    pub(super) ty: &'a ast::Type,
}

impl Infer {
    /// Adds a type named `name` with the variables `vars` to the HIR, and returns its ID and type
    /// scheme. `define_type` sets its definition later.
    pub(super) fn add_type(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        vars: &[ast::Name],
    ) -> (TypeDefId, Scheme) {
        let id = TypeDefId(self.hir.type_defs.len() as u32);
        self.hir.type_defs.push(TypeDef {
            name: name.text.clone(),
            arity: vars.len(),
            kind: TypeDefKind::Unread,
            doc: item.doc.clone(),
            span: name.span,
        });
        let (generics, args) = self.with_type_parameters(vars, |infer| {
            vars.iter().map(|var| infer.resolve_type_variable(var)).collect::<Vec<_>>()
        });
        let ty = self.hir.types.con(Con::Named(id, name.text.clone()), args);
        (id, Scheme { generics, ty })
    }

    /// Sets the definition of the type `id`, which `add_type` has added, to `kind`.
    pub(super) fn define_type(&mut self, id: TypeDefId, kind: TypeDefKind) {
        if let Some(def) = self.hir.type_defs.get_mut(id.0 as usize) {
            def.kind = kind;
        }
    }

    /// Declares the type in `parameter T : Type`, which may have type variables or a decider. In an
    /// included file, binds it to the argument of the `include`.
    pub(super) fn declare_type_parameter(&mut self, declared: Declared<'_>) {
        if self.unit.include.is_some() {
            return self.bind_type_argument(declared);
        }
        let (id, scheme) = self.add_type(declared.item, declared.name, declared.vars);
        self.declare_type(declared.name, Alias::Fixed(scheme.clone(), declared.name.span));
        let decider = declared.decider.map(|name| {
            let ty = self.check_decider_type(declared, &scheme);
            let param = Param {
                name: name.text.clone(),
                ty,
                constraint: None,
                doc: declared.item.doc.clone(),
                span: name.span,
            };
            self.add_param(name, param)
        });
        if decider.is_none() && !is_type(declared.ty) {
            self.report(problems::not_declared_as_type(declared.ty.span, &declared.name.text));
        }
        self.define_type(id, TypeDefKind::Parameter { decider });
    }

    /// Declares the type in `constant T : Type`, which may have type variables or a decider.
    pub(super) fn declare_type_constant(&mut self, declared: Declared<'_>) {
        let (id, scheme) = self.add_type(declared.item, declared.name, declared.vars);
        self.declare_type(declared.name, Alias::Fixed(scheme.clone(), declared.name.span));
        let decider = declared.decider.map(|name| {
            self.enter_level();
            let ty = self.check_decider_type(declared, &scheme);
            self.leave_level();
            let scheme = self.hir.types.generalise(ty, self.level);
            self.add_constant(declared.item, name, name.text.clone(), scheme)
        });
        if decider.is_none() && !is_type(declared.ty) {
            self.report(problems::not_declared_as_type(declared.ty.span, &declared.name.text));
        }
        if let Some(id) = decider
            && let Some(name) = declared.decider
        {
            self.bind_constant(name, Entry::Constant(id));
        }
        let known = || LibraryType::from_name(&declared.name.text);
        let library = if self.in_library { known() } else { None };
        self.define_type(id, TypeDefKind::Constant { decider, library });
    }

    /// Returns `T Deq`, the type of the decider `d` in `T, d : Type * T Deq`. Reports an error if
    /// the declaration states another type.
    pub(super) fn check_decider_type(&mut self, declared: Declared<'_>, scheme: &Scheme) -> TyId {
        let (decided, _) = self.hir.types.instantiate(scheme, self.level);
        let wanted = self.hir.types.con(Con::Deq, [decided]);
        match &declared.ty.kind {
            TypeKind::Product(parts) => match &parts[..] {
                [first, second] if is_type(first) => {
                    let why =
                        format!("the decider compares values of type `{}`", declared.name.text);
                    let written = self.resolve_type(second);
                    let reason = Some((declared.name.span, why.into()));
                    self.unify(second.span, wanted, written, &reason);
                }
                _ => {
                    self.report(problems::wrong_decider_type(declared.ty.span, &declared.name.text))
                }
            },
            _ => self.report(problems::wrong_decider_type(declared.ty.span, &declared.name.text)),
        }
        wanted
    }

    /// Binds the value parameter `name` and returns an expression that refers to it. In an included
    /// file, the name is bound to the argument of the `include`.
    pub(super) fn bind_value_parameter(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        ty: TyId,
    ) -> Expr {
        if self.unit.include.is_some() {
            return self.bind_value_argument(item, name, ty);
        }
        let param = Param {
            name: name.text.clone(),
            ty,
            constraint: None,
            doc: item.doc.clone(),
            span: name.span,
        };
        let id = self.add_param(name, param);
        Expr { kind: ExprKind::Param(id), ty, span: name.span }
    }

    /// Adds a value parameter and brings it into scope.
    pub(super) fn add_param(&mut self, name: &ast::Name, param: Param) -> ParamId {
        self.forbid_redeclaration(name);
        self.reject_reserved_name(name);
        let id = ParamId(self.hir.params.len() as u32);
        self.scope.bind(name.text.clone(), Entry::Param(id));
        self.hir.params.push(param);
        id
    }

    /// Declares a constant such as `constant f (x : T) : U`, which may be overloaded.
    pub(super) fn declare_constant(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        args: &[ast::ConstantArg],
        ty: &ast::Type,
        overloads: Option<&ast::Overloads>,
    ) {
        self.enter_level();
        let result = self.resolve_type(ty);
        let whole = self.constant_function_type(args, result);
        let choices = overloads.map(|overloads| self.resolve_overload_choices(overloads));
        let whole = self.limit_type_size(name.span, whole);
        self.leave_level();
        let scheme = self.hir.types.generalise(whole, self.level);
        let entry = match choices {
            Some(choices) => self.declare_overloaded(item, name, scheme, choices),
            None => Entry::Constant(self.add_constant(item, name, name.text.clone(), scheme)),
        };
        self.bind_constant(name, entry);
    }

    /// Builds the curried function type from the declared `args` of a constant to `result`. An
    /// argument may itself have arguments.
    fn constant_function_type(&mut self, args: &[ast::ConstantArg], result: TyId) -> TyId {
        let args: Vec<_> = args
            .iter()
            .map(|arg| {
                let ty = self.resolve_type(&arg.ty);
                self.constant_function_type(&arg.args, ty)
            })
            .collect();
        args.into_iter().rev().fold(result, |to, from| self.hir.types.arrow(from, to))
    }

    /// Adds a constant to the HIR, without bringing it into scope, and returns its ID.
    pub(super) fn add_constant(
        &mut self,
        item: &ast::Item,
        declared: &ast::Name,
        name: SmolStr,
        scheme: Scheme,
    ) -> ConstantId {
        let id = ConstantId(self.hir.constants.len() as u32);
        self.hir.constants.push(Constant {
            name,
            scheme,
            library: self.in_library,
            doc: item.doc.clone(),
            span: declared.span,
        });
        id
    }

    /// Brings a constant into scope.
    fn bind_constant(&mut self, name: &ast::Name, entry: Entry) {
        self.forbid_redeclaration(name);
        self.reject_reserved_name(name);
        self.scope.bind(name.text.clone(), entry);
    }

    /// Declares the parameter `[set] S : T`, with its type `S'set` and its operations such as
    /// `S'member`.
    pub(super) fn declare_set_parameter(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        element: &ast::Type,
    ) {
        let element = self.resolve_type(element);
        let signature = self.hir.types.con(Con::SetSig, [element]);
        let (set, implementation) = self.declare_implementation(item, name, "set", signature);
        let bool = self.atomic_type(Con::Bool);
        let kind = TypeDefKind::Set { implementation: implementation.clone().into() };
        self.define_type(set.0, kind);
        let set = set.1;
        self.bind_operations(
            name,
            &implementation,
            &[
                (Operation::Member, "member", &[element, set], bool),
                (Operation::Empty, "empty", &[], set),
                (Operation::IsEmpty, "isEmpty", &[set], bool),
                (Operation::Singleton, "singleton", &[element], set),
                (Operation::Add, "add", &[element, set], set),
                (Operation::Union, "union", &[set, set], set),
                (Operation::Remove, "remove", &[element, set], set),
            ],
        );
    }

    /// Declares the parameter `[map] M : K, V`, with its type `M'map` and its operations such as
    /// `M'find`.
    pub(super) fn declare_map_parameter(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        key: &ast::Type,
        value: &ast::Type,
    ) {
        let key = self.resolve_type(key);
        let value = self.resolve_type(value);
        let signature = self.hir.types.con(Con::MapSig, [key, value]);
        let (map, implementation) = self.declare_implementation(item, name, "map", signature);
        let bool = self.atomic_type(Con::Bool);
        let unit = self.atomic_type(Con::Unit);
        let found = self.hir.types.con(Con::Sum, [value, unit]);
        let kind = TypeDefKind::Map { implementation: implementation.clone().into() };
        self.define_type(map.0, kind);
        let map = map.1;
        self.bind_operations(
            name,
            &implementation,
            &[
                (Operation::EqualKey, "eqKey", &[key, key], bool),
                (Operation::Find, "find", &[key, map], found),
                (Operation::InDomain, "inDom", &[key, map], bool),
                (Operation::Empty, "empty", &[], map),
                (Operation::IsEmpty, "isEmpty", &[map], bool),
                (Operation::Update, "update", &[key, value, map], map),
                (Operation::Add, "add", &[key, value, map], map),
                (Operation::Remove, "remove", &[key, map], map),
            ],
        );
    }

    /// Declares a `[set]` or `[map]` parameter and its collection type `name'suffix`. Returns that
    /// type and an expression that refers to the parameter.
    fn declare_implementation(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        suffix: &str,
        signature: TyId,
    ) -> ((TypeDefId, TyId), Expr) {
        let value = self.bind_value_parameter(item, name, signature);
        let type_name = format_smolstr!("{}'{suffix}", name.text);
        let type_name = ast::Name { text: type_name, span: name.span };
        let (def, scheme) = self.add_type(item, &type_name, &[]);
        let ty = scheme.ty;
        self.declare_type(&type_name, Alias::Fixed(scheme, name.span));
        ((def, ty), value)
    }

    /// Binds `name'suffix` for each of the `operations` of a `[set]` or `[map]` parameter. Each
    /// entry gives the operation, its suffix, its argument types and its result type.
    fn bind_operations(
        &mut self,
        name: &ast::Name,
        implementation: &Expr,
        operations: &[(Operation, &str, &[TyId], TyId)],
    ) {
        for (operation, suffix, args, result) in operations {
            let types = &mut self.hir.types;
            let ty = args.iter().rev().fold(*result, |to, from| types.arrow(*from, to));
            let kind = ExprKind::Operation(implementation.clone().into(), *operation);
            let index = self.kept.len() as u32;
            self.kept.push(Expr { kind, ty, span: name.span });
            self.scope.bind(format_smolstr!("{}'{suffix}", name.text), Entry::Kept(index));
        }
    }

    /// Declares the type abbreviation `type ('a, 'b) T = U`.
    pub(super) fn declare_abbreviation(
        &mut self,
        item: &ast::Item,
        vars: &[ast::Name],
        name: &ast::Name,
        ty: &ast::Type,
    ) {
        let written = ty;
        let (generics, ty) = self.with_type_parameters(vars, |infer| infer.resolve_type(written));
        let scheme = if generics.is_empty() { monomorphic(ty) } else { Scheme { generics, ty } };
        self.hir.abbreviations.push(Abbreviation {
            name: name.text.clone(),
            scheme: scheme.clone(),
            include: self.unit.include,
            doc: item.doc.clone(),
            span: name.span,
        });
        self.declare_type(name, Alias::Known(scheme));
        self.name_record_type(name, written, ty);
    }
}
