//! The domains of types: how many values a type has, and which.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{LibraryType, TypeDefId, TypeDefKind};
use evc_runtime::Tok;

use crate::Reference;
use crate::meaning::Meaning;

/// The maximum size of a type whose values are all tried.
const FEW_MAX: usize = 64;

/// The size of an infinite domain.
const INFINITE: usize = usize::MAX;

impl Reference {
    /// A lower bound on the number of values of a type. A set of values is certain to miss one only
    /// if it is smaller than this bound.
    pub fn size(&self, ty: TyId) -> usize {
        self.size_within(ty, &[])
    }

    /// The size of a type that occurs inside the declarations of the types `outer`.
    fn size_within(&self, ty: TyId, outer: &[TypeDefId]) -> usize {
        let hir = &self.program.hir;
        let View::Con(con, args) = hir.types.view(ty) else { return 1 };
        let sizes = || args.iter().map(|arg| self.size_within(*arg, outer));
        match con {
            Con::Int | Con::Nat | Con::Real | Con::String | Con::Tok | Con::List | Con::Bag => {
                INFINITE
            }
            Con::Bool => 2,
            Con::Loc => self.program.locations.get().map_or(INFINITE, Vec::len),
            Con::Sum => sizes().fold(0, usize::saturating_add),
            Con::Product | Con::Record(_) => sizes().fold(1, usize::saturating_mul),
            Con::Named(id, _) if outer.contains(id) => INFINITE,
            Con::Named(id, _) => {
                let size = |ty| self.size_within(ty, &[outer, &[*id]].concat());
                match (&hir[*id].kind, &sizes().collect::<Vec<_>>()[..]) {
                    (TypeDefKind::Data(constructors), _) => constructors
                        .iter()
                        .map(|variant| size(variant.ty))
                        .fold(0, usize::saturating_add),
                    (TypeDefKind::Abstract(ty), _) => size(*ty),
                    (TypeDefKind::Constant { library: Some(library), .. }, sizes) => {
                        size_in_library(*library, sizes)
                    }
                    _ => 1,
                }
            }
            _ => 1,
        }
    }

    /// All values of a type, if there are few.
    pub(crate) fn few(&self, ty: TyId) -> Option<Vec<Meaning>> {
        let View::Con(con, args) = self.program.hir.types.view(ty) else { return None };
        if self.size(ty) > FEW_MAX {
            return None;
        }
        Some(match (con, args) {
            (Con::Unit, _) => vec![Meaning::UNIT],
            (Con::Bool, _) => [false, true].map(Meaning::bool).into(),
            (Con::Loc, _) => {
                self.program.locations.get()?.iter().map(|loc| Meaning::loc(*loc)).collect()
            }
            (Con::Sum, [a, b]) => {
                let left = self.few(*a)?.into_iter().map(|value| Meaning::Inl(value.into()));
                let right = self.few(*b)?.into_iter().map(|value| Meaning::Inr(value.into()));
                left.chain(right).collect()
            }
            (Con::Product, types) => self.rows(types)?.into_iter().map(Meaning::tuple).collect(),
            (Con::Record(_), types) => {
                let rows = self.rows(types)?.into_iter();
                rows.map(|row| Meaning::Record(self.fields(ty), row.into())).collect()
            }
            (Con::Named(id, _), [])
                if let TypeDefKind::Data(constructors) = &self.program.hir[*id].kind =>
            {
                let mut values = Vec::new();
                for constructor in constructors {
                    let name = Tok::new(&constructor.name);
                    let parts = self.few(constructor.ty)?.into_iter();
                    values.extend(parts.map(|part| Meaning::Data(name.clone(), part.into())));
                }
                values
            }
            _ => return None,
        })
    }

    /// All combinations of a value of each type, if each has few.
    fn rows(&self, types: &[TyId]) -> Option<Vec<Vec<Meaning>>> {
        let mut rows = vec![Vec::new()];
        for ty in types {
            let values = self.few(*ty)?;
            let longer = |row: &Vec<Meaning>| -> Vec<Vec<Meaning>> {
                values.iter().map(|value| [row, std::slice::from_ref(value)].concat()).collect()
            };
            rows = rows.iter().flat_map(longer).collect();
        }
        Some(rows)
    }

    /// Whether `ty` contains `value`, with which a variable of that type is compared. A `Nat` can
    /// be compared with any `Int`.
    pub(crate) fn contains(&self, ty: TyId, value: &Meaning) -> bool {
        !self.is_nat(ty) || value.as_int().is_none_or(|value| value >= 0)
    }

    pub(crate) fn is_nat(&self, ty: TyId) -> bool {
        matches!(self.program.hir.types.view(ty), View::Con(Con::Nat, _))
    }
}

/// The size of a type of the library, from those of its arguments.
fn size_in_library(ty: LibraryType, arguments: &[usize]) -> usize {
    match (ty, arguments) {
        (LibraryType::Map, [keys, values]) => {
            values.saturating_add(1).saturating_pow(u32::try_from(*keys).unwrap_or(u32::MAX))
        }
        (LibraryType::Signed, [contents]) => *contents,
        (LibraryType::Digest, []) => INFINITE,
        _ => unreachable!("the type checker counts the arguments of types"),
    }
}
