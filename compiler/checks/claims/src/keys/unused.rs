//! Generates values that occur nowhere in a run. One such value represents all keys that equal no
//! data.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{LibraryType, TypeDefId, TypeDefKind};
use evc_reference::Reference;
use evc_reference::datum::{Datum, Universe};
use evc_runtime::{Digest, Signed, Tok, Value};

/// The smallest integer that is used to make unused values for a type parameter.
const NUMBER_MIN: i64 = 1_000_000;

/// A source of values that do not occur in a universe.
pub(super) struct Unused<'a> {
    pub(super) reference: &'a Reference,
    pub(super) universe: &'a Universe,
    /// The source location of the key.
    pub(super) span: Span,
}

impl Unused<'_> {
    /// Returns `count` distinct unused values of `ty`, or fewer if the type has no more. Returns
    /// `None` if it may have more, but they cannot be constructed.
    pub(super) fn unused_values(&self, ty: TyId, count: usize) -> Option<Vec<Datum>> {
        let occurring = self.universe.values(self.reference, ty);
        let mut taken: BTreeSet<Datum> = occurring.into_iter().flatten().collect();
        if let Some(all) = self.reference.listed_values(ty) {
            return Some(all.into_iter().filter(|it| !taken.contains(it)).take(count).collect());
        }
        let examples =
            (0..taken.len() + count).map_while(|number| self.example_value(ty, number, &[]));
        let examples = examples.filter_map(|value| self.reference.datum(ty, &value));
        let found: Vec<Datum> =
            examples.filter(|it| taken.insert(it.clone())).take(count).collect();
        (found.len() == count).then_some(found)
    }

    /// Constructs a value of `ty`, if possible a different value for each `number`. `outer` lists
    /// the enclosing declared types, to stop recursion.
    fn example_value(&self, ty: TyId, number: usize, outer: &[TypeDefId]) -> Option<Value> {
        let reference = self.reference;
        let small = || reference.all_values(ty)?.into_iter().next();
        if let Some(known) = small().or_else(|| self.universe.unused_value(reference, ty, number)) {
            return reference.exported(&known, ty, self.span);
        }
        let View::Con(con, args) = reference.hir().types.view(ty) else { return None };
        let part = |ty: &TyId| self.example_value(*ty, number, outer);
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
                self.example_of_declared_type(ty, number, &[outer, &[*id]].concat())?
            }
            _ => return None,
        })
    }

    /// Constructs a value of the declared type `ty`, if possible a different value for each
    /// `number`.
    fn example_of_declared_type(
        &self,
        ty: TyId,
        number: usize,
        outer: &[TypeDefId],
    ) -> Option<Value> {
        let reference = self.reference;
        let View::Con(Con::Named(id, _), args) = reference.hir().types.view(ty) else {
            panic!("the type has a declaration");
        };
        let part = |ty: TyId| self.example_value(ty, number, outer);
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
            // Only the values of a type parameter show which type it represents.
            (TypeDefKind::Parameter { .. }, _) => {
                let known = self.universe.values(reference, ty)?;
                similar_value(&reference.exported(known.first()?, ty, self.span)?, number)?
            }
            _ => return None,
        })
    }
}

/// Returns a value of the same shape as `value`, with integers, strings and tokens that depend on
/// `number`.
fn similar_value(value: &Value, number: usize) -> Option<Value> {
    let all = |parts: &[Value]| -> Option<Vec<Value>> {
        parts.iter().map(|part| similar_value(part, number)).collect()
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
