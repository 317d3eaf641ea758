//! Decides whether the calls of one key are linearizable, by combining two methods.
//!
//! The search for one order is fast if such an order exists. Tracking all orders is fast if few
//! calls are open at once, even if there is a violation.

use std::cell::Cell;

use crate::all_orders::{self, Decision};
use crate::call::{Call, Object};
use crate::sequential::Start;
use crate::witness::Witness;
use crate::{Verdict, one_order};

/// The work limit of the search for one order before all orders are tracked. `LONG_WORK` is the
/// limit after tracking has given up.
const SHORT_WORK: usize = 500_000;
const LONG_WORK: usize = 30_000_000;

/// The additional work that is allowed for each call of the history.
const WORK_FOR_CALL: usize = 100;

/// Decides whether the `calls` of one key are linearizable from `start`. Tries a short search for
/// one order, then tracks all orders, and falls back to a long search.
pub fn check_key(object: Object, calls: Vec<Call>, start: &Start) -> Verdict {
    let allowance = WORK_FOR_CALL * calls.len();
    let search = |mut work: usize| one_order::has_linearization(object, &calls, start, &mut work);
    let has_order = search(SHORT_WORK + allowance);
    if has_order == Some(true) {
        return Verdict::Linearizable;
    }
    match all_orders::decide_linearizability(object, &calls, start) {
        Decision::Linearizable => {
            assert_eq!(has_order, None, "one method finds an order, and the other refutes it");
            Verdict::Linearizable
        }
        Decision::Violated => Verdict::Violated(witness_by_all_orders(object, calls, start)),
        Decision::Undecided(index) => match has_order.or_else(|| search(LONG_WORK + allowance)) {
            Some(true) => Verdict::Linearizable,
            Some(false) => Verdict::Violated(witness_by_one_order(object, calls, start)),
            None => Verdict::Undecided(calls[index].clone()),
        },
    }
}

/// Reduces the non-linearizable `calls` to a witness, checking each reduction by tracking all
/// orders.
pub fn witness_by_all_orders(object: Object, calls: Vec<Call>, start: &Start) -> Witness {
    Witness::minimize(object, calls, start, |calls, start| {
        all_orders::decide_linearizability(object, calls, start) == Decision::Violated
    })
}

/// Reduces the non-linearizable `calls` to a witness, checking each reduction with the search for
/// one order. The searches share a work limit, and each may use a quarter of what is left. If they
/// give up, the witness is larger, but it still proves the violation.
pub fn witness_by_one_order(object: Object, calls: Vec<Call>, start: &Start) -> Witness {
    let left = Cell::new(4 * (LONG_WORK + WORK_FOR_CALL * calls.len()));
    Witness::minimize(object, calls, start, |calls, start| {
        let mut work = left.get() / 4;
        let others = left.get() - work;
        let has_order = one_order::has_linearization(object, calls, start, &mut work);
        left.set(others + work);
        has_order == Some(false)
    })
}
