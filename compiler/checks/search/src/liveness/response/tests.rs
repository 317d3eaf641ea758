//! Compares the search for violating runs with one that tries all sets of states, on small graphs.

use evc_runtime::rng::Rng;

use super::*;
use crate::ids::{Id as _, LabelId, NodeId};
use crate::liveness::state_graph::Event;
use crate::observer::MonitorState;

/// The label that triggers the property, the one that fulfils it, and one that does neither.
const CALL: LabelId = LabelId::new(0);
const KEEP: LabelId = LabelId::new(1);
const OTHER: LabelId = LabelId::new(2);

/// For each explored state, its edges: the next state, the message delivered and the labels.
type Edges<'a> = &'a [&'a [(u32, Option<u32>, &'a [LabelId])]];

fn graph(edges: Edges<'_>, len: usize) -> Graph {
    let mut graph = Graph::default();
    for state in edges {
        let mut own = Vec::new();
        for (to, arrival, labels) in *state {
            let event = graph.events.push(Event {
                arrival: arrival.map(MessageId::new),
                is_strong: false,
                node: NodeId::new(0),
                labels: labels.to_vec(),
                is_node_failure: false,
            });
            own.push(Edge { to: *to, event });
        }
        graph.add_explored_state(own);
    }
    graph.set_state_count(len);
    graph
}

/// A monitor in which `keep` has to follow `call`.
pub(crate) fn response(call: LabelId, keep: LabelId) -> Monitor {
    let mut rules = Monitor::new(vec![MonitorState::new(None, [call].into(), [keep].into())]);
    rules.add_due_mark(0);
    rules
}

fn shortest(
    graph: &Graph,
    rules: &Monitor,
    keeping: Keeping,
    mut work: usize,
) -> Option<ViolatingPath> {
    violating_path(graph, &Product::new(graph, rules), rules, keeping, &mut work)
}

/// The edges of the run in which `KEEP` does not follow `CALL`, and how many of them repeat.
fn found(edges: Edges<'_>, len: usize, keeping: Keeping) -> Option<(Vec<u32>, usize)> {
    let found = shortest(&graph(edges, len), &response(CALL, KEEP), keeping, WORK_MAX);
    found.map(|found| (found.edges, found.repeated))
}

#[test]
fn a_run_that_ends_too_early_breaks_a_promise() {
    let edges: Edges<'_> = &[
        &[(1, Some(0), &[CALL]), (3, Some(1), &[OTHER])],
        &[(2, Some(1), &[]), (3, Some(2), &[KEEP])],
        &[],
        &[],
    ];
    assert_eq!(found(edges, 4, Keeping::Always), Some((vec![0, 2], 0)));
    assert_eq!(found(edges, 4, Keeping::Possible), Some((vec![0, 2], 0)));
    // Anything may follow a state that was not explored.
    assert_eq!(found(&edges[..2], 4, Keeping::Always), None);
}

#[test]
fn two_states_that_lead_to_each_other_break_it() {
    // The same message goes to and fro for ever, and no other is sent.
    let edges: Edges<'_> = &[&[(1, Some(0), &[CALL])], &[(2, Some(1), &[])], &[(1, Some(2), &[])]];
    assert_eq!(found(edges, 3, Keeping::Always), Some((vec![0, 1, 2], 2)));
    assert_eq!(found(edges, 3, Keeping::Possible), Some((vec![0, 1, 2], 2)));
}

#[test]
fn a_message_is_not_late_for_ever() {
    // In both states of the cycle, the answer is in flight.
    let edges: Edges<'_> = &[
        &[(1, Some(0), &[CALL])],
        &[(2, Some(1), &[]), (3, Some(9), &[KEEP])],
        &[(1, Some(2), &[]), (3, Some(9), &[KEEP])],
        &[],
    ];
    assert_eq!(found(edges, 4, Keeping::Always), None);
    // If it is lost and sent again for ever, no message is delayed for ever.
    let edges: Edges<'_> = &[
        &[(1, Some(0), &[CALL])],
        &[(2, Some(1), &[]), (3, Some(9), &[KEEP])],
        &[(1, Some(2), &[])],
        &[],
    ];
    assert_eq!(found(edges, 4, Keeping::Always), Some((vec![0, 1, 3], 2)));
    assert_eq!(found(edges, 4, Keeping::Possible), None);
}

#[test]
fn a_cycle_waits_for_every_message_that_is_due() {
    // From the second state, two messages are delivered in separate cycles; both have to be.
    let edges: Edges<'_> = &[
        &[(1, Some(0), &[CALL])],
        &[(2, Some(1), &[]), (3, Some(2), &[])],
        &[(1, Some(3), &[]), (2, Some(2), &[])],
        &[(1, Some(4), &[]), (3, Some(1), &[])],
    ];
    assert_eq!(found(edges, 4, Keeping::Always), Some((vec![0, 1, 4, 3], 3)));
}

/// A direct implementation of the definitions, for graphs of a few states.
struct Naive<'a> {
    graph: &'a Graph,
    /// The states in which the property can be open.
    open: BTreeSet<u32>,
    /// The labels that fulfil it.
    until: &'a BTreeSet<LabelId>,
}

impl<'a> Naive<'a> {
    /// The property is the last mark of the monitor.
    fn new(graph: &'a Graph, rules: &'a Monitor) -> Self {
        let marks = rules.marks();
        let first = (0..marks.len()).filter(|mark| marks[*mark].is_first).map(Some);
        let mut pairs: BTreeSet<_> = first.chain([None]).map(|mark| (0, mark)).collect();
        loop {
            let mut more = pairs.clone();
            for (state, mark) in &pairs {
                for (_, edge) in graph.edges(*state) {
                    let labels = &graph.events[edge.event].labels;
                    let ends = |mark: usize| labels.iter().any(|at| marks[mark].until.contains(at));
                    if !mark.is_some_and(ends) {
                        more.insert((edge.to, *mark));
                    }
                    for (next, own) in marks.iter().enumerate() {
                        if labels.iter().any(|at| own.from.contains(&(*mark, *at))) {
                            more.insert((edge.to, Some(next)));
                        }
                    }
                }
            }
            if more == pairs {
                break;
            }
            pairs = more;
        }
        let last = marks.len() - 1;
        let open = pairs.into_iter().filter(|(_, mark)| *mark == Some(last));
        Self { graph, open: open.map(|(state, _)| state).collect(), until: &marks[last].until }
    }

    fn is_fulfilling(&self, edge: Edge) -> bool {
        self.graph.events[edge.event].labels.iter().any(|label| self.until.contains(label))
    }

    /// The states that a run can reach from `start` without fulfilling the property.
    fn from(&self, start: u32, within: &BTreeSet<u32>) -> BTreeSet<u32> {
        let mut found = BTreeSet::new();
        let mut next = vec![start];
        while let Some(state) = next.pop() {
            for (_, edge) in self.graph.edges(state) {
                if !self.is_fulfilling(edge) && within.contains(&edge.to) && found.insert(edge.to) {
                    next.push(edge.to);
                }
            }
        }
        found
    }

    /// Whether a fair run can stay in exactly these states for ever.
    fn is_fair(&self, states: &BTreeSet<u32>) -> bool {
        let edges = || states.iter().flat_map(|state| self.graph.edges(*state));
        let inside = |edge: &Edge| states.contains(&edge.to) && !self.is_fulfilling(*edge);
        let arrives = |message: MessageId| {
            edges().any(|(_, edge)| inside(&edge) && self.graph.arrival(edge) == Some(message))
                || is_excused(self.graph, states, message)
        };
        states.iter().all(|state| self.from(*state, states) == *states)
            && edges().filter_map(|(_, edge)| self.graph.arrival(edge)).all(arrives)
    }

    fn can_fulfil(&self, state: u32) -> bool {
        let mut reached = self.from(state, &self.open);
        reached.insert(state);
        reached.iter().any(|state| {
            !self.graph.is_explored(*state)
                || self.graph.edges(*state).any(|(_, e)| self.is_fulfilling(e))
        })
    }

    fn is_broken(&self, keeping: Keeping) -> bool {
        let counts = |state: &u32| keeping == Keeping::Always || !self.can_fulfil(*state);
        let ends = |state: &u32| {
            self.graph.is_explored(*state) && self.graph.enabled_arrivals(*state).next().is_none()
        };
        let states: Vec<u32> = self.open.iter().copied().filter(counts).collect();
        let sets = (1..1_u32 << states.len()).map(|bits| {
            let own = states.iter().enumerate().filter(move |(at, _)| bits >> at & 1 == 1);
            own.map(|(_, state)| *state).collect::<BTreeSet<u32>>()
        });
        states.iter().any(ends) || sets.into_iter().any(|set| self.is_fair(&set))
    }

    /// Checks that a run violates the property.
    fn check(&self, found: &ViolatingPath) {
        let edges: Vec<Edge> = found.edges.iter().map(|edge| self.graph.edge(*edge)).collect();
        let mut at = 0;
        let mut states = vec![0];
        for (number, edge) in found.edges.iter().zip(&edges) {
            assert!(self.graph.edges(at).any(|(own, _)| own == *number), "an edge of its state");
            at = edge.to;
            states.push(at);
        }
        let first = edges.len() - found.repeated;
        if found.repeated == 0 {
            assert!(self.graph.enabled_arrivals(at).next().is_none());
        } else {
            assert_eq!(states[first], at, "it comes back");
            assert!(!edges[first..].iter().any(|edge| self.is_fulfilling(*edge)));
            assert_fair(self.graph, &found.edges[first..]);
        }
        assert!(self.open.contains(&states[first]));
    }
}

/// Whether a message need not arrive in a run that visits these states again and again.
pub(in crate::liveness) fn is_excused(
    graph: &Graph,
    states: &BTreeSet<u32>,
    message: MessageId,
) -> bool {
    !graph.events.iter().any(|event| event.arrival == Some(message) && event.is_strong)
        && states.iter().any(|state| !graph.enabled_arrivals(*state).any(|own| own == message))
}

/// Checks that the cycle with these edges is fair.
pub(in crate::liveness) fn assert_fair(graph: &Graph, cycle: &[u32]) {
    let edges = || cycle.iter().map(|number| graph.edge(*number));
    let states: BTreeSet<u32> = edges().map(|edge| edge.to).collect();
    for message in states.iter().flat_map(|state| graph.enabled_arrivals(*state)) {
        let arrives = edges().any(|edge| graph.arrival(edge) == Some(message));
        assert!(arrives || is_excused(graph, &states, message), "every message arrives");
    }
}

/// A random graph of a few states, some of which may be unexplored. In every other graph, some
/// messages are strongly fair.
pub(in crate::liveness) fn any_graph(rng: &mut Rng) -> Graph {
    let mut graph = Graph::default();
    let strong = rng.below(2) * rng.below(8);
    for (arrival, labels) in [None, Some(0), Some(1), Some(2)]
        .into_iter()
        .flat_map(|arrival| [vec![], vec![CALL], vec![KEEP], vec![OTHER]].map(|own| (arrival, own)))
    {
        let is_strong = arrival.is_some_and(|arrival| strong >> arrival & 1 == 1);
        let arrival = arrival.map(MessageId::new);
        let node = NodeId::new(0);
        graph.events.push(Event { arrival, is_strong, node, labels, is_node_failure: false });
    }
    let len = rng.within(2, 6);
    let explored = if rng.below(4) == 0 { len - 1 } else { len };
    for _ in 0..explored {
        let edges = (0..rng.below(4)).map(|_| {
            // Most edges have no labels.
            let seen = if rng.below(3) == 0 { rng.below(4) } else { 0 };
            let event = EventId::new((rng.below(4) * 4 + seen) as u32);
            Edge { to: rng.below(len) as u32, event }
        });
        graph.add_explored_state(edges.collect::<Vec<_>>());
    }
    graph.set_state_count(len as usize);
    graph
}

#[test]
fn the_definition_says_the_same_of_random_graphs() {
    let mut rng = Rng::new(7);
    let mark = |after, at: &[LabelId], until: &[LabelId]| {
        MonitorState::new(after, at.iter().copied().collect(), until.iter().copied().collect())
    };
    let promises = [
        vec![mark(None, &[CALL], &[KEEP])],
        // Labels before the trigger fulfil it, too.
        vec![mark(None, &[], &[KEEP]), mark(Some(0), &[CALL], &[KEEP])],
        vec![mark(None, &[CALL], &[KEEP]), mark(Some(0), &[OTHER], &[KEEP])],
        // Two marks lead to each other.
        vec![
            mark(Some(1), &[KEEP], &[CALL]),
            MonitorState { is_first: true, ..mark(Some(0), &[CALL], &[KEEP]) },
        ],
    ];
    let promises = promises.map(|marks| {
        let last = marks.len() - 1;
        let mut rules = Monitor::new(marks);
        rules.add_due_mark(last);
        rules
    });
    let mut counts = BTreeMap::new();
    for _ in 0..4000 {
        let graph = any_graph(&mut rng);
        for promise in &promises {
            let naive = Naive::new(&graph, promise);
            for keeping in [Keeping::Always, Keeping::Possible] {
                let found = shortest(&graph, promise, keeping, WORK_MAX);
                // Without work left, a violating run is still found.
                let soon = shortest(&graph, promise, keeping, 0);
                assert_eq!(found.is_some(), naive.is_broken(keeping));
                assert_eq!(soon.is_some(), found.is_some());
                for found in found.iter().chain(&soon) {
                    naive.check(found);
                }
                let length =
                    |found: &Option<ViolatingPath>| found.as_ref().map(|own| own.edges.len());
                assert!(length(&found) <= length(&soon));
                let kind = found.map(|found| found.repeated.min(3));
                *counts.entry((keeping == Keeping::Always, kind)).or_insert(0) += 1;
            }
        }
    }
    // All kinds of runs occur.
    assert!(counts.len() == 10 && counts.values().all(|count| *count > 20), "{counts:?}");
}

#[test]
fn a_search_that_ends_before_its_first_step_shows_no_violation() {
    let open = MonitorState { is_first: true, from: [].into(), until: [].into() };
    let mut rules = Monitor::new(vec![open]);
    rules.add_due_mark(0);
    let mut runs = crate::StateGraph::<()>::new(Vec::new());
    assert!(runs.violating_run(&rules, Keeping::Always).is_none());
}

#[test]
fn a_product_without_memory_is_cut() {
    let chain: Vec<_> = (1..100).map(|next| [(next, Some(0), &[CALL][..])]).collect();
    let edges: Vec<_> = chain.iter().map(|state| &state[..]).chain([&[][..]]).collect();
    let graph = graph(&edges, 100);
    let rules = response(CALL, KEEP);
    let whole = Product::new(&graph, &rules);
    assert_eq!((whole.pairs.len(), whole.is_cut), (199, false));
    let cut = Product::with_memory_limit(&graph, &rules, 2_000);
    assert_eq!((cut.pairs.len(), cut.is_cut), (64, true));
}
