//! Values that occur nowhere. One of them stands for all keys that equal no data.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{LibraryType, TypeDefId, TypeDefKind};
use evc_reference::Reference;
use evc_reference::datum::{Datum, Universe};
use evc_runtime::{Digest, Signed, Tok, Value};

/// The least number that stands for unused values of a type parameter.
const NUMBER_MIN: i64 = 1_000_000;

/// A source of values that do not occur in a universe.
pub(super) struct Unused<'a> {
    pub(super) reference: &'a Reference,
    pub(super) universe: &'a Universe,
    /// The place of the key.
    pub(super) span: Span,
}

impl Unused<'_> {
    /// `count` different values of a type, or fewer if the type has no more. `None` if it may have
    /// more, but they are not known.
    pub(super) fn values(&self, ty: TyId, count: usize) -> Option<Vec<Datum>> {
        let occurring = self.universe.values(self.reference, ty);
        let mut taken: BTreeSet<Datum> = occurring.into_iter().flatten().collect();
        if let Some(all) = self.reference.listed_values(ty) {
            return Some(all.into_iter().filter(|it| !taken.contains(it)).take(count).collect());
        }
        let examples = (0..taken.len() + count).map_while(|number| self.example(ty, number, &[]));
        let examples = examples.filter_map(|value| self.reference.datum(ty, &value));
        let found: Vec<Datum> =
            examples.filter(|it| taken.insert(it.clone())).take(count).collect();
        (found.len() == count).then_some(found)
    }

    /// A value of a type, if possible another one for each number. The type occurs inside the
    /// declarations of the types `outer`.
    fn example(&self, ty: TyId, number: usize, outer: &[TypeDefId]) -> Option<Value> {
        let reference = self.reference;
        let small = || reference.all_values(ty)?.into_iter().next();
        if let Some(known) = small().or_else(|| self.universe.unused(reference, ty, number)) {
            return reference.exported(&known, ty, self.span);
        }
        let View::Con(con, args) = reference.hir().types.view(ty) else { return None };
        let part = |ty: &TyId| self.example(*ty, number, outer);
        let parts = || args.iter().map(part).collect::<Option<Vec<_>>>();
        Some(match (con, args) {
            (Con::Product, _) => Value::tuple(parts()?),
            (Con::Record(_), _) => reference.fields(ty).with(parts()?),
            (Con::List, [element]) => Value::list(vec![part(element)?; number + 1]),
            (Con::Bag, [element]) => Value::bag(vec![part(element)?; number + 1]),
            (Con::Sum, [left, right]) if reference.size(*left) < reference.size(*right) => {
                Value::Inr(part(right)?.into())
            }
            (Con::Sum, [left, _]) => Value::Inl(part(left)?.into()),
            (Con::Named(id, _), _) if !outer.contains(id) => {
                self.declared(ty, number, &[outer, &[*id]].concat())?
            }
            _ => return None,
        })
    }

    /// The same for a type with a declaration.
    fn declared(&self, ty: TyId, number: usize, outer: &[TypeDefId]) -> Option<Value> {
        let reference = self.reference;
        let View::Con(Con::Named(id, _), args) = reference.hir().types.view(ty) else {
            panic!("the type has a declaration");
        };
        let part = |ty: TyId| self.example(ty, number, outer);
        Some(match (&reference.hir()[*id].kind, args) {
            (TypeDefKind::Data(variants), _) => {
                let built = variants.iter().filter_map(|it| Some((it, part(it.ty)?)));
                let (variant, argument) = built.max_by_key(|(it, _)| reference.size(it.ty))?;
                Value::Data(Tok::new(&variant.name), argument.into())
            }
            (TypeDefKind::Abstract(shown), _) => part(*shown)?,
            (TypeDefKind::Constant { library: Some(LibraryType::Map), .. }, [key, item]) => {
                Value::Map([(part(*key)?, part(*item)?)].into_iter().collect())
            }
            (TypeDefKind::Constant { library: Some(LibraryType::Signed), .. }, [content]) => {
                let locations = reference.locations()?;
                let Value::Loc(signer) = locations.first()?.structure() else { return None };
                Value::Signed(Signed::new(*signer, part(*content)?))
            }
            (TypeDefKind::Constant { library: Some(LibraryType::Digest), .. }, _) => {
                let bytes = (number as u64).to_le_bytes();
                Value::Digest(Digest::from(std::array::from_fn(|at| bytes[at % bytes.len()])))
            }
            // Only its values show which type a parameter stands for.
            (TypeDefKind::Parameter { .. }, _) => {
                let known = self.universe.values(reference, ty)?;
                similar(&reference.exported(known.first()?, ty, self.span)?, number)?
            }
            _ => return None,
        })
    }
}

/// A value like the given one, but with integers, strings and tokens that depend on a number.
fn similar(value: &Value, number: usize) -> Option<Value> {
    let all = |parts: &[Value]| -> Option<Vec<Value>> {
        parts.iter().map(|part| similar(part, number)).collect()
    };
    Some(match value {
        Value::Int(_) => Value::Int(NUMBER_MIN + i64::try_from(number).ok()?),
        Value::Str(_) => Value::Str(format!("other {number}").as_str().into()),
        Value::Tok(_) => Value::Tok(Tok::new(&format!("other{number}"))),
        Value::Tuple(parts) => Value::tuple(all(parts)?),
        Value::Record(record) => record.fields().with(all(record.values())?),
        _ => value.clone(),
    })
}
