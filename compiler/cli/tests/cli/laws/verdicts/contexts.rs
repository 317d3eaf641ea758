//! Contexts: features that both verifications of a law get, so that the law meets them. A context
//! changes both verdicts alike, or only leaves them open.

use evc_random::{
    Protocol, add_global_invariants, add_heads, add_keyed_calls, add_leases, add_local,
    add_restarts, variants,
};
use evc_runtime::rng::Rng;

use super::input::Input;
use super::laws::{Instance, Relation, pick};

/// A random protocol, which may also have deadlines, `Local`, calls with keys, global invariants,
/// restarts, and heads about the whole system.
pub fn protocol(rng: &mut Rng) -> Protocol {
    let mut protocol = evc_random::protocol(rng);
    if rng.below(3) == 0 {
        protocol = Input::new(protocol).without("--delays").protocol;
        add_leases(&mut protocol, rng);
    }
    for add in [add_local, add_keyed_calls, add_global_invariants, add_restarts, add_heads] {
        if rng.below(4) == 0 {
            add(&mut protocol, rng);
        }
    }
    protocol
}

/// The same, but always with heads about the whole system, and so with a condition for a bound.
pub fn protocol_with_heads(rng: &mut Rng) -> Protocol {
    let mut protocol = protocol(rng);
    if !protocol.specification.contains("\ncondition inside on ") {
        add_heads(&mut protocol, rng);
    }
    protocol
}

/// An instance of a law in some random contexts.
pub fn add(mut instance: Instance, rng: &mut Rng) -> Instance {
    for context in [included, upgraded] {
        if rng.below(4) == 0 {
            context(&mut instance, rng);
        }
    }
    for (name, values) in
        [("--max-states", &["60", "300"][..]), ("--depth", &["6", "12"]), ("--memory", &["1"])]
    {
        let value = pick(values, rng);
        let is_drawn = rng.below(8) == 0;
        for input in [&mut instance.first, &mut instance.second] {
            if is_drawn && input.option(name).is_none() && input.option("--search").is_none() {
                *input = input.with(name, value);
            }
        }
    }
    if rng.below(2) == 0 {
        bounded(&mut instance);
    }
    instance
}

/// Gives both verifications the same bound on states, if their texts have the condition for it.
fn bounded(Instance { first, second, relation }: &mut Instance) {
    // A condition reads no liar, so a liar would change the bound.
    let changes_bound = matches!(relation, Relation::Liar(_));
    let has_condition = |input: &Input| input.text().contains("\ncondition inside on ");
    if has_condition(first) && has_condition(second) && !changes_bound {
        for input in [first, second] {
            *input = input.bounded_by(if input.part.is_some() { "one_inside" } else { "inside" });
        }
    }
}

/// Moves each text into a file that another one includes.
fn included(Instance { first, second, .. }: &mut Instance, rng: &mut Rng) {
    // The options of a goal have names without the prefix of the include.
    let has_goal = second.option("--reach").is_some();
    if has_goal || first.part.is_some() || second.part.is_some() {
        return;
    }
    if first.has_internal_message() || second.has_internal_message() {
        return;
    }
    // Only the second text may have actions, and then it allows no second copy.
    let whole = variants::including(&second.protocol.specification, rng);
    for input in [first, second] {
        input.part = Some(std::mem::replace(&mut input.protocol.specification, whole.clone()));
        let old_whole = whole.replace("part", "old_part");
        input.old_part = input.old.as_mut().map(|old| std::mem::replace(old, old_whole));
    }
}

/// Lets the nodes of each verification turn from its text to the same one.
fn upgraded(Instance { first, second, .. }: &mut Instance, _: &mut Rng) {
    let allows = |input: &Input| {
        let excludes = |option| input.option(option).is_some();
        input.old.is_none()
            && !input.is_timed()
            && !["--byzantine", "--part"].into_iter().any(excludes)
    };
    if allows(first) && allows(second) {
        for input in [first, second] {
            input.old = Some(input.protocol.specification.clone());
        }
    }
}
