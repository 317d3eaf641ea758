//! The pairs of features that instances of laws combine. A search that is right for each feature
//! alone has often been wrong where two meet, so the slow tests check an instance for every pair.

use std::collections::BTreeSet;

use evc_runtime::rng::Rng;

use super::contexts;
use super::input::Input;
use super::laws::{Instance, Relation};
use super::relations::draw;

/// The number of protocols among whose instances a cover is chosen.
const PROTOCOLS: u64 = 400;

/// A feature on which a verdict can depend.
struct Feature {
    name: &'static str,
    is_in: fn(&Instance) -> bool,
}

const FEATURES: [Feature; 28] = [
    Feature { name: "liars", is_in: |it| has_option(it, "--byzantine") },
    Feature { name: "upgrades", is_in: |it| either(it, |input| input.old.is_some()) },
    Feature { name: "deadlines", is_in: |it| has_text(it, " within ") },
    Feature { name: "random timers", is_in: |it| has_text(it, "..30 from") },
    Feature { name: "crashes", is_in: |it| has_option(it, "--crashes") },
    Feature { name: "faults", is_in: |it| has_text(it, "(0 / n)") || has_text(it, "0 / (l.") },
    Feature { name: "class arguments", is_in: |it| has_text(it, "forall k :") },
    Feature { name: "includes", is_in: |it| either(it, |input| input.part.is_some()) },
    Feature { name: "clients", is_in: has_clients },
    Feature { name: "`Local`", is_in: |it| has_text(it, "Local (") },
    Feature { name: "refinements", is_in: |it| has_text(it, "\nrefines ") },
    Feature { name: "linearizability", is_in: has_calls },
    Feature { name: "global invariants", is_in: |it| has_text(it, "\ninvariant two ") },
    Feature { name: "undelivered messages", is_in: |it| has_text(it, "'undelivered") },
    Feature { name: "a bound", is_in: |it| it.first.protocol.configuration.contains("\nbound = ") },
    Feature { name: "volatile state", is_in: |it| has_text(it, "\nvolatile ") },
    Feature { name: "fairness", is_in: |it| has_text(it, "fair action ") },
    Feature { name: "proof", is_in: |it| compares(it, "proof") },
    Feature { name: "alike", is_in: |it| compares(it, "alike") },
    Feature { name: "order", is_in: |it| compares(it, "order") },
    Feature { name: "symmetry", is_in: |it| compares(it, "symmetry") },
    Feature { name: "saturation", is_in: |it| compares(it, "saturation") },
    Feature { name: "earlier", is_in: |it| compares(it, "earlier") },
    Feature { name: "a limit of states", is_in: |it| has_option(it, "--max-states") },
    Feature { name: "a limit of depth", is_in: |it| has_option(it, "--depth") },
    Feature { name: "a limit of memory", is_in: |it| has_option(it, "--memory") },
    Feature { name: "a limit of copies", is_in: |it| has_option(it, "--copies") },
    Feature { name: "a limit of time", is_in: |it| it.relation == Relation::Interrupted },
];

/// The pairs that `evc verify` refuses.
const REFUSED: [Pair; 1] = [["liars", "upgrades"]];

/// The names of two features, in the order of their list.
type Pair = [&'static str; 2];

fn either(instance: &Instance, test: impl Fn(&Input) -> bool) -> bool {
    test(&instance.first) || test(&instance.second)
}

fn has_option(instance: &Instance, name: &str) -> bool {
    either(instance, |input| input.option(name).is_some())
}

fn has_text(instance: &Instance, words: &str) -> bool {
    either(instance, |input| input.text().contains(words))
}

fn has_clients(instance: &Instance) -> bool {
    either(instance, |input| input.protocol.configuration.contains("[[clients]]"))
}

fn has_calls(instance: &Instance) -> bool {
    has_text(instance, "linearizable Requests") || has_text(instance, "linearizable (")
}

/// Whether only one of the verifications may use a reduction.
fn compares(Instance { first, second, .. }: &Instance, reduction: &str) -> bool {
    let lacks = |input: &Input| {
        input.option("--plain").is_some() || input.option("--without") == Some(reduction)
    };
    lacks(first) != lacks(second)
}

/// The pairs of the features that meet a condition.
fn pairs(is_wanted: impl Fn(&Feature) -> bool) -> BTreeSet<Pair> {
    let names: Vec<_> = FEATURES.iter().filter(|it| is_wanted(it)).map(|it| it.name).collect();
    let with_later = |(at, one): (usize, &&'static str)| {
        names[at + 1..].iter().map(|other| [*one, *other]).collect::<Vec<_>>()
    };
    names.iter().enumerate().flat_map(with_later).collect()
}

/// An instance, as the seed of its protocol and its index among those that are drawn for it.
#[derive(Clone, Copy)]
pub struct Drawn {
    pub seed: u64,
    pub index: usize,
}

/// Few instances that together have every pair, by the greedy algorithm for set cover.
///
/// # Panics
/// If a pair is allowed, but never drawn.
pub fn cover() -> Vec<Drawn> {
    let mut drawn = Vec::new();
    for seed in 0..PROTOCOLS {
        let input = Input::new(contexts::protocol(&mut Rng::new(seed)));
        for (index, (_, instance)) in draw(&input, seed).into_iter().enumerate() {
            drawn.push((Drawn { seed, index }, pairs(|feature| (feature.is_in)(&instance))));
        }
    }
    let mut missing = pairs(|_| true);
    missing.retain(|pair| !REFUSED.contains(pair));
    let mut cover = Vec::new();
    while !missing.is_empty() {
        for (_, own) in drawn.iter_mut() {
            own.retain(|pair| missing.contains(pair));
        }
        let (best, own) = drawn.iter().max_by_key(|(_, own)| own.len()).expect("some are drawn");
        assert!(!own.is_empty(), "no instance of a law has these pairs: {missing:?}");
        missing.retain(|pair| !own.contains(pair));
        cover.push(*best);
    }
    cover
}
