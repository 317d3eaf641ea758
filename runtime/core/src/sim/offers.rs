//! The actions that nodes offer, and when they happen.
//!
//! An action is a message in flight from a node to itself, which is withdrawn when the node no
//! longer offers it. It keeps its place in the schedule as long as the node offers it. The network
//! neither delays, loses nor duplicates it. It gets the number of a message only when it happens,
//! because a trace does not say what nodes have offered.
//!
//! A deadline precedes all else that is due at its time, and those of a node that recovers with its
//! state are due at once. A schedule that ignores time takes a deadline instead of a timer that
//! [outlasts](pace::outlasts) it.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use super::{NodeId, Recorder, Schedule, Step, World};
use crate::effects::Send;
use crate::fault::Fault;
use crate::header::Header;
use crate::loc::Loc;
use crate::pace;
use crate::process::Process;
use crate::rng::Rng;
use crate::schema::Schema;
use crate::sim::choose::Refusal;
use crate::sim::schedule::Flight;
use crate::trace::Record;
use crate::value::Value;

/// An action that a node offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offered {
    /// The node.
    pub at: Loc,
    /// Its place among the actions that the node offers, from 0.
    pub place: usize,
    /// When it happens in timed order, in virtual milliseconds, if the node still offers it then
    /// and has no message to handle.
    pub due_ms: u64,
    /// Its header.
    pub header: Header,
    /// Its body.
    pub value: Value,
}

/// An action that may happen.
#[derive(Clone)]
struct Offer<M> {
    place: usize,
    moment: Moment,
    wait: Wait,
    msg: M,
}

/// The wait of an action, as it was when the node began to offer it.
#[derive(Clone, Copy)]
struct Wait {
    /// Its length in virtual milliseconds.
    ms: u64,
    /// Its length on the clock of the node.
    pace_ms: u64,
    /// The number of steps before it began.
    since_step: u64,
    is_deadline: bool,
    /// Whether it is a deadline that began before the last crash of its node.
    is_expired: bool,
}

/// The place of an action in the schedule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    due_ms: u64,
    /// How many messages had been put in flight when the node began to offer it, or when it acted
    /// last.
    messages: u64,
    /// How many actions had been offered before it.
    number: u64,
}

/// The actions of all nodes.
#[derive(Clone)]
pub(super) struct Offers<M> {
    /// The actions of each node, in the order in which the node offers them. Empty until a node
    /// offers an action.
    nodes: Vec<Vec<Offer<M>>>,
    /// How many nodes offer any.
    offering: usize,
    /// How many actions have been offered.
    count: u64,
    /// Whether any of them was a deadline.
    has_deadlines: bool,
}

/// The actions that a node has offered before an event. Afterwards, it offers most of them again in
/// the same order.
struct Known<'a, M> {
    offers: &'a [Offer<M>],
    /// The index of the action that is expected next.
    next: usize,
    /// The actions with their indices, sorted once one is not where it was expected.
    sorted: OnceCell<Vec<(usize, &'a Offer<M>)>>,
}

impl<'a, M: Ord> Known<'a, M> {
    fn new(offers: &'a [Offer<M>]) -> Self {
        Self { offers, next: 0, sorted: OnceCell::new() }
    }

    /// The action with a message, and its index.
    fn find(&mut self, msg: &M) -> Option<(usize, &'a Offer<M>)> {
        let expected = self.offers.get(self.next).filter(|offer| offer.msg == *msg);
        let (index, offer) =
            expected.map(|offer| (self.next, offer)).or_else(|| self.search(msg))?;
        self.next = index + 1;
        Some((index, offer))
    }

    fn search(&self, msg: &M) -> Option<(usize, &'a Offer<M>)> {
        let sorted = self.sorted.get_or_init(|| {
            let mut sorted: Vec<_> = self.offers.iter().enumerate().collect();
            // This sort takes linear time for a few sorted runs.
            sorted.sort_by_key(|&(_, offer)| &offer.msg);
            sorted
        });
        sorted.get(sorted.binary_search_by(|(_, offer)| offer.msg.cmp(msg)).ok()?).copied()
    }
}

/// The action that comes next: its node, and its index among those of the node.
pub(super) type Next = (NodeId, usize);

impl<M: Clone + Ord> Offers<M> {
    pub(super) fn new() -> Self {
        Self { nodes: Vec::new(), offering: 0, count: 0, has_deadlines: false }
    }

    /// Whether no node offers any.
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.offering == 0
    }

    /// Replaces the actions of a node. Of equal actions, the first counts. `from` is the place in
    /// the schedule that a new action without a delay gets. If the node has `acted`, all its
    /// actions wait for their next turn: at most one happens in a millisecond, and messages are not
    /// kept waiting. Only deadlines keep their time. `wait` gives the wait of a new action.
    fn replace(
        &mut self,
        node: NodeId,
        sends: &[Send<M>],
        from: Moment,
        acted: bool,
        mut wait: impl FnMut(&Send<M>) -> Wait,
    ) {
        let (turn_ms, turn) = match acted {
            true => (from.due_ms.saturating_add(1), from.messages),
            false => (0, 0),
        };
        if self.nodes.len() <= node.index() {
            self.nodes.resize_with(node.index() + 1, Vec::new);
        }
        let offers = self.nodes.get_mut(node.index()).expect("there is a list for each node");
        self.offering -= usize::from(!offers.is_empty());
        let before = std::mem::replace(offers, Vec::with_capacity(offers.len()));
        let mut known = Known::new(&before);
        let mut is_offered = vec![false; before.len()];
        let mut new = BTreeSet::new();
        for send @ Send { msg, .. } in sends {
            let (mut moment, wait) = match known.find(msg) {
                // Actions that the node has offered before keep their place in the schedule.
                Some((index, offer)) => {
                    let is_offered = is_offered.get_mut(index).expect("each action has an entry");
                    if std::mem::replace(is_offered, true) {
                        continue;
                    }
                    (offer.moment, offer.wait)
                }
                None if new.insert(msg) => {
                    let wait = wait(send);
                    let due_ms = from.due_ms.saturating_add(wait.ms);
                    self.count += 1;
                    self.has_deadlines |= wait.is_deadline;
                    (Moment { due_ms, number: self.count, ..from }, wait)
                }
                None => continue,
            };
            if !wait.is_deadline {
                moment.due_ms = moment.due_ms.max(turn_ms);
            }
            moment.messages = moment.messages.max(turn);
            offers.push(Offer { place: offers.len(), moment, wait, msg: msg.clone() });
        }
        self.offering += usize::from(!offers.is_empty());
    }

    /// Schedules all actions after the messages that have been put in flight so far, because the
    /// messages of the configuration are already waiting when the nodes start.
    pub(super) fn wait_for(&mut self, messages: u64) {
        let all = self.nodes.iter_mut().flatten();
        all.for_each(|offer| offer.moment.messages = messages);
    }

    /// The nodes that offer actions, each with its actions.
    fn of_nodes(&self) -> impl Iterator<Item = (NodeId, &[Offer<M>])> {
        let all = self.nodes.iter().enumerate().filter(|(_, offers)| !offers.is_empty());
        all.map(|(index, offers)| (NodeId::new(index), &offers[..]))
    }

    /// The first action in the order of `key`.
    fn first_by<K: Ord>(&self, key: impl Fn(&Moment) -> K) -> Option<(Next, Moment)> {
        let all = self.of_nodes().flat_map(|(node, offers)| {
            offers.iter().enumerate().map(move |(index, offer)| ((node, index), offer.moment))
        });
        all.min_by_key(|(_, moment)| key(moment))
    }

    /// The deadlines of all nodes.
    fn deadlines(&self) -> impl Iterator<Item = (Next, &Offer<M>)> {
        let all = self.of_nodes().flat_map(|(node, offers)| {
            offers.iter().enumerate().map(move |(index, offer)| ((node, index), offer))
        });
        all.filter(|(_, offer)| offer.wait.is_deadline)
    }

    /// Makes the deadlines of a node due at a time.
    pub(super) fn expire(&mut self, node: NodeId, now_ms: u64) {
        let offers = self.nodes.get_mut(node.index()).into_iter().flatten();
        for offer in offers.filter(|offer| offer.wait.is_deadline) {
            offer.moment.due_ms = now_ms;
            offer.wait.is_expired = true;
        }
    }

    /// A deadline that has to happen before an action, or else that action.
    fn or_outlasted(&self, next @ (node, index): Next, drift: u32) -> Next {
        let offer = self.nodes.get(node.index()).and_then(|offers| offers.get(index));
        let timer = offer.expect("the schedule has chosen an offer").wait;
        if !self.has_deadlines || timer.is_deadline {
            return next;
        }
        let outlasted = self.deadlines().find(|(_, Offer { wait, .. })| {
            wait.since_step <= timer.since_step
                && pace::outlasts(timer.pace_ms, wait.pace_ms, drift)
        });
        outlasted.map_or(next, |(deadline, _)| deadline)
    }

    /// When the next one is due, for the timed schedule.
    pub(super) fn due_ms(&self) -> Option<u64> {
        self.first_by(|moment| moment.due_ms).map(|(_, moment)| moment.due_ms)
    }

    /// One of the actions of a node that are due at a time.
    fn any_due(&self, node: NodeId, due_ms: u64, rng: &mut Rng) -> Next {
        let offers = self.nodes.get(node.index()).into_iter().flatten().enumerate();
        let due: Vec<usize> = offers
            .filter(|(_, offer)| offer.moment.due_ms == due_ms)
            .map(|(index, _)| index)
            .collect();
        let chosen = if due.len() > 1 { rng.below(due.len() as u64) as usize } else { 0 };
        (node, *due.get(chosen).expect("the first action of the schedule is due"))
    }

    /// A random action of the node with index `node` among the nodes that offer actions.
    fn random(&self, node: usize, rng: &mut Rng) -> Option<Next> {
        let (node, offers) = self.of_nodes().nth(node)?;
        Some((node, rng.below(offers.len() as u64) as usize))
    }

    fn take(&mut self, (node, index): Next) -> Offer<M> {
        let offers = self.nodes.get_mut(node.index()).expect("a node that offers has a list");
        let offer = offers.remove(index);
        self.offering -= usize::from(offers.is_empty());
        offer
    }
}

impl<P: Process, S: Schema<Msg = P::Msg>> World<P, S> {
    /// The actions that nodes offer, in the order of the nodes. Each is a possible
    /// [`Choice::Act`](crate::trace::Choice::Act).
    pub fn offered(&self) -> Vec<Offered> {
        let all = self.offers.of_nodes().flat_map(|(node, offers)| {
            let at = self.node(node).loc;
            offers.iter().map(move |offer| Offered {
                at,
                place: offer.place,
                due_ms: offer.moment.due_ms,
                header: self.schema.header(&offer.msg).clone(),
                value: self.schema.body(&offer.msg),
            })
        });
        all.collect()
    }

    /// Replaces the actions of a node by those that its process offers now, unless it has crashed.
    /// A fault is counted in the totals of the run, and the node then offers no action. `acted`
    /// says whether the node has just taken an action.
    #[inline]
    pub(super) fn offer(&mut self, node: NodeId, acted: bool) -> Option<Fault> {
        let state = self.nodes.get(node.index())?;
        let process = state.process.as_ref().filter(|_| !state.crashed);
        let done = process.map_or(Ok(()), |process| process.offer(&mut self.fx));
        // Most processes never offer anything.
        if done.is_ok() && self.fx.sends().is_empty() && self.offers.is_empty() {
            return None;
        }
        self.replace_offers(node, acted, done)
    }

    #[cold]
    fn replace_offers(
        &mut self,
        node: NodeId,
        acted: bool,
        done: Result<(), Fault>,
    ) -> Option<Fault> {
        if done.is_err() {
            self.fx.clear();
            self.totals.faults += 1;
        }
        let from = Moment { due_ms: self.now_ms, messages: self.in_flight.puts(), number: 0 };
        let sends = self.fx.sends();
        let wait = |send: &Send<P::Msg>| {
            let counted_ms = match self.schema.has_range(&send.msg) {
                true => pace::draw(&send.msg, sends, &mut self.rng),
                false => send.delay_ms,
            };
            Wait {
                ms: self.clocks.duration_ms(node, counted_ms),
                pace_ms: counted_ms,
                since_step: self.steps,
                is_deadline: self.schema.is_deadline(&send.msg),
                is_expired: false,
            }
        };
        self.offers.replace(node, sends, from, acted, wait);
        self.fx.clear();
        done.err()
    }

    /// Whether a deadline is due, so that nothing else may happen now.
    pub fn has_due_deadline(&self) -> bool {
        self.offers.has_deadlines && self.deadline_by(self.now_ms).is_some()
    }

    /// A deadline that is due no later than all else.
    pub(super) fn due_deadline(&mut self) -> Option<Next> {
        if !self.offers.has_deadlines {
            return None;
        }
        let next_ms = match self.is_timed() {
            true => self.in_flight.due_ms().into_iter().chain(self.offers.due_ms()).min()?,
            false => self.now_ms,
        };
        self.deadline_by(next_ms.max(self.now_ms))
    }

    /// The first deadline that is due by a time.
    fn deadline_by(&self, ms: u64) -> Option<Next> {
        let is_due = |offer: &Offer<P::Msg>| {
            offer.wait.is_expired || self.is_timed() && offer.moment.due_ms <= ms
        };
        let due = self.offers.deadlines().filter(|(_, offer)| is_due(offer));
        due.min_by_key(|(_, offer)| offer.moment).map(|(deadline, _)| deadline)
    }

    /// The action that the schedule puts before all messages in flight.
    pub(super) fn next_action(&mut self) -> Option<Next> {
        match self.schedule {
            Schedule::Timed => {
                let ((node, _), moment) = self.offers.first_by(|moment| *moment)?;
                let is_next = self.in_flight.due_ms().is_none_or(|ms| moment.due_ms < ms);
                is_next.then(|| self.offers.any_due(node, moment.due_ms, &mut self.rng))
            }
            Schedule::Fifo => {
                let (next, moment) =
                    self.offers.first_by(|moment| (moment.messages, moment.number))?;
                let oldest = self.in_flight.oldest();
                let is_next = oldest.is_none_or(|message| moment.messages <= message);
                is_next.then(|| self.offers.or_outlasted(next, self.clocks.drift))
            }
            // A node with many actions counts as one message, so that it does not delay the others.
            Schedule::Random => {
                let messages = self.in_flight.len();
                let chosen = self.rng.below((messages + self.offers.offering) as u64) as usize;
                let next = self.offers.random(chosen.checked_sub(messages)?, &mut self.rng)?;
                Some(self.offers.or_outlasted(next, self.clocks.drift))
            }
        }
    }

    /// Lets an action happen.
    pub(super) fn act(&mut self, next: Next, record: Recorder<'_>) {
        let node = next.0;
        let Offer { place, moment, msg, .. } = self.offers.take(next);
        self.tick(moment.due_ms);
        let flight = self.flight(0, Some(node), node, None, msg);
        let flight = Flight { id: self.in_flight.number(), ..flight };
        self.deliver(flight, Some(place), record);
    }

    /// Lets a chosen action happen.
    pub(super) fn choose_action(&mut self, at: Loc, place: usize) -> Result<Step, Refusal> {
        let node = self.number(at).ok_or(Refusal::NoNode(at))?;
        let offers = self.offers.nodes.get(node.index());
        let index = offers.and_then(|offers| offers.iter().position(|offer| offer.place == place));
        let index = index.ok_or(Refusal::NotOffered(at, place))?;
        let mut record: Option<Box<Record>> = None;
        self.act((node, index), Some(&mut |made| record = Some(Box::new(made))));
        Ok(Step::Event(record.expect("every event is recorded when asked")))
    }
}
