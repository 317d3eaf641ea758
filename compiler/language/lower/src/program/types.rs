//! Converts inferred types to IR types, which are closed: they have no type variables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{self as hir, ExprKind, LibraryType, TypeDefId, TypeDefKind};
use evc_ir::{Alias, FunctionId, Ty, TypeDef, TypeKind};
use smol_str::{SmolStr, format_smolstr};

use crate::Lowering;
use crate::program::value::{Env, Value};

/// Represents the type of classes among closed types. No declared type can have this name.
const CLASS: &str = "Class";

/// The declared types that a system needs, with their names in it.
#[derive(Debug, Default)]
pub(crate) struct Types {
    names: BTreeMap<TypeDefId, SmolStr>,
    pub defs: Vec<TypeDef>,
    /// The names of record types.
    pub records: BTreeMap<Ty, SmolStr>,
    /// For each type parameter, the parameter that decides its equality.
    pub deciders: BTreeMap<SmolStr, hir::ParamId>,
    /// The functions that compare values of data types that contain a type with a decider, by type
    /// name and by the span of the comparison.
    pub equalities: BTreeMap<(SmolStr, Span), FunctionId>,
    /// The closed types of the records without generic types. The type of a large state occurs in
    /// most expressions.
    ground_records: BTreeMap<TyId, Ty>,
    /// The types that abbreviations stand for, each with its IR type once that is known. All uses
    /// share that IR type, which lets code generation recognise the abbreviation.
    abbreviated: BTreeMap<TyId, Option<Ty>>,
    /// The number of times that a conversion has met a generic type.
    generics_met: u64,
}

impl Types {
    pub fn new(hir: &hir::Hir) -> Self {
        let ground = hir.abbreviations.iter().filter(|it| it.scheme.generics.is_empty());
        let abbreviated = ground.map(|it| (hir.types.follow_links(it.scheme.ty), None)).collect();
        Self { abbreviated, ..Self::default() }
    }

    /// Declares the type `id` under a unique name, which is `stem` or `stem` with a number, and
    /// returns that name.
    fn declare_type(&mut self, id: TypeDefId, stem: &SmolStr) -> SmolStr {
        let taken = |name: &SmolStr| self.defs.iter().any(|def| def.name == *name);
        let numbered = (2..).map(|n| format_smolstr!("{stem}{n}"));
        let name = std::iter::once(stem.clone()).chain(numbered).find(|name| !taken(name));
        let name = name.unwrap_or_default();
        self.names.insert(id, name.clone());
        self.defs.push(TypeDef { name: name.clone(), kind: TypeKind::Parameter });
        name
    }

    /// Returns the representation of `ty` if it is an abstract type, and otherwise `ty` itself.
    pub fn reveal_abstract(&self, ty: &Ty) -> Ty {
        let Ty::Named(name) = ty else { return ty.clone() };
        match self.defs.iter().find(|def| def.name == *name).map(|def| &def.kind) {
            Some(TypeKind::Abstract(ty)) => self.reveal_abstract(ty),
            _ => ty.clone(),
        }
    }

    /// Returns the constructors of the data type `name`, or an empty slice for any other type.
    pub fn constructors(&self, name: &str) -> &[(SmolStr, Ty)] {
        match self.defs.iter().find(|def| def.name == name).map(|def| &def.kind) {
            Some(TypeKind::Data(constructors)) => constructors,
            _ => &[],
        }
    }

    /// Returns whether `ty` contains a declared type whose name satisfies `is_wanted`. Also looks
    /// inside data types.
    pub fn contains_named(&self, ty: &Ty, is_wanted: &dyn Fn(&SmolStr) -> bool) -> bool {
        let mut seen = BTreeSet::new();
        let mut left = vec![ty];
        while let Some(ty) = left.pop() {
            match ty {
                Ty::Named(name) if is_wanted(name) => return true,
                Ty::Named(name) if seen.insert(name) => {
                    left.extend(self.constructors(name).iter().map(|(_, ty)| ty));
                }
                _ => left.extend(ty.parts()),
            }
        }
        false
    }

    /// Returns the element type of the list or bag type `ty`.
    pub fn element_ty(&self, ty: &Ty) -> Ty {
        self.reveal_abstract(ty).element_type().cloned().unwrap_or(Ty::Unit)
    }

    /// Returns the opaque type called `name`, and declares it if necessary.
    fn declare_opaque(&mut self, name: &str) -> Ty {
        if !self.defs.iter().any(|def| def.name == name) {
            self.defs.push(TypeDef { name: name.into(), kind: TypeKind::Parameter });
        }
        Ty::Named(name.into())
    }

    /// Sets the definition of the declared type `name` to `kind`.
    fn define(&mut self, name: &SmolStr, kind: TypeKind) {
        if let Some(def) = self.defs.iter_mut().find(|def| def.name == *name) {
            def.kind = kind;
        }
    }
}

/// Returns whether the IR type `ty` is a class type or contains one.
pub(crate) fn contains_class(ty: &Ty) -> bool {
    matches!(ty, Ty::Named(name) if name == CLASS) || ty.parts().into_iter().any(contains_class)
}

impl<'a> Lowering<'a> {
    /// Converts the inferred type `ty` to an IR type, using the generic types of `env`.
    /// Undetermined types become `Unit`, because any type would be correct.
    pub(crate) fn lower_type(&mut self, ty: TyId, env: &Env<'a>) -> Ty {
        let hir = self.hir;
        match hir.types.view(ty) {
            View::Generic(generic) => {
                self.types.generics_met += 1;
                env.lookup_generic(generic).unwrap_or(Ty::Unit)
            }
            View::Var => Ty::Unit,
            View::Con(Con::Record(fields), args) => {
                if let Some(known) = self.types.ground_records.get(&ty) {
                    return known.clone();
                }
                let generics_met = self.types.generics_met;
                let types = args.iter().map(|arg| self.lower_type(*arg, env)).collect();
                let record = Ty::Record(fields.clone(), types);
                self.name_record_type(&record, ty);
                if self.types.generics_met == generics_met {
                    self.types.ground_records.insert(ty, record.clone());
                }
                record
            }
            View::Con(con, []) => self.lower_type_constructor(con, &[], env),
            View::Con(con, args) => {
                let node = hir.types.follow_links(ty);
                match self.types.abbreviated.get(&node) {
                    None => self.lower_type_constructor(con, args, env),
                    Some(Some(known)) => known.clone(),
                    Some(None) => {
                        let closed = self.lower_type_constructor(con, args, env);
                        self.types.abbreviated.insert(node, Some(closed.clone()));
                        closed
                    }
                }
            }
        }
    }

    /// Returns the type abbreviations that can be expressed in the system. Others are omitted,
    /// because converting them would add their declared types to the system.
    pub(crate) fn lower_aliases(&mut self) -> Vec<Alias> {
        let hir = self.hir;
        let mut aliases = Vec::new();
        for hir::Abbreviation { name, scheme, doc, span, .. } in &hir.abbreviations {
            let is_foreign = |view: View<'_>| match view {
                View::Con(Con::Named(id, _), _) => {
                    let is_library =
                        matches!(hir[*id].kind, TypeDefKind::Constant { library: Some(_), .. });
                    !is_library && !self.types.names.contains_key(id)
                }
                View::Con(con, _) => {
                    matches!(con, Con::MapSig | Con::SetSig | Con::Class | Con::Prop | Con::Type)
                }
                _ => true,
            };
            if !hir.types.any_part(scheme.ty, &is_foreign) {
                let ty = self.lower_type(scheme.ty, &Env::default());
                aliases.push(Alias { name: name.clone(), ty, doc: doc.clone(), span: *span });
            }
        }
        aliases
    }

    /// Names the IR type `record` after the first declaration of that type or, if there is none,
    /// after the first declaration with the same field names.
    fn name_record_type(&mut self, record: &Ty, inferred: TyId) {
        if self.types.records.contains_key(record) {
            return;
        }
        let types = &self.hir.types;
        let named = || types.named_records().iter();
        let exact = named().find(|named| types.is_same(named.ty, inferred));
        let found =
            exact.or_else(|| named().find(|named| types.has_same_constructor(named.ty, inferred)));
        self.types.records.extend(found.map(|named| (record.clone(), named.name.clone())));
    }

    /// Converts the type constructor `con`, applied to `args`, to an IR type.
    fn lower_type_constructor(&mut self, con: &Con, args: &[TyId], env: &Env<'a>) -> Ty {
        if let Con::Named(id, name) = con {
            return self.lower_declared_type(*id, name, args, env);
        }
        let args: Vec<Ty> = args.iter().map(|arg| self.lower_type(*arg, env)).collect();
        match (con, &args[..]) {
            (Con::Int | Con::Nat, _) => Ty::Int,
            (Con::Bool, _) => Ty::Bool,
            (Con::String, _) => Ty::Str,
            (Con::Tok, _) => Ty::Tok,
            (Con::Loc, _) => Ty::Loc,
            (Con::Real, _) => Ty::Real,
            (Con::Msg, _) => Ty::Msg,
            (Con::Class, _) => Ty::Named(CLASS.into()),
            (Con::List, [element]) => Ty::List(element.clone().into()),
            (Con::Bag, [element]) => Ty::Bag(element.clone().into()),
            (Con::Sum, [left, right]) => Ty::Sum(left.clone().into(), right.clone().into()),
            (Con::Arrow, [from, to]) => Ty::Function(from.clone().into(), to.clone().into()),
            (Con::Deq, [ty]) => Ty::curried_function([ty.clone(), ty.clone()], Ty::Bool),
            (Con::Product, _) => Ty::product(args),
            (Con::MapSig, [key, value]) => {
                map_implementation_ty(key, value, &self.types.declare_opaque("map"))
            }
            (Con::SetSig, [element]) => {
                set_implementation_ty(element, &self.types.declare_opaque("set"))
            }
            // Propositions, events and types have no run-time meaning.
            _ => Ty::Unit,
        }
    }

    /// Returns the IR type of the data type `id`.
    pub(crate) fn lower_data_type(&mut self, id: TypeDefId) -> Ty {
        let hir = self.hir;
        self.lower_declared_type(id, &hir[id].name, &[], &Env::default())
    }

    /// Converts the declared type `id`, applied to `args`, to an IR type. On first use, adds its
    /// definition to the system under a name based on `stem`.
    fn lower_declared_type(
        &mut self,
        id: TypeDefId,
        stem: &SmolStr,
        args: &[TyId],
        env: &Env<'a>,
    ) -> Ty {
        let hir = self.hir;
        if let TypeDefKind::Constant { library: Some(library), .. } = hir[id].kind {
            let mut args = args.iter().map(|arg| Arc::new(self.lower_type(*arg, env)));
            match (library, args.next(), args.next()) {
                (LibraryType::Map, Some(key), Some(value)) => return Ty::Map(key, value),
                (LibraryType::Signed, Some(content), _) => return Ty::Signed(content),
                (LibraryType::Digest, ..) => return Ty::Digest,
                _ => {}
            }
        }
        if let Some(name) = self.types.names.get(&id) {
            return Ty::Named(name.clone());
        }
        let name = match &hir[id].kind {
            TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                let is_map = matches!(hir[id].kind, TypeDefKind::Map { .. });
                match implementation.kind {
                    ExprKind::Param(param) if self.library_implementation(param).is_none() => {
                        self.types.declare_type(id, stem)
                    }
                    _ => return self.representation_ty(implementation, is_map),
                }
            }
            TypeDefKind::Parameter { decider } => {
                let name = self.types.declare_type(id, stem);
                let decider = decider.map(|decider| (name.clone(), decider));
                self.types.deciders.extend(decider);
                name
            }
            TypeDefKind::Constant { .. } | TypeDefKind::Unread => self.types.declare_type(id, stem),
            TypeDefKind::Data(constructors) => {
                let name = self.types.declare_type(id, stem);
                let all = constructors.iter();
                let all = all.map(|variant| {
                    (variant.name.clone(), self.lower_type(variant.ty, &Env::default()))
                });
                let all = all.collect();
                self.types.define(&name, TypeKind::Data(all));
                name
            }
            TypeDefKind::Abstract(ty) => {
                let name = self.types.declare_type(id, stem);
                let ty = self.lower_type(*ty, &Env::default());
                self.types.define(&name, TypeKind::Abstract(ty));
                name
            }
        };
        Ty::Named(name)
    }

    /// Returns the type that represents the maps or sets of a user-defined `implementation`. This
    /// is the type of its empty map or set.
    fn representation_ty(&mut self, implementation: &'a hir::Expr, is_map: bool) -> Ty {
        let place = if is_map { 3 } else { 1 };
        let found = self.with_temporary_action(|this| {
            this.eval(implementation, &Env::default(), &mut Vec::new())
        });
        match found {
            Ok(Value::Tuple(parts)) => match parts.get(place).cloned() {
                Some(Value::Dynamic(empty)) => empty.ty,
                _ => Ty::Unit,
            },
            _ => Ty::Unit,
        }
    }

    /// Returns the IR type of the parameter `id`. A set or map implementation becomes the tuple of
    /// its operations.
    pub(crate) fn param_ty(&mut self, id: hir::ParamId) -> Ty {
        let hir = self.hir;
        let param = &hir[id];
        let View::Con(con @ (Con::SetSig | Con::MapSig), args) = hir.types.view(param.ty) else {
            return self.lower_type(param.ty, &Env::default());
        };
        let is_own = |def: &hir::TypeDef| match &def.kind {
            TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                matches!(implementation.kind, ExprKind::Param(param) if param == id)
            }
            _ => false,
        };
        let def = hir.type_defs.iter().position(is_own).map(|place| TypeDefId(place as u32));
        let env = Env::default();
        let args: Vec<Ty> = args.iter().map(|arg| self.lower_type(*arg, &env)).collect();
        let ty = match def {
            Some(def) => self.lower_declared_type(def, &hir[def].name, &[], &env),
            None => self.types.declare_opaque(&param.name),
        };
        match (con, &args[..]) {
            (Con::MapSig, [key, value]) => map_implementation_ty(key, value, &ty),
            (_, [element, ..]) => set_implementation_ty(element, &ty),
            _ => Ty::Unit,
        }
    }
}

/// Returns the type of a map implementation, which is a tuple of its operations in the library's
/// order.
fn map_implementation_ty(key: &Ty, value: &Ty, map: &Ty) -> Ty {
    let key = || key.clone();
    let value = || value.clone();
    let map = || map.clone();
    let operations = [
        Ty::curried_function([key(), key()], Ty::Bool),
        Ty::curried_function([key(), map()], Ty::Sum(value().into(), Ty::Unit.into())),
        Ty::curried_function([key(), map()], Ty::Bool),
        map(),
        Ty::curried_function([map()], Ty::Bool),
        Ty::curried_function([key(), value(), map()], map()),
        Ty::curried_function([key(), value(), map()], map()),
        Ty::curried_function([key(), map()], map()),
    ];
    Ty::Tuple(operations.into())
}

/// Returns the type of a set implementation, which is a tuple of its operations.
fn set_implementation_ty(element: &Ty, set: &Ty) -> Ty {
    let element = || element.clone();
    let set = || set.clone();
    let operations = [
        Ty::curried_function([element(), set()], Ty::Bool),
        set(),
        Ty::curried_function([set()], Ty::Bool),
        Ty::curried_function([element()], set()),
        Ty::curried_function([element(), set()], set()),
        Ty::curried_function([set(), set()], set()),
        Ty::curried_function([element(), set()], set()),
    ];
    Ty::Tuple(operations.into())
}
