//! State predicates: the bodies of global invariants and of convergences.
//!
//! The reference interpreter evaluates a body once for each distinct value, pair of values, or map.
//! Millions of states have only a few of these.

use std::collections::{BTreeMap, BTreeSet};

use evc_reference::judge::{Obstacle, Sample};
use evc_reference::{Addressed, Claim, NodeValues, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Value};
use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::decision::Samples;
use crate::refused::Refused;

/// The error message for a body that the states of the nodes do not decide.
const ABOUT_EVENTS: &str = "it refers to events, but the search checks this kind of claim on \
                            states only: keep the values that it needs in the class after `in`";

/// The cache of results for states with undelivered messages is cleared when it reaches this size.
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
    /// The distinct lists of nodes that the body has been evaluated for, if it reads the nodes as a
    /// map.
    node_lists: IndexSet<Vec<Loc>, FixedState>,
    /// A cache of the truth value of the body, keyed by the IDs of the values and, for a map, the
    /// ID of its node list. `None` means that these do not decide the body.
    truths: BTreeMap<Vec<u32>, Option<bool>>,
    /// Like `truths`, but also keyed by the bag of undelivered messages, for a claim that reads
    /// some.
    truths_with_messages: BTreeMap<(Vec<u32>, Vec<Addressed>), Option<bool>>,
    /// The headers of the undelivered messages that the claim reads.
    headers: BTreeSet<Header>,
    /// Whether the claim applies to some state so far.
    pub applies: bool,
    /// The types for which only the occurring values were tried, each with the maximum number of
    /// values tried.
    pub samples: Samples,
    /// The reason why the body could not be evaluated in some state, if that has happened.
    pub obstacle: Option<Refused>,
}

impl StatePredicate {
    /// Creates the predicate for the body of `claim`, a global invariant or a convergence.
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

    /// Interns `values`, the values that the classes have at a node, and returns their ID.
    pub fn intern_node_values(&mut self, values: &[Vec<Value>]) -> u32 {
        let known = self.values.get_index_of(values);
        known.unwrap_or_else(|| self.values.insert_full(values.to_vec()).0) as u32
    }

    /// Returns the headers of the undelivered messages that the claim reads.
    pub fn undelivered_headers(&self) -> &BTreeSet<Header> {
        &self.headers
    }

    /// Returns whether the claim holds in `state`, which gives the ID of each node's values, or
    /// `None` if that is unknown. `undelivered` is sorted, and contains at least the messages that
    /// the claim reads. If the caller knows that the claim holds in a state that differs in only
    /// one node, `changed` is the index of that node.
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
                truths.push(self.truth_for_nodes(&[state[node]]));
                continue;
            }
            let end = if changed.is_some() { state.len() } else { node };
            for other in (0..end).filter(|other| *other != node) {
                // The reference interpreter tries a pair in both orders.
                let mut pair = [state[other], state[node]];
                pair.sort_by_key(|(_, number)| *number);
                truths.push(self.truth_for_nodes(&pair));
            }
        }
        if truths.contains(&Some(false)) {
            return Some(false);
        }
        (!truths.contains(&None)).then_some(true)
    }

    /// Returns the truth value of the body for one node or a pair of nodes. It depends only on
    /// their values, not on their locations.
    fn truth_for_nodes(&mut self, nodes: &[(Loc, u32)]) -> Option<bool> {
        self.cached_truth(nodes.iter().map(|(_, number)| *number).collect(), nodes)
    }

    /// Returns the truth value of the body of a claim with `all`, which reads the nodes as maps.
    /// The cache key includes the list of nodes, because it changes if some nodes stop.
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
        let truth = self.evaluate_body(nodes, &key.1);
        // Few states have the same messages, and the search keeps the results for its own states.
        if self.truths_with_messages.len() >= TRUTHS_WITH_MESSAGES_MAX {
            self.truths_with_messages.clear();
        }
        self.truths_with_messages.insert(key, truth);
        truth
    }

    /// Returns the truth value of the body for `nodes`, evaluating it only if the cache has no
    /// entry for `key`.
    fn cached_truth(&mut self, key: Vec<u32>, nodes: &[(Loc, u32)]) -> Option<bool> {
        if let Some(known) = self.truths.get(&key) {
            return *known;
        }
        let truth = self.evaluate_body(nodes, &[]);
        self.truths.insert(key, truth);
        truth
    }

    /// Evaluates the body with the reference interpreter, for the values of `nodes` and the
    /// `undelivered` messages. Also updates `applies`, `samples` and `obstacle`.
    fn evaluate_body(&mut self, nodes: &[(Loc, u32)], undelivered: &[Addressed]) -> Option<bool> {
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
