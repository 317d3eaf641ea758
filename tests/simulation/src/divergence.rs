//! The divergence of one member: a stored batch changes, and keeps a valid checksum.

use std::time::Duration;

use evc_log::Settings;
use tokio::time::{sleep, timeout};

use crate::clients::Clients;
use crate::servers::{Cluster, End, Mishap, POLL};

/// The time in which a member has to be outvoted when all links work.
const VERDICT_TIME: Duration = Duration::from_secs(60);

/// Whether a changed batch would stay at its member: no snapshot replaces it, and no peer lags and
/// could fetch it.
pub async fn is_possible(cluster: &Cluster, clients: &Clients) -> bool {
    for server in &cluster.servers {
        match server.log() {
            Some(log) if !server.is_impaired() && clients.read(&log).await => {}
            Some(_) | None => return false,
        }
    }
    cluster.settings.snapshot_bytes == Settings::default().snapshot_bytes
}

/// Lets a member diverge while any one is cut off, so that three members may have a tie. The member
/// must answer no read in any of its lives, and no other may stop.
pub async fn cause(cluster: &Cluster) {
    let Cluster { world, judge, servers, .. } = cluster;
    let victim = world.dice.pick(servers);
    let absent = world.dice.pick(servers);
    victim.state().mishap = Some(Mishap::Forgery);
    cluster.end(&victim, End::Stop);
    while victim.state().mishap.is_some() {
        sleep(POLL / 100).await;
    }
    let reads = async || {
        while victim.state().is_forged {
            if let Some(log) = victim.log() {
                judge.require(log.read(|_| ()).await.is_err(), "a diverged member answers a read");
            }
            sleep(POLL).await;
        }
    };
    cluster.set_isolated(&absent, true);
    if timeout(world.dice.millis(10_000), reads()).await.is_err() {
        cluster.end(&victim, world.dice.pick(&[End::Stop, End::Kill, End::PowerLoss]));
    }
    cluster.set_isolated(&absent, false);
    judge.require(timeout(VERDICT_TIME, reads()).await.is_ok(), "a diverged member goes on");
}
