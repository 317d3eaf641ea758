//! The actions that processes offer: steps that they take by themselves.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use evc_runtime::{Effects, Fault, Loc, Process, Send};

/// For up to this number of actions, comparing all of them is faster than sorting.
const FEW: usize = 32;

/// The actions that a process at a location offers now, each once, in the order of the offers.
///
/// # Errors
/// If the process faults while it computes them.
pub(crate) fn offers<P: Process>(process: &P, loc: Loc) -> Result<Vec<P::Msg>, Fault> {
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

/// The least and the greatest pace of each action that a process offers with a pace above 0.
///
/// # Panics
/// If [`offers`] faults.
pub(crate) fn paces<P: Process>(process: &P) -> BTreeMap<P::Msg, RangeInclusive<u64>> {
    let mut fx = Effects::new();
    process.offer(&mut fx).expect("the process has offered these actions before");
    let mut paces = BTreeMap::new();
    for Send { delay_ms, msg, .. } in fx.drain().filter(|offer| offer.delay_ms > 0) {
        let known = paces.entry(msg).or_insert(delay_ms..=delay_ms);
        *known = delay_ms.min(*known.start())..=delay_ms.max(*known.end());
    }
    paces
}
