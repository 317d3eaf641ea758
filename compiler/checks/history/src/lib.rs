//! Linearizability of the histories that Jepsen records, for a register, a store and a queue.
//!
//! Reading order: `jepsen` parses a history into [`Call`]s, with the values of `edn`. `decision`
//! judges the calls of one key. It first searches for `one_order`, and then tracks `all_orders`
//! with the [algorithm](evc_reference::linearizability) of the library's `linearizable`.
//! `sequential` has the sequential objects, which use the whole history to distinguish as few
//! states as possible. `witness` reduces a violation to a few calls. Keys are independent: a
//! history is linearizable if the history of each key is (M. Herlihy, J. Wing, 1990).
//!
//! # Terms
//!
//! - A call is *certain* if it has completed with `:ok`, and *uncertain* after `:info` or without a
//!   completion. An uncertain call may take effect at any time after it began, or never.
//! - A call that has completed with `:fail` had no effect, and is left out.

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the decision: to leave out a call would change the verdict"
)]

mod all_orders;
mod call;
mod decision;
mod edn;
mod jepsen;
mod one_order;
mod sequential;
#[cfg(test)]
mod tests;
mod witness;

use std::collections::BTreeMap;

pub use call::{Call, Moment, Object, Operation, Process, Text};
pub use jepsen::{History, Mistake, parse_initial_value};
use sequential::Start;
pub use witness::Witness;

/// Whether a history is linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The history is linearizable.
    Linearizable,
    /// The history is not linearizable, as the witness shows.
    Violated(Witness),
    /// No violation was found, but too many orders were possible at the completion of this call.
    Undecided(Call),
}

/// Decides whether `calls` are linearizable. Each key begins with `first`, a result of
/// [`parse_initial_value`], or else empty.
pub fn check(object: Object, first: Option<Text>, calls: &[Call]) -> Verdict {
    let start = first.map_or(Start::Empty, Start::Value);
    let mut keys: BTreeMap<_, Vec<Call>> = BTreeMap::new();
    for call in calls {
        keys.entry(&call.key).or_default().push(call.clone());
    }
    let mut verdict = Verdict::Linearizable;
    for calls in keys.into_values() {
        match decision::check_key(object, calls, &start) {
            Verdict::Linearizable => {}
            violated @ Verdict::Violated(_) => return violated,
            undecided @ Verdict::Undecided(_) => verdict = undecided,
        }
    }
    verdict
}

/// Returns whether the non-linearizable `calls` of a register become linearizable when their reads
/// of `nil` are removed.
///
/// Knossos treats such a read as a read with an unknown result, and so allows it at any time.
pub fn fails_only_for_nil(first: Option<Text>, calls: &[Call], witness: &Witness) -> bool {
    let reads_nil = |call: &Call| call.operation == Operation::Read(Some(call::NIL.into()));
    // A witness without such a read proves a violation of the other calls.
    witness.calls.iter().any(reads_nil) && {
        let others = Vec::from_iter(calls.iter().filter(|call| !reads_nil(call)).cloned());
        check(Object::Register, first, &others) == Verdict::Linearizable
    }
}
