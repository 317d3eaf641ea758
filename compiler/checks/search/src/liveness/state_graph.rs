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
    /// The message or fair action of the event (its *arrival*), if fairness forbids postponing it
    /// for ever. `None` for choices that the environment need never make.
    pub(crate) arrival: Option<MessageId>,
    /// Whether the arrival is strongly fair: it must happen even if it is enabled only
    /// intermittently.
    pub(crate) is_strong: bool,
    /// The node at which the event happens.
    pub(crate) node: NodeId,
    /// The labels of the event.
    pub(crate) labels: Vec<LabelId>,
    /// Whether the event is a Byzantine message or a crash. A property does not count as still
    /// achievable merely because such a failure could fulfil it.
    pub(crate) is_node_failure: bool,
}

/// A state graph in which states are identified by index. State 0 is the initial state.
#[derive(Default)]
pub(crate) struct Graph {
    edges: Vec<Edge>,
    /// For each explored state, the index in `edges` at which its edges end. States after the last
    /// entry have not been explored.
    ends: Vec<u32>,
    /// The events that a deadline holds back, as `(state, event)` pairs sorted by state.
    held_back: Vec<(u32, EventId)>,
    /// The states outside the bound of the system, sorted.
    cut: Vec<u32>,
    /// The number of states.
    len: usize,
    /// The events, indexed by ID.
    pub(crate) events: IdVec<EventId, Event>,
    /// The nodes that may stop permanently, so that messages to them need not arrive.
    pub(crate) stopping: Vec<NodeId>,
}

impl Graph {
    /// The number of states.
    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// The number of explored states.
    pub(crate) fn explored_count(&self) -> usize {
        self.ends.len()
    }

    /// Stores `edges` as the edges of the first unexplored state, which then counts as explored.
    pub(crate) fn add_explored_state(&mut self, edges: impl IntoIterator<Item = Edge>) {
        self.edges.extend(edges);
        self.ends.push(self.edges.len() as u32);
    }

    /// Marks the first unexplored state as outside the bound. Its edges stay unknown.
    pub(crate) fn add_cut_state(&mut self) {
        self.cut.push(self.ends.len() as u32);
        self.add_explored_state([]);
    }

    /// Returns whether some state lies outside the bound of the system.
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
    pub(crate) fn set_state_count(&mut self, len: usize) {
        self.len = len;
    }

    /// Whether the edges of a state are known.
    pub(crate) fn is_explored(&self, state: u32) -> bool {
        (state as usize) < self.ends.len() && self.cut.binary_search(&state).is_err()
    }

    /// Whether the edges of all states are known.
    pub(crate) fn is_fully_explored(&self) -> bool {
        self.explored_count() == self.len && !self.has_cut_states()
    }

    /// Returns the range of the IDs of the edges that leave `state`. It is empty for an unexplored
    /// state.
    pub(crate) fn edge_ids(&self, state: u32) -> Range<u32> {
        if state as usize >= self.ends.len() {
            return 0..0;
        }
        let before = (state as usize).checked_sub(1).map_or(0, |before| self.ends[before]);
        before..self.ends[state as usize]
    }

    /// Returns the edges that leave `state`, with their IDs.
    pub(crate) fn edges(&self, state: u32) -> impl Iterator<Item = (u32, Edge)> {
        let numbers = self.edge_ids(state);
        let edges = &self.edges[numbers.start as usize..numbers.end as usize];
        numbers.zip(edges.iter().copied())
    }

    /// Returns the edge whose ID is `number`.
    pub(crate) fn edge(&self, number: u32) -> Edge {
        self.edges[number as usize]
    }

    /// Returns the message or action that `edge` performs, if fairness requires it to happen.
    pub(crate) fn arrival(&self, edge: Edge) -> Option<MessageId> {
        self.arrival_of_event(edge.event)
    }

    /// Returns the message or action of `event`, if fairness requires it to happen and its node has
    /// not stopped.
    fn arrival_of_event(&self, event: EventId) -> Option<MessageId> {
        let event = &self.events[event];
        let arrival = event.arrival?;
        if self.stopping.contains(&event.node) { None } else { Some(arrival) }
    }

    /// Returns the deliveries and fair actions (arrivals) that are enabled in `state`. This
    /// includes arrivals that a due deadline holds back: they are only delayed, although the state
    /// has no edge for them.
    pub(crate) fn enabled_arrivals(&self, state: u32) -> impl Iterator<Item = MessageId> {
        let first = self.held_back.partition_point(|(own, _)| *own < state);
        let held = self.held_back[first..].iter().take_while(move |(own, _)| *own == state);
        let events = self.edges(state).map(|(_, edge)| edge.event);
        events.chain(held.map(|(_, event)| *event)).filter_map(|event| self.arrival_of_event(event))
    }

    /// Returns the strongly fair arrivals that are enabled in `state`. An arrival that a deadline
    /// holds back does not count, because the deadline may disable it each time.
    pub(crate) fn strong_arrivals(&self, state: u32) -> impl Iterator<Item = MessageId> {
        let strong = self.edges(state).filter(|(_, edge)| self.events[edge.event].is_strong);
        strong.filter_map(|(_, edge)| self.arrival(edge))
    }

    /// Whether there is room for `more` further edges.
    pub(crate) fn has_room(&self, more: u64) -> bool {
        self.edges.len() as u64 + more < u32::MAX.into()
    }

    /// Returns the extra memory, in bytes, that adding `more` edges needs temporarily for
    /// reallocation.
    pub(crate) fn growth_bytes(&self, more: u64) -> u64 {
        let capacity = self.edges.capacity() as u64;
        let doubles = self.edges.len() as u64 + more > capacity;
        if doubles { capacity * size_of::<Edge>() as u64 } else { 0 }
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let bytes = self.edges.capacity() * size_of::<Edge>()
            + (self.ends.capacity() + self.cut.capacity()) * size_of::<u32>()
            + self.held_back.capacity() * size_of::<(u32, EventId)>()
            + self.events.capacity() * size_of::<Event>();
        bytes as u64
    }
}
