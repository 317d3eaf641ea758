//! The health of a cluster: the servers and the links that no fault affects.

use std::collections::BTreeSet;

use evc_net::Unready;
use evc_net::host::lock;

use crate::faults::Weather;
use crate::servers::{Cluster, Server};

/// The names of some servers.
pub type Group = BTreeSet<&'static str>;

/// The health at one moment.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Health {
    pub servers: Group,
    /// The directions that work, and those that are slow but not cut.
    links: BTreeSet<(&'static str, &'static str)>,
    slow_links: BTreeSet<(&'static str, &'static str)>,
}

/// Whether the member of a server has started, and has a working disk and state machine.
fn is_healthy(cluster: &Cluster, weather: Weather, server: &Server) -> bool {
    let has_started =
        server.log().is_some_and(|log| !log.counters().readiness().has(Unready::Unconfirmed));
    let is_member = has_started && server.state().end.is_none() && !server.is_impaired();
    let disk = cluster.world.disks.of(server.name);
    let is_broken = disk.is_full || disk.is_failing || disk.is_hung || disk.lacks_files;
    let is_slow = disk.sync_millis > weather.sync_millis || !lock(&server.effort).is_zero();
    is_member && !is_broken && !is_slow
}

impl Health {
    pub fn of(cluster: &Cluster, weather: Weather) -> Self {
        let mut health = Self::default();
        for from in &cluster.servers {
            if is_healthy(cluster, weather, from) {
                health.servers.insert(from.name);
            }
            for to in &cluster.servers {
                let mut links = cluster.world.network.links();
                let link = links.link(from.name, to.name);
                if from.name != to.name && link.is_slower_than(weather.delay) {
                    health.slow_links.insert((from.name, to.name));
                } else if from.name == to.name || !link.is_cut {
                    health.links.insert((from.name, to.name));
                }
            }
        }
        health
    }

    /// Whether the link between two servers works in both directions.
    pub fn connects(&self, one: &'static str, other: &'static str) -> bool {
        self.links.contains(&(one, other)) && self.links.contains(&(other, one))
    }

    /// Whether old messages may still be on their way to a server.
    pub fn hears_late(&self, server: &str) -> bool {
        self.slow_links.iter().any(|(_, to)| *to == server)
    }

    /// The majorities of a cluster of some size whose servers are healthy and connected.
    pub fn majorities(&self, size: usize) -> Vec<Group> {
        let mut groups = vec![Group::new()];
        for server in &self.servers {
            let mut larger = groups.clone();
            larger.retain(|group| group.iter().all(|other| self.connects(server, other)));
            for group in &mut larger {
                group.extend([*server]);
            }
            groups.append(&mut larger);
        }
        groups.retain(|group| group.len() == size / 2 + 1);
        groups
    }
}
