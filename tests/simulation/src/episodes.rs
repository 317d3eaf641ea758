//! Episodes: a few faults under steady load, which last until the cluster has coped with them.
//! Meanwhile the judges of availability and of truth watch.

use std::sync::Arc;
use std::time::Duration;

use evc_log::Status;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::info;

use crate::availability::Availability;
use crate::clients::Clients;
use crate::faults::{Fault, Weather, strike, victim};
use crate::health::Health;
use crate::load::Load;
use crate::servers::{Cluster, End, Mishap, POLL, Server};
use crate::threads::elapsed;
use crate::truth::{Truth, follow_leaders};

/// The time in which the operator has to add a server with a new disk.
const ADDITION_TIME: Duration = Duration::from_secs(60);

/// The election timeouts in which a distant learner has to become a voter.
const PROMOTION: u32 = 40;

/// Causes episodes with faults of some kinds, for at least some time.
pub async fn cause(
    cluster: &Arc<Cluster>,
    clients: &Arc<Clients>,
    kinds: &[Fault],
    weather: Weather,
    time: Duration,
) {
    let dice = &cluster.world.dice;
    let end = elapsed() + time;
    let mut tasks = JoinSet::new();
    let load = Load::start(cluster, clients, &mut tasks);
    let (sender, mut is_settled) = watch::channel(false);
    tasks.spawn(judge(Arc::clone(cluster), weather, load, sender));
    for server in &cluster.servers {
        tasks.spawn(follow_leaders(Arc::clone(cluster), Arc::clone(server)));
    }
    while elapsed() < end {
        sleep(dice.millis(2000)).await;
        let mut faults = dice.pick(&[1, 1, 2, 4]);
        if dice.one_in(8) {
            add_distant_learner(cluster, clients, weather).await;
        } else if dice.one_in(4) {
            depend_on_straggler(cluster).await;
            faults -= 1;
        }
        for _ in 0..faults {
            strike(cluster, dice.pick(kinds), &victim(cluster));
            sleep(dice.millis(dice.pick(&[20, 1000]))).await;
        }
        sleep(POLL + dice.millis(5000)).await;
        is_settled.wait_for(|is_settled| *is_settled).await.expect("the judges run");
        cluster.judge.count("episodes judged");
        info!("== disks and links work");
        weather.restore(cluster);
    }
    tasks.shutdown().await;
}

/// Runs the judges, and tells whether an episode may end.
async fn judge(
    cluster: Arc<Cluster>,
    weather: Weather,
    load: Arc<Load>,
    is_settled: watch::Sender<bool>,
) {
    let mut availability = Availability::default();
    let mut truth = Truth::default();
    while cluster.judge.violation().is_none() {
        let health = Health::of(&cluster, weather);
        is_settled.send_replace(availability.judge(&cluster, &health, &load));
        truth.judge(&cluster, &health, &load);
        sleep(POLL / 2).await;
    }
    is_settled.send_replace(true);
}

/// Lets a server miss some terms and their commands. It comes back but still lags, because its link
/// from the leader is narrow, or that to the leader is cut. Then that leader fails.
async fn depend_on_straggler(cluster: &Cluster) {
    let dice = &cluster.world.dice;
    let straggler = dice.pick(&cluster.servers);
    info!("== {} straggles", straggler.name);
    cluster.set_isolated(&straggler, true);
    for other in cluster.servers.iter().cycle().take(dice.below(12)) {
        if let Some(log) = other.log().filter(|_| other.name != straggler.name) {
            // A transfer may fail.
            drop(log.transfer(other.name).await);
            sleep(3 * POLL).await;
        }
    }
    cluster.set_isolated(&straggler, false);
    if let Some(leader) = cluster.leader() {
        let network = &cluster.world.network;
        match dice.pick(&[None, Some(3000), Some(10_000)]) {
            None => network.links().link(straggler.name, leader.name).is_cut = true,
            rate => {
                network.links().reset(straggler.name);
                network.links().link(leader.name, straggler.name).rate = rate;
            }
        }
        sleep(dice.millis(4000)).await;
        let failures =
            [Fault::End(End::Kill), Fault::HungDisk, Fault::Isolation, Fault::SlowStateMachine];
        strike(cluster, dice.pick(&failures), &leader);
    }
}

/// Replaces the disk of a server whose answers are late, while the writes never pause. Requires
/// that its new member gets a vote.
async fn add_distant_learner(cluster: &Cluster, clients: &Clients, weather: Weather) {
    let Cluster { world, judge, servers, settings, .. } = cluster;
    let newest = servers.iter().map(|server| server.state().version).max();
    let is_whole = Health::of(cluster, weather).servers.len() == servers.len();
    if !is_whole || newest != Some(cluster.common_version()) {
        return;
    }
    let learner = world.dice.pick(servers);
    let replaced = learner.log().expect("all servers are healthy").status().name;
    strike(cluster, Fault::Mishap(Mishap::LostDisk), &learner);
    for other in servers {
        world.network.links().link(learner.name, other.name).delay = 3 * POLL / 2;
    }
    let writes = async {
        loop {
            if let Some(log) = cluster.leader().and_then(|leader| leader.log()) {
                clients.write(&log, 0).await;
            }
            sleep(POLL / 4).await;
        }
    };
    let is_new = |status: &Status| status.name != replaced;
    let hears_leader = |status: &Status| is_new(status) && status.leader.is_some();
    let votes = |status: &Status| status.member(&status.name).is_some_and(|own| own.votes);
    let promotion = async {
        timeout(ADDITION_TIME, await_status(&learner, hears_leader)).await?;
        timeout(PROMOTION * settings.election_timeout, await_status(&learner, votes)).await
    };
    let votes = tokio::select! {
        () = writes => unreachable!("the writes do not end"),
        promoted = promotion => promoted.is_ok(),
    };
    judge.require(votes, format_args!("the learner at {} gets no vote", learner.name));
    judge.count("distant learners promoted");
}

async fn await_status(server: &Server, holds: impl Fn(&Status) -> bool) {
    while !server.log().is_some_and(|log| holds(&log.status())) {
        sleep(POLL).await;
    }
}
