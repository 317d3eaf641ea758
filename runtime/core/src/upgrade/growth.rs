//! Schema evolution: *a value can be converted to another version if the type in that version can
//! express it.*
//!
//! One version may have further constructors at the end of a data type, and further fields at the
//! end of a record. A field that a value lacks is filled with the *zero* of its type. A value
//! cannot be converted if it uses a constructor that the other version lacks, or has a non-zero
//! field that the other version lacks, because dropping the field would let replicas diverge. The
//! types of signed values cannot be extended, because their signatures would break.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::record::Fields;
use crate::ty::{Ty, Types};
use crate::value::Value;
use crate::value::map::Map;

/// The differences between a type and its counterpart in another version.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Growth {
    /// The fields that only the other version has. A conversion fills them with zero values.
    pub filled: BTreeSet<String>,
    /// The constructors and fields that only this version has. Values that use them cannot be
    /// converted.
    pub missing: BTreeSet<String>,
}

/// The declared types of the source version and of the target version of a conversion.
#[derive(Clone, Copy)]
pub(crate) struct Versions<'t> {
    pub from: &'t Types,
    pub to: &'t Types,
}

/// Which extensions of a type are allowed between two versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Appendable {
    Nothing,
    /// Only new constructors are allowed. They do not change the digest of any old value.
    Constructors,
    All,
}

impl<'t> Versions<'t> {
    /// Returns the appended constructors and fields by which the types `from` and `to` differ, or
    /// `None` if they differ in a way that `appendable` does not allow.
    pub fn growth(self, from: &'t Ty, to: &'t Ty, appendable: Appendable) -> Option<Growth> {
        let mut comparison =
            Comparison { versions: self, assumed: BTreeSet::new(), growth: Growth::default() };
        comparison.are_compatible(from, to, appendable).then_some(comparison.growth)
    }

    /// Converts `value` from the type `from` to the type `to`, or returns `None` if `to` cannot
    /// express it. The types must differ only by a [growth](Self::growth).
    pub fn cross(self, value: &Value, from: &Ty, to: &Ty) -> Option<Value> {
        let all = |elements: &[Value], from, to| -> Option<Arc<[Value]>> {
            elements.iter().map(|element| self.cross(element, from, to)).collect()
        };
        Some(match (value, from, to) {
            (_, Ty::Record(_, from), Ty::Record(fields, to)) => {
                let parts = value.components().filter(|parts| parts.len() == from.len())?;
                let mut dropped = parts.iter().zip(from).skip(to.len());
                dropped.all(|(part, ty)| zero_value(ty).as_ref() == Some(part)).then_some(())?;
                let kept = parts.iter().zip(from).zip(to);
                let kept = kept.map(|((part, from), to)| self.cross(part, from, to));
                let filled = to.iter().skip(from.len()).map(zero_value);
                Fields::new(fields).with(kept.chain(filled).collect::<Option<Vec<_>>>()?)
            }
            (Value::Tuple(parts), Ty::Tuple(from), Ty::Tuple(to)) => {
                let typed = parts.iter().zip(from).zip(to);
                let typed = typed.map(|((part, from), to)| self.cross(part, from, to));
                // Tuples are flat, and the last type may be a parameter that stands for a tuple.
                let rest = parts.iter().skip(from.len()).cloned().map(Some);
                Value::Tuple(typed.chain(rest).collect::<Option<_>>()?)
            }
            (Value::List(elements), Ty::List(from), Ty::List(to)) => {
                Value::List(all(elements, from, to)?)
            }
            (Value::Bag(elements), Ty::Bag(from), Ty::Bag(to)) => {
                Value::Bag(all(elements, from, to)?)
            }
            (Value::Map(entries), Ty::Map(from_key, from), Ty::Map(to_key, to)) => {
                let entries = entries.iter().map(|(key, value)| {
                    Some((self.cross(key, from_key, to_key)?, self.cross(value, from, to)?))
                });
                Value::Map(entries.collect::<Option<_>>()?)
            }
            (Value::Inl(inner), Ty::Sum(from, _), Ty::Sum(to, _)) => {
                Value::Inl(self.cross(inner, from, to)?.into())
            }
            (Value::Inr(inner), Ty::Sum(_, from), Ty::Sum(_, to)) => {
                Value::Inr(self.cross(inner, from, to)?.into())
            }
            (Value::Data(constructor, argument), Ty::Named(name), _)
                if self.from.data.contains_key(name) =>
            {
                let [from, to] = [self.from, self.to].map(|types| {
                    types.data.get(name)?.iter().find(|(own, _)| own == constructor.as_str())
                });
                Value::Data(constructor.clone(), self.cross(argument, &from?.1, &to?.1)?.into())
            }
            (_, Ty::Named(_) | Ty::Signed(_), _) => value.clone(),
            _ => return None,
        })
    }
}

/// Returns the default value of `ty`, if it has one: 0, `false`, `none`, or an empty string or
/// collection.
fn zero_value(ty: &Ty) -> Option<Value> {
    let zeros = |types: &[Ty]| types.iter().map(zero_value).collect::<Option<Vec<_>>>();
    Some(match ty {
        Ty::Named(name) => match name.as_str() {
            "Unit" => Value::Unit,
            "Bool" => Value::Bool(false),
            "Int" => Value::Int(0),
            "String" => Value::Str("".into()),
            _ => return None,
        },
        Ty::Tuple(types) => Value::Tuple(zeros(types)?.into()),
        Ty::Record(fields, types) => Fields::new(fields).with(zeros(types)?),
        Ty::List(_) => Value::list([]),
        Ty::Bag(_) => Value::bag([]),
        Ty::Map(..) => Value::Map(Map::EMPTY),
        Ty::Sum(_, right) if zero_value(right) == Some(Value::Unit) => {
            Value::Inr(Value::Unit.into())
        }
        Ty::Sum(..) | Ty::Signed(_) => return None,
    })
}

/// The state of a comparison of two types.
struct Comparison<'t> {
    versions: Versions<'t>,
    /// The data types whose comparison has begun. They are assumed to be compatible, so that
    /// recursion ends.
    assumed: BTreeSet<(&'t str, Appendable)>,
    growth: Growth,
}

impl<'t> Comparison<'t> {
    /// Returns whether `from` and `to` differ only in what `appendable` allows, and records the
    /// differences.
    fn are_compatible(&mut self, from: &'t Ty, to: &'t Ty, appendable: Appendable) -> bool {
        let mut all = |from: &'t [Ty], to: &'t [Ty]| {
            from.iter().zip(to).all(|(from, to)| self.are_compatible(from, to, appendable))
        };
        match (from, to) {
            (Ty::Record(from_fields, from), Ty::Record(to_fields, to)) => {
                let shared = from.len().min(to.len());
                let mut appended = from.iter().skip(shared).chain(to.iter().skip(shared));
                let fits = from_fields.iter().zip(to_fields).all(|(from, to)| from == to)
                    && appended.all(|ty| appendable == Appendable::All && zero_value(ty).is_some())
                    && all(from, to);
                self.growth.missing.extend(from_fields.iter().skip(shared).cloned());
                self.growth.filled.extend(to_fields.iter().skip(shared).cloned());
                fits
            }
            (Ty::Tuple(from), Ty::Tuple(to)) => from.len() == to.len() && all(from, to),
            (Ty::List(from), Ty::List(to)) | (Ty::Bag(from), Ty::Bag(to)) => {
                self.are_compatible(from, to, appendable)
            }
            (Ty::Signed(from), Ty::Signed(to)) => {
                self.are_compatible(from, to, Appendable::Nothing)
            }
            (Ty::Map(a, b), Ty::Map(c, d)) | (Ty::Sum(a, b), Ty::Sum(c, d)) => {
                self.are_compatible(a, c, appendable) && self.are_compatible(b, d, appendable)
            }
            (Ty::Named(from), Ty::Named(to)) => {
                from == to && self.is_data_type_compatible(from, appendable)
            }
            _ => false,
        }
    }

    /// Returns whether the two versions of the data type `name` differ only in what `appendable`
    /// allows. A name that is a data type in neither version is compatible.
    fn is_data_type_compatible(&mut self, name: &'t str, appendable: Appendable) -> bool {
        let (from, to) = match (self.versions.from.data.get(name), self.versions.to.data.get(name))
        {
            (Some(from), Some(to)) => (from, to),
            (from, to) => return from.is_none() && to.is_none(),
        };
        if !self.assumed.insert((name, appendable)) {
            return true;
        }
        self.growth.missing.extend(from.iter().skip(to.len()).map(|(name, _)| name.clone()));
        (from.len() == to.len() || appendable > Appendable::Nothing)
            && from.iter().zip(to).all(|((from_name, from), (to_name, to))| {
                from_name == to_name && self.are_compatible(from, to, appendable)
            })
    }
}
