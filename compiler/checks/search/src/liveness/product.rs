//! The product of a state graph and a monitor: each state paired with each mark that some path to
//! the state has set.

use fixedbitset::FixedBitSet;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use crate::liveness::state_graph::Graph;
use crate::observer::Monitor;

/// A state with a mark.
#[derive(Clone, Copy)]
pub(crate) struct Pair {
    pub(crate) state: u32,
    /// The number of the mark plus one; 0 stands for the condition that always holds.
    mark: u32,
    /// The length of the shortest path to it.
    pub(crate) depth: u32,
    /// The pair before it on that path, and the edge from there.
    from: (u32, u32),
}

impl Pair {
    pub(crate) fn mark(self) -> Option<usize> {
        (self.mark as usize).checked_sub(1)
    }
}

/// The reachable pairs.
pub(crate) struct Product {
    /// The pairs, nearest first.
    pub(crate) pairs: Vec<Pair>,
    /// The nearest bad transition: a pair, and an edge of its state. Pairs beyond it are left out.
    pub(crate) bad_transition: Option<(u32, u32)>,
    /// Whether pairs are left out because there is no memory for them.
    pub(crate) is_cut: bool,
    /// The maximum memory for the pairs, in bytes.
    bytes_max: u64,
    /// For each mark, the states that have a pair with it.
    reached: Vec<FixedBitSet>,
}

impl Product {
    /// Visits the pairs breadth first.
    pub(crate) fn new(graph: &Graph, rules: &Monitor) -> Self {
        Self::within(graph, rules, u64::MAX)
    }

    /// The same for the nearest pairs that fit into some bytes.
    pub(crate) fn within(graph: &Graph, rules: &Monitor, bytes_max: u64) -> Self {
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
            product.add(Pair { state: 0, mark, depth: 0, from: (0, 0) });
        }
        // For each mark and event with labels, the marks after it; `None` if it is a bad
        // transition.
        let mut effects: HashMap<_, Option<Vec<u32>>, FixedState> = HashMap::default();
        let mut number = 0;
        while let Some(pair) = product.pairs.get(number as usize).copied() {
            for (edge_number, edge) in graph.edges(pair.state) {
                let from = (number, edge_number);
                let next = Pair { state: edge.to, depth: pair.depth + 1, from, ..pair };
                let labels = &graph.events[edge.event].labels;
                if labels.is_empty() {
                    product.add(next);
                    continue;
                }
                let effect = effects.entry((pair.mark, edge.event)).or_insert_with(|| {
                    let after = rules.after(pair.mark(), labels).into_iter();
                    let after = after.map(|mark| mark.map_or(0, |mark| mark as u32 + 1));
                    (!rules.is_bad_transition(pair.mark(), labels)).then(|| after.collect())
                });
                let Some(marks) = effect else {
                    product.bad_transition = Some(from);
                    return product;
                };
                marks.iter().for_each(|mark| product.add(Pair { mark: *mark, ..next }));
            }
            number += 1;
        }
        product
    }

    fn add(&mut self, pair: Pair) {
        let reached = &mut self.reached[pair.mark as usize];
        if reached.len() <= pair.state as usize {
            reached.grow((pair.state as usize + 1).next_power_of_two());
        }
        if !reached.put(pair.state as usize) {
            // A full list doubles.
            let is_full = self.pairs.len() == self.pairs.capacity();
            self.is_cut |= is_full && 2 * size_of_val(&*self.pairs) as u64 > self.bytes_max;
            if !self.is_cut {
                self.pairs.push(pair);
            }
        }
    }

    /// The edges of the shortest path to a pair.
    pub(crate) fn path(&self, number: u32) -> Vec<u32> {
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
