//! Witnesses: a few calls that show why a history is not linearizable.
//!
//! Each step only allows more orders, and is kept if the calls stay violated. So the witness proves
//! the violation: the history is cut behind its first wrong completion, its start is replaced by
//! any state, and calls become uncertain. For a queue, the calls with some elements are left out
//! instead.

use std::collections::BTreeSet;

use crate::call::{Call, Object, Operation, Text};
use crate::sequential::Start;

/// The greatest number of attempts to leave out calls.
const ATTEMPTS_MAX: usize = 300;

/// Calls of one key that have no order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The calls that have to take effect. The last completion is the first wrong one.
    pub calls: Vec<Call>,
    /// The other calls that may change the object meanwhile. No choice among them helps.
    pub others: Vec<Call>,
    /// Whether no state before these calls helps; otherwise the violation rests on the first value.
    pub is_from_any_state: bool,
}

impl Witness {
    /// Reduces the calls of one key, which are violated. `is_violated` may miss a violation.
    pub(crate) fn of(
        object: Object,
        calls: Vec<Call>,
        mut start: &Start,
        is_violated: impl Fn(&[Call], &Start) -> bool,
    ) -> Self {
        let mut ends: Vec<usize> =
            calls.iter().filter_map(|call| Some(call.ended?.index)).collect();
        ends.sort_unstable();
        let last = least(ends.len() - 1, |at| is_violated(&until(&calls, ends[at]), start));
        let mut calls = until(&calls, ends[last]);
        if object == Object::Queue {
            let elements: BTreeSet<Text> = calls.iter().filter_map(element).cloned().collect();
            let with = |kept: &[Text]| {
                let is_kept =
                    |call: &&Call| element(call).is_none_or(|it| kept.binary_search(it).is_ok());
                Vec::from_iter(calls.iter().filter(is_kept).cloned())
            };
            calls = with(&fewest(Vec::from_iter(elements), |kept| is_violated(&with(kept), start)));
        } else {
            let begins: Vec<usize> = calls.iter().rev().map(|call| call.began.index).collect();
            let count =
                least(begins.len(), |at| is_violated(&since(&calls, begins[at]), &Start::Any));
            if let Some(begin) = begins.get(count) {
                calls = since(&calls, *begin);
                start = &Start::Any;
            }
            let with = |certain: &[usize]| {
                let weakened = |(index, call): (usize, &Call)| match certain.binary_search(&index) {
                    Ok(_) => call.clone(),
                    Err(_) => call.uncertain(),
                };
                Vec::from_iter(calls.iter().enumerate().map(weakened))
            };
            let certain = (0..calls.len()).filter(|index| calls[*index].ended.is_some()).collect();
            calls = with(&fewest(certain, |certain| is_violated(&with(certain), start)));
        }
        calls.retain(|call| call.operation != Operation::Read(None));
        let (calls, others) = calls.into_iter().partition(|call| call.ended.is_some());
        Self { calls, others, is_from_any_state: *start == Start::Any }
    }
}

/// The history up to the completion with an index.
fn until(calls: &[Call], end: usize) -> Vec<Call> {
    let cut = |call: &Call| match call.ended.is_some_and(|ended| ended.index <= end) {
        true => call.clone(),
        false => call.uncertain(),
    };
    calls.iter().filter(|call| call.began.index < end).map(cut).collect()
}

/// The history from the invocation with an index on. A call that is open then may have had its
/// effect.
fn since(calls: &[Call], begin: usize) -> Vec<Call> {
    let cut = |call: &Call| if call.began.index < begin { call.uncertain() } else { call.clone() };
    calls
        .iter()
        .filter(|call| call.ended.is_none_or(|ended| ended.index > begin))
        .map(cut)
        .collect()
}

/// The element that a call of a queue moves, or `nil`.
fn element(call: &Call) -> Option<&Text> {
    match &call.operation {
        Operation::Enqueue(element) | Operation::Dequeue(Some(element)) => Some(element),
        _ => None,
    }
}

/// A small number for which a test holds, or else `limit`. It is the least if the test is monotone.
fn least(limit: usize, holds: impl Fn(usize) -> bool) -> usize {
    let mut low = 0;
    let mut high = 0;
    while high < limit && !holds(high) {
        low = high + 1;
        high = (2 * high + 1).min(limit);
    }
    while low < high {
        let middle = low.midpoint(high);
        if holds(middle) { high = middle } else { low = middle + 1 }
    }
    high
}

/// Removes ever smaller groups of items as long as the rest suffices.
fn fewest<T: Clone>(mut items: Vec<T>, suffices: impl Fn(&[T]) -> bool) -> Vec<T> {
    let mut attempts = 0..ATTEMPTS_MAX;
    let mut size = items.len().div_ceil(2);
    while size > 0 {
        let mut start = 0;
        while start < items.len() && attempts.next().is_some() {
            let end = (start + size).min(items.len());
            let rest = [&items[..start], &items[end..]].concat();
            if suffices(&rest) { items = rest } else { start = end }
        }
        size /= 2;
    }
    items
}
