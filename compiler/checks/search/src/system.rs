//! The transition system of a model: the choices in each state, and their results.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, Loc, Process, Send};

use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::NodeId;
use crate::lies::{Lie, Lies};
use crate::model::{Client, Delays, Failures, Links, Model, ModelError, Network};
use crate::state::{InFlight, Node, State};
use crate::timing::{Deadlines, Tick, Timing, Trigger};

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
    /// The process at the location determines the actions that it offers, which faults. This
    /// changes nothing.
    Offer(Loc),
    /// A message is delivered, and a copy stays in flight.
    Duplicate(Flight<M>),
    /// A message is lost.
    Lose(Flight<M>),
    /// A node crashes and restarts.
    Crash(Loc),
    /// A liar sends a message, which is handled at once.
    Lie(Lie<M>),
}

impl<M> Choice<M> {
    /// The node at which it happens, or to which the message goes.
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
    /// The trigger of its step.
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
    /// The state after it.
    pub state: State<P>,
    /// The messages that the process sent, in order.
    pub sends: Vec<Send<P::Msg>>,
    /// The fault of the process step, if it faulted.
    pub fault: Option<Fault>,
}

/// Sees a step of a process, and returns the colours of the messages that it sends.
pub type Colouring<'a, M> = dyn FnMut(Loc, &M, &mut Vec<Send<M>>) -> u64 + 'a;

/// A choice relative to the state in which it is made: it refers to a node, or to a message in
/// flight by its index.
#[derive(Clone, Copy)]
pub(crate) enum Move {
    /// The node boots.
    Boot(NodeId),
    /// The message in flight with that index is delivered.
    Deliver(usize),
    /// The process of the node takes the action with that index among those that it offers.
    Act(NodeId, usize),
    /// The process of the node determines its actions, which faults.
    Offer(NodeId),
    /// The message is delivered, and a copy stays in flight.
    Duplicate(usize),
    /// The message is lost.
    Lose(usize),
    /// The node crashes and restarts.
    Crash(NodeId),
    /// A liar tells the lie with that index.
    Lie(usize),
}

/// A location that a message has as a value.
#[derive(Clone, Copy, Debug)]
pub struct Mention {
    /// A number for its place in the message. The elements of a collection share their number.
    pub place: u64,
    /// The location.
    pub loc: Loc,
}

/// A valid model as a transition system.
#[derive(Clone)]
pub struct System<P: Process> {
    initial: State<P>,
    pub(crate) boot: Option<P::Msg>,
    /// The test whether the next boot of a process is a restart with its state; `None` if nodes do
    /// not boot again after such a restart.
    is_reboot: Option<fn(&P) -> bool>,
    pub(crate) network: Network,
    failures: Arc<Failures>,
    pub(crate) lies: Arc<Lies<P::Msg>>,
    pub(crate) deadlines: Option<Deadlines<P::Msg>>,
    pub(crate) mentions: fn(&P::Msg) -> Vec<Mention>,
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
        };
        for (to, msg) in initial {
            system.post(Flight::new(to, msg, false, DeliveryConstraint::Free))?;
        }
        Ok(system)
    }

    /// Changes the initial process of each node.
    pub fn prepare(&mut self, prepare: impl Fn(Loc, &mut P)) {
        for Node { loc, process, .. } in self.initial.nodes.iter_mut() {
            process.iter_mut().for_each(|process| prepare(*loc, Arc::make_mut(process)));
        }
    }

    /// The same system, in which these nodes and links fail.
    #[must_use]
    pub fn with_failures(mut self, mut failures: Failures) -> Self {
        // Otherwise a lost message is the same as one that is never delivered.
        if !self.network.expects && !self.network.waits() {
            failures.cuts.clear();
        }
        self.failures = failures.into();
        self
    }

    /// The same system, in which a node that restarts with its state first handles `boot`. That is
    /// also the boot message, if the model has one. `is_reboot` tells the two apart by the process.
    #[must_use]
    pub fn with_reboots(self, boot: P::Msg, is_reboot: fn(&P) -> bool) -> Self {
        Self { boot: Some(boot), is_reboot: Some(is_reboot), ..self }
    }

    /// The same system, in which some actions are deadlines if its network has a drift.
    #[must_use]
    pub fn with_deadlines(self, deadlines: Deadlines<P::Msg>) -> Self {
        Self { deadlines: self.network.drift.map(|_| deadlines), ..self }
    }

    /// The timing after a tick, if the tick may happen.
    pub(crate) fn timing_after(
        &self,
        timing: &Timing<P::Msg>,
        tick: &Tick<P::Msg>,
    ) -> Option<Timing<P::Msg>> {
        timing.after(tick, self.network.drift.expect("a system with deadlines has a drift"))
    }

    /// The tick of a choice, if it concerns deadlines. The process of its node was `before`, and is
    /// `after` unless its step has faulted.
    pub(crate) fn tick(
        &self,
        choice: &Choice<P::Msg>,
        before: &P,
        after: Option<&P>,
    ) -> Option<Tick<P::Msg>> {
        let deadlines = self.deadlines.as_ref()?;
        match choice {
            Choice::Crash(loc) if self.recovery(*loc) == Recovery::Fresh => {
                Some(deadlines.restart(*loc, self.initial.process(*loc)?))
            }
            Choice::Crash(loc) => {
                // Without a boot, the restart can be the first step, before any deadline is listed.
                let may_be_first = self.reboots(*loc) && !self.initial.boots(*loc);
                let after = may_be_first.then_some(before);
                Some(deadlines.step(*loc, Trigger::Recovery, before, after))
            }
            Choice::Boot(loc) if self.is_reboot.is_some_and(|is_reboot| is_reboot(before)) => {
                Some(deadlines.step(*loc, Trigger::Recovery, before, after))
            }
            _ if choice.is_step() => {
                Some(deadlines.step(choice.loc(), choice.trigger(deadlines), before, after))
            }
            _ => None,
        }
    }

    /// The same system with further initial messages, each of which departs after a time in
    /// milliseconds if delays are timed.
    ///
    /// # Errors
    /// If a message goes to a location that is not a node.
    pub fn with_late(mut self, late: Vec<(Loc, P::Msg, u64)>) -> Result<Self, ModelError> {
        for (to, msg, delay_ms) in late {
            let turn = match self.network.delays {
                Delays::Timed if delay_ms > 0 => DeliveryConstraint::Later(delay_ms),
                Delays::Timed | Delays::Any => DeliveryConstraint::Free,
            };
            self.post(Flight::new(to, msg, false, turn))?;
        }
        let mut initial = self.initial.clone();
        self.let_time_pass(&mut initial);
        Ok(Self { initial, ..self })
    }

    /// The same system, with clients.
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
                    self.post(Flight::new(to, msg.clone(), false, turn))?;
                }
            }
        }
        Ok(self)
    }

    /// The same system, whose messages have these locations as values. Symmetry reduction renames
    /// the locations to find the image of a message.
    #[must_use]
    pub fn with_mentions(self, mentions: fn(&P::Msg) -> Vec<Mention>) -> Self {
        Self { mentions, ..self }
    }

    /// Puts a message in flight in the initial state, unless its node never handles any.
    fn post(&mut self, flight: Flight<P::Msg>) -> Result<(), ModelError> {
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

    /// The same system, with liars. They know the facts in the initial messages.
    ///
    /// # Errors
    /// If a lie goes to a location that is not a node, or delays are timed.
    pub fn with_lies(mut self, lies: Lies<P::Msg>) -> Result<Self, ModelError> {
        let is_node = |loc: Loc| self.initial.nodes.iter().any(|node| node.loc == loc);
        if let Some((lie, _)) = lies.all().iter().find(|(lie, _)| !is_node(lie.to)) {
            return Err(ModelError::NoSuchNode(lie.to));
        }
        if self.network.delays == Delays::Timed && !lies.all().is_empty() {
            return Err(ModelError::TimedLies);
        }
        // If lies are counted, the messages of honest processes must not count as lies.
        let is_free = self.network.lies == Network::ANY && !self.network.expects;
        self.lies = Arc::new(if is_free { lies.replacing() } else { lies });
        if self.lies.need_facts() {
            let initial = self.initial.in_flight.iter();
            let facts = initial.flat_map(|(flight, _)| self.lies.learned(&flight.msg));
            self.initial.facts = Arc::new(facts.collect());
        }
        let Self { initial, lies, .. } = &mut self;
        initial.in_flight.retain(|flight| !lies.replace(flight.to, &flight.msg));
        Ok(self)
    }

    /// Whether there are lies.
    pub(crate) fn has_lies(&self) -> bool {
        !self.lies.all().is_empty()
    }

    /// The messages that liars can send.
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

    /// Whether a node may restart with its state, and then handles the boot message.
    pub(crate) fn reboots(&self, node: Loc) -> bool {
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

    /// The choices in a state, always in the same order: boots, deliveries in the order of the
    /// messages in flight, actions in the order of the nodes, duplications, losses, crashes, then
    /// lies.
    pub fn choices(&self, state: &State<P>) -> Vec<Choice<P::Msg>> {
        self.moves(state).into_iter().map(|made| self.choice(state, made)).collect()
    }

    /// The result of a choice; `None` if it is not possible in the state.
    pub fn take(&self, state: &State<P>, choice: &Choice<P::Msg>) -> Option<Taken<P>> {
        let matches = |made: &Move| self.choice(state, *made) == *choice;
        let made = self.moves(state).into_iter().find(matches)?;
        let mut sends = Vec::new();
        let mut see = |_: Loc, _: &P::Msg, sent: &mut Vec<Send<P::Msg>>| {
            sends.clone_from(sent);
            0
        };
        let (state, fault) = self.apply(state, made, &mut see);
        Some(Taken { state, sends, fault })
    }

    /// The state after the choice with that index among [`System::choices`].
    ///
    /// If a process takes a step that does not fault, `see` gets its location, the message that it
    /// handles and those that it sends. It may remove messages, and returns the *colours* of the
    /// remaining messages: a set of bits, by which a search can tell which earlier events are
    /// causes of the receipt of a message.
    pub fn take_coloured(
        &self,
        state: &State<P>,
        index: usize,
        see: &mut Colouring<'_, P::Msg>,
    ) -> State<P> {
        self.apply(state, self.moves(state)[index], see).0
    }

    /// The steps that a deadline holds back in a state. Fairness counts them as enabled.
    pub fn held_back(&self, state: &State<P>) -> Vec<Choice<P::Msg>> {
        let moves = self.deadlines.iter().flat_map(|_| self.untimed_moves(state));
        let held = moves.filter(|made| !self.is_in_time(state, *made));
        held.map(|made| self.choice(state, made)).collect()
    }

    /// The choices in a state, by index and in order.
    pub(crate) fn moves(&self, state: &State<P>) -> Vec<Move> {
        let mut moves = self.untimed_moves(state);
        moves.retain(|made| self.is_in_time(state, *made));
        moves
    }

    /// Whether the deadlines allow a move.
    fn is_in_time(&self, state: &State<P>, made: Move) -> bool {
        let Some(deadlines) = &self.deadlines else { return true };
        let choice = self.choice(state, made);
        !choice.is_step() || state.timing.allows(choice.loc(), &choice.trigger(deadlines))
    }

    /// The choices in a state if there were no deadlines.
    fn untimed_moves(&self, state: &State<P>) -> Vec<Move> {
        let boots = state.nodes.entries().filter(|(_, node)| node.boots);
        let mut moves: Vec<Move> = boots.map(|(node, _)| Move::Boot(node)).collect();
        let flights = || {
            let flights = state.in_flight.iter().enumerate();
            flights.filter(|(index, _)| state.in_flight.is_next(*index))
        };
        let is_ready = |to: Loc| {
            let node = state.nodes.iter().find(|node| node.loc == to);
            node.is_some_and(|node| !node.boots && node.listens())
        };
        let ready = |flight: &Flight<P::Msg>| is_ready(flight.to);
        let delivered = flights().filter(|(_, (flight, _))| ready(flight));
        moves.extend(delivered.map(|(flight, _)| Move::Deliver(flight)));
        for (node, local) in state.nodes.entries().filter(|(_, node)| !node.boots) {
            match local.offers() {
                Ok(actions) => {
                    moves.extend((0..actions.len()).map(|action| Move::Act(node, action)));
                }
                Err(_) => moves.push(Move::Offer(node)),
            }
        }
        if self.network.duplicate != Network::ANY && state.duplicated < self.network.duplicate {
            let repeats =
                |flight: &Flight<P::Msg>| !flight.local && flight.turn == DeliveryConstraint::Free;
            let passing = flights().filter(|(_, (flight, _))| repeats(flight) && ready(flight));
            moves.extend(passing.map(|(flight, _)| Move::Duplicate(flight)));
        }
        let is_lost = |flight: &Flight<P::Msg>| {
            flight.lossy || flight.can_be_lost() && state.lost < self.network.drop
        };
        let lost = flights().filter(|(_, (flight, _))| is_lost(flight));
        moves.extend(lost.map(|(flight, _)| Move::Lose(flight)));
        if state.crashed < self.network.crash {
            let nodes = self.initial.nodes.entries();
            let installed =
                nodes.filter(|(_, node)| node.process.is_some() && self.may_crash(node.loc));
            moves.extend(installed.map(|(node, _)| Move::Crash(node)));
        }
        if state.lied < self.network.lies {
            let lies = self.lies.all().iter().enumerate();
            let heard =
                lies.filter(|(_, (lie, needs))| needs.is_subset(&state.facts) && is_ready(lie.to));
            moves.extend(heard.map(|(lie, _)| Move::Lie(lie)));
        }
        moves
    }

    /// The result of one of the state's [`System::moves`]. `see` is called as by
    /// [`System::take_coloured`].
    pub(crate) fn apply(
        &self,
        state: &State<P>,
        made: Move,
        see: &mut Colouring<'_, P::Msg>,
    ) -> (State<P>, Option<Fault>) {
        let mut next = state.clone();
        let fault = match made {
            Move::Boot(node) => {
                let node = &mut next.nodes[node];
                node.boots = false;
                let loc = node.loc;
                let boot = self.boot.clone().expect("nodes boot only if there is a boot message");
                self.deliver(&mut next, loc, boot, see)
            }
            Move::Deliver(flight) => {
                let Flight { to, msg, turn, .. } = in_flight(state, flight).clone();
                match turn {
                    _ if self.network.keeps(in_flight(state, flight)) => {
                        next.in_flight.stay(flight, self.network.turn_after_delivery(turn));
                    }
                    DeliveryConstraint::Request(Some(client)) => next.in_flight.spend(client),
                    _ => next.in_flight.remove(flight),
                }
                self.deliver(&mut next, to, msg, see)
            }
            Move::Act(node, action) => {
                let action = taken_action(state, node, action);
                self.deliver(&mut next, state.nodes[node].loc, action, see)
            }
            Move::Offer(node) => state.nodes[node].offers().err(),
            Move::Duplicate(flight) => {
                let Flight { to, msg, .. } = in_flight(state, flight).clone();
                next.duplicated += 1;
                self.deliver(&mut next, to, msg, see)
            }
            Move::Lose(flight) => {
                next.in_flight.remove(flight);
                next.lost += u32::from(!in_flight(state, flight).lossy);
                None
            }
            Move::Crash(node) => {
                let loc = state.nodes[node].loc;
                if self.recovery(loc) == Recovery::Fresh {
                    next.in_flight.remove_to(loc, true);
                    next.nodes[node] = self.initial.nodes[node].clone();
                } else if self.reboots(loc) {
                    next.nodes[node].boots = next.nodes[node].listens();
                }
                next.in_flight.cut(loc, self.network);
                next.crashed += 1;
                None
            }
            Move::Lie(lie) => {
                let (Lie { to, msg, .. }, _) = self.lies.all()[lie].clone();
                next.lied += u32::from(self.network.lies != Network::ANY);
                self.deliver(&mut next, to, msg, see)
            }
        };
        if self.deadlines.is_some() {
            let choice = self.choice(state, made);
            let after = next.process(choice.loc()).filter(|_| fault.is_none());
            let before = state.process(choice.loc());
            if let Some(tick) = before.and_then(|before| self.tick(&choice, before, after)) {
                let timing = self.timing_after(&state.timing, &tick);
                next.timing = timing.expect("the move is possible").into();
            }
        }
        self.let_time_pass(&mut next);
        (next, fault)
    }

    /// Lets time pass in a state, if delays are timed and nothing else can happen.
    fn let_time_pass(&self, state: &mut State<P>) {
        // Like a delivery, an action that can be taken happens before time passes.
        let acts = |node: &Node<P>| node.offers().is_ok_and(|actions| !actions.is_empty());
        let is_timed = self.network.delays == Delays::Timed;
        if is_timed && !state.nodes.iter().any(|node| node.boots || acts(node)) {
            state.in_flight.wait(self.network);
        }
    }

    fn deliver(
        &self,
        state: &mut State<P>,
        loc: Loc,
        msg: P::Msg,
        see: &mut Colouring<'_, P::Msg>,
    ) -> Option<Fault> {
        let node = state.nodes.iter_mut().find(|node| node.loc == loc);
        let process = node.and_then(|node| node.process.as_mut());
        let shared = process.expect("messages are in flight only to nodes with a process");
        // Step a copy, so that a fault leaves the state unchanged, whatever the process has done.
        let mut process = P::clone(shared);
        let mut fx = Effects::new();
        if let Err(fault) = process.step(msg.clone(), &mut fx) {
            return Some(fault);
        }
        let halted = process.halted();
        *shared = Arc::new(process);
        if halted && !self.network.forgets() {
            state.in_flight.remove_to(loc, false);
        }
        let mut sends = fx.drain().collect();
        let colours = see(loc, &msg, &mut sends);
        for send in sends {
            self.route(state, loc, send, colours);
        }
        None
    }

    fn route(&self, state: &mut State<P>, from: Loc, send: Send<P::Msg>, colours: u64) {
        let Send { to, msg, delay_ms } = send;
        if self.lies.need_facts() {
            Arc::make_mut(&mut state.facts).extend(self.lies.learned(&msg));
        }
        if self.lies.replace(to, &msg) {
            return;
        }
        let node = state.nodes.iter().find(|node| node.loc == to);
        if node.is_some_and(|node| node.listens() || self.network.forgets()) {
            let local = to == from && self.network.is_harmful();
            let turn = self.network.turn(from, delay_ms);
            let lossy = self.may_cut(from, to);
            state.in_flight.send(Flight { to, msg, local, turn, lossy, colours }, self.network);
        }
    }
}

fn in_flight<P: Process>(state: &State<P>, flight: usize) -> &Flight<P::Msg> {
    state.in_flight.get(flight).expect("moves name messages in flight in their state")
}

/// The action of a move in that state.
fn taken_action<P: Process>(state: &State<P>, node: NodeId, action: usize) -> P::Msg {
    let actions = state.nodes[node].offers().expect("a process that takes actions offers them");
    actions.into_iter().nth(action).expect("moves name actions that are offered in their state")
}

impl<P: Process> System<P> {
    /// The choice that a move in that state stands for.
    pub(crate) fn choice(&self, state: &State<P>, made: Move) -> Choice<P::Msg> {
        match made {
            Move::Boot(node) => Choice::Boot(state.nodes[node].loc),
            Move::Deliver(flight) => Choice::Deliver(in_flight(state, flight).clone()),
            Move::Act(node, action) => {
                Choice::Act(state.nodes[node].loc, taken_action(state, node, action))
            }
            Move::Offer(node) => Choice::Offer(state.nodes[node].loc),
            Move::Duplicate(flight) => Choice::Duplicate(in_flight(state, flight).clone()),
            Move::Lose(flight) => Choice::Lose(in_flight(state, flight).clone()),
            Move::Crash(node) => Choice::Crash(state.nodes[node].loc),
            Move::Lie(lie) => Choice::Lie(self.lies.all()[lie].0.clone()),
        }
    }
}
