//! The locator: it finds a peer whose [listed and recorded addresses](crate::protocol::hosts)
//! differ.
//!
//! Either address may be outdated. The configurations stay as they are when a server is replaced at
//! a new address, and the roster stays as it is when the whole cluster moves. The handshake checks
//! the peer's full name and its cluster, so a wrong server never counts as an answer.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::warn;

use crate::protocol::hosts::Hosts;
use crate::transfer::fetch::Peers;

/// The pause between two searches for a peer that has not answered.
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// The pause after an answer.
const CHECK_AFTER: Duration = Duration::from_secs(1);

/// How long the address in use is tried alone. Two addresses may lead to the same server.
const HEAD_START: Duration = Duration::from_millis(250);

/// How long one search takes at most.
const SEARCH_TIME_MAX: Duration = Duration::from_secs(5);

/// Searches for each peer that has more than one address, until the task is aborted.
pub(crate) async fn run(at: Loc, hosts: Arc<Hosts>, peers: Peers) {
    let mut searches = JoinSet::new();
    let mut sought = BTreeSet::new();
    loop {
        while let Some(ended) = searches.try_join_next() {
            sought.remove(&ended.expect("a search does not panic"));
        }
        for peer in hosts.peers() {
            if !hosts.unused_addresses(peer).is_empty() && sought.insert(peer) {
                let search = Search { at, peer, hosts: Arc::clone(&hosts), peers: peers.clone() };
                searches.spawn(search.run());
            }
        }
        sleep(RETRY_AFTER).await;
    }
}

/// One search of the member `at` for a peer.
struct Search {
    at: Loc,
    peer: Loc,
    hosts: Arc<Hosts>,
    peers: Peers,
}

impl Search {
    /// Moves the peer if only another address answers. Returns the peer.
    async fn run(self) -> Loc {
        let Self { at, peer, .. } = self;
        let Some(in_use) = self.peers.directory.address(peer) else { return peer };
        let Ok(Some(found)) = timeout(SEARCH_TIME_MAX, self.find_address(&in_use)).await else {
            return peer;
        };
        // A move by the operator during the search is newer than its result.
        if found != in_use && self.peers.directory.address(peer).as_ref() == Some(&in_use) {
            warn!(
                "{at}: reaches {peer} at {found}, not at {in_use}. Correct the configuration if it \
                 has the old address"
            );
            self.hosts.move_peer(peer, &found);
        }
        sleep(CHECK_AFTER).await;
        peer
    }

    /// Returns the first address at which the peer answers.
    async fn find_address(&self, in_use: &str) -> Option<String> {
        let unused = self.hosts.unused_addresses(self.peer);
        let attempt = async |address: Option<&str>, delay| {
            let address = address?.to_owned();
            sleep(delay).await;
            self.peers.client_at(self.peer, address.clone()).is_reachable().await.then_some(address)
        };
        // Both addresses are unused if the peer has announced a third one.
        let [first, second] = [0, 1].map(|index| unused.get(index).map(String::as_str));
        tokio::select! {
            biased;
            Some(address) = attempt(Some(in_use), Duration::ZERO) => Some(address),
            Some(address) = attempt(first, HEAD_START) => Some(address),
            Some(address) = attempt(second, HEAD_START) => Some(address),
            else => None,
        }
    }
}
