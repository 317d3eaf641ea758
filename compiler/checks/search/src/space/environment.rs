//! The component of the environment: its used budgets, followed by the undelivered messages, the
//! timing and the facts that liars know, sorted.

use crate::ids::MessageId;
use crate::lies::Fact;
use crate::model::Network;
use crate::space::addition::Addition;
use crate::space::packed::{BUDGETS, PackedState};

/// The component in a state.
pub(crate) fn of(state: &PackedState) -> Vec<u32> {
    let facts = state.facts.iter().map(|fact| Addition::fact(*fact).number());
    let timing = state.timing.map(Addition::of_timing);
    let undelivered = state.undelivered.iter().map(|message| Addition::sent(*message).number());
    state.spent.iter().copied().chain(undelivered).chain(timing).chain(facts).collect()
}

/// The component after a tick that may not happen. No state has it.
pub(crate) const REFUSED: [u32; BUDGETS] = [u32::MAX; BUDGETS];

/// Adds the contents of a component to a state.
pub(crate) fn unfold(component: &[u32], state: &mut PackedState) {
    state.spent.copy_from_slice(&component[..BUDGETS]);
    state.timing = component[BUDGETS..].iter().copied().find_map(Addition::as_timing);
    state.facts.extend(facts(component));
    state.undelivered = undelivered(component).collect();
}

/// The component after a budget is used, liars learn a fact, or a tracked message is sent or
/// received.
pub(crate) fn after(mut component: Vec<u32>, what: Addition) -> Vec<u32> {
    if let Some(message) = what.as_received() {
        // A duplicate or a lie may arrive although no copy is undelivered.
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

/// The undelivered messages.
pub(crate) fn undelivered(component: &[u32]) -> impl Iterator<Item = MessageId> + Clone {
    component[BUDGETS..].iter().map_while(|number| Addition::as_undelivered(*number))
}

/// The bits of the budgets that are left.
pub(crate) fn left(component: &[u32], network: Network) -> u8 {
    let Network { drop, duplicate, crash, lies, .. } = network;
    let all = component.iter().zip([drop, duplicate, crash, lies]).enumerate();
    all.map(|(bit, (spent, all))| u8::from(*spent < all) << bit).sum()
}

/// Whether liars know these facts.
pub(crate) fn knows(component: &[u32], needs: &[Fact]) -> bool {
    let learned = &component[BUDGETS..];
    needs.iter().all(|fact| learned.binary_search(&Addition::fact(*fact).number()).is_ok())
}

/// The facts that liars know.
pub(crate) fn facts(component: &[u32]) -> impl Iterator<Item = Fact> {
    component[BUDGETS..].iter().filter_map(|number| Addition::as_fact(*number))
}
