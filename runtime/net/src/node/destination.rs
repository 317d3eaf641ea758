//! The destinations of a node: how its messages reach the other locations.

use evc_runtime::Loc;

use super::outbox::Outbox;
use crate::inbox::{LocalSender, NodeSender};
use crate::transport::link::Link;

/// The link to another location, and the local channel that bypasses it, if any.
pub(crate) struct Destination<M> {
    /// The link. It performs the handshake with a node of this program even if it carries no
    /// messages.
    pub link: Link,
    pub local_channel: Option<LocalChannel<M>>,
    /// Whether the destination is external, so that messages to it are outputs.
    pub external: bool,
    pub outbox: Outbox<M>,
}

impl<M> Destination<M> {
    pub const fn new(link: Link, local_channel: Option<LocalChannel<M>>, external: bool) -> Self {
        Self { link, local_channel, external, outbox: Outbox::new() }
    }
}

/// A channel within the program that delivers messages without decoding them.
pub(crate) enum LocalChannel<M> {
    Client(LocalSender<M>),
    Node(NodeSender<M>),
}

/// The destinations of a node.
pub(crate) struct Destinations<M> {
    /// The locations of the destinations, sorted.
    locations: Vec<Loc>,
    all: Vec<Destination<M>>,
}

/// The maximum number of locations for which a linear search is faster than a binary search.
const FEW: usize = 16;

impl<M> Destinations<M> {
    pub const fn new() -> Self {
        Self { locations: Vec::new(), all: Vec::new() }
    }

    /// Adds or replaces the destination of a location.
    pub fn insert(&mut self, to: Loc, destination: Destination<M>) {
        if let Some(known) = self.get_mut(to) {
            *known = destination;
            return;
        }
        let at = self.locations.partition_point(|loc| *loc < to);
        self.locations.insert(at, to);
        self.all.insert(at, destination);
    }

    /// Removes the destinations whose locations satisfy `is_gone`, and returns those locations.
    pub fn remove_matching(&mut self, is_gone: impl Fn(Loc) -> bool) -> Vec<Loc> {
        let gone: Vec<Loc> = self.locations.iter().copied().filter(|loc| is_gone(*loc)).collect();
        for loc in &gone {
            let at = self.position(*loc).expect("it is one of the locations");
            self.locations.remove(at);
            self.all.remove(at);
        }
        gone
    }

    #[inline(always)]
    fn position(&self, to: Loc) -> Option<usize> {
        match self.locations.len() {
            0..=FEW => self.locations.iter().position(|loc| *loc == to),
            _ => self.position_among_many(to),
        }
    }

    #[inline(never)]
    fn position_among_many(&self, to: Loc) -> Option<usize> {
        self.locations.binary_search(&to).ok()
    }

    pub fn iter(&self) -> impl Iterator<Item = (Loc, &Destination<M>)> {
        self.locations.iter().copied().zip(&self.all)
    }

    pub fn get(&self, to: Loc) -> Option<&Destination<M>> {
        self.all.get(self.position(to)?)
    }

    #[inline]
    pub fn get_mut(&mut self, to: Loc) -> Option<&mut Destination<M>> {
        self.position(to).and_then(|at| self.all.get_mut(at))
    }

    /// Returns whether `to` is an external destination, so that messages to it are outputs.
    pub fn is_external(&self, to: Loc) -> bool {
        self.get(to).is_some_and(|destination| destination.external)
    }
}
