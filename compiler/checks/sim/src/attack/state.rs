//! The processes, the messages in flight, and the deliveries that the network allows.
//!
//! Unlike the simulator's world, a state is cheap to copy: copies share each process until it takes
//! a step. Messages have the same IDs as in the world, so the world can replay a run.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::rc::Rc;

use evc_claims::{NEW_COLOUR, Refused};
use evc_interp::{Machine, Message, Messages};
use evc_runtime::sim::{Effect, Network, World};
use evc_runtime::{Effects, Header, Loc, Process, Schema, Send};

use super::obligation::{Obligation, Outcome, Target};

/// The number of steps after which the most urgent message has to come next, so that every message
/// arrives. Without a clock, steps count from when the message was sent; with a clock, from when
/// time last passed.
const WAIT_MAX: u64 = 1000;

/// Identifies a delivery without using message IDs, so that the same label recurs when a run
/// repeats itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Label {
    from: Option<usize>,
    /// The number of messages that the sender has sent since this one.
    age: u64,
    to: usize,
}

/// A message in flight.
#[derive(Clone)]
pub(crate) struct Flight {
    pub(crate) number: u64,
    /// The sending node; `None` if the message comes from outside.
    pub(crate) from: Option<usize>,
    pub(crate) to: usize,
    /// The sequence number of the message among those of its sender.
    sequence: u64,
    /// The number of steps that had been taken when the message was sent.
    sent_step: u64,
    /// The time at which the message enters the network.
    departs_ms: u64,
    /// The earliest time of arrival; `due_ms` is the latest.
    ready_ms: u64,
    pub(crate) due_ms: u64,
    /// Whether it was sent with a delay, as timers are.
    pub(crate) is_delayed: bool,
    /// Whether the message must not overtake other messages on its link.
    is_ordered: bool,
    /// The colours of the events that causally precede its receipt.
    colours: u64,
    pub(crate) msg: Message,
}

#[derive(Clone)]
struct Node {
    loc: Loc,
    process: Option<Rc<Machine>>,
    /// The uninstrumented process, if the node has a process and this run steps both versions.
    plain: Option<Rc<Machine>>,
    /// The colours of its events so far.
    colours: u64,
    /// The number of messages that it has sent to nodes.
    sent: u64,
}

/// The totals of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Totals {
    pub(crate) steps: u64,
    pub(crate) now_ms: u64,
    pub(crate) faults: u64,
    /// The longest wait of a delivered message: in milliseconds with a clock, otherwise in steps.
    wait: u64,
}

/// A state of the system.
#[derive(Clone)]
pub(crate) struct State {
    nodes: Vec<Node>,
    /// The messages in flight, in the order in which they were sent.
    pub(crate) flights: Vec<Flight>,
    /// The colours of the outputs so far, by their locations.
    outside: BTreeMap<Loc, u64>,
    network: Rc<Network>,
    /// Whether messages take the network's delays, and timers are exact.
    pub(crate) is_timed: bool,
    pub(crate) obligation: Obligation,
    pub(crate) totals: Totals,
    /// The ID of the next message.
    number: u64,
    /// The number of steps that had been taken when the clock last advanced.
    tick_step: u64,
}

impl State {
    /// Creates the state of `world`, which must not have taken a step.
    pub(crate) fn from_world(
        world: &World<Machine, Messages>,
        network: &Network,
        is_timed: bool,
        target: &mut Target,
    ) -> Result<Self, Refused> {
        let node = |(loc, _)| Node {
            loc,
            process: world.process(loc).cloned().map(Rc::new),
            plain: if target.has_faults { target.plain[&loc].clone().map(Rc::new) } else { None },
            colours: 0,
            sent: 0,
        };
        let nodes: Vec<Node> = world.nodes().into_iter().map(node).collect();
        let schema = world.schema();
        let mut flights = Vec::new();
        for pending in world.pending() {
            let msg = match pending.from {
                Some(_) => schema.boot(),
                None => {
                    let msg = schema.message(&pending.header, &pending.value);
                    schema.mark(msg.expect("the world has this message"), pending.signed)
                }
            };
            let to = nodes.iter().position(|node| node.loc == pending.to);
            flights.push(Flight {
                number: pending.message,
                from: None,
                to: to.expect("messages in flight go to nodes"),
                sequence: pending.message,
                sent_step: 0,
                departs_ms: pending.due_ms,
                ready_ms: pending.due_ms,
                due_ms: pending.due_ms,
                is_delayed: false,
                is_ordered: false,
                colours: 0,
                msg,
            });
        }
        Ok(Self {
            nodes,
            number: flights.len() as u64,
            flights,
            outside: BTreeMap::new(),
            network: Rc::new(network.clone()),
            is_timed,
            obligation: target.initial_obligation()?,
            totals: Totals::default(),
            tick_step: 0,
        })
    }

    /// Returns the locations of the nodes, in the order of their indices.
    pub(crate) fn locations(&self) -> impl ExactSizeIterator<Item = Loc> {
        self.nodes.iter().map(|node| node.loc)
    }

    /// Returns whether some node has not booted yet. Its boot message is then the first in flight.
    pub(crate) fn is_booting(&self, target: &Target) -> bool {
        let first = self.flights.first();
        first.is_some_and(|first| *target.schema.header(&first.msg) == Header::boot())
    }

    /// Returns the outcome, if the obligation is fulfilled.
    pub(crate) fn outcome(&self) -> Option<&Outcome> {
        match &self.obligation {
            Obligation::Fulfilled(outcome) => Some(outcome),
            Obligation::Absent(_) | Obligation::Open(_) => None,
        }
    }

    /// Returns the earliest time at which the message at `index` can arrive if it is delivered
    /// next.
    pub(crate) fn earliest_ms(&self, index: usize) -> u64 {
        if self.is_timed {
            self.totals.now_ms.max(self.flights[index].ready_ms)
        } else {
            self.totals.steps
        }
    }

    /// Returns the time by which the next message must be delivered.
    pub(crate) fn latest_ms(&self) -> u64 {
        match self.most_urgent_message() {
            Some(urgent) if self.is_timed => self.flights[urgent].due_ms,
            _ => self.totals.steps,
        }
    }

    /// Returns the index of the message that is due first, or of the oldest message if there is no
    /// clock.
    pub(crate) fn most_urgent_message(&self) -> Option<usize> {
        if self.is_timed {
            (0..self.flights.len()).min_by_key(|index| self.flights[*index].due_ms)
        } else {
            (!self.flights.is_empty()).then_some(0)
        }
    }

    /// Returns the indices of the messages that may be delivered next, oldest first. After any of
    /// them, all other messages can still arrive in time.
    pub(crate) fn deliverable_messages(&self) -> impl DoubleEndedIterator<Item = usize> {
        let latest_ms = self.latest_ms();
        (0..self.flights.len()).filter(move |index| {
            self.earliest_ms(*index) <= latest_ms && !self.is_behind_on_link(*index)
        })
    }

    /// Returns whether the attacker may deliver the message at `index` next. After `WAIT_MAX` steps
    /// of waiting, only the most urgent message is allowed.
    pub(crate) fn may_deliver_next(&self, index: usize) -> bool {
        let since = if self.is_timed { self.tick_step } else { self.flights[0].sent_step };
        if self.totals.steps - since < WAIT_MAX {
            self.earliest_ms(index) <= self.latest_ms() && !self.is_behind_on_link(index)
        } else {
            self.most_urgent_message() == Some(index)
        }
    }

    /// Returns whether the message at `index` has to wait for an earlier message on an ordered
    /// link.
    fn is_behind_on_link(&self, index: usize) -> bool {
        let flight = &self.flights[index];
        flight.is_ordered && self.flights[..index].iter().any(|other| other.shares_link(flight))
    }

    /// Returns the label for delivering the message at `index`.
    pub(crate) fn label(&self, index: usize) -> Label {
        let Flight { from, to, sequence, .. } = self.flights[index];
        Label { from, age: from.map_or(sequence, |from| self.nodes[from].sent - sequence), to }
    }

    /// Returns the longest time that any message has waited, including those still in flight: in
    /// milliseconds with a clock, otherwise in steps.
    pub(crate) fn longest_wait(&self) -> u64 {
        self.flights.iter().map(|flight| self.waiting_time(flight)).fold(self.totals.wait, u64::max)
    }

    /// Returns how long `flight` has been waiting: in milliseconds with a clock, otherwise in
    /// steps.
    fn waiting_time(&self, flight: &Flight) -> u64 {
        if self.is_timed {
            self.totals.now_ms.saturating_sub(flight.departs_ms)
        } else {
            self.totals.steps - flight.sent_step
        }
    }

    /// Delivers the message at `index` as early as it can arrive.
    pub(crate) fn deliver(&mut self, index: usize, target: &mut Target) -> Result<(), Refused> {
        self.deliver_at(index, self.earliest_ms(index), target)
    }

    /// Delivers the message at `index` at `time_ms`, a time that the network allows. Fails if the
    /// step has a run-time error, unless the error is known to come from the protocol rather than
    /// from an observation.
    pub(crate) fn deliver_at(
        &mut self,
        index: usize,
        time_ms: u64,
        target: &mut Target,
    ) -> Result<(), Refused> {
        let flight = self.flights.remove(index);
        if time_ms > self.totals.now_ms {
            self.tick_step = self.totals.steps;
        }
        self.totals.now_ms = time_ms;
        self.totals.steps += 1;
        self.totals.wait = self.totals.wait.max(self.waiting_time(&flight));
        let Node { loc, process, plain, colours, .. } = &mut self.nodes[flight.to];
        let plain = plain.as_mut().filter(|plain| !plain.halted());
        let step = |plain: &mut Rc<Machine>| {
            Rc::make_mut(plain).step(flight.msg.clone(), &mut Effects::new())
        };
        if let Some(Err(_)) = plain.map(step) {
            // A step that fails at run time changes nothing, and is not an event.
            self.totals.faults += 1;
            return Ok(());
        }
        let mut fx = Effects::new();
        if let Some(process) = process
            && let Err(fault) = Rc::make_mut(process).step(flight.msg, &mut fx)
        {
            target.has_faults = true;
            return Err(Refused::new(fault));
        }
        let mut sends = fx.drain().collect();
        let seen = target.extract_observations(*loc, &mut sends);
        let causes = *colours | flight.colours;
        let colours_at = |loc| causes | self.outside.get(&loc).copied().unwrap_or(0);
        let after = target.obligation_after_step(&self.obligation, &seen, colours_at)?;
        *colours = causes | u64::from(after.is_some()) << NEW_COLOUR;
        for output in &seen.outputs {
            *self.outside.entry(output.to).or_default() |= *colours;
        }
        for send in sends {
            self.put_in_flight(flight.to, send);
        }
        after.map_or(Ok(()), |after| self.set_obligation(after, target))
    }

    /// Replaces the obligation, and keeps only the colours that the new obligation needs.
    fn set_obligation(
        &mut self,
        obligation: Obligation,
        target: &mut Target,
    ) -> Result<(), Refused> {
        self.obligation = obligation;
        let nodes = self.nodes.iter_mut().map(|node| &mut node.colours);
        let flights = self.flights.iter_mut().map(|flight| &mut flight.colours);
        let places: Vec<&mut u64> = nodes.chain(flights).chain(self.outside.values_mut()).collect();
        let colours: Vec<u64> = places.iter().map(|colours| **colours).collect();
        if let Some(renaming) = target.recolour(&mut self.obligation, &colours)? {
            for colours in places {
                *colours = renaming.apply(*colours);
            }
        }
        Ok(())
    }

    /// Puts a message that the node `from` has sent in flight, if its destination is a node.
    fn put_in_flight(&mut self, from: usize, Send { delay_ms, to: loc, msg }: Send<Message>) {
        let Some(to) = self.nodes.iter().position(|node| node.loc == loc) else { return };
        let departs_ms = self.totals.now_ms.saturating_add(delay_ms);
        let transit = if from == to {
            Transit::default()
        } else {
            Transit::for_message(&self.network, self.nodes[from].loc, loc, departs_ms)
        };
        let mut flight = Flight {
            number: self.number,
            from: Some(from),
            to,
            sequence: self.nodes[from].sent,
            sent_step: self.totals.steps,
            departs_ms,
            ready_ms: departs_ms.saturating_add(transit.least_ms),
            due_ms: departs_ms.saturating_add(transit.most_ms),
            is_delayed: delay_ms > 0,
            is_ordered: transit.is_ordered && delay_ms == 0,
            colours: self.nodes[from].colours,
            msg,
        };
        if let Some(ahead) = self.flights.iter().rfind(|other| other.shares_link(&flight)) {
            flight.due_ms = flight.due_ms.max(ahead.due_ms);
        }
        self.flights.push(flight);
        self.number += 1;
        self.nodes[from].sent += 1;
    }
}

impl Flight {
    fn shares_link(&self, other: &Self) -> bool {
        self.is_ordered && other.is_ordered && self.from == other.from && self.to == other.to
    }
}

/// The constraints of a network on one message: the range of its delay, and its order.
#[derive(Default)]
struct Transit {
    least_ms: u64,
    most_ms: u64,
    is_ordered: bool,
}

impl Transit {
    /// Combines the layers of `network` that apply to a message from `from` to `to` that departs at
    /// `departs_ms`.
    fn for_message(network: &Network, from: Loc, to: Loc, departs_ms: u64) -> Self {
        let mut transit = Self::default();
        let layers = network.layers().iter();
        for layer in layers.filter(|layer| layer.concerns(Some(from), to, departs_ms)) {
            match &layer.effect {
                Effect::Delay(delay) => transit.add_delay(delay.range()),
                Effect::Reordering(share, hold) if share.share() > 0.0 => {
                    transit.add_delay(0..=*hold.range().end());
                }
                Effect::InOrder => transit.is_ordered = true,
                // The attacker only delays messages.
                Effect::Reordering(..)
                | Effect::Loss(_)
                | Effect::Duplication(_)
                | Effect::Partition(_) => {}
            }
        }
        transit
    }

    fn add_delay(&mut self, delay: RangeInclusive<u64>) {
        self.least_ms = self.least_ms.saturating_add(*delay.start());
        self.most_ms = self.most_ms.saturating_add(*delay.end());
    }
}
