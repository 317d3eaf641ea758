//! Lies that have the same effect.
//!
//! From a certificate, a process only takes what it certifies. So of all certificates that liars
//! can make, they need to send only one for each effect. If honest processes sign such
//! certificates, liars only have to know that one with that effect has been signed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_interp::Message;
use evc_runtime::{Loc, Value};
use evc_search::{Fact, Lie, Lies};

use super::listeners::Listeners;
use super::renaming::LocationRenaming;
use super::signed::signatures;

/// The effects of a message on the nodes to which liars send it.
type Effects = (Option<u32>, Vec<(Loc, usize)>);

/// The messages that liars can send, each with the signed values of others that it needs. Of lies
/// with the same effect on a node, only one is kept. Liars have the `given` values from the start.
pub(super) fn distinct(
    lies: &[Lie<Message>],
    liars: &[Loc],
    given: &BTreeSet<Value>,
    listeners: Option<&Listeners<'_>>,
) -> Lies<Message> {
    let numbers = facts(lies, liars, listeners);
    let mut all = Vec::new();
    let mut alike = BTreeMap::new();
    let mut first: BTreeMap<_, Message> = BTreeMap::new();
    for lie in lies {
        let needs = signatures(&lie.msg.body, liars, false);
        let needs = needs.iter().filter(|value| !given.contains(value));
        let needs: BTreeSet<Fact> = needs.map(|value| numbers[value]).collect();
        if let Some(response) = listeners.and_then(|listeners| listeners.response(lie.to, &lie.msg))
        {
            let key = (lie.to, lie.msg.index, lie.msg.authentic, response, needs.clone());
            if let Some(same) = first.get(&key) {
                alike.insert((lie.to, lie.msg.clone()), same.clone());
                continue;
            }
            first.insert(key, lie.msg.clone());
        }
        all.push((lie.clone(), needs));
    }
    let renaming = LocationRenaming { facts: numbers.clone() };
    let liars = liars.to_vec();
    let learns = move |msg: &Message| {
        let signed = signatures(&msg.body, &liars, true).into_iter();
        signed.filter_map(|value| numbers.get(&value).copied()).collect()
    };
    Lies::new(all, Arc::new(learns)).standing_for(alike).renamed_by(renaming)
}

/// A number for each value that others have signed and that lies need. Values have the same number
/// if liars can do the same with them.
fn facts(
    lies: &[Lie<Message>],
    liars: &[Loc],
    listeners: Option<&Listeners<'_>>,
) -> BTreeMap<Value, Fact> {
    // The effects of each value as a whole message; `None` if it is also a part of others.
    let mut uses: BTreeMap<Value, Option<Effects>> = BTreeMap::new();
    for Lie { to, msg, .. } in lies {
        for value in signatures(&msg.body, liars, false) {
            let response = || listeners?.response(*to, msg).filter(|_| value == msg.body);
            let usage = uses.entry(value.clone()).or_insert_with(|| Some((msg.index, Vec::new())));
            match (usage.as_mut(), response()) {
                (Some((index, effects)), Some(response)) if *index == msg.index => {
                    effects.push((*to, response));
                }
                _ => *usage = None,
            }
        }
    }
    let mut numbers = BTreeMap::new();
    let mut same = BTreeMap::new();
    for (value, effects) in uses {
        let next = numbers.len() as Fact;
        let number = effects.map_or(next, |effects| *same.entry(effects).or_insert(next));
        numbers.insert(value, number);
    }
    numbers
}
