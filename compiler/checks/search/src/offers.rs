//! The actions that processes offer: steps that they take by themselves.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use evc_runtime::{Effects, Fault, Loc, Process, Send};

/// For up to this number of actions, comparing all of them is faster than sorting.
const FEW: usize = 32;

/// Returns the actions that `process` at `loc` currently offers, without duplicates and in the
/// order in which it offers them.
///
/// # Errors
/// If the process fails at run time while it computes its actions.
pub(crate) fn offered_actions<P: Process>(process: &P, loc: Loc) -> Result<Vec<P::Msg>, Fault> {
    let mut fx = Effects::new();
    if process.halted() {
        return Ok(Vec::new());
    }
    process.offer(&mut fx)?;
    let is_first: Vec<bool> = match fx.sends() {
        few if few.len() <= FEW => {
            let before = |at: usize| few.iter().take(at);
            let is_first =
                |(at, send): (usize, &Send<_>)| before(at).all(|one| one.msg != send.msg);
            few.iter().enumerate().map(is_first).collect()
        }
        many => {
            let mut known = BTreeSet::new();
            many.iter().map(|send| known.insert(&send.msg)).collect()
        }
    };
    let offered = fx.drain().zip(is_first).filter(|(_, is_first)| *is_first);
    let action = |(Send { to, msg, .. }, _)| {
        assert_eq!(to, loc, "a process offers actions to itself");
        msg
    };
    Ok(offered.map(action).collect())
}

/// Returns the minimum and maximum delay, in milliseconds, with which `process` offers each action.
/// Offers without a delay are ignored.
///
/// # Panics
/// If [`offered_actions`] fails.
pub(crate) fn action_delay_ranges<P: Process>(
    process: &P,
) -> BTreeMap<P::Msg, RangeInclusive<u64>> {
    let mut fx = Effects::new();
    process.offer(&mut fx).expect("the process has offered these actions before");
    let mut paces = BTreeMap::new();
    for Send { delay_ms, msg, .. } in fx.drain().filter(|offer| offer.delay_ms > 0) {
        let known = paces.entry(msg).or_insert(delay_ms..=delay_ms);
        *known = delay_ms.min(*known.start())..=delay_ms.max(*known.end());
    }
    paces
}
