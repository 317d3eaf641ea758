//! The state graph: all states of a system and the transitions between them.
//!
//! Liveness depends on cycles, not on single states, so this graph also stores the edges.

use std::ops::Range;

use crate::ids::{EventId, IdVec, LabelId, MessageId, NodeId};

/// A transition from one state to another.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Edge {
    /// The state after the transition.
    pub(crate) to: u32,
    /// Its event.
    pub(crate) event: EventId,
}

/// The data that all edges with the same choice and labels share.
#[derive(Clone, Debug)]
pub(crate) struct Event {
    /// The *arrival*: the message or fair action of the event, if fairness forbids postponing it
    /// for ever. The environment need not make any other choice.
    pub(crate) arrival: Option<MessageId>,
    /// Whether the arrival is strongly fair: it happens even if it is possible only now and then.
    pub(crate) is_strong: bool,
    /// The node at which it happens.
    pub(crate) node: NodeId,
    /// The labels of the event.
    pub(crate) labels: Vec<LabelId>,
    /// Whether it is a lie or a crash. A property does not stay possible because such a failure
    /// could fulfil it.
    pub(crate) is_node_failure: bool,
}

/// The states by number; the initial state is first.
#[derive(Default)]
pub(crate) struct Graph {
    edges: Vec<Edge>,
    /// Where the edges of each state end. States after the last entry have not been explored.
    ends: Vec<u32>,
    /// The events that a deadline holds back, each after its state, in the order of the states.
    held_back: Vec<(u32, EventId)>,
    /// The states outside the bound of the system, sorted.
    cut: Vec<u32>,
    /// The number of states.
    len: usize,
    /// The events by number.
    pub(crate) events: IdVec<EventId, Event>,
    /// The nodes that may stop for good, so that messages to them need not arrive.
    pub(crate) stopping: Vec<NodeId>,
}

impl Graph {
    /// The number of states.
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// The number of explored states.
    pub(crate) fn explored(&self) -> usize {
        self.ends.len()
    }

    /// Adds the edges of the next state, which is then explored.
    pub(crate) fn explore(&mut self, edges: impl IntoIterator<Item = Edge>) {
        self.edges.extend(edges);
        self.ends.push(self.edges.len() as u32);
    }

    /// Marks the next state as cut. Its edges stay unknown.
    pub(crate) fn cut_next(&mut self) {
        self.cut.push(self.ends.len() as u32);
        self.explore([]);
    }

    /// Whether some state is cut.
    pub(crate) fn has_cut_states(&self) -> bool {
        !self.cut.is_empty()
    }

    /// Adds events that a deadline holds back in the next state.
    pub(crate) fn hold_back(&mut self, events: impl IntoIterator<Item = EventId>) {
        let state = self.ends.len() as u32;
        let due = events.into_iter().filter(|event| self.events[*event].arrival.is_some());
        self.held_back.extend(due.map(|event| (state, event)));
    }

    /// Sets the number of states, explored or not.
    pub(crate) fn resize(&mut self, len: usize) {
        self.len = len;
    }

    /// Whether the edges of a state are known.
    pub(crate) fn is_explored(&self, state: u32) -> bool {
        (state as usize) < self.ends.len() && self.cut.binary_search(&state).is_err()
    }

    /// The numbers of the edges of a state.
    pub(crate) fn numbers(&self, state: u32) -> Range<u32> {
        if state as usize >= self.ends.len() {
            return 0..0;
        }
        let before = (state as usize).checked_sub(1).map_or(0, |before| self.ends[before]);
        before..self.ends[state as usize]
    }

    /// The edges of a state, with their numbers.
    pub(crate) fn edges(&self, state: u32) -> impl Iterator<Item = (u32, Edge)> {
        let numbers = self.numbers(state);
        let edges = &self.edges[numbers.start as usize..numbers.end as usize];
        numbers.zip(edges.iter().copied())
    }

    /// The edge with that number.
    pub(crate) fn edge(&self, number: u32) -> Edge {
        self.edges[number as usize]
    }

    /// The message that is delivered at an edge, if fairness requires its delivery.
    pub(crate) fn arrival(&self, edge: Edge) -> Option<MessageId> {
        self.arrival_at(edge.event)
    }

    fn arrival_at(&self, event: EventId) -> Option<MessageId> {
        let event = &self.events[event];
        event.arrival.filter(|_| !self.stopping.contains(&event.node))
    }

    /// The arrivals that are enabled in a state. A deadline that is due only delays them, so they
    /// stay enabled, although the state has no edge for them.
    pub(crate) fn arrivals(&self, state: u32) -> impl Iterator<Item = MessageId> {
        let first = self.held_back.partition_point(|(own, _)| *own < state);
        let held = self.held_back[first..].iter().take_while(move |(own, _)| *own == state);
        let events = self.edges(state).map(|(_, edge)| edge.event);
        events.chain(held.map(|(_, event)| *event)).filter_map(|event| self.arrival_at(event))
    }

    /// The strongly fair arrivals that are possible in a state. One that is held back does not
    /// count, because the deadline may disable it each time.
    pub(crate) fn strong_arrivals(&self, state: u32) -> impl Iterator<Item = MessageId> {
        let strong = self.edges(state).filter(|(_, edge)| self.events[edge.event].is_strong);
        strong.filter_map(|(_, edge)| self.arrival(edge))
    }

    /// Whether there is room for `more` further edges.
    pub(crate) fn has_room(&self, more: u64) -> bool {
        self.edges.len() as u64 + more < u32::MAX.into()
    }

    /// The further memory that it needs for a moment to add `more` edges, in bytes.
    pub(crate) fn growth_bytes(&self, more: u64) -> u64 {
        let capacity = self.edges.capacity() as u64;
        let doubles = self.edges.len() as u64 + more > capacity;
        if doubles { capacity * size_of::<Edge>() as u64 } else { 0 }
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let bytes = self.edges.capacity() * size_of::<Edge>()
            + (self.ends.capacity() + self.cut.capacity()) * size_of::<u32>()
            + self.held_back.capacity() * size_of::<(u32, EventId)>()
            + self.events.capacity() * size_of::<Event>();
        bytes as u64
    }
}
