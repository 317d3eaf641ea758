//! States of a system: its processes and the messages in flight.
//!
//! A choice changes one process and a few messages, and states share the rest: copying a state
//! copies references, not processes.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_runtime::{Fault, Loc, Process};

use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::{IdVec, NodeId};
use crate::lies::Fact;
use crate::model::Network;
use crate::offers::offered_actions;
use crate::timing::Timing;

/// The messages in flight, with their counts. Messages without a link come first, sorted. The
/// messages of each FIFO link follow, in the order in which they were sent.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct InFlight<M>(Vec<(Arc<Flight<M>>, u64)>);

impl<M: Ord> InFlight<M> {
    /// Creates an empty set of messages in flight.
    pub(crate) fn new() -> Self {
        Self(Vec::new())
    }

    /// Returns the distinct messages that wait neither for an earlier message on their link nor for
    /// time to pass.
    pub(crate) fn deliverable(&self) -> impl Iterator<Item = &Flight<M>> {
        let is_behind = |one: &Flight<M>, next: &Flight<M>| {
            one.fifo_link().is_some() && one.fifo_link() == next.fifo_link()
        };
        let queues = self.0.chunk_by(move |(one, _), (next, _)| is_behind(one, next));
        let heads = queues.map(|queue| &*queue[0].0);
        heads.filter(|flight| !matches!(flight.turn, DeliveryConstraint::Later(_)))
    }

    /// Adds `flight`, unless as many copies are in flight as `network` allows.
    pub(crate) fn send(&mut self, flight: Flight<M>, network: Network) {
        // A message that stays in flight is stored once for each set of colours.
        let stays = network.keeps(&flight);
        let is_same = |other: &Flight<M>| {
            (other.to, other.local, &other.msg) == (flight.to, flight.local, &flight.msg)
                && other.lossy == flight.lossy
                && (!stays || other.colours == flight.colours)
        };
        if stays && !flight.turn.is_request() {
            // A delivered message that is sent again must be delivered again, so its optional copy
            // is removed. A message on a FIFO link cannot stand in for it, because it has to wait.
            self.0.retain(|(other, _)| other.turn != DeliveryConstraint::Again || !is_same(other));
        }
        let alike = self.0.iter().filter(|(other, _)| is_same(other) && other.turn == flight.turn);
        let count: u64 = alike.map(|(_, count)| count).sum();
        if count == 0 || count < network.max_copies(flight.local, flight.turn).into() {
            self.add(flight);
        }
    }

    /// Adds `flight` at its position in the order, regardless of any limit on copies.
    pub(crate) fn add(&mut self, flight: Flight<M>) {
        let link = flight.fifo_link();
        let index = self.0.partition_point(|(other, _)| match (other.fifo_link(), link) {
            (None, None) => **other < flight,
            (other, link) => other <= link,
        });
        // An equal message is at the insertion point, or just before it if the message is on a
        // link.
        let same = if link.is_some() { index.checked_sub(1) } else { Some(index) };
        match same.and_then(|same| self.0.get_mut(same)).filter(|(other, _)| **other == flight) {
            Some((_, count)) => *count += 1,
            None => self.0.insert(index, (Arc::new(flight), 1)),
        }
    }

    /// Removes the first copy of a message.
    pub(crate) fn remove(&mut self, flight: &Flight<M>) {
        let index = self.0.iter().position(|(other, _)| **other == *flight);
        let index = index.expect("a choice names a message in flight");
        let (_, count) = &mut self.0[index];
        *count -= 1;
        if *count == 0 {
            self.0.remove(index);
        }
    }

    /// Removes one copy of each request of a client.
    pub(crate) fn spend_request(&mut self, client: u32) {
        self.0.retain_mut(|(flight, count)| {
            *count -= u64::from(flight.turn == DeliveryConstraint::Request(Some(client)));
            *count > 0
        });
    }

    /// Removes the messages that do not pass a test.
    pub(crate) fn retain(&mut self, mut is_kept: impl FnMut(&Flight<M>) -> bool) {
        self.0.retain(|(flight, _)| is_kept(flight));
    }
}

impl<M: Ord + Clone> InFlight<M> {
    /// Records the delivery of `flight`, a message that stays in flight. If `turn` differs from its
    /// constraint, one copy is consumed, and the last copy remains with the constraint `turn`.
    pub(crate) fn deliver_and_keep(&mut self, flight: &Flight<M>, turn: DeliveryConstraint) {
        if flight.turn != turn {
            self.remove(flight);
            if self.0.iter().all(|(other, _)| **other != *flight) {
                self.add(Flight { turn, ..flight.clone() });
            }
        }
    }

    /// If no message can be delivered, lets time pass until one can.
    pub(crate) fn advance_time(&mut self, network: Network) {
        let left = self.0.iter().map(|(flight, _)| match flight.turn {
            DeliveryConstraint::Later(ms) => ms,
            _ => 0,
        });
        let Some(passed) = left.min().filter(|ms| *ms > 0) else { return };
        self.update_constraints(network, |flight| flight.turn.after_elapsed(passed));
    }

    /// Replaces the delivery constraint of each message by the result of `turn`.
    pub(crate) fn update_constraints(
        &mut self,
        network: Network,
        turn: impl Fn(&Flight<M>) -> DeliveryConstraint,
    ) {
        for (flight, count) in
            self.0.extract_if(.., |(other, _)| turn(other) != other.turn).collect::<Vec<_>>()
        {
            let turn = turn(&flight);
            for _ in 0..count {
                self.send(Flight { turn, ..Flight::clone(&flight) }, network);
            }
        }
    }
}

/// A node: its location, its process and whether it has booted.
#[derive(PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Node<P> {
    pub(crate) loc: Loc,
    pub(crate) process: Option<Arc<P>>,
    /// Whether the node has yet to handle its boot message.
    pub(crate) boots: bool,
}

impl<P: Process> Node<P> {
    /// Returns whether the node has a process that has not halted, so that it can handle messages
    /// once it has booted.
    pub(crate) fn listens(&self) -> bool {
        self.process.as_ref().is_some_and(|process| !process.halted())
    }

    /// The actions that its process offers.
    pub(crate) fn offered_actions(&self) -> Result<Vec<P::Msg>, Fault> {
        self.process
            .as_ref()
            .map_or(Ok(Vec::new()), |process| offered_actions(&**process, self.loc))
    }
}

impl<P> Clone for Node<P> {
    fn clone(&self) -> Self {
        Self { loc: self.loc, process: self.process.clone(), boots: self.boots }
    }
}

/// A state of a system.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<P: Process> {
    pub(crate) nodes: IdVec<NodeId, Node<P>>,
    pub(crate) in_flight: InFlight<P::Msg>,
    /// The facts that Byzantine nodes know.
    pub(crate) facts: Arc<BTreeSet<Fact>>,
    pub(crate) timing: Arc<Timing<P::Msg>>,
    pub(crate) lost: u32,
    pub(crate) duplicated: u32,
    pub(crate) crashed: u32,
    pub(crate) lied: u32,
}

impl<P: Process> State<P> {
    /// The processes with their locations, in the order of the model's nodes.
    pub fn processes(&self) -> impl Iterator<Item = (Loc, &P)> {
        self.nodes.iter().filter_map(|node| Some((node.loc, node.process.as_deref()?)))
    }

    /// The process at a location, if the location is a node that has one.
    pub fn process(&self, loc: Loc) -> Option<&P> {
        self.nodes.iter().find(|node| node.loc == loc)?.process.as_deref()
    }

    /// Whether the node at a location has booted and handles messages.
    pub(crate) fn is_ready(&self, loc: Loc) -> bool {
        self.nodes.iter().any(|node| node.loc == loc && !node.boots && node.listens())
    }

    /// Returns whether the node at `loc` has yet to handle its boot message.
    pub fn awaits_boot(&self, loc: Loc) -> bool {
        self.nodes.iter().any(|node| node.loc == loc && node.boots)
    }

    /// Returns the distinct messages in flight, each with its count. Messages without a link come
    /// first, sorted, followed by the messages of each FIFO link in the order in which they were
    /// sent. Messages to nodes without a process, or whose process has halted, are not kept,
    /// because they have no effect.
    pub fn in_flight(&self) -> impl Iterator<Item = (&Flight<P::Msg>, u64)> {
        self.in_flight.0.iter().map(|(flight, count)| (&**flight, *count))
    }

    /// Renames the colours of the messages in flight. Different sets of colours may become equal.
    pub fn recolour(&mut self, network: Network, renamed: impl Fn(u64) -> u64) {
        let all = std::mem::replace(&mut self.in_flight, InFlight::new()).0;
        // A message that must be delivered replaces an equal message that need not be, so the
        // optional ones are added first.
        let (again, due): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|(flight, _)| flight.turn == DeliveryConstraint::Again);
        for (flight, count) in again.into_iter().chain(due) {
            let flight = Flight { colours: renamed(flight.colours), ..Flight::clone(&flight) };
            if network.keeps(&flight) {
                for _ in 0..count {
                    self.in_flight.send(flight.clone(), network);
                }
            } else {
                for _ in 0..count {
                    self.in_flight.add(flight.clone());
                }
            }
        }
    }

    /// The number of messages that the network has lost.
    pub fn lost(&self) -> u32 {
        self.lost
    }

    /// The number of messages that the network has duplicated.
    pub fn duplicated(&self) -> u32 {
        self.duplicated
    }

    /// The number of crashes so far.
    pub fn crashed(&self) -> u32 {
        self.crashed
    }
}
