//! Response properties, and the runs that violate them.
//!
//! A response property says that after some labels, another label occurs. In a monitor, it is a
//! [due](crate::Monitor::add_due_mark) mark, and *open* as long as the mark is set. An open
//! property proves nothing while more can happen, so only *complete* runs violate it: those that
//! end with no message in flight, and infinite ones that deliver every message that can be
//! delivered. As there are finitely many states, an infinite run finally stays in a strongly
//! connected component of the state graph, in which each message is delivered or is not always
//! deliverable. A strongly fair action happens there, or is never enabled.

use std::collections::{BTreeMap, BTreeSet};

use crate::ids::{EventId, IdVec, LabelId, MessageId};
use crate::liveness::product::Product;
use crate::liveness::state_graph::{Edge, Graph};
use crate::observer::Monitor;
use fairness::SccMap;

mod cycle;
pub(super) mod fairness;
#[cfg(test)]
pub(crate) mod tests;

/// When a response property counts as fulfilled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keeping {
    /// Every complete run fulfils it.
    Always,
    /// Whenever the property is pending, some continuation of the run fulfils it without Byzantine
    /// messages or crashes.
    Possible,
}

/// A complete run that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ViolatingPath {
    /// The IDs of the run's edges, in order.
    pub(crate) edges: Vec<u32>,
    /// The number of edges at the end that repeat for ever; 0 if the run ends.
    pub(crate) repeated: usize,
    /// Whether another continuation could still have fulfilled the property, or have reached an
    /// unexplored state.
    pub(crate) could_keep: bool,
}

/// The number of edges that the search for shortest cycles examines before it accepts a cycle that
/// may not be the shortest. Finding a shortest cycle takes time proportional to the number of
/// states times the number of sets of delivered messages.
pub(crate) const WORK_MAX: usize = 400_000;

/// A sentinel that is not the ID of any state or edge.
const NONE: u32 = u32::MAX;

/// Returns the shortest complete run that violates a response property, that is, in which a due
/// mark of `rules` stays set. An infinite run is measured up to the end of its first cycle. Once
/// the budget `work` is used up, the result may not be the shortest.
pub(crate) fn violating_path(
    graph: &Graph,
    product: &Product,
    rules: &Monitor,
    keeping: Keeping,
    work: &mut usize,
) -> Option<ViolatingPath> {
    let mut pairs: BTreeMap<usize, Vec<u32>> =
        rules.due_marks().iter().map(|mark| (*mark, Vec::new())).collect();
    for (pair, number) in product.pairs.iter().zip(0..) {
        if let Some(numbers) = pair.mark().and_then(|mark| pairs.get_mut(&mark)) {
            numbers.push(number);
        }
    }
    let mut best: Option<ViolatingPath> = None;
    for (mark, pairs) in pairs.into_iter().filter(|(_, pairs)| !pairs.is_empty()) {
        if best.is_some() && *work == 0 {
            break;
        }
        let fulfils =
            graph.events.iter().map(|event| rules.clears_mark(mark, &event.labels)).collect();
        let open = Unfulfilled { fulfils, ..Unfulfilled::new(graph) };
        let roots = || pairs.iter().map(|pair| product.pairs[*pair as usize].state);
        let components = SccMap::new(&open, roots());
        let has_node_failures = graph.events.iter().any(|event| event.is_node_failure);
        let unaided =
            has_node_failures.then(|| SccMap::new(&open.clone().without_node_failures(), roots()));
        let could_keep = |state| Some(unaided.as_ref().unwrap_or(&components).can_fulfil(state));
        let found = open.violating_path(product, &pairs, &components, keeping, work, could_keep);
        best = best.into_iter().chain(found).min_by_key(|lasso| lasso.edges.len());
    }
    best
}

/// Returns whether some infinite run has one of `labels` infinitely often. Unless `may_stop` lets
/// nodes stop, the run must deliver every message that can be delivered.
pub(crate) fn can_repeat_labels(graph: &Graph, labels: &BTreeSet<LabelId>, may_stop: bool) -> bool {
    let is_seen = |edge: Edge| graph.events[edge.event].labels.iter().any(|at| labels.contains(at));
    let open = Unfulfilled::new(graph);
    // If nodes may stop, every cycle counts, so no component may be divided.
    let open = Unfulfilled { has_strong: open.has_strong && !may_stop, ..open };
    let components = SccMap::new(&open, 0..graph.len() as u32);
    let mut states = (0..graph.len() as u32).filter(|state| may_stop || components.is_fair(*state));
    states.any(|state| open.edges_inside_scc(&components, state).any(|(_, edge)| is_seen(edge)))
}

/// The part of the state graph in which a property is not fulfilled.
#[derive(Clone)]
pub(crate) struct Unfulfilled<'a> {
    graph: &'a Graph,
    /// For each event, whether it fulfils the property.
    fulfils: IdVec<EventId, bool>,
    /// For each state, whether runs must not enter it. Empty if no state is excluded.
    excluded: &'a [bool],
    /// Whether the subgraph includes the edges for Byzantine messages and crashes.
    has_node_failures: bool,
    /// Whether any event of the graph is strongly fair.
    has_strong: bool,
}

impl<'a> Unfulfilled<'a> {
    /// Creates a view of the whole graph, in which no event fulfils the property.
    pub(super) fn new(graph: &'a Graph) -> Self {
        Self::without_states(graph, &[])
    }

    /// Creates a view of `graph` without the states that are flagged in `excluded`.
    pub(super) fn without_states(graph: &'a Graph, excluded: &'a [bool]) -> Self {
        Self {
            graph,
            fulfils: graph.events.iter().map(|_| false).collect(),
            excluded,
            has_node_failures: true,
            has_strong: graph.events.iter().any(|event| event.is_strong),
        }
    }

    /// Removes the edges for Byzantine messages and crashes from this view.
    pub(super) fn without_node_failures(self) -> Self {
        Self { has_node_failures: false, ..self }
    }

    /// Returns whether `edge` belongs to this view. Events at stopped nodes never do, and node
    /// failures only if the view includes them.
    pub(super) fn includes_edge(&self, edge: Edge) -> bool {
        let event = &self.graph.events[edge.event];
        (self.has_node_failures || !event.is_node_failure)
            && !self.graph.stopping.contains(&event.node)
    }

    /// Returns the shortest complete run that violates the property. Such a run ends in a state, or
    /// returns to it for ever. `pairs` lists the pairs of `product` in which the property is
    /// pending, in breadth-first order. `could_keep` reports whether the property could be
    /// fulfilled from a state, or returns `None` if the state violates nothing.
    pub(super) fn violating_path(
        &self,
        product: &Product,
        pairs: &[u32],
        components: &SccMap,
        keeping: Keeping,
        work: &mut usize,
        could_keep: impl Fn(u32) -> Option<bool>,
    ) -> Option<ViolatingPath> {
        let mut best: Option<ViolatingPath> = None;
        for number in pairs {
            let pair = product.pairs[*number as usize];
            let longest = best.as_ref().map_or(usize::MAX, |best| best.edges.len());
            if pair.depth as usize >= longest || best.is_some() && *work == 0 {
                break;
            }
            let Some(could_keep) = could_keep(pair.state) else { continue };
            if keeping == Keeping::Possible && could_keep {
                continue;
            }
            let cycle = if self.is_quiescent(pair.state) {
                Some(Vec::new())
            } else if components.is_fair(pair.state) {
                self.shortest_fair_cycle(
                    components,
                    pair.state,
                    longest - pair.depth as usize,
                    work,
                )
            } else {
                None
            };
            if let Some(cycle) = cycle {
                let repeated = cycle.len();
                let edges = [product.path_to(*number), cycle].concat();
                best = Some(ViolatingPath { edges, repeated, could_keep });
            }
        }
        best
    }

    /// Whether an edge fulfils the property, or leads to an excluded state.
    fn is_fulfilling(&self, edge: Edge) -> bool {
        let is_excluded =
            self.excluded.get(edge.to as usize).is_some_and(|is_excluded| *is_excluded);
        is_excluded || self.fulfils[edge.event]
    }

    /// Returns whether a complete run can end in `state`: the state is explored, and no delivery or
    /// fair action is pending.
    pub(super) fn is_quiescent(&self, state: u32) -> bool {
        self.graph.is_explored(state) && self.graph.enabled_arrivals(state).next().is_none()
    }

    /// Returns the edges of `state` that stay in its strongly connected component and do not fulfil
    /// the property.
    fn edges_inside_scc(
        &self,
        components: &SccMap,
        state: u32,
    ) -> impl Iterator<Item = (u32, Edge)> {
        let component = components.component_of(state);
        let is_inside = move |edge: Edge| {
            components.component_of(edge.to) == component && !self.is_fulfilling(edge)
        };
        self.graph
            .edges(state)
            .filter(move |(_, edge)| self.includes_edge(*edge) && is_inside(*edge))
    }

    /// The strongly fair [arrivals](Graph::arrival) that are possible in a state.
    fn strong_arrivals(&self, state: u32) -> impl Iterator<Item = MessageId> {
        self.has_strong.then(|| self.graph.strong_arrivals(state)).into_iter().flatten()
    }
}
