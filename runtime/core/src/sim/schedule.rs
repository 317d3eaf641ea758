//! The messages in flight, and the order in which they are delivered.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

use super::places::NodeId;
use crate::rng::Rng;
use crate::trace::Cause;

/// The policy that selects which message in flight is delivered next, or which action happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Schedule {
    /// Delivers the message that is due first in virtual time; ties go to the message that was sent
    /// first. Actions come after the messages that are due at the same time. Among several due
    /// actions of a node, the choice is random.
    Timed,
    /// Picks a message uniformly at random, regardless of delays. All actions of a node count as
    /// one message.
    Random,
    /// Picks the message or action that was sent or offered first, regardless of delays. Needs no
    /// seed.
    Fifo,
}

/// A message in flight.
#[derive(Clone)]
pub(super) struct Flight<M> {
    /// The ID of the message, which is the number of messages that were put in flight before it.
    pub(super) id: u64,
    /// The sending node, or `None` if the message came from outside.
    pub(super) from: Option<NodeId>,
    /// The destination node.
    pub(super) to: NodeId,
    pub(super) cause: Option<Cause>,
    /// The time at which the message is sent, in milliseconds.
    pub(super) departs_ms: u64,
    /// The arrival time in milliseconds, for the timed schedule.
    pub(super) due_ms: u64,
    /// For a message from a node to itself, the number of times that the node had restarted before
    /// it sent the message.
    pub(super) life: u32,
    /// Whether the message bypasses the network.
    pub(super) local: bool,
    /// Whether the message is ordered with the other messages on its link.
    pub(super) linked: bool,
    /// Whether the network drops the message.
    pub(super) lost: bool,
    pub(super) msg: M,
}

/// A handle to a message in flight. It includes the message ID, so it never refers to another
/// message that reuses the slot.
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
    /// A map from message IDs to slots. The first lookup by ID creates it.
    index: Option<BTreeMap<u64, usize>>,
}

#[derive(Clone)]
enum Order {
    Timed(BinaryHeap<Reverse<(u64, Ticket)>>),
    Random(Vec<Ticket>),
    Fifo(VecDeque<Ticket>),
}

impl Ticket {
    /// Returns the ID of the message.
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

    /// Returns how many messages have been put in flight so far.
    pub(super) fn sent_count(&self) -> u64 {
        self.puts
    }

    /// Allocates an ID for a message that is delivered immediately, without being put in flight.
    pub(super) fn allocate_message_id(&mut self) -> u64 {
        self.puts += 1;
        self.puts - 1
    }

    /// Returns the ID of the oldest message in flight, for the FIFO schedule.
    pub(super) fn oldest_message_id(&mut self) -> Option<u64> {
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

    /// Returns the messages in flight, sorted by ID.
    pub(super) fn sorted_messages(&self) -> Vec<&Flight<M>> {
        let mut flights: Vec<&Flight<M>> = self.slots.iter().flatten().collect();
        flights.sort_by_key(|flight| flight.id);
        flights
    }

    /// Mutable references to the messages, in any order.
    pub(super) fn messages_mut(&mut self) -> impl Iterator<Item = &mut Flight<M>> {
        self.slots.iter_mut().flatten()
    }

    /// Puts a message in flight and assigns its ID, without adding it to the schedule. It can only
    /// be taken with the returned ticket.
    #[inline]
    pub(super) fn insert_unscheduled(&mut self, mut flight: Flight<M>) -> Ticket {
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

    /// Puts a message in flight, assigns its ID, and adds it to the schedule.
    #[inline]
    pub(super) fn insert_scheduled(&mut self, flight: Flight<M>) -> Ticket {
        let due_ms = flight.due_ms;
        let ticket = self.insert_unscheduled(flight);
        match &mut self.order {
            Order::Timed(due) => due.push(Reverse((due_ms, ticket))),
            Order::Random(tickets) => tickets.push(ticket),
            Order::Fifo(tickets) => tickets.push_back(ticket),
        }
        ticket
    }

    /// Returns the time at which the next message is due, for the timed schedule.
    pub(super) fn next_due_ms(&mut self) -> Option<u64> {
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

    /// Removes and returns the message that the schedule delivers next.
    #[inline]
    pub(super) fn take_next(&mut self, rng: &mut Rng) -> Option<Flight<M>> {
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
            if let Some(flight) = self.take_by_ticket(ticket) {
                return Some(flight);
            }
        }
    }

    /// Removes and returns the message with `ticket`, unless it has already been taken.
    #[inline]
    pub(super) fn take_by_ticket(&mut self, ticket: Ticket) -> Option<Flight<M>> {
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

    /// Returns the ticket of the message with this `id`, if it is in flight.
    pub(super) fn find_ticket(&mut self, id: u64) -> Option<Ticket> {
        let slots = &self.slots;
        // Stale tickets are purged here, because a replay takes every message out of order, so
        // nothing else would drop them. The random schedule keeps them, because its choices depend
        // on the number of tickets.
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
