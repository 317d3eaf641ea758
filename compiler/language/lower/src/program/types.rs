//! Converts inferred types to closed types.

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
    /// For each data type with such a parameter in it, the function that compares its values at a
    /// place.
    pub equalities: BTreeMap<(SmolStr, Span), FunctionId>,
    /// The closed types of the records without generic types. The type of a large state occurs in
    /// most expressions.
    ground_records: BTreeMap<TyId, Ty>,
    /// The types that abbreviations stand for, each with its closed type once that is known. All
    /// uses get copies of it, by which generated code recognises them.
    abbreviated: BTreeMap<TyId, Option<Ty>>,
    /// The number of times that a conversion has met a generic type.
    generics_met: u64,
}

impl Types {
    pub fn new(hir: &hir::Hir) -> Self {
        let ground = hir.abbreviations.iter().filter(|it| it.scheme.generics.is_empty());
        let abbreviated = ground.map(|it| (hir.types.shallow(it.scheme.ty), None)).collect();
        Self { abbreviated, ..Self::default() }
    }

    /// A unique name for a declared type: its own, with a number if that is taken.
    fn name(&mut self, id: TypeDefId, stem: &SmolStr) -> SmolStr {
        let taken = |name: &SmolStr| self.defs.iter().any(|def| def.name == *name);
        let numbered = (2..).map(|n| format_smolstr!("{stem}{n}"));
        let name = std::iter::once(stem.clone()).chain(numbered).find(|name| !taken(name));
        let name = name.unwrap_or_default();
        self.names.insert(id, name.clone());
        self.defs.push(TypeDef { name: name.clone(), kind: TypeKind::Parameter });
        name
    }

    /// The representation of a type.
    pub fn revealed(&self, ty: &Ty) -> Ty {
        let Ty::Named(name) = ty else { return ty.clone() };
        match self.defs.iter().find(|def| def.name == *name).map(|def| &def.kind) {
            Some(TypeKind::Abstract(ty)) => self.revealed(ty),
            _ => ty.clone(),
        }
    }

    /// The constructors of a data type; none for another declared type.
    pub fn constructors(&self, name: &str) -> &[(SmolStr, Ty)] {
        match self.defs.iter().find(|def| def.name == name).map(|def| &def.kind) {
            Some(TypeKind::Data(constructors)) => constructors,
            _ => &[],
        }
    }

    /// Whether a type contains a declared type with a wanted name, also inside data types.
    pub fn contains(&self, ty: &Ty, is_wanted: &dyn Fn(&SmolStr) -> bool) -> bool {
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

    /// The type of the elements of a list or bag.
    pub fn element(&self, ty: &Ty) -> Ty {
        self.revealed(ty).element().cloned().unwrap_or(Ty::Unit)
    }

    /// An opaque type.
    fn opaque(&mut self, name: &str) -> Ty {
        if !self.defs.iter().any(|def| def.name == name) {
            self.defs.push(TypeDef { name: name.into(), kind: TypeKind::Parameter });
        }
        Ty::Named(name.into())
    }

    fn define(&mut self, name: &SmolStr, kind: TypeKind) {
        if let Some(def) = self.defs.iter_mut().find(|def| def.name == *name) {
            def.kind = kind;
        }
    }
}

/// Whether a closed type is that of classes or contains it.
pub(crate) fn holds_class(ty: &Ty) -> bool {
    matches!(ty, Ty::Named(name) if name == CLASS) || ty.parts().into_iter().any(holds_class)
}

impl<'a> Lowering<'a> {
    /// The closed type for an inferred one, given the generic types of its environment.
    /// Undetermined types become `Unit`, because any type is correct.
    pub(crate) fn ty(&mut self, ty: TyId, env: &Env<'a>) -> Ty {
        let hir = self.hir;
        match hir.types.view(ty) {
            View::Generic(generic) => {
                self.types.generics_met += 1;
                env.generic(generic).unwrap_or(Ty::Unit)
            }
            View::Var => Ty::Unit,
            View::Con(Con::Record(fields), args) => {
                if let Some(known) = self.types.ground_records.get(&ty) {
                    return known.clone();
                }
                let generics_met = self.types.generics_met;
                let types = args.iter().map(|arg| self.ty(*arg, env)).collect();
                let record = Ty::Record(fields.clone(), types);
                self.name_record(&record, ty);
                if self.types.generics_met == generics_met {
                    self.types.ground_records.insert(ty, record.clone());
                }
                record
            }
            View::Con(con, []) => self.constructor(con, &[], env),
            View::Con(con, args) => {
                let node = hir.types.shallow(ty);
                match self.types.abbreviated.get(&node) {
                    None => self.constructor(con, args, env),
                    Some(Some(known)) => known.clone(),
                    Some(None) => {
                        let closed = self.constructor(con, args, env);
                        self.types.abbreviated.insert(node, Some(closed.clone()));
                        closed
                    }
                }
            }
        }
    }

    /// The abbreviations whose types the system can have. Any other one would add its declared
    /// types to the system.
    pub(crate) fn aliases(&mut self) -> Vec<Alias> {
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
            if !hir.types.any(scheme.ty, &is_foreign) {
                let ty = self.ty(scheme.ty, &Env::default());
                aliases.push(Alias { name: name.clone(), ty, doc: doc.clone(), span: *span });
            }
        }
        aliases
    }

    /// Names the closed type of a record after the first declaration of this type or, if there is
    /// none, after the first with these fields.
    fn name_record(&mut self, record: &Ty, inferred: TyId) {
        if self.types.records.contains_key(record) {
            return;
        }
        let types = &self.hir.types;
        let named = || types.named_records().iter();
        let exact = named().find(|named| types.is_same(named.ty, inferred));
        let found = exact.or_else(|| named().find(|named| types.is_alike(named.ty, inferred)));
        self.types.records.extend(found.map(|named| (record.clone(), named.name.clone())));
    }

    fn constructor(&mut self, con: &Con, args: &[TyId], env: &Env<'a>) -> Ty {
        if let Con::Named(id, name) = con {
            return self.declared(*id, name, args, env);
        }
        let args: Vec<Ty> = args.iter().map(|arg| self.ty(*arg, env)).collect();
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
            (Con::Deq, [ty]) => Ty::functions([ty.clone(), ty.clone()], Ty::Bool),
            (Con::Product, _) => Ty::product(args),
            (Con::MapSig, [key, value]) => map_operations(key, value, &self.types.opaque("map")),
            (Con::SetSig, [element]) => set_operations(element, &self.types.opaque("set")),
            // Propositions, events and types have no run-time meaning.
            _ => Ty::Unit,
        }
    }

    /// The closed type of a data type.
    pub(crate) fn named(&mut self, id: TypeDefId) -> Ty {
        let hir = self.hir;
        self.declared(id, &hir[id].name, &[], &Env::default())
    }

    fn declared(&mut self, id: TypeDefId, stem: &SmolStr, args: &[TyId], env: &Env<'a>) -> Ty {
        let hir = self.hir;
        if let TypeDefKind::Constant { library: Some(library), .. } = hir[id].kind {
            let mut args = args.iter().map(|arg| Arc::new(self.ty(*arg, env)));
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
                    ExprKind::Param(param) if self.implementation(param).is_none() => {
                        self.types.name(id, stem)
                    }
                    _ => return self.representation(implementation, is_map),
                }
            }
            TypeDefKind::Parameter { decider } => {
                let name = self.types.name(id, stem);
                let decider = decider.map(|decider| (name.clone(), decider));
                self.types.deciders.extend(decider);
                name
            }
            TypeDefKind::Constant { .. } | TypeDefKind::Unread => self.types.name(id, stem),
            TypeDefKind::Data(constructors) => {
                let name = self.types.name(id, stem);
                let all = constructors.iter();
                let all =
                    all.map(|variant| (variant.name.clone(), self.ty(variant.ty, &Env::default())));
                let all = all.collect();
                self.types.define(&name, TypeKind::Data(all));
                name
            }
            TypeDefKind::Abstract(ty) => {
                let name = self.types.name(id, stem);
                let ty = self.ty(*ty, &Env::default());
                self.types.define(&name, TypeKind::Abstract(ty));
                name
            }
        };
        Ty::Named(name)
    }

    /// The representation of the maps or sets of an implementation that the program defines: the
    /// type of its empty map or set.
    fn representation(&mut self, implementation: &'a hir::Expr, is_map: bool) -> Ty {
        let place = if is_map { 3 } else { 1 };
        let found = self.aside(|this| this.eval(implementation, &Env::default(), &mut Vec::new()));
        match found {
            Ok(Value::Tuple(parts)) => match parts.get(place).cloned() {
                Some(Value::Dynamic(empty)) => empty.ty,
                _ => Ty::Unit,
            },
            _ => Ty::Unit,
        }
    }

    /// The type of a parameter. A set or map implementation determines the type of its sets or
    /// maps.
    pub(crate) fn param_ty(&mut self, id: hir::ParamId) -> Ty {
        let hir = self.hir;
        let param = &hir[id];
        let View::Con(con @ (Con::SetSig | Con::MapSig), args) = hir.types.view(param.ty) else {
            return self.ty(param.ty, &Env::default());
        };
        let is_own = |def: &hir::TypeDef| match &def.kind {
            TypeDefKind::Set { implementation } | TypeDefKind::Map { implementation } => {
                matches!(implementation.kind, ExprKind::Param(param) if param == id)
            }
            _ => false,
        };
        let def = hir.type_defs.iter().position(is_own).map(|place| TypeDefId(place as u32));
        let env = Env::default();
        let args: Vec<Ty> = args.iter().map(|arg| self.ty(*arg, &env)).collect();
        let ty = match def {
            Some(def) => self.declared(def, &hir[def].name, &[], &env),
            None => self.types.opaque(&param.name),
        };
        match (con, &args[..]) {
            (Con::MapSig, [key, value]) => map_operations(key, value, &ty),
            (_, [element, ..]) => set_operations(element, &ty),
            _ => Ty::Unit,
        }
    }
}

/// The type of a map implementation: its operations in the order of the library.
fn map_operations(key: &Ty, value: &Ty, map: &Ty) -> Ty {
    let key = || key.clone();
    let value = || value.clone();
    let map = || map.clone();
    let operations = [
        Ty::functions([key(), key()], Ty::Bool),
        Ty::functions([key(), map()], Ty::Sum(value().into(), Ty::Unit.into())),
        Ty::functions([key(), map()], Ty::Bool),
        map(),
        Ty::functions([map()], Ty::Bool),
        Ty::functions([key(), value(), map()], map()),
        Ty::functions([key(), value(), map()], map()),
        Ty::functions([key(), map()], map()),
    ];
    Ty::Tuple(operations.into())
}

/// The type of a set implementation.
fn set_operations(element: &Ty, set: &Ty) -> Ty {
    let element = || element.clone();
    let set = || set.clone();
    let operations = [
        Ty::functions([element(), set()], Ty::Bool),
        set(),
        Ty::functions([set()], Ty::Bool),
        Ty::functions([element()], set()),
        Ty::functions([element(), set()], set()),
        Ty::functions([set(), set()], set()),
        Ty::functions([element(), set()], set()),
    ];
    Ty::Tuple(operations.into())
}
