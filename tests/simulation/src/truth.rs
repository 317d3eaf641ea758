//! The judge of what members say about themselves: in `status`, `leaders()`, the metrics and
//! `/ready`. All limits are numbers of election timeouts.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use evc_log::{Log, Status};
use evc_net::directory::machine_name;
use tokio::time::{sleep, timeout};

use crate::health::Health;
use crate::judge::List;
use crate::load::{Load, PAUSE, last_answer};
use crate::servers::{Cluster, POLL, Server};
use crate::threads::elapsed;

/// The limit on the age of a leader's status.
const AT_LEADER: u32 = 6;

/// The limit on the age of any status, and of the readiness. A follower can lose its leader only
/// when the leader has given up.
const ANYWHERE: u32 = 10;

/// The state of the judge.
#[derive(Default)]
pub struct Truth {
    /// When a member has first named the leader of each term.
    elections: BTreeMap<u64, Duration>,
    /// When each server has last been running.
    running: BTreeMap<&'static str, Duration>,
    /// When the readiness of each server has last agreed with its reads.
    agreed: BTreeMap<&'static str, Duration>,
    /// The term whose leader each server names, and since when no slow link explains that.
    claims: BTreeMap<&'static str, (u64, Duration)>,
}

impl Truth {
    /// Judges the present moment.
    pub fn judge(&mut self, cluster: &Cluster, health: &Health, load: &Load) {
        for server in &cluster.servers {
            if !server.is_down() {
                self.running.insert(server.name, elapsed());
            }
            let Some(log) = server.log() else {
                self.agreed.remove(server.name);
                self.claims.remove(server.name);
                continue;
            };
            let status = log.status();
            let figures = log.counters().figures();
            let leads = figures.iter().any(|it| it.name == "log_is_leader" && it.value == 1);
            cluster.judge.require(leads == status.is_leader(), "a metric differs from the status");
            self.judge_leader(cluster, health, load, server.name, &status);
            self.judge_lags(cluster, load, &status);
            self.judge_readiness(cluster, load, server.name, &log);
        }
    }

    /// Requires that no member goes on naming a leader that has a successor.
    fn judge_leader(
        &mut self,
        cluster: &Cluster,
        health: &Health,
        load: &Load,
        server: &'static str,
        status: &Status,
    ) {
        let now = elapsed();
        let Some(leader) = &status.leader else {
            self.claims.remove(server);
            return;
        };
        self.elections.entry(status.term).or_insert(now);
        let (term, since) = self.claims.entry(server).or_insert((status.term, now));
        if *term != status.term
            || health.hears_late(server)
            || health.hears_late(machine_name(leader))
        {
            *term = status.term;
            *since = now;
        }
        let Some(deposed) = self.elections.range(*term + 1..).map(|(_, time)| *time).min() else {
            return;
        };
        let back_off = 3_u32.pow(load.barren_terms(*term).clamp(1, 3) as u32 - 1);
        let limit = back_off * if status.is_leader() { AT_LEADER } else { ANYWHERE };
        cluster.judge.require(
            now <= deposed.max(*since) + limit * cluster.settings.election_timeout,
            format_args!("{server} names {leader} as leader, which was deposed at {deposed:?}"),
        );
    }

    /// Requires that the lag of a member that is down covers the writes that it has missed. The
    /// writes of one client are different entries.
    fn judge_lags(&self, cluster: &Cluster, load: &Load, status: &Status) {
        let age = AT_LEADER * cluster.settings.election_timeout;
        for member in &status.members {
            let Some(lag) = member.lag else { continue };
            let Some(down) = self.running.get(machine_name(&member.name)) else { continue };
            let calls = load.at(machine_name(&status.name));
            let later = calls.writes.iter().rev().take_while(|write| write.start > *down + POLL);
            let missed = later.filter(|write| write.end + age < elapsed()).count() as u64;
            let name = &member.name;
            let lie = format_args!("{name} has missed {missed} entries, but has a lag of {lag}");
            cluster.judge.require(lag >= missed, lie);
        }
    }

    /// Requires that a member is ready if its reads are quick, and is not if they have no answers.
    fn judge_readiness(
        &mut self,
        cluster: &Cluster,
        load: &Load,
        server: &'static str,
        log: &Log<List>,
    ) {
        let now = elapsed();
        let timeout = cluster.settings.election_timeout;
        let reasons: Vec<_> = log.counters().readiness().reasons().collect();
        let reads = &load.at(server).reads;
        let agreed = self.agreed.entry(server).or_insert(now);
        let is_quick = |read: &Range<Duration>| now < read.start + 2 * timeout;
        if reasons.is_empty() {
            // The member's own read may begin during the client's pause, and still succeed.
            *agreed = (last_answer(reads) + PAUSE).max(*agreed);
        } else if !reads.last().is_some_and(is_quick) {
            *agreed = now;
        }
        cluster.judge.require(
            now <= *agreed + ANYWHERE * timeout,
            format_args!("the reads at {server} belie its readiness {reasons:?} since {agreed:?}"),
        );
    }
}

/// Requires that the stream of leaders at a server follows its status, and ends without a leader.
pub async fn follow_leaders(cluster: Arc<Cluster>, server: Arc<Server>) {
    loop {
        sleep(POLL).await;
        let Some(log) = server.log() else { continue };
        let mut leaders = log.leaders();
        let mut leader = None;
        loop {
            match timeout(POLL, leaders.next()).await {
                Ok(Some(status)) => leader = status.leader,
                Ok(None) => break,
                Err(_) => cluster.judge.require(leader == log.status().leader, "a stream is stale"),
            }
        }
        cluster.judge.require(leader.is_none(), "a member that has stopped names a leader");
    }
}
