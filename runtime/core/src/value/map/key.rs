//! The order of keys.
//!
//! The order of a [`Value`] distinguishes bags that were built in different orders, because they
//! are printed differently. As keys, such bags are equal. So a map orders values by their
//! *structure*, in which the elements of each bag are sorted. Other keys have their own order.

use std::any::Any;
use std::cmp::Ordering;

use crate::value::Value;

/// The order of two keys.
#[inline(always)]
pub fn order<K: Ord + 'static>(a: &K, b: &K) -> Ordering {
    match value(a).zip(value(b)) {
        Some((a, b)) => of_values(a, b),
        None => a.cmp(b),
    }
}

/// Whether two keys are equal.
#[inline(always)]
pub fn is_same<K: Ord + 'static>(a: &K, b: &K) -> bool {
    match value(a).zip(value(b)) {
        Some((Value::Loc(a), Value::Loc(b))) => a == b,
        Some((a, b)) => of_values(a, b).is_eq(),
        None => a == b,
    }
}

/// The value that a key is. The test costs nothing at run time.
#[inline(always)]
fn value<K: 'static>(key: &K) -> Option<&Value> {
    (key as &dyn Any).downcast_ref()
}

/// The order of the structures of two values, without a call for the most frequent keys.
#[inline(always)]
fn of_values(a: &Value, b: &Value) -> Ordering {
    match (a, b) {
        (Value::Int(a), Value::Int(b)) => a.cmp(b),
        (Value::Loc(a), Value::Loc(b)) => a.cmp(b),
        _ => of_structures(a, b),
    }
}

fn of_structures(a: &Value, b: &Value) -> Ordering {
    match (a, b) {
        (Value::Tuple(a), Value::Tuple(b)) | (Value::List(a), Value::List(b)) => {
            of_sequences(a.iter(), b.iter())
        }
        (Value::Record(a), Value::Record(b)) => {
            let names = || if a.is_like(b) { Ordering::Equal } else { a.fields().cmp(&b.fields()) };
            of_sequences(a.values().iter(), b.values().iter()).then_with(names)
        }
        (Value::Bag(a), Value::Bag(b)) => of_sequences(sorted(a), sorted(b)),
        (Value::Map(a), Value::Map(b)) => {
            of_sequences(a.iter().flat_map(<[_; 2]>::from), b.iter().flat_map(<[_; 2]>::from))
        }
        (Value::Inl(a), Value::Inl(b)) | (Value::Inr(a), Value::Inr(b)) => of_values(a, b),
        (Value::Data(name, a), Value::Data(other, b)) => {
            name.cmp(other).then_with(|| of_values(a, b))
        }
        // Clones of a signed value share its content.
        (Value::Signed(a), Value::Signed(b)) if std::ptr::eq(a.content(), b.content()) => {
            Ordering::Equal
        }
        (Value::Signed(a), Value::Signed(b)) => {
            a.signer().cmp(b.signer()).then_with(|| of_values(a.content(), b.content()))
        }
        _ => a.cmp(b),
    }
}

/// The lexicographic order.
#[inline(always)]
fn of_sequences<'v>(
    these: impl Iterator<Item = &'v Value>,
    mut those: impl Iterator<Item = &'v Value>,
) -> Ordering {
    for this in these {
        match those.next().map_or(Ordering::Greater, |that| of_values(this, that)) {
            Ordering::Equal => {}
            unequal => return unequal,
        }
    }
    those.next().map_or(Ordering::Equal, |_| Ordering::Less)
}

#[inline(never)]
fn sorted(elements: &[Value]) -> impl Iterator<Item = &Value> {
    let mut sorted: Vec<_> = elements.iter().collect();
    sorted.sort_unstable_by(|a, b| of_values(a, b));
    sorted.into_iter()
}
