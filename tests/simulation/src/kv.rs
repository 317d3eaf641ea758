//! The server `kv` in a run, with the code of `kv-core`.
//!
//! Its scripts share the log with the other commands, so they meet all faults. Each list has a
//! `kv_replica` of its state machine, and each server runs the `kv_service` on clocks of its own.
//! Clients take `locks`, and `leases` judges their replies.

mod leases;
mod locks;

use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::time::Duration;

use kv_core::member::log::ScriptLog;
use kv_core::member::machine::Script;
use kv_core::member::time::REPORTS_VERSION;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::info;

use self::locks::{LENGTH_MAX, Locks};
use crate::kv_service::Installation;
use crate::kv_service::clocks::Clocks;
use crate::servers::{Cluster, POLL};

/// The identifier of the first script. Those of other commands are smaller.
const FIRST_ID: u32 = 1 << 31;

/// The locks for which clients compete, and the one that is taken after the faults.
const KEYS: [&str; 2] = ["a", "b"];
const LAST_KEY: &str = "last";

/// The time by which a lifetime may end late in a cluster without faults. It covers the lead, the
/// interval between two reports, and their commits.
const LATENESS_MAX: Duration = Duration::from_millis(1500);

/// The time in which the calls after the faults have to succeed.
const FINISH_TIME: Duration = Duration::from_secs(60);

/// The clients of `kv`, and the faults of its clocks.
pub struct Workload {
    cluster: Arc<Cluster>,
    locks: Arc<Locks>,
}

impl Workload {
    /// Installs `kv` on servers that have not started yet. A minority of them gets faulty clocks.
    pub fn install(cluster: &Arc<Cluster>) -> Self {
        let Cluster { world, servers, .. } = &**cluster;
        let ids = Arc::new(AtomicU32::new(FIRST_ID));
        for (server, place) in servers.iter().zip(world.dice.below(servers.len())..) {
            let clocks = Clocks::new(&world.dice, place % servers.len() < servers.len() / 2);
            server.kv.install(Installation { clocks, ids: Arc::clone(&ids) });
            server.state().upgrade(REPORTS_VERSION);
        }
        Self { cluster: Arc::clone(cluster), locks: Arc::new(Locks::new(Arc::clone(cluster))) }
    }

    /// Adds the clients and the faults to the load of a cluster that has just been founded.
    pub async fn start(&self, load: &mut JoinSet<()>) {
        let Cluster { world, judge, .. } = &*self.cluster;
        if world.dice.one_in(4) {
            // A member of an earlier release has written its wall clock, which may be far ahead.
            let script = Script { time: world.dice.pick(&[1, u64::MAX / 2]), ..Script::default() };
            let written = self.locks.connect().await.log.propose(script).await;
            judge.require(written.is_ok(), "a timestamp fails without faults");
        }
        // A single client leaves pauses without any lifetime, in which no member reports.
        for _ in 0..world.dice.pick(&[1, 4]) {
            load.spawn(Arc::clone(&self.locks).run(world.dice.pick(&KEYS)));
        }
        load.spawn(disturb_clocks(Arc::clone(&self.cluster)));
    }

    /// Requires that all lifetimes end in time, now that the cluster works. The faulty clocks stay
    /// wrong if all servers are healthy, because the others are a majority.
    pub async fn finish(&self) {
        let Cluster { servers, judge, .. } = &*self.cluster;
        let is_whole =
            servers.iter().all(|server| !server.is_impaired() && !server.state().stays_down);
        let clocks = servers.iter().map(|server| server.kv.clocks());
        clocks.filter(|clocks| !(is_whole && clocks.is_faulty)).for_each(Clocks::mend);
        let finished = timeout(FINISH_TIME, self.await_ends()).await;
        judge.require(finished.is_ok(), "kv answers no call after the faults");
    }

    /// Takes one more lock, and reads all locks when they are due. No client writes in between.
    async fn await_ends(&self) {
        self.look_at_all().await;
        loop {
            let term = self.term();
            while self.locks.acquire(LAST_KEY, LENGTH_MAX).await.is_none() {
                sleep(POLL).await;
            }
            sleep(LENGTH_MAX + LATENESS_MAX).await;
            // Lifetimes wait during an election.
            if self.term() == term {
                break;
            }
        }
        self.locks.leases().make_due();
        self.look_at_all().await;
    }

    fn term(&self) -> Option<u64> {
        self.cluster.servers.iter().filter_map(|server| Some(server.log()?.status().term)).max()
    }

    async fn look_at_all(&self) {
        for key in [LAST_KEY].into_iter().chain(KEYS) {
            while self.locks.look(&self.locks.connect().await, key).await.is_none() {
                sleep(POLL).await;
            }
        }
    }
}

async fn disturb_clocks(cluster: Arc<Cluster>) {
    let dice = &cluster.world.dice;
    loop {
        let server = dice.pick(&cluster.servers);
        let setting = server.kv.clocks().disturb(dice);
        info!("== the clocks of {}: {setting:?}", server.name);
        sleep(dice.millis(1000)).await;
    }
}
