//! The addresses of the locations, which may change while nodes run.
//!
//! The names of locations are their identities, so a connection outlives the address at which it
//! was made: links use a new address for their next connection, and a node listens at its new
//! address without closing the connections that it has.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use evc_config::unix_socket;
use evc_runtime::Loc;
use tokio::sync::watch;

use crate::config::Config;

/// The current addresses of all locations. Clones share them.
#[derive(Clone, Debug)]
pub struct Addresses(Arc<BTreeMap<Loc, watch::Sender<String>>>);

impl Addresses {
    /// The addresses of a configuration.
    pub(crate) fn of(config: &Config) -> Self {
        let places = config.places.iter();
        let sender = |address: &String| watch::Sender::new(address.clone());
        Self(Arc::new(places.map(|place| (place.loc, sender(&place.address))).collect()))
    }

    /// The address of a location of the configuration.
    pub(crate) fn follow(&self, loc: Loc) -> Address {
        let sender = self.0.get(&loc).expect("the location is one of the configuration");
        Address(sender.subscribe())
    }

    /// Takes over the addresses of a configuration.
    pub fn change(&self, config: &Config) -> Moves {
        let mut moves = Moves::default();
        for place in &config.places {
            let Some(sender) = self.0.get(&place.loc) else {
                moves.unknown.push(place.loc);
                continue;
            };
            let has_moved = sender.send_if_modified(|address| {
                let has_moved = *address != place.address;
                address.clone_from(&place.address);
                has_moved
            });
            moves.moved.extend(has_moved.then_some(place.loc));
        }
        moves
    }
}

/// The addresses that a new configuration changes for running nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moves {
    /// The locations that have another address now.
    pub moved: Vec<Loc>,
    /// Locations that the nodes do not know. The nodes would have to restart to learn of them.
    pub unknown: Vec<Loc>,
}

/// Whether an address always refers to the machine on which it is used.
pub fn is_of_this_machine(address: &str) -> bool {
    if unix_socket(address).is_some() {
        return true;
    }
    let Some((host, _)) = address.rsplit_once(':') else { return false };
    let bare = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    host == "localhost" || bare.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

/// The current address of one location.
#[derive(Clone, Debug)]
pub(crate) struct Address(watch::Receiver<String>);

impl Address {
    /// An address that never changes.
    pub fn fixed(address: &str) -> Self {
        Self(watch::Sender::new(address.to_owned()).subscribe())
    }

    /// The address now.
    pub fn now(&self) -> String {
        self.0.borrow().clone()
    }

    /// Makes [`changed`](Self::changed) wait for changes from now on.
    pub fn forget_changes(&mut self) {
        self.0.mark_unchanged();
    }

    /// Completes when the address has changed.
    pub async fn changed(&mut self) {
        if self.0.changed().await.is_err() {
            // The sender is gone, so the address cannot change any more.
            std::future::pending::<()>().await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::is_of_this_machine;

    #[test]
    fn only_loopback_addresses_are_certainly_of_this_machine() {
        for own in
            ["127.0.0.1:7001", "127.3.2.1:7001", "[::1]:7001", "localhost:7001", "unix:/run/n1"]
        {
            assert!(is_of_this_machine(own), "{own}");
        }
        for other in [
            "0.0.0.0:7001",
            "10.0.0.1:7001",
            "[::]:7001",
            "n1.example:7001",
            "localhost.example:1",
            "unix:7001",
        ] {
            assert!(!is_of_this_machine(other), "{other}");
        }
    }
}
