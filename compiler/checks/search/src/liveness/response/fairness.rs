//! The strongly connected components of the states in which a property is open.
//!
//! One pass over the graph finds them (R. Tarjan, "Depth-first search and linear graph algorithms",
//! 1972). It completes a component only after all components that can be reached from it.
//!
//! Strong fairness is a Streett condition. If a strongly fair arrival is possible in a component
//! but no edge inside it has that arrival, a run can stay only in the states where it is not
//! possible. These are divided into components again (E. Emerson, C. Lei, "Modalities for model
//! checking: branching time logic strikes back", 1987).

use std::collections::BTreeSet;
use std::ops::Range;

use super::{NONE, Unfulfilled};
use crate::ids::MessageId;

/// The strongly connected components of a graph, with what is known about each component.
#[derive(Default)]
pub(in crate::liveness) struct SccMap {
    /// The component of each state.
    of: Vec<u32>,
    /// For each component, whether the property can still be fulfilled, as far as the graph was
    /// explored.
    can_fulfil: Vec<bool>,
    /// For each component, whether a run can stay in it for ever with every message delivered.
    fair: Vec<bool>,
    /// The states that have to be divided into components again.
    undivided: Vec<u32>,
}

/// A frame of the depth-first search: a state whose edges are being followed.
struct Visit {
    state: u32,
    /// The edges that have not been followed.
    edges: Range<u32>,
}

impl SccMap {
    /// Computes the strongly connected components of `open` that are reachable from `roots`.
    pub(in crate::liveness) fn new(
        open: &Unfulfilled<'_>,
        roots: impl IntoIterator<Item = u32>,
    ) -> Self {
        let len = open.graph.len();
        let mut components = Self { of: vec![NONE; len], ..Self::default() };
        components.find_components(open, roots);
        while !components.undivided.is_empty() {
            let states = std::mem::take(&mut components.undivided);
            for state in &states {
                components.of[*state as usize] = NONE;
            }
            components.find_components(open, states);
        }
        components
    }

    /// Runs Tarjan's algorithm on the states that are reachable from `roots` and have no component
    /// yet.
    fn find_components(&mut self, open: &Unfulfilled<'_>, roots: impl IntoIterator<Item = u32>) {
        // For each state, `order` holds its depth-first index and `low` its lowlink: the least
        // index that it leads back to.
        let mut order = vec![NONE; self.of.len()];
        let mut low = vec![NONE; self.of.len()];
        let mut visits = Vec::new();
        let mut waiting = Vec::new();
        let mut count = 0;
        for root in roots {
            let mut found = Some(root).filter(|root| self.component_of(*root) == NONE);
            loop {
                if let Some(state) = found.take() {
                    order[state as usize] = count;
                    low[state as usize] = count;
                    count += 1;
                    visits.push(Visit { state, edges: open.graph.edge_ids(state) });
                    waiting.push(state);
                }
                let Some(Visit { state, edges }) = visits.last_mut() else { break };
                let state = *state;
                let next = edges.next();
                match next.map(|next| open.graph.edge(next)) {
                    Some(edge) if open.is_fulfilling(edge) || !open.includes_edge(edge) => {}
                    Some(edge) if self.component_of(edge.to) != NONE => {}
                    Some(edge) if order[edge.to as usize] == NONE => found = Some(edge.to),
                    Some(edge) => {
                        let least = low[state as usize].min(order[edge.to as usize]);
                        low[state as usize] = least;
                    }
                    None => {
                        visits.pop();
                        if let Some(Visit { state: before, .. }) = visits.last() {
                            let least = low[*before as usize].min(low[state as usize]);
                            low[*before as usize] = least;
                        }
                        if low[state as usize] == order[state as usize] {
                            let first = waiting.iter().rposition(|other| *other == state);
                            let first =
                                first.expect("a state waits until its component is complete");
                            self.add_component(open, &waiting[first..]);
                            waiting.truncate(first);
                        }
                    }
                }
            }
        }
    }

    /// Records `members` as a new component, with whether it is fair and whether the property can
    /// be fulfilled from it. If the component violates strong fairness, queues the states that do
    /// not enable a starved arrival to be divided again.
    fn add_component(&mut self, open: &Unfulfilled<'_>, members: &[u32]) {
        let number = self.fair.len() as u32;
        for state in members {
            self.of[*state as usize] = number;
        }
        let can_fulfil = members.iter().any(|state| {
            let mut edges = open.graph.edges(*state).filter(|(_, edge)| open.includes_edge(*edge));
            let leaves = |to| self.component_of(to) != number && self.can_fulfil(to);
            !open.graph.is_explored(*state)
                || edges.any(|(_, edge)| open.is_fulfilling(edge) || leaves(edge.to))
        });
        let mut is_fair = self.is_weakly_fair(open, members);
        if is_fair && open.has_strong {
            let starved = self.starved_arrivals(open, members);
            is_fair = starved.is_empty();
            let is_left = |state: &&u32| {
                !is_fair && !open.strong_arrivals(**state).any(|own| starved.contains(&own))
            };
            self.undivided.extend(members.iter().filter(is_left));
        }
        self.can_fulfil.push(can_fulfil);
        self.fair.push(is_fair);
    }

    /// Returns the strongly fair arrivals that are enabled in some state of the component
    /// `members`, but that no edge inside the component performs.
    fn starved_arrivals(&self, open: &Unfulfilled<'_>, members: &[u32]) -> BTreeSet<MessageId> {
        let mut starved: BTreeSet<MessageId> =
            members.iter().flat_map(|state| open.strong_arrivals(*state)).collect();
        let inside = members.iter().flat_map(|state| open.edges_inside_scc(self, *state));
        for arrival in inside.filter_map(|(_, edge)| open.graph.arrival(edge)) {
            starved.remove(&arrival);
        }
        starved
    }

    /// Whether a weakly fair run can stay in a component for ever: some message is delivered
    /// infinitely often, and no message is always deliverable but never delivered.
    fn is_weakly_fair(&self, open: &Unfulfilled<'_>, members: &[u32]) -> bool {
        let mut inside =
            members.iter().flat_map(|state| open.edges_inside_scc(self, *state)).peekable();
        if inside.peek().is_none() {
            return false;
        }
        let arrivals =
            |state: &u32| open.graph.enabled_arrivals(*state).collect::<BTreeSet<MessageId>>();
        let always = members.iter().map(arrivals).reduce(|always, there| &always & &there);
        let mut never = always.expect("a component has a state");
        for arrival in inside.filter_map(|(_, edge)| open.graph.arrival(edge)) {
            never.remove(&arrival);
        }
        never.is_empty()
    }

    /// Returns the ID of the component that contains `state`.
    pub(super) fn component_of(&self, state: u32) -> u32 {
        self.of[state as usize]
    }

    /// Whether the property can still be fulfilled from a state, as far as the graph was explored.
    pub(super) fn can_fulfil(&self, state: u32) -> bool {
        self.can_fulfil[self.component_of(state) as usize]
    }

    /// Returns whether a fair run can stay in the component of `state` for ever.
    pub(in crate::liveness) fn is_fair(&self, state: u32) -> bool {
        self.fair[self.component_of(state) as usize]
    }
}
