//! Episodes: a few faults under steady load, which last until the cluster has coped with them.
//! Meanwhile the judges of availability and of truth watch.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::info;

use crate::availability::Availability;
use crate::clients::Clients;
use crate::faults::{Fault, Weather, strike, victim};
use crate::health::Health;
use crate::load::Load;
use crate::servers::{Cluster, Mishap, POLL};
use crate::threads::elapsed;
use crate::truth::{Truth, follow_leaders};

/// The election timeouts in which a distant server with a new disk has to become a voter.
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
        match dice.below(8) {
            0 => add_distant_learner(cluster, clients, weather).await,
            1 | 2 => make_straggler(cluster).await,
            _ => {}
        }
        for _ in 0..dice.pick(&[1, 1, 2, 4]) {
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

/// Lets a server miss some terms and their commands, and then catch up over a narrow link from the
/// leader. The next fault may make the cluster depend on that server.
async fn make_straggler(cluster: &Cluster) {
    let dice = &cluster.world.dice;
    let straggler = dice.pick(&cluster.servers);
    info!("== {} straggles", straggler.name);
    cluster.set_isolated(&straggler, true);
    for other in cluster.servers.iter().cycle().take(dice.below(9)) {
        if let Some(log) = other.log().filter(|_| other.name != straggler.name) {
            // A transfer may fail.
            drop(log.transfer(other.name).await);
            sleep(3 * POLL).await;
        }
    }
    cluster.world.network.links().reset(straggler.name);
    cluster.set_isolated(&straggler, false);
    if let Some(leader) = cluster.leader() {
        cluster.world.network.links().link(leader.name, straggler.name).rate = Some(10_000);
    }
    sleep(dice.millis(3000)).await;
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
    strike(cluster, Fault::Mishap(Mishap::LostDisk), &learner);
    for other in servers {
        world.network.links().link(learner.name, other.name).delay = 3 * POLL / 2;
    }
    while !learner.state().awaits_operator {
        sleep(POLL).await;
    }
    let writes = async {
        while learner.state().awaits_operator {
            if let Some(log) = cluster.leader().and_then(|leader| leader.log()) {
                clients.write(&log, 0).await;
            }
            sleep(POLL / 4).await;
        }
    };
    let votes = timeout(PROMOTION * settings.election_timeout, writes).await.is_ok();
    judge.require(votes, format_args!("the learner at {} gets no vote", learner.name));
    judge.count("distant learners promoted");
}
