//! State predicates: the bodies of global invariants and of convergences.
//!
//! The definition of the language evaluates a body once for each distinct value, pair of values, or
//! map. Millions of states have only few of these.

use std::collections::BTreeMap;

use evc_reference::judge::{Obstacle, Sample};
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use crate::decision::Samples;
use crate::refused::Refused;

/// Why the values of the nodes do not decide a claim.
const ABOUT_EVENTS: &str = "its body is about events, but a search knows only states: keep the \
                            values that the body needs in the observed class";

/// The body of a claim about the values that a class has at the nodes at one moment.
#[derive(Clone)]
pub struct StatePredicate {
    reference: Reference,
    claim: Claim,
    /// The messages whose values are tried if the claim is about all values of a type.
    messages: Vec<Msg>,
    /// The distinct bags that the class has at a node, by number, and the number of each.
    bags: Vec<Vec<Value>>,
    numbers: BTreeMap<Vec<Value>, u32>,
    /// The truth of the body for the bags with some numbers; `None` if they do not decide it.
    truths: BTreeMap<Vec<u32>, Option<bool>>,
    /// Whether the claim applies to some state so far.
    pub applies: bool,
    /// The types of which only the occurring values were tried, with their maximum number.
    pub samples: Samples,
    /// The reason, if some state has not decided the body.
    pub obstacle: Option<Refused>,
}

impl StatePredicate {
    /// The body of a global invariant or of a convergence.
    pub fn new(reference: &Reference, claim: Claim, messages: Vec<Msg>) -> Self {
        Self {
            reference: reference.clone(),
            claim,
            messages,
            bags: Vec::new(),
            numbers: BTreeMap::new(),
            truths: BTreeMap::new(),
            applies: false,
            samples: Samples::new(),
            obstacle: None,
        }
    }

    /// The number of the values that the class has at a node.
    pub fn number(&mut self, values: &[Value]) -> u32 {
        if let Some(known) = self.numbers.get(values) {
            return *known;
        }
        let number = self.bags.len() as u32;
        self.bags.push(values.to_vec());
        self.numbers.insert(values.to_vec(), number);
        number
    }

    /// Whether the body is true if the nodes have the values with these numbers; `None` if that is
    /// unknown. `changed` is the index of the only node that differs from a state in which the body
    /// is true, if the caller knows one.
    pub fn holds(&mut self, state: &[(Loc, u32)], changed: Option<usize>) -> Option<bool> {
        let relates_two = self.reference.relates_two(self.claim);
        if self.reference.is_global_invariant(self.claim) && !relates_two {
            return self.truth(state);
        }
        let mut truths = Vec::new();
        for node in changed.map_or(0..state.len(), |node| node..node + 1) {
            if !relates_two {
                truths.push(self.truth(&[state[node]]));
                continue;
            }
            let end = if changed.is_some() { state.len() } else { node };
            for other in (0..end).filter(|other| *other != node) {
                // The definition tries a pair in both orders.
                let mut pair = [state[other], state[node]];
                pair.sort_by_key(|(_, number)| *number);
                truths.push(self.truth(&pair));
            }
        }
        if truths.contains(&Some(false)) {
            return Some(false);
        }
        (!truths.contains(&None)).then_some(true)
    }

    fn truth(&mut self, nodes: &[(Loc, u32)]) -> Option<bool> {
        let numbers: Vec<u32> = nodes.iter().map(|(_, number)| *number).collect();
        if let Some(known) = self.truths.get(&numbers) {
            return *known;
        }
        let bag = |(loc, number): &(Loc, u32)| (*loc, self.bags[*number as usize].clone());
        let values: Vec<_> = nodes.iter().map(bag).collect();
        let verdict = self.reference.judge_states(self.claim, &values, &self.messages);
        self.applies |= matches!(verdict, Verdict::Held(_) | Verdict::Violated(_));
        let truth = match verdict {
            Verdict::Held(samples) => {
                for Sample { ty, values } in samples {
                    let known = self.samples.entry(ty).or_default();
                    *known = values.max(*known);
                }
                Some(true)
            }
            Verdict::Vacuous(_) => Some(true),
            Verdict::Violated(_) => Some(false),
            Verdict::NotEvaluated(obstacle) => {
                self.obstacle = Some(match obstacle {
                    Obstacle::Unknown => Refused::new(ABOUT_EVENTS),
                    obstacle => Refused::new(obstacle),
                });
                None
            }
        };
        self.truths.insert(numbers, truth);
        truth
    }
}
