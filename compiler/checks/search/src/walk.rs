//! Walks: single runs of a system, which change one state in place.
//!
//! A [`State`](crate::State) is sorted and shared, so that searches can compare and store it. A
//! walk does neither. It keeps pending work in the order in which it arose, with its sender and
//! with a tag of the caller, as a scheduler needs them. It has the choices of [`System::choices`].

use std::collections::BTreeSet;

use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, Loc, Process, Send};

use crate::flight::{DeliveryConstraint, Flight};
use crate::lies::Fact;
use crate::model::{Delays, Network};
use crate::offers::{offers, paces};
use crate::system::{Choice, System};
use crate::timing::Timing;

/// A step that a node can take now, or once its delivery constraint allows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Work<M> {
    /// It handles its boot message.
    Boot,
    /// It handles a message in flight.
    Message(Flight<M>),
    /// It takes an action that it offers.
    Action(M),
    /// It determines its actions, which faults.
    Offer(Fault),
}

/// Pending work, with a tag of the type `T`.
#[derive(Clone)]
pub struct Pending<M, T> {
    /// The index of its node.
    pub to: usize,
    /// The index of the node that has caused it; `None` for a message from outside.
    pub from: Option<usize>,
    /// The work.
    pub work: Work<M>,
    /// The delay with which a message was sent, or the pace of an action, in milliseconds.
    pub delay_ms: u64,
    /// How much longer an action with a range may wait.
    pub spread_ms: u64,
    /// The data of the caller. New work has the default.
    pub tag: T,
    /// Whether it waits for time to pass, or for an earlier message on its link.
    waits: bool,
}

impl<M, T> Pending<M, T> {
    /// The message or the action.
    pub fn msg(&self) -> Option<&M> {
        match &self.work {
            Work::Message(Flight { msg, .. }) | Work::Action(msg) => Some(msg),
            Work::Boot | Work::Offer(_) => None,
        }
    }

    /// The message in flight, if it is one.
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

    fn link(&self) -> Option<(Loc, Loc)> {
        self.flight()?.link()
    }
}

/// A choice relative to the state of a walk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transition {
    /// The pending work with that index is done.
    Take(usize),
    /// The message with that index is delivered, and a copy stays in flight.
    Duplicate(usize),
    /// The message with that index is lost.
    Lose(usize),
    /// The node with that index crashes and restarts.
    Crash(usize),
    /// A liar tells the lie with that index.
    Lie(usize),
}

/// A callback for each step. It gets the index of the node, and may remove some of the messages
/// that it sends.
pub type StepHook<'a, M> = dyn FnMut(usize, &mut Vec<Send<M>>) + 'a;

#[derive(Clone, PartialEq, Eq)]
struct Node<P> {
    loc: Loc,
    process: Option<P>,
    /// Whether it has a process that has not halted.
    listens: bool,
    /// Whether it has still to handle its boot message.
    boots: bool,
    /// Whether some pending work is an action of it, or the fault of its offers.
    has_offers: bool,
}

/// A run of a system, at its last state.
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
    /// The walk without steps.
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
        walk.nodes = (0..initial.nodes.iter().count()).map(|node| walk.installed(node)).collect();
        (0..walk.nodes.len()).for_each(|node| walk.begin(node));
        for (flight, count) in initial.in_flight() {
            let to = walk.node(flight.to).expect("initial messages go to nodes");
            if let DeliveryConstraint::Request(Some(client)) = flight.turn {
                let clients = walk.requests_left.len().max(client as usize + 1);
                walk.requests_left.resize(clients, 0);
                walk.requests_left[client as usize] = count;
            }
            for _ in 0..if flight.turn.is_request() { 1 } else { count } {
                walk.push(to, None, Work::Message(flight.clone()), 0);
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
    pub fn node(&self, loc: Loc) -> Option<usize> {
        self.nodes.iter().position(|node| node.loc == loc)
    }

    /// The pending work, oldest first.
    pub fn pending(&self) -> &[Pending<P::Msg, T>] {
        &self.pending
    }

    /// The tag of the pending work with an index.
    pub fn tag(&mut self, index: usize) -> &mut T {
        &mut self.pending[index].tag
    }

    /// Whether another walk has the same processes, and the same work in the same order.
    pub fn is_like(&self, other: &Self) -> bool {
        let is_same = |(own, other): (&Pending<_, T>, &Pending<_, T>)| {
            own.to == other.to && own.work == other.work
        };
        self.pending.len() == other.pending.len()
            && self.pending.iter().zip(&other.pending).all(is_same)
            && self.nodes == other.nodes
            && self.timing == other.timing
    }

    /// Whether some pending work can be done now.
    #[inline]
    pub fn is_ready(&self, pending: &Pending<P::Msg, T>) -> bool {
        let node = &self.nodes[pending.to];
        !pending.waits
            && node.listens
            && node.boots == matches!(pending.work, Work::Boot)
            && (node.boots || self.is_in_time(node.loc, pending.action()))
    }

    /// Whether the deadlines let a node take an action, or else handle a message.
    #[inline]
    fn is_in_time(&self, loc: Loc, action: Option<&P::Msg>) -> bool {
        let deadlines = self.system.deadlines.as_ref();
        deadlines.is_none_or(|deadlines| self.timing.allows(loc, &deadlines.trigger(action)))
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
                let node = &self.nodes[self.node(lie.to).expect("lies go to nodes")];
                self.lied < network.lies
                    && node.listens
                    && !node.boots
                    && needs.is_subset(&self.facts)
                    && self.is_in_time(node.loc, None)
            }
        }
    }

    /// The choice of the system that a transition stands for.
    pub fn choice(&self, transition: Transition) -> Choice<P::Msg> {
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

    /// The transition for a choice of the system, if that is possible now.
    pub fn transition(&self, choice: &Choice<P::Msg>) -> Option<Transition> {
        let node = self.node(choice.loc())?;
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

    /// Takes a transition that is [possible](Self::allows). `see` gets each step that does not
    /// fault.
    ///
    /// # Errors
    /// If the step of the process faults. It has consumed its message, and the walk can go on.
    pub fn make(
        &mut self,
        transition: Transition,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        if self.system.deadlines.is_none() {
            return self.make_untimed(transition, see);
        }
        let choice = self.choice(transition);
        let node = self.node(choice.loc()).expect("choices are made at nodes");
        let before = self.nodes[node].process.clone();
        let done = self.make_untimed(transition, see);
        let after = self.process(node).filter(|_| done.is_ok());
        if let Some(tick) = before.and_then(|before| self.system.tick(&choice, &before, after)) {
            let timing = self.system.timing_after(&self.timing, &tick);
            self.timing = timing.expect("the transition is possible");
        }
        done
    }

    /// Takes a transition, apart from its effect on the timing.
    fn make_untimed(
        &mut self,
        transition: Transition,
        see: &mut StepHook<'_, P::Msg>,
    ) -> Result<(), Fault> {
        let done = match transition {
            Transition::Take(index) => self.take(index, see),
            Transition::Duplicate(index) => {
                self.duplicated += 1;
                let msg = self.pending[index].msg().expect("only messages are duplicated");
                self.deliver(self.pending[index].to, msg.clone(), see)
            }
            Transition::Lose(index) => {
                let is_lossy = self.remove(index).flight().is_some_and(|flight| flight.lossy);
                self.lost += u32::from(!is_lossy);
                Ok(())
            }
            Transition::Crash(node) => {
                self.crash(node);
                Ok(())
            }
            Transition::Lie(index) => {
                let lie = &self.system.lies.all()[index].0;
                self.lied += u32::from(self.system.network.lies != Network::ANY);
                self.deliver(self.node(lie.to).expect("lies go to nodes"), lie.msg.clone(), see)
            }
        };
        self.let_time_pass();
        done
    }

    /// Removes a message that the walk will never deliver. In the system, it stays in flight, and
    /// other messages may wait for it.
    pub fn forget(&mut self, index: usize) {
        self.remove(index);
    }

    fn take(&mut self, index: usize, see: &mut StepHook<'_, P::Msg>) -> Result<(), Fault> {
        let node = self.pending[index].to;
        let msg = match &self.pending[index].work {
            Work::Offer(fault) => return Err(fault.clone()),
            Work::Message(Flight { msg, turn: DeliveryConstraint::Request(client), .. }) => {
                let msg = msg.clone();
                if let Some(client) = *client {
                    self.spend(client);
                }
                msg
            }
            _ => match self.remove(index).work {
                Work::Message(Flight { msg, .. }) | Work::Action(msg) => msg,
                Work::Boot | Work::Offer(_) => {
                    self.nodes[node].boots = false;
                    self.system.boot.clone().expect("nodes boot only if there is a boot message")
                }
            },
        };
        self.deliver(node, msg, see)
    }

    /// Counts a request of a client with a limit.
    fn spend(&mut self, client: u32) {
        self.requests_left[client as usize] -= 1;
        if self.requests_left[client as usize] == 0 {
            let turn = DeliveryConstraint::Request(Some(client));
            self.pending.retain(|it| it.flight().is_none_or(|flight| flight.turn != turn));
        }
    }

    fn deliver(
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
            sends.drain(..).for_each(|send| self.route(node, send));
            self.sends = sends;
        }
        self.renew_offers(node);
        done
    }

    fn route(&mut self, from: usize, Send { to, msg, delay_ms }: Send<P::Msg>) {
        let System { network, lies, .. } = self.system;
        if lies.need_facts() {
            self.facts.extend(lies.learned(&msg));
        }
        let is_heard = |node: &usize| self.nodes[*node].listens || network.forgets();
        let Some(node) = self.node(to).filter(is_heard) else { return };
        let flight = self.system.flight(self.nodes[from].loc, Send { to, msg, delay_ms });
        if !lies.replace(to, &flight.msg) && self.has_room(&flight) {
            self.push(node, Some(from), Work::Message(flight), delay_ms);
        }
    }

    /// Whether the network has fewer copies of a message than it allows.
    fn has_room(&self, flight: &Flight<P::Msg>) -> bool {
        let copies = self.system.network.copies;
        let equal = || self.pending.iter().filter(|pending| pending.flight() == Some(flight));
        copies == u32::MAX || equal().count() < copies as usize
    }

    fn push(&mut self, to: usize, from: Option<usize>, work: Work<P::Msg>, delay_ms: u64) {
        let tag = T::default();
        let mut pending = Pending { to, from, work, delay_ms, spread_ms: 0, tag, waits: false };
        pending.waits = match pending.flight().map(|flight| flight.turn) {
            Some(DeliveryConstraint::Later(_)) => true,
            Some(DeliveryConstraint::Link(_)) => {
                self.pending.iter().any(|other| other.link() == pending.link())
            }
            _ => false,
        };
        self.pending.push(pending);
    }

    /// Removes pending work. The next message on its link takes its place.
    fn remove(&mut self, index: usize) -> Pending<P::Msg, T> {
        let removed = self.pending.remove(index);
        if let Some(link) = removed.link().filter(|_| !removed.waits) {
            let next = self.pending.iter_mut().find(|other| other.link() == Some(link));
            next.into_iter().for_each(|next| next.waits = false);
        }
        removed
    }

    /// Replaces the actions of a node by those that it offers now. An action that it still offers
    /// keeps its place and its tag.
    fn renew_offers(&mut self, node: usize) {
        let Node { loc, process, has_offers, .. } = &self.nodes[node];
        let offered = process.as_ref().map_or(Ok(Vec::new()), |process| offers(process, *loc));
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
        let process = self.nodes[node].process.as_ref().filter(|_| has_actions);
        let paces = process.map(paces).unwrap_or_default();
        for work in new {
            self.push(node, Some(node), work, 0);
            let pending = self.pending.last_mut().expect("it has just been added");
            if let Some(pace) = pending.msg().and_then(|action| paces.get(action)) {
                pending.delay_ms = *pace.start();
                pending.spread_ms = pace.end() - pace.start();
            }
        }
    }

    /// A node as it is in the initial state.
    fn installed(&self, node: usize) -> Node<P> {
        let node = self.system.initial().nodes.iter().nth(node).expect("it is a node");
        let process = node.process.as_deref().cloned();
        let listens = node.listens();
        Node { loc: node.loc, process, listens, boots: node.boots, has_offers: false }
    }

    /// Adds the first work of a node that was just installed.
    fn begin(&mut self, node: usize) {
        if self.nodes[node].boots {
            self.push(node, Some(node), Work::Boot, 0)
        } else {
            self.renew_offers(node)
        }
    }

    fn crash(&mut self, node: usize) {
        let loc = self.nodes[node].loc;
        self.crashed += 1;
        if self.system.recovery(loc) == Recovery::Fresh {
            self.pending.retain(|it| it.to != node || it.flight().is_some_and(|it| !it.local));
            self.nodes[node] = self.installed(node);
            self.begin(node);
        } else if self.system.reboots(loc) && self.nodes[node].listens && !self.nodes[node].boots {
            self.nodes[node].boots = true;
            self.begin(node);
        }
        self.constrain(|flight| flight.turn_after_crash(loc));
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
            self.constrain(|flight| flight.turn.after(passed));
        }
    }

    /// Changes the delivery constraints of messages, to others than links.
    fn constrain(&mut self, turn: impl Fn(&Flight<P::Msg>) -> DeliveryConstraint) {
        let changes = |it: &mut Pending<_, _>| it.flight().is_some_and(|it| turn(it) != it.turn);
        for mut pending in self.pending.extract_if(.., changes).collect::<Vec<_>>() {
            let Work::Message(flight) = &mut pending.work else { unreachable!("it is a message") };
            flight.turn = turn(flight);
            pending.waits = matches!(flight.turn, DeliveryConstraint::Later(_));
            if self.has_room(flight) {
                self.pending.push(pending);
            }
        }
    }
}
