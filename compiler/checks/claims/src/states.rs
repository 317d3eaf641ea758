//! State predicates: the bodies of global invariants and of convergences.
//!
//! The definition of the language evaluates a body once for each distinct value, pair of values, or
//! map. Millions of states have only few of these.

use std::collections::{BTreeMap, BTreeSet};

use evc_reference::judge::{Obstacle, Sample};
use evc_reference::{Addressed, Claim, NodeValues, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Value};
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::decision::Samples;
use crate::refused::Refused;

/// Why the values of the nodes do not decide a claim.
const ABOUT_EVENTS: &str = "its body is about events, but a search knows only states: keep the \
                            values that the body needs in the observed class";

/// The number of results for moments with undelivered messages at which all are forgotten.
const TRUTHS_WITH_MESSAGES_MAX: usize = 1 << 16;

/// The body of a claim about the values that a class has at the nodes at one moment.
#[derive(Clone)]
pub struct StatePredicate {
    reference: Reference,
    claim: Claim,
    /// The messages whose values are tried if the claim is about all values of a type.
    messages: Vec<Msg>,
    /// The distinct values that the classes have at a node.
    values: IndexSet<NodeValues, FixedState>,
    /// The distinct lists of nodes that the body was asked about, if it reads them as a map.
    node_lists: IndexSet<Vec<Loc>, FixedState>,
    /// The truth of the body, by the numbers of the values, and of a map's nodes; `None` if they do
    /// not decide it.
    truths: BTreeMap<Vec<u32>, Option<bool>>,
    /// The same for each bag of undelivered messages, if the claim reads some.
    truths_with_messages: BTreeMap<(Vec<u32>, Vec<Addressed>), Option<bool>>,
    /// The headers of these messages.
    headers: BTreeSet<Header>,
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
            values: IndexSet::default(),
            node_lists: IndexSet::default(),
            truths: BTreeMap::new(),
            truths_with_messages: BTreeMap::new(),
            headers: reference.undelivered_headers(claim),
            applies: false,
            samples: Samples::new(),
            obstacle: None,
        }
    }

    /// The number of the values that the classes have at a node.
    pub fn number(&mut self, values: &[Vec<Value>]) -> u32 {
        let known = self.values.get_index_of(values);
        known.unwrap_or_else(|| self.values.insert_full(values.to_vec()).0) as u32
    }

    /// Returns the headers of the undelivered messages that the claim reads.
    pub fn undelivered_headers(&self) -> &BTreeSet<Header> {
        &self.headers
    }

    /// Whether the claim holds if the nodes have the values with these numbers; `None` if that is
    /// unknown. `undelivered` has at least the messages that the claim reads, sorted. `changed` is
    /// the index of the only node that differs from a state in which the claim holds, if the caller
    /// knows one.
    pub fn holds(
        &mut self,
        state: &[(Loc, u32)],
        undelivered: &[Addressed],
        changed: Option<usize>,
    ) -> Option<bool> {
        let relates_two = self.reference.relates_two(self.claim);
        if self.reference.is_global(self.claim) && !relates_two {
            return self.truth_for_maps(state, undelivered);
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

    /// The truth for one node, or for a pair. It does not depend on which nodes these are.
    fn truth(&mut self, nodes: &[(Loc, u32)]) -> Option<bool> {
        self.cached_truth(nodes.iter().map(|(_, number)| *number).collect(), nodes)
    }

    /// The truth for a head with `all`. Its maps depend on the nodes, which differ if some stop.
    fn truth_for_maps(&mut self, nodes: &[(Loc, u32)], undelivered: &[Addressed]) -> Option<bool> {
        let (list, _) = self.node_lists.insert_full(nodes.iter().map(|(node, _)| *node).collect());
        let numbers = nodes.iter().map(|(_, number)| *number).chain([list as u32]).collect();
        if self.headers.is_empty() {
            return self.cached_truth(numbers, nodes);
        }
        let read = undelivered.iter().filter(|message| self.headers.contains(&message.header));
        let key = (numbers, read.cloned().collect());
        if let Some(known) = self.truths_with_messages.get(&key) {
            return *known;
        }
        let truth = self.evaluate(nodes, &key.1);
        // Few moments share their messages, and the search keeps the results for its states.
        if self.truths_with_messages.len() >= TRUTHS_WITH_MESSAGES_MAX {
            self.truths_with_messages.clear();
        }
        self.truths_with_messages.insert(key, truth);
        truth
    }

    fn cached_truth(&mut self, key: Vec<u32>, nodes: &[(Loc, u32)]) -> Option<bool> {
        if let Some(known) = self.truths.get(&key) {
            return *known;
        }
        let truth = self.evaluate(nodes, &[]);
        self.truths.insert(key, truth);
        truth
    }

    /// Lets the definition of the language judge a moment.
    fn evaluate(&mut self, nodes: &[(Loc, u32)], undelivered: &[Addressed]) -> Option<bool> {
        let values = |(loc, number): &(Loc, u32)| (*loc, self.values[*number as usize].clone());
        let values: Vec<_> = nodes.iter().map(values).collect();
        let verdict = self.reference.judge_moment(self.claim, &values, undelivered, &self.messages);
        self.applies |= matches!(verdict, Verdict::Held(_) | Verdict::Violated(_));
        match verdict {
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
        }
    }
}
