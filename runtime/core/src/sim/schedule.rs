//! The messages in flight, and the order in which they are delivered.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

use super::places::NodeId;
use crate::rng::Rng;
use crate::trace::Cause;

/// Which message in flight is delivered next, or which action happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Schedule {
    /// The one due first in virtual time; of those due at the same time, the one sent first.
    /// Actions come after the messages that are due at the same time; among several actions of a
    /// node, the choice is random.
    Timed,
    /// A uniformly random one, regardless of delays. All actions of a node count as one message.
    Random,
    /// The one sent or offered first, regardless of delays. Needs no seed.
    Fifo,
}

/// A message in flight.
#[derive(Clone)]
pub(super) struct Flight<M> {
    /// The number of the message: how many were put in flight before it.
    pub(super) id: u64,
    /// The number of the sending node; `None` if it came from outside.
    pub(super) from: Option<NodeId>,
    /// The number of the destination.
    pub(super) to: NodeId,
    pub(super) cause: Option<Cause>,
    /// When it is sent, in milliseconds.
    pub(super) departs_ms: u64,
    /// When it arrives, in milliseconds, for the timed schedule.
    pub(super) due_ms: u64,
    /// For a message from a node to itself: how often the node had restarted before it sent the
    /// message.
    pub(super) life: u32,
    /// Whether it bypasses the network.
    pub(super) local: bool,
    /// Whether it is ordered with other messages on its link.
    pub(super) linked: bool,
    /// Whether the network loses it.
    pub(super) lost: bool,
    pub(super) msg: M,
}

/// The slot of a message in flight. It identifies that message even after the slot is reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Ticket {
    id: u64,
    slot: usize,
}

/// All messages in flight. The schedule orders small tickets; the messages, which can be large,
/// stay in place until they are taken. Tickets of messages that were taken out of order remain and
/// are skipped.
#[derive(Clone)]
pub(super) struct InFlight<M> {
    slots: Vec<Option<Flight<M>>>,
    free: Vec<usize>,
    puts: u64,
    order: Order,
    /// The index from message numbers to slots. The first lookup by number creates it.
    index: Option<BTreeMap<u64, usize>>,
}

#[derive(Clone)]
enum Order {
    Timed(BinaryHeap<Reverse<(u64, Ticket)>>),
    Random(Vec<Ticket>),
    Fifo(VecDeque<Ticket>),
}

impl Ticket {
    /// The number of the message.
    pub(super) fn id(self) -> u64 {
        self.id
    }
}

impl<M> InFlight<M> {
    pub(super) fn new(schedule: Schedule) -> Self {
        let order = match schedule {
            Schedule::Timed => Order::Timed(BinaryHeap::new()),
            Schedule::Random => Order::Random(Vec::new()),
            Schedule::Fifo => Order::Fifo(VecDeque::new()),
        };
        Self { slots: Vec::new(), free: Vec::new(), puts: 0, order, index: None }
    }

    /// How many messages have been put in flight.
    pub(super) fn puts(&self) -> u64 {
        self.puts
    }

    /// The number for a message that arrives at once.
    pub(super) fn number(&mut self) -> u64 {
        self.puts += 1;
        self.puts - 1
    }

    /// The number of the one sent first, for the fifo schedule.
    pub(super) fn oldest(&mut self) -> Option<u64> {
        loop {
            let Order::Fifo(tickets) = &self.order else { return None };
            let ticket = *tickets.front()?;
            if self.get(ticket).is_some() {
                return Some(ticket.id);
            }
            if let Order::Fifo(tickets) = &mut self.order {
                tickets.pop_front();
            }
        }
    }

    pub(super) fn len(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    /// The messages in the order of their numbers.
    pub(super) fn flights(&self) -> Vec<&Flight<M>> {
        let mut flights: Vec<&Flight<M>> = self.slots.iter().flatten().collect();
        flights.sort_by_key(|flight| flight.id);
        flights
    }

    /// Mutable references to the messages, in any order.
    pub(super) fn flights_mut(&mut self) -> impl Iterator<Item = &mut Flight<M>> {
        self.slots.iter_mut().flatten()
    }

    /// Puts a message in flight and assigns its number. The message is taken by its ticket, not by
    /// the schedule.
    #[inline]
    pub(super) fn keep(&mut self, mut flight: Flight<M>) -> Ticket {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() - 1
        });
        let ticket = Ticket { id: self.puts, slot };
        self.puts += 1;
        flight.id = ticket.id;
        if let Some(index) = &mut self.index {
            index.insert(ticket.id, slot);
        }
        *self.slots.get_mut(slot).expect("a free slot is one of the slots") = Some(flight);
        ticket
    }

    /// Puts a message in flight and assigns its number.
    #[inline]
    pub(super) fn put(&mut self, flight: Flight<M>) -> Ticket {
        let due_ms = flight.due_ms;
        let ticket = self.keep(flight);
        match &mut self.order {
            Order::Timed(due) => due.push(Reverse((due_ms, ticket))),
            Order::Random(tickets) => tickets.push(ticket),
            Order::Fifo(tickets) => tickets.push_back(ticket),
        }
        ticket
    }

    /// When the next one is due, for the timed schedule.
    pub(super) fn due_ms(&mut self) -> Option<u64> {
        loop {
            let Order::Timed(due) = &self.order else { return None };
            let Reverse((due_ms, ticket)) = *due.peek()?;
            if self.get(ticket).is_some() {
                return Some(due_ms);
            }
            if let Order::Timed(due) = &mut self.order {
                due.pop();
            }
        }
    }

    /// Takes the next one.
    #[inline]
    pub(super) fn take(&mut self, rng: &mut Rng) -> Option<Flight<M>> {
        loop {
            let ticket = match &mut self.order {
                Order::Timed(due) => due.pop().map(|Reverse((_, ticket))| ticket)?,
                Order::Random(tickets) if tickets.is_empty() => return None,
                Order::Random(tickets) => {
                    let chosen = rng.below(tickets.len() as u64) as usize;
                    tickets.swap_remove(chosen)
                }
                Order::Fifo(tickets) => tickets.pop_front()?,
            };
            if let Some(flight) = self.redeem(ticket) {
                return Some(flight);
            }
        }
    }

    /// Takes the message with that ticket, unless it was taken before.
    #[inline]
    pub(super) fn redeem(&mut self, ticket: Ticket) -> Option<Flight<M>> {
        let flight = self.slots.get_mut(ticket.slot)?.take_if(|flight| flight.id == ticket.id)?;
        self.free.push(ticket.slot);
        if let Some(index) = &mut self.index {
            index.remove(&ticket.id);
        }
        Some(flight)
    }

    pub(super) fn get(&self, ticket: Ticket) -> Option<&Flight<M>> {
        self.slots.get(ticket.slot)?.as_ref().filter(|flight| flight.id == ticket.id)
    }

    /// The ticket of the message of that number, if it is in flight.
    pub(super) fn find(&mut self, id: u64) -> Option<Ticket> {
        let slots = &self.slots;
        // A replay takes every message out of order, so nothing else drops their tickets. The
        // random schedule keeps them, because its choices depend on their number.
        let is_valid = |ticket: &Ticket| {
            let flight = slots.get(ticket.slot).and_then(Option::as_ref);
            flight.is_some_and(|flight| flight.id == ticket.id)
        };
        match &mut self.order {
            Order::Timed(due) if due.len() > 2 * slots.len() => {
                due.retain(|Reverse((_, ticket))| is_valid(ticket));
            }
            Order::Fifo(tickets) if tickets.len() > 2 * slots.len() => tickets.retain(is_valid),
            _ => {}
        }
        let index = self.index.get_or_insert_with(|| {
            let numbered = slots.iter().enumerate();
            numbered.filter_map(|(slot, flight)| Some((flight.as_ref()?.id, slot))).collect()
        });
        index.get(&id).map(|slot| Ticket { id, slot: *slot })
    }
}
