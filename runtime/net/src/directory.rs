//! The directory lists the locations that nodes know, with their addresses. It can change while the
//! nodes run.
//!
//! The name of a location is its identity, so a connection outlives the address at which it was
//! made: links use a new address for their next connection, and a node listens at its new address
//! without closing the connections that it has. Links, the restart guard and metrics follow the
//! directory. No process sees it: a protocol learns of members from its own inputs.
//!
//! A *retired* location is rejected permanently. A node with a data folder stores the added and
//! retired locations in that folder.
//!
//! A *guest* is a client that the configuration admits by a pattern. It has no entry and no
//! address.
//!
//! An *open* directory is for protocols in which a member may have missed that others have joined.
//! It admits any peer of its cluster that is not retired, if the peer has a certificate where
//! nodes use TLS, and learns its address from its hello. Messages may mention unknown locations. A
//! name such as `s3+7f3a` is a location of its own with the certificate of `s3`, its *machine*.

mod address;
mod strangers;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_config::guests::matching_pattern;
use evc_config::{NAME_BYTES_MAX, address_hint};
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Datum, Loc};
use tokio::sync::watch;

use crate::config::Config;
use strangers::Strangers;

pub(crate) use address::Address;

/// How many peers an open directory learns from their hellos.
const LEARNED_MAX: usize = 1024;

/// The separator between the name of a machine and the rest of a location's name.
pub const INCARNATION: char = '+';

/// Returns the name of the machine in the name of a location: `s3` for both `s3` and `s3+7f3a`.
pub fn machine_name(name: &str) -> &str {
    name.split_once(INCARNATION).map_or(name, |(machine, _)| machine)
}

/// The known locations of a running program, with their addresses. Clones share the same entries.
#[derive(Clone, Debug)]
pub struct Directory(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    entries: Mutex<Entries>,
    is_open: bool,
    /// The signal that a location is new or retired, or that an added one has moved.
    changes: watch::Sender<()>,
    strangers: watch::Sender<Strangers>,
}

#[derive(Debug, Default)]
struct Entries {
    /// The locations that are not retired, in the order in which they became known.
    places: Vec<Entry>,
    retired: BTreeSet<Loc>,
    /// The patterns of the names of guests.
    guests: Vec<String>,
    /// The cluster ID; 0 while it is unknown.
    cluster: u64,
    /// The provisional cluster ID, by which founders recognise each other; `None` if the node is
    /// not a founder.
    founding: Option<u64>,
}

#[derive(Debug)]
struct Entry {
    peer: Peer,
    address: watch::Sender<String>,
}

/// A location in the directory.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Peer {
    pub loc: Loc,
    pub external: bool,
    pub source: Source,
}

/// The source of an address. A later variant overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Source {
    /// The location announced the address in its hello.
    Hello,
    /// A call of [`Directory::add`].
    Added,
    /// The configuration.
    Listed,
}

/// Why a location cannot be added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DirectoryError {
    /// The name is empty or too long, or has a control character.
    #[error("expected the name of a location, of 1 to {NAME_BYTES_MAX} bytes, found {0:?}")]
    Name(String),
    /// The address is malformed.
    #[error("{address:?} is no address: {hint}")]
    Address {
        /// The malformed address.
        address: String,
        /// How to correct it.
        hint: &'static str,
    },
    /// The location is retired.
    #[error("`{0}` is retired for good; a node that has lost its data needs a new name")]
    Retired(Loc),
}

/// The changes that a new configuration makes for running nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moves {
    /// The locations that have another address now.
    pub moved: Vec<Loc>,
    /// The locations that the nodes did not know before.
    pub unknown: Vec<Loc>,
}

/// The effect of an address on the directory.
#[derive(PartialEq, Eq)]
enum Effect {
    Nothing,
    Moved,
    New,
}

impl Entries {
    fn get(&self, loc: Loc) -> Option<&Entry> {
        self.places.iter().find(|entry| entry.peer.loc == loc)
    }

    /// Adds `peer` or updates its address, unless it is retired or its address comes from a source
    /// of higher precedence.
    fn add_or_update(&mut self, peer: Peer, address: &str) -> Effect {
        if self.retired.contains(&peer.loc) {
            return Effect::Nothing;
        }
        let Some(entry) = self.places.iter_mut().find(|entry| entry.peer.loc == peer.loc) else {
            self.places.push(Entry { peer, address: watch::Sender::new(address.to_owned()) });
            return Effect::New;
        };
        if peer.source < entry.peer.source {
            return Effect::Nothing;
        }
        entry.peer.source = peer.source;
        if *entry.address.borrow() == address {
            return Effect::Nothing;
        }
        entry.address.send_replace(address.to_owned());
        Effect::Moved
    }

    /// Returns the name pattern that admits `loc`, if `loc` is a guest.
    fn guest_pattern(&self, loc: Loc) -> Option<&str> {
        let is_known = self.get(loc).is_some() || self.retired.contains(&loc);
        if is_known { None } else { matching_pattern(&self.guests, loc.name()) }
    }

    /// Retires `loc`, and returns whether it was not retired before.
    fn retire(&mut self, loc: Loc) -> bool {
        self.places.retain(|entry| entry.peer.loc != loc);
        self.retired.insert(loc)
    }
}

impl Directory {
    /// Creates a closed directory with the locations of `config`.
    pub(crate) fn from_config(config: &Config) -> Self {
        let directory = Self::new(false);
        directory.change(config);
        directory
    }

    /// Creates an open directory with the locations of `config` and the ID `cluster`.
    pub(crate) fn new_open(config: &Config, cluster: u64) -> Self {
        let directory = Self::new(true);
        directory.change(config);
        directory.join(cluster);
        directory
    }

    /// Creates a directory of nodes without addresses, for an endpoint that only accepts
    /// connections.
    pub(crate) fn from_names(locs: &[Loc]) -> Self {
        let directory = Self::new(false);
        for &loc in locs {
            directory
                .lock()
                .add_or_update(Peer { loc, external: false, source: Source::Listed }, "");
        }
        directory
    }

    fn new(is_open: bool) -> Self {
        let changes = watch::Sender::new(());
        let strangers = watch::Sender::default();
        Self(Arc::new(Shared { entries: Mutex::default(), is_open, changes, strangers }))
    }

    fn lock(&self) -> MutexGuard<'_, Entries> {
        // No code under the lock can panic and leave an inconsistent state.
        self.0.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a node, or changes the address of a node that was added before. An address in the
    /// configuration takes precedence.
    ///
    /// # Errors
    /// If the name or the address is malformed, or the location is retired.
    pub fn add(&self, name: &str, address: &str) -> Result<Loc, DirectoryError> {
        let loc = Self::check(name, address)?;
        let mut entries = self.lock();
        if entries.retired.contains(&loc) {
            return Err(DirectoryError::Retired(loc));
        }
        let was_learned = entries.get(loc).is_some_and(|entry| entry.peer.source == Source::Hello);
        let effect =
            entries.add_or_update(Peer { loc, external: false, source: Source::Added }, address);
        if was_learned || effect != Effect::Nothing {
            self.0.changes.send_replace(());
        }
        Ok(loc)
    }

    /// Does the same as [`add`](Self::add), but also moves a node that the configuration lists. The
    /// next [`change`](Self::change) gives such a node its listed address again.
    ///
    /// # Errors
    /// As for [`add`](Self::add).
    pub fn add_or_move(&self, name: &str, address: &str) -> Result<Loc, DirectoryError> {
        let loc = self.add(name, address)?;
        let mut entries = self.lock();
        if let Some(peer) = entries.get(loc).map(|entry| entry.peer) {
            entries.add_or_update(peer, address);
        }
        Ok(loc)
    }

    /// Checks that `name` and `address` are well-formed, and returns the location called `name`.
    ///
    /// # Errors
    /// If one of them is malformed.
    pub fn check(name: &str, address: &str) -> Result<Loc, DirectoryError> {
        if !(1..=NAME_BYTES_MAX).contains(&name.len()) || name.contains(char::is_control) {
            return Err(DirectoryError::Name(name.to_owned()));
        }
        match address_hint(address) {
            Some(hint) => Err(DirectoryError::Address { address: address.to_owned(), hint }),
            None => Ok(Loc::new(name)),
        }
    }

    /// Rejects the location `name` permanently: its connections are closed, and messages to it are
    /// lost.
    pub fn retire(&self, name: &str) {
        if self.lock().retire(Loc::new(name)) {
            self.0.changes.send_replace(());
        }
    }

    /// Applies a configuration: its locations, their addresses, its guests and its list `retired`.
    /// A location that the configuration does not have stays as it is.
    pub fn change(&self, config: &Config) -> Moves {
        let mut moves = Moves::default();
        let mut entries = self.lock();
        entries.guests.clone_from(&config.guests);
        for loc in &config.retired {
            _ = entries.retire(*loc);
        }
        for place in &config.places {
            let peer = Peer { loc: place.loc, external: place.external, source: Source::Listed };
            match entries.add_or_update(peer, &place.address) {
                Effect::Nothing => {}
                Effect::Moved => moves.moved.push(place.loc),
                Effect::New => moves.unknown.push(place.loc),
            }
        }
        self.0.changes.send_replace(());
        moves
    }

    /// Returns the address of `loc`, unless `loc` is unknown or retired.
    pub fn address(&self, loc: Loc) -> Option<String> {
        self.lock().get(loc).map(|entry| entry.address.borrow().clone())
    }

    /// Whether a location is retired.
    pub fn is_retired(&self, loc: Loc) -> bool {
        self.lock().retired.contains(&loc)
    }

    /// Sets the cluster ID. An open directory rejects peers with a different ID, unless its own ID
    /// is 0.
    pub fn join(&self, cluster: u64) {
        self.lock().cluster = cluster;
        self.0.changes.send_replace(());
    }

    /// Declares that the node is a founder, with the provisional cluster ID `founding`. The final
    /// ID may depend on the [runs](crate::Cluster::runs) of all founders. Until the node
    /// [joins](Self::join) a cluster, it only exchanges inquiries with the founders, and other
    /// connections wait.
    pub fn found(&self, founding: u64) {
        self.lock().founding = Some(founding);
    }

    /// Returns the provisional cluster ID, by which founders recognise each other; `None` if the
    /// node is not a founder.
    pub(crate) fn provisional_cluster_id(&self) -> Option<u64> {
        self.lock().founding
    }

    /// Returns whether the node is a founder that does not know its cluster ID yet.
    pub(crate) fn is_founding(&self) -> bool {
        let entries = self.lock();
        entries.founding.is_some() && entries.cluster == 0
    }

    /// Returns the cluster ID, if the directory is open.
    pub(crate) fn cluster_id(&self) -> Option<u64> {
        self.0.is_open.then(|| self.lock().cluster)
    }

    /// Records a connection attempt by `loc`, if it is known to belong to a different cluster.
    pub(crate) fn record_stranger(&self, loc: Loc, cluster: u64, has_messages: bool) {
        let own = self.lock().cluster;
        if own != 0 && ![0, own].contains(&cluster) {
            self.0.strangers.send_modify(|strangers| strangers.insert(cluster, loc, has_messages));
        }
    }

    /// Waits until another cluster treats this machine as one of its members, which means that at
    /// least `count` of its nodes have tried to connect, one of them with messages. Returns the
    /// node with messages.
    pub async fn claimant(&self, count: usize) -> Loc {
        let mut strangers = self.0.strangers.subscribe();
        loop {
            if let Some(claimant) = strangers.borrow_and_update().find_claimant(count) {
                return claimant;
            }
            strangers.changed().await.expect("the directory has the sender");
        }
    }

    pub(crate) fn is_open(&self) -> bool {
        self.0.is_open
    }

    /// Returns the location whose certificate `loc` uses: `s3` for `s3+7f3a` in an open directory,
    /// the name pattern for a guest, and otherwise `loc` itself.
    pub(crate) fn certificate_owner(&self, loc: Loc) -> Loc {
        if self.0.is_open && loc.name().contains(INCARNATION) {
            return Loc::new(machine_name(loc.name()));
        }
        self.lock().guest_pattern(loc).map_or(loc, Loc::new)
    }

    /// Whether the configuration admits any guests, whose names messages may then mention.
    pub(crate) fn has_guests(&self) -> bool {
        !self.lock().guests.is_empty()
    }

    /// Returns whether `name` matches one of the patterns for guests.
    pub(crate) fn admits_guest(&self, name: &str) -> bool {
        matching_pattern(&self.lock().guests, name).is_some()
    }

    /// Whether a location is a guest.
    pub(crate) fn is_guest(&self, loc: Loc) -> bool {
        self.lock().guest_pattern(loc).is_some()
    }

    /// Adds the node `loc` with the `address` from its hello. Returns `false` if too many nodes
    /// have been learned this way.
    pub(crate) fn learn_from_hello(&self, loc: Loc, address: &str) -> bool {
        let mut entries = self.lock();
        let learned = entries.places.iter().filter(|entry| entry.peer.source == Source::Hello);
        if entries.get(loc).is_none() && learned.count() >= LEARNED_MAX {
            return false;
        }
        if entries.add_or_update(Peer { loc, external: false, source: Source::Hello }, address)
            == Effect::New
        {
            self.0.changes.send_replace(());
        }
        true
    }

    /// Returns the entry for `loc`, unless `loc` is unknown or retired.
    pub(crate) fn peer(&self, loc: Loc) -> Option<Peer> {
        self.lock().get(loc).map(|entry| entry.peer)
    }

    /// The locations that are not retired.
    pub(crate) fn peers(&self) -> Vec<Peer> {
        self.lock().places.iter().map(|entry| entry.peer).collect()
    }

    /// Whether a location is or was a node, not a client.
    pub(crate) fn is_node(&self, loc: Loc) -> bool {
        let entries = self.lock();
        entries.get(loc).map_or(entries.retired.contains(&loc), |entry| !entry.peer.external)
    }

    /// Returns a handle that tracks the current address of `loc`, unless `loc` is unknown or
    /// retired.
    pub(crate) fn watch_address(&self, loc: Loc) -> Option<Address> {
        self.lock().get(loc).map(|entry| Address(entry.address.subscribe()))
    }

    /// Returns a receiver that is notified of later changes to the directory.
    pub(crate) fn subscribe_to_changes(&self) -> watch::Receiver<()> {
        self.0.changes.subscribe()
    }

    /// Waits until a location is retired.
    pub(crate) async fn wait_until_retired(&self, loc: Loc) {
        let mut changes = self.subscribe_to_changes();
        while !self.is_retired(loc) {
            changes.changed().await.expect("the directory has the sender");
        }
    }

    /// Encodes the added and the retired locations for the data folder; returns `None` if there are
    /// none.
    pub(crate) fn encode_note(&self) -> Option<Vec<u8>> {
        let entries = self.lock();
        let added = entries.places.iter().filter(|entry| entry.peer.source == Source::Added);
        let added: BTreeMap<Loc, String> =
            added.map(|entry| (entry.peer.loc, entry.address.borrow().clone())).collect();
        let mut bytes = Vec::new();
        let is_empty = added.is_empty() && entries.retired.is_empty();
        (Vec::from_iter(added), Vec::from_iter(entries.retired.clone())).encode(&mut bytes);
        (!is_empty).then_some(bytes)
    }

    /// Restores the added and the retired locations from `note`, a file in the data folder.
    pub(crate) fn restore_from_note(&self, note: &[u8]) -> Result<(), WireError> {
        let mut input = Reader::trusting(note);
        let (added, retired) = <(Vec<(Loc, String)>, Vec<Loc>)>::decode(&mut input)?;
        input.finish()?;
        let mut entries = self.lock();
        for loc in retired {
            _ = entries.retire(loc);
        }
        for (loc, address) in added {
            entries.add_or_update(Peer { loc, external: false, source: Source::Added }, &address);
        }
        Ok(())
    }
}
