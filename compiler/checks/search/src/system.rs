//! The transition system of a model: the choices in each state, and their results.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, Loc, Process, Send};

use crate::bound::Bound;
use crate::flight::{DeliveryConstraint, Flight};
use crate::lies::{Lie, Lies};
use crate::model::{Client, Delays, Failures, Links, Model, ModelError, Network};
use crate::state::{InFlight, Node, State};
use crate::timing::{Deadlines, Tick, Timing, Trigger};
use crate::tracking::Tracking;

#[cfg(test)]
mod tests;

/// A choice of the environment.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Choice<M> {
    /// The node handles its boot message.
    Boot(Loc),
    /// A message is delivered.
    Deliver(Flight<M>),
    /// The process at the location takes this action, which it offers.
    Act(Loc, M),
    /// The process at the location fails at run time while it computes the actions that it offers.
    /// The state does not change.
    Offer(Loc),
    /// A message is delivered, and a copy stays in flight.
    Duplicate(Flight<M>),
    /// A message is lost.
    Lose(Flight<M>),
    /// A node crashes and restarts.
    Crash(Loc),
    /// A Byzantine node sends a message, which the receiver handles at once.
    Lie(Lie<M>),
}

impl<M> Choice<M> {
    /// Returns the node at which the choice happens, or to which its message goes.
    pub fn loc(&self) -> Loc {
        match self {
            Self::Boot(loc) | Self::Act(loc, _) | Self::Offer(loc) | Self::Crash(loc) => *loc,
            Self::Deliver(flight) | Self::Duplicate(flight) | Self::Lose(flight) => flight.to,
            Self::Lie(lie) => lie.to,
        }
    }

    /// Whether a process takes a step.
    fn is_step(&self) -> bool {
        !matches!(self, Self::Offer(_) | Self::Lose(_) | Self::Crash(_))
    }

    /// The action, if one is taken.
    fn action(&self) -> Option<&M> {
        if let Self::Act(_, action) = self { Some(action) } else { None }
    }
}

impl<M: Clone + Ord> Choice<M> {
    /// Returns what triggers this choice's step, as far as `deadlines` are concerned.
    fn trigger(&self, deadlines: &Deadlines<M>) -> Trigger<M> {
        match self {
            Self::Boot(_) => Trigger::Boot,
            _ => deadlines.trigger(self.action()),
        }
    }
}

/// The result of a choice.
#[derive(Clone)]
pub struct Taken<P: Process> {
    /// The state after the choice.
    pub state: State<P>,
    /// The messages that the process sent, in order.
    pub sends: Vec<Send<P::Msg>>,
    /// The run-time error, if the process step failed.
    pub fault: Option<Fault>,
}

/// A callback that observes a step of a process, and returns the colours of the messages that the
/// step sends.
pub type Colouring<'a, M> = dyn FnMut(Loc, &M, &mut Vec<Send<M>>) -> u64 + 'a;

/// A location that occurs as a value in a message.
#[derive(Clone, Copy, Debug)]
pub struct Mention {
    /// Identifies the position of the value in the message. The elements of a collection share one
    /// position.
    pub place: u64,
    /// The location.
    pub loc: Loc,
}

/// A valid model as a transition system.
#[derive(Clone)]
pub struct System<P: Process> {
    initial: State<P>,
    pub(crate) boot: Option<P::Msg>,
    /// Tests whether the next boot of a process is a restart that keeps its state. `None` if nodes
    /// do not boot again after such a restart.
    is_reboot: Option<fn(&P) -> bool>,
    pub(crate) network: Network,
    failures: Arc<Failures>,
    pub(crate) lies: Arc<Lies<P::Msg>>,
    pub(crate) deadlines: Option<Deadlines<P::Msg>>,
    pub(crate) mentions: fn(&P::Msg) -> Vec<Mention>,
    pub(crate) tracking: Option<Tracking<P::Msg>>,
    pub(crate) bound: Option<Bound<P>>,
    /// The nodes whose process exists only for the observer.
    vacant: Arc<BTreeSet<Loc>>,
}

impl<P: Process> System<P> {
    /// Checks a model and creates its transition system.
    ///
    /// # Errors
    /// If two nodes have the same location, an initial message goes to a location that is not a
    /// node, or timed delays are combined with crashes or with any number of duplicates.
    pub fn new(model: Model<P>) -> Result<Self, ModelError> {
        let Model { nodes, initial, boot, network } = model;
        let mut locs = BTreeSet::new();
        if let Some((loc, _)) = nodes.iter().find(|(loc, _)| !locs.insert(*loc)) {
            return Err(ModelError::DuplicateNode(*loc));
        }
        if network.delays == Delays::Timed && network.crash > 0 {
            return Err(ModelError::TimedCrashes);
        }
        if network.delays == Delays::Timed && network.duplicate == Network::ANY {
            return Err(ModelError::TimedCopies);
        }
        let node = |(loc, process): (Loc, Option<P>)| {
            let mut node = Node { loc, process: process.map(Arc::new), boots: false };
            node.boots = boot.is_some() && node.listens();
            node
        };
        let state = State {
            nodes: nodes.into_iter().map(node).collect(),
            in_flight: InFlight::new(),
            facts: Arc::default(),
            timing: Timing::new().into(),
            lost: 0,
            duplicated: 0,
            crashed: 0,
            lied: 0,
        };
        let mut system = Self {
            initial: state,
            boot,
            is_reboot: None,
            network,
            failures: Arc::default(),
            lies: Lies::none().into(),
            deadlines: None,
            mentions: |_| Vec::new(),
            tracking: None,
            bound: None,
            vacant: Arc::default(),
        };
        for (to, msg) in initial {
            system.add_initial_message(Flight::new(to, msg, false, DeliveryConstraint::Free))?;
        }
        Ok(system)
    }

    /// Applies `prepare` to the initial process of each node.
    pub fn update_initial_processes(&mut self, prepare: impl Fn(Loc, &mut P)) {
        for Node { loc, process, .. } in self.initial.nodes.iter_mut() {
            for process in process.iter_mut() {
                prepare(*loc, Arc::make_mut(process));
            }
        }
    }

    /// Returns the system with the node and link failures in `failures`.
    #[must_use]
    pub fn with_failures(mut self, mut failures: Failures) -> Self {
        // Otherwise a lost message is the same as one that is never delivered.
        if !self.network.expects && !self.network.waits() {
            failures.cuts.clear();
        }
        self.failures = failures.into();
        self
    }

    /// Returns the system in which a node that restarts with its state first handles `boot`. That
    /// message is also the boot message, if the model has one. `is_reboot` distinguishes the two
    /// cases by the process.
    #[must_use]
    pub fn with_reboots(self, boot: P::Msg, is_reboot: fn(&P) -> bool) -> Self {
        Self { boot: Some(boot), is_reboot: Some(is_reboot), ..self }
    }

    /// Returns the system in which some actions are `deadlines`. They take effect only if the
    /// network bounds the clock drift.
    #[must_use]
    pub fn with_deadlines(self, deadlines: Deadlines<P::Msg>) -> Self {
        Self { deadlines: self.network.drift.map(|_| deadlines), ..self }
    }

    /// Returns the state of the deadlines and timers after `tick`, or `None` if `timing` forbids
    /// the tick.
    pub(crate) fn timing_after(
        &self,
        timing: &Timing<P::Msg>,
        tick: &Tick<P::Msg>,
    ) -> Option<Timing<P::Msg>> {
        timing.after_tick(tick, self.network.drift.expect("a system with deadlines has a drift"))
    }

    /// Returns the tick of `choice`, which describes its effect on deadlines and timers, or `None`
    /// if it does not concern them. `before` and `after` are the node's process before and after
    /// the step, and `after` is `None` if the step failed.
    pub(crate) fn tick_of_choice(
        &self,
        choice: &Choice<P::Msg>,
        before: &P,
        after: Option<&P>,
    ) -> Option<Tick<P::Msg>> {
        let deadlines = self.deadlines.as_ref()?;
        match choice {
            Choice::Crash(loc) if self.recovery(*loc) == Recovery::Fresh => {
                Some(deadlines.tick_for_restart(*loc, self.initial.process(*loc)?))
            }
            Choice::Crash(loc) => {
                // Without a boot, the restart can be the first step, before any deadline is listed.
                let may_be_first = self.can_reboot(*loc) && !self.initial.awaits_boot(*loc);
                let after = may_be_first.then_some(before);
                Some(deadlines.tick_for_step(*loc, Trigger::Recovery, before, after))
            }
            Choice::Boot(loc) if self.is_reboot.is_some_and(|is_reboot| is_reboot(before)) => {
                Some(deadlines.tick_for_step(*loc, Trigger::Recovery, before, after))
            }
            _ if choice.is_step() => Some(deadlines.tick_for_step(
                choice.loc(),
                choice.trigger(deadlines),
                before,
                after,
            )),
            _ => None,
        }
    }

    /// Returns the system with the additional initial messages `late`. If delays are timed, each
    /// message departs after its delay in milliseconds.
    ///
    /// # Errors
    /// If a message goes to a location that is not a node.
    pub fn with_delayed_messages(
        mut self,
        late: Vec<(Loc, P::Msg, u64)>,
    ) -> Result<Self, ModelError> {
        for (to, msg, delay_ms) in late {
            let turn = match self.network.delays {
                Delays::Timed if delay_ms > 0 => DeliveryConstraint::Later(delay_ms),
                Delays::Timed | Delays::Any => DeliveryConstraint::Free,
            };
            self.add_initial_message(Flight::new(to, msg, false, turn))?;
        }
        let mut initial = self.initial.clone();
        self.let_time_pass(&mut initial);
        Ok(Self { initial, ..self })
    }

    /// Returns the system with the requests of `clients` in flight.
    ///
    /// # Errors
    /// If a request goes to a location that is not a node, or delays are timed.
    pub fn with_clients(mut self, clients: Vec<Client<P::Msg>>) -> Result<Self, ModelError> {
        if self.network.delays == Delays::Timed && !clients.is_empty() {
            return Err(ModelError::TimedRequests);
        }
        for (Client { requests, times }, number) in clients.into_iter().zip(0..) {
            let turn = DeliveryConstraint::Request(times.map(|_| number));
            for (to, msg) in BTreeSet::from_iter(requests) {
                for _ in 0..times.unwrap_or(1) {
                    self.add_initial_message(Flight::new(to, msg.clone(), false, turn))?;
                }
            }
        }
        Ok(self)
    }

    /// Returns the system that uses `mentions` to find the locations in a message. Symmetry
    /// reduction renames these locations to find the image of a message.
    #[must_use]
    pub fn with_mentions(self, mentions: fn(&P::Msg) -> Vec<Mention>) -> Self {
        Self { mentions, ..self }
    }

    /// Returns the system in which the states of a search also record the undelivered messages that
    /// `tracking` selects. Such a search must use no reductions, because none of them preserves
    /// these messages.
    #[must_use]
    pub fn with_tracking(self, tracking: Tracking<P::Msg>) -> Self {
        let skips_lies = self.has_lies() && (self.lies.may_replace || self.lies.may_merge);
        assert!(!skips_lies, "a message without effect on its receiver changes the tracked ones");
        Self { tracking: Some(tracking), ..self }
    }

    /// Returns the system in which searches do not expand the states outside `bound`. The only
    /// reduction that such a search may use is a quotient that preserves what the bound observes.
    #[must_use]
    pub fn with_bound(self, bound: Bound<P>) -> Self {
        Self { bound: Some(bound), ..self }
    }

    /// Returns whether the states of a search record undelivered messages.
    pub fn tracks_messages(&self) -> bool {
        self.tracking.is_some()
    }

    /// Returns the system in which the processes of the `vacant` nodes exist only for the observer.
    /// A breadth-first search postpones their boots where that changes no verdict.
    #[must_use]
    pub fn with_vacant(self, vacant: BTreeSet<Loc>) -> Self {
        Self { vacant: vacant.into(), ..self }
    }

    /// Whether the process of a node exists only for the observer.
    pub(crate) fn is_vacant(&self, node: Loc) -> bool {
        self.vacant.contains(&node)
    }

    /// Puts `flight` in flight in the initial state, unless its receiver never handles messages.
    /// Fails if the receiver is not a node.
    fn add_initial_message(&mut self, flight: Flight<P::Msg>) -> Result<(), ModelError> {
        let node = self.initial.nodes.iter().find(|node| node.loc == flight.to);
        if !node.ok_or(ModelError::NoSuchNode(flight.to))?.listens() {
            return Ok(());
        }
        if self.network.keeps(&flight) {
            self.initial.in_flight.send(flight, self.network)
        } else {
            self.initial.in_flight.add(flight)
        }
        Ok(())
    }

    /// Returns the system in which Byzantine nodes can send `lies`. They know the facts in the
    /// initial messages from the start.
    ///
    /// # Errors
    /// If a Byzantine message goes to a location that is not a node, or delays are timed.
    pub fn with_lies(mut self, lies: Lies<P::Msg>) -> Result<Self, ModelError> {
        let is_node = |loc: Loc| self.initial.nodes.iter().any(|node| node.loc == loc);
        if let Some((lie, _)) = lies.all().iter().find(|(lie, _)| !is_node(lie.to)) {
            return Err(ModelError::NoSuchNode(lie.to));
        }
        if self.network.delays == Delays::Timed && !lies.all().is_empty() {
            return Err(ModelError::TimedLies);
        }
        // If Byzantine messages are limited, they must not replace the messages of honest
        // processes, which would then count against the limit.
        let is_free = self.network.lies == Network::ANY && !self.network.expects;
        let replaces = is_free && lies.may_replace;
        self.lies = Arc::new(if replaces { lies.replacing_flights() } else { lies });
        if self.lies.need_facts() {
            let initial = self.initial.in_flight();
            let facts = initial.flat_map(|(flight, _)| self.lies.facts_learned_from(&flight.msg));
            self.initial.facts = Arc::new(facts.collect());
        }
        let Self { initial, lies, .. } = &mut self;
        initial.in_flight.retain(|flight| !lies.replaces_flight(flight.to, &flight.msg));
        Ok(self)
    }

    /// Returns whether the system has any Byzantine messages.
    pub(crate) fn has_lies(&self) -> bool {
        !self.lies.all().is_empty()
    }

    /// Returns the messages that Byzantine nodes can send.
    pub fn lies(&self) -> &Lies<P::Msg> {
        &self.lies
    }

    /// The failures that the environment may cause.
    pub fn network(&self) -> Network {
        self.network
    }

    /// Whether a node may crash while the budget lasts. A node that keeps its state notices a crash
    /// only on ordered links, or if it boots again.
    pub(crate) fn may_crash(&self, node: Loc) -> bool {
        let Failures { crashing, kept, .. } = &*self.failures;
        crashing.as_ref().is_none_or(|nodes| nodes.contains(&node))
            && (self.network.links == Links::Fifo
                || self.is_reboot.is_some()
                || !kept.contains(&node))
    }

    /// Returns whether `node` can restart with its state kept, and then handles the boot message
    /// again.
    pub(crate) fn can_reboot(&self, node: Loc) -> bool {
        self.is_reboot.is_some()
            && self.network.crash > 0
            && self.may_crash(node)
            && self.recovery(node) == Recovery::Kept
    }

    /// The state with which a node restarts.
    pub fn recovery(&self, node: Loc) -> Recovery {
        if self.failures.kept.contains(&node) { Recovery::Kept } else { self.network.recovery }
    }

    /// Whether the link between two nodes may be cut.
    pub fn may_cut(&self, one: Loc, other: Loc) -> bool {
        self.failures.cuts.contains(&[one, other]) || self.failures.cuts.contains(&[other, one])
    }

    /// The initial state.
    pub fn initial(&self) -> &State<P> {
        &self.initial
    }

    /// Returns the choices in `state`, always in the same order: boots, deliveries in the order of
    /// the messages in flight, actions in the order of the nodes, duplications, losses, crashes,
    /// then Byzantine messages.
    pub fn choices(&self, state: &State<P>) -> Vec<Choice<P::Msg>> {
        let mut choices = self.untimed_choices(state);
        choices.extend(self.possible_lies(state).cloned().map(Choice::Lie));
        choices.retain(|choice| self.is_allowed_by_deadlines(state, choice));
        choices
    }

    /// Applies `choice` to `state` and returns the result, or `None` if the choice is not possible
    /// there.
    pub fn take_choice(&self, state: &State<P>, choice: &Choice<P::Msg>) -> Option<Taken<P>> {
        let is_offered = match choice {
            Choice::Lie(lie) => self.possible_lies(state).any(|other| other == lie),
            _ => self.untimed_choices(state).contains(choice),
        };
        if !is_offered || !self.is_allowed_by_deadlines(state, choice) {
            return None;
        }
        let mut sends = Vec::new();
        let mut see = |_: Loc, _: &P::Msg, sent: &mut Vec<Send<P::Msg>>| {
            sends.clone_from(sent);
            0
        };
        let (state, fault) = self.apply_choice(state, choice, &mut see);
        Some(Taken { state, sends, fault })
    }

    /// Returns the state after `choice`, which must be one of the [`System::choices`] in `state`.
    ///
    /// If a process takes a step that does not fail, `see` receives its location, the message that
    /// it handles and the messages that it sends. `see` may remove messages, and returns the
    /// *colours* of the remaining ones. Colours are a set of bits by which a search can track which
    /// earlier events caused the receipt of a message.
    pub fn take_coloured(
        &self,
        state: &State<P>,
        choice: &Choice<P::Msg>,
        see: &mut Colouring<'_, P::Msg>,
    ) -> State<P> {
        self.apply_choice(state, choice, see).0
    }

    /// Returns the steps that are blocked in `state` only because of a deadline. Fairness counts
    /// them as enabled.
    pub fn held_back_choices(&self, state: &State<P>) -> Vec<Choice<P::Msg>> {
        let lies = || self.possible_lies(state).cloned().map(Choice::Lie);
        let all = self
            .deadlines
            .iter()
            .flat_map(|_| self.untimed_choices(state).into_iter().chain(lies()));
        all.filter(|choice| !self.is_allowed_by_deadlines(state, choice)).collect()
    }

    /// Whether the deadlines allow a choice.
    fn is_allowed_by_deadlines(&self, state: &State<P>, choice: &Choice<P::Msg>) -> bool {
        let Some(deadlines) = &self.deadlines else { return true };
        !choice.is_step() || state.timing.allows_trigger(choice.loc(), &choice.trigger(deadlines))
    }

    /// Returns the choices in `state`, ignoring deadlines. Byzantine messages, which can be
    /// numerous, are left out.
    fn untimed_choices(&self, state: &State<P>) -> Vec<Choice<P::Msg>> {
        let boots = state.nodes.iter().filter(|node| node.boots);
        let mut choices: Vec<_> = boots.map(|node| Choice::Boot(node.loc)).collect();
        let arriving = || state.in_flight.deliverable().filter(|flight| state.is_ready(flight.to));
        choices.extend(arriving().cloned().map(Choice::Deliver));
        for node in state.nodes.iter().filter(|node| !node.boots) {
            match node.offered_actions() {
                Ok(all) => choices.extend(all.into_iter().map(|it| Choice::Act(node.loc, it))),
                Err(_) => choices.push(Choice::Offer(node.loc)),
            }
        }
        if self.network.duplicate != Network::ANY && state.duplicated < self.network.duplicate {
            let repeated = arriving().filter(|it| !it.local && it.turn == DeliveryConstraint::Free);
            choices.extend(repeated.cloned().map(Choice::Duplicate));
        }
        let is_lost = |flight: &&Flight<P::Msg>| {
            flight.lossy || flight.can_be_lost() && state.lost < self.network.drop
        };
        choices.extend(state.in_flight.deliverable().filter(is_lost).cloned().map(Choice::Lose));
        if state.crashed < self.network.crash {
            let installed = self.initial.processes().map(|(loc, _)| loc);
            choices.extend(installed.filter(|loc| self.may_crash(*loc)).map(Choice::Crash));
        }
        choices
    }

    /// Returns the messages that Byzantine nodes could send in `state`, ignoring deadlines.
    fn possible_lies(&self, state: &State<P>) -> impl Iterator<Item = &Lie<P::Msg>> {
        let lies = if state.lied < self.network.lies { self.lies.all() } else { &[] };
        let known = lies.iter().filter(|(_, needs)| needs.is_subset(&state.facts));
        known.map(|(lie, _)| lie).filter(|lie| state.is_ready(lie.to))
    }

    /// Applies `choice`, one of the [`System::choices`] in `state`, and returns the next state with
    /// the step's run-time error, if any. `see` is called as in [`System::take_coloured`].
    fn apply_choice(
        &self,
        state: &State<P>,
        choice: &Choice<P::Msg>,
        see: &mut Colouring<'_, P::Msg>,
    ) -> (State<P>, Option<Fault>) {
        let mut next = state.clone();
        let loc = choice.loc();
        let node = state.nodes.find_id(|node| node.loc == loc).expect("choices are made at nodes");
        let fault = match choice {
            Choice::Boot(_) => {
                next.nodes[node].boots = false;
                let boot = self.boot.clone().expect("nodes boot only if there is a boot message");
                self.handle_message(&mut next, loc, boot, see)
            }
            Choice::Deliver(flight) => {
                match flight.turn {
                    turn if self.network.keeps(flight) => {
                        next.in_flight
                            .deliver_and_keep(flight, self.network.turn_after_delivery(turn));
                    }
                    DeliveryConstraint::Request(Some(client)) => {
                        next.in_flight.spend_request(client)
                    }
                    _ => next.in_flight.remove(flight),
                }
                self.handle_message(&mut next, loc, flight.msg.clone(), see)
            }
            Choice::Act(_, action) => self.handle_message(&mut next, loc, action.clone(), see),
            Choice::Offer(_) => state.nodes[node].offered_actions().err(),
            Choice::Duplicate(flight) => {
                next.duplicated += 1;
                self.handle_message(&mut next, loc, flight.msg.clone(), see)
            }
            Choice::Lose(flight) => {
                next.in_flight.remove(flight);
                next.lost += u32::from(!flight.lossy);
                None
            }
            Choice::Crash(_) => {
                if self.recovery(loc) == Recovery::Fresh {
                    next.in_flight.retain(|flight| flight.to != loc || !flight.local);
                    next.nodes[node] = self.initial.nodes[node].clone();
                } else if self.can_reboot(loc) {
                    next.nodes[node].boots = next.nodes[node].listens();
                }
                next.in_flight
                    .update_constraints(self.network, |flight| flight.turn_after_crash(loc));
                next.crashed += 1;
                None
            }
            Choice::Lie(lie) => {
                next.lied += u32::from(self.network.lies != Network::ANY);
                self.handle_message(&mut next, loc, lie.msg.clone(), see)
            }
        };
        if self.deadlines.is_some() {
            let after = if fault.is_none() { next.process(loc) } else { None };
            let before = state.process(loc);
            if let Some(tick) = before.and_then(|before| self.tick_of_choice(choice, before, after))
            {
                let timing = self.timing_after(&state.timing, &tick);
                next.timing = timing.expect("the choice is possible").into();
            }
        }
        self.let_time_pass(&mut next);
        (next, fault)
    }

    /// Lets time pass in a state, if delays are timed and nothing else can happen.
    fn let_time_pass(&self, state: &mut State<P>) {
        // Like a delivery, an action that can be taken happens before time passes.
        let acts = |node: &Node<P>| node.offered_actions().is_ok_and(|actions| !actions.is_empty());
        let is_timed = self.network.delays == Delays::Timed;
        if is_timed && !state.nodes.iter().any(|node| node.boots || acts(node)) {
            state.in_flight.advance_time(self.network);
        }
    }

    /// Lets the process at `loc` handle `msg`, and puts the messages that it sends in flight. If
    /// the step fails, returns the run-time error and leaves `state` unchanged.
    fn handle_message(
        &self,
        state: &mut State<P>,
        loc: Loc,
        msg: P::Msg,
        see: &mut Colouring<'_, P::Msg>,
    ) -> Option<Fault> {
        let node = state.nodes.iter_mut().find(|node| node.loc == loc);
        let process = node.and_then(|node| node.process.as_mut());
        let shared = process.expect("messages are in flight only to nodes with a process");
        // Step a copy, so that a run-time error leaves the state unchanged, whatever the process
        // has done.
        let mut process = P::clone(shared);
        let mut fx = Effects::new();
        if let Err(fault) = process.step(msg.clone(), &mut fx) {
            return Some(fault);
        }
        let halted = process.halted();
        *shared = Arc::new(process);
        if halted && !self.network.forgets() {
            state.in_flight.retain(|flight| flight.to != loc);
        }
        let mut sends = fx.drain().collect();
        let colours = see(loc, &msg, &mut sends);
        for send in sends {
            self.route_message(state, loc, send, colours);
        }
        None
    }

    /// Converts a message that `from` sends into a message in flight, with its delivery constraint
    /// and link properties.
    pub(crate) fn flight_from_send(&self, from: Loc, send: Send<P::Msg>) -> Flight<P::Msg> {
        let local = send.to == from && self.network.is_harmful();
        let turn = self.network.delivery_constraint(from, send.delay_ms);
        Flight { lossy: self.may_cut(from, send.to), ..Flight::new(send.to, send.msg, local, turn) }
    }

    /// Puts a message that `from` sends in flight, and records the facts that it reveals. The
    /// message is discarded if Byzantine nodes can replay it, or if its receiver will never handle
    /// it.
    fn route_message(&self, state: &mut State<P>, from: Loc, send: Send<P::Msg>, colours: u64) {
        let Send { to, msg, delay_ms } = send;
        if self.lies.need_facts() {
            Arc::make_mut(&mut state.facts).extend(self.lies.facts_learned_from(&msg));
        }
        if self.lies.replaces_flight(to, &msg) {
            return;
        }
        let node = state.nodes.iter().find(|node| node.loc == to);
        if node.is_some_and(|node| node.listens() || self.network.forgets()) {
            let flight = self.flight_from_send(from, Send { to, msg, delay_ms });
            state.in_flight.send(Flight { colours, ..flight }, self.network);
        }
    }
}
