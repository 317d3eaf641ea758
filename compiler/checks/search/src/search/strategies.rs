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
    /// Depth first. With another seed than 0, it tries the successors in a random order.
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

/// The factor by which successors with something unexplored are preferred.
const OPEN_WEIGHT: u64 = 64;

/// Visits the states of a system in another order than [`watch`](crate::watch); the seed determines
/// all random choices. The search ends when all states are visited, a violation is found, a limit
/// is reached, or a random search has found nothing new for a long time. Counterexamples are not
/// shortened.
///
/// Of the reductions, it uses only the quotient, because its paths have to be runs.
pub fn explore_with<P: Process>(
    system: &System<P>,
    observer: &mut dyn Observer<P>,
    Reduction { quotient, .. }: Reduction<'_, P>,
    strategy: Strategy,
    seed: u64,
    options: &Options,
    progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Report<P::Msg> {
    let (mut cache, initial) = TransitionCache::new(system);
    quotient.into_iter().for_each(|quotient| cache.reduce(quotient));
    cache.keep_idle_messages();
    let (expander, mut row) = StateExpander::of(cache, &initial);
    if observer.rules().has_stages() {
        WitnessSearch::add_first_stage(&mut row, &expander.collapsed);
    }
    let mut marks = observer.rules().initial();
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
    walker.reach(&row, None, &first.marks);
    let verdict = match walker.go(strategy, seed, &first) {
        ControlFlow::Continue(()) if !walker.observer.rules().all_due().is_empty() => {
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
    /// The violation is at the end of the path, or at that event after it.
    Violated(Violation, Option<EventId>),
}

/// A state on the path.
#[derive(Clone)]
struct Step {
    state: u32,
    /// The event that led to it; the initial state has none.
    event: Option<EventId>,
    /// The marks of the path.
    marks: Vec<u64>,
    /// The number of successors that were tried.
    next: usize,
    /// The successor to begin with.
    offset: u64,
    /// The number of the run that ends here, if it has one.
    run: Option<u32>,
}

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
    /// Runs that found something new, as a tree: each entry is the run that it extends and its last
    /// event. They are numbered from 1; run 0 has no event.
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
    /// The number of explorations; a state counts each time.
    expansions: u64,
    coverage: Coverage,
    observer: &'a mut dyn Observer<P>,
    options: &'a Options,
    progress: &'a mut dyn FnMut(&Progress) -> ControlFlow<()>,
}

impl<P: Process> Walker<'_, '_, P> {
    fn go(&mut self, strategy: Strategy, seed: u64, first: &Step) -> ControlFlow<End> {
        let row = self.rows.get(first.state).to_vec();
        self.test(&row, None)?;
        let longest = self.options.depth_max.unwrap_or(WALK_MAX);
        for round in 0_u64.. {
            self.path.clear();
            self.path.push(first.clone());
            if round % 2 == 1 {
                self.return_to_open()?;
            }
            match strategy {
                Strategy::Depth => self.depth_first(u64::MAX, seed != 0)?,
                // Even a walk without steps has to explore the initial state.
                Strategy::Random => self.walk(longest.max(1))?,
                Strategy::Swarm => {
                    let depth = self.coverage.depth.min(longest);
                    let length = self.rng.below(u64::from(depth) + 1) as u32;
                    self.walk(length)?;
                    self.depth_first(DEPTH_FIRST_STATES, true)?;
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

    /// Replays the run to a random open state.
    fn return_to_open(&mut self) -> ControlFlow<End> {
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
            self.expand()?;
            let at = self.found.events.iter().position(|other| *other == event);
            let at = at.expect("an event that was possible in a state is possible again");
            if self.is_deep() {
                break;
            }
            self.enter(self.step(at));
        }
        ControlFlow::Continue(())
    }

    /// Explores depth first from the end of the path, for at most `states_max` states. If
    /// `is_random`, it begins with a random successor of each state.
    fn depth_first(&mut self, states_max: u64, is_random: bool) -> ControlFlow<End> {
        let base = self.path.len();
        let end = self.expansions.saturating_add(states_max);
        while self.path.len() >= base && self.expansions < end && self.open > 0 {
            self.expand()?;
            let is_deep = self.is_deep();
            let count = self.found.events.len();
            let next = (0..count).find_map(|_| {
                let last = self.path.last_mut().filter(|last| last.next < count && !is_deep)?;
                let at = (last.offset as usize + last.next) % count;
                last.next += 1;
                Some(self.step(at)).filter(|step| !self.is_explored(step))
            });
            match next {
                Some(mut step) => {
                    step.offset = if is_random { self.rng.below(1 << 16) } else { 0 };
                    self.enter(step);
                }
                None => {
                    self.path.pop();
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// Takes up to `steps` random steps.
    fn walk(&mut self, steps: u32) -> ControlFlow<End> {
        for _ in 0..steps {
            self.expand()?;
            if self.is_deep() {
                break;
            }
            let count = self.found.events.len();
            let weighted = (0..count).map(|at| self.step(at));
            let weighted: Vec<_> = weighted.map(|step| (self.weight(&step), step)).collect();
            let mut drawn = self.rng.below(weighted.iter().map(|(weight, _)| weight).sum());
            let chosen = weighted.into_iter().find(|(weight, _)| {
                let is_drawn = drawn < *weight;
                drawn = drawn.saturating_sub(*weight);
                is_drawn
            });
            // There is no successor.
            let Some((_, step)) = chosen else { break };
            let event = step.event.expect("an event leads to each successor");
            *self.taken.or_default(event) += 1;
            self.enter(step);
        }
        ControlFlow::Continue(())
    }

    fn weight(&self, step: &Step) -> u64 {
        // The list ends with the greatest event that was taken.
        let taken = step.event.and_then(|event| self.taken.get(event)).map_or(0, |taken| *taken);
        let open = if self.is_explored(step) { 1 } else { OPEN_WEIGHT };
        ((1 << 20) / (u64::from(taken) + 1)).max(1) * open
    }

    fn enter(&mut self, step: Step) {
        self.path.push(step);
        self.coverage.depth = self.coverage.depth.max(self.path.len() as u32 - 1);
    }

    fn is_deep(&self) -> bool {
        self.options.depth_max.is_some_and(|max| self.path.len() as u64 > u64::from(max))
    }

    /// The step to a successor of the last state, with the marks of the path.
    fn step(&self, at: usize) -> Step {
        let last = self.path.last().expect("a path has its first state");
        let width = self.rows.width();
        let state = self.rows.find(&self.found.rows[at * width..(at + 1) * width]);
        let state = state.expect("the successors of an explored state are stored");
        let event = self.found.events[at];
        let mut marks = last.marks.clone();
        for label in self.expander.labels(event) {
            self.observer.rules().follow(*label, &mut marks);
        }
        Step { state, event: Some(event), marks, next: 0, offset: 0, run: None }
    }

    /// Computes the successors of the last state. If the state was not explored with all marks of
    /// the path, also checks for violations.
    fn expand(&mut self) -> ControlFlow<End> {
        let last = self.path.last().expect("a path has its first state").clone();
        let row = self.rows.get(last.state).to_vec();
        self.expander.successors(&row, self.observer, &mut self.found);
        if self.observer.rules().has_stages() {
            self.advance_stages()?;
        }
        if self.is_explored(&last) {
            self.fruitless_steps += u64::from(last.next == 0);
            return ControlFlow::Continue(());
        }
        self.fruitless_steps = 0;
        self.stop()?;
        let is_new = self.explored[last.state as usize * self.words + self.words - 1] == 0;
        self.expansions += 1;
        let events = self.found.events.clone();
        let rows = self.found.rows.clone();
        let is_cut = self.expander.is_cut(&row);
        self.coverage.quiescent += u64::from(is_new && events.is_empty() && !is_cut);
        let arriving =
            events.iter().filter(|event| self.expander.due(**event, self.observer).is_some());
        let nodes: BTreeSet<Loc> = arriving.map(|event| self.expander.node(*event)).collect();
        if !is_cut
            && self.observer.rules().stops().allow(&nodes)
            && let Some(mark) = self.observer.rules().first_due(&last.marks)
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
                rules.follow(*label, &mut marks);
            }
            self.test(row, Some(*event))?;
            self.reach(row, Some(*event), &marks);
        }
        self.note(last.state, &last.marks, true);
        ControlFlow::Continue(())
    }

    /// Gives each successor the stage after its event, unless the automaton refuses that event.
    fn advance_stages(&mut self) -> ControlFlow<End> {
        let Successors { rows, events, .. } = &mut self.found;
        for (row, event) in rows.chunks_exact_mut(self.rows.width()).zip(events) {
            let stage = row.last_mut().expect("a row ends with its stage");
            let labels = self.expander.labels(*event);
            for label in labels {
                if !self.observer.rules().knows_step(*stage, *label) {
                    self.observer.extend(*stage, *label);
                }
            }
            match self.observer.rules().refined(*stage, labels) {
                Some(after) => *stage = after,
                None => return ControlFlow::Break(End::Violated(Violation::Refusal, Some(*event))),
            }
        }
        ControlFlow::Continue(())
    }

    /// Ends the search if the state after the path and an event is illegitimate.
    fn test(&mut self, row: &[u32], event: Option<EventId>) -> ControlFlow<End> {
        let Some(judge) = self.observer.state_judge() else { return ControlFlow::Continue(()) };
        let StateExpander { cache, collapsed, .. } = &self.expander;
        let undelivered = collapsed.undelivered(row);
        match self.legitimacy.test(collapsed.nodes_of(row), undelivered, cache, collapsed, judge) {
            Some(violation) => ControlFlow::Break(End::Violated(violation, event)),
            None => ControlFlow::Continue(()),
        }
    }

    /// Records that the path reaches a state with those marks by an event; no event leads to the
    /// initial state.
    fn reach(&mut self, row: &[u32], event: Option<EventId>, marks: &[u64]) {
        let state = self.rows.number(row);
        let len = self.rows.len() as usize * self.words;
        self.needed.resize(len, 0);
        self.explored.resize(len, 0);
        let needed = &self.needed[self.words_of(state)];
        if needed.iter().zip(marks).any(|(needed, word)| word & !needed != 0) {
            let run = event.map_or(0, |event| {
                let run = self.run();
                self.extended(run, event)
            });
            self.frontier.push((state, run));
            self.note(state, marks, false);
        }
    }

    /// The number of the run along the path, which is stored if necessary.
    fn run(&mut self) -> u32 {
        let mut runs = self.path.iter().enumerate().rev();
        let known = runs.find_map(|(at, step)| Some((at, step.run?)));
        let (known, mut run) = known.expect("a path begins with the initial state and its run");
        for at in known + 1..self.path.len() {
            let event = self.path[at].event.expect("an event leads to each successor");
            run = self.extended(run, event);
            self.path[at].run = Some(run);
        }
        run
    }

    /// Stores a run with one more event, and returns its number.
    fn extended(&mut self, run: u32, event: EventId) -> u32 {
        self.runs.push((run, event));
        self.runs.len() as u32
    }

    /// Adds marks to those with which a state can be reached, or to those with which it was
    /// explored.
    fn note(&mut self, state: u32, marks: &[u64], is_explored: bool) {
        let was_open = self.is_open(state);
        let words = self.words_of(state);
        let all = if is_explored { &mut self.explored } else { &mut self.needed };
        all[words].iter_mut().zip(marks).for_each(|(old, new)| *old |= new);
        match (was_open, self.is_open(state)) {
            (false, true) => self.open += 1,
            (true, false) => self.open -= 1,
            _ => {}
        }
    }

    /// The range of a state's marks.
    fn words_of(&self, state: u32) -> Range<usize> {
        state as usize * self.words..(state as usize + 1) * self.words
    }

    fn is_open(&self, state: u32) -> bool {
        let [needed, explored] =
            [&self.needed, &self.explored].map(|all| &all[self.words_of(state)]);
        needed.iter().zip(explored).any(|(needed, explored)| needed & !explored != 0)
    }

    /// Whether the state of a step was explored with its marks.
    fn is_explored(&self, step: &Step) -> bool {
        let explored = &self.explored[self.words_of(step.state)];
        explored.iter().zip(&step.marks).all(|(explored, word)| word & !explored == 0)
    }

    /// Ends the search if a limit is reached, and reports the progress from time to time.
    fn stop(&mut self) -> ControlFlow<End> {
        let states = self.rows.len();
        let memory_bytes = self.bytes();
        let limit = if self.options.states_max.is_some_and(|max| states > max) {
            self.options.states_max.map(Limit::States)
        } else if !self.rows.has_room(1 << 16) || !self.expander.has_room() {
            Some(Limit::States(states))
        } else if memory_bytes > self.options.memory_max_bytes {
            Some(Limit::Memory(self.options.memory_max_bytes))
        } else if self.observer.has_enough(states) {
            Some(Limit::Observer)
        } else if self.expansions.is_multiple_of(PROGRESS_STATES) {
            let progress = Progress {
                states,
                transitions: self.coverage.transitions,
                depth: self.path.len() as u32,
                waiting: self.open,
                memory_bytes,
                observer_work: self.observer.work(),
            };
            (self.progress)(&progress).is_break().then_some(Limit::Stopped)
        } else {
            None
        };
        limit.map_or(ControlFlow::Continue(()), |limit| ControlFlow::Break(End::Limit(limit)))
    }

    fn bytes(&self) -> u64 {
        let marks = (self.needed.capacity() + self.explored.capacity()) * size_of::<u64>();
        let path = self.path.capacity() * (size_of::<Step>() + self.words * size_of::<u64>());
        let runs = (self.runs.capacity() + self.frontier.capacity()) * size_of::<(u32, u32)>();
        let caches = self.expander.bytes() + self.legitimacy.bytes();
        self.rows.bytes() + caches + (marks + path + runs) as u64
    }
}
