//! Witnesses: a few calls that show why a history is not linearizable.
//!
//! Each reduction only allows more orders, and is kept if the calls remain non-linearizable. So the
//! witness proves the violation. The history is cut after its first impossible completion, its
//! initial state is replaced by an arbitrary state, and calls are made uncertain. For a queue, the
//! calls for some elements are removed instead.

use std::collections::BTreeSet;

use crate::call::{Call, Object, Operation, Text};
use crate::sequential::Start;

/// The maximum number of attempts to remove calls from a witness.
const ATTEMPTS_MAX: usize = 300;

/// A small set of calls of one key that is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The calls that have to take effect. The last completion is the first that cannot be
    /// explained.
    pub calls: Vec<Call>,
    /// The other calls that may change the object meanwhile. No subset of them makes `calls`
    /// linearizable.
    pub others: Vec<Call>,
    /// Whether the violation holds for every state before these calls. Otherwise it depends on the
    /// initial value.
    pub is_from_any_state: bool,
}

impl Witness {
    /// Reduces the non-linearizable `calls` of one key to a small witness. The test `is_violated`
    /// may miss a violation.
    pub(crate) fn minimize(
        object: Object,
        calls: Vec<Call>,
        mut start: &Start,
        is_violated: impl Fn(&[Call], &Start) -> bool,
    ) -> Self {
        let mut ends: Vec<usize> =
            calls.iter().filter_map(|call| Some(call.ended?.index)).collect();
        ends.sort_unstable();
        let last = find_least_satisfying(ends.len() - 1, |at| {
            is_violated(&calls_until(&calls, ends[at]), start)
        });
        let mut calls = calls_until(&calls, ends[last]);
        if object == Object::Queue {
            let elements: BTreeSet<Text> =
                calls.iter().filter_map(queue_element).cloned().collect();
            let with = |kept: &[Text]| {
                let is_kept = |call: &&Call| {
                    queue_element(call).is_none_or(|it| kept.binary_search(it).is_ok())
                };
                Vec::from_iter(calls.iter().filter(is_kept).cloned())
            };
            calls = with(&minimize_items(Vec::from_iter(elements), |kept| {
                is_violated(&with(kept), start)
            }));
        } else {
            let begins: Vec<usize> = calls.iter().rev().map(|call| call.began.index).collect();
            let count = find_least_satisfying(begins.len(), |at| {
                is_violated(&calls_since(&calls, begins[at]), &Start::Any)
            });
            if let Some(begin) = begins.get(count) {
                calls = calls_since(&calls, *begin);
                start = &Start::Any;
            }
            let with = |certain: &[usize]| {
                let weakened = |(index, call): (usize, &Call)| match certain.binary_search(&index) {
                    Ok(_) => call.clone(),
                    Err(_) => call.with_unknown_outcome(),
                };
                Vec::from_iter(calls.iter().enumerate().map(weakened))
            };
            let certain = (0..calls.len()).filter(|index| calls[*index].ended.is_some()).collect();
            calls = with(&minimize_items(certain, |certain| is_violated(&with(certain), start)));
        }
        calls.retain(|call| call.operation != Operation::Read(None));
        let (calls, others) = calls.into_iter().partition(|call| call.ended.is_some());
        Self { calls, others, is_from_any_state: *start == Start::Any }
    }
}

/// Returns the history up to the completion with index `end`. Calls that are still open then get an
/// unknown outcome.
fn calls_until(calls: &[Call], end: usize) -> Vec<Call> {
    let cut = |call: &Call| {
        if call.ended.is_some_and(|ended| ended.index <= end) {
            call.clone()
        } else {
            call.with_unknown_outcome()
        }
    };
    calls.iter().filter(|call| call.began.index < end).map(cut).collect()
}

/// Returns the history from the invocation with index `begin` on. Calls that are open then get an
/// unknown outcome, because they may already have taken effect.
fn calls_since(calls: &[Call], begin: usize) -> Vec<Call> {
    let cut = |call: &Call| {
        if call.began.index < begin { call.with_unknown_outcome() } else { call.clone() }
    };
    calls
        .iter()
        .filter(|call| call.ended.is_none_or(|ended| ended.index > begin))
        .map(cut)
        .collect()
}

/// Returns the element that `call` enqueues or dequeues, which is `nil` for a dequeue from an empty
/// queue.
fn queue_element(call: &Call) -> Option<&Text> {
    match &call.operation {
        Operation::Enqueue(element) | Operation::Dequeue(Some(element)) => Some(element),
        _ => None,
    }
}

/// Returns a small number below `limit` for which `holds` is true, or else `limit`. The search is
/// exponential and then binary, so the result is the smallest such number if `holds` is monotone.
fn find_least_satisfying(limit: usize, holds: impl Fn(usize) -> bool) -> usize {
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

/// Shrinks `items` by removing ever smaller groups, as long as `suffices` accepts the rest.
fn minimize_items<T: Clone>(mut items: Vec<T>, suffices: impl Fn(&[T]) -> bool) -> Vec<T> {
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
