//! Fair cycles through a state of a fair component.
//!
//! On a fair cycle, every message is delivered or is not always deliverable, and every strongly
//! fair action happens or is never enabled.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Unfulfilled;
use super::fairness::SccMap;
use crate::ids::MessageId;
use crate::liveness::state_graph::Edge;

/// The fairness obligations of a path: the deliveries and fair actions (arrivals) that must happen
/// before the path can close a fair cycle.
struct Obligations {
    /// The weakly fair arrivals that were enabled in every state of the path, and have not
    /// happened.
    weak: BTreeSet<MessageId>,
    /// The strongly fair arrivals that were enabled in some state of the path. The value says
    /// whether the arrival has happened.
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
    /// The strongly fair arrivals that have happened.
    happened: u64,
}

/// Assigns a bit to each of up to 64 arrivals, so that a set of arrivals fits into a `u64`.
#[derive(Default)]
struct Bits(BTreeMap<MessageId, u64>);

impl Bits {
    /// Returns the bit mask of `arrivals`, and assigns bits to new arrivals. Returns `None` if more
    /// than 64 bits are needed.
    fn assign_bits(&mut self, mut arrivals: impl Iterator<Item = MessageId>) -> Option<u64> {
        arrivals.try_fold(0, |set, arrival| {
            if !self.0.contains_key(&arrival) {
                self.0.insert(arrival, 1_u64.checked_shl(self.0.len() as u32)?);
            }
            Some(set | self.0[&arrival])
        })
    }

    /// Returns the bit mask of `arrivals`, ignoring arrivals that have no bit.
    fn mask_of(&self, arrivals: impl IntoIterator<Item = MessageId>) -> u64 {
        arrivals.into_iter().filter_map(|arrival| self.0.get(&arrival)).fold(0, |set, it| set | it)
    }
}

impl Unfulfilled<'_> {
    /// Returns the edges of the shortest fair cycle through `start`, if that cycle has fewer than
    /// `room` edges. `start` must be in a fair component. Once the budget `work` is used up, the
    /// result may not be the shortest.
    pub(super) fn shortest_fair_cycle(
        &self,
        components: &SccMap,
        start: u32,
        room: usize,
        work: &mut usize,
    ) -> Option<Vec<u32>> {
        let greedy = || self.greedy_cycle(components, start).filter(|cycle| cycle.len() < room);
        let mut bits = Bits::default();
        let Some(due) = bits.assign_bits(self.graph.enabled_arrivals(start)) else {
            return greedy();
        };
        let strong = bits.mask_of(self.strong_arrivals(start));
        let first = Packed { weak: due & !strong, strong, happened: 0 };
        // Caches two masks for each state: all its enabled arrivals that have bits, and its
        // strongly fair arrivals.
        let mut possible: BTreeMap<u32, (u64, u64)> = BTreeMap::new();
        let mut reached = BTreeMap::from([((start, first), None)]);
        let mut next = VecDeque::from([((start, first), 0)]);
        while let Some((at @ (state, open), length)) = next.pop_front() {
            if length + 1 >= room {
                return None;
            }
            for (number, edge) in self.edges_inside_scc(components, state) {
                if *work == 0 {
                    return greedy();
                }
                *work -= 1;
                let (all, strong) = match possible.get(&edge.to) {
                    Some(known) => *known,
                    None => {
                        let strong = bits.assign_bits(self.strong_arrivals(edge.to));
                        let Some(strong) = strong else { return greedy() };
                        let all = bits.mask_of(self.graph.enabled_arrivals(edge.to));
                        *possible.entry(edge.to).or_insert((all, strong))
                    }
                };
                let arrived = bits.mask_of(self.graph.arrival(edge));
                let happened = open.happened | open.strong & arrived;
                let weak = open.weak & all & !arrived;
                let strong = (open.strong | strong) & !happened;
                if edge.to == start && weak | strong == 0 {
                    return Some(reconstruct_path(&reached, at, number));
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

    /// Builds a fair cycle through `start` by meeting the fairness obligations one by one, each by
    /// the shortest path.
    fn greedy_cycle(&self, components: &SccMap, start: u32) -> Option<Vec<u32>> {
        let strong: BTreeMap<_, _> = self.strong_arrivals(start).map(|own| (own, false)).collect();
        let weak =
            self.graph.enabled_arrivals(start).filter(|own| !strong.contains_key(own)).collect();
        let mut open = Obligations { weak, strong };
        let mut at = start;
        let mut cycle = Vec::new();
        while !open.are_met() || at != start || cycle.is_empty() {
            let are_met = open.are_met();
            let is_step = |edge: Edge| {
                if are_met { edge.to == start } else { self.meets_obligation(&open, edge) }
            };
            for number in self.shortest_path_in_scc(components, at, is_step)? {
                let edge = self.graph.edge(number);
                self.update_obligations(&mut open, edge);
                at = edge.to;
                cycle.push(number);
            }
        }
        Some(cycle)
    }

    /// Returns whether taking `edge` discharges one of the obligations in `open`.
    fn meets_obligation(&self, open: &Obligations, edge: Edge) -> bool {
        let arrival = self.graph.arrival(edge);
        arrival.is_some_and(|arrival| open.strong.get(&arrival) == Some(&false))
            || self.still_due_after(&open.weak, edge).len() < open.weak.len()
    }

    /// Updates the obligations `open` of a path that is extended by `edge`.
    fn update_obligations(&self, open: &mut Obligations, edge: Edge) {
        open.weak = self.still_due_after(&open.weak, edge);
        if let Some(arrival) = self.graph.arrival(edge) {
            open.strong.entry(arrival).and_modify(|has_happened| *has_happened = true);
        }
        for arrival in self.strong_arrivals(edge.to) {
            open.strong.entry(arrival).or_insert(false);
        }
    }

    /// Returns the weakly fair arrivals in `due` that `edge` neither performs nor disables.
    fn still_due_after(&self, due: &BTreeSet<MessageId>, edge: Edge) -> BTreeSet<MessageId> {
        let arrives = self.graph.arrival(edge);
        let there =
            self.graph.enabled_arrivals(edge.to).filter(|message| Some(*message) != arrives);
        there.filter(|message| due.contains(message)).collect()
    }

    /// Returns the shortest path from `start` that stays inside its component and ends with an edge
    /// for which `is_last` returns true.
    fn shortest_path_in_scc(
        &self,
        components: &SccMap,
        start: u32,
        is_last: impl Fn(Edge) -> bool,
    ) -> Option<Vec<u32>> {
        let mut reached = BTreeMap::from([(start, None)]);
        let mut next = VecDeque::from([start]);
        while let Some(at) = next.pop_front() {
            for (number, edge) in self.edges_inside_scc(components, at) {
                if is_last(edge) {
                    return Some(reconstruct_path(&reached, at, number));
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

/// Follows the predecessor links in `reached` back from `at`. Returns the edges that lead to `at`,
/// followed by `last`.
fn reconstruct_path<T: Ord + Copy>(
    reached: &BTreeMap<T, Option<(T, u32)>>,
    at: T,
    last: u32,
) -> Vec<u32> {
    let mut edges = vec![last];
    let mut at = at;
    while let Some((from, edge)) = reached.get(&at).copied().flatten() {
        edges.push(edge);
        at = from;
    }
    edges.reverse();
    edges
}
