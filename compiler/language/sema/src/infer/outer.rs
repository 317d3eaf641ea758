//! Analyses expressions and types from outside a specification, such as those in a configuration.

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;
use smol_str::SmolStr;

use super::record::Written;
use super::{Alias, Infer};
use crate::hir::{
    Abbreviation, Constant, ConstantId, DataFunction, DefId, Expr, Hir, LibraryType, LocalId,
    ParamId, TypeDef, TypeDefId, TypeDefKind,
};
use crate::names::Entry;
use crate::prelude;
use crate::ty::{Con, Scheme, TyId, View};

/// The names that an expression from outside the specification may use, in addition to the data
/// constructors and the library definitions in the specification's tree.
#[derive(Clone, Debug, Default)]
pub struct ExprContext {
    /// The locations in scope, each of type `Loc`.
    pub locations: Vec<SmolStr>,
    /// Parameters of the specification that already have a value.
    pub params: Vec<ParamId>,
    /// Whether a constructor without a payload is a function that takes `()`, as in EventML.
    pub constructors_are_functions: bool,
}

/// A type-checked expression from outside the specification, for example from a configuration.
#[derive(Clone, Debug)]
pub struct OuterExpr {
    /// The specification's tree with the expression's locals and types added.
    pub hir: Hir,
    /// For each local variable that represents a location, the location's name.
    pub locations: Vec<(LocalId, SmolStr)>,
    /// The expression, of the expected type.
    pub expr: Expr,
}

/// Type-checks `expr`, which comes from outside the specification, against the type `expected` of
/// `hir`. The specification's definitions are not in scope, and its parameters are in scope only if
/// `context` lists them.
pub fn analyse_expr(
    hir: Hir,
    context: &ExprContext,
    expr: &ast::Expr,
    expected: TyId,
) -> (OuterExpr, Vec<Diagnostic>) {
    let mut infer = Infer::for_outer_text(hir);
    infer.constructors_are_functions = context.constructors_are_functions;
    infer.declare_signed();
    infer.declare_digest();
    infer.bind_library();
    infer.bind_constructors();
    infer.register_anonymous_records(expected);
    let loc = infer.atomic_type(Con::Loc);
    let mut locations = Vec::new();
    for name in &context.locations {
        let id = infer.add_local(name.clone(), loc, expr.span);
        infer.scope.bind(name.clone(), Entry::Local(id));
        locations.push((id, name.clone()));
    }
    // A parameter hides a location of the same name, as in the evaluation of the value.
    for param in &context.params {
        infer.scope.bind(infer.hir[*param].name.clone(), Entry::Param(*param));
    }
    let expr = infer.check_expr(expr, expected, &None);
    infer.check_pending_comparisons();
    infer.run_whole_program_checks();
    (OuterExpr { hir: infer.hir, locations, expr }, infer.diagnostics)
}

/// Replaces the type `parameter`, which takes no type arguments, by `ty` everywhere in `hir`. `ty`
/// must not contain the parameter.
pub fn give_type(hir: &mut Hir, parameter: TypeDefId, ty: TyId) {
    hir.types.replace_declared_type(parameter, ty);
}

/// Resolves `ty`, which comes from outside the specification, and returns a copy of `hir` with the
/// type added. In scope are the built-in types, the library's types, the abbreviations, data types
/// and abstract types of `hir`, and [instantiated](give_type) type parameters. The type has no
/// variables unless there are errors.
pub fn analyse_type(hir: &Hir, ty: &ast::Type) -> (Hir, TyId, Vec<Diagnostic>) {
    let mut infer = Infer::for_outer_text(hir.clone());
    infer.bind_configuration_types();
    let ty = infer.with_type_parameters(&[], |infer| infer.resolve_type(ty)).1;
    (infer.hir, ty, infer.diagnostics)
}

impl Infer {
    /// Creates the state for analysing expressions and types from outside the specification `hir`.
    fn for_outer_text(hir: Hir) -> Self {
        let mut infer = Self { outer: true, ..Self::default() };
        prelude::bind_predefined_names(&mut infer.scope);
        for record in hir.types.named_records() {
            let View::Con(Con::Record(fields), _) = hir.types.view(record.ty) else { continue };
            infer.unit.records.push(Written::without_spans(fields.clone(), record.ty));
        }
        Self { hir, ..infer }
    }

    /// Registers the anonymous record types that occur in `ty` or in any data type. This is needed
    /// because the argument of a function such as `some` is checked before the type of its result
    /// is known.
    fn register_anonymous_records(&mut self, ty: TyId) {
        let mut left = vec![ty];
        for def in &self.hir.type_defs {
            if let TypeDefKind::Data(constructors) = &def.kind {
                left.extend(constructors.iter().map(|constructor| constructor.ty));
            }
        }
        while let Some(ty) = left.pop() {
            let View::Con(con, parts) = self.hir.types.view(ty) else { continue };
            left.extend(parts);
            if let Con::Record(fields) = con
                && !self.unit.records.iter().any(|known| self.hir.types.is_same(known.ty, ty))
            {
                self.unit.records.push(Written::without_spans(fields.clone(), ty));
            }
        }
    }

    /// Adds all library definitions in the tree to the scope, because a configuration has no
    /// imports.
    fn bind_library(&mut self) {
        let constants = self.hir.constants.iter().enumerate();
        let defs = self.hir.defs.iter();
        for (index, constant) in constants.filter(|(_, constant)| constant.library) {
            let id = ConstantId(index as u32);
            self.scope.bind(constant.name.clone(), Entry::Constant(id));
        }
        for (index, def) in defs.take(self.hir.library).enumerate() {
            self.scope.bind(def.name.clone(), Entry::Global(DefId(index as u32)));
        }
    }

    /// Declares `signed l v`, which denotes a value that a client has signed, if the specification
    /// uses signed values. It exists only outside specifications, which use `sign` instead.
    fn declare_signed(&mut self) {
        let Some(id) = self.find_library_type(LibraryType::Signed) else { return };
        let con = Con::Named(id, self.hir[id].name.clone());
        let loc = self.atomic_type(Con::Loc);
        let types = &mut self.hir.types;
        let (content, generic) = types.new_generic_variable();
        let signed = types.con(con, vec![content]);
        let function = types.arrow(content, signed);
        let scheme = Scheme { generics: vec![generic], ty: types.arrow(loc, function) };
        self.declare_library_constant("signed", scheme, id);
    }

    /// Declares the library's function `digest` if the specification has the digest type, which it
    /// may have without using the function.
    fn declare_digest(&mut self) {
        let Some(id) = self.find_library_type(LibraryType::Digest) else { return };
        let digest = self.atomic_type(Con::Named(id, self.hir[id].name.clone()));
        let types = &mut self.hir.types;
        let (content, generic) = types.new_generic_variable();
        types.require_equality(generic);
        let scheme = Scheme { generics: vec![generic], ty: types.arrow(content, digest) };
        self.declare_library_constant("digest", scheme, id);
    }

    /// Adds the library constant `name`, which constructs values of the type `of`, unless the tree
    /// already contains it.
    fn declare_library_constant(&mut self, name: &str, scheme: Scheme, of: TypeDefId) {
        let constants = &self.hir.constants;
        if !constants.iter().any(|constant| constant.library && constant.name == name) {
            let span = self.hir[of].span;
            let name = name.into();
            self.hir.constants.push(Constant { name, scheme, library: true, doc: None, span });
        }
    }

    fn find_library_type(&self, wanted: LibraryType) -> Option<TypeDefId> {
        let is_wanted = |def: &TypeDef| match def.kind {
            TypeDefKind::Constant { library, .. } => library == Some(wanted),
            _ => false,
        };
        self.hir.type_defs.iter().position(is_wanted).map(|index| TypeDefId(index as u32))
    }

    /// Resolves `name` as a library type if it occurs outside the specification. The tree contains
    /// only the part of the library that the specification uses, so the type is added if it is
    /// missing.
    pub(super) fn resolve_outer_library_type(&mut self, name: &ast::Name) -> Option<Alias> {
        if !self.outer {
            return None;
        }
        if name.text == "Set" {
            let map = self.ensure_library_type(LibraryType::Map, "Map", name.span);
            let unit = self.atomic_type(Con::Unit);
            let (element, generic) = self.hir.types.new_generic_variable();
            let ty = self.hir.types.con(Con::Named(map, "Map".into()), [element, unit]);
            return Some(Alias::Known(Scheme { generics: vec![generic], ty }));
        }
        let id =
            self.ensure_library_type(LibraryType::from_name(&name.text)?, &name.text, name.span);
        Some(self.alias_for_type_def(id))
    }

    /// Returns the ID of the `library` type, and adds the type to the tree if it is missing.
    fn ensure_library_type(&mut self, library: LibraryType, name: &str, span: Span) -> TypeDefId {
        self.find_library_type(library).unwrap_or_else(|| {
            let kind = TypeDefKind::Constant { decider: None, library: Some(library) };
            let arity = library.arity();
            self.hir.type_defs.push(TypeDef { name: name.into(), arity, kind, doc: None, span });
            TypeDefId(self.hir.type_defs.len() as u32 - 1)
        })
    }

    /// Adds `C`, `is_C` and `get_C` to the scope for every data constructor `C`.
    fn bind_constructors(&mut self) {
        for (index, def) in self.hir.type_defs.iter().enumerate() {
            let TypeDefKind::Data(constructors) = &def.kind else { continue };
            let id = TypeDefId(index as u32);
            for (place, constructor) in constructors.iter().enumerate() {
                let name = &constructor.name;
                for (name, function) in [
                    (name.clone(), DataFunction::Build),
                    (smol_str::format_smolstr!("is_{name}"), DataFunction::Test),
                    (smol_str::format_smolstr!("get_{name}"), DataFunction::Get),
                ] {
                    self.scope.bind(name, Entry::Data(id, place as u32, function));
                }
            }
        }
    }

    /// Brings into scope the declared types that a configuration may use.
    fn bind_configuration_types(&mut self) {
        let (own, included): (Vec<_>, Vec<_>) =
            self.hir.abbreviations.iter().partition(|it| it.include.is_none());
        // Each entry hides the earlier ones of its name.
        for Abbreviation { name, scheme, .. } in included.into_iter().chain(own) {
            self.aliases.insert(name.clone(), Alias::Known(scheme.clone()));
        }
        for record in self.hir.types.named_records().iter().filter(|record| record.is_alias) {
            self.aliases.insert(record.name.clone(), Alias::Known(prelude::monomorphic(record.ty)));
        }
        for index in 0..self.hir.type_defs.len() {
            let id = TypeDefId(index as u32);
            let def = &self.hir[id];
            let is_known = match def.kind {
                TypeDefKind::Data(_) | TypeDefKind::Abstract(_) => true,
                TypeDefKind::Constant { library, .. } => library.is_some(),
                TypeDefKind::Parameter { .. } => self.hir.types.is_replaced(id),
                TypeDefKind::Set { .. } | TypeDefKind::Map { .. } | TypeDefKind::Unread => false,
            };
            if is_known {
                let name = def.name.clone();
                let alias = self.alias_for_type_def(id);
                self.aliases.insert(name, alias);
            }
        }
    }

    /// Returns the alias that the name of the declared type `id` denotes: its constructor applied
    /// to generic variables.
    fn alias_for_type_def(&mut self, id: TypeDefId) -> Alias {
        let con = Con::Named(id, self.hir[id].name.clone());
        let arity = self.hir[id].arity;
        let types = &mut self.hir.types;
        let (args, generics): (Vec<_>, Vec<_>) =
            (0..arity).map(|_| types.new_generic_variable()).unzip();
        Alias::Known(Scheme { generics, ty: types.con(con, args) })
    }
}
