//! The product of a state graph and a monitor: each state paired with each mark that some path to
//! the state has set.

use fixedbitset::FixedBitSet;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use crate::liveness::state_graph::Graph;
use crate::observer::Monitor;

/// A node of the product: a state of the graph paired with a monitor state (a mark).
#[derive(Clone, Copy)]
pub(crate) struct Pair {
    pub(crate) state: u32,
    /// The index of the mark plus one, or 0 if the pair requires no mark.
    mark: u32,
    /// The length of the shortest path to this pair.
    pub(crate) depth: u32,
    /// The previous pair on the shortest path, and the edge that leads from there to this pair.
    from: (u32, u32),
}

impl Pair {
    /// Returns the index of the pair's mark, or `None` if the pair requires no mark.
    pub(crate) fn mark(self) -> Option<usize> {
        (self.mark as usize).checked_sub(1)
    }
}

/// The reachable part of the product of a state graph and a monitor.
pub(crate) struct Product {
    /// The pairs of state and mark, in breadth-first order.
    pub(crate) pairs: Vec<Pair>,
    /// The first bad transition in breadth-first order, as the indices of a pair and of an edge of
    /// its state. The construction stops there.
    pub(crate) bad_transition: Option<(u32, u32)>,
    /// Whether pairs are left out because there is no memory for them.
    pub(crate) is_cut: bool,
    /// The maximum memory for the pairs, in bytes.
    bytes_max: u64,
    /// For each mark, the states that have a pair with it.
    reached: Vec<FixedBitSet>,
}

impl Product {
    /// Builds the product of `graph` and the monitor `rules` breadth first, without a memory limit.
    pub(crate) fn new(graph: &Graph, rules: &Monitor) -> Self {
        Self::with_memory_limit(graph, rules, u64::MAX)
    }

    /// Builds the product of `graph` and the monitor `rules` breadth first, and keeps only the
    /// pairs that fit into `bytes_max`.
    pub(crate) fn with_memory_limit(graph: &Graph, rules: &Monitor, bytes_max: u64) -> Self {
        let marks = rules.marks();
        let reached = vec![FixedBitSet::new(); marks.len() + 1];
        let mut product =
            Self { pairs: Vec::new(), bad_transition: None, is_cut: false, bytes_max, reached };
        let mut sources = marks.iter().flat_map(|mark| &mark.from).map(|(from, _)| *from);
        let needs_all = marks.is_empty()
            || sources.any(|from| from.is_none())
            || rules
                .all_bad_transitions()
                .iter()
                .any(|bad_transition| bad_transition.after.is_none());
        let first = marks.iter().zip(1..).filter(|(mark, _)| mark.is_first);
        for mark in needs_all.then_some(0).into_iter().chain(first.map(|(_, number)| number)) {
            product.add_pair(Pair { state: 0, mark, depth: 0, from: (0, 0) });
        }
        // Caches the marks that follow from each mark and labelled event. `None` means that the
        // event is a bad transition.
        let mut effects: HashMap<_, Option<Vec<u32>>, FixedState> = HashMap::default();
        let mut number = 0;
        while let Some(pair) = product.pairs.get(number as usize).copied() {
            for (edge_number, edge) in graph.edges(pair.state) {
                let from = (number, edge_number);
                let next = Pair { state: edge.to, depth: pair.depth + 1, from, ..pair };
                let labels = &graph.events[edge.event].labels;
                if labels.is_empty() {
                    product.add_pair(next);
                    continue;
                }
                let effect = effects.entry((pair.mark, edge.event)).or_insert_with(|| {
                    let after = rules.successor_marks(pair.mark(), labels).into_iter();
                    let after = after.map(|mark| mark.map_or(0, |mark| mark as u32 + 1));
                    (!rules.is_bad_transition(pair.mark(), labels)).then(|| after.collect())
                });
                let Some(marks) = effect else {
                    product.bad_transition = Some(from);
                    return product;
                };
                for mark in marks.iter() {
                    product.add_pair(Pair { mark: *mark, ..next });
                }
            }
            number += 1;
        }
        product
    }

    /// Appends `pair` unless it was already reached. Sets `is_cut` instead if the memory limit does
    /// not allow it.
    fn add_pair(&mut self, pair: Pair) {
        let reached = &mut self.reached[pair.mark as usize];
        if reached.len() <= pair.state as usize {
            reached.grow((pair.state as usize + 1).next_power_of_two());
        }
        if !reached.put(pair.state as usize) {
            // A full vector doubles its capacity on the next push.
            let is_full = self.pairs.len() == self.pairs.capacity();
            self.is_cut |= is_full && 2 * size_of_val(&*self.pairs) as u64 > self.bytes_max;
            if !self.is_cut {
                self.pairs.push(pair);
            }
        }
    }

    /// Returns the edges of the shortest path to the pair with index `number`.
    pub(crate) fn path_to(&self, number: u32) -> Vec<u32> {
        let mut edges = Vec::new();
        let mut pair = self.pairs[number as usize];
        while pair.depth > 0 {
            let (before, edge) = pair.from;
            edges.push(edge);
            pair = self.pairs[before as usize];
        }
        edges.reverse();
        edges
    }
}
