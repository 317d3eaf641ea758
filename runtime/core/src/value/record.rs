//! Records whose type is only known at run time.

use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use super::Value;
use crate::header::Tok;

/// The names of the fields of a record type, in order. Clones share them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fields(Arc<[Value]>);

impl Fields {
    /// Creates the field list with `names`, in order.
    pub fn new<S: AsRef<str>>(names: impl IntoIterator<Item = S>) -> Self {
        Self(names.into_iter().map(|name| Value::Tok(Tok::new(name.as_ref()))).collect())
    }

    /// The names, in order.
    pub fn names(&self) -> impl ExactSizeIterator<Item = &str> {
        self.0.iter().map(field_name)
    }

    /// Creates a record with these fields and the given `values`.
    ///
    /// # Panics
    /// If there is not one value for each field.
    pub fn with(&self, values: impl IntoIterator<Item = Value>) -> Value {
        let all: Arc<[Value]> = values.into_iter().chain([Value::List(self.0.clone())]).collect();
        assert_eq!(all.len(), self.0.len() + 1, "a record has one value for each field");
        Value::Record(Record(all))
    }

    /// Creates a record like [`Self::with`], but is faster for a few values.
    ///
    /// # Panics
    /// If there is not one value for each field.
    #[inline(always)]
    pub fn with_array<const N: usize>(&self, values: [Value; N]) -> Value {
        assert_eq!(N, self.0.len(), "a record has one value for each field");
        let mut all = values.into_iter().chain([Value::List(self.0.clone())]);
        let next = |_| all.next().expect("there are as many");
        Value::Record(Record(match N {
            2 => Arc::new(std::array::from_fn::<_, 3, _>(next)),
            3 => Arc::new(std::array::from_fn::<_, 4, _>(next)),
            4 => Arc::new(std::array::from_fn::<_, 5, _>(next)),
            _ => all.collect(),
        }))
    }
}

/// A record: one value for each of its [`Fields`]. Records with the same fields are ordered like
/// tuples.
///
/// The list of the names follows the values in one allocation, so that a record costs as much as a
/// tuple and does not make a [`Value`] larger.
#[derive(Clone)]
pub struct Record(Arc<[Value]>);

impl Record {
    /// The values, in the order of the fields.
    #[inline]
    pub fn values(&self) -> &[Value] {
        let (_, values) = self.0.split_last().expect("a record ends in its names");
        values
    }

    /// Returns the values as a mutable slice, and copies them first if they are shared.
    pub(super) fn values_mut(&mut self) -> &mut [Value] {
        let all = Arc::make_mut(&mut self.0);
        let (_, values) = all.split_last_mut().expect("a record ends in its names");
        values
    }

    /// Returns the field names of the record.
    pub fn fields(&self) -> Fields {
        Fields(self.name_values().clone())
    }

    /// The names of the fields with their values, in order.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &Value)> {
        self.name_values().iter().map(field_name).zip(self.values())
    }

    /// Returns the value of the field called `field`, if there is one.
    pub fn get(&self, field: &str) -> Option<&Value> {
        self.entries().find(|(name, _)| *name == field).map(|(_, value)| value)
    }

    /// The values in the order of `fields`; `None` unless the record has exactly these fields, in
    /// any order.
    pub fn in_order<'r>(&'r self, fields: &[impl AsRef<str>]) -> Option<Vec<&'r Value>> {
        let values = fields.iter().map(|field| self.get(field.as_ref()));
        if fields.len() == self.values().len() { values.collect() } else { None }
    }

    /// Returns whether the record has exactly `fields`, in this order.
    pub fn has_fields(&self, fields: &[impl AsRef<str>]) -> bool {
        self.name_values().iter().map(field_name).eq(fields.iter().map(AsRef::as_ref))
    }

    /// Whether another record has the same fields in the same order.
    pub fn is_like(&self, other: &Self) -> bool {
        Arc::ptr_eq(self.name_values(), other.name_values())
            || self.name_values() == other.name_values()
    }

    fn name_values(&self) -> &Arc<[Value]> {
        let Some(Value::List(names)) = self.0.last() else { panic!("a record ends in its names") };
        names
    }
}

fn field_name(field: &Value) -> &str {
    let Value::Tok(name) = field else { panic!("the name of a field is a token") };
    name.as_str()
}

impl PartialEq for Record {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.values() == other.values() && self.is_like(other)
    }
}

impl Eq for Record {}

impl Ord for Record {
    fn cmp(&self, other: &Self) -> Ordering {
        let names = || {
            if self.is_like(other) {
                Ordering::Equal
            } else {
                self.name_values().cmp(other.name_values())
            }
        };
        self.values().cmp(other.values()).then_with(names)
    }
}

impl PartialOrd for Record {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Record {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values().hash(state);
    }
}

impl Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.entries()).finish()
    }
}
