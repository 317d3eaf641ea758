//! Checks the arguments of an `include`, which replace the parameters of the included file.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_syntax::ast::{self, IncludeArg, ItemKind, TypeKind};
use smol_str::{SmolStr, format_smolstr};

use super::parameter::Declared;
use super::types::is_type;
use super::{Alias, Infer, Reason};
use crate::hir::{
    ConstantId, DefId, DefKind, Expr, ExprKind, Header, Hir, Referent, TypeDefId, TypeDefKind,
};
use crate::names::{Entry, closest_name};
use crate::prelude::{MAKE_DECIDER, monomorphic};
use crate::problems;
use crate::ty::{Con, Scheme, TyId, View};

/// The arguments of an `include`, and the parameters of the included file that have no argument.
#[derive(Debug, Default)]
pub(super) struct Given {
    values: BTreeMap<SmolStr, ast::Expr>,
    types: BTreeMap<SmolStr, ast::Type>,
    /// The parameters without an argument: each becomes a constant without a value.
    missing: Vec<(ConstantId, SmolStr)>,
    /// The type parameters without an argument: each becomes an opaque type.
    missing_types: Vec<(TypeDefId, SmolStr)>,
}

/// The two kinds of parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A value.
    Value,
    /// A type.
    Type,
}

/// Returns the kind and source location of each parameter that `program` declares, by name.
fn declared_parameters(program: &ast::Program) -> BTreeMap<SmolStr, (Kind, Span)> {
    let mut found = BTreeMap::new();
    let mut add = |name: &ast::Name, kind| {
        found.entry(name.text.clone()).or_insert((kind, name.span));
    };
    for item in &program.items {
        match &item.kind {
            ItemKind::Parameter { name, ty, .. } if is_type(ty) => add(name, Kind::Type),
            ItemKind::Parameter { name, .. }
            | ItemKind::SetParameter { name, .. }
            | ItemKind::MapParameter { name, .. } => add(name, Kind::Value),
            ItemKind::TypeParameter { name, decider, .. } => {
                add(name, Kind::Type);
                if let Some(decider) = decider {
                    add(decider, Kind::Value);
                }
            }
            _ => {}
        }
    }
    found
}

impl Infer {
    /// Matches the arguments `args` of an `include` to the parameters of the included `program`.
    /// Reports arguments that are unknown, repeated or of the wrong kind.
    pub(super) fn match_include_arguments(
        &mut self,
        program: &ast::Program,
        args: &[IncludeArg],
    ) -> Given {
        let parameters = declared_parameters(program);
        let mut given = Given::default();
        let mut places: BTreeMap<SmolStr, Span> = BTreeMap::new();
        for arg in args {
            let (name, kind) = match arg {
                IncludeArg::Value(name, _) => (name, Kind::Value),
                IncludeArg::Type(name, _) => (name, Kind::Type),
                IncludeArg::Interface(name, _) => {
                    self.report(problems::interface_argument(name.span, &name.text));
                    continue;
                }
            };
            if let Some(first) = places.insert(name.text.clone(), name.span) {
                self.report(problems::duplicate_argument(name.span, &name.text, first));
                continue;
            }
            let Some((wanted, declared)) = parameters.get(&name.text) else {
                let similar = closest_name(&name.text, parameters.keys()).map(SmolStr::as_str);
                self.report(problems::unknown_argument(name.span, &name.text, similar));
                continue;
            };
            self.record_name_use(name.span, Referent::Argument, Some(*declared), None);
            if *wanted != kind {
                let is_type = *wanted == Kind::Type;
                self.report(problems::argument_of_wrong_kind(
                    name.span, &name.text, is_type, *declared,
                ));
            }
            match arg {
                IncludeArg::Value(_, value) => {
                    given.values.insert(name.text.clone(), value.clone());
                }
                IncludeArg::Type(_, ty) => {
                    given.types.insert(name.text.clone(), ty.clone());
                }
                IncludeArg::Interface(..) => {}
            }
        }
        given
    }

    /// Binds the value parameter `name` of an included file to its argument, or to a constant
    /// without a value if there is no argument. Returns an expression that refers to it.
    pub(super) fn bind_value_argument(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        ty: TyId,
    ) -> Expr {
        self.forbid_redeclaration(name);
        self.reject_reserved_name(name);
        let (entry, kind) = match self.unit.given.values.remove(&name.text) {
            Some(value) => {
                let reason = Some((name.span, "the parameter has this type".into()));
                let value = self
                    .with_including_file(|infer| infer.check_include_argument(&value, ty, &reason));
                let id = self.add_definition(item, name, DefKind::Argument);
                self.complete_definition(id, monomorphic(ty), value);
                (Entry::Global(id), ExprKind::Global(id, Vec::new()))
            }
            None => {
                let id = self.add_constant(item, name, name.text.clone(), monomorphic(ty));
                if !self.unit.given.types.contains_key(&name.text) {
                    self.unit.given.missing.push((id, name.text.clone()));
                }
                (Entry::Constant(id), ExprKind::Constant(id, Vec::new()))
            }
        };
        self.scope.bind(name.text.clone(), entry);
        let argument = Expr { kind, ty, span: name.span };
        if matches!(self.hir.types.view(ty), View::Con(Con::Class, _)) {
            self.properties.classes.push(argument.clone());
        }
        argument
    }

    /// Type-checks the `include` argument `value` against `ty`. The scope must be that of the
    /// including file.
    fn check_include_argument(&mut self, value: &ast::Expr, ty: TyId, reason: &Reason) -> Expr {
        self.begin_declaration();
        let checked = match self.hir.types.view(ty) {
            View::Con(Con::Deq, [element]) => {
                self.check_decider_argument(value, *element, ty, reason)
            }
            _ => self.check_expr(value, ty, reason),
        };
        self.resolve_all_overloads();
        self.check_pending_comparisons();
        checked
    }

    /// Type-checks an `include` argument that must be an equality decider for `element`. A plain
    /// function is converted to a decider, with a warning.
    fn check_decider_argument(
        &mut self,
        value: &ast::Expr,
        element: TyId,
        ty: TyId,
        reason: &Reason,
    ) -> Expr {
        let found = self.infer_expr(value);
        let make = self.library.values.get(MAKE_DECIDER).copied();
        let is_function = matches!(self.hir.types.view(found.ty), View::Con(Con::Arrow, _));
        let (true, Some(Entry::Constant(make))) = (is_function, make) else {
            self.unify(value.span, ty, found.ty, reason);
            return found;
        };
        let bool = self.atomic_type(Con::Bool);
        let rest = self.hir.types.arrow(element, bool);
        let function = self.hir.types.arrow(element, rest);
        let before = self.diagnostics.len();
        self.unify(value.span, function, found.ty, reason);
        if self.diagnostics.len() == before {
            let shown = self.hir.types.show(ty);
            self.report(problems::function_as_decider(value.span, &shown));
        }
        let make = self.build_constant_ref(value.span, make);
        let wanted = self.hir.types.arrow(function, ty);
        self.unify(value.span, make.ty, wanted, &None);
        Expr { kind: ExprKind::Apply(make.into(), found.into()), ty, span: value.span }
    }

    /// Binds a type parameter of an included file as an abbreviation for its argument, or as an
    /// opaque type if there is no argument.
    pub(super) fn bind_type_argument(&mut self, declared: Declared<'_>) {
        let name = declared.name;
        let Some(written) = self.unit.given.types.remove(&name.text) else {
            return self.declare_missing_type(declared);
        };
        let arity = declared.vars.len();
        let scheme = self.with_including_file(|infer| {
            infer.begin_declaration();
            if arity == 0 {
                monomorphic(infer.resolve_type(&written))
            } else {
                infer.resolve_constructor_argument(&written, arity)
            }
        });
        self.declare_type(name, Alias::Fixed(scheme.clone(), name.span));
        if let Some(decider) = declared.decider {
            let ty = self.check_decider_type(declared, &scheme);
            self.bind_value_argument(declared.item, decider, ty);
        }
    }

    /// Resolves the argument for a type parameter that itself takes `arity` types. The argument
    /// must be the bare name of a type constructor, such as `List`.
    fn resolve_constructor_argument(&mut self, written: &ast::Type, arity: usize) -> Scheme {
        if let TypeKind::Constructor(name, args) = &written.kind
            && args.is_empty()
        {
            if let Some(Alias::Known(scheme) | Alias::Fixed(scheme, _)) =
                self.aliases.get(&name.text)
                && scheme.generics.len() == arity
            {
                return scheme.clone();
            }
            if let Some((con, _)) = Con::from_name(&name.text).filter(|(_, takes)| *takes == arity)
            {
                let generics: Vec<_> =
                    (0..arity).map(|_| self.hir.types.new_generic_variable()).collect();
                let args: Vec<_> = generics.iter().map(|(ty, _)| *ty).collect();
                let ty = self.hir.types.con(con, args);
                return Scheme { generics: generics.into_iter().map(|(_, id)| id).collect(), ty };
            }
        }
        self.report(problems::argument_of_wrong_arity(written.span, arity));
        let generics = (0..arity).map(|_| self.hir.types.new_generic_variable().1).collect();
        Scheme { generics, ty: self.fresh_type() }
    }

    /// Declares a type parameter that has no argument as an opaque type.
    fn declare_missing_type(&mut self, declared: Declared<'_>) {
        let name = declared.name;
        let (id, scheme) = self.add_type(declared.item, name, declared.vars);
        self.declare_type(name, Alias::Fixed(scheme.clone(), name.span));
        if !self.unit.given.values.contains_key(&name.text) {
            self.unit.given.missing_types.push((id, name.text.clone()));
        }
        let decider = declared.decider.map(|decider| {
            let ty = self.check_decider_type(declared, &scheme);
            // An argument for the decider could only conflict with the opaque type.
            let is_given = self.unit.given.values.remove(&decider.text).is_some();
            let value = self.bind_value_argument(declared.item, decider, ty);
            if is_given {
                self.unit.given.missing.pop();
            }
            value
        });
        let decider = decider.and_then(|value| match value.kind {
            ExprKind::Constant(id, _) => Some(id),
            _ => None,
        });
        self.define_type(id, TypeDefKind::Constant { decider, library: None });
    }

    /// Returns the parameters that have no argument although `roots` depend on them. They are
    /// listed as arguments are written: types first, then values, each in declaration order.
    pub(super) fn missing_needed_arguments<'e>(
        &self,
        given: &Given,
        roots: impl Iterator<Item = &'e Expr>,
    ) -> Vec<SmolStr> {
        if given.missing.is_empty() && given.missing_types.is_empty() {
            return Vec::new();
        }
        let mut reached = Reached::new(&self.hir);
        reached.visit_transitively(roots);
        let types = given.missing_types.iter().filter(|(id, _)| reached.types.contains(id));
        let values = given.missing.iter().filter(|(id, _)| reached.constants.contains(id));
        types
            .map(|(_, name)| format_smolstr!("type {name}"))
            .chain(values.map(|(_, name)| name.clone()))
            .collect()
    }
}

/// The definitions, constants and types that a set of expressions depends on.
struct Reached<'h> {
    hir: &'h Hir,
    definitions: BTreeSet<DefId>,
    constants: BTreeSet<ConstantId>,
    types: BTreeSet<TypeDefId>,
}

impl<'h> Reached<'h> {
    fn new(hir: &'h Hir) -> Self {
        let (definitions, constants, types) = Default::default();
        Self { hir, definitions, constants, types }
    }

    /// Records everything that `roots` use, directly or through definitions.
    fn visit_transitively<'e>(&mut self, roots: impl Iterator<Item = &'e Expr>) {
        let mut left = Vec::new();
        for root in roots {
            self.visit_expr(root, &mut left);
        }
        while let Some(id) = left.pop() {
            if self.definitions.insert(id) {
                self.visit_type(self.hir[id].scheme.ty);
                self.visit_expr(&self.hir[id].body, &mut left);
            }
        }
    }

    /// Records the constants and types that `expr` uses, and pushes the definitions that it uses
    /// onto `left`.
    fn visit_expr(&mut self, expr: &Expr, left: &mut Vec<DefId>) {
        expr.for_each_subexpr(&mut |part| {
            self.visit_type(part.ty);
            match &part.kind {
                ExprKind::Global(id, _) => left.push(*id),
                ExprKind::Constant(id, _) => {
                    self.constants.insert(*id);
                }
                ExprKind::Operation(implementation, _) => self.visit_expr(implementation, left),
                ExprKind::Component(id, _) => {
                    let message = &self.hir[*id];
                    self.visit_type(message.ty);
                    if let Header::Computed(header) = &message.header {
                        self.visit_expr(header, left);
                    }
                }
                _ => {}
            }
        });
    }

    /// Records the named types that occur in `ty`.
    fn visit_type(&mut self, ty: TyId) {
        let types = &mut self.types;
        for_each_nested_type(self.hir, ty, &mut |view| {
            if let View::Con(Con::Named(id, _), _) = view {
                types.insert(*id);
            }
        });
    }
}

/// Calls `visit` on `ty` and on every type nested in it.
fn for_each_nested_type(hir: &Hir, ty: TyId, visit: &mut dyn FnMut(View<'_>)) {
    let view = hir.types.view(ty);
    visit(view);
    if let View::Con(_, args) = view {
        for arg in args {
            for_each_nested_type(hir, *arg, visit);
        }
    }
}
