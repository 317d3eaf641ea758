//! Explores the whole state graph to check liveness properties.
//!
//! Whether a run can continue for ever depends on the cycles of the graph, so every state is
//! visited and every choice is taken.

use std::ops::ControlFlow;

use evc_runtime::Process;

use crate::ids::{EventId, Id as _};
use crate::liveness::convergence::{self, StateObservations};
use crate::liveness::response::Keeping;
use crate::liveness::runs::{StateGraph, ViolatingRun};
use crate::model::Stops;
use crate::observer::{Observer, StateJudge};
use crate::report::{Coverage, Limit, Progress};
use crate::search::breadth_first::Options;
use crate::space::collapse::Successors;
use crate::space::expand::StateExpander;
use crate::space::state_table::StateTable;
use crate::system::{Choice, System};

#[cfg(test)]
mod tests;

/// The number of states explored between two progress reports.
const PROGRESS_STATES: u64 = 1024;

/// The state graph of a system, explored as far as the limits allow, on which liveness properties
/// are checked.
pub struct LivenessCheck<P: Process> {
    expander: StateExpander<'static, P>,
    /// The graph of the explored states and their transitions.
    pub runs: StateGraph<P::Msg>,
    coverage: Coverage,
    limit: Option<Limit>,
    memory_max_bytes: u64,
    /// The rows of the discovered states, indexed by state ID.
    rows: StateTable,
}

impl<P: Process> LivenessCheck<P> {
    /// Explores the states of `system` breadth first, and shows every step to `observer`. Steps
    /// that fail at run time have no effect, regardless of `options`.
    ///
    /// `progress` is called regularly, and can stop the search.
    pub fn new(
        system: &System<P>,
        observer: &mut dyn Observer<P>,
        options: &Options,
        progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
    ) -> Self {
        let (expander, row) = StateExpander::new(system);
        let runs = StateGraph::new(system.initial().nodes.iter().map(|node| node.loc).collect());
        let rows = StateTable::new(row.len());
        let coverage = Coverage::default();
        let mut liveness = Self {
            expander,
            runs,
            coverage,
            limit: None,
            memory_max_bytes: options.memory_max_bytes,
            rows,
        };
        let ended = liveness.build_graph(&row, observer, options, progress);
        liveness.limit = ended.break_value();
        let left = options.memory_max_bytes.saturating_sub(liveness.bytes());
        liveness.runs.product_bytes_max = left + liveness.reserved_bytes();
        liveness
    }

    /// Returns the limit that left the check incomplete, if any. It either stopped the exploration
    /// of states, or kept a later search for a violating run from trying every run.
    pub fn limit(&self) -> Option<Limit> {
        self.limit.or(self.runs.is_cut.then_some(Limit::Memory(self.memory_max_bytes)))
    }

    /// How much was explored.
    pub fn coverage(&self) -> Coverage {
        self.coverage
    }

    /// Returns the choices whose steps fail at run time, once for each transition.
    pub fn faulting_choices(&self) -> impl Iterator<Item = Choice<P::Msg>> {
        let graph = &self.runs.graph;
        let edges = (0..graph.explored_count() as u32).flat_map(|state| graph.edges(state));
        let faulting = edges.filter(|(_, edge)| self.expander.fault(edge.event).is_some());
        faulting.map(|(_, edge)| self.expander.choice(edge.event))
    }

    /// Returns the shortest run that ends in a state that `judge` considers illegitimate, or that
    /// returns to such a state infinitely often. Nodes that stop permanently are ignored when a
    /// state is judged.
    pub fn find_divergent_run(
        &mut self,
        judge: &mut dyn StateJudge<P>,
        keeping: Keeping,
        stops: &Stops,
    ) -> Option<ViolatingRun<P::Msg>> {
        let observations = StateObservations::new(&self.rows, &self.expander, judge);
        self.runs.shortest_run_with_stops(stops, |graph, work| {
            let illegitimate =
                observations.illegitimate_states(&self.expander.cache, judge, &graph.stopping);
            convergence::violating_path(graph, &illegitimate, keeping, work)
        })
    }

    /// Builds the state graph breadth first from the row `first`. Breaks with the limit that ends
    /// the search early, if any.
    fn build_graph(
        &mut self,
        first: &[u32],
        observer: &mut dyn Observer<P>,
        options: &Options,
        progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
    ) -> ControlFlow<Limit> {
        let mut found = Successors::default();
        found.held_back = Some(Vec::new());
        self.rows.intern(first);
        // `depth` is the depth of the current state, and `level_end` is the ID of the first state
        // of the next depth.
        let mut depth = 0;
        let mut level_end = 1;
        for state in 0.. {
            self.runs.graph.set_state_count(self.rows.len() as usize);
            self.coverage.states = self.rows.len();
            self.coverage.unexplored = self.rows.len() - state;
            if state == self.rows.len() {
                break;
            }
            if state == level_end {
                (depth, level_end) = (depth + 1, self.rows.len());
                self.coverage.depth_covered = depth;
            }
            let row = self.rows.get(state as u32);
            self.expander.compute_successors(row, observer, &mut found);
            let is_cut = self.expander.is_cut(row);
            if let Some(limit) = self.exceeded_limit(options, depth, &found) {
                return ControlFlow::Break(limit);
            }
            if state.is_multiple_of(PROGRESS_STATES) {
                let progress = progress(&Progress {
                    states: self.rows.len(),
                    transitions: self.coverage.transitions,
                    depth,
                    waiting: self.rows.len() - state,
                    memory_bytes: self.bytes(),
                    ..Progress::default()
                });
                progress.map_break(|()| Limit::Stopped)?;
            }
            if is_cut {
                self.runs.add_cut_state();
                continue;
            }
            self.add_successors(&found, observer);
            if self.rows.len() > level_end {
                self.coverage.depth = depth + 1;
            }
        }
        ControlFlow::Continue(())
    }

    /// Adds the transitions in `found` to the graph as the edges of the next state, and records new
    /// events and successor states.
    fn add_successors(&mut self, found: &Successors, observer: &dyn Observer<P>) {
        let held_back = found.held_back.iter().flatten();
        for event in found.events.iter().chain(held_back.clone()) {
            while self.runs.graph.events.len() <= event.index() {
                let next = EventId::new(self.runs.graph.events.len() as u32);
                let due = self.expander.due_message(next, observer).map(|message| message.number());
                let labels = self.expander.labels(next).to_vec();
                self.runs.add_event(self.expander.choice(next), due, labels);
            }
        }
        self.runs.graph.hold_back(held_back.copied());
        let mut transitions = Vec::with_capacity(found.events.len());
        for (row, event) in found.rows.chunks_exact(self.rows.width()).zip(&found.events) {
            transitions.push((event.number(), self.rows.intern(row)));
        }
        self.coverage.transitions += transitions.len() as u64;
        self.runs.add_state(transitions, self.rows.len() as usize);
        let last = (self.runs.graph.explored_count() - 1) as u32;
        self.coverage.quiescent +=
            u64::from(self.runs.graph.enabled_arrivals(last).next().is_none());
    }

    /// Returns the limit that would be exceeded by adding the successors in `found` of a state at
    /// `depth`, if any.
    fn exceeded_limit(&self, options: &Options, depth: u32, found: &Successors) -> Option<Limit> {
        let more = found.events.len() as u64;
        let states_max = options.states_max.unwrap_or(u64::MAX);
        if options.depth_max.is_some_and(|max| depth >= max) && more > 0 {
            options.depth_max.map(Limit::Depth)
        } else if self.rows.len() + more > states_max {
            let is_new = |row: &&[u32]| self.rows.find(row).is_none();
            let new = found.rows.chunks_exact(self.rows.width()).filter(is_new).count() as u64;
            (self.rows.len() + new > states_max).then_some(Limit::States(states_max))
        } else if !self.expander.has_room()
            || !self.rows.has_room(more)
            || !self.runs.graph.has_room(more)
        {
            Some(Limit::States(self.rows.len()))
        } else if self.bytes() + self.runs.graph.growth_bytes(more) > options.memory_max_bytes {
            Some(Limit::Memory(options.memory_max_bytes))
        } else {
            None
        }
    }

    /// The memory in use, including the reserve for the search for violating runs.
    fn bytes(&self) -> u64 {
        self.runs.graph.bytes() + self.expander.bytes() + self.rows.bytes() + self.reserved_bytes()
    }

    /// The memory that is reserved for the search for violating runs.
    fn reserved_bytes(&self) -> u64 {
        self.rows.len() * 40
    }
}
