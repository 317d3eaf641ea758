//! Walks: single runs of a system, which change one state in place.
//!
//! A [`State`](crate::State) is sorted and shared, so that searches can compare and store it. A
//! walk needs neither. It keeps pending work in the order in which it arose, with its sender and a
//! tag for the caller, as a scheduler needs them. It offers the same choices as
//! [`System::choices`].

use std::collections::BTreeSet;

use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, Loc, Process, Send};

use crate::flight::{DeliveryConstraint, Flight};
use crate::lies::Fact;
use crate::model::{Delays, Network};
use crate::offers::{action_delay_ranges, offered_actions};
use crate::system::{Choice, System};
use crate::timing::Timing;

/// A step that a node can take now, or once its delivery constraint allows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Work<M> {
    /// The node handles its boot message.
    Boot,
    /// The node handles a message in flight.
    Message(Flight<M>),
    /// The node takes an action that it offers.
    Action(M),
    /// The node fails at run time while it computes its actions.
    Offer(Fault),
}

/// Pending work, with a tag of the type `T`.
#[derive(Clone)]
pub struct Pending<M, T> {
    /// The index of the node that does the work.
    pub to: usize,
    /// The index of the node that caused the work, or `None` for a message from outside.
    pub from: Option<usize>,
    /// The work.
    pub work: Work<M>,
    /// The delay with which the message was sent, or after which the action is taken, in
    /// milliseconds.
    pub delay_ms: u64,
    /// For an action with a range of delays, how much longer than `delay_ms` it may wait.
    pub spread_ms: u64,
    /// Data that the caller attaches. New work starts with the default value.
    pub tag: T,
    /// Whether the work waits for time to pass, or for an earlier message on its link.
    waits: bool,
}

impl<M, T> Pending<M, T> {
    /// Returns the message or action of this work, or `None` for a boot or a failed offer.
    pub fn msg(&self) -> Option<&M> {
        match &self.work {
            Work::Message(Flight { msg, .. }) | Work::Action(msg) => Some(msg),
            Work::Boot | Work::Offer(_) => None,
        }
    }

    /// Returns the message in flight, if this work is a delivery.
    pub fn flight(&self) -> Option<&Flight<M>> {
        let Work::Message(flight) = &self.work else { return None };
        Some(flight)
    }

    /// Whether it is a message from one node to another.
    pub fn is_between_nodes(&self) -> bool {
        self.from.is_some_and(|from| from != self.to)
    }

    fn action(&self) -> Option<&M> {
        if let Work::Action(action) = &self.work { Some(action) } else { None }
    }

    /// Returns the FIFO link as `(receiver, sender)`, if this work is a message on such a link.
    fn fifo_link(&self) -> Option<(Loc, Loc)> {
        self.flight()?.fifo_link()
    }
}

/// A choice relative to the state of a walk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transition {
    /// The pending work with this index is carried out.
    Take(usize),
    /// The message with that index is delivered, and a copy stays in flight.
    Duplicate(usize),
    /// The message with that index is lost.
    Lose(usize),
    /// The node with that index crashes and restarts.
    Crash(usize),
    /// A Byzantine node sends the message with this index in the system's `Lies`.
    Lie(usize),
}

/// A callback for each step. It receives the index of the node, and may remove some of the messages
/// that the node sends.
pub type StepHook<'a, M> = dyn FnMut(usize, &mut Vec<Send<M>>) + 'a;

#[derive(Clone, PartialEq, Eq)]
struct Node<P> {
    loc: Loc,
    process: Option<P>,
    /// Whether the node has a process that has not halted.
    listens: bool,
    /// Whether the node has yet to handle its boot message.
    boots: bool,
    /// Whether the pending work includes an action of this node, or the run-time error from
    /// computing its actions.
    has_offers: bool,
}

/// A single run of a system, of which only the current state is stored.
#[derive(Clone)]
pub struct Walk<'s, P: Process, T> {
    system: &'s System<P>,
    nodes: Vec<Node<P>>,
    pending: Vec<Pending<P::Msg, T>>,
    /// The number of requests that each client with a limit may still send.
    requests_left: Vec<u64>,
    facts: BTreeSet<Fact>,
    timing: Timing<P::Msg>,
    lost: u32,
    duplicated: u32,
    crashed: u32,
    lied: u32,
    /// Empty buffers for the messages of a step.
    fx: Effects<P::Msg>,
    sends: Vec<Send<P::Msg>>,
}

impl<'s, P: Process, T: Default> Walk<'s, P, T> {
    /// Starts a walk in the initial state of `system`.
    ///
    /// # Panics
    /// If the network duplicates any number of messages: a walk makes each duplicate by a choice.
    pub fn new(system: &'s System<P>) -> Self {
        assert_ne!(system.network.duplicate, Network::ANY, "a walk counts its duplicates");
        let initial = system.initial();
        let mut walk = Self {
            system,
            nodes: Vec::new(),
            pending: Vec::new(),
            requests_left: Vec::new(),
            facts: BTreeSet::clone(&initial.facts),
            timing: Timing::new(),
            lost: 0,
            duplicated: 0,
            crashed: 0,
            lied: 0,
            fx: Effects::new(),
            sends: Vec::new(),
        };
        walk.nodes =
            (0..initial.nodes.iter().count()).map(|node| walk.initial_node(node)).collect();
        (0..walk.nodes.len()).for_each(|node| walk.add_first_work(node));
        for (flight, count) in initial.in_flight() {
            let to = walk.node_index(flight.to).expect("initial messages go to nodes");
            if let DeliveryConstraint::Request(Some(client)) = flight.turn {
                let clients = walk.requests_left.len().max(client as usize + 1);
                walk.requests_left.resize(clients, 0);
                walk.requests_left[client as usize] = count;
            }
            for _ in 0..if flight.turn.is_request() { 1 } else { count } {
                walk.push_work(to, None, Work::Message(flight.clone()), 0);
            }
        }
        walk
    }

    /// The system.
    pub fn system(&self) -> &'s System<P> {
        self.system
    }

    /// The locations of the nodes, by index.
    pub fn locs(&self) -> impl ExactSizeIterator<Item = Loc> {
        self.nodes.iter().map(|node| node.loc)
    }

    /// The process of a node, if it has one.
    pub fn process(&self, node: usize) -> Option<&P> {
        self.nodes[node].process.as_ref()
    }

    /// The index of the node at a location.
    pub fn node_index(&self, loc: Loc) -> Option<usize> {
        self.nodes.iter().position(|node| node.loc == loc)
    }

    /// The pending work, oldest first.
    pub fn pending(&self) -> &[Pending<P::Msg, T>] {
        &self.pending
    }

    /// Returns the caller's tag of the pending work at `index`, for writing.
    pub fn tag_mut(&mut self, index: usize) -> &mut T {
        &mut self.pending[index].tag
    }

    /// Returns whether `other` has the same processes and timing, and the same pending work in the
    /// same order.
    pub fn has_same_state(&self, other: &Self) -> bool {
        let is_same = |(own, other): (&Pending<_, T>, &Pending<_, T>)| {
            own.to == other.to && own.work == other.work
        };
        self.pending.len() == other.pending.len()
            && self.pending.iter().zip(&other.pending).all(is_same)
            && self.nodes == other.nodes
            && self.timing == other.timing
    }

    /// Returns whether the work `pending` can be carried out now.
    #[inline]
    pub fn is_ready(&self, pending: &Pending<P::Msg, T>) -> bool {
        let node = &self.nodes[pending.to];
        !pending.waits
            && node.listens
            && node.boots == matches!(pending.work, Work::Boot)
            && (node.boots || self.is_allowed_by_deadlines(node.loc, pending.action()))
    }

    /// Returns whether the deadlines let the node at `loc` take `action`, or handle a message if
    /// `action` is `None`.
    #[inline]
    fn is_allowed_by_deadlines(&self, loc: Loc, action: Option<&P::Msg>) -> bool {
        let deadlines = self.system.deadlines.as_ref();
        deadlines
            .is_none_or(|deadlines| self.timing.allows_trigger(loc, &deadlines.trigger(action)))
    }

    /// Whether a transition is possible now.
    pub fn allows(&self, transition: Transition) -> bool {
        let network = self.system.network;
        match transition {
            Transition::Take(index) => self.is_ready(&self.pending[index]),
            Transition::Duplicate(index) => {
                let repeats = |it: &Flight<_>| !it.local && it.turn == DeliveryConstraint::Free;
                self.duplicated < network.duplicate
                    && self.pending[index].flight().is_some_and(repeats)
                    && self.is_ready(&self.pending[index])
            }
            Transition::Lose(index) => {
                let is_lost =
                    |it: &Flight<_>| it.lossy || it.can_be_lost() && self.lost < network.drop;
                !self.pending[index].waits && self.pending[index].flight().is_some_and(is_lost)
            }
            Transition::Crash(node) => {
                let Node { loc, process, .. } = &self.nodes[node];
                self.crashed < network.crash && process.is_some() && self.system.may_crash(*loc)
            }
            Transition::Lie(index) => {
                let (lie, needs) = &self.system.lies.all()[index];
                let node = &self.nodes[self.node_index(lie.to).expect("lies go to nodes")];
                self.lied < network.lies
                    && node.listens
                    && !node.boots
                    && needs.is_subset(&self.facts)
                    && self.is_allowed_by_deadlines(node.loc, None)
            }
        }
    }

    /// Converts `transition` into the corresponding choice of the system.
    pub fn choice_for(&self, transition: Transition) -> Choice<P::Msg> {
        let flight = |index: usize| {
            self.pending[index].flight().expect("only messages are lost or duplicated").clone()
        };
        match transition {
            Transition::Take(index) => {
                let loc = self.nodes[self.pending[index].to].loc;
                match &self.pending[index].work {
                    Work::Boot => Choice::Boot(loc),
                    Work::Message(flight) => Choice::Deliver(flight.clone()),
                    Work::Action(action) => Choice::Act(loc, action.clone()),
                    Work::Offer(_) => Choice::Offer(loc),
                }
            }
            Transition::Duplicate(index) => Choice::Duplicate(flight(index)),
            Transition::Lose(index) => Choice::Lose(flight(index)),
            Transition::Crash(node) => Choice::Crash(self.nodes[node].loc),
            Transition::Lie(index) => Choice::Lie(self.system.lies.all()[index].0.clone()),
        }
    }

    /// Converts `choice` into a transition of this walk, or returns `None` if the choice is not
    /// possible now.
    pub fn transition_for(&self, choice: &Choice<P::Msg>) -> Option<Transition> {
        let node = self.node_index(choice.loc())?;
        let is_meant = |pending: &Pending<P::Msg, T>| match (choice, &pending.work) {
            _ if pending.to != node => false,
            (Choice::Boot(_), Work::Boot) | (Choice::Offer(_), Work::Offer(_)) => true,
            (Choice::Act(_, own), Work::Action(other)) => own == other,
            (
                Choice::Deliver(own) | Choice::Duplicate(own) | Choice::Lose(own),
                Work::Message(other),
            ) => own == other,
            _ => false,
        };
        let index = || self.pending.iter().position(is_meant);
        let transition = match choice {
            Choice::Boot(_) | Choice::Deliver(_) | Choice::Act(..) | Choice::Offer(_) => {
                Transition::Take(index()?)
            }
            Choice::Duplicate(_) => Transition::Duplicate(index()?),
            Choice::Lose(_) => Transition::Lose(index()?),
            Choice::Crash(_) => Transition::Crash(node),
            Choice::Lie(lie) => {
                Transition::Lie(self.system.lies.all().iter().position(|(other, _)| other == lie)?)
            }
        };
        self.allows(transition).then_some(transition)
    }

    /// Takes `transition`, which must be [possible](Self::allows). `see` is called for each process
    /// step that does not fail.
    ///
    /// # Errors
    /// If the process step fails at run time. The step has then consumed its message, and the walk
    /// can continue.
    pub fn take_transition(
        &mut self,
        transition: Transition,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        if self.system.deadlines.is_none() {
            return self.take_untimed_transition(transition, see);
        }
        let choice = self.choice_for(transition);
        let node = self.node_index(choice.loc()).expect("choices are made at nodes");
        let before = self.nodes[node].process.clone();
        let done = self.take_untimed_transition(transition, see);
        let after = if done.is_ok() { self.process(node) } else { None };
        if let Some(tick) =
            before.and_then(|before| self.system.tick_of_choice(&choice, &before, after))
        {
            let timing = self.system.timing_after(&self.timing, &tick);
            self.timing = timing.expect("the transition is possible");
        }
        done
    }

    /// Takes `transition` without updating the deadlines and timers.
    fn take_untimed_transition(
        &mut self,
        transition: Transition,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        let done = match transition {
            Transition::Take(index) => self.do_pending_work(index, see),
            Transition::Duplicate(index) => {
                self.duplicated += 1;
                let msg = self.pending[index].msg().expect("only messages are duplicated");
                self.handle_message(self.pending[index].to, msg.clone(), see)
            }
            Transition::Lose(index) => {
                let is_lossy =
                    self.remove_pending(index).flight().is_some_and(|flight| flight.lossy);
                self.lost += u32::from(!is_lossy);
                Ok(())
            }
            Transition::Crash(node) => {
                self.crash_node(node);
                Ok(())
            }
            Transition::Lie(index) => {
                let lie = &self.system.lies.all()[index].0;
                self.lied += u32::from(self.system.network.lies != Network::ANY);
                self.handle_message(
                    self.node_index(lie.to).expect("lies go to nodes"),
                    lie.msg.clone(),
                    see,
                )
            }
        };
        self.let_time_pass();
        done
    }

    /// Removes the pending message at `index`, which the walk will never deliver. In the system,
    /// the message stays in flight, and other messages may wait for it.
    pub fn forget_message(&mut self, index: usize) {
        self.remove_pending(index);
    }

    /// Carries out the pending work at `index`. The work is removed, except for a failed offer, and
    /// for a request that the client may send again.
    fn do_pending_work(
        &mut self,
        index: usize,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        let node = self.pending[index].to;
        let msg = match &self.pending[index].work {
            Work::Offer(fault) => return Err(fault.clone()),
            Work::Message(Flight { msg, turn: DeliveryConstraint::Request(client), .. }) => {
                let msg = msg.clone();
                if let Some(client) = *client {
                    self.spend_request(client);
                }
                msg
            }
            _ => match self.remove_pending(index).work {
                Work::Message(Flight { msg, .. }) | Work::Action(msg) => msg,
                Work::Boot | Work::Offer(_) => {
                    self.nodes[node].boots = false;
                    self.system.boot.clone().expect("nodes boot only if there is a boot message")
                }
            },
        };
        self.handle_message(node, msg, see)
    }

    /// Counts one request of `client`, and removes the client's pending requests once its limit is
    /// used up.
    fn spend_request(&mut self, client: u32) {
        self.requests_left[client as usize] -= 1;
        if self.requests_left[client as usize] == 0 {
            let turn = DeliveryConstraint::Request(Some(client));
            self.pending.retain(|it| it.flight().is_none_or(|flight| flight.turn != turn));
        }
    }

    /// Lets the process of `node` handle `msg`, puts the messages that it sends in flight, and
    /// updates the actions that it offers.
    fn handle_message(
        &mut self,
        node: usize,
        msg: P::Msg,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        let process = self.nodes[node].process.as_mut().expect("only processes take steps");
        self.fx.clear();
        let done = process.step(msg, &mut self.fx);
        if done.is_ok() {
            self.nodes[node].listens = !process.halted();
            if !self.nodes[node].listens && !self.system.network.forgets() {
                self.pending.retain(|pending| pending.to != node);
            }
            let mut sends = std::mem::take(&mut self.sends);
            sends.extend(self.fx.drain());
            see(node, &mut sends);
            sends.drain(..).for_each(|send| self.route_message(node, send));
            self.sends = sends;
        }
        self.renew_offers(node);
        done
    }

    /// Adds a message that the node `from` sends to the pending work, and records the facts that it
    /// reveals. The message is discarded if its receiver will never handle it, if Byzantine nodes
    /// can replay it, or if there are too many copies.
    fn route_message(&mut self, from: usize, Send { to, msg, delay_ms }: Send<P::Msg>) {
        let System { network, lies, .. } = self.system;
        if lies.need_facts() {
            self.facts.extend(lies.facts_learned_from(&msg));
        }
        let is_heard = |node: &usize| self.nodes[*node].listens || network.forgets();
        let Some(node) = self.node_index(to).filter(is_heard) else { return };
        let flight = self.system.flight_from_send(self.nodes[from].loc, Send { to, msg, delay_ms });
        if !lies.replaces_flight(to, &flight.msg) && self.can_add_copy(&flight) {
            self.push_work(node, Some(from), Work::Message(flight), delay_ms);
        }
    }

    /// Returns whether fewer copies of `flight` are pending than the network allows.
    fn can_add_copy(&self, flight: &Flight<P::Msg>) -> bool {
        let copies = self.system.network.copies;
        let equal = || self.pending.iter().filter(|pending| pending.flight() == Some(flight));
        copies == u32::MAX || equal().count() < copies as usize
    }

    /// Appends `work` for the node `to`. The work waits if it is a delayed message, or if an
    /// earlier message is on its FIFO link.
    fn push_work(&mut self, to: usize, from: Option<usize>, work: Work<P::Msg>, delay_ms: u64) {
        let tag = T::default();
        let mut pending = Pending { to, from, work, delay_ms, spread_ms: 0, tag, waits: false };
        pending.waits = match pending.flight().map(|flight| flight.turn) {
            Some(DeliveryConstraint::Later(_)) => true,
            Some(DeliveryConstraint::Link(_)) => {
                self.pending.iter().any(|other| other.fifo_link() == pending.fifo_link())
            }
            _ => false,
        };
        self.pending.push(pending);
    }

    /// Removes and returns the pending work at `index`. If it was first on a FIFO link, the next
    /// message on that link stops waiting.
    fn remove_pending(&mut self, index: usize) -> Pending<P::Msg, T> {
        let removed = self.pending.remove(index);
        if !removed.waits
            && let Some(link) = removed.fifo_link()
        {
            let next = self.pending.iter_mut().find(|other| other.fifo_link() == Some(link));
            if let Some(next) = next {
                next.waits = false;
            }
        }
        removed
    }

    /// Replaces the pending actions of `node` by the actions that it offers now. An action that is
    /// still offered keeps its position and its tag.
    fn renew_offers(&mut self, node: usize) {
        let Node { loc, process, has_offers, .. } = &self.nodes[node];
        let offered =
            process.as_ref().map_or(Ok(Vec::new()), |process| offered_actions(process, *loc));
        let mut new: Vec<Work<P::Msg>> = match offered {
            Ok(actions) => actions.into_iter().map(Work::Action).collect(),
            Err(fault) => vec![Work::Offer(fault)],
        };
        let had_offers = *has_offers;
        self.nodes[node].has_offers = !new.is_empty();
        if had_offers {
            self.pending.retain(|old| {
                let is_offer = matches!(old.work, Work::Action(_) | Work::Offer(_));
                let mut is_offered = || {
                    let position = new.iter().position(|work| *work == old.work);
                    position.map(|position| new.remove(position)).is_some()
                };
                old.to != node || !is_offer || is_offered()
            });
        }
        let has_actions = matches!(new.first(), Some(Work::Action(_)));
        let process = if has_actions { self.nodes[node].process.as_ref() } else { None };
        let paces = process.map(action_delay_ranges).unwrap_or_default();
        for work in new {
            self.push_work(node, Some(node), work, 0);
            let pending = self.pending.last_mut().expect("it has just been added");
            if let Some(pace) = pending.msg().and_then(|action| paces.get(action)) {
                pending.delay_ms = *pace.start();
                pending.spread_ms = pace.end() - pace.start();
            }
        }
    }

    /// Returns a copy of `node` as it is in the initial state.
    fn initial_node(&self, node: usize) -> Node<P> {
        let node = self.system.initial().nodes.iter().nth(node).expect("it is a node");
        let process = node.process.as_deref().cloned();
        let listens = node.listens();
        Node { loc: node.loc, process, listens, boots: node.boots, has_offers: false }
    }

    /// Adds the first work of a `node` that starts or restarts: its boot, or else the actions that
    /// it offers.
    fn add_first_work(&mut self, node: usize) {
        if self.nodes[node].boots {
            self.push_work(node, Some(node), Work::Boot, 0)
        } else {
            self.renew_offers(node)
        }
    }

    /// Crashes and restarts `node`. It either loses its state and its messages to itself, or keeps
    /// them, and its FIFO links to other nodes are cut.
    fn crash_node(&mut self, node: usize) {
        let loc = self.nodes[node].loc;
        self.crashed += 1;
        if self.system.recovery(loc) == Recovery::Fresh {
            self.pending.retain(|it| it.to != node || it.flight().is_some_and(|it| !it.local));
            self.nodes[node] = self.initial_node(node);
            self.add_first_work(node);
        } else if self.system.can_reboot(loc) && self.nodes[node].listens && !self.nodes[node].boots
        {
            self.nodes[node].boots = true;
            self.add_first_work(node);
        }
        self.update_constraints(|flight| flight.turn_after_crash(loc));
    }

    /// Lets time pass, if delays are timed and nothing else can happen.
    fn let_time_pass(&mut self) {
        if self.system.network.delays != Delays::Timed {
            return;
        }
        let left = self.pending.iter().filter_map(|pending| match &pending.work {
            Work::Message(Flight { turn: DeliveryConstraint::Later(ms), .. }) => Some(*ms),
            Work::Boot | Work::Message(_) | Work::Action(_) => Some(0),
            Work::Offer(_) => None,
        });
        if let Some(passed) = left.min().filter(|ms| *ms > 0) {
            self.update_constraints(|flight| flight.turn.after_elapsed(passed));
        }
    }

    /// Replaces the delivery constraint of each pending message by the result of `turn`, which must
    /// not put a message on a FIFO link.
    fn update_constraints(&mut self, turn: impl Fn(&Flight<P::Msg>) -> DeliveryConstraint) {
        let changes = |it: &mut Pending<_, _>| it.flight().is_some_and(|it| turn(it) != it.turn);
        for mut pending in self.pending.extract_if(.., changes).collect::<Vec<_>>() {
            let Work::Message(flight) = &mut pending.work else { unreachable!("it is a message") };
            flight.turn = turn(flight);
            pending.waits = matches!(flight.turn, DeliveryConstraint::Later(_));
            if self.can_add_copy(flight) {
                self.pending.push(pending);
            }
        }
    }
}
