//! Fair cycles through a state of a fair component.
//!
//! On a fair cycle, every message is delivered or is not always deliverable, and every strongly
//! fair action happens or is never enabled.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Unfulfilled;
use super::fairness::SccMap;
use crate::ids::MessageId;
use crate::liveness::state_graph::Edge;

/// The obligations of a path: the arrivals that have to happen before it closes a fair cycle.
struct Obligations {
    /// The weakly fair arrivals that were possible in all its states, and did not happen.
    weak: BTreeSet<MessageId>,
    /// The strongly fair arrivals that were possible in one of its states, each with whether it
    /// has happened.
    strong: BTreeMap<MessageId, bool>,
}

impl Obligations {
    fn are_met(&self) -> bool {
        self.weak.is_empty() && self.strong.values().all(|has_happened| *has_happened)
    }
}

/// [`Obligations`] as sets of bits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Packed {
    weak: u64,
    /// The strongly fair arrivals that have not happened, although they were possible.
    strong: u64,
    /// Those that have happened.
    happened: u64,
}

/// A bit for each of up to 64 arrivals.
#[derive(Default)]
struct Bits(BTreeMap<MessageId, u64>);

impl Bits {
    /// The set of some arrivals, which get bits if they have none; `None` if there are too many.
    fn add(&mut self, mut arrivals: impl Iterator<Item = MessageId>) -> Option<u64> {
        arrivals.try_fold(0, |set, arrival| {
            if !self.0.contains_key(&arrival) {
                self.0.insert(arrival, 1_u64.checked_shl(self.0.len() as u32)?);
            }
            Some(set | self.0[&arrival])
        })
    }

    /// The set of those arrivals that have bits.
    fn of(&self, arrivals: impl IntoIterator<Item = MessageId>) -> u64 {
        arrivals.into_iter().filter_map(|arrival| self.0.get(&arrival)).fold(0, |set, it| set | it)
    }
}

impl Unfulfilled<'_> {
    /// The shortest fair cycle through a state of a fair component, if it has fewer than `room`
    /// edges. Once no `work` is left, the cycle is short, but perhaps not shortest.
    pub(super) fn cycle(
        &self,
        components: &SccMap,
        start: u32,
        room: usize,
        work: &mut usize,
    ) -> Option<Vec<u32>> {
        let greedy = || self.greedy_cycle(components, start).filter(|cycle| cycle.len() < room);
        let mut bits = Bits::default();
        let Some(due) = bits.add(self.graph.arrivals(start)) else { return greedy() };
        let strong = bits.of(self.strong_arrivals(start));
        let first = Packed { weak: due & !strong, strong, happened: 0 };
        // For each state, the possible arrivals that have bits, and the strongly fair ones.
        let mut possible: BTreeMap<u32, (u64, u64)> = BTreeMap::new();
        let mut reached = BTreeMap::from([((start, first), None)]);
        let mut next = VecDeque::from([((start, first), 0)]);
        while let Some((at @ (state, open), length)) = next.pop_front() {
            if length + 1 >= room {
                return None;
            }
            for (number, edge) in self.inside(components, state) {
                if *work == 0 {
                    return greedy();
                }
                *work -= 1;
                let (all, strong) = match possible.get(&edge.to) {
                    Some(known) => *known,
                    None => {
                        let strong = bits.add(self.strong_arrivals(edge.to));
                        let Some(strong) = strong else { return greedy() };
                        let all = bits.of(self.graph.arrivals(edge.to));
                        *possible.entry(edge.to).or_insert((all, strong))
                    }
                };
                let arrived = bits.of(self.graph.arrival(edge));
                let happened = open.happened | open.strong & arrived;
                let weak = open.weak & all & !arrived;
                let strong = (open.strong | strong) & !happened;
                if edge.to == start && weak | strong == 0 {
                    return Some(back(&reached, at, number));
                }
                let after = (edge.to, Packed { weak, strong, happened });
                reached.entry(after).or_insert_with(|| {
                    next.push_back((after, length + 1));
                    Some((at, number))
                });
            }
        }
        None
    }

    /// A fair cycle through a state. It meets the obligations one by one, each by the shortest
    /// path.
    fn greedy_cycle(&self, components: &SccMap, start: u32) -> Option<Vec<u32>> {
        let strong: BTreeMap<_, _> = self.strong_arrivals(start).map(|own| (own, false)).collect();
        let weak = self.graph.arrivals(start).filter(|own| !strong.contains_key(own)).collect();
        let mut open = Obligations { weak, strong };
        let mut at = start;
        let mut cycle = Vec::new();
        while !open.are_met() || at != start || cycle.is_empty() {
            let are_met = open.are_met();
            let is_step =
                |edge: Edge| if are_met { edge.to == start } else { self.meets_one(&open, edge) };
            for number in self.shortest(components, at, is_step)? {
                let edge = self.graph.edge(number);
                self.follow(&mut open, edge);
                at = edge.to;
                cycle.push(number);
            }
        }
        Some(cycle)
    }

    /// Whether an edge meets one of the obligations.
    fn meets_one(&self, open: &Obligations, edge: Edge) -> bool {
        let arrival = self.graph.arrival(edge);
        arrival.is_some_and(|arrival| open.strong.get(&arrival) == Some(&false))
            || self.left(&open.weak, edge).len() < open.weak.len()
    }

    /// Updates the obligations of a path that takes an edge.
    fn follow(&self, open: &mut Obligations, edge: Edge) {
        open.weak = self.left(&open.weak, edge);
        if let Some(arrival) = self.graph.arrival(edge) {
            open.strong.entry(arrival).and_modify(|has_happened| *has_happened = true);
        }
        for arrival in self.strong_arrivals(edge.to) {
            open.strong.entry(arrival).or_insert(false);
        }
    }

    /// The weakly fair arrivals that are still due after an edge.
    fn left(&self, due: &BTreeSet<MessageId>, edge: Edge) -> BTreeSet<MessageId> {
        let arrives = self.graph.arrival(edge);
        let there = self.graph.arrivals(edge.to).filter(|message| Some(*message) != arrives);
        there.filter(|message| due.contains(message)).collect()
    }

    /// The shortest path inside a component that ends with an edge for which `is_last` returns
    /// true.
    fn shortest(
        &self,
        components: &SccMap,
        start: u32,
        is_last: impl Fn(Edge) -> bool,
    ) -> Option<Vec<u32>> {
        let mut reached = BTreeMap::from([(start, None)]);
        let mut next = VecDeque::from([start]);
        while let Some(at) = next.pop_front() {
            for (number, edge) in self.inside(components, at) {
                if is_last(edge) {
                    return Some(back(&reached, at, number));
                }
                reached.entry(edge.to).or_insert_with(|| {
                    next.push_back(edge.to);
                    Some((at, number))
                });
            }
        }
        None
    }
}

/// The edges that lead to `at`, followed by `last`.
fn back<T: Ord + Copy>(reached: &BTreeMap<T, Option<(T, u32)>>, at: T, last: u32) -> Vec<u32> {
    let mut edges = vec![last];
    let mut at = at;
    while let Some((from, edge)) = reached.get(&at).copied().flatten() {
        edges.push(edge);
        at = from;
    }
    edges.reverse();
    edges
}
