//! Byzantine participants.
//!
//! A Byzantine node (a *liar*) is a location that need not follow the protocol. It can send any
//! message that it can construct, to any node, at any time and any number of times. So a Byzantine
//! message (a *lie*) is a choice of the environment: an honest node handles a message that is not
//! in flight. Byzantine nodes need no state, and withholding a message is the same as never
//! choosing it.
//!
//! Byzantine nodes cannot forge the signatures of honest processes. A *fact* is something that an
//! honest process has signed. Once a process sends a fact to any node, all Byzantine nodes know it
//! and may pass it on. So a state contains the facts that Byzantine nodes know, and a Byzantine
//! message may require some of these facts.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use evc_runtime::Loc;

/// A message that a Byzantine node sends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lie<M> {
    /// The Byzantine sender. All Byzantine nodes share their knowledge, so any of them could send
    /// the message, unless it is signed.
    pub by: Loc,
    /// The honest node that handles it.
    pub to: Loc,
    /// The message.
    pub msg: M,
}

/// A number that identifies something that an honest process has signed.
pub type Fact = u32;

/// A function that extracts the signed facts from a message that a process sends.
pub type Learning<M> = dyn Fn(&M) -> Vec<Fact> + Send + Sync;

/// The messages that Byzantine nodes can send.
#[derive(Clone)]
pub struct Lies<M> {
    all: Vec<(Lie<M>, BTreeSet<Fact>)>,
    learns: Arc<Learning<M>>,
    need_facts: bool,
    /// Maps a node and a message to the Byzantine message that has the same effect on that node.
    alike: Arc<BTreeMap<(Loc, M), M>>,
    /// The messages, with their destinations, that are not kept in flight because Byzantine nodes
    /// can send them.
    replacing: BTreeSet<(Loc, M)>,
    pub(crate) may_replace: bool,
    pub(crate) may_merge: bool,
}

impl<M> Lies<M> {
    /// Creates the set from `all`, which pairs each Byzantine message with the facts that it
    /// requires. `learns` extracts the facts from a message.
    pub fn new(all: Vec<(Lie<M>, BTreeSet<Fact>)>, learns: Arc<Learning<M>>) -> Self {
        let need_facts = all.iter().any(|(_, needs)| !needs.is_empty());
        let replacing = BTreeSet::new();
        let alike = Arc::default();
        Self { all, learns, need_facts, alike, replacing, may_replace: true, may_merge: true }
    }

    /// Makes a search keep each message in flight, even if Byzantine nodes can replay it.
    #[must_use]
    pub fn without_replacing(self) -> Self {
        Self { may_replace: false, ..self }
    }

    /// Makes a search try each Byzantine message, even if it has no effect on its receiver, or the
    /// same as another.
    #[must_use]
    pub fn without_merging(self) -> Self {
        Self { may_merge: false, ..self }
    }

    /// Lets the Byzantine messages also represent other, equivalent messages. `alike` maps a node
    /// and such a message to a Byzantine message that has the same effect on the node in every
    /// state.
    #[must_use]
    pub fn standing_for(self, alike: BTreeMap<(Loc, M), M>) -> Self {
        Self { alike: alike.into(), ..self }
    }

    /// Returns whether the Byzantine message equals `msg`, or represents it because both have the
    /// same effect on the receiver.
    pub fn stands_for(&self, Lie { to, msg: told, .. }: &Lie<M>, msg: &M) -> bool
    where
        M: Clone + Ord,
    {
        told == msg || self.alike.get(&(*to, msg.clone())) == Some(told)
    }

    /// Returns the subset of the Byzantine messages at `indices`.
    #[must_use]
    pub fn only(&self, indices: impl IntoIterator<Item = usize>) -> Self
    where
        M: Clone,
    {
        let all = indices.into_iter().map(|index| self.all[index].clone()).collect();
        let Self { may_replace, may_merge, .. } = *self;
        let alike = self.alike.clone();
        Self { alike, may_replace, may_merge, ..Self::new(all, self.learns.clone()) }
    }

    /// Returns the empty set, for a system without Byzantine nodes.
    pub fn none() -> Self {
        Self::new(Vec::new(), Arc::new(|_| Vec::new()))
    }

    /// Returns each Byzantine message with the facts that it requires.
    pub fn all(&self) -> &[(Lie<M>, BTreeSet<Fact>)] {
        &self.all
    }

    /// Returns whether some Byzantine message requires facts. If so, states must record the facts
    /// that Byzantine nodes know.
    pub(crate) fn need_facts(&self) -> bool {
        self.need_facts
    }

    /// Lets the Byzantine messages replace equal or equivalent messages in flight. Byzantine nodes
    /// can replay each message of an honest process at any time and any number of times. So such a
    /// message need not be kept in flight, unless it is expected to arrive.
    #[must_use]
    pub(crate) fn replacing_flights(self) -> Self
    where
        M: Clone + Ord,
    {
        let messages = self.all.iter().map(|(lie, _)| (lie.to, lie.msg.clone()));
        let replacing = messages.chain(self.alike.keys().cloned()).collect();
        Self { replacing, ..self }
    }

    /// Returns whether Byzantine nodes can replay `msg` to `to` once a process has sent it, so that
    /// it need not be kept in flight.
    pub(crate) fn replaces_flight(&self, to: Loc, msg: &M) -> bool
    where
        M: Clone + Ord,
    {
        !self.replacing.is_empty() && self.replacing.contains(&(to, msg.clone()))
    }

    /// Returns the signed facts that Byzantine nodes learn from `msg`.
    pub(crate) fn facts_learned_from(&self, msg: &M) -> Vec<Fact> {
        (self.learns)(msg)
    }
}

impl<M: fmt::Debug> fmt::Debug for Lies<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Lies").field(&self.all).finish()
    }
}
