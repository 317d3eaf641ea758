//! A cache of process steps: the result of each process with each message is computed once.
//!
//! A system has far fewer pairs of a process and a message than states. A search of millions of
//! states takes some thousand process steps, with any engine.

use std::sync::Arc;

use evc_runtime::{Effects, Fault, Loc, Process, Send};

use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::{
    EffectId, IdVec, LabelId, MessageId, NodeId, NodeState, OutcomeId, ProcessId, TickId, TimingId,
    component_messages,
};
use crate::lies::Fact;
use crate::model::{Delays, Links};
use crate::observer::Observer;
use crate::offers::offered_actions;
use crate::space::addition::Addition;
use crate::space::digest::{Digest, digest};
use crate::space::interned::{Interned, Pending, Sent, Taken};
use crate::space::interner::Interner;
use crate::space::kind::Kind;
use crate::space::packed::PackedState;
use crate::space::pattern::Pattern;
use crate::space::step_table::StepTable;
use crate::state::{InFlight, Node, State};
use crate::system::{Choice, System};
use crate::timing::{Tick, Timing, Urgency};
use ahead::{Computed, Found, Stepped, Workers, run_process_step};
use distinct_lies::KnownLies;
use idle::IdleAssumptions;

pub(crate) mod ahead;
pub(crate) mod choices;
mod distinct_lies;
pub(crate) mod idle;
mod labels;
mod network;
pub(crate) mod ticks;
mod undelivered;
mod vacant_boots;

/// The result of a process step.
pub(crate) struct Outcome {
    /// The process after the step.
    pub(crate) process: ProcessId,
    /// The other effects of the step. Most steps with the same message share them.
    pub(crate) effect: Arc<Effect>,
}

/// The effects of a step besides the change of its process.
#[derive(Clone, Default)]
pub(crate) struct Effect {
    /// The messages sent to nodes; equal ones are repeated.
    pub(crate) flights: Vec<MessageId>,
    /// The facts that Byzantine nodes learn, sorted.
    pub(crate) facts: Vec<Fact>,
    /// The changes to the set of tracked undelivered messages, in order.
    pub(crate) traffic: Vec<Addition>,
    /// The labels of the step.
    pub(crate) labels: Vec<LabelId>,
    /// The run-time error, if the step failed. A failed step has no other effect.
    pub(crate) fault: Option<Fault>,
}

/// The actions that a process offers.
#[derive(Default)]
pub(crate) struct Offers {
    /// The IDs of the actions, in the order in which the process offers them.
    pub(crate) actions: Vec<MessageId>,
    /// The urgency of each action. Empty if the system has no deadlines.
    pub(crate) urgencies: Vec<Urgency>,
    /// The run-time error, if the process failed while it computed its actions.
    pub(crate) fault: Option<Fault>,
}

/// How a message reaches its node.
#[derive(Clone, Copy)]
struct Route {
    to: NodeId,
    /// Whether the node sent the message to itself, so that the network cannot lose or duplicate
    /// it.
    is_local: bool,
    turn: DeliveryConstraint,
    /// Whether the message's link may be cut.
    is_lossy: bool,
}

impl Route {
    /// The route of an input that does not pass through the network.
    fn local(to: NodeId) -> Self {
        Self { to, is_local: true, turn: DeliveryConstraint::Free, is_lossy: false }
    }

    /// Whether the network can lose the message.
    fn can_be_lost(self) -> bool {
        !self.is_local && !self.turn.is_request()
    }

    /// Returns the kind of choice that loses the message: `Cut` on a lossy link, and otherwise
    /// `Lose`.
    fn loss_kind(self) -> Kind {
        if self.is_lossy { Kind::Cut } else { Kind::Lose }
    }

    /// The sender, if the message is on a FIFO link.
    fn link_sender(self) -> Option<Loc> {
        match self.turn {
            DeliveryConstraint::Link(from) => Some(from),
            _ => None,
        }
    }
}

/// An equivalence of processes, together with the idle messages, which no longer have any effect.
/// It uses its own IDs for processes and messages.
pub(crate) trait Equivalence<P: Process> {
    /// Returns the ID that this equivalence uses for `process`, if it knows the process.
    fn process_id(&self, process: &Option<P>) -> Option<ProcessId>;

    /// Returns the ID that this equivalence uses for the message `pending` of `cache`, if it knows
    /// the message.
    fn message_id(&self, cache: &TransitionCache<'_, P>, pending: MessageId) -> Option<MessageId>;

    /// Returns the representative of the equivalence class of `process` at `node`, if it is known.
    fn representative(&self, node: NodeId, process: ProcessId) -> Option<P>;

    /// Whether a message is idle for a process of a node, which then ignores it in this and all
    /// later states.
    fn is_idle(&self, node: NodeId, process: ProcessId, message: MessageId) -> bool;
}

/// All processes, messages and steps that a search has found, interned.
pub(crate) struct TransitionCache<'a, P: Process> {
    system: System<P>,
    locs: IdVec<NodeId, Loc>,
    /// `None` stands for locations without a process.
    processes: Interner<ProcessId, Option<P>>,
    /// For each process, whether it can handle messages: it exists and has not halted.
    listens: IdVec<ProcessId, bool>,
    pending: Interner<MessageId, Pending<P::Msg>>,
    /// For each pending message, how it reaches its node.
    routes: IdVec<MessageId, Route>,
    /// For each pending message, the nodes that occur in it as values.
    patterns: IdVec<MessageId, Pattern>,
    timings: Interner<TimingId, Timing<P::Msg>>,
    ticks: Interner<TickId, Tick<P::Msg>>,
    steps: StepTable,
    outcomes: IdVec<OutcomeId, Outcome>,
    /// For each outcome, the process and the message of the step.
    made: IdVec<OutcomeId, (ProcessId, MessageId)>,
    /// For each node, its initial state, if it has a process.
    origins: IdVec<NodeId, Option<NodeState>>,
    /// The estimated size of the effects of events, in bytes.
    effects_bytes: u64,
    /// For each process, the actions that it offers, if they have been computed.
    offers: IdVec<ProcessId, Option<Arc<Offers>>>,
    /// The effects of events, by the message or action and the messages that are sent.
    effects: Interner<EffectId, Sent<P::Msg>>,
    /// For each entry of `effects`, its messages in flight, facts and labels.
    done: IdVec<EffectId, Arc<Effect>>,
    /// Whether the steps of actions are cached, which reductions and deadlines require.
    keeps_actions: bool,
    /// The messages that Byzantine nodes can send.
    lies: KnownLies,
    /// Steps that were computed before they are needed.
    ahead: Computed<P>,
    workers: Option<Workers<P>>,
    /// The equivalence by which states are reduced, if any.
    quotient: Option<&'a dyn Equivalence<P>>,
    /// The messages that seem idle, if the search drops them without an equivalence.
    idle_assumptions: Option<IdleAssumptions>,
    /// Whether idle messages stay on their FIFO links and delay those sent after them.
    keeps_idle_messages: bool,
    /// Whether a node whose process exists only for the observer boots only when a message waits
    /// for it.
    postpones_vacant_boots: bool,
    /// For each process and each message, its ID in the equivalence, if it has one.
    quotient_ids: (IdVec<ProcessId, Option<ProcessId>>, IdVec<MessageId, Option<MessageId>>),
}

impl<'a, P: Process> TransitionCache<'a, P> {
    /// Creates a cache that contains only the initial state of `system`, and returns it with that
    /// state in packed form.
    pub(crate) fn new(system: &System<P>) -> (Self, PackedState) {
        let state = system.initial();
        let mut known = Self {
            system: system.clone(),
            locs: state.nodes.iter().map(|node| node.loc).collect(),
            processes: Interner::new(),
            listens: IdVec::default(),
            pending: Interner::new(),
            routes: IdVec::default(),
            patterns: IdVec::default(),
            timings: Interner::new(),
            ticks: Interner::new(),
            steps: StepTable::default(),
            outcomes: IdVec::default(),
            made: IdVec::default(),
            origins: IdVec::default(),
            effects_bytes: 0,
            offers: IdVec::default(),
            effects: Interner::new(),
            done: IdVec::default(),
            keeps_actions: system.deadlines.is_some(),
            lies: KnownLies::default(),
            ahead: Computed::new(),
            workers: None,
            quotient: None,
            idle_assumptions: None,
            keeps_idle_messages: false,
            postpones_vacant_boots: false,
            quotient_ids: (IdVec::default(), IdVec::default()),
        };
        for node in known.locs.ids() {
            known.intern_input(Pending::Boot(node));
        }
        let mut packed =
            PackedState { facts: state.facts.iter().copied().collect(), ..PackedState::default() };
        for node in state.nodes.iter() {
            let process = known.intern_process(node.process.as_deref().cloned());
            let initial = NodeState::new(process, node.boots);
            packed.nodes.push(initial);
            known.origins.push(node.process.is_some().then_some(initial));
        }
        for (flight, count) in state.in_flight() {
            let to = known.node_at(flight.to).expect("messages are in flight to nodes");
            let flight = known.intern_input(Pending::Flight(to, flight.clone()));
            for _ in 0..count {
                packed.push_flight(flight);
            }
        }
        known.intern_lies();
        packed.undelivered = known.initially_undelivered();
        (known, packed)
    }

    /// Makes the cache replace each process by its representative in `quotient` from now on.
    pub(crate) fn use_quotient(&mut self, quotient: &'a dyn Equivalence<P>) {
        let processes = self.processes.ids().map(|number| self.processes.get(number));
        self.quotient_ids.0 = processes.map(|process| quotient.process_id(process)).collect();
        let messages = self.pending.ids();
        self.quotient_ids.1 = messages.map(|message| quotient.message_id(self, message)).collect();
        self.quotient = Some(quotient);
        self.enable_action_caching();
    }

    /// From now on, caches the steps of actions, too.
    pub(crate) fn enable_action_caching(&mut self) {
        self.keeps_actions = true;
    }

    /// Returns whether the steps of the actions of `component` bypass the cache. This applies to
    /// components without messages, because the steps would be reused only if the same process had
    /// other messages in flight.
    pub(crate) fn has_uncached_actions(&self, component: &[u32]) -> bool {
        !self.keeps_actions && component_messages(component).next().is_none()
    }

    /// Returns the process with this ID, or `None` if the ID stands for a location without a
    /// process.
    pub(crate) fn known_process(&self, process: ProcessId) -> Option<&P> {
        Option::as_ref(self.processes.get(process))
    }

    /// The interned values, for threads that only read them.
    pub(crate) fn interned(&self) -> Interned<'_, P> {
        let Self { processes, pending, effects, locs, steps, system, .. } = self;
        Interned { processes, pending, effects, locs, steps, boot: system.boot.as_ref() }
    }

    /// Interns the resulting process and the effect of an `action` whose step is not cached, and
    /// returns their IDs.
    pub(crate) fn intern_action_result(
        &mut self,
        action: MessageId,
        Taken { process, digest: hashed, sends }: Taken<P>,
        observer: &mut dyn Observer<P>,
    ) -> (ProcessId, EffectId) {
        let effect = self.intern_effect(action, digest(&(action, &sends)), sends, observer);
        (self.intern_process_with_digest(hashed, Some(process)), effect)
    }

    /// Returns the interned effect with the ID `effect`.
    pub(crate) fn effect_by_id(&self, effect: EffectId) -> &Effect {
        &self.done[effect]
    }

    /// Whether idle messages are removed from FIFO links, so that later messages overtake them.
    /// Runs then get shorter, but the same violations are found.
    pub(crate) fn skips_idle(&self) -> bool {
        let is_linked = self.system.network.links == Links::Fifo;
        is_linked && self.has_quotient() && !self.keeps_idle_messages
    }

    /// Whether processes are replaced by their representatives.
    pub(crate) fn has_quotient(&self) -> bool {
        self.quotient.is_some()
    }

    /// Keeps idle messages on their links. Call this before the first step is computed.
    pub(crate) fn keep_idle_messages(&mut self) {
        self.keeps_idle_messages = true;
    }

    /// Returns whether the quotient shows that `process` ignores `pending` for ever, and nothing
    /// has to wait for the message's delivery.
    pub(crate) fn is_idle(&self, process: ProcessId, pending: MessageId) -> bool {
        let Some(quotient) = self.quotient else { return false };
        // Even idle messages must be delivered before time can pass.
        let is_timed = self.system.network.delays == Delays::Timed;
        if is_timed || self.keeps_idle_messages && self.link_sender(pending).is_some() {
            return false;
        }
        let (processes, messages) = &self.quotient_ids;
        let process = processes[process];
        let message = messages[pending];
        let both = process.zip(message);
        both.is_some_and(|(process, message)| {
            quotient.is_idle(self.destination(pending), process, message)
        })
    }

    /// Returns the representative of `process` in the quotient, or `process` itself if there is
    /// none.
    fn representative(&self, node: NodeId, process: P) -> P {
        let Some(quotient) = self.quotient else { return process };
        let process = Some(process);
        // While an automorphism is being tested, a node may have a process that occurs in no run,
        // and so has no representative.
        let same = quotient
            .process_id(&process)
            .and_then(|quotient_id| quotient.representative(node, quotient_id));
        same.or(process).expect("the representative of a process is a process")
    }

    /// Interns the representative of the process `found` at `node`, and returns its ID.
    fn intern_representative(&mut self, node: NodeId, found: Found<ProcessId, P>) -> ProcessId {
        let process = match (found, self.quotient) {
            (Found::Known(number), None) => return number,
            (Found::New(digest, process), None) => {
                return self.intern_process_with_digest(digest, Some(process));
            }
            (Found::Known(number), Some(_)) => self.interned().process(number).clone(),
            (Found::New(_, process), Some(_)) => process,
        };
        self.intern_process(Some(self.representative(node, process)))
    }

    /// The number of nodes.
    pub(crate) fn node_count(&self) -> usize {
        self.locs.len()
    }

    /// Returns the estimated memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let things = self.processes.bytes() + self.pending.bytes();
        let outcome = size_of::<Outcome>() + size_of::<(ProcessId, MessageId)>();
        let outcomes = (self.outcomes.len() * outcome) as u64 + self.steps.bytes();
        outcomes
            + things
            + self.timings.bytes()
            + self.ticks.bytes()
            + self.effects.bytes()
            + self.effects_bytes
            + self.idle_assumptions.as_ref().map_or(0, IdleAssumptions::bytes)
    }

    /// Whether there is room for the next few thousand states.
    pub(crate) fn has_room(&self) -> bool {
        self.processes.has_room(1 << 24) && self.pending.has_room(1 << 24)
    }

    /// Returns the ID of the node at `loc`, if there is one.
    fn node_at(&self, loc: Loc) -> Option<NodeId> {
        self.locs.find_id(|other| *other == loc)
    }

    fn intern_process(&mut self, process: Option<P>) -> ProcessId {
        self.intern_process_with_digest(digest(&process), process)
    }

    /// Interns `process`, whose `digest` is already computed, and returns its ID.
    fn intern_process_with_digest(&mut self, digest: Digest, process: Option<P>) -> ProcessId {
        let listens = process.as_ref().is_some_and(|process| !process.halted());
        let (number, is_new) = self.processes.intern_with_digest(digest, process);
        if is_new {
            self.listens.push(listens);
            if let Some(quotient) = self.quotient {
                self.quotient_ids.0.push(quotient.process_id(self.processes.get(number)));
            }
        }
        number
    }

    /// Interns an input of a node, and returns its ID.
    pub(crate) fn intern_input(&mut self, pending: Pending<P::Msg>) -> MessageId {
        let route = match &pending {
            Pending::Flight(to, flight) => {
                Route { to: *to, is_local: flight.local, turn: flight.turn, is_lossy: flight.lossy }
            }
            Pending::Boot(node) | Pending::Act(node, _) | Pending::Lie(node, _) => {
                Route::local(*node)
            }
        };
        let (number, is_new) = self.pending.intern(pending);
        if is_new {
            self.routes.push(route);
            self.patterns.push(self.find_pattern(number));
            if let Some(quotient) = self.quotient {
                let quotient_id = quotient.message_id(self, number);
                self.quotient_ids.1.push(quotient_id);
            }
        }
        number
    }

    /// Computes which nodes occur as values in the message `pending`, and where.
    fn find_pattern(&self, pending: MessageId) -> Pattern {
        let msg = match &**self.pending.get(pending) {
            Pending::Flight(_, Flight { msg, .. }) | Pending::Act(_, msg) => msg,
            Pending::Boot(_) | Pending::Lie(..) => return Pattern::default(),
        };
        let mentions = (self.system.mentions)(msg).into_iter();
        mentions.filter_map(|it| Some((it.place, self.node_at(it.loc)?))).collect()
    }

    /// Returns the nodes that occur as values in the message `pending`.
    pub(crate) fn pattern(&self, pending: MessageId) -> &Pattern {
        &self.patterns[pending]
    }

    /// Whether a node has booted and can handle messages.
    pub(crate) fn is_ready(&self, node: NodeState) -> bool {
        !node.awaits_boot() && self.listens(node.process())
    }

    /// Whether a process can handle messages, now or after its node has booted.
    pub(crate) fn listens(&self, process: ProcessId) -> bool {
        self.listens[process]
    }

    /// Returns whether messages to `process` are kept in flight: it can handle them, or its node
    /// may crash and restart with a fresh state.
    pub(crate) fn keeps_messages_to(&self, process: ProcessId) -> bool {
        self.system.network.forgets() || self.listens(process)
    }

    /// The location of a node.
    pub(crate) fn loc(&self, node: NodeId) -> Loc {
        self.locs[node]
    }

    /// The initial state of a node, if it has a process.
    pub(crate) fn initial_node_state(&self, node: NodeId) -> Option<NodeState> {
        self.origins[node]
    }

    /// The receiver of a pending message.
    pub(crate) fn destination(&self, pending: MessageId) -> NodeId {
        self.routes[pending].to
    }

    /// The outcome of a process handling a message, computed if necessary; `None` if the process
    /// handles no messages.
    pub(crate) fn step_outcome(
        &mut self,
        process: ProcessId,
        pending: MessageId,
        observer: &mut dyn Observer<P>,
    ) -> Option<OutcomeId> {
        let known = self.cached_outcome(process, pending);
        let listens = self.listens(process);
        known.or_else(|| listens.then(|| self.compute_step(process, pending, observer)))
    }

    /// Returns the outcome of `process` handling `pending`, if that step is cached.
    pub(crate) fn cached_outcome(
        &self,
        process: ProcessId,
        pending: MessageId,
    ) -> Option<OutcomeId> {
        self.steps.get(process, pending)
    }

    /// Returns the IDs of all interned messages, including boot messages.
    pub(crate) fn message_ids(&self) -> impl ExactSizeIterator<Item = MessageId> + use<P> {
        self.pending.ids()
    }

    /// Returns the ID of `process`, if it is interned.
    pub(crate) fn find_process(&self, process: &Option<P>) -> Option<ProcessId> {
        self.processes.find(process)
    }

    /// Returns the ID in this cache of the message `pending` of the cache `elsewhere`, if it is
    /// interned here.
    pub(crate) fn translate_message_id(
        &self,
        elsewhere: &TransitionCache<'_, P>,
        pending: MessageId,
    ) -> Option<MessageId> {
        self.pending.find(elsewhere.pending.get(pending))
    }

    /// Runs the step of `process` with `pending` again, and returns whether it yields `result`: the
    /// same process or the same run-time error. That must hold if processes are deterministic.
    pub(crate) fn is_step_reproducible(
        &self,
        process: ProcessId,
        pending: MessageId,
        result: Result<ProcessId, &Fault>,
    ) -> bool {
        let mut again = self.known_process(process).cloned().expect("only processes are stepped");
        match (again.step(self.message(pending), &mut Effects::new()), result) {
            (Ok(()), Ok(after)) => {
                let again = self.representative(self.destination(pending), again);
                Some(&again) == Option::as_ref(self.processes.get(after))
            }
            (Err(fault), Err(cache)) => fault == *cache,
            _ => false,
        }
    }

    /// Returns the process and the message of the step that produced `outcome`.
    pub(crate) fn step_inputs(&self, outcome: OutcomeId) -> (ProcessId, MessageId) {
        self.made[outcome]
    }

    /// The number of cached steps.
    pub(crate) fn step_count(&self) -> usize {
        self.outcomes.len()
    }

    /// The content of a pending message.
    pub(crate) fn message(&self, pending: MessageId) -> P::Msg {
        self.interned().message(pending)
    }

    /// Returns the message in flight with the ID `pending`. Panics for other kinds of input.
    fn flight(&self, pending: MessageId) -> &Flight<P::Msg> {
        match &**self.pending.get(pending) {
            Pending::Flight(_, flight) => flight,
            Pending::Boot(_) | Pending::Act(..) | Pending::Lie(..) => {
                unreachable!("boot messages, actions and lies are not in flight")
            }
        }
    }

    /// Returns the outcome with the ID `number`.
    pub(crate) fn outcome(&self, number: OutcomeId) -> &Outcome {
        &self.outcomes[number]
    }

    /// Computes the step in which `process` handles `pending`, or takes its precomputed result, and
    /// caches the outcome.
    fn compute_step(
        &mut self,
        process: ProcessId,
        pending: MessageId,
        observer: &mut dyn Observer<P>,
    ) -> OutcomeId {
        let to = self.destination(pending);
        let computed = self.ahead.steps.remove(&(process, pending));
        let outcome = match computed
            .unwrap_or_else(|| run_process_step(&self.interned(), process, pending))
        {
            Ok(Stepped { process: after, effect }) => {
                let effect = match effect {
                    Found::Known(effect) => effect,
                    Found::New(digest, sends) => {
                        self.intern_effect(pending, digest, sends, observer)
                    }
                };
                Outcome {
                    process: self.intern_representative(to, after),
                    effect: Arc::clone(&self.done[effect]),
                }
            }
            Err(fault) => {
                let effect = Effect { fault: Some(fault), ..Effect::default() };
                self.effects_bytes += size_of::<Effect>() as u64;
                Outcome { process, effect: effect.into() }
            }
        };
        let number = self.outcomes.push(outcome);
        self.made.push((process, pending));
        self.steps.insert(process, pending, number);
        number
    }

    /// Interns the effect of a step in which a process handles `pending` and sends `sends`, and
    /// returns its ID. `observer` sees the step only if the effect is new.
    fn intern_effect(
        &mut self,
        pending: MessageId,
        digest: Digest,
        sends: Vec<Send<P::Msg>>,
        observer: &mut dyn Observer<P>,
    ) -> EffectId {
        let is_it = |known: &Sent<P::Msg>| known.0 == pending && known.1 == sends;
        if let Some(known) = self.effects.find_by_digest(digest, is_it) {
            return known;
        }
        let (number, _) = self.effects.intern_with_digest(digest, (pending, sends.clone()));
        let effect = self.build_effect(pending, sends, observer);
        let Effect { flights, facts, traffic, labels, .. } = &effect;
        let room = flights.len() + facts.len() + traffic.len() + labels.len();
        self.effects_bytes += (size_of::<Effect>() + room * size_of::<u32>()) as u64;
        self.done.push(effect.into());
        number
    }

    /// Builds the effect of a step that handles `pending` and sends `sends`: its labels from
    /// `observer`, the facts that it reveals, and the messages that it puts in flight.
    fn build_effect(
        &mut self,
        pending: MessageId,
        mut sends: Vec<Send<P::Msg>>,
        observer: &mut dyn Observer<P>,
    ) -> Effect {
        let node = self.destination(pending);
        let msg = self.message(pending);
        let loc = self.loc(node);
        let mut effect =
            Effect { labels: observer.label_step(loc, &msg, &mut sends), ..Effect::default() };
        effect.facts = self.facts_learned_from(&sends);
        effect.traffic = self.tracked_message_changes(loc, &msg, &sends);
        for send in sends {
            if self.system.lies.replaces_flight(send.to, &send.msg) {
                continue;
            }
            let Some(receiver) = self.node_at(send.to) else { continue };
            let flight = self.system.flight_from_send(loc, send);
            effect.flights.push(self.intern_input(Pending::Flight(receiver, flight)));
        }
        effect
    }

    /// Returns the actions that `process` offers at `node`, and computes and caches them on first
    /// use.
    pub(crate) fn get_or_compute_offers(
        &mut self,
        node: NodeId,
        process: ProcessId,
    ) -> Arc<Offers> {
        if let Some(offers) = self.offers.get_or_default(process) {
            return Arc::clone(offers);
        }
        let offered = self.ahead.offers.remove(&process).unwrap_or_else(|| {
            self.known_process(process)
                .map_or(Ok(Vec::new()), |it| offered_actions(it, self.loc(node)))
        });
        let offers = Arc::new(match offered {
            Ok(actions) => {
                let urgencies = self.urgencies(process, &actions);
                let act = |action| self.intern_input(Pending::Act(node, action));
                Offers { actions: actions.into_iter().map(act).collect(), urgencies, fault: None }
            }
            Err(fault) => Offers { fault: Some(fault), ..Offers::default() },
        });
        self.offers[process] = Some(Arc::clone(&offers));
        offers
    }

    /// Returns the actions that `process` offers. Panics unless they were computed before.
    pub(crate) fn cached_offers(&self, process: ProcessId) -> &Offers {
        let known = self.offers.get(process).and_then(Option::as_deref);
        known.expect("the actions of the process were determined")
    }

    /// Returns the run-time error that occurred when `process` computed its actions, if any.
    pub(crate) fn offer_fault(&self, process: ProcessId) -> Option<&Fault> {
        self.offers.get(process)?.as_ref()?.fault.as_ref()
    }

    /// The number of actions that a process offers.
    ///
    /// # Errors
    /// If the process fails at run time while it computes its actions.
    pub(crate) fn action_count(&self, node: NodeId, process: ProcessId) -> Result<usize, Fault> {
        if let Some(Some(known)) = self.offers.get(process) {
            return known.fault.clone().map_or(Ok(known.actions.len()), Err);
        }
        let process = Option::as_ref(self.processes.get(process));
        process.map_or(Ok(0), |process| Ok(offered_actions(process, self.loc(node))?.len()))
    }

    /// Converts `packed` into a full state, with its processes and messages.
    pub(crate) fn unpack_state(&self, packed: &PackedState) -> State<P> {
        let node = |(loc, node): (&Loc, &NodeState)| {
            let process = self.known_process(node.process()).cloned().map(Arc::new);
            Node { loc: *loc, process, boots: node.awaits_boot() }
        };
        let mut in_flight = InFlight::new();
        for (flight, count) in &packed.flights {
            let flight = self.flight(*flight);
            for _ in 0..*count {
                in_flight.add(flight.clone());
            }
        }
        let [lost, duplicated, crashed, lied] = packed.spent;
        State {
            nodes: self.locs.iter().zip(packed.nodes.iter()).map(node).collect(),
            in_flight,
            facts: Arc::new(packed.facts.iter().copied().collect()),
            timing: Arc::clone(self.timing(packed.timing)),
            lost,
            duplicated,
            crashed,
            lied,
        }
    }

    /// Returns the `Choice` of this `kind` for the message or action `pending`. For boots and
    /// crashes, `pending` is the boot message of the node.
    pub(crate) fn choice_for(&self, kind: Kind, pending: MessageId) -> Choice<P::Msg> {
        let loc = || self.loc(self.destination(pending));
        let flight = || self.flight(pending).clone();
        match kind {
            Kind::Boot => Choice::Boot(loc()),
            Kind::Deliver => Choice::Deliver(flight()),
            Kind::Act => Choice::Act(loc(), self.message(pending)),
            Kind::Offer => Choice::Offer(loc()),
            Kind::Duplicate => Choice::Duplicate(flight()),
            Kind::Lose | Kind::Cut => Choice::Lose(flight()),
            Kind::Crash => Choice::Crash(loc()),
            Kind::Lie => Choice::Lie(self.lie(pending)),
        }
    }
}
