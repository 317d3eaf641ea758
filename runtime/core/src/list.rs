//! The library's list functions that have no equivalent in Rust, for generated code.

use std::ops::Deref;

use crate::fault::{Fault, Site};
use crate::function::Function;
use crate::sum::Sum;

mod old_ends;
#[cfg(test)]
mod tests;

pub use old_ends::OldEnds;

/// `head . tail`
pub fn cons<T>(head: T, mut tail: Vec<T>) -> Vec<T> {
    tail.insert(0, head);
    tail
}

/// Removes the elements that were put in front of a list since it had that length.
pub fn restore<T>(list: &mut Vec<T>, len: usize) {
    list.drain(..list.len().saturating_sub(len));
}

/// `a ++ b`, of lists or bags.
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

/// The first elements of a list: `take(2, &[7, 8, 9])` is `[7, 8]`.
pub fn take<T>(count: i64, list: &[T]) -> &[T] {
    list.split_at(old_ends::cut_position(count, list)).0
}

/// A list without its first elements: `drop(2, &[7, 8, 9])` is `[9]`.
pub fn drop<T>(count: i64, list: &[T]) -> &[T] {
    list.split_at(old_ends::cut_position(count, list)).1
}

/// Does what [`take`] does, in place.
pub fn keep_first<T>(count: i64, list: &mut Vec<T>) {
    list.truncate(old_ends::cut_position(count, list));
}

/// Does what [`drop`] does, in place. The other elements move to the front.
pub fn remove_first<T>(count: i64, list: &mut Vec<T>) {
    list.drain(..old_ends::cut_position(count, list));
}

/// The element at an index from 0, as a left value.
pub fn nth<T: Clone>(index: i64, list: &[T]) -> Sum<T, ()> {
    let element = usize::try_from(index).ok().and_then(|index| list.get(index));
    element.map_or(Sum::Inr(()), |element| Sum::Inl(element.clone()))
}

/// How many elements of a list satisfy a condition.
///
/// # Errors
/// The fault of the condition.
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

/// Each element with the list of those after it, from the last to the first.
pub fn backward<T: Clone>(list: &[T]) -> impl Iterator<Item = (T, Vec<T>)> {
    let behind = (0..list.len()).rev().filter_map(|index| list.get(index..)?.split_first());
    behind.map(|(first, rest)| (first.clone(), rest.to_vec()))
}

/// A function that says whether two values are equal.
pub type Decider<T> = Function<T, Function<T, bool>>;

fn by<T: Clone>(decider: &Decider<T>, site: Site) -> impl Fn(&T, &T) -> Result<bool, Fault> {
    move |a, b| decider.decide(a, b, site)
}

/// Whether two lists are equal, by a decider of their elements.
///
/// # Errors
/// The fault of the decider.
pub fn same_lists<T: Clone>(
    decider: &Decider<T>,
    these: &[T],
    those: &[T],
    site: Site,
) -> Result<bool, Fault> {
    lists_agree(these, those, by(decider, site))
}

/// Whether two bags are equal as multisets, by a decider of their elements.
///
/// # Errors
/// The fault of the decider.
pub fn same_bags<T: Clone>(
    decider: &Decider<T>,
    these: &[T],
    those: &[T],
    site: Site,
) -> Result<bool, Fault> {
    bags_agree(these, those, by(decider, site))
}

/// Whether two lists have the same elements in the same order.
///
/// # Errors
/// The fault of `same`.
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

/// Whether two bags have the same elements, each as many times.
///
/// # Errors
/// The fault of `same`.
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
