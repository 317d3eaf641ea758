//! The actions that nodes offer, and when they happen.
//!
//! An action is treated as a message in flight from a node to itself, which is withdrawn when the
//! node no longer offers it. It keeps its position in the schedule as long as the node offers it.
//! The network never delays, loses or duplicates it. It receives a message ID only when it happens,
//! because a trace does not record what nodes have offered.
//!
//! A deadline precedes everything else that is due at the same time. When a node recovers with its
//! state, its deadlines are due immediately. A schedule that ignores time takes a deadline before
//! any timer that [outlasts](pace::outlasts) it.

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
    /// The index of the action among the actions that the node offers.
    pub place: usize,
    /// The virtual time in milliseconds at which the timed schedule takes the action, provided that
    /// the node still offers it and has no message to handle.
    pub due_ms: u64,
    /// The header of the action's message.
    pub header: Header,
    /// The body of the action's message.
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

/// How long an action waits, as determined when the node began to offer it.
#[derive(Clone, Copy)]
struct Wait {
    /// The duration in virtual milliseconds.
    ms: u64,
    /// The duration on the clock of the node, in milliseconds.
    pace_ms: u64,
    /// The number of steps before the wait began.
    since_step: u64,
    is_deadline: bool,
    /// Whether the action is a deadline that began before the last crash of its node.
    is_expired: bool,
}

/// The position of an action in the schedule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    due_ms: u64,
    /// The number of messages that had been put in flight when the node began to offer the action,
    /// or when the node last acted.
    messages: u64,
    /// The sequence number of the offer, among all offers of the run.
    number: u64,
}

/// The actions of all nodes.
#[derive(Clone)]
pub(super) struct Offers<M> {
    /// The actions of each node, in the order in which the node offers them. Empty until a node
    /// offers an action.
    nodes: Vec<Vec<Offer<M>>>,
    /// The number of nodes that offer at least one action.
    offering: usize,
    /// How many actions have been offered.
    count: u64,
    /// Whether any action offered so far was a deadline.
    has_deadlines: bool,
}

/// A lookup table of the actions that a node offered before an event. It is fast in the usual case,
/// in which the node offers most of them again in the same order.
struct Known<'a, M> {
    offers: &'a [Offer<M>],
    /// The index of the action that is expected next.
    next: usize,
    /// The actions with their indices, sorted by message. It is built the first time that an action
    /// is not at the expected index.
    sorted: OnceCell<Vec<(usize, &'a Offer<M>)>>,
}

impl<'a, M: Ord> Known<'a, M> {
    fn new(offers: &'a [Offer<M>]) -> Self {
        Self { offers, next: 0, sorted: OnceCell::new() }
    }

    /// Returns the index and the earlier offer of the action `msg`, if any. Tries the expected
    /// index first.
    fn find_offer(&mut self, msg: &M) -> Option<(usize, &'a Offer<M>)> {
        let expected = self.offers.get(self.next).filter(|offer| offer.msg == *msg);
        let (index, offer) =
            expected.map(|offer| (self.next, offer)).or_else(|| self.binary_search_offer(msg))?;
        self.next = index + 1;
        Some((index, offer))
    }

    /// Finds the earlier offer of the action `msg` by binary search.
    fn binary_search_offer(&self, msg: &M) -> Option<(usize, &'a Offer<M>)> {
        let sorted = self.sorted.get_or_init(|| {
            let mut sorted: Vec<_> = self.offers.iter().enumerate().collect();
            // This sort takes linear time for a few sorted runs.
            sorted.sort_by_key(|&(_, offer)| &offer.msg);
            sorted
        });
        sorted.get(sorted.binary_search_by(|(_, offer)| offer.msg.cmp(msg)).ok()?).copied()
    }
}

/// Identifies the action that is taken next by its node and its index among the node's offers.
pub(super) type Next = (NodeId, usize);

impl<M: Clone + Ord> Offers<M> {
    pub(super) fn new() -> Self {
        Self { nodes: Vec::new(), offering: 0, count: 0, has_deadlines: false }
    }

    /// Returns whether no node offers an action.
    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.offering == 0
    }

    /// Replaces the offered actions of `node` with `sends`. Of equal actions, the first is kept.
    /// `from` is the schedule position of a new action without a delay, and `wait` computes the
    /// wait of a new action.
    ///
    /// If the node has just `acted`, all its actions wait for their next turn, so that at most one
    /// happens per millisecond and messages are not starved. Only deadlines keep their time.
    fn replace_for_node(
        &mut self,
        node: NodeId,
        sends: &[Send<M>],
        from: Moment,
        acted: bool,
        mut wait: impl FnMut(&Send<M>) -> Wait,
    ) {
        let (turn_ms, turn) =
            if acted { (from.due_ms.saturating_add(1), from.messages) } else { (0, 0) };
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
            let (mut moment, wait) = match known.find_offer(msg) {
                // Actions that the node has offered before keep their position in the schedule.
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

    /// Schedules all actions after the first `messages` messages. This is needed because the
    /// messages of the configuration are already waiting when the nodes start.
    pub(super) fn schedule_after_messages(&mut self, messages: u64) {
        let all = self.nodes.iter_mut().flatten();
        all.for_each(|offer| offer.moment.messages = messages);
    }

    /// Iterates over the nodes that offer actions, each with its offers.
    fn offers_by_node(&self) -> impl Iterator<Item = (NodeId, &[Offer<M>])> {
        let all = self.nodes.iter().enumerate().filter(|(_, offers)| !offers.is_empty());
        all.map(|(index, offers)| (NodeId::new(index), &offers[..]))
    }

    /// Returns the offered action whose schedule position has the smallest `key`, with that
    /// position.
    fn min_offer_by<K: Ord>(&self, key: impl Fn(&Moment) -> K) -> Option<(Next, Moment)> {
        let all = self.offers_by_node().flat_map(|(node, offers)| {
            offers.iter().enumerate().map(move |(index, offer)| ((node, index), offer.moment))
        });
        all.min_by_key(|(_, moment)| key(moment))
    }

    /// Iterates over the offered deadlines of all nodes.
    fn deadlines(&self) -> impl Iterator<Item = (Next, &Offer<M>)> {
        let all = self.offers_by_node().flat_map(|(node, offers)| {
            offers.iter().enumerate().map(move |(index, offer)| ((node, index), offer))
        });
        all.filter(|(_, offer)| offer.wait.is_deadline)
    }

    /// Makes all deadlines of `node` due at `now_ms`.
    pub(super) fn expire_deadlines(&mut self, node: NodeId, now_ms: u64) {
        let offers = self.nodes.get_mut(node.index()).into_iter().flatten();
        for offer in offers.filter(|offer| offer.wait.is_deadline) {
            offer.moment.due_ms = now_ms;
            offer.wait.is_expired = true;
        }
    }

    /// Returns a deadline that must expire before the timer `next`, even with clock `drift`. If
    /// there is none, returns `next`.
    fn earlier_deadline_or(&self, next @ (node, index): Next, drift: u32) -> Next {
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

    /// Returns the time at which the next action is due, for the timed schedule.
    pub(super) fn next_due_ms(&self) -> Option<u64> {
        self.min_offer_by(|moment| moment.due_ms).map(|(_, moment)| moment.due_ms)
    }

    /// Picks at random one of the actions of `node` that are due at `due_ms`.
    fn pick_due_action(&self, node: NodeId, due_ms: u64, rng: &mut Rng) -> Next {
        let offers = self.nodes.get(node.index()).into_iter().flatten().enumerate();
        let due: Vec<usize> = offers
            .filter(|(_, offer)| offer.moment.due_ms == due_ms)
            .map(|(index, _)| index)
            .collect();
        let chosen = if due.len() > 1 { rng.below(due.len() as u64) as usize } else { 0 };
        (node, *due.get(chosen).expect("the first action of the schedule is due"))
    }

    /// Picks a random action of a node. `node` is an index into the nodes that currently offer
    /// actions.
    fn pick_random_action(&self, node: usize, rng: &mut Rng) -> Option<Next> {
        let (node, offers) = self.offers_by_node().nth(node)?;
        Some((node, rng.below(offers.len() as u64) as usize))
    }

    fn take_offer(&mut self, (node, index): Next) -> Offer<M> {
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
        let all = self.offers.offers_by_node().flat_map(|(node, offers)| {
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

    /// Queries the process of `node` for its enabled actions, and updates its offers. A crashed
    /// node offers nothing. `acted` says whether the node has just taken an action. If the query
    /// fails, counts and returns the run-time error, and the node offers nothing.
    #[inline]
    pub(super) fn refresh_offers(&mut self, node: NodeId, acted: bool) -> Option<Fault> {
        let state = self.nodes.get(node.index())?;
        let process = if state.crashed { None } else { state.process.as_ref() };
        let done = process.map_or(Ok(()), |process| process.offer(&mut self.fx));
        // Most processes never offer anything.
        if done.is_ok() && self.fx.sends().is_empty() && self.offers.is_empty() {
            return None;
        }
        self.replace_offers(node, acted, done)
    }

    /// Replaces the offers of `node` with the actions in the effects buffer, or with none if `done`
    /// is an error. This is the slow path of `refresh_offers`.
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
        let from = Moment { due_ms: self.now_ms, messages: self.in_flight.sent_count(), number: 0 };
        let sends = self.fx.sends();
        let wait = |send: &Send<P::Msg>| {
            let counted_ms = if self.schema.has_range(&send.msg) {
                pace::draw(&send.msg, sends, &mut self.rng)
            } else {
                send.delay_ms
            };
            Wait {
                ms: self.clocks.duration_ms(node, counted_ms),
                pace_ms: counted_ms,
                since_step: self.steps,
                is_deadline: self.schema.is_deadline(&send.msg),
                is_expired: false,
            }
        };
        self.offers.replace_for_node(node, sends, from, acted, wait);
        self.fx.clear();
        done.err()
    }

    /// Whether a deadline is due, so that nothing else may happen now.
    pub fn has_due_deadline(&self) -> bool {
        self.offers.has_deadlines && self.first_deadline_due_by(self.now_ms).is_some()
    }

    /// Returns a deadline that is due no later than the next message or action, if there is one.
    pub(super) fn due_deadline(&mut self) -> Option<Next> {
        if !self.offers.has_deadlines {
            return None;
        }
        let next_ms = if self.is_timed() {
            self.in_flight.next_due_ms().into_iter().chain(self.offers.next_due_ms()).min()?
        } else {
            self.now_ms
        };
        self.first_deadline_due_by(next_ms.max(self.now_ms))
    }

    /// Returns the earliest deadline that is due by the time `ms`.
    fn first_deadline_due_by(&self, ms: u64) -> Option<Next> {
        let is_due = |offer: &Offer<P::Msg>| {
            offer.wait.is_expired || self.is_timed() && offer.moment.due_ms <= ms
        };
        let due = self.offers.deadlines().filter(|(_, offer)| is_due(offer));
        due.min_by_key(|(_, offer)| offer.moment).map(|(deadline, _)| deadline)
    }

    /// Returns the action to take next, if the schedule puts one before all messages in flight.
    pub(super) fn next_action(&mut self) -> Option<Next> {
        match self.schedule {
            Schedule::Timed => {
                let ((node, _), moment) = self.offers.min_offer_by(|moment| *moment)?;
                let is_next = self.in_flight.next_due_ms().is_none_or(|ms| moment.due_ms < ms);
                is_next.then(|| self.offers.pick_due_action(node, moment.due_ms, &mut self.rng))
            }
            Schedule::Fifo => {
                let (next, moment) =
                    self.offers.min_offer_by(|moment| (moment.messages, moment.number))?;
                let oldest = self.in_flight.oldest_message_id();
                let is_next = oldest.is_none_or(|message| moment.messages <= message);
                is_next.then(|| self.offers.earlier_deadline_or(next, self.clocks.drift))
            }
            // A node with many actions counts as one message, so that it does not delay the others.
            Schedule::Random => {
                let messages = self.in_flight.len();
                let chosen = self.rng.below((messages + self.offers.offering) as u64) as usize;
                let next =
                    self.offers.pick_random_action(chosen.checked_sub(messages)?, &mut self.rng)?;
                Some(self.offers.earlier_deadline_or(next, self.clocks.drift))
            }
        }
    }

    /// Withdraws the offered action `next`, and delivers it to its node.
    pub(super) fn perform_action(&mut self, next: Next, record: Recorder<'_>) {
        let node = next.0;
        let Offer { place, moment, msg, .. } = self.offers.take_offer(next);
        self.advance_clock(moment.due_ms);
        let flight = self.new_flight(0, Some(node), node, None, msg);
        let flight = Flight { id: self.in_flight.allocate_message_id(), ..flight };
        self.deliver_message(flight, Some(place), record);
    }

    /// Performs the action with the index `place` among the offers of the node `at`, and returns
    /// the recorded event.
    pub(super) fn choose_action(&mut self, at: Loc, place: usize) -> Result<Step, Refusal> {
        let node = self.node_id(at).ok_or(Refusal::NoNode(at))?;
        let offers = self.offers.nodes.get(node.index());
        let index = offers.and_then(|offers| offers.iter().position(|offer| offer.place == place));
        let index = index.ok_or(Refusal::NotOffered(at, place))?;
        let mut record: Option<Box<Record>> = None;
        self.perform_action((node, index), Some(&mut |made| record = Some(Box::new(made))));
        Ok(Step::Event(record.expect("every event is recorded when asked")))
    }
}
