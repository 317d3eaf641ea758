//! Comparable values. Each value is paired with its structure, a canonical form by which values are
//! compared and ordered.

use std::cmp::Ordering;

use evc_runtime::record::Fields;
use evc_runtime::{Loc, Value};

use crate::equality;
use crate::meaning::Meaning;

/// A comparable value of a specification. Equal values have the same canonical form, called their
/// structure.
#[derive(Clone, Debug)]
pub struct Datum {
    pub(crate) meaning: Meaning,
    structure: Value,
}

impl Datum {
    pub(crate) fn new(meaning: Meaning) -> Option<Self> {
        let structure = equality::structure(&meaning)?;
        Some(Self { meaning, structure })
    }

    /// A boolean.
    pub fn bool(value: bool) -> Self {
        Self { meaning: Meaning::bool(value), structure: Value::Bool(value) }
    }

    /// An integer.
    pub fn int(value: i64) -> Self {
        Self { meaning: Meaning::int(value), structure: Value::Int(value) }
    }

    /// The empty list.
    pub fn nil() -> Self {
        Self::new(Meaning::list(Vec::new())).expect("it has no parts")
    }

    /// The value of `()`.
    pub fn unit() -> Self {
        Self { meaning: Meaning::UNIT, structure: Value::Unit }
    }

    /// A location.
    pub fn loc(loc: Loc) -> Self {
        Self { meaning: Meaning::loc(loc), structure: Value::Loc(loc) }
    }

    /// Returns a fresh value, which differs from every value that occurs. Different `number`s give
    /// different fresh values.
    pub fn fresh(number: usize) -> Self {
        let value = equality::fresh_structure(number);
        Self { meaning: Meaning::Atom(value.clone()), structure: value }
    }

    /// Returns whether the value is [fresh](Self::fresh). A fresh value may only be compared.
    pub fn is_fresh(&self) -> bool {
        equality::is_fresh(&self.structure)
    }

    /// A tuple of two components or more.
    pub fn tuple(parts: impl IntoIterator<Item = Self>) -> Self {
        let parts = parts.into_iter().map(|part| part.meaning).collect();
        Self::new(Meaning::tuple(parts)).expect("the parts can be compared")
    }

    /// A record with these values.
    pub fn record(fields: Fields, values: impl IntoIterator<Item = Self>) -> Self {
        let values = values.into_iter().map(|value| value.meaning).collect();
        Self::new(Meaning::Record(fields, values)).expect("the values can be compared")
    }

    /// Returns the field values if this is a record, or the elements if it is a list.
    pub fn parts(&self) -> Option<Vec<Self>> {
        let parts = match &self.meaning {
            Meaning::Record(_, values) => values,
            Meaning::List(list) => list.elements(),
            _ => return None,
        };
        parts.iter().cloned().map(Self::new).collect()
    }

    /// Returns the canonical form by which the value is compared.
    pub fn structure(&self) -> &Value {
        &self.structure
    }

    /// Its truth value, if it is a boolean.
    pub fn as_bool(&self) -> Option<bool> {
        self.meaning.as_bool()
    }

    /// Splits a tuple into `count` components, the last of which holds the rest of the tuple.
    pub fn components(&self, count: usize) -> Option<Vec<Self>> {
        let Meaning::Tuple(parts) = &self.meaning else { return None };
        let (firsts, rest) = parts.split_at_checked(count.checked_sub(1)?)?;
        let rest = (!rest.is_empty()).then(|| Meaning::tuple_tail(rest))?;
        firsts.iter().cloned().chain([rest]).map(Self::new).collect()
    }

    /// Splits a tuple into its first component and the rest.
    pub fn pair(&self) -> Option<(Self, Self)> {
        let (first, rest) = self.meaning.as_pair()?;
        Self::new(first).zip(Self::new(rest))
    }

    /// Whether it is a left injection.
    pub fn is_left(&self) -> bool {
        matches!(self.meaning, Meaning::Inl(_))
    }

    /// Whether it is a right injection.
    pub fn is_right(&self) -> bool {
        matches!(self.meaning, Meaning::Inr(_))
    }
}

impl PartialEq for Datum {
    fn eq(&self, other: &Self) -> bool {
        self.structure == other.structure
    }
}

impl Eq for Datum {}

impl Ord for Datum {
    fn cmp(&self, other: &Self) -> Ordering {
        self.structure.cmp(&other.structure)
    }
}

impl PartialOrd for Datum {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
