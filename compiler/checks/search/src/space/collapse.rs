//! Collapse compression: a state is a row of component numbers, one for each node and one for the
//! environment's budgets, timing and facts.
//!
//! A step of a process changes the component of its node and adds the messages that it sends to the
//! components of others. Both results are cached, so computing a successor takes a few table
//! look-ups, whatever the processes are and whichever engine runs them.
//! [`CollapsedStates::successors`] only reads, so many threads can explore at the same time. It
//! reports missing cache entries, which are [computed](CollapsedStates::compute) between batches.

use std::collections::BTreeMap;

use evc_runtime::{Fault, Process};
use fixedbitset::FixedBitSet;
use foldhash::fast::FixedState;
use hashbrown::HashMap;

use crate::ids::{
    ColumnId, ComponentId, EffectId, EventId, Id as _, IdVec, LabelId, MessageId, NodeId,
    NodeState, OutcomeId, ProcessId, component_at, messages,
};
use crate::lies::Fact;
use crate::model::{Delays, Links, Network};
use crate::space::addition::Addition;
use crate::space::channel::pause;
use crate::space::clock::Clock;
use crate::space::component::{ComponentTable, LocalTransition};
use crate::space::environment;
use crate::space::hash_index::{append, with_width};
use crate::space::kind::Kind;
use crate::space::packed::{BUDGETS, PackedState};
use crate::space::steps::TransitionCache;

mod internal;
mod lies;
#[cfg(test)]
mod tests;
mod transitions;

/// A transition without the component of the node at which it happens.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Event {
    /// The kind of choice.
    pub(crate) kind: Kind,
    /// The message or action that is handled or lost; where there is none, the boot message of the
    /// node.
    pub(crate) pending: MessageId,
    /// Whether it faults.
    pub(crate) faults: bool,
    /// The budget bits that the transition requires.
    needs: u8,
    /// The range of its additions to other components, and that of its labels.
    additions: (u32, u32),
    labels: (u32, u32),
    /// The range of the facts that liars need for it.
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
    /// Its local transitions.
    Steps,
    /// Its transactions.
    Transactions,
    /// The component after a change from outside.
    After(Addition),
    /// The stage of the observer's automaton after a label of one of its steps.
    Stage(u32, LabelId),
}

/// The successors of states, one after the other.
#[derive(Default)]
pub(crate) struct Successors {
    /// Their rows of component numbers.
    pub(crate) rows: Vec<u32>,
    /// For each successor, the event that leads to it.
    pub(crate) events: Vec<EventId>,
    /// The missing cache entries; without them the successors are incomplete.
    pub(crate) missing: Vec<Missing>,
    /// The facts that liars know in the state whose successors are computed.
    known_facts: FixedBitSet,
    /// Whether transitions after which time passes are left out.
    pub(crate) omits_waiting: bool,
    /// The events that a deadline holds back, if they are wanted.
    pub(crate) held_back: Option<Vec<EventId>>,
}

/// The table of all components that a search has found.
pub(crate) struct CollapsedStates {
    /// The components of each node, followed by those of the environment.
    columns: IdVec<ColumnId, ComponentTable>,
    nodes: usize,
    width: usize,
    events: IdVec<EventId, Event>,
    numbers: HashMap<(Kind, MessageId, Cause), EventId, FixedState>,
    /// The faults of events.
    faults: BTreeMap<EventId, Fault>,
    /// The facts that lies need.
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
    /// The environment's component after a tick that may not happen, if there are deadlines.
    refused: Option<ComponentId>,
    /// The greatest length of a node's component in the initial state, and in any state.
    initial_length_max: usize,
    length_max: usize,
    /// The work for long components, as a number of states.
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
        let nodes = cache.nodes();
        // Without budgets, facts for liars and deadlines, states need no component for the
        // environment.
        let remembers = network.is_harmful() || cache.remembers_lies() || cache.has_deadlines();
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
        let row = table.fold(cache, initial);
        table.initial_length_max = table.length_max;
        if cache.has_deadlines() {
            table.refused = Some(table.number(cache, table.environment(), &environment::REFUSED));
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

    /// The row of a state.
    pub(crate) fn fold<P: Process>(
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
        rows.push(environment::of(state));
        let mut row = Vec::with_capacity(rows.len());
        for (column, component) in rows.entries() {
            row.push(self.number(cache, column, component).number());
        }
        row.truncate(self.width);
        row
    }

    /// Reconstructs the state of a row.
    pub(crate) fn unfold(&self, row: &[u32], state: &mut PackedState) {
        state.spent = [0; BUDGETS];
        state.nodes.clear();
        state.facts.clear();
        state.flights.clear();
        for (column, collapsed) in self.columns.entries().take(self.width) {
            let component = collapsed.row(component_at(row, column));
            if column == self.environment() {
                environment::unfold(component, state);
                continue;
            }
            state.nodes.push(NodeState::of(component));
            messages(component).for_each(|flight| state.push(flight));
        }
        if self.network.links == Links::Unordered {
            state.flights.sort_unstable_by_key(|(flight, _)| *flight);
        }
    }

    /// The column of the environment's components, which is the last one.
    fn environment(&self) -> ColumnId {
        ColumnId::new(self.nodes as u32)
    }

    /// The nodes with their tables of components.
    fn node_columns(&self) -> impl Iterator<Item = (NodeId, &ComponentTable)> {
        let all = self.columns.iter().take(self.nodes).enumerate();
        all.map(|(node, table)| (NodeId::new(node as u32), table))
    }

    /// The number of components in a column.
    pub(crate) fn count(&self, column: ColumnId) -> usize {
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

    /// The local transitions of each component of a node, all of which have been computed.
    pub(crate) fn transitions(&self, node: NodeId) -> impl Iterator<Item = &[LocalTransition]> {
        let table = &self.columns[node.column()];
        let known = (0..table.len() as u32)
            .map(|component| table.local_transitions(ComponentId::new(component)));
        known.map(|steps| steps.expect("a search has explored every state"))
    }

    /// The number of a component, if it is known.
    pub(crate) fn find(&self, column: ColumnId, row: &[u32]) -> Option<ComponentId> {
        self.columns[column].find(row)
    }

    /// Interns a component and returns its number.
    pub(crate) fn number<P: Process>(
        &mut self,
        cache: &TransitionCache<'_, P>,
        column: ColumnId,
        row: &[u32],
    ) -> ComponentId {
        let number = self.columns[column].number(row);
        if column == self.environment() {
            if self.open.get(number).is_none() {
                self.open.push(environment::left(row, self.network));
            }
            return number;
        }
        self.length_max = self.length_max.max(row.len());
        if let Some(clock) = &mut self.clock {
            let node = NodeId::new(column.number());
            clock.add(node, number, pause(cache, node, row));
        }
        number
    }

    /// Returns how many more messages the fullest node has in some state than in the initial one.
    pub(crate) fn growth_of_components(&self) -> usize {
        self.length_max - self.initial_length_max
    }

    /// The event with that number.
    pub(crate) fn event(&self, number: EventId) -> &Event {
        &self.events[number]
    }

    /// The fault of an event, if it faults.
    pub(crate) fn fault(&self, event: EventId) -> Option<&Fault> {
        self.faults.get(&event)
    }

    /// The labels of an event.
    pub(crate) fn labels(&self, event: &Event) -> &[LabelId] {
        let (first, end) = event.labels;
        &self.labels[first as usize..end as usize]
    }

    /// Whether an event has neither labels nor a fault.
    #[inline(always)]
    pub(crate) fn is_plain(&self, event: EventId) -> bool {
        let Event { labels: (first, end), faults, .. } = self.events[event];
        (first == end) & !faults
    }

    /// Whether any process has taken an action whose step is not cached.
    pub(crate) fn has_uncached_actions(&self) -> bool {
        !self.action_events.is_empty()
    }

    /// The local transition of an action after which no message is in flight to its node, if the
    /// event and the resulting component are known.
    pub(crate) fn known_action(
        &self,
        node: NodeId,
        process: ProcessId,
        effect: EffectId,
    ) -> Option<LocalTransition> {
        let event = *self.action_events.get(&effect)?;
        let after = self.columns[node.column()].find(&[NodeState::new(process, false).number()])?;
        Some(LocalTransition { after, event })
    }

    /// Appends the successors of a state.
    pub(crate) fn successors(&self, row: &[u32], found: &mut Successors) {
        with_width(
            row.len(),
            #[inline(always)]
            |width| self.successors_with_width(&row[..width], found),
        );
    }

    #[inline(always)]
    fn successors_with_width(&self, row: &[u32], found: &mut Successors) {
        let open = self.left(row);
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
                let can_be_told = first == end || self.needs(step.event).iter().all(is_told);
                if event.needs & !open == 0 && can_be_told {
                    self.reach(column, *step, row, found);
                }
            }
        }
    }

    /// Appends the successor of a state by a local transition that is possible there.
    #[inline(always)]
    fn reach(&self, column: ColumnId, step: LocalTransition, row: &[u32], found: &mut Successors) {
        let start = found.rows.len();
        append(&mut found.rows, row);
        let made = &mut found.rows[start..];
        made[column.index()] = step.after.number();
        let passes = match (self.add(&self.events[step.event], made), &self.clock) {
            (Ok(()), Some(clock)) => self.wait(clock, made),
            (added, _) => added.map(|()| false),
        };
        let is_refused =
            self.refused.is_some_and(|it| component_at(made, self.environment()) == it);
        match passes {
            Ok(_) if is_refused => {
                found.rows.truncate(start);
                found.held_back.iter_mut().for_each(|held| held.push(step.event));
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
    fn add(&self, event: &Event, row: &mut [u32]) -> Result<(), Missing> {
        let (first, end) = event.additions;
        for (column, what) in &self.additions[first as usize..end as usize] {
            self.put(row, *column, *what)?;
        }
        Ok(())
    }

    #[inline(always)]
    fn put(&self, row: &mut [u32], column: ColumnId, what: Addition) -> Result<(), Missing> {
        let component = component_at(row, column);
        let added = self.columns[column].added(component, what);
        let missing = Missing { column, component, what: MissingEntry::After(what) };
        row[column.index()] = added.ok_or(missing)?.number();
        Ok(())
    }

    /// If nothing can happen in a state before time passes, lets it pass. Returns whether it did.
    fn wait(&self, clock: &Clock, row: &mut [u32]) -> Result<bool, Missing> {
        let Some(span) = clock.span(row.iter().copied().map(ComponentId::new)) else {
            return Ok(false);
        };
        let mut columns = self.columns.ids().take(self.nodes);
        columns.try_for_each(|column| self.put(row, column, Addition::time(span)))?;
        Ok(true)
    }

    /// The bits of the budgets that are left in a state.
    fn left(&self, row: &[u32]) -> u8 {
        // A row without a component for the environment has no budgets.
        if self.width == self.nodes { 0 } else { self.open[component_at(row, self.environment())] }
    }

    /// Whether a state has any successor.
    pub(crate) fn has_choice<P: Process>(
        &self,
        cache: &TransitionCache<'_, P>,
        row: &[u32],
    ) -> bool {
        let is_left = |kind: Kind| kind.budget().is_some_and(|bit| self.left(row) >> bit & 1 == 1);
        let loses = is_left(Kind::Lose);
        let crashes = is_left(Kind::Crash);
        let is_told = cache.has_lies() && (self.network.lies == Network::ANY || is_left(Kind::Lie));
        self.node_columns().any(|(node, table)| {
            let component = table.row(component_at(row, node.column()));
            let state = NodeState::of(component);
            state.boots()
                || cache.listens(state.process()) && messages(component).next().is_some()
                || cache.act_count(node, state.process()) != Ok(0)
                || is_told && cache.listens(state.process())
                || loses && messages(component).any(|flight| cache.can_be_lost(flight))
                || crashes && cache.may_crash(node)
        })
    }

    /// Whether the tables have room for the next few thousand states.
    pub(crate) fn has_room(&self) -> bool {
        self.columns.iter().all(|column| column.has_room(1 << 24))
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let columns: u64 = self.columns.iter().map(ComponentTable::bytes).sum();
        let tables = self.events.capacity() * (size_of::<Event>() + 32)
            + self.additions.capacity() * size_of::<(ColumnId, Addition)>()
            + self.labels.capacity() * size_of::<LabelId>()
            + self.open.capacity();
        columns + tables as u64 + self.clock.as_ref().map_or(0, Clock::bytes)
    }
}

/// Removes the successors from index `start` on whose choices concern other messages than `only`.
pub(crate) fn keep(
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
