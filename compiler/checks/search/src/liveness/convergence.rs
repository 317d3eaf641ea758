//! Convergence: whether from some time on, every state of a complete run is *legitimate*, as in
//! self-stabilization (E. Dijkstra, 1974).
//!
//! A run violates that if it ends in an illegitimate state, or visits such states infinitely often.
//! A [`StateJudge`] decides from the observations of the processes whether a state is legitimate.

use std::collections::BTreeMap;

use evc_runtime::Process;

use crate::ids::{MessageId, NodeId, NodeState};
use crate::liveness::product::Product;
use crate::liveness::response::fairness::SccMap;
use crate::liveness::response::{Keeping, Unfulfilled, ViolatingPath};
use crate::liveness::state_graph::Graph;
use crate::observer::{Monitor, Observation, StateJudge};
use crate::space::expand::StateExpander;
use crate::space::state_table::StateTable;
use crate::space::steps::TransitionCache;

#[cfg(test)]
mod tests;

/// What a `StateJudge` observes of one state.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Observed {
    /// The nodes that the judge looks at, each with the ID of its observation.
    nodes: Vec<(NodeId, u32)>,
    undelivered: Vec<MessageId>,
}

/// The observation of every state of the graph, with equal observations stored once.
pub(super) struct StateObservations {
    /// The distinct observations of whole states, with their IDs.
    all: BTreeMap<Observed, u32>,
    /// For each state, the ID of its observation.
    of: Vec<u32>,
}

impl StateObservations {
    /// Collects the observations of all states in `rows`. `judge` observes each distinct process of
    /// a node only once.
    pub(super) fn new<P: Process>(
        rows: &StateTable,
        StateExpander { cache, collapsed, .. }: &StateExpander<'_, P>,
        judge: &mut dyn StateJudge<P>,
    ) -> Self {
        let mut known = BTreeMap::new();
        let mut observed = |(node, component)| {
            let loc = cache.loc(node);
            let process = NodeState::from_component(collapsed.component(node, component)).process();
            let observe = || judge.observe(loc, cache.known_process(process)?);
            known.entry((node, process)).or_insert_with(observe).map(|number| (node, number))
        };
        let mut all = BTreeMap::new();
        let of = (0..rows.len() as u32).map(|state| {
            let row = rows.get(state);
            let nodes = collapsed.node_components(row).filter_map(&mut observed).collect();
            let undelivered = collapsed.undelivered_messages(row).collect();
            let next = all.len() as u32;
            *all.entry(Observed { nodes, undelivered }).or_insert(next)
        });
        Self { of: of.collect(), all }
    }

    /// Returns, for each state, whether `judge` finds it illegitimate when the `stopped` nodes are
    /// ignored.
    pub(super) fn illegitimate_states<P: Process>(
        &self,
        cache: &TransitionCache<'_, P>,
        judge: &mut dyn StateJudge<P>,
        stopped: &[NodeId],
    ) -> Vec<bool> {
        let mut illegitimate = vec![false; self.all.len()];
        for (Observed { nodes, undelivered }, number) in &self.all {
            let running = nodes.iter().filter(|(node, _)| !stopped.contains(node));
            let observation = Observation {
                nodes: running.map(|(node, number)| (cache.loc(*node), *number)).collect(),
                undelivered: undelivered
                    .iter()
                    .map(|message| cache.receiver_and_content(*message))
                    .collect(),
            };
            illegitimate[*number as usize] = !judge.is_legitimate(&observation);
        }
        self.of.iter().map(|number| illegitimate[*number as usize]).collect()
    }
}

/// Returns the shortest complete run that ends in an illegitimate state, or returns to such a state
/// infinitely often.
pub(super) fn violating_path(
    graph: &Graph,
    illegitimate: &[bool],
    keeping: Keeping,
    work: &mut usize,
) -> Option<ViolatingPath> {
    if !illegitimate.contains(&true) {
        return None;
    }
    let can_settle = can_settle(graph, illegitimate);
    let product = Product::new(graph, &Monitor::default());
    let pairs: Vec<u32> = (0..product.pairs.len() as u32).collect();
    let open = Unfulfilled::new(graph);
    let components = SccMap::new(&open, 0..graph.len() as u32);
    let could_keep = |state: u32| illegitimate[state as usize].then(|| can_settle[state as usize]);
    open.violating_path(&product, &pairs, &components, keeping, work, could_keep)
}

/// Returns, for each state, whether some complete run from there eventually stays in legitimate
/// states, without Byzantine messages or crashes. Unexplored states are assumed to have such a run.
fn can_settle(graph: &Graph, illegitimate: &[bool]) -> Vec<bool> {
    let open = Unfulfilled::without_states(graph, illegitimate).without_node_failures();
    let components =
        SccMap::new(&open, (0..graph.len() as u32).filter(|state| !illegitimate[*state as usize]));
    let stays = |state: u32| {
        let is_legitimate = !illegitimate[state as usize];
        !graph.is_explored(state)
            || is_legitimate && (open.is_quiescent(state) || components.is_fair(state))
    };
    let states = 0..graph.len() as u32;
    let mut found: Vec<bool> = states.clone().map(stays).collect();
    let mut before: Vec<Vec<u32>> = vec![Vec::new(); graph.len()];
    for state in states.clone() {
        for (_, edge) in graph.edges(state).filter(|(_, edge)| open.includes_edge(*edge)) {
            before[edge.to as usize].push(state);
        }
    }
    let mut next: Vec<u32> = states.filter(|state| found[*state as usize]).collect();
    while let Some(state) = next.pop() {
        for state in &before[state as usize] {
            if !std::mem::replace(&mut found[*state as usize], true) {
                next.push(*state);
            }
        }
    }
    found
}
