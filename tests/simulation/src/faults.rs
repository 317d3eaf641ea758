//! The faults of a run. Each run has a random subset of their kinds, because some mistakes show
//! only if other faults leave them alone.

use std::sync::Arc;
use std::time::Duration;

use evc_disk::Disk;
use evc_net::host::lock;
use tokio::time::sleep;
use tracing::info;

use crate::servers::{Cluster, End, Mishap, Server};

/// A kind of fault.
#[derive(Clone, Copy, Debug)]
pub enum Fault {
    End(End),
    /// All machines lose power at once.
    Blackout,
    /// One direction of a link is cut.
    Cut,
    /// All links of a machine are cut.
    Isolation,
    /// The connections of a machine end.
    Reset,
    SlowLink,
    SlowDisk,
    HungDisk,
    FullDisk,
    FailingDisk,
    SlowStateMachine,
    /// A file of the archive of a running member is damaged.
    Rot,
    /// The reads of such a file fail, until it is written again.
    Unreadable,
    /// A program has too many open files.
    NoFiles,
    Mishap(Mishap),
    Transfer,
    /// Some servers with the oldest program restart with the next version.
    Upgrade,
}

/// All kinds.
pub const FAULTS: [Fault; 22] = [
    Fault::End(End::Stop),
    Fault::End(End::Kill),
    Fault::End(End::PowerLoss),
    Fault::Blackout,
    Fault::Cut,
    Fault::Isolation,
    Fault::Reset,
    Fault::SlowLink,
    Fault::SlowDisk,
    Fault::HungDisk,
    Fault::FullDisk,
    Fault::FailingDisk,
    Fault::SlowStateMachine,
    Fault::Rot,
    Fault::Unreadable,
    Fault::NoFiles,
    Fault::Mishap(Mishap::Unreadable),
    Fault::Mishap(Mishap::Rot),
    Fault::Mishap(Mishap::LostDisk),
    Fault::Mishap(Mishap::Move),
    Fault::Transfer,
    Fault::Upgrade,
];

/// The disks and links of a run while no fault changes them.
#[derive(Clone, Copy, Debug)]
pub struct Weather {
    pub sync_millis: u64,
    pub delay: Duration,
    pub rate: Option<u64>,
}

impl Weather {
    /// Ends all faults of disks, links and state machines.
    pub fn restore(self, cluster: &Cluster) {
        for server in &cluster.servers {
            *lock(&server.effort) = Duration::ZERO;
            let mut disk = cluster.world.disks.of(server.name);
            disk.is_hung = false;
            disk.sync_millis = self.sync_millis;
            disk.lacks_files = false;
            disk.is_full = false;
            disk.is_failing = false;
            for other in &cluster.servers {
                let mut links = cluster.world.network.links();
                let link = links.link(server.name, other.name);
                link.delay = self.delay;
                link.rate = self.rate;
                link.is_cut = false;
            }
        }
    }
}

/// Causes faults of some kinds, and ends them from time to time.
pub async fn cause(cluster: Arc<Cluster>, kinds: Vec<Fault>, weather: Weather) {
    let dice = &cluster.world.dice;
    loop {
        sleep(dice.millis(dice.pick(&[20, 500, 3000]))).await;
        if dice.one_in(3) {
            info!("== disks and links work");
            weather.restore(&cluster);
            for it in &cluster.servers {
                cluster.world.disks.of(it.name).copy_files(dice);
            }
            continue;
        }
        strike(&cluster, dice.pick(&kinds), &victim(&cluster));
    }
}

/// The leader, or any server.
pub fn victim(cluster: &Cluster) -> Arc<Server> {
    let dice = &cluster.world.dice;
    cluster.leader().filter(|_| dice.one_in(2)).unwrap_or_else(|| dice.pick(&cluster.servers))
}

pub fn strike(cluster: &Cluster, fault: Fault, victim: &Server) {
    cluster.judge.count("faults");
    let world = &cluster.world;
    let other = world.dice.pick(&cluster.servers);
    let is_whole = !cluster.servers.iter().any(|server| server.is_impaired());
    info!("== {fault:?} at {}, towards {}", victim.name, other.name);
    match fault {
        Fault::End(end) => cluster.end(victim, end),
        Fault::Blackout => {
            for it in &cluster.servers {
                cluster.end(it, End::PowerLoss);
            }
        }
        Fault::Cut => world.network.links().link(victim.name, other.name).is_cut = true,
        Fault::Isolation => cluster.set_isolated(victim, true),
        Fault::Reset => world.network.links().reset(victim.name),
        Fault::SlowLink => {
            let mut links = world.network.links();
            let link = links.link(victim.name, other.name);
            link.delay = world.dice.millis(400);
            link.rate = Some(world.dice.pick(&[10_000, 100_000]));
        }
        Fault::HungDisk => world.disks.of(victim.name).is_hung = true,
        Fault::SlowDisk => world.disks.of(victim.name).sync_millis = 600,
        Fault::FullDisk => world.disks.of(victim.name).is_full = true,
        Fault::FailingDisk => world.disks.of(victim.name).is_failing = true,
        Fault::SlowStateMachine => {
            *lock(&victim.effort) = world.dice.millis(world.dice.pick(&[2000, 600_000]))
        }
        Fault::Rot if is_whole && !victim.is_down() => cluster.rot(victim, Disk::damage),
        Fault::Unreadable if is_whole && !victim.is_down() => cluster.rot(victim, Disk::spoil),
        Fault::NoFiles => world.disks.of(victim.name).lacks_files = true,
        // A founder moves by a change of all configurations, so a member that has joined does it.
        Fault::Mishap(Mishap::Move) if !victim.state().has_joined => {
            match cluster.servers.iter().find(|server| server.state().has_joined) {
                Some(joined) => strike(cluster, fault, joined),
                None => strike(cluster, Fault::Mishap(Mishap::LostDisk), victim),
            }
        }
        Fault::Mishap(mishap) if is_whole && !victim.is_down() => {
            victim.state().mishap = Some(mishap);
            cluster.end(victim, world.dice.pick(&[End::Stop, End::Kill]));
        }
        Fault::Rot | Fault::Unreadable | Fault::Mishap(_) => {}
        Fault::Upgrade => {
            let oldest = cluster.common_version();
            let outdated = cluster.servers.iter().filter(|it| it.state().version == oldest);
            for server in outdated.take(1 + world.dice.below(3)) {
                server.state().version += 1;
                cluster.end(server, world.dice.pick(&[End::Stop, End::Kill]));
            }
        }
        Fault::Transfer => {
            if let Some(log) = victim.log() {
                let dice = world.dice.clone();
                tokio::spawn(async move { dice.may_cancel(log.transfer(other.name)).await });
            }
        }
    }
}
