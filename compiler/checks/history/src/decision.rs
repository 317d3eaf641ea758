//! The verdict on the calls of one key, by two methods.
//!
//! The search for one order is fast if there is one. To keep all orders is fast if few calls are
//! open at once, also for a violation.

use std::cell::Cell;

use crate::all_orders::{self, Decision};
use crate::call::{Call, Object};
use crate::sequential::Start;
use crate::witness::Witness;
use crate::{Verdict, one_order};

/// The work for the search for one order before all orders are kept, and after that has failed.
const SHORT_WORK: usize = 500_000;
const LONG_WORK: usize = 30_000_000;

/// The further work for each call of the history.
const WORK_FOR_CALL: usize = 100;

pub fn verdict(object: Object, calls: Vec<Call>, start: &Start) -> Verdict {
    let allowance = WORK_FOR_CALL * calls.len();
    let search = |mut work: usize| one_order::exists(object, &calls, start, &mut work);
    let has_order = search(SHORT_WORK + allowance);
    if has_order == Some(true) {
        return Verdict::Linearizable;
    }
    match all_orders::decide(object, &calls, start) {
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

pub fn witness_by_all_orders(object: Object, calls: Vec<Call>, start: &Start) -> Witness {
    Witness::of(object, calls, start, |calls, start| {
        all_orders::decide(object, calls, start) == Decision::Violated
    })
}

/// The searches share a limit for their work, and each may use a quarter of what is left. A witness
/// is larger if they give up, but it still proves the violation.
pub fn witness_by_one_order(object: Object, calls: Vec<Call>, start: &Start) -> Witness {
    let left = Cell::new(4 * (LONG_WORK + WORK_FOR_CALL * calls.len()));
    Witness::of(object, calls, start, |calls, start| {
        let mut work = left.get() / 4;
        let others = left.get() - work;
        let has_order = one_order::exists(object, calls, start, &mut work);
        left.set(others + work);
        has_order == Some(false)
    })
}
