//! Compares the search with one that tries all sets of states, on small random graphs.

use std::collections::BTreeSet;

use evc_runtime::rng::Rng;

use super::*;
use crate::ids::MessageId;
use crate::liveness::response::WORK_MAX;
use crate::liveness::response::tests::{any_graph, assert_fair, is_excused};
use crate::liveness::state_graph::Edge;

/// A direct implementation of the definitions.
struct Naive<'a> {
    graph: &'a Graph,
    wrong: &'a [bool],
}

impl Naive<'_> {
    fn is_wrong(&self, state: u32) -> bool {
        self.wrong[state as usize]
    }

    /// The states to which a run can come from one, itself included, without leaving others.
    fn reached(&self, start: u32, within: &BTreeSet<u32>) -> BTreeSet<u32> {
        let mut found = BTreeSet::from([start]);
        loop {
            let next = found.iter().flat_map(|state| self.graph.edges(*state));
            let next: Vec<u32> = next.map(|(_, edge)| edge.to).collect();
            let before = found.len();
            found.extend(next.into_iter().filter(|state| within.contains(state)));
            if found.len() == before {
                return found;
            }
        }
    }

    fn is_over(&self, state: u32) -> bool {
        self.graph.is_explored(state) && self.graph.enabled_arrivals(state).next().is_none()
    }

    /// The sets of states in each of which a fair run can stay for ever, and visit each state again
    /// and again.
    fn homes(&self) -> Vec<BTreeSet<u32>> {
        let subsets = (1_u32..1 << self.graph.len()).map(|bits| {
            (0..self.graph.len() as u32).filter(move |state| bits >> state & 1 == 1).collect()
        });
        let is_home = |states: &BTreeSet<u32>| {
            let inside = |edge: &Edge| states.contains(&edge.to);
            let edges: Vec<Edge> = states
                .iter()
                .flat_map(|state| self.graph.edges(*state).map(|(_, edge)| edge))
                .collect();
            let arrives = |message: MessageId| {
                let mut inner = edges.iter().filter(|edge| inside(edge));
                inner.any(|edge| self.graph.arrival(*edge) == Some(message))
                    || is_excused(self.graph, states, message)
            };
            edges.iter().any(inside)
                && states.iter().all(|state| self.reached(*state, states) == *states)
                && edges.iter().filter_map(|edge| self.graph.arrival(*edge)).all(arrives)
        };
        subsets.filter(is_home).collect()
    }

    /// Whether a run converges from a state.
    fn can_settle(&self, state: u32, all: &BTreeSet<u32>, homes: &[BTreeSet<u32>]) -> bool {
        self.reached(state, all).into_iter().any(|state| {
            let is_good = |home: &&BTreeSet<u32>| !home.iter().any(|own| self.is_wrong(*own));
            !self.graph.is_explored(state)
                || self.is_over(state) && !self.is_wrong(state)
                || homes.iter().filter(is_good).any(|home| home.contains(&state))
        })
    }

    fn is_broken(&self, keeping: Keeping) -> bool {
        let all: BTreeSet<u32> = (0..self.graph.len() as u32).collect();
        let homes = self.homes();
        self.reached(0, &all).into_iter().any(|state| match keeping {
            Keeping::Possible => !self.can_settle(state, &all, &homes),
            Keeping::Always if !self.is_wrong(state) => false,
            Keeping::Always => {
                self.is_over(state) || homes.iter().any(|home| home.contains(&state))
            }
        })
    }

    /// Checks that a run is one, and returns to a wrong state or ends in one.
    fn check(&self, found: &ViolatingPath) {
        let mut states = vec![0];
        for number in &found.edges {
            let at = *states.last().unwrap();
            assert!(self.graph.edges(at).any(|(own, _)| own == *number), "an edge of its state");
            states.push(self.graph.edge(*number).to);
        }
        let last = *states.last().unwrap();
        assert!(self.is_wrong(last));
        assert_eq!(states[states.len() - 1 - found.repeated], last, "it comes back");
        assert!(found.repeated > 0 || self.is_over(last));
        assert_fair(self.graph, &found.edges[found.edges.len() - found.repeated..]);
    }
}

#[test]
fn the_definition_says_the_same_of_random_graphs() {
    let mut rng = Rng::new(11);
    let mut counts = BTreeMap::new();
    for _ in 0..2500 {
        let graph = any_graph(&mut rng);
        let wrong: Vec<bool> = (0..graph.len()).map(|_| rng.below(3) == 0).collect();
        let naive = Naive { graph: &graph, wrong: &wrong };
        let all: BTreeSet<u32> = (0..graph.len() as u32).collect();
        let homes = naive.homes();
        for (state, can) in (0..).zip(can_settle(&graph, &wrong)) {
            assert_eq!(can, naive.can_settle(state, &all, &homes));
        }
        for keeping in [Keeping::Always, Keeping::Possible] {
            let found = violating_path(&graph, &wrong, keeping, &mut WORK_MAX.clone());
            let soon = violating_path(&graph, &wrong, keeping, &mut 0);
            assert_eq!(found.is_some(), naive.is_broken(keeping), "{keeping:?}");
            assert_eq!(soon.is_some(), found.is_some());
            for found in found.iter().chain(&soon) {
                naive.check(found);
            }
            let length = |found: &Option<ViolatingPath>| found.as_ref().map(|own| own.edges.len());
            assert!(length(&found) <= length(&soon));
            let kind = found.map(|found| (found.repeated.min(2), found.could_keep));
            *counts.entry((keeping == Keeping::Always, kind)).or_insert(0) += 1;
        }
    }
    assert!(counts.len() == 11 && counts.values().all(|count| *count > 5), "{counts:?}");
}
