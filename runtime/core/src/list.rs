//! The library's list functions that have no equivalent in Rust, for generated code.

use std::ops::{Deref, Range};

use crate::fault::{Fault, FaultKind, Site};
use crate::function::Function;
use crate::sum::Sum;

mod old_ends;
#[cfg(test)]
mod tests;

pub use old_ends::OldEnds;

/// The maximum number of integers in a range. Without a limit, one number in a message could take
/// all memory or all time of a process.
pub const RANGE_MAX: i64 = 10_000_000;

/// Returns the integers from `from`, inclusive, to `to`, exclusive, which is `from-upto` in evml.
///
/// # Errors
/// [`FaultKind::RangeTooLong`] at `site`, if they are more than [`RANGE_MAX`].
#[inline(always)]
pub fn range(from: i64, to: i64, site: Site) -> Result<Range<i64>, Fault> {
    if to.saturating_sub(from) > RANGE_MAX {
        return Err(Fault::new(FaultKind::RangeTooLong, site));
    }
    Ok(from..to)
}

/// Returns `tail` with `head` prepended, which is `head . tail` in evml.
pub fn cons<T>(head: T, mut tail: Vec<T>) -> Vec<T> {
    tail.insert(0, head);
    tail
}

/// Undoes prepends: removes elements from the front of `list` until it has its earlier length
/// `len`.
pub fn restore<T>(list: &mut Vec<T>, len: usize) {
    list.drain(..list.len().saturating_sub(len));
}

/// Concatenates two lists or two bags, which is `a ++ b` in evml.
pub fn append<T, C>(mut a: C, b: C) -> C
where
    C: Extend<T> + IntoIterator<Item = T> + Deref<Target = [T]>,
{
    if a.is_empty() {
        return b;
    }
    a.extend(b);
    a
}

/// Returns the first `count` elements of `list`: `take(2, &[7, 8, 9])` is `[7, 8]`.
pub fn take<T>(count: i64, list: &[T]) -> &[T] {
    list.split_at(old_ends::cut_position(count, list)).0
}

/// Returns `list` without its first `count` elements: `drop(2, &[7, 8, 9])` is `[9]`.
pub fn drop<T>(count: i64, list: &[T]) -> &[T] {
    list.split_at(old_ends::cut_position(count, list)).1
}

/// Truncates `list` to its first `count` elements. This is [`take`] in place.
pub fn keep_first<T>(count: i64, list: &mut Vec<T>) {
    list.truncate(old_ends::cut_position(count, list));
}

/// Removes the first `count` elements of `list`, and shifts the rest to the front. This is [`drop`]
/// in place.
pub fn remove_first<T>(count: i64, list: &mut Vec<T>) {
    list.drain(..old_ends::cut_position(count, list));
}

/// Returns `Inl` of the element at the zero-based `index`, or `Inr(())` if `index` is out of range.
pub fn nth<T: Clone>(index: i64, list: &[T]) -> Sum<T, ()> {
    let element = usize::try_from(index).ok().and_then(|index| list.get(index));
    element.map_or(Sum::Inr(()), |element| Sum::Inl(element.clone()))
}

/// Counts the elements of `list` that satisfy the predicate `holds`.
///
/// # Errors
/// If `holds` fails.
#[inline(always)]
pub fn count<T>(
    list: &[T],
    mut holds: impl FnMut(&T) -> Result<bool, Fault>,
) -> Result<i64, Fault> {
    let mut count = 0;
    for element in list {
        count += i64::from(holds(element)?);
    }
    Ok(count)
}

/// Iterates over `list` from the last element to the first, and pairs each element with the list of
/// the elements that follow it.
pub fn backward<T: Clone>(list: &[T]) -> impl Iterator<Item = (T, Vec<T>)> {
    let behind = (0..list.len()).rev().filter_map(|index| list.get(index..)?.split_first());
    behind.map(|(first, rest)| (first.clone(), rest.to_vec()))
}

/// An equality decider: a curried function that returns whether two values are equal.
pub type Decider<T> = Function<T, Function<T, bool>>;

/// Wraps `decider` in a Rust closure that compares two values, and reports errors at `site`.
fn decider_as_closure<T: Clone>(
    decider: &Decider<T>,
    site: Site,
) -> impl Fn(&T, &T) -> Result<bool, Fault> {
    move |a, b| decider.decide(a, b, site)
}

/// Returns whether two lists are equal, using `decider` to compare elements.
///
/// # Errors
/// If `decider` fails.
pub fn same_lists<T: Clone>(
    decider: &Decider<T>,
    these: &[T],
    those: &[T],
    site: Site,
) -> Result<bool, Fault> {
    lists_agree(these, those, decider_as_closure(decider, site))
}

/// Returns whether two bags are equal as multisets, using `decider` to compare elements.
///
/// # Errors
/// If `decider` fails.
pub fn same_bags<T: Clone>(
    decider: &Decider<T>,
    these: &[T],
    those: &[T],
    site: Site,
) -> Result<bool, Fault> {
    bags_agree(these, those, decider_as_closure(decider, site))
}

/// Returns whether two lists have equal elements in the same order, using `same` to compare
/// elements.
///
/// # Errors
/// If `same` fails.
pub fn lists_agree<T>(
    these: &[T],
    those: &[T],
    same: impl Fn(&T, &T) -> Result<bool, Fault>,
) -> Result<bool, Fault> {
    if these.len() != those.len() {
        return Ok(false);
    }
    for (this, that) in these.iter().zip(those) {
        if !same(this, that)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether two bags are equal as multisets, using `same` to compare elements.
///
/// # Errors
/// If `same` fails.
pub fn bags_agree<T>(
    these: &[T],
    those: &[T],
    same: impl Fn(&T, &T) -> Result<bool, Fault>,
) -> Result<bool, Fault> {
    let mut left: Vec<&T> = those.iter().collect();
    for this in these {
        let mut found = None;
        for (index, that) in left.iter().enumerate() {
            if same(this, that)? {
                found = Some(index);
                break;
            }
        }
        match found {
            Some(index) => left.remove(index),
            None => return Ok(false),
        };
    }
    Ok(left.is_empty())
}
