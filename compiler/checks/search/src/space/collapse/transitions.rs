//! The local transitions of components, computed once.

use evc_runtime::sim::Recovery;
use evc_runtime::{Fault, Process};

use super::{Cause, CollapsedStates, Event, Missing, MissingEntry};
use crate::flight::DeliveryConstraint;
use crate::ids::{
    ColumnId, ComponentId, EventId, Id, MessageId, NodeId, NodeState, ProcessId, TickId, messages,
};
use crate::model::{Links, Network};
use crate::observer::Observer;
use crate::space::actions::{Actions, NewStep, Step, Steps};
use crate::space::addition::{Addition, Change};
use crate::space::channel::{arrived, cut, later, next, spent, without_idle};
use crate::space::component::LocalTransition;
use crate::space::environment;
use crate::space::kind::Kind;
use crate::space::steps::ahead::Job;
use crate::space::steps::{Effect, Outcome, TransitionCache};

/// The number of messages in a new component that take as long as a state.
const MESSAGES_FOR_STATE: usize = 64;

impl CollapsedStates {
    /// The work for long components, as a number of states.
    pub(crate) fn work(&self) -> u64 {
        self.work
    }

    /// The number of components, and of the steps that the cache has not kept.
    pub(crate) fn components_and_uncached_steps(&self) -> u64 {
        self.columns.iter().map(|column| column.len() as u64).sum::<u64>() + self.uncached_steps
    }

    /// Computes a missing cache entry.
    pub(crate) fn compute<P: Process>(
        &mut self,
        missing: Missing,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let Missing { column, component, what } = missing;
        let table = &self.columns[column];
        let row = table.row(component).to_vec();
        match what {
            MissingEntry::After(what) if table.added(component, what).is_none() => {
                let after = match column == self.environment() {
                    true if Some(component) == self.refused => row,
                    true if let Some(tick) = what.as_tick() => cache.ticked(&row, tick),
                    true => environment::after(row, what),
                    false => without_idle(self.changed(&row, what, cache), None, cache, observer),
                };
                let after = self.number(cache, column, &after);
                self.columns[column].add(component, what, after);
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
    pub(crate) fn unexplored(
        &self,
        rows: impl Iterator<Item = impl AsRef<[u32]>>,
    ) -> Vec<(NodeId, ComponentId)> {
        let is_new = |&(node, component): &_| self.known_steps(node, component).is_none();
        let mut found = Vec::new();
        rows.for_each(|row| found.extend(self.nodes_of(row.as_ref()).filter(is_new)));
        found.sort_unstable();
        found.dedup();
        found
    }

    /// The jobs for the local transitions of some components.
    pub(crate) fn jobs<P: Process>(
        &self,
        components: impl IntoIterator<Item = (NodeId, ComponentId)>,
        cache: &TransitionCache<'_, P>,
    ) -> Vec<Job> {
        let mut jobs = Vec::new();
        for (node, component) in components {
            let component = self.component(node, component);
            let state = NodeState::of(component);
            if cache.is_ready(state) && !cache.has_uncached_actions(component) {
                let flights = next(cache, component).into_iter();
                jobs.extend(flights.map(|(_, flight)| Job::Step(state.process(), flight)));
                jobs.extend(cache.action_jobs(node, state.process()));
            }
        }
        jobs
    }

    /// Computes the local transitions of a component. The steps of its actions may have been
    /// computed before.
    pub(crate) fn compute_transitions<P: Process>(
        &mut self,
        node: NodeId,
        component: ComponentId,
        steps: Option<Steps<P>>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let row = self.component(node, component).to_vec();
        let local_transitions = self.local_transitions(node, &row, steps, cache, observer);
        self.work += (row.len() / MESSAGES_FOR_STATE * local_transitions.len()) as u64;
        self.columns[node.column()].know(component, &local_transitions);
    }

    /// The component of a node after an external change: an arrived message, cut links, elapsed
    /// time, or a request to another node.
    fn changed<P: Process>(
        &self,
        row: &[u32],
        what: Addition,
        cache: &mut TransitionCache<'_, P>,
    ) -> Vec<u32> {
        match what.change() {
            Change::Time(span) => {
                let clock = self.clock.as_ref().expect("time passes only if delays are timed");
                later(cache, row, clock.ms(span))
            }
            Change::Crash(node) => {
                let crashed = cache.loc(node);
                cut(cache, row, |from| from == crashed)
            }
            Change::Request(client) => spent(cache, row, client),
            Change::Message(message) => arrived(cache, row.to_vec(), message),
        }
    }

    /// Computes the local transitions of a component.
    fn local_transitions<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        steps: Option<Steps<P>>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> Vec<LocalTransition> {
        let state = NodeState::of(row);
        let network = self.network;
        let mut found = Vec::new();
        let without = |at: usize| {
            let mut row = row.to_vec();
            row.remove(at + 1);
            row
        };
        if state.boots() && !cache.is_boot_postponed(node, row, observer) {
            let mut booted = row.to_vec();
            booted[0] = NodeState::new(state.process(), false).number();
            let boot = MessageId::boot(node);
            found.push(self.step(node, Kind::Boot, booted, boot, cache, observer));
        }
        let next = next(cache, row);
        let is_ready = cache.is_ready(state);
        for (at, flight) in next.iter().filter(|_| is_ready) {
            let left = match cache.delivered(*flight) {
                Some(same) if same == *flight => row.to_vec(),
                // Another copy is still due.
                Some(_) if messages(row).nth(at + 1) == Some(*flight) => without(*at),
                Some(again) => arrived(cache, without(*at), again),
                None => match cache.turn(*flight) {
                    DeliveryConstraint::Request(Some(client)) => spent(cache, row, client),
                    _ => without(*at),
                },
            };
            found.push(self.step(node, Kind::Deliver, left, *flight, cache, observer));
        }
        if is_ready {
            self.act(node, row, steps, &mut found, cache, observer);
            self.lie(node, row, &mut found, cache, observer);
        }
        for (at, flight) in next {
            if !cache.can_be_lost(flight) {
                continue;
            }
            let repeats = network.duplicate > 0 && !cache.keeps(flight);
            if is_ready && repeats && cache.turn(flight) == DeliveryConstraint::Free {
                found.push(self.step(node, Kind::Duplicate, row.to_vec(), flight, cache, observer));
            }
            let loss = cache.loss(flight);
            if loss == Kind::Cut || network.drop > 0 {
                let after = self.number(cache, node.column(), &without(at));
                found.push(LocalTransition { after, event: self.happen(loss, flight, None) });
            }
        }
        if network.crash > 0 && cache.may_crash(node) {
            found.push(self.crash(node, row, cache));
        }
        found
    }

    /// The local transition in which a node crashes and restarts.
    fn crash<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        cache: &mut TransitionCache<'_, P>,
    ) -> LocalTransition {
        let crashed = cache.loc(node);
        let after = match cache.system().recovery(crashed) {
            Recovery::Fresh => {
                let fresh = cache.fresh(node).expect("a node that may crash has a process");
                // The messages that the node sent to itself are lost, too.
                let passing = messages(row).filter(|flight| !cache.is_local(*flight));
                [fresh.number()].into_iter().chain(passing.map(Id::number)).collect()
            }
            Recovery::Kept if cache.system().reboots(crashed) => {
                let process = NodeState::of(row).process();
                let state = NodeState::new(process, cache.listens(process));
                [state.number()].into_iter().chain(messages(row).map(Id::number)).collect()
            }
            Recovery::Kept => row.to_vec(),
        };
        let after = cut(cache, &after, |from| from != crashed);
        let after = self.number(cache, node.column(), &after);
        let boot = MessageId::boot(node);
        let tick = cache.tick(Kind::Crash, boot, NodeState::of(row).process(), None);
        LocalTransition { after, event: self.happen(Kind::Crash, boot, tick) }
    }

    /// Appends the local transitions of the actions that a process offers.
    fn act<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        steps: Option<Steps<P>>,
        found: &mut Vec<LocalTransition>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        let process = NodeState::of(row).process();
        let fault = if cache.has_uncached_actions(row) {
            let actions = Actions { cache: cache.interned(), collapsed: self };
            let steps = steps.unwrap_or_else(|| actions.steps(node, process));
            let steps = steps.map(|steps| {
                self.uncached_steps += steps.len() as u64;
                found.extend(steps.into_iter().map(|step| match step {
                    Step::Known(transition) => transition,
                    Step::New(new) => self.uncached_action(node, row, *new, cache, observer),
                }));
            });
            steps.err()
        } else {
            let offers = cache.offers(node, process);
            for action in &offers.actions {
                found.push(self.step(node, Kind::Act, row.to_vec(), *action, cache, observer));
            }
            offers.fault.clone()
        };
        if let Some(fault) = fault {
            let event = self.fail(Kind::Offer, MessageId::boot(node), fault);
            found.push(LocalTransition { after: self.number(cache, node.column(), row), event });
        }
    }

    /// The local transition of an action whose step is not cached.
    fn uncached_action<P: Process>(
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
                let (process, number) = cache.enter(pending, taken, observer);
                let effect = cache.done(number);
                let key = (Kind::Act, pending, Cause::Action(number));
                let (row, event) = self.follow(key, row.to_vec(), process, effect, None, cache);
                if !effect.flights.iter().any(|flight| cache.destination(*flight) == node) {
                    self.action_events.insert(number, event);
                }
                LocalTransition { after: self.number(cache, node.column(), &row), event }
            }
            Err(fault) => {
                let event = self.fail(Kind::Act, pending, fault);
                LocalTransition { after: self.number(cache, node.column(), row), event }
            }
        }
    }

    /// The local transition in which the process handles a message. `row` no longer contains the
    /// message.
    pub(super) fn step<P: Process>(
        &mut self,
        node: NodeId,
        kind: Kind,
        row: Vec<u32>,
        pending: MessageId,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> LocalTransition {
        let process = NodeState::of(&row).process();
        let number = cache.step_outcome(process, pending, observer);
        let number = number.expect("the process listens");
        let key = (kind, pending, Cause::Step(number));
        let mut tick = None;
        if cache.has_deadlines() && !self.numbers.contains_key(&key) {
            let Outcome { process: after, effect } = cache.outcome(number);
            tick = cache.tick(kind, pending, process, effect.fault.is_none().then_some(*after));
        }
        let Outcome { process, effect } = cache.outcome(number);
        let (row, event) = self.follow(key, row, *process, effect, tick, cache);
        let duplicate = (kind == Kind::Duplicate).then_some(pending);
        let row = without_idle(row, duplicate, cache, observer);
        LocalTransition { after: self.number(cache, node.column(), &row), event }
    }

    /// The component after a process step, with its event. Only a new event needs its tick.
    fn follow<P: Process>(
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
            if !cache.takes(process) {
                row.truncate(1);
            }
            row = flights().filter(is_own).fold(row, |row, flight| arrived(cache, row, flight));
        }
        if let Some(event) = self.numbers.get(&key) {
            return (row, *event);
        }
        let mut additions = Vec::new();
        if let DeliveryConstraint::Request(Some(client)) = cache.turn(key.1) {
            let others = self.node_columns().map(|(other, _)| other).filter(|other| *other != node);
            additions.extend(others.map(|other| (other.column(), Addition::request(client))));
        }
        for flight in flights().filter(|flight| !is_own(flight)) {
            additions.push((cache.destination(flight).column(), Addition::message(flight)));
        }
        let facts = effect.facts.iter().copied().map(Addition::fact);
        additions.extend(facts.map(|learned| (self.environment(), learned)));
        additions.extend(tick.map(|tick| (self.environment(), Addition::tick(tick))));
        let labels = self.labels.len() as u32;
        self.labels.extend_from_slice(&effect.labels);
        let labels = (labels, self.labels.len() as u32);
        let event = self.new_event(key, effect.fault.clone(), labels, additions);
        (row, event)
    }

    /// The event of an action that faults, or of a process that cannot determine its actions.
    fn fail(&mut self, kind: Kind, pending: MessageId, fault: Fault) -> EventId {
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

    /// The event of a choice in which no process takes a step.
    fn happen(&mut self, kind: Kind, pending: MessageId, tick: Option<TickId>) -> EventId {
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
        additions.extend(tick.map(|tick| (self.environment(), Addition::tick(tick))));
        self.new_event(key, None, (0, 0), additions)
    }

    fn new_event(
        &mut self,
        key: (Kind, MessageId, Cause),
        fault: Option<Fault>,
        labels: (u32, u32),
        mut additions: Vec<(ColumnId, Addition)>,
    ) -> EventId {
        let (kind, pending, _) = key;
        // Lies are counted only if their number is limited.
        let is_counted = kind != Kind::Lie || self.network.lies != Network::ANY;
        let budget = kind.budget().filter(|_| is_counted);
        let spent = budget.map(|budget| (self.environment(), Addition::budget(budget)));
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
