//! The steady load: at each server, one client writes and one reads, and both record their
//! successes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_net::host::lock;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::clients::Clients;
use crate::servers::{Cluster, POLL, Server};
use crate::threads::elapsed;

/// The time between an answer and the next call of its client.
pub const PAUSE: Duration = POLL.saturating_mul(2);

/// The successful calls at one server, each from its beginning to its answer.
#[derive(Default)]
pub struct Calls {
    pub writes: Vec<Range<Duration>>,
    pub reads: Vec<Range<Duration>>,
}

/// The time of the last answer, or the beginning of the run.
pub fn last_answer(calls: &[Range<Duration>]) -> Duration {
    calls.last().map_or(Duration::ZERO, |call| call.end)
}

/// The record of the load.
pub struct Load {
    calls: BTreeMap<&'static str, Mutex<Calls>>,
    /// The terms in which a member has answered a write.
    fruitful_terms: Mutex<BTreeSet<u64>>,
}

impl Load {
    /// Adds the clients to some tasks.
    pub fn start(cluster: &Cluster, clients: &Arc<Clients>, tasks: &mut JoinSet<()>) -> Arc<Self> {
        let calls = cluster.servers.iter().map(|server| (server.name, Mutex::default())).collect();
        let load = Arc::new(Self { calls, fruitful_terms: Mutex::new(BTreeSet::from([0])) });
        for server in &cluster.servers {
            tasks.spawn(Arc::clone(&load).write(Arc::clone(clients), Arc::clone(server)));
            tasks.spawn(Arc::clone(&load).read(Arc::clone(clients), Arc::clone(server)));
        }
        load
    }

    pub fn at(&self, server: &str) -> MutexGuard<'_, Calls> {
        lock(self.calls.get(server).expect("each server has clients"))
    }

    /// When a server has last answered both kinds of calls.
    pub fn served(&self, server: &str) -> Duration {
        let calls = self.at(server);
        last_answer(&calls.writes).min(last_answer(&calls.reads))
    }

    /// The number of terms in a row, up to one, in which no write was answered.
    pub fn barren_terms(&self, term: u64) -> u64 {
        term - lock(&self.fruitful_terms).range(..=term).next_back().expect("the set has 0")
    }

    async fn write(self: Arc<Self>, clients: Arc<Clients>, server: Arc<Server>) {
        loop {
            sleep(PAUSE).await;
            let Some(log) = server.log() else { continue };
            let begun = elapsed();
            let term = log.status().term;
            if clients.write(&log, 0).await {
                self.at(server.name).writes.push(begun..elapsed());
                lock(&self.fruitful_terms).insert(term);
            }
        }
    }

    async fn read(self: Arc<Self>, clients: Arc<Clients>, server: Arc<Server>) {
        loop {
            sleep(PAUSE).await;
            let Some(log) = server.log() else { continue };
            let begun = elapsed();
            if clients.read(&log).await {
                self.at(server.name).reads.push(begun..elapsed());
            }
        }
    }
}
