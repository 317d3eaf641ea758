//! The *pace* of an action: how long the action waits between being offered and happening.
//!
//! An action waits for the pace of its first offer. An action with a
//! [range](crate::Schema::has_range) is offered with several paces, and waits for a random time
//! between the minimum and the maximum. A [deadline](crate::Schema::is_deadline) waits for at most
//! its pace.

use std::ops::RangeInclusive;

use crate::effects::Send;
use crate::rng::Rng;

/// Returns the range from the minimum to the maximum delay, in milliseconds, with which `action`
/// appears in `offers`.
///
/// # Panics
/// If `action` is not in `offers`.
pub fn range<M: Eq>(action: &M, offers: &[Send<M>]) -> RangeInclusive<u64> {
    let paces = offers.iter().filter(|offer| offer.msg == *action).map(|offer| offer.delay_ms);
    let ends = paces.clone().min().zip(paces.max());
    let (least, most) = ends.expect("the action is one of the offers");
    least..=most
}

/// Picks a random wait in milliseconds, between the minimum and the maximum delay with which
/// `action` appears in `offers`.
pub fn draw<M: Eq>(action: &M, offers: &[Send<M>], rng: &mut Rng) -> u64 {
    let paces = range(action, offers);
    rng.within(*paces.start(), *paces.end())
}

/// Returns whether a timer of `timer_ms` can never expire before a deadline of `deadline_ms` that
/// started no later, even if the deadline's clock is slower by `drift` percent.
pub fn outlasts(timer_ms: u64, deadline_ms: u64, drift: u32) -> bool {
    let longest = u128::from(deadline_ms) * (100 + u128::from(drift));
    timer_ms > 0 && longest <= u128::from(timer_ms) * 100
}
