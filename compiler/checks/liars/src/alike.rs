//! Merges Byzantine messages that have the same effect.
//!
//! A process takes from a certificate only what it certifies. So of all certificates that Byzantine
//! nodes can build, they need to send only one for each effect. If honest processes sign such
//! certificates, Byzantine nodes only need to know that some certificate with that effect has been
//! signed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_interp::Message;
use evc_runtime::{Loc, Schema};
use evc_search::{Fact, Lie, Lies};

use super::signed::Signature;
use super::universe::Universe;

/// The effects of a Byzantine message: its index, and the ID of the response of each receiver.
type Effects = (Option<u32>, Vec<(Loc, usize)>);

/// Converts `lies` into the set that a search uses, in which each message lists the honest
/// signatures that it requires. Of messages with the same effect on a node, only one is kept.
pub(super) fn merge_equivalent_lies(
    lies: &[Lie<Message>],
    universe: &Universe<'_>,
) -> Lies<Message> {
    let Universe { schema, signatures, given, listeners, .. } = universe;
    let numbers = assign_fact_ids(lies, universe);
    let mut all = Vec::new();
    let mut alike = BTreeMap::new();
    let mut first: BTreeMap<_, Message> = BTreeMap::new();
    for lie in lies {
        let needs = signatures.required_to_send(schema.header(&lie.msg), &lie.msg.body);
        let needs = needs.iter().filter(|signature| !given.contains(signature));
        let needs: BTreeSet<Fact> = needs.map(|signature| numbers[signature]).collect();
        if let Some(response) = listeners.as_ref().and_then(|it| it.response_id(lie.to, &lie.msg)) {
            let key = (lie.to, lie.msg.index, lie.msg.authentic, response, needs.clone());
            if let Some(same) = first.get(&key) {
                alike.insert((lie.to, lie.msg.clone()), same.clone());
                continue;
            }
            first.insert(key, lie.msg.clone());
        }
        all.push((lie.clone(), needs));
    }
    let schema = schema.clone();
    let signatures = signatures.clone();
    let learns = move |msg: &Message| {
        let learned = signatures.learned_from(schema.header(msg), &msg.body).into_iter();
        learned.filter_map(|signature| numbers.get(&signature).copied()).collect()
    };
    Lies::new(all, Arc::new(learns)).standing_for(alike)
}

/// Assigns a fact ID to each honestly signed value that `lies` require. Values share an ID if
/// Byzantine nodes can achieve the same effects with them.
fn assign_fact_ids(lies: &[Lie<Message>], universe: &Universe<'_>) -> BTreeMap<Signature, Fact> {
    let Universe { schema, signatures, listeners, .. } = universe;
    // The effects of each signed value when it is sent as a whole message. `None` if it is also
    // part of other messages.
    let mut uses: BTreeMap<Signature, Option<Effects>> = BTreeMap::new();
    for Lie { to, msg, .. } in lies {
        for signature in signatures.required_to_send(schema.header(msg), &msg.body) {
            let is_whole = signature.value == msg.body;
            let response = || listeners.as_ref()?.response_id(*to, msg);
            let usage = uses.entry(signature).or_insert_with(|| Some((msg.index, Vec::new())));
            match (usage.as_mut(), response()) {
                (Some((index, effects)), Some(response)) if is_whole && *index == msg.index => {
                    effects.push((*to, response));
                }
                _ => *usage = None,
            }
        }
    }
    let mut numbers = BTreeMap::new();
    let mut same = BTreeMap::new();
    for (signature, effects) in uses {
        let next = numbers.len() as Fact;
        let number = effects.map_or(next, |effects| *same.entry(effects).or_insert(next));
        numbers.insert(signature, number);
    }
    numbers
}
