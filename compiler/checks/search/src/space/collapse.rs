//! Collapse compression: a state is a row of component numbers, one for each node and one for the
//! environment's budgets, timing and facts.
//!
//! A step of a process changes the component of its node and adds the messages that it sends to the
//! components of others. Both results are cached, so computing a successor takes a few table
//! look-ups, whatever the processes are and whichever engine runs them.
//! [`CollapsedStates::append_successors`] only reads, so many threads can explore at the same time.
//! It reports missing cache entries, which are [computed](CollapsedStates::compute_missing_entry)
//! between batches.

use std::collections::BTreeMap;

use evc_runtime::{Fault, Process};
use fixedbitset::FixedBitSet;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use crate::ids::{
    ColumnId, ComponentId, EffectId, EventId, Id as _, IdVec, LabelId, MessageId, NodeId,
    NodeState, OutcomeId, ProcessId, component_at, component_messages,
};
use crate::lies::Fact;
use crate::model::{Delays, Links, Network};
use crate::space::addition::Addition;
use crate::space::channel::time_until_next_event;
use crate::space::clock::Clock;
use crate::space::component::{ComponentTable, LocalTransition};
use crate::space::environment;
use crate::space::hash_index::{append_row, with_width};
use crate::space::kind::Kind;
use crate::space::packed::{BUDGETS, PackedState};
use crate::space::steps::TransitionCache;

mod internal;
mod lies;
#[cfg(test)]
mod tests;
mod transitions;

/// The part of a transition that does not depend on the component of the node at which it happens.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Event {
    /// The kind of choice.
    pub(crate) kind: Kind,
    /// The message or action that is handled or lost. An event without one uses the boot message of
    /// its node.
    pub(crate) pending: MessageId,
    /// Whether the step fails at run time.
    pub(crate) faults: bool,
    /// The budget bits that the transition requires.
    needs: u8,
    /// The index range of the event's changes to other components. `labels` is the index range of
    /// its labels.
    additions: (u32, u32),
    labels: (u32, u32),
    /// The index range of the facts that Byzantine nodes must know for this event.
    facts: (u32, u32),
}

/// The cause of an event, which distinguishes events of one kind with the same message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Cause {
    /// No process takes a step.
    Nothing,
    /// A cached step.
    Step(OutcomeId),
    /// An action whose steps are not cached. Millions of steps can have the same effect.
    Action(EffectId),
}

/// A cache entry that has not been computed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Missing {
    pub(crate) column: ColumnId,
    pub(crate) component: ComponentId,
    pub(crate) what: MissingEntry,
}

/// A missing cache entry of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MissingEntry {
    /// The component's local transitions.
    Steps,
    /// The component's transactions.
    Transactions,
    /// The component after a change from outside.
    After(Addition),
    /// The stage of the observer's automaton after a label of one of its steps.
    Stage(u32, LabelId),
}

/// A buffer that collects the successors of one or more states.
#[derive(Default)]
pub(crate) struct Successors {
    /// The rows of the successors, concatenated.
    pub(crate) rows: Vec<u32>,
    /// For each successor, the event that leads to it.
    pub(crate) events: Vec<EventId>,
    /// The missing cache entries; without them the successors are incomplete.
    pub(crate) missing: Vec<Missing>,
    /// The facts that Byzantine nodes know in the state whose successors are being computed.
    known_facts: FixedBitSet,
    /// Whether transitions after which time passes are left out.
    pub(crate) omits_waiting: bool,
    /// The events that a deadline holds back, or `None` if the caller does not collect them.
    pub(crate) held_back: Option<Vec<EventId>>,
}

/// The table of all components that a search has found.
pub(crate) struct CollapsedStates {
    /// The component table of each node, followed by the table of the environment.
    columns: IdVec<ColumnId, ComponentTable>,
    nodes: usize,
    width: usize,
    events: IdVec<EventId, Event>,
    numbers: HashMap<(Kind, MessageId, Cause), EventId, FixedState>,
    /// The run-time error of each event that fails.
    faults: BTreeMap<EventId, Fault>,
    /// The facts that Byzantine messages require. Events refer to ranges of this list.
    facts: Vec<Fact>,
    /// The events of actions that send nothing to their own node, by their effects.
    action_events: BTreeMap<EffectId, EventId>,
    additions: Vec<(ColumnId, Addition)>,
    labels: Vec<LabelId>,
    /// For each component of the environment, the bits of the budgets that are left.
    open: IdVec<ComponentId, u8>,
    network: Network,
    /// How long each component stays unchanged, if delays are timed.
    clock: Option<Clock>,
    /// A sentinel component of the environment, which results from a tick that a deadline forbids.
    /// `None` without deadlines.
    refused: Option<ComponentId>,
    /// The maximum length of a node's component in the initial state. `length_max` is the maximum
    /// in any state.
    initial_length_max: usize,
    length_max: usize,
    /// The work spent on long components, as an equivalent number of states.
    work: u64,
    /// The number of steps of actions that the cache has not kept.
    uncached_steps: u64,
}

impl CollapsedStates {
    /// Creates the table, and returns it with the row of the initial state.
    pub(crate) fn new<P: Process>(
        cache: &TransitionCache<'_, P>,
        initial: &PackedState,
    ) -> (Self, Vec<u32>) {
        let network = cache.system().network;
        let nodes = cache.node_count();
        // Without budgets, facts for Byzantine nodes, deadlines and tracked messages, states need
        // no component for the environment.
        let remembers = network.is_harmful()
            || cache.remembers_lies()
            || cache.has_deadlines()
            || cache.system().tracks_messages();
        let mut table = Self {
            columns: (0..=nodes).map(|_| ComponentTable::default()).collect(),
            nodes,
            width: nodes + usize::from(remembers),
            events: IdVec::default(),
            numbers: HashMap::default(),
            faults: BTreeMap::new(),
            facts: Vec::new(),
            action_events: BTreeMap::new(),
            additions: Vec::new(),
            labels: Vec::new(),
            open: IdVec::default(),
            network,
            clock: (network.delays == Delays::Timed).then(|| Clock::new(nodes)),
            refused: None,
            initial_length_max: 0,
            length_max: 0,
            work: 0,
            uncached_steps: 0,
        };
        let row = table.encode_state(cache, initial);
        table.initial_length_max = table.length_max;
        if cache.has_deadlines() {
            table.refused = Some(table.intern_component(
                cache,
                table.environment_column(),
                &environment::REFUSED,
            ));
        }
        (table, row)
    }

    /// The length of a row.
    pub(crate) fn width(&self) -> usize {
        self.width
    }

    /// The length of a row in a witness search, which appends its stage.
    pub(crate) fn witness_width(&self) -> usize {
        self.nodes + 2
    }

    /// Compresses `state` into a row of component IDs, and interns any new components.
    pub(crate) fn encode_state<P: Process>(
        &mut self,
        cache: &TransitionCache<'_, P>,
        state: &PackedState,
    ) -> Vec<u32> {
        let mut rows: IdVec<ColumnId, Vec<u32>> =
            state.nodes.iter().map(|node| vec![node.number()]).collect();
        for (flight, count) in &state.flights {
            let column = cache.destination(*flight).column();
            rows[column].extend((0..*count).map(|_| flight.number()));
        }
        rows.push(environment::encode_environment(state));
        let mut row = Vec::with_capacity(rows.len());
        for (column, component) in rows.entries() {
            row.push(self.intern_component(cache, column, component).number());
        }
        row.truncate(self.width);
        row
    }

    /// Expands the compressed `row` into `state`.
    pub(crate) fn decode_state(&self, row: &[u32], state: &mut PackedState) {
        state.spent = [0; BUDGETS];
        state.nodes.clear();
        state.facts.clear();
        state.flights.clear();
        for (column, collapsed) in self.columns.entries().take(self.width) {
            let component = collapsed.row(component_at(row, column));
            if column == self.environment_column() {
                environment::decode_environment(component, state);
                continue;
            }
            state.nodes.push(NodeState::from_component(component));
            component_messages(component).for_each(|flight| state.push_flight(flight));
        }
        if self.network.links == Links::Unordered {
            state.flights.sort_unstable_by_key(|(flight, _)| *flight);
        }
    }

    /// Returns the tracked messages that are undelivered in the state `row`.
    pub(crate) fn undelivered_messages(
        &self,
        row: &[u32],
    ) -> impl Iterator<Item = MessageId> + Clone + use<'_> {
        let column = self.environment_column();
        let component = (self.width > self.nodes).then(|| component_at(row, column));
        component
            .into_iter()
            .flat_map(move |it| environment::undelivered_messages(self.contents(column, it)))
    }

    /// The column of the environment's components, which is the last one.
    fn environment_column(&self) -> ColumnId {
        ColumnId::new(self.nodes as u32)
    }

    /// The nodes with their tables of components.
    fn node_columns(&self) -> impl Iterator<Item = (NodeId, &ComponentTable)> {
        let all = self.columns.iter().take(self.nodes).enumerate();
        all.map(|(node, table)| (NodeId::new(node as u32), table))
    }

    /// The number of components in a column.
    pub(crate) fn component_count(&self, column: ColumnId) -> usize {
        self.columns[column].len()
    }

    /// The contents of a component in a column.
    pub(crate) fn contents(&self, column: ColumnId, component: ComponentId) -> &[u32] {
        self.columns[column].row(component)
    }

    /// The contents of a node's component.
    pub(crate) fn component(&self, node: NodeId, component: ComponentId) -> &[u32] {
        self.contents(node.column(), component)
    }

    /// Returns the local transitions of each component of `node`. All of them must have been
    /// computed.
    pub(crate) fn all_local_transitions(
        &self,
        node: NodeId,
    ) -> impl Iterator<Item = &[LocalTransition]> {
        let table = &self.columns[node.column()];
        let known = (0..table.len() as u32)
            .map(|component| table.local_transitions(ComponentId::new(component)));
        known.map(|steps| steps.expect("a search has explored every state"))
    }

    /// Returns the ID of the component with the contents `row` in `column`, if it is interned.
    pub(crate) fn find_component(&self, column: ColumnId, row: &[u32]) -> Option<ComponentId> {
        self.columns[column].find(row)
    }

    /// Interns the component `row` in `column`, and returns its ID.
    pub(crate) fn intern_component<P: Process>(
        &mut self,
        cache: &TransitionCache<'_, P>,
        column: ColumnId,
        row: &[u32],
    ) -> ComponentId {
        let number = self.columns[column].intern(row);
        if column == self.environment_column() {
            if self.open.get(number).is_none() {
                self.open.push(environment::remaining_budgets(row, self.network));
            }
            return number;
        }
        self.length_max = self.length_max.max(row.len());
        if let Some(clock) = &mut self.clock {
            let node = NodeId::new(column.number());
            clock.add_component(node, number, time_until_next_event(cache, node, row));
        }
        number
    }

    /// Returns by how many messages the longest component found so far exceeds the longest
    /// component of the initial state.
    pub(crate) fn growth_of_components(&self) -> usize {
        self.length_max - self.initial_length_max
    }

    /// Returns the event whose ID is `number`.
    pub(crate) fn event(&self, number: EventId) -> &Event {
        &self.events[number]
    }

    /// Returns the run-time error of `event`, if its step fails.
    pub(crate) fn fault(&self, event: EventId) -> Option<&Fault> {
        self.faults.get(&event)
    }

    /// The labels of an event.
    pub(crate) fn labels(&self, event: &Event) -> &[LabelId] {
        let (first, end) = event.labels;
        &self.labels[first as usize..end as usize]
    }

    /// Returns whether `event` has no labels and does not fail at run time.
    #[inline(always)]
    pub(crate) fn is_plain(&self, event: EventId) -> bool {
        let Event { labels: (first, end), faults, .. } = self.events[event];
        (first == end) & !faults
    }

    /// Whether any process has taken an action whose step is not cached.
    pub(crate) fn has_uncached_actions(&self) -> bool {
        !self.action_events.is_empty()
    }

    /// Returns the local transition of an action that has `effect` and leaves `process` at `node`
    /// with no messages in flight. Returns `None` unless both the event and the resulting component
    /// are known.
    pub(crate) fn find_action_transition(
        &self,
        node: NodeId,
        process: ProcessId,
        effect: EffectId,
    ) -> Option<LocalTransition> {
        let event = *self.action_events.get(&effect)?;
        let after = self.columns[node.column()].find(&[NodeState::new(process, false).number()])?;
        Some(LocalTransition { after, event })
    }

    /// Appends the successors of the state `row` to `found`, and reports missing cache entries
    /// there.
    pub(crate) fn append_successors(&self, row: &[u32], found: &mut Successors) {
        with_width(
            row.len(),
            #[inline(always)]
            |width| self.successors_with_width(&row[..width], found),
        );
    }

    /// Appends the successors of `row`: one for each local transition whose budgets and facts are
    /// available.
    #[inline(always)]
    fn successors_with_width(&self, row: &[u32], found: &mut Successors) {
        let open = self.remaining_budgets(row);
        self.read_facts(row, &mut found.known_facts);
        for (column, collapsed) in self.columns.entries().take(self.nodes) {
            let component = component_at(row, column);
            let Some(local_transitions) = collapsed.local_transitions(component) else {
                found.missing.push(Missing { column, component, what: MissingEntry::Steps });
                continue;
            };
            for step in local_transitions {
                let event = &self.events[step.event];
                let is_told = |fact: &Fact| found.known_facts.contains(*fact as usize);
                let (first, end) = event.facts;
                let can_be_told =
                    first == end || self.required_facts(step.event).iter().all(is_told);
                if event.needs & !open == 0 && can_be_told {
                    self.append_successor(column, *step, row, found);
                }
            }
        }
    }

    /// Appends the state that results from taking `step` in `column` of the state `row`. Nothing is
    /// appended if a deadline forbids the step, a cache entry is missing, or time passes and
    /// `found` omits such steps.
    #[inline(always)]
    fn append_successor(
        &self,
        column: ColumnId,
        step: LocalTransition,
        row: &[u32],
        found: &mut Successors,
    ) {
        let start = found.rows.len();
        append_row(&mut found.rows, row);
        let made = &mut found.rows[start..];
        made[column.index()] = step.after.number();
        let passes = match (self.apply_additions(&self.events[step.event], made), &self.clock) {
            (Ok(()), Some(clock)) => self.advance_time(clock, made),
            (added, _) => added.map(|()| false),
        };
        let is_refused =
            self.refused.is_some_and(|it| component_at(made, self.environment_column()) == it);
        match passes {
            Ok(_) if is_refused => {
                found.rows.truncate(start);
                if let Some(held) = &mut found.held_back {
                    held.push(step.event);
                }
            }
            Ok(true) if found.omits_waiting => found.rows.truncate(start),
            Ok(_) => found.events.push(step.event),
            Err(missing) => {
                found.rows.truncate(start);
                found.missing.push(missing);
            }
        }
    }

    /// Applies an event's additions to the components of other nodes and of the environment.
    #[inline(always)]
    fn apply_additions(&self, event: &Event, row: &mut [u32]) -> Result<(), Missing> {
        let (first, end) = event.additions;
        for (column, what) in &self.additions[first as usize..end as usize] {
            self.apply_addition(row, *column, *what)?;
        }
        Ok(())
    }

    /// Applies the change `what` to the component in `column` of `row`. Fails if the result is not
    /// cached yet.
    #[inline(always)]
    fn apply_addition(
        &self,
        row: &mut [u32],
        column: ColumnId,
        what: Addition,
    ) -> Result<(), Missing> {
        let component = component_at(row, column);
        let added = self.columns[column].cached_addition(component, what);
        let missing = Missing { column, component, what: MissingEntry::After(what) };
        row[column.index()] = added.ok_or(missing)?.number();
        Ok(())
    }

    /// Advances time in `row` if nothing can happen before then. Returns whether time passed.
    fn advance_time(&self, clock: &Clock, row: &mut [u32]) -> Result<bool, Missing> {
        let Some(span) = clock.next_time_jump(row.iter().copied().map(ComponentId::new)) else {
            return Ok(false);
        };
        let mut columns = self.columns.ids().take(self.nodes);
        columns.try_for_each(|column| self.apply_addition(row, column, Addition::time(span)))?;
        Ok(true)
    }

    /// Returns a bit mask of the budgets that are not used up in the state `row`.
    fn remaining_budgets(&self, row: &[u32]) -> u8 {
        // A row without a component for the environment has no budgets.
        if self.width == self.nodes {
            0
        } else {
            self.open[component_at(row, self.environment_column())]
        }
    }

    /// Whether a state has any successor.
    pub(crate) fn has_choice<P: Process>(
        &self,
        cache: &TransitionCache<'_, P>,
        row: &[u32],
    ) -> bool {
        let is_left = |kind: Kind| {
            kind.budget_index().is_some_and(|bit| self.remaining_budgets(row) >> bit & 1 == 1)
        };
        let loses = is_left(Kind::Lose);
        let crashes = is_left(Kind::Crash);
        let is_told = cache.has_lies() && (self.network.lies == Network::ANY || is_left(Kind::Lie));
        self.node_columns().any(|(node, table)| {
            let component = table.row(component_at(row, node.column()));
            let state = NodeState::from_component(component);
            state.awaits_boot()
                || cache.listens(state.process()) && component_messages(component).next().is_some()
                || cache.action_count(node, state.process()) != Ok(0)
                || is_told && cache.listens(state.process())
                || loses && component_messages(component).any(|flight| cache.can_be_lost(flight))
                || crashes && cache.may_crash(node)
        })
    }

    /// Whether the tables have room for the next few thousand states.
    pub(crate) fn has_room(&self) -> bool {
        self.columns.iter().all(|column| column.has_room(1 << 24))
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let columns: u64 = self.columns.iter().map(ComponentTable::bytes).sum();
        let tables = self.events.capacity() * (size_of::<Event>() + 32)
            + self.additions.capacity() * size_of::<(ColumnId, Addition)>()
            + self.labels.capacity() * size_of::<LabelId>()
            + self.open.capacity();
        columns + tables as u64 + self.clock.as_ref().map_or(0, Clock::bytes)
    }
}

/// Keeps, among the successors from index `start` on, only those whose choice concerns the message
/// `only`.
pub(crate) fn retain_choices_for(
    found: &mut Successors,
    start: usize,
    width: usize,
    collapsed: &CollapsedStates,
    only: MessageId,
) {
    let mut kept = start;
    for at in start..found.events.len() {
        let event = found.events[at];
        if collapsed.event(event).pending == only {
            found.events.swap(kept, at);
            found.rows.copy_within(at * width..at * width + width, kept * width);
            kept += 1;
        }
    }
    found.events.truncate(kept);
    found.rows.truncate(kept * width);
}
