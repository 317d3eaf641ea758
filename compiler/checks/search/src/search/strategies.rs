//! Searches for systems with too many states for a breadth-first search.
//!
//! These searches follow one run at a time, so they reach deep states early. For each state they
//! store the marks with which it was explored. A state is *open* as long as it has not been
//! explored with every mark with which some run reaches it. If no state is open, all states were
//! visited, and the search is exhaustive.
//!
//! - The depth-first search continues while it finds something new, and then goes back to the last
//!   choice.
//! - A random walk prefers successors that are open, and events that it has rarely taken, because
//!   most choices lead to states that it has seen many times. Every other walk begins at an open
//!   state.
//! - A swarm repeatedly takes a random walk and then continues depth first for a while, so that it
//!   explores many regions closely (G. Holzmann, R. Joshi, A. Groce, "Swarm Verification
//!   Techniques", IEEE TSE 37(6), 2011).

use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};

use evc_runtime::rng::Rng;
use evc_runtime::{Loc, Process};

use crate::ids::{EventId, IdVec};
use crate::observer::Observer;
use crate::property::Faults;
use crate::report::{Counterexample, Coverage, Limit, Progress, Report, Verdict, Violation};
use crate::search::breadth_first::{Options, Reduction};
use crate::search::witness::WitnessSearch;
use crate::space::collapse::Successors;
use crate::space::expand::StateExpander;
use crate::space::legitimacy::Legitimacy;
use crate::space::state_table::StateTable;
use crate::space::steps::TransitionCache;
use crate::system::System;

#[cfg(test)]
mod tests;

/// How a search selects the next state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    /// Depth first. With a non-zero seed, successors are tried in a random order.
    Depth,
    /// A random successor, until the run ends.
    Random,
    /// Random successors for a while, then depth first.
    Swarm,
}

/// The number of states explored between two progress reports.
const PROGRESS_STATES: u64 = 1024;

/// The number of consecutive steps without anything new after which a random search ends.
const FRUITLESS_STEPS_MAX: u64 = 1 << 16;

/// The maximum length of a random walk if the options do not limit the depth: some runs never end.
const WALK_MAX: u32 = 4096;

/// The number of states that a swarm explores depth first before it starts again.
const DEPTH_FIRST_STATES: u64 = 2048;

/// The factor by which a random walk prefers successors that are not yet fully explored.
const OPEN_WEIGHT: u64 = 64;

/// Checks `system` like [`explore_with_observer`](crate::explore_with_observer), but visits states
/// depth first or at random, as `strategy` selects. `seed` determines all random choices. The
/// search ends when all states are visited, a violation is found, a limit is reached, or a random
/// search has found nothing new for a long time. Counterexamples are not shortened.
///
/// The only reduction used is the bisimulation quotient, because the paths of this search must be
/// real runs.
pub fn explore_with_strategy<P: Process>(
    system: &System<P>,
    observer: &mut dyn Observer<P>,
    Reduction { quotient, .. }: Reduction<'_, P>,
    strategy: Strategy,
    seed: u64,
    options: &Options,
    progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Report<P::Msg> {
    let (mut cache, initial) = TransitionCache::new(system);
    if let Some(quotient) = quotient {
        cache.use_quotient(quotient);
    }
    cache.keep_idle_messages();
    let (expander, mut row) = StateExpander::from_cache(cache, &initial);
    if observer.rules().has_stages() {
        WitnessSearch::add_first_stage(&mut row, &expander.collapsed);
    }
    let mut marks = observer.rules().initial_marks();
    // An additional mark records that a state was explored at all.
    marks.push(1);
    let mut walker = Walker {
        expander,
        legitimacy: Legitimacy::default(),
        rows: StateTable::new(row.len()),
        words: marks.len(),
        needed: Vec::new(),
        explored: Vec::new(),
        open: 0,
        runs: Vec::new(),
        frontier: Vec::new(),
        taken: IdVec::default(),
        path: Vec::new(),
        found: Successors::default(),
        rng: Rng::new(seed),
        fruitless_steps: 0,
        expansions: 0,
        coverage: Coverage::default(),
        observer,
        options,
        progress,
    };
    let first = Step { state: 0, event: None, marks, next: 0, offset: 0, run: Some(0) };
    walker.record_reached(&row, None, &first.marks);
    let verdict = match walker.run_strategy(strategy, seed, &first) {
        ControlFlow::Continue(()) if !walker.observer.rules().due_marks().is_empty() => {
            Verdict::Incomplete(Limit::Endless)
        }
        ControlFlow::Continue(()) => Verdict::Verified,
        ControlFlow::Break(End::Limit(limit)) => Verdict::Incomplete(limit),
        ControlFlow::Break(End::Violated(violation, event)) => {
            let events = walker.path.iter().filter_map(|step| step.event).chain(event);
            let choices = events.map(|event| walker.expander.choice(event)).collect();
            Verdict::Violated(Counterexample { violation, choices, is_shortest: false })
        }
    };
    let states = walker.rows.len();
    let coverage = Coverage { states, unexplored: walker.open, ..walker.coverage };
    Report { verdict, coverage }
}

/// Why a search ends.
enum End {
    Limit(Limit),
    /// The violation is in the last state of the path, or at the given event from that state.
    Violated(Violation, Option<EventId>),
}

/// A state on the path.
#[derive(Clone)]
struct Step {
    state: u32,
    /// The event that led to this state, or `None` for the initial state.
    event: Option<EventId>,
    /// The marks of the path.
    marks: Vec<u64>,
    /// The number of successors that were tried.
    next: usize,
    /// The index of the successor to try first, modulo the number of successors.
    offset: u64,
    /// The ID of the stored run that ends here, if there is one.
    run: Option<u32>,
}

/// The state of a depth-first, random or swarm search, which follows one path at a time.
struct Walker<'a, 's, P: Process> {
    expander: StateExpander<'s, P>,
    legitimacy: Legitimacy,
    rows: StateTable,
    /// The number of words that the marks of a state take.
    words: usize,
    /// For each state, the marks with which some run reaches it, and those with which it was
    /// explored.
    needed: Vec<u64>,
    explored: Vec<u64>,
    /// The number of open states.
    open: u64,
    /// The runs that found something new, as a tree: each entry holds the ID of the run that it
    /// extends, and its last event. IDs start at 1, and run 0 is the empty run.
    runs: Vec<(u32, EventId)>,
    /// States that were open when they were found, each with the run that reached it.
    frontier: Vec<(u32, u32)>,
    /// The number of times that each event was taken at random.
    taken: IdVec<EventId, u32>,
    path: Vec<Step>,
    /// The successors of the last state of the path.
    found: Successors,
    rng: Rng,
    /// The number of consecutive steps that found nothing new.
    fruitless_steps: u64,
    /// The number of state expansions. A state that is explored again counts again.
    expansions: u64,
    coverage: Coverage,
    observer: &'a mut dyn Observer<P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
}

impl<P: Process> Walker<'_, '_, P> {
    /// Runs rounds of `strategy` from the initial step `first`, until no state is open, a violation
    /// is found or a limit is reached.
    fn run_strategy(&mut self, strategy: Strategy, seed: u64, first: &Step) -> ControlFlow<End> {
        let row = self.rows.get(first.state).to_vec();
        self.check_legitimacy(&row, None)?;
        let longest = self.options.depth_max.unwrap_or(WALK_MAX);
        for round in 0_u64.. {
            self.path.clear();
            self.path.push(first.clone());
            if round % 2 == 1 {
                self.replay_to_open_state()?;
            }
            match strategy {
                Strategy::Depth => self.explore_depth_first(u64::MAX, seed != 0)?,
                // Even a walk without steps has to explore the initial state.
                Strategy::Random => self.walk_randomly(longest.max(1))?,
                Strategy::Swarm => {
                    let depth = self.coverage.depth.min(longest);
                    let length = self.rng.below(u64::from(depth) + 1) as u32;
                    self.walk_randomly(length)?;
                    self.explore_depth_first(DEPTH_FIRST_STATES, true)?;
                }
            }
            match (strategy, self.options.depth_max) {
                _ if self.open == 0 => break,
                (Strategy::Depth, Some(max)) | (_, Some(max @ 0)) => {
                    return ControlFlow::Break(End::Limit(Limit::Depth(max)));
                }
                _ if self.fruitless_steps > FRUITLESS_STEPS_MAX => {
                    return ControlFlow::Break(End::Limit(Limit::Vain(FRUITLESS_STEPS_MAX)));
                }
                _ => {}
            }
        }
        ControlFlow::Continue(())
    }

    /// Extends the path by replaying the stored run to a randomly chosen state that is not yet
    /// fully explored.
    fn replay_to_open_state(&mut self) -> ControlFlow<End> {
        let mut events_back = Vec::new();
        while events_back.is_empty() && !self.frontier.is_empty() {
            let at = self.rng.below(self.frontier.len() as u64) as usize;
            let (state, mut run) = self.frontier.swap_remove(at);
            while self.is_open(state) && run > 0 {
                let (before, event) = self.runs[run as usize - 1];
                events_back.push(event);
                run = before;
            }
        }
        for event in events_back.into_iter().rev() {
            self.expand_last_state()?;
            let at = self.found.events.iter().position(|other| *other == event);
            let at = at.expect("an event that was possible in a state is possible again");
            if self.is_at_depth_limit() {
                break;
            }
            self.push_step(self.step_to_successor(at));
        }
        ControlFlow::Continue(())
    }

    /// Explores depth first from the end of the path, for at most `states_max` states. If
    /// `is_random`, it begins with a random successor of each state.
    fn explore_depth_first(&mut self, states_max: u64, is_random: bool) -> ControlFlow<End> {
        let base = self.path.len();
        let end = self.expansions.saturating_add(states_max);
        while self.path.len() >= base && self.expansions < end && self.open > 0 {
            self.expand_last_state()?;
            let is_deep = self.is_at_depth_limit();
            let count = self.found.events.len();
            let next = (0..count).find_map(|_| {
                let last = self.path.last_mut().filter(|last| last.next < count && !is_deep)?;
                let at = (last.offset as usize + last.next) % count;
                last.next += 1;
                Some(self.step_to_successor(at)).filter(|step| !self.is_explored(step))
            });
            match next {
                Some(mut step) => {
                    step.offset = if is_random { self.rng.below(1 << 16) } else { 0 };
                    self.push_step(step);
                }
                None => {
                    self.path.pop();
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// Takes up to `steps` random steps.
    fn walk_randomly(&mut self, steps: u32) -> ControlFlow<End> {
        for _ in 0..steps {
            self.expand_last_state()?;
            if self.is_at_depth_limit() {
                break;
            }
            let count = self.found.events.len();
            let weighted = (0..count).map(|at| self.step_to_successor(at));
            let weighted: Vec<_> =
                weighted.map(|step| (self.selection_weight(&step), step)).collect();
            let mut drawn = self.rng.below(weighted.iter().map(|(weight, _)| weight).sum());
            let chosen = weighted.into_iter().find(|(weight, _)| {
                let is_drawn = drawn < *weight;
                drawn = drawn.saturating_sub(*weight);
                is_drawn
            });
            // There is no successor.
            let Some((_, step)) = chosen else { break };
            let event = step.event.expect("an event leads to each successor");
            *self.taken.get_or_default(event) += 1;
            self.push_step(step);
        }
        ControlFlow::Continue(())
    }

    /// Returns the weight with which a random walk picks `step`. Rarely taken events and unexplored
    /// successors weigh more.
    fn selection_weight(&self, step: &Step) -> u64 {
        // `taken` has no entries beyond the highest event ID that was taken.
        let taken = step.event.and_then(|event| self.taken.get(event)).map_or(0, |taken| *taken);
        let open = if self.is_explored(step) { 1 } else { OPEN_WEIGHT };
        ((1 << 20) / (u64::from(taken) + 1)).max(1) * open
    }

    /// Appends `step` to the path, and updates the maximum depth.
    fn push_step(&mut self, step: Step) {
        self.path.push(step);
        self.coverage.depth = self.coverage.depth.max(self.path.len() as u32 - 1);
    }

    fn is_at_depth_limit(&self) -> bool {
        self.options.depth_max.is_some_and(|max| self.path.len() as u64 > u64::from(max))
    }

    /// Returns the step to the successor with index `at` of the path's last state, with the marks
    /// updated by the step's labels.
    fn step_to_successor(&self, at: usize) -> Step {
        let last = self.path.last().expect("a path has its first state");
        let width = self.rows.width();
        let state = self.rows.find(&self.found.rows[at * width..(at + 1) * width]);
        let state = state.expect("the successors of an explored state are stored");
        let event = self.found.events[at];
        let mut marks = last.marks.clone();
        for label in self.expander.labels(event) {
            self.observer.rules().update_marks(*label, &mut marks);
        }
        Step { state, event: Some(event), marks, next: 0, offset: 0, run: None }
    }

    /// Computes the successors of the path's last state. If the state was not yet explored with all
    /// marks of the path, also checks for violations and records the successors.
    fn expand_last_state(&mut self) -> ControlFlow<End> {
        let last = self.path.last().expect("a path has its first state").clone();
        let row = self.rows.get(last.state).to_vec();
        self.expander.compute_successors(&row, self.observer, &mut self.found);
        if self.observer.rules().has_stages() {
            self.advance_stages()?;
        }
        if self.is_explored(&last) {
            self.fruitless_steps += u64::from(last.next == 0);
            return ControlFlow::Continue(());
        }
        self.fruitless_steps = 0;
        self.check_limits()?;
        let is_new = self.explored[last.state as usize * self.words + self.words - 1] == 0;
        self.expansions += 1;
        let events = self.found.events.clone();
        let rows = self.found.rows.clone();
        let is_cut = self.expander.is_cut(&row);
        self.coverage.quiescent += u64::from(is_new && events.is_empty() && !is_cut);
        let arriving = events
            .iter()
            .filter(|event| self.expander.due_message(**event, self.observer).is_some());
        let nodes: BTreeSet<Loc> =
            arriving.map(|event| self.expander.event_location(*event)).collect();
        if !is_cut
            && self.observer.rules().stops().allow(&nodes)
            && let Some(mark) = self.observer.rules().first_set_due_mark(&last.marks)
        {
            return ControlFlow::Break(End::Violated(Violation::Due(mark), None));
        }
        // A row is empty if no node takes steps.
        let width = row.len();
        for (at, event) in events.iter().enumerate() {
            let row = &rows[at * width..(at + 1) * width];
            self.coverage.transitions += u64::from(is_new);
            if let Some(fault) = self.expander.fault(*event) {
                self.coverage.faults += u64::from(is_new);
                if self.options.faults == Faults::Violations {
                    let violation = Violation::Fault(fault.clone());
                    return ControlFlow::Break(End::Violated(violation, Some(*event)));
                }
            }
            let mut marks = last.marks.clone();
            for label in self.expander.labels(*event) {
                let rules = self.observer.rules();
                if let Some(bad_transition) = rules.bad_transitions(*label, &marks).next() {
                    let violation = Violation::BadTransition(bad_transition);
                    return ControlFlow::Break(End::Violated(violation, Some(*event)));
                }
                rules.update_marks(*label, &mut marks);
            }
            self.check_legitimacy(row, Some(*event))?;
            self.record_reached(row, Some(*event), &marks);
        }
        self.record_marks(last.state, &last.marks, true);
        ControlFlow::Continue(())
    }

    /// Sets the automaton state (stage) of each successor according to its event. Ends the search
    /// with a violation if the automaton rejects an event.
    fn advance_stages(&mut self) -> ControlFlow<End> {
        let Successors { rows, events, .. } = &mut self.found;
        for (row, event) in rows.chunks_exact_mut(self.rows.width()).zip(events) {
            let stage = row.last_mut().expect("a row ends with its stage");
            let labels = self.expander.labels(*event);
            for label in labels {
                if !self.observer.rules().knows_step(*stage, *label) {
                    self.observer.extend_monitor(*stage, *label);
                }
            }
            match self.observer.rules().stage_after(*stage, labels) {
                Some(after) => *stage = after,
                None => return ControlFlow::Break(End::Violated(Violation::Refusal, Some(*event))),
            }
        }
        ControlFlow::Continue(())
    }

    /// Ends the search if the state judge rejects `row`, the state that `event` leads to from the
    /// end of the path.
    fn check_legitimacy(&mut self, row: &[u32], event: Option<EventId>) -> ControlFlow<End> {
        let Some(judge) = self.observer.state_judge() else { return ControlFlow::Continue(()) };
        let StateExpander { cache, collapsed, .. } = &self.expander;
        let undelivered = collapsed.undelivered_messages(row);
        match self.legitimacy.check_state(
            collapsed.node_components(row),
            undelivered,
            cache,
            collapsed,
            judge,
        ) {
            Some(violation) => ControlFlow::Break(End::Violated(violation, event)),
            None => ControlFlow::Continue(()),
        }
    }

    /// Records that the path, extended by `event`, reaches the state `row` with `marks`. `event` is
    /// `None` for the initial state.
    fn record_reached(&mut self, row: &[u32], event: Option<EventId>, marks: &[u64]) {
        let state = self.rows.intern(row);
        let len = self.rows.len() as usize * self.words;
        self.needed.resize(len, 0);
        self.explored.resize(len, 0);
        let needed = &self.needed[self.mark_range(state)];
        if needed.iter().zip(marks).any(|(needed, word)| word & !needed != 0) {
            let run = event.map_or(0, |event| {
                let run = self.store_path_as_run();
                self.store_extended_run(run, event)
            });
            self.frontier.push((state, run));
            self.record_marks(state, marks, false);
        }
    }

    /// Stores the current path as a run, unless it is already stored, and returns the run's ID.
    fn store_path_as_run(&mut self) -> u32 {
        let mut runs = self.path.iter().enumerate().rev();
        let known = runs.find_map(|(at, step)| Some((at, step.run?)));
        let (known, mut run) = known.expect("a path begins with the initial state and its run");
        for at in known + 1..self.path.len() {
            let event = self.path[at].event.expect("an event leads to each successor");
            run = self.store_extended_run(run, event);
            self.path[at].run = Some(run);
        }
        run
    }

    /// Stores `run` extended by `event` as a new run, and returns its ID.
    fn store_extended_run(&mut self, run: u32, event: EventId) -> u32 {
        self.runs.push((run, event));
        self.runs.len() as u32
    }

    /// Records that `state` was explored with `marks` if `is_explored`, or else that it can be
    /// reached with them. Updates the number of open states.
    fn record_marks(&mut self, state: u32, marks: &[u64], is_explored: bool) {
        let was_open = self.is_open(state);
        let words = self.mark_range(state);
        let all = if is_explored { &mut self.explored } else { &mut self.needed };
        all[words].iter_mut().zip(marks).for_each(|(old, new)| *old |= new);
        match (was_open, self.is_open(state)) {
            (false, true) => self.open += 1,
            (true, false) => self.open -= 1,
            _ => {}
        }
    }

    /// Returns the range of words that hold the marks of `state` in `needed` and `explored`.
    fn mark_range(&self, state: u32) -> Range<usize> {
        state as usize * self.words..(state as usize + 1) * self.words
    }

    /// Returns whether some run reaches `state` with a mark with which it has not been explored.
    fn is_open(&self, state: u32) -> bool {
        let [needed, explored] =
            [&self.needed, &self.explored].map(|all| &all[self.mark_range(state)]);
        needed.iter().zip(explored).any(|(needed, explored)| needed & !explored != 0)
    }

    /// Whether the state of a step was explored with its marks.
    fn is_explored(&self, step: &Step) -> bool {
        let explored = &self.explored[self.mark_range(step.state)];
        explored.iter().zip(&step.marks).all(|(explored, word)| word & !explored == 0)
    }

    /// Ends the search if a limit is reached, and reports the progress from time to time.
    fn check_limits(&mut self) -> ControlFlow<End> {
        let states = self.rows.len();
        let memory_bytes = self.bytes();
        let limit = if self.options.states_max.is_some_and(|max| states > max) {
            self.options.states_max.map(Limit::States)
        } else if !self.rows.has_room(1 << 16) || !self.expander.has_room() {
            Some(Limit::States(states))
        } else if memory_bytes > self.options.memory_max_bytes {
            Some(Limit::Memory(self.options.memory_max_bytes))
        } else if self.observer.should_stop_search(states) {
            Some(Limit::Observer)
        } else if self.expansions.is_multiple_of(PROGRESS_STATES) {
            let progress = Progress {
                states,
                transitions: self.coverage.transitions,
                depth: self.path.len() as u32,
                waiting: self.open,
                memory_bytes,
                observer_work: self.observer.work_done(),
            };
            (self.progress)(&progress).is_break().then_some(Limit::Stopped)
        } else {
            None
        };
        limit.map_or(ControlFlow::Continue(()), |limit| ControlFlow::Break(End::Limit(limit)))
    }

    /// Returns the memory in use, in bytes.
    fn bytes(&self) -> u64 {
        let marks = (self.needed.capacity() + self.explored.capacity()) * size_of::<u64>();
        let path = self.path.capacity() * (size_of::<Step>() + self.words * size_of::<u64>());
        let runs = (self.runs.capacity() + self.frontier.capacity()) * size_of::<(u32, u32)>();
        let caches = self.expander.bytes() + self.legitimacy.bytes();
        self.rows.bytes() + caches + (marks + path + runs) as u64
    }
}
