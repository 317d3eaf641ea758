//! Convergence: whether from some time on, every state of a complete run is *legitimate*, as in
//! self-stabilization (E. Dijkstra, 1974).
//!
//! A run violates that if it ends in an illegitimate state, or visits such states infinitely often.
//! A [`StateJudge`] decides from the observations of the processes whether a state is legitimate.

use std::collections::BTreeMap;

use evc_runtime::{Loc, Process};

use crate::ids::{Id as _, NodeId, ProcessId};
use crate::liveness::product::Product;
use crate::liveness::response::fairness::SccMap;
use crate::liveness::response::{Keeping, Unfulfilled, ViolatingPath};
use crate::liveness::state_graph::Graph;
use crate::observer::{Monitor, StateJudge};

#[cfg(test)]
mod tests;

/// The observations in each state.
#[derive(Default)]
pub(super) struct StateObservations {
    nodes: Vec<Loc>,
    /// The observations of the processes of each node.
    cache: BTreeMap<(NodeId, ProcessId), Option<u32>>,
    /// The distinct observations of whole states, one for each node, with their numbers.
    all: BTreeMap<Vec<Option<u32>>, u32>,
    /// For each state, the number that its observations have in `all`.
    of: Vec<u32>,
}

impl StateObservations {
    pub(super) fn new(nodes: &[Loc]) -> Self {
        Self { nodes: nodes.to_vec(), ..Self::default() }
    }

    /// Adds the next state, whose processes are given by node.
    pub(super) fn enter(
        &mut self,
        process: impl Fn(NodeId) -> ProcessId,
        mut observe: impl FnMut(Loc, ProcessId) -> Option<u32>,
    ) {
        let Self { nodes, cache, all, of } = self;
        let observed = nodes.iter().enumerate().map(|(at, loc)| {
            let node = NodeId::new(at as u32);
            let process = process(node);
            *cache.entry((node, process)).or_insert_with(|| observe(*loc, process))
        });
        let next = all.len() as u32;
        of.push(*all.entry(observed.collect()).or_insert(next));
    }

    /// For each state, whether it is illegitimate if the `stopped` nodes are ignored.
    pub(super) fn illegitimate<P: Process>(
        &self,
        judge: &mut dyn StateJudge<P>,
        stopped: &[NodeId],
    ) -> Vec<bool> {
        let mut illegitimate = vec![false; self.all.len()];
        for (observed, number) in &self.all {
            let nodes = self.nodes.iter().zip(observed).enumerate();
            let nodes = nodes.filter(|(at, _)| !stopped.contains(&NodeId::new(*at as u32)));
            let observed: Vec<_> =
                nodes.filter_map(|(_, (loc, observed))| Some((*loc, (*observed)?))).collect();
            illegitimate[*number as usize] = !judge.is_legitimate(&observed);
        }
        self.of.iter().map(|number| illegitimate[*number as usize]).collect()
    }
}

/// The shortest complete run that ends in an illegitimate state, or returns to one for ever.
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

/// For each state, whether some complete run from there without lies and crashes has only
/// legitimate states from some time on, as far as the graph was explored.
fn can_settle(graph: &Graph, illegitimate: &[bool]) -> Vec<bool> {
    let open = Unfulfilled::without(graph, illegitimate).without_node_failures();
    let components =
        SccMap::new(&open, (0..graph.len() as u32).filter(|state| !illegitimate[*state as usize]));
    let stays = |state: u32| {
        let is_legitimate = !illegitimate[state as usize];
        !graph.is_explored(state)
            || is_legitimate && (open.is_over(state) || components.is_fair(state))
    };
    let states = 0..graph.len() as u32;
    let mut found: Vec<bool> = states.clone().map(stays).collect();
    let mut before: Vec<Vec<u32>> = vec![Vec::new(); graph.len()];
    for state in states.clone() {
        for (_, edge) in graph.edges(state).filter(|(_, edge)| open.has(*edge)) {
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
