//! The component of the environment. It holds the used budgets, followed by a sorted list of the
//! undelivered messages, the timing and the facts that Byzantine nodes know.

use crate::ids::MessageId;
use crate::lies::Fact;
use crate::model::Network;
use crate::space::addition::Addition;
use crate::space::packed::{BUDGETS, PackedState};

/// Encodes the environment of `state` as a component.
pub(crate) fn encode_environment(state: &PackedState) -> Vec<u32> {
    let facts = state.facts.iter().map(|fact| Addition::fact(*fact).number());
    let timing = state.timing.map(Addition::encode_timing);
    let undelivered = state.undelivered.iter().map(|message| Addition::sent(*message).number());
    state.spent.iter().copied().chain(undelivered).chain(timing).chain(facts).collect()
}

/// A sentinel component that results from a tick that the deadlines forbid. No state contains it.
pub(crate) const REFUSED: [u32; BUDGETS] = [u32::MAX; BUDGETS];

/// Decodes the environment's `component` into the budgets, timing, facts and undelivered messages
/// of `state`.
pub(crate) fn decode_environment(component: &[u32], state: &mut PackedState) {
    state.spent.copy_from_slice(&component[..BUDGETS]);
    state.timing = component[BUDGETS..].iter().copied().find_map(Addition::as_timing);
    state.facts.extend(known_facts(component));
    state.undelivered = undelivered_messages(component).collect();
}

/// Returns `component` after the change `what`: a budget is used, Byzantine nodes learn a fact, or
/// a tracked message is sent or received.
pub(crate) fn apply_change(mut component: Vec<u32>, what: Addition) -> Vec<u32> {
    if let Some(message) = what.as_received() {
        // A duplicate or a Byzantine message may arrive although no copy is undelivered.
        if let Ok(at) = component[BUDGETS..].binary_search(&Addition::sent(message).number()) {
            component.remove(BUDGETS + at);
        }
        return component;
    }
    let what = what.number();
    if let Some(spent) = component[..BUDGETS].get_mut(what as usize) {
        *spent += 1;
        return component;
    }
    match component[BUDGETS..].binary_search(&what) {
        // A fact is known once, but each copy of a message counts.
        Ok(_) if Addition::as_fact(what).is_some() => {}
        Ok(at) | Err(at) => component.insert(BUDGETS + at, what),
    }
    component
}

/// Returns the undelivered messages that `component` records.
pub(crate) fn undelivered_messages(component: &[u32]) -> impl Iterator<Item = MessageId> + Clone {
    component[BUDGETS..].iter().map_while(|number| Addition::as_undelivered(*number))
}

/// Returns a bit mask of the budgets of `network` that `component` has not used up.
pub(crate) fn remaining_budgets(component: &[u32], network: Network) -> u8 {
    let Network { drop, duplicate, crash, lies, .. } = network;
    let all = component.iter().zip([drop, duplicate, crash, lies]).enumerate();
    all.map(|(bit, (spent, all))| u8::from(*spent < all) << bit).sum()
}

/// Returns whether `component` records that Byzantine nodes know all facts in `needs`.
pub(crate) fn has_all_facts(component: &[u32], needs: &[Fact]) -> bool {
    let learned = &component[BUDGETS..];
    needs.iter().all(|fact| learned.binary_search(&Addition::fact(*fact).number()).is_ok())
}

/// Returns the facts that Byzantine nodes know according to `component`.
pub(crate) fn known_facts(component: &[u32]) -> impl Iterator<Item = Fact> {
    component[BUDGETS..].iter().filter_map(|number| Addition::as_fact(*number))
}
