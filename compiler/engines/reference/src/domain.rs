//! Counts and enumerates the values of types.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{LibraryType, TypeDefId, TypeDefKind};
use evc_runtime::Tok;

use crate::Reference;
use crate::equality::structure;
use crate::extent::{Extent, Interval};
use crate::meaning::Meaning;

/// The maximum size of a type whose values are all tried.
const FEW_MAX: usize = 64;

/// The maximum number of sets, maps or bags that are tried if nothing else bounds a variable.
pub(crate) const LISTED_MAX: usize = 4096;

/// The size of an infinite domain.
const INFINITE: usize = usize::MAX;

impl Reference {
    /// Returns a lower bound on the number of values of `ty`. Only a set that is smaller than this
    /// bound is certain to lack a value of the type.
    pub fn size(&self, ty: TyId) -> usize {
        self.size_within(ty, &[])
    }

    /// Returns a lower bound on the number of values of `ty`, which occurs inside the declarations
    /// of the types `outer`. A recursive type counts as infinite.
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
                        library_type_size(*library, sizes)
                    }
                    _ => 1,
                }
            }
            _ => 1,
        }
    }

    /// Returns all values of `ty`, if there are at most `FEW_MAX` and they contain no maps.
    pub(crate) fn values_if_few(&self, ty: TyId) -> Option<Vec<Meaning>> {
        (self.size(ty) <= FEW_MAX).then(|| self.enumerate_values(ty, false))?
    }

    /// Returns all values of `ty`, if there are at most `LISTED_MAX` and they can be enumerated.
    pub(crate) fn values_if_listable(&self, ty: TyId) -> Option<Vec<Meaning>> {
        (self.size(ty) <= LISTED_MAX).then(|| self.enumerate_values(ty, true))?
    }

    /// Whether all values of a type can be listed.
    pub fn is_listable(&self, ty: TyId) -> bool {
        self.values_if_listable(ty).is_some()
    }

    /// Returns the extent that covers `ty`: the natural numbers for `Nat`, and all values for any
    /// other type.
    pub fn extent_of(&self, ty: TyId) -> Extent {
        if self.is_nat(ty) { Extent::Between(Interval::NATURAL) } else { Extent::ALL }
    }

    /// Enumerates the values of the small type `ty`, or returns `None` if that is not possible.
    /// Maps are enumerated only if `with_maps` is set.
    fn enumerate_values(&self, ty: TyId, with_maps: bool) -> Option<Vec<Meaning>> {
        let View::Con(con, args) = self.program.hir.types.view(ty) else { return None };
        let values = |ty: &TyId| self.enumerate_values(*ty, with_maps);
        let rows = |types: &[TyId]| {
            Some(cartesian_product(&types.iter().map(values).collect::<Option<Vec<_>>>()?))
        };
        Some(match (con, args) {
            (Con::Unit, _) => vec![Meaning::UNIT],
            (Con::Bool, _) => [false, true].map(Meaning::bool).into(),
            (Con::Loc, _) => {
                self.program.locations.get()?.iter().map(|loc| Meaning::loc(*loc)).collect()
            }
            (Con::Sum, [a, b]) => {
                let left = values(a)?.into_iter().map(|value| Meaning::Inl(value.into()));
                let right = values(b)?.into_iter().map(|value| Meaning::Inr(value.into()));
                left.chain(right).collect()
            }
            (Con::Product, types) => rows(types)?.into_iter().map(Meaning::tuple).collect(),
            (Con::Record(_), types) => {
                let rows = rows(types)?.into_iter();
                rows.map(|row| Meaning::Record(self.fields(ty), row.into())).collect()
            }
            (Con::Named(id, _), args) => match (&self.program.hir[*id].kind, args) {
                (TypeDefKind::Data(constructors), []) => {
                    let mut all = Vec::new();
                    for constructor in constructors {
                        let name = Tok::new(&constructor.name);
                        let parts = values(&constructor.ty)?.into_iter();
                        all.extend(parts.map(|part| Meaning::Data(name.clone(), part.into())));
                    }
                    all
                }
                (TypeDefKind::Constant { library: Some(LibraryType::Map), .. }, [key, item])
                    if with_maps =>
                {
                    all_maps(&values(key)?, &values(item)?)?
                }
                _ => return None,
            },
            _ => return None,
        })
    }

    /// Returns whether a variable of type `ty` can equal `value`. A `Nat` can be compared with any
    /// `Int`, but never equals a negative one.
    pub(crate) fn type_contains(&self, ty: TyId, value: &Meaning) -> bool {
        !self.is_nat(ty) || value.as_int().is_none_or(|value| value >= 0)
    }

    pub(crate) fn is_nat(&self, ty: TyId) -> bool {
        matches!(self.program.hir.types.view(ty), View::Con(Con::Nat, _))
    }
}

/// Returns the Cartesian product of `columns`: every combination of one value from each column.
fn cartesian_product<T: Clone>(columns: &[Vec<T>]) -> Vec<Vec<T>> {
    columns.iter().fold(vec![Vec::new()], |rows, values| {
        let longer = |row: &Vec<T>| -> Vec<Vec<T>> {
            values.iter().map(|value| [row, std::slice::from_ref(value)].concat()).collect()
        };
        rows.iter().flat_map(longer).collect()
    })
}

/// Returns every map whose keys are a subset of `keys` and whose values are among `items`.
fn all_maps(keys: &[Meaning], items: &[Meaning]) -> Option<Vec<Meaning>> {
    let mut columns = Vec::new();
    for key in keys {
        let place = structure(key)?;
        let entries = items.iter().map(|item| Some((place.clone(), (key.clone(), item.clone()))));
        columns.push([None].into_iter().chain(entries).collect());
    }
    let map = |row: Vec<Option<_>>| Meaning::Map(row.into_iter().flatten().collect());
    Some(cartesian_product(&columns).into_iter().map(map).collect())
}

/// Returns the number of values of the library type `ty`, given the sizes of its type `arguments`.
fn library_type_size(ty: LibraryType, arguments: &[usize]) -> usize {
    match (ty, arguments) {
        (LibraryType::Map, [keys, values]) => {
            values.saturating_add(1).saturating_pow(u32::try_from(*keys).unwrap_or(u32::MAX))
        }
        (LibraryType::Signed, [contents]) => *contents,
        (LibraryType::Digest, []) => INFINITE,
        _ => unreachable!("the type checker counts the arguments of types"),
    }
}
