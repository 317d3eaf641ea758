//! The complete runs of a system, and the search for the shortest run that violates a property.

use std::collections::BTreeSet;

use evc_runtime::Loc;

use crate::ids::{EventId, Id as _, IdVec, LabelId, MessageId, NodeId};
use crate::liveness::convergence;
use crate::liveness::product::Product;
use crate::liveness::response::{self, Keeping, ViolatingPath};
use crate::liveness::state_graph::{Edge, Event, Graph};
use crate::model::Stops;
use crate::observer::Monitor;
use crate::system::Choice;

/// A run that violates a property although no message is delayed for ever.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolatingRun<M> {
    /// The choices of the environment, in order.
    pub choices: Vec<Choice<M>>,
    /// Whether the run is complete. If not, its last step is a bad transition, which violates the
    /// property whatever follows.
    pub is_complete: bool,
    /// The number of choices at the end that repeat for ever; 0 if the run ends.
    pub repeated: usize,
    /// Whether other choices could have fulfilled the property at any time, if that is known.
    pub could_keep: Option<bool>,
    /// The nodes that stop, so that messages to them need not arrive.
    pub stopped: Vec<Loc>,
}

impl<M> ViolatingRun<M> {
    /// Returns the empty run, for a property that is violated whatever happens.
    pub fn before_any_step() -> Self {
        Self {
            choices: Vec::new(),
            is_complete: false,
            repeated: 0,
            could_keep: Some(false),
            stopped: Vec::new(),
        }
    }
}

/// States and transitions, whose paths from the first state are the runs of a system.
pub struct StateGraph<M> {
    pub(super) graph: Graph,
    /// The choice of each event.
    choices: IdVec<EventId, Choice<M>>,
    pub(super) nodes: Vec<Loc>,
    /// The remaining budget for finding shortest cycles.
    work: usize,
    /// The maximum memory for the product with a monitor, in bytes.
    pub(super) product_bytes_max: u64,
    /// Whether a product exceeded its memory limit, so that a violating run may have been missed.
    pub(super) is_cut: bool,
}

impl<M: Clone> StateGraph<M> {
    /// Creates a graph that has only the initial state, for a system with the given `nodes`.
    pub fn new(nodes: Vec<Loc>) -> Self {
        let mut graph = Graph::default();
        // A search may end before it has explored the initial state.
        graph.set_state_count(1);
        Self {
            graph,
            choices: IdVec::default(),
            nodes,
            work: response::WORK_MAX,
            product_bytes_max: u64::MAX,
            is_cut: false,
        }
    }

    /// Adds an event, which many transitions can share, and returns its ID. `due` identifies the
    /// message or action if fairness requires it to happen eventually.
    pub fn add_event(&mut self, choice: Choice<M>, due: Option<u32>, labels: Vec<LabelId>) -> u32 {
        let node = self.nodes.iter().position(|loc| *loc == choice.loc());
        let node = NodeId::new(node.expect("choices happen at nodes") as u32);
        let is_node_failure = matches!(choice, Choice::Lie(_) | Choice::Crash(_));
        let arrival = due.map(MessageId::new);
        self.graph.events.push(Event { arrival, is_strong: false, node, labels, is_node_failure });
        self.choices.push(choice).number()
    }

    /// Makes the events whose choices satisfy `is_strong` strongly fair: a complete run must
    /// contain such an event if it is due in infinitely many states of the run. Call this after the
    /// last event is added.
    pub fn set_strong_fairness(&mut self, is_strong: impl Fn(&Choice<M>) -> bool) {
        for (event, choice) in self.choices.entries() {
            self.graph.events[event].is_strong = is_strong(choice);
        }
    }

    /// Adds the events that a deadline [holds back](crate::System::held_back_choices) in the next
    /// state.
    pub fn hold_back(&mut self, events: impl IntoIterator<Item = u32>) {
        self.graph.hold_back(events.into_iter().map(EventId::new));
    }

    /// Adds the transitions of the next state as `(event, target state)` pairs. `states` is the
    /// number of states discovered so far, including the targets.
    pub fn add_state(&mut self, transitions: impl IntoIterator<Item = (u32, u32)>, states: usize) {
        let edge = |(event, to)| Edge { to, event: EventId::new(event) };
        self.graph.add_explored_state(transitions.into_iter().map(edge));
        self.graph.set_state_count(states);
    }

    /// Adds the next state as a cut state, which lies outside the [bound](crate::Bound) of the
    /// system and has no edges.
    pub fn add_cut_state(&mut self) {
        self.graph.add_cut_state();
    }

    /// Returns whether every complete run leaves the bound of the system, even if nodes stop as
    /// `stops` allows.
    pub fn has_only_cut_runs(&mut self, stops: &Stops) -> bool {
        if !self.graph.has_cut_states() {
            return false;
        }
        // If no state is legitimate, then each complete run violates convergence.
        let all = vec![true; self.graph.len()];
        let complete = |graph: &Graph, _: &mut usize| {
            convergence::violating_path(graph, &all, Keeping::Always, &mut 0)
        };
        self.shortest_run_with_stops(stops, complete).is_none()
    }

    /// Returns whether the work budget or the memory for finding shortest runs is used up. If so,
    /// violating runs found from now on may not be the shortest.
    pub fn is_budget_spent(&self) -> bool {
        self.work == 0 || self.is_cut
    }

    /// Whether an infinite run can have one of `labels` infinitely often. `may_stop` says whether
    /// nodes may stop.
    pub fn can_repeat_labels(&mut self, labels: &BTreeSet<LabelId>, may_stop: bool) -> bool {
        self.graph.stopping.clear();
        !labels.is_empty() && response::can_repeat_labels(&self.graph, labels, may_stop)
    }

    /// Returns the shortest run that violates the monitor `rules`: it takes a bad transition, or it
    /// is complete while a due mark stays set. Nodes may stop permanently as the monitor
    /// [allows](Monitor::allow_stops).
    pub fn violating_run(&mut self, rules: &Monitor, keeping: Keeping) -> Option<ViolatingRun<M>> {
        let product = Product::with_memory_limit(&self.graph, rules, self.product_bytes_max);
        self.is_cut |= product.is_cut;
        let bad_transition = product.bad_transition.map(|(pair, edge)| {
            let edges = [product.path_to(pair), vec![edge]].concat();
            let violating_path = ViolatingPath { edges, repeated: 0, could_keep: false };
            ViolatingRun { is_complete: false, ..self.path_to_run(&violating_path, &[]) }
        });
        let complete = self.shortest_run_with_stops(rules.stops(), |graph, work| {
            response::violating_path(graph, &product, rules, keeping, work)
        });
        bad_transition.into_iter().chain(complete).min_by_key(|run| run.choices.len())
    }

    /// Calls `violating_path` for each set of stopped nodes that `stops` allows, and returns the
    /// shortest run found. Among equally short runs, it prefers the run with the fewest stopped
    /// nodes.
    pub(super) fn shortest_run_with_stops(
        &mut self,
        stops: &Stops,
        mut violating_path: impl FnMut(&Graph, &mut usize) -> Option<ViolatingPath>,
    ) -> Option<ViolatingRun<M>> {
        let mut all = Vec::new();
        let nodes = self.nodes.iter().zip(0..).filter(|(loc, _)| stops.includes(**loc));
        let nodes: Vec<NodeId> = nodes.map(|(_, number)| NodeId::new(number)).collect();
        for count in 0..=nodes.len().min(stops.count as usize) {
            push_combinations(&nodes, count, &mut Vec::new(), &mut all);
        }
        let mut best: Option<ViolatingRun<M>> = None;
        for mut stopping in all {
            stopping.sort_unstable();
            self.graph.stopping = stopping;
            let found = violating_path(&self.graph, &mut self.work);
            let found = found.map(|found| self.path_to_run(&found, &self.graph.stopping));
            best = best.into_iter().chain(found).min_by_key(|run| run.choices.len());
            if best.is_some() && self.work == 0 {
                break;
            }
        }
        best
    }

    /// Converts the edges of `violating_path` into a complete run of choices, in which the nodes in
    /// `stopping` stop.
    fn path_to_run(&self, violating_path: &ViolatingPath, stopping: &[NodeId]) -> ViolatingRun<M> {
        let choice = |edge: &u32| self.choices[self.graph.edge(*edge).event].clone();
        // The search assumes that the property can be fulfilled from each unexplored state. So
        // "cannot" is always right, but "can" may rest on that assumption alone.
        let is_known = !violating_path.could_keep || self.graph.is_fully_explored();
        ViolatingRun {
            choices: violating_path.edges.iter().map(choice).collect(),
            is_complete: true,
            repeated: violating_path.repeated,
            could_keep: is_known.then_some(violating_path.could_keep),
            stopped: stopping.iter().map(|node| self.nodes[node.index()]).collect(),
        }
    }
}

/// Appends to `all` every combination of `count` of the `nodes`, each prefixed with the nodes in
/// `chosen`.
fn push_combinations(
    nodes: &[NodeId],
    count: usize,
    chosen: &mut Vec<NodeId>,
    all: &mut Vec<Vec<NodeId>>,
) {
    let Some(others) = count.checked_sub(1) else { return all.push(chosen.clone()) };
    for next in others..nodes.len() {
        chosen.push(nodes[next]);
        push_combinations(&nodes[..next], others, chosen, all);
        chosen.pop();
    }
}
