//! The local transitions of components, computed once.

use evc_runtime::sim::Recovery;
use evc_runtime::{Fault, Process};

use super::{Cause, CollapsedStates, Event, Missing, MissingEntry};
use crate::flight::DeliveryConstraint;
use crate::ids::{
    ColumnId, ComponentId, EventId, Id, MessageId, NodeId, NodeState, ProcessId, TickId,
    component_messages,
};
use crate::model::{Links, Network};
use crate::observer::Observer;
use crate::space::actions::{Actions, NewStep, Step, Steps};
use crate::space::addition::{Addition, Change};
use crate::space::channel::{
    deliverable_messages, with_links_cut, with_message_added, with_request_spent,
    with_time_elapsed, without_idle_messages,
};
use crate::space::component::LocalTransition;
use crate::space::environment;
use crate::space::kind::Kind;
use crate::space::steps::ahead::Job;
use crate::space::steps::{Effect, Outcome, TransitionCache};

/// The number of messages in a new component that take as long to process as one state.
const MESSAGES_FOR_STATE: usize = 64;

impl CollapsedStates {
    /// Returns the work spent on long components, as an equivalent number of states.
    pub(crate) fn work_done(&self) -> u64 {
        self.work
    }

    /// Returns the number of components plus the number of steps that the cache has not kept.
    pub(crate) fn components_and_uncached_steps(&self) -> u64 {
        self.columns.iter().map(|column| column.len() as u64).sum::<u64>() + self.uncached_steps
    }

    /// Computes a missing cache entry.
    pub(crate) fn compute_missing_entry<P: Process>(
        &mut self,
        missing: Missing,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let Missing { column, component, what } = missing;
        let table = &self.columns[column];
        let row = table.row(component).to_vec();
        match what {
            MissingEntry::After(what) if table.cached_addition(component, what).is_none() => {
                let after = match column == self.environment_column() {
                    true if Some(component) == self.refused => row,
                    true if let Some(tick) = what.as_tick() => {
                        cache.environment_after_tick(&row, tick)
                    }
                    true => environment::apply_change(row, what),
                    false => without_idle_messages(
                        self.component_after_change(&row, what, cache),
                        None,
                        cache,
                        observer,
                    ),
                };
                let after = self.intern_component(cache, column, &after);
                self.columns[column].cache_addition(component, what, after);
            }
            MissingEntry::Steps if table.local_transitions(component).is_none() => {
                self.compute_transitions(
                    NodeId::new(column.number()),
                    component,
                    None,
                    cache,
                    observer,
                );
            }
            MissingEntry::Transactions | MissingEntry::Stage(..) => {
                panic!("this is not part of a component")
            }
            MissingEntry::After(_) | MissingEntry::Steps => {}
        }
    }

    /// The components in `rows` that have no known local transitions yet, sorted.
    pub(crate) fn unexplored_components(
        &self,
        rows: impl Iterator<Item = impl AsRef<[u32]>>,
    ) -> Vec<(NodeId, ComponentId)> {
        let is_new = |&(node, component): &_| self.known_steps(node, component).is_none();
        let mut found = Vec::new();
        rows.for_each(|row| found.extend(self.node_components(row.as_ref()).filter(is_new)));
        found.sort_unstable();
        found.dedup();
        found
    }

    /// Returns the cache jobs that the local transitions of `components` need: their deliveries and
    /// their actions.
    pub(crate) fn jobs_for_components<P: Process>(
        &self,
        components: impl IntoIterator<Item = (NodeId, ComponentId)>,
        cache: &TransitionCache<'_, P>,
    ) -> Vec<Job> {
        let mut jobs = Vec::new();
        for (node, component) in components {
            let component = self.component(node, component);
            let state = NodeState::from_component(component);
            if cache.is_ready(state) && !cache.has_uncached_actions(component) {
                let flights = deliverable_messages(cache, component).into_iter();
                jobs.extend(flights.map(|(_, flight)| Job::Step(state.process(), flight)));
                jobs.extend(cache.action_jobs(node, state.process()));
            }
        }
        jobs
    }

    /// Computes and caches the local transitions of `component`. `steps` holds the steps of its
    /// actions if they were computed in advance.
    pub(crate) fn compute_transitions<P: Process>(
        &mut self,
        node: NodeId,
        component: ComponentId,
        steps: Option<Steps<P>>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let row = self.component(node, component).to_vec();
        let local_transitions = self.enumerate_transitions(node, &row, steps, cache, observer);
        self.work += (row.len() / MESSAGES_FOR_STATE * local_transitions.len()) as u64;
        self.columns[node.column()].cache_transitions(component, &local_transitions);
    }

    /// Returns the component `row` after the external change `what`: an arrived message, cut links,
    /// elapsed time, or a request to another node.
    fn component_after_change<P: Process>(
        &self,
        row: &[u32],
        what: Addition,
        cache: &mut TransitionCache<'_, P>,
    ) -> Vec<u32> {
        match what.as_node_change() {
            Change::Time(span) => {
                let clock = self.clock.as_ref().expect("time passes only if delays are timed");
                with_time_elapsed(cache, row, clock.duration_ms(span))
            }
            Change::Crash(node) => {
                let crashed = cache.loc(node);
                with_links_cut(cache, row, |from| from == crashed)
            }
            Change::Request(client) => with_request_spent(cache, row, client),
            Change::Message(message) => with_message_added(cache, row.to_vec(), message),
        }
    }

    /// Returns all local transitions of the component `row`: its boot, deliveries, actions,
    /// Byzantine messages, duplicates, losses and crash.
    fn enumerate_transitions<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        steps: Option<Steps<P>>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> Vec<LocalTransition> {
        let state = NodeState::from_component(row);
        let network = self.network;
        let mut found = Vec::new();
        let without = |at: usize| {
            let mut row = row.to_vec();
            row.remove(at + 1);
            row
        };
        if state.awaits_boot() && !cache.is_boot_postponed(node, row, observer) {
            let mut booted = row.to_vec();
            booted[0] = NodeState::new(state.process(), false).number();
            let boot = MessageId::boot(node);
            found.push(self.step_transition(node, Kind::Boot, booted, boot, cache, observer));
        }
        let next = deliverable_messages(cache, row);
        let is_ready = cache.is_ready(state);
        if is_ready {
            for (at, flight) in &next {
                let left = match cache.intern_delivered_form(*flight) {
                    Some(same) if same == *flight => row.to_vec(),
                    // Another copy is still due.
                    Some(_) if component_messages(row).nth(at + 1) == Some(*flight) => without(*at),
                    Some(again) => with_message_added(cache, without(*at), again),
                    None => match cache.delivery_constraint(*flight) {
                        DeliveryConstraint::Request(Some(client)) => {
                            with_request_spent(cache, row, client)
                        }
                        _ => without(*at),
                    },
                };
                found.push(self.step_transition(
                    node,
                    Kind::Deliver,
                    left,
                    *flight,
                    cache,
                    observer,
                ));
            }
            self.append_action_transitions(node, row, steps, &mut found, cache, observer);
            self.append_lie_transitions(node, row, &mut found, cache, observer);
        }
        for (at, flight) in next {
            if !cache.can_be_lost(flight) {
                continue;
            }
            let repeats = network.duplicate > 0 && !cache.stays_in_flight(flight);
            if is_ready && repeats && cache.delivery_constraint(flight) == DeliveryConstraint::Free
            {
                found.push(self.step_transition(
                    node,
                    Kind::Duplicate,
                    row.to_vec(),
                    flight,
                    cache,
                    observer,
                ));
            }
            let loss = cache.loss_kind(flight);
            if loss == Kind::Cut || network.drop > 0 {
                let after = self.intern_component(cache, node.column(), &without(at));
                found.push(LocalTransition {
                    after,
                    event: self.intern_stepless_event(loss, flight, None),
                });
            }
        }
        if network.crash > 0 && cache.may_crash(node) {
            found.push(self.crash_transition(node, row, cache));
        }
        found
    }

    /// The local transition in which a node crashes and restarts.
    fn crash_transition<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        cache: &mut TransitionCache<'_, P>,
    ) -> LocalTransition {
        let crashed = cache.loc(node);
        let after = match cache.system().recovery(crashed) {
            Recovery::Fresh => {
                let fresh =
                    cache.initial_node_state(node).expect("a node that may crash has a process");
                // The messages that the node sent to itself are lost, too.
                let passing = component_messages(row).filter(|flight| !cache.is_local(*flight));
                [fresh.number()].into_iter().chain(passing.map(Id::number)).collect()
            }
            Recovery::Kept if cache.system().can_reboot(crashed) => {
                let process = NodeState::from_component(row).process();
                let state = NodeState::new(process, cache.listens(process));
                [state.number()]
                    .into_iter()
                    .chain(component_messages(row).map(Id::number))
                    .collect()
            }
            Recovery::Kept => row.to_vec(),
        };
        let after = with_links_cut(cache, &after, |from| from != crashed);
        let after = self.intern_component(cache, node.column(), &after);
        let boot = MessageId::boot(node);
        let tick =
            cache.intern_tick(Kind::Crash, boot, NodeState::from_component(row).process(), None);
        LocalTransition { after, event: self.intern_stepless_event(Kind::Crash, boot, tick) }
    }

    /// Appends the local transitions of the actions that a process offers.
    fn append_action_transitions<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        steps: Option<Steps<P>>,
        found: &mut Vec<LocalTransition>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let process = NodeState::from_component(row).process();
        let fault = if cache.has_uncached_actions(row) {
            let actions = Actions { cache: cache.interned(), collapsed: self };
            let steps = steps.unwrap_or_else(|| actions.steps_of_process(node, process));
            let steps = steps.map(|steps| {
                self.uncached_steps += steps.len() as u64;
                found.extend(steps.into_iter().map(|step| match step {
                    Step::Known(transition) => transition,
                    Step::New(new) => {
                        self.uncached_action_transition(node, row, *new, cache, observer)
                    }
                }));
            });
            steps.err()
        } else {
            let offers = cache.get_or_compute_offers(node, process);
            for action in &offers.actions {
                found.push(self.step_transition(
                    node,
                    Kind::Act,
                    row.to_vec(),
                    *action,
                    cache,
                    observer,
                ));
            }
            offers.fault.clone()
        };
        if let Some(fault) = fault {
            let event = self.intern_fault_event(Kind::Offer, MessageId::boot(node), fault);
            found.push(LocalTransition {
                after: self.intern_component(cache, node.column(), row),
                event,
            });
        }
    }

    /// Interns the precomputed result of an action whose step is not cached, and returns its local
    /// transition.
    fn uncached_action_transition<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        NewStep { action, taken }: NewStep<P>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> LocalTransition {
        let pending = cache.intern_input(action);
        match taken {
            Ok(taken) => {
                let (process, number) = cache.intern_action_result(pending, taken, observer);
                let effect = cache.effect_by_id(number);
                let key = (Kind::Act, pending, Cause::Action(number));
                let (row, event) =
                    self.apply_step_effect(key, row.to_vec(), process, effect, None, cache);
                if !effect.flights.iter().any(|flight| cache.destination(*flight) == node) {
                    self.action_events.insert(number, event);
                }
                LocalTransition { after: self.intern_component(cache, node.column(), &row), event }
            }
            Err(fault) => {
                let event = self.intern_fault_event(Kind::Act, pending, fault);
                LocalTransition { after: self.intern_component(cache, node.column(), row), event }
            }
        }
    }

    /// Returns the local transition in which the process of `row` handles `pending`. The caller has
    /// already removed the message from `row` if the step consumes it.
    pub(super) fn step_transition<P: Process>(
        &mut self,
        node: NodeId,
        kind: Kind,
        row: Vec<u32>,
        pending: MessageId,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> LocalTransition {
        let process = NodeState::from_component(&row).process();
        let number = cache.step_outcome(process, pending, observer);
        let number = number.expect("the process listens");
        let key = (kind, pending, Cause::Step(number));
        let mut tick = None;
        if cache.has_deadlines() && !self.numbers.contains_key(&key) {
            let Outcome { process: after, effect } = cache.outcome(number);
            tick =
                cache.intern_tick(kind, pending, process, effect.fault.is_none().then_some(*after));
        }
        let Outcome { process, effect } = cache.outcome(number);
        let (row, event) = self.apply_step_effect(key, row, *process, effect, tick, cache);
        let duplicate = (kind == Kind::Duplicate).then_some(pending);
        let row = without_idle_messages(row, duplicate, cache, observer);
        LocalTransition { after: self.intern_component(cache, node.column(), &row), event }
    }

    /// Applies a process step, which results in `process` and has `effect`, to the component `row`.
    /// Returns the new component and the interned event for `key`. `tick` is needed only if the
    /// event is new.
    fn apply_step_effect<P: Process>(
        &mut self,
        key: (Kind, MessageId, Cause),
        mut row: Vec<u32>,
        process: ProcessId,
        effect: &Effect,
        tick: Option<TickId>,
        cache: &TransitionCache<'_, P>,
    ) -> (Vec<u32>, EventId) {
        let node = cache.destination(key.1);
        let is_own = |flight: &MessageId| cache.destination(*flight) == node;
        let flights = || effect.flights.iter().copied();
        if effect.fault.is_none() {
            row[0] = NodeState::new(process, false).number();
            if !cache.keeps_messages_to(process) {
                row.truncate(1);
            }
            row = flights()
                .filter(is_own)
                .fold(row, |row, flight| with_message_added(cache, row, flight));
        }
        if let Some(event) = self.numbers.get(&key) {
            return (row, *event);
        }
        let mut additions = Vec::new();
        if let DeliveryConstraint::Request(Some(client)) = cache.delivery_constraint(key.1) {
            let others = self.node_columns().map(|(other, _)| other).filter(|other| *other != node);
            additions.extend(others.map(|other| (other.column(), Addition::request(client))));
        }
        for flight in flights().filter(|flight| !is_own(flight)) {
            additions.push((cache.destination(flight).column(), Addition::message(flight)));
        }
        let facts = effect.facts.iter().copied().map(Addition::fact);
        additions.extend(facts.map(|learned| (self.environment_column(), learned)));
        additions.extend(effect.traffic.iter().map(|change| (self.environment_column(), *change)));
        additions.extend(tick.map(|tick| (self.environment_column(), Addition::tick(tick))));
        let labels = self.labels.len() as u32;
        self.labels.extend_from_slice(&effect.labels);
        let labels = (labels, self.labels.len() as u32);
        let event = self.new_event(key, effect.fault.clone(), labels, additions);
        (row, event)
    }

    /// Interns the event of an action that fails with `fault`, or of a process that fails while it
    /// computes its actions.
    fn intern_fault_event(&mut self, kind: Kind, pending: MessageId, fault: Fault) -> EventId {
        let is_it = |event: &EventId| {
            let event = self.event(*event);
            (event.kind, event.pending) == (kind, pending)
        };
        let mut alike =
            self.faults.iter().filter(|(event, known)| **known == fault && is_it(event));
        if let Some((event, _)) = alike.next() {
            return *event;
        }
        let key = (kind, pending, Cause::Nothing);
        self.new_event(key, Some(fault), (0, 0), Vec::new())
    }

    /// Interns the event of a choice in which no process takes a step, such as a loss or a crash.
    fn intern_stepless_event(
        &mut self,
        kind: Kind,
        pending: MessageId,
        tick: Option<TickId>,
    ) -> EventId {
        let key = (kind, pending, Cause::Nothing);
        if let Some(event) = self.numbers.get(&key) {
            return *event;
        }
        let mut additions = Vec::new();
        if kind == Kind::Crash && self.network.links == Links::Fifo {
            let crashed = NodeId::new(pending.number());
            let others = self.node_columns().map(|(node, _)| node).filter(|node| *node != crashed);
            additions.extend(others.map(|node| (node.column(), Addition::crash(crashed))));
        }
        additions.extend(tick.map(|tick| (self.environment_column(), Addition::tick(tick))));
        self.new_event(key, None, (0, 0), additions)
    }

    /// Stores a new event under `key`, and returns its ID. If the event's kind has a budget, the
    /// event also spends one unit of it.
    fn new_event(
        &mut self,
        key: (Kind, MessageId, Cause),
        fault: Option<Fault>,
        labels: (u32, u32),
        mut additions: Vec<(ColumnId, Addition)>,
    ) -> EventId {
        let (kind, pending, _) = key;
        // Byzantine messages are counted only if their number is limited.
        let is_counted = kind != Kind::Lie || self.network.lies != Network::ANY;
        let budget = if is_counted { kind.budget_index() } else { None };
        let spent = budget.map(|budget| (self.environment_column(), Addition::budget(budget)));
        additions.extend(spent);
        let first = self.additions.len() as u32;
        self.additions.extend(additions);
        let additions = (first, self.additions.len() as u32);
        let needs = budget.map_or(0, |bit| 1 << bit);
        let faults = fault.is_some();
        let event = Event { kind, pending, faults, needs, additions, labels, facts: (0, 0) };
        let number = self.events.push(event);
        self.numbers.insert(key, number);
        self.faults.extend(fault.map(|fault| (number, fault)));
        number
    }
}
