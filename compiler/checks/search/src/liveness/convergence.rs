//! Convergence: whether from some time on, every state of a complete run is right.
//!
//! A run violates that if it ends in a wrong state, or returns to wrong states for ever. A state is
//! right or wrong by what is observed of its processes while nothing happens.

use std::collections::BTreeMap;

use evc_runtime::{Loc, Process};

use crate::ids::{Id as _, NodeId, ProcessId};
use crate::liveness::product::Product;
use crate::liveness::response::fairness::SccMap;
use crate::liveness::response::{Broken, Keeping, Open};
use crate::liveness::state_graph::Graph;
use crate::observer::Monitor;

#[cfg(test)]
mod tests;

/// Says which states of a system are right.
pub trait StateJudge<P: Process> {
    /// A number that identifies what is observed of a process at a node: equal observations have
    /// the same number; `None` if the node does not matter.
    fn observe(&mut self, loc: Loc, process: &P) -> Option<u32>;

    /// Whether a state with these observations is right.
    fn is_right(&mut self, observed: &[(Loc, u32)]) -> bool;
}

/// The observations in each state.
pub(super) struct Standings {
    nodes: Vec<Loc>,
    /// The observations of the processes of each node.
    cache: BTreeMap<(NodeId, ProcessId), Option<u32>>,
    /// The distinct observations of whole states, one for each node, with their numbers.
    all: BTreeMap<Vec<Option<u32>>, u32>,
    /// For each state, the number that its observations have in `all`.
    of: Vec<u32>,
}

impl Standings {
    pub(super) fn new(nodes: &[Loc]) -> Self {
        let known = BTreeMap::new();
        let all = BTreeMap::new();
        let of = Vec::new();
        Self { nodes: nodes.to_vec(), cache: known, all, of }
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

    /// For each state, whether it is wrong if the `stopped` nodes are ignored.
    pub(super) fn wrong<P: Process>(
        &self,
        judge: &mut dyn StateJudge<P>,
        stopped: &[NodeId],
    ) -> Vec<bool> {
        let mut wrong = vec![false; self.all.len()];
        for (observed, number) in &self.all {
            let nodes = self.nodes.iter().zip(observed).enumerate();
            let nodes = nodes.filter(|(at, _)| !stopped.contains(&NodeId::new(*at as u32)));
            let observed: Vec<_> =
                nodes.filter_map(|(_, (loc, observed))| Some((*loc, (*observed)?))).collect();
            wrong[*number as usize] = !judge.is_right(&observed);
        }
        self.of.iter().map(|number| wrong[*number as usize]).collect()
    }
}

/// The shortest complete run that ends in a wrong state, or returns to one for ever.
pub(super) fn broken(
    graph: &Graph,
    wrong: &[bool],
    keeping: Keeping,
    work: &mut usize,
) -> Option<Broken> {
    if !wrong.contains(&true) {
        return None;
    }
    let can_settle = can_settle(graph, wrong);
    let product = Product::new(graph, &Monitor::default());
    let pairs: Vec<u32> = (0..product.pairs.len() as u32).collect();
    let open = Open::new(graph);
    let groups = SccMap::new(&open, 0..graph.len() as u32);
    let could_keep = |state: u32| wrong[state as usize].then(|| can_settle[state as usize]);
    open.broken(&product, &pairs, &groups, keeping, work, could_keep)
}

/// For each state, whether some complete run from there without lies has only right states from
/// some time on, as far as the graph was explored.
fn can_settle(graph: &Graph, wrong: &[bool]) -> Vec<bool> {
    let open = Open::without(graph, wrong).honest();
    let groups =
        SccMap::new(&open, (0..graph.len() as u32).filter(|state| !wrong[*state as usize]));
    let stays = |state: u32| {
        let is_right = !wrong[state as usize];
        !graph.is_explored(state) || is_right && (open.is_over(state) || groups.is_fair(state))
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
