//! Paces: how long an offered action waits before it happens.
//!
//! An action waits for the pace of its first offer. An action with a
//! [range](crate::Schema::has_range) is offered with several paces, and waits for a random time
//! between the least and the greatest. A [deadline](crate::Schema::is_deadline) waits for at most
//! its pace.

use std::ops::RangeInclusive;

use crate::effects::Send;
use crate::rng::Rng;

/// The least and the greatest pace with which an action is offered, in milliseconds.
///
/// # Panics
/// If it is not offered.
pub fn range<M: Eq>(action: &M, offers: &[Send<M>]) -> RangeInclusive<u64> {
    let paces = offers.iter().filter(|offer| offer.msg == *action).map(|offer| offer.delay_ms);
    let ends = paces.clone().min().zip(paces.max());
    let (least, most) = ends.expect("the action is one of the offers");
    least..=most
}

/// A random wait for an action with a range, in milliseconds.
pub fn draw<M: Eq>(action: &M, offers: &[Send<M>], rng: &mut Rng) -> u64 {
    let paces = range(action, offers);
    rng.within(*paces.start(), *paces.end())
}

/// Whether a timer is never over before a deadline that began no later, although the clock of the
/// deadline may be slower by `drift` percent.
pub fn outlasts(timer_ms: u64, deadline_ms: u64, drift: u32) -> bool {
    let longest = u128::from(deadline_ms) * (100 + u128::from(drift));
    timer_ms > 0 && longest <= u128::from(timer_ms) * 100
}
