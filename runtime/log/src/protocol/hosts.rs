//! Hosts and their members: the translation between the names that an operator uses and the names
//! in the roster.
//!
//! A configuration lists *hosts*, such as `s3`. The roster lists *members*: the founder `s3`, or a
//! member that has joined on that host, such as `s3+7f3a09c2`. Only members are peers of the node.
//!
//! A member can have two addresses: the *listed* one of its host, and the *recorded* one that `add`
//! has put into the roster. Each start uses the listed address, and after that the latest change of
//! either address holds. The [`locator`](crate::transfer::locator) corrects a choice that does not
//! answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use evc_net::directory::{INCARNATION, machine_name};
use evc_net::{Config, Directory, host};
use evc_runtime::Loc;
use tracing::warn;

use crate::protocol::status::{Member, Status};

/// Returns the members on the host with this name. There are two while a lost disk is replaced, if
/// the operator adds the new member before removing the old one.
pub(crate) fn members_on<'s>(status: &'s Status, host: &str) -> Vec<&'s Member> {
    status.members.iter().filter(|member| machine_name(&member.name) == host).collect()
}

/// The addresses of a member's peers. This type alone writes them into the node's directory.
pub(crate) struct Hosts {
    at: Loc,
    directory: Directory,
    addresses: Mutex<Addresses>,
}

#[derive(Default)]
struct Addresses {
    /// The address of each host in the last configuration.
    listed: BTreeMap<Loc, String>,
    /// The address of each peer in the last roster. It is empty for a founder that has not moved.
    recorded: BTreeMap<Loc, String>,
    /// The members of the last committed roster. A server that waits to be added knows none.
    committed: BTreeSet<Loc>,
}

impl Addresses {
    /// Returns the address that the configuration gives to `member` itself, or else to its host.
    fn listed_address(&self, member: Loc) -> Option<&String> {
        self.listed.get(&member).or_else(|| self.listed.get(&Loc::new(machine_name(member.name()))))
    }

    fn recorded_address(&self, member: Loc) -> Option<&String> {
        self.recorded.get(&member).filter(|address| !address.is_empty())
    }
}

impl Hosts {
    /// Sets the addresses for a start of the member `at`, whose node has recovered `roster`.
    pub fn new(
        at: Loc,
        directory: Directory,
        config: &Config,
        roster: &BTreeMap<Loc, String>,
    ) -> Self {
        let hosts = Self { at, directory, addresses: Mutex::default() };
        hosts.follow_roster(roster, roster.keys().copied().collect());
        hosts.follow_config(config);
        hosts
    }

    /// Moves each peer whose listed address differs from that in the previous configuration.
    pub fn follow_config(&self, config: &Config) {
        let mut addresses = host::lock(&self.addresses);
        let peers: Vec<Loc> = addresses.recorded.keys().copied().collect();
        let before: Vec<Option<String>> =
            peers.iter().map(|peer| addresses.listed_address(*peer).cloned()).collect();
        let hosts = config.places.iter().filter(|place| !place.external);
        addresses.listed = hosts.map(|place| (place.loc, place.address.clone())).collect();
        for (peer, before) in peers.into_iter().zip(before) {
            if let Some(address) = addresses.listed_address(peer)
                && before.as_ref() != Some(address)
            {
                self.move_peer(peer, address);
            }
        }
        self.retire_hosts(&addresses);
    }

    /// Moves each peer whose address in the `newest` roster is new. That roster need not be
    /// committed; `committed` has the members of the last one that is.
    pub fn follow_roster(&self, newest: &BTreeMap<Loc, String>, committed: BTreeSet<Loc>) {
        let mut addresses = host::lock(&self.addresses);
        addresses.recorded.retain(|peer, _| !self.directory.is_retired(*peer));
        for (peer, address) in newest {
            if *peer == self.at || self.directory.is_retired(*peer) {
                continue;
            }
            let before = addresses.recorded.insert(*peer, address.clone());
            if !address.is_empty() && before.as_ref() != Some(address) {
                self.move_peer(*peer, address);
            }
        }
        addresses.committed = committed;
        self.retire_hosts(&addresses);
    }

    /// Takes the listed hosts that are not members out of the directory, so that the node does not
    /// dial them, and they count neither for its readiness nor in its metrics.
    fn retire_hosts(&self, addresses: &Addresses) {
        if addresses.committed.is_empty() {
            return;
        }
        // Only a founder has the bare name of its host, and each roster has all founders that are
        // not retired. So a bare name that one committed roster lacks can never be a member.
        for host in addresses.listed.keys() {
            let is_bare = !host.name().contains(INCARNATION);
            if is_bare && *host != self.at && !addresses.committed.contains(host) {
                self.directory.retire(host.name());
            }
        }
    }

    /// Makes the node dial `peer` at `address` from now on.
    pub fn move_peer(&self, peer: Loc, address: &str) {
        if let Err(error) = self.directory.add_or_move(peer.name(), address) {
            warn!("{}: cannot reach the member {peer}: {error}", self.at);
        }
    }

    /// Returns the listed and the recorded address of `peer`, except the one that is in use.
    pub fn unused_addresses(&self, peer: Loc) -> Vec<String> {
        let Some(in_use) = self.directory.address(peer) else { return Vec::new() };
        let addresses = host::lock(&self.addresses);
        let known = [addresses.listed_address(peer), addresses.recorded_address(peer)];
        let mut unused: Vec<String> = known.into_iter().flatten().cloned().collect();
        unused.retain(|address| *address != in_use);
        unused.dedup();
        unused
    }

    /// Returns the other members, including those whose addition is not committed yet.
    pub fn peers(&self) -> Vec<Loc> {
        host::lock(&self.addresses).recorded.keys().copied().collect()
    }
}
