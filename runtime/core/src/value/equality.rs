//! The equality of evml, and the matching order of map keys. Both ignore the order in which a bag
//! was built.
//!
//! `==` and `cmp` on a [`Value`] do not ignore that order, because such bags are printed and sent
//! differently, and a search must distinguish such states. But in generated code a `Value` can
//! instantiate a type parameter, so it can be anywhere inside a key whose `Ord` is derived, as in
//! `(i64, Vec<Value>)`. A map knows nothing else about its keys. So [`order`] sets a thread-local
//! flag while it calls `Ord`, and the comparison of two bags reads that flag.

use std::any::{Any, TypeId};
use std::cell::Cell;
use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::mem::needs_drop;

use super::Value;
use crate::function::Function;

thread_local! {
    static IGNORES_ORDER_OF_BAGS: Cell<bool> = const { Cell::new(false) };
}

/// Compares two map keys by their own `Ord`, but with the bags of each [`Value`] in them sorted. So
/// `(7, {1; 2})` and `(7, {2; 1})` are equal.
#[inline(always)]
pub fn order<K: Ord + 'static>(a: &K, b: &K) -> Ordering {
    match as_value(a).zip(as_value(b)) {
        Some((Value::Int(a), Value::Int(b))) => a.cmp(b),
        Some((Value::Loc(a), Value::Loc(b))) => a.cmp(b),
        Some((a, b)) => compare_value_keys(a, b),
        None if may_hold_values::<K>() => compare_with_sorted_bags(a, b),
        None => a.cmp(b),
    }
}

/// Returns whether two map keys are equal, ignoring the order of the elements of bags.
#[inline(always)]
pub fn is_same<K: Ord + 'static>(a: &K, b: &K) -> bool {
    match as_value(a).zip(as_value(b)) {
        Some((Value::Loc(a), Value::Loc(b))) => a == b,
        _ if may_hold_values::<K>() => order(a, b).is_eq(),
        _ => a == b,
    }
}

/// A wrapper that compares keys as a map does, ignoring the order of bags, for the other
/// collections of generated code.
#[derive(Clone, Debug)]
pub struct Key<K>(pub K);

impl<K: Ord + 'static> PartialEq for Key<K> {
    #[inline(always)]
    fn eq(&self, other: &Self) -> bool {
        is_same(&self.0, &other.0)
    }
}

impl<K: Ord + 'static> Eq for Key<K> {}

impl<K: Ord + 'static> Ord for Key<K> {
    #[inline(always)]
    fn cmp(&self, other: &Self) -> Ordering {
        order(&self.0, &other.0)
    }
}

impl<K: Ord + 'static> PartialOrd for Key<K> {
    #[inline(always)]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// All keys have the same hash, because the hash of a [`Value`] depends on the order of its bags.
/// Only an undo log has such keys, and it is empty whenever a state is hashed.
impl<K> Hash for Key<K> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// Returns whether the type `T` may contain a [`Value`]. A `Value` owns memory, so any type that
/// contains one needs to be dropped.
pub const fn may_hold_values<T>() -> bool {
    needs_drop::<T>()
}

/// Returns `datum` as a `Value` if `T` is `Value`. The type test costs nothing at run time.
#[inline(always)]
fn as_value<T: 'static>(datum: &T) -> Option<&Value> {
    (datum as &dyn Any).downcast_ref()
}

/// Compares two `Value` keys, ignoring the order of bags. This slow path is a separate function so
/// that the code for integers and locations stays small.
#[inline(never)]
fn compare_value_keys(a: &Value, b: &Value) -> Ordering {
    compare_with_sorted_bags(a, b)
}

/// Compares `a` and `b` with the thread-local flag set that makes bags compare in sorted order.
#[inline(always)]
fn compare_with_sorted_bags<K: Ord>(a: &K, b: &K) -> Ordering {
    /// Restores the flag when it is dropped, even if the `Ord` of a user's type panics.
    struct Restore(bool);

    impl Drop for Restore {
        #[inline]
        fn drop(&mut self) {
            IGNORES_ORDER_OF_BAGS.set(self.0);
        }
    }

    let _restore = Restore(IGNORES_ORDER_OF_BAGS.replace(true));
    a.cmp(b)
}

/// Returns the `elements` of a bag in a canonical order, which does not depend on how the bag was
/// built.
fn sorted_bag_elements(elements: &[Value]) -> Vec<&Value> {
    let mut sorted: Vec<_> = elements.iter().collect();
    sorted.sort_unstable_by(|a, b| order(*a, *b));
    sorted
}

/// Compares two sequences lexicographically. Integers, the most frequent components, are compared
/// without a call.
#[inline(always)]
fn compare_sequences(these: &[Value], those: &[Value]) -> Ordering {
    for pair in these.iter().zip(those) {
        let ordering = match pair {
            (Value::Int(a), Value::Int(b)) => a.cmp(b),
            (a, b) => a.cmp(b),
        };
        if ordering.is_ne() {
            return ordering;
        }
    }
    these.len().cmp(&those.len())
}

#[inline(never)]
fn compare_bags(these: &[Value], those: &[Value]) -> Ordering {
    if IGNORES_ORDER_OF_BAGS.get() {
        sorted_bag_elements(these).cmp(&sorted_bag_elements(those))
    } else {
        these.cmp(those)
    }
}

/// Values are ordered by their variants, and then by their contents, as by a derived order.
impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Bool(a), Self::Bool(b)) => a.cmp(b),
            (Self::Int(a), Self::Int(b)) => a.cmp(b),
            (Self::Tok(a), Self::Tok(b)) => a.cmp(b),
            (Self::Loc(a), Self::Loc(b)) => a.cmp(b),
            (Self::Str(a), Self::Str(b)) | (Self::Real(a), Self::Real(b)) => a.cmp(b),
            (Self::Tuple(a), Self::Tuple(b)) | (Self::List(a), Self::List(b)) => {
                compare_sequences(a, b)
            }
            (Self::Bag(a), Self::Bag(b)) => compare_bags(a, b),
            (Self::Inl(a), Self::Inl(b)) | (Self::Inr(a), Self::Inr(b)) => a.cmp(b),
            (Self::Data(name, a), Self::Data(other, b)) => name.cmp(other).then_with(|| a.cmp(b)),
            (Self::Map(a), Self::Map(b)) => a.cmp(b),
            (Self::Msg(a), Self::Msg(b)) => a.cmp(b),
            (Self::Function(a), Self::Function(b)) => a.cmp(b),
            (Self::Signed(a), Self::Signed(b)) => a.cmp(b),
            (Self::Digest(a), Self::Digest(b)) => a.cmp(b),
            (Self::Record(a), Self::Record(b)) => a.cmp(b),
            _ => self.variant_number().cmp(&other.variant_number()),
        }
    }
}

impl PartialOrd for Value {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Value {
    fn variant_number(&self) -> u8 {
        match self {
            Self::Unit => 0,
            Self::Bool(_) => 1,
            Self::Int(_) => 2,
            Self::Tok(_) => 3,
            Self::Loc(_) => 4,
            Self::Str(_) => 5,
            Self::Tuple(_) => 6,
            Self::List(_) => 7,
            Self::Bag(_) => 8,
            Self::Inl(_) => 9,
            Self::Inr(_) => 10,
            Self::Data(..) => 11,
            Self::Real(_) => 12,
            Self::Map(_) => 13,
            Self::Msg(_) => 14,
            Self::Function(_) => 15,
            Self::Signed(_) => 16,
            Self::Digest(_) => 17,
            Self::Record(_) => 18,
        }
    }

    /// Compares two values with evml's `=`, which ignores the order of bags. (Rust's `==`
    /// distinguishes values that are printed differently.) Returns `None` if the result depends on
    /// functions, which evml cannot compare.
    pub fn equals(&self, other: &Self) -> Option<bool> {
        match (self, other) {
            (Self::Function(_), _) | (_, Self::Function(_)) => None,
            (Self::Tuple(these), Self::Tuple(those)) | (Self::List(these), Self::List(those)) => {
                sequences_equal(these, those)
            }
            (Self::Record(this), Self::Record(that)) if this.is_like(that) => {
                sequences_equal(this.values(), that.values())
            }
            (Self::Bag(these), Self::Bag(those)) => bags_equal(these, those),
            (Self::Inl(this), Self::Inl(that)) | (Self::Inr(this), Self::Inr(that)) => {
                this.equals(that)
            }
            (Self::Data(name, this), Self::Data(other, that)) if name == other => this.equals(that),
            (Self::Signed(this), Self::Signed(that)) if this.signer() == that.signer() => {
                this.content().equals(that.content())
            }
            (Self::Map(these), Self::Map(those)) if these.len() == those.len() => {
                map_entries_equal(these, those)
            }
            (Self::Msg(this), Self::Msg(that)) => {
                let alike = this.header == that.header && this.authentic == that.authentic;
                if alike { this.body.equals(&that.body) } else { Some(false) }
            }
            _ => Some(self == other),
        }
    }
}

/// Compares two sequences element by element with evml's `=`.
fn sequences_equal(these: &[Value], those: &[Value]) -> Option<bool> {
    if these.len() != those.len() {
        return Some(false);
    }
    all_pairs_equal(these.iter().zip(those))
}

#[inline(always)]
fn all_pairs_equal<'v>(pairs: impl Iterator<Item = (&'v Value, &'v Value)>) -> Option<bool> {
    for (this, that) in pairs {
        if !this.equals(that)? {
            return Some(false);
        }
    }
    Some(true)
}

/// Returns whether two maps of the same size are equal under evml's `=`.
#[inline(never)]
fn map_entries_equal<'v, M>(these: M, those: M) -> Option<bool>
where
    M: IntoIterator<Item = (&'v Value, &'v Value)>,
{
    let [these, those] = [these, those].map(|map| map.into_iter().flat_map(<[_; 2]>::from));
    all_pairs_equal(these.zip(those))
}

/// Compares two bags as multisets with evml's `=`. It sorts them only if they differ in their given
/// order.
#[inline(never)]
fn bags_equal(these: &[Value], those: &[Value]) -> Option<bool> {
    if these.len() != those.len() || sequences_equal(these, those)? {
        return Some(these.len() == those.len());
    }
    all_pairs_equal(sorted_bag_elements(these).into_iter().zip(sorted_bag_elements(those)))
}

impl<T: Clone + Eq + Send + Sync + 'static> Function<T, Function<T, bool>> {
    /// Returns the equality decider `(op =)`. It uses the type's `==`, except that for [`Value`] it
    /// ignores the order of bags.
    pub fn equality() -> Self {
        // Without optimisation, a test of the type at each call costs more than the comparison.
        if TypeId::of::<T>() != TypeId::of::<Value>() {
            return Self::of_equality(T::eq);
        }
        Self::of_equality(|a, b| {
            let (a, b) = as_value(a).zip(as_value(b)).expect("the type is `Value`");
            is_same(a, b)
        })
    }
}
