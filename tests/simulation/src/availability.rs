//! The judge of availability: a majority that is healthy and connected answers calls in time,
//! whatever the other servers do. All limits are numbers of election timeouts.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use evc_net::directory::machine_name;

use crate::health::{Group, Health};
use crate::load::Load;
use crate::servers::Cluster;
use crate::threads::elapsed;

/// The limit after a fault, and between two answers.
const FAILOVER: u32 = 8;

/// The limit after a majority has come together. Its links have to connect, and its members may
/// have backed off.
const RECOVERY: u32 = 16;

/// The further time for each election in a row. Votes may split, so no fixed limit would hold.
const ELECTIONS: [u32; 6] = [2, 6, 18, 18, 18, 18];

/// The state of the judge.
#[derive(Default)]
pub struct Availability {
    health: Health,
    /// When the health has last changed.
    changed: Duration,
    /// Since when each healthy and connected majority has been so.
    majorities: BTreeMap<Group, Duration>,
    /// When each server has last lacked a working link to a leader.
    cut_off: BTreeMap<&'static str, Duration>,
    /// When each server has last followed a leader whose heartbeats queue up. The server cannot
    /// tell whether that leader still works.
    misled: BTreeMap<&'static str, Duration>,
    /// The latest term whose leader a member has named.
    led: u64,
    /// The greatest number of terms in a row without a leader since all obligations were met.
    elections: usize,
}

impl Availability {
    /// Judges the present moment. Returns whether all servers that have to answer have done so
    /// since the last fault.
    pub fn judge(&mut self, cluster: &Cluster, health: &Health, load: &Load) -> bool {
        self.observe(cluster, health);
        let timeout = cluster.settings.election_timeout;
        let allowance = timeout * ELECTIONS.iter().take(self.elections.max(1)).sum::<u32>();
        let mut is_settled = true;
        let mut demand = |who: &dyn Display, served: Duration, since: Duration| {
            let fault = self.changed.max(served);
            let deadline = (fault + FAILOVER * timeout).max(since + RECOVERY * timeout) + allowance;
            let outage = format_args!("{who} answers no call from {fault:?} to {deadline:?}");
            cluster.judge.require(elapsed() <= deadline, outage);
            is_settled &= served > self.changed + 2 * timeout && elapsed() < served + 2 * timeout;
        };
        for (majority, since) in &self.majorities {
            let misled = majority.iter().filter_map(|server| self.misled.get(server)).max();
            let served = |server| misled.copied().into_iter().fold(load.served(server), Ord::max);
            let any = majority.iter().copied().map(served).max().expect("a majority has a server");
            demand(&format_args!("{majority:?}"), any, *since);
            // A server that does not reach the leader cannot depose it while others do.
            for server in majority {
                let cut_off = self.cut_off.get(server).copied();
                demand(server, cut_off.into_iter().fold(served(server), Ord::max), *since);
            }
        }
        if is_settled {
            self.elections = 0;
        }
        is_settled
    }

    fn observe(&mut self, cluster: &Cluster, health: &Health) {
        let now = elapsed();
        if *health != self.health {
            self.health = health.clone();
            self.changed = now;
            let majorities = health.majorities(cluster.servers.len());
            self.majorities.retain(|majority, _| majorities.contains(majority));
            for majority in majorities {
                self.majorities.entry(majority).or_insert(now);
            }
        }
        for server in &cluster.servers {
            let Some(status) = server.log().map(|log| log.status()) else { continue };
            if status.leader.is_some() {
                self.led = self.led.max(status.term);
            }
            self.elections = self.elections.max(status.term.saturating_sub(self.led) as usize);
            if status.is_leader() {
                let cut_off = health.servers.iter().filter(|it| !health.connects(it, server.name));
                self.cut_off.extend(cut_off.map(|other| (*other, now)));
            } else if let Some(leader) = &status.leader
                && cluster.world.network.links().link(machine_name(leader), server.name).is_busy()
            {
                self.misled.insert(server.name, now);
            }
        }
    }
}
