//! One run of the simulation.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use evc_log::Settings;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::info;

use crate::clients::Clients;
use crate::divergence;
use crate::episodes;
use crate::faults::{self, FAULTS, Fault, Weather};
use crate::judge::{Coverage, Judge};
use crate::kv::Workload;
use crate::links;
use crate::operator;
use crate::restore;
use crate::servers::{Cluster, End, POLL, Server};
use crate::threads::{begin_run, elapsed, stay_on_this_core};
use crate::world::{MACHINES, World};

/// The time in which a cluster without faults has to answer at all its running members. It covers
/// a connection that times out, an election after failed ones, and the replacement of a member.
const PROGRESS_TIME: Duration = Duration::from_secs(60);

/// The bytes that a member may send in a second apart from commands.
const OVERHEAD_BYTES: u64 = 20_000;

/// The result of a run.
pub struct Outcome {
    pub violation: Option<String>,
    pub trace: u64,
    pub coverage: Coverage,
}

/// A runtime with one thread and a paused clock. A task that panics ends it.
#[cfg_attr(not(tokio_unstable), expect(unused_variables, reason = "`main` refuses this build"))]
fn runtime(seed: u64) -> Runtime {
    let mut builder = Builder::new_current_thread();
    #[cfg(tokio_unstable)]
    builder
        .rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_be_bytes()))
        .unhandled_panic(tokio::runtime::UnhandledPanic::ShutdownRuntime);
    builder.enable_all().start_paused(true).build().expect("the system provides a runtime")
}

/// Simulates and judges the run of a seed, in which clients call a cluster with faults for some
/// time. If it `tests_links`, the cluster consists of plain nodes.
pub fn simulate(seed: u64, fault_time: Duration, tests_links: bool) -> Outcome {
    let judge = Judge::default();
    let run = {
        let judge = judge.clone();
        move || {
            stay_on_this_core();
            let world = World::new(seed);
            world.enter();
            runtime(seed).block_on(async {
                begin_run();
                if tests_links {
                    links::live(world.clone(), judge, fault_time, seed).await;
                } else {
                    live(world.clone(), judge, fault_time).await;
                }
                world.dice.trace()
            })
        }
    };
    let trace = std::thread::spawn(run).join();
    let violation = judge.violation().or(trace.is_err().then(|| "a panic".to_owned()));
    Outcome { violation, trace: trace.unwrap_or(0), coverage: judge.coverage() }
}

async fn live(world: World, judge: Judge, fault_time: Duration) {
    let dice = world.dice.clone();
    // A calm run has no faults, but slow disks or narrow links. It counts bytes and syncs.
    let is_calm = dice.one_in(8);
    let has_episodes = !is_calm && dice.one_in(3);
    let mut settings = Settings::default();
    settings.call_timeout = Duration::from_secs(3);
    if !is_calm {
        settings.scrub_interval = Duration::from_secs(dice.pick(&[2, 3600]));
        settings.requests_max = dice.pick(&[2, 1000]);
        // With the least sizes, a member that lags would never catch up with steady load.
        let least = |bytes| if has_episodes { 30_000 } else { bytes };
        settings.memory_bytes = dice.pick(&[least(1000), 30_000, 4 << 20]);
        settings.snapshot_bytes = dice.pick(&[least(500) as u64, 30_000, 64 << 20]);
    }
    let weather = Weather {
        sync_millis: dice.pick(if is_calm { &[2, 40, 400] } else { &[0, 2, 40] }),
        delay: dice.millis(dice.pick(&[1, 20])),
        rate: is_calm.then_some(300_000),
    };
    let machines = MACHINES.iter().take(dice.pick(&[3, 3, 3, 5]));
    let servers = machines.map(|name| Arc::new(Server::new(name))).collect();
    let cluster = Arc::new(Cluster { world, judge: judge.clone(), servers, settings });
    info!("== {weather:?}, {:?}", cluster.settings);
    weather.restore(&cluster);
    let kv = (!is_calm && dice.one_in(6)).then(|| Workload::install(&cluster));
    let mut supervisors = JoinSet::new();
    for server in &cluster.servers {
        supervisors.spawn(Arc::clone(&cluster).supervise(Arc::clone(server)));
    }
    let lengths: &[usize] = if is_calm { &[20_000] } else { &[0, 0, 50, 3000] };
    let clients = Arc::new(Clients::new(Arc::clone(&cluster), lengths));
    await_progress(&cluster, &clients, "after its founding").await;

    let mut load = JoinSet::new();
    if let Some(kv) = &kv {
        kv.start(&mut load).await;
    }
    let mut background = JoinSet::new();
    background.spawn(operator::keep_members(Arc::clone(&cluster)));
    background.spawn(operator::keep_backups(Arc::clone(&cluster)));
    for _ in 0..if is_calm { 1 } else { dice.pick(&[1, 4]) } {
        load.spawn(Arc::clone(&clients).run());
    }
    let kinds: Vec<Fault> = FAULTS.into_iter().filter(|_| !is_calm && dice.one_in(2)).collect();
    if kinds.is_empty() {
        sleep(fault_time).await;
    } else if has_episodes {
        episodes::cause(&cluster, &clients, &kinds, weather, fault_time).await;
    } else {
        load.spawn(faults::cause(Arc::clone(&cluster), kinds, weather));
        sleep(fault_time).await;
    }
    load.shutdown().await;
    if is_calm {
        count_bytes(&cluster, &clients);
        count_idle_syncs(&cluster, &clients).await;
    }

    info!("== the faults end");
    weather.restore(&cluster);
    if !cluster.servers.iter().any(|server| server.is_impaired()) && dice.one_in(2) {
        let server = dice.pick(&cluster.servers);
        server.state().stays_down = true;
        cluster.end(&server, End::Kill);
    }
    await_progress(&cluster, &clients, "after its faults").await;
    if let Some(kv) = &kv {
        kv.finish().await;
    }
    if dice.one_in(2) && divergence::is_possible(&cluster, &clients).await {
        divergence::cause(&cluster).await;
        await_progress(&cluster, &clients, "after a divergence").await;
    }

    background.shutdown().await;
    if dice.one_in(8) {
        restore::cause(&cluster, &clients).await;
    }
    for server in &cluster.servers {
        server.state().stays_down = true;
        cluster.world.disks.of(server.name).lacks_files = dice.one_in(4);
        cluster.end(server, End::Stop);
    }
    let stopped = timeout(PROGRESS_TIME, supervisors.join_all()).await;
    judge.require(stopped.is_ok(), "a member does not stop");
    // The member of the last backup ends in this time.
    sleep(PROGRESS_TIME).await;
}

/// Requires that each server that is meant to run is a member, and serves clients.
async fn await_progress(cluster: &Cluster, clients: &Clients, when: &str) {
    // A member that is down keeps the cluster from agreeing on a version.
    let is_complete = cluster.servers.iter().all(|server| !server.state().stays_down);
    let version = if is_complete { cluster.common_version() } else { 0 };
    let mut waiting = "";
    let progress = async {
        for server in cluster.servers.iter().filter(|server| !server.state().stays_down) {
            waiting = server.name;
            loop {
                let is_settled = !server.state().awaits_operator;
                if let Some(log) = server.log().filter(|_| is_settled)
                    && clients.is_served(&log, version).await
                {
                    break;
                }
                sleep(POLL).await;
            }
        }
    };
    let has_progressed = timeout(PROGRESS_TIME, progress).await.is_ok();
    cluster.judge.require(has_progressed, format_args!("{waiting} answers no call {when}"));
}

/// Requires that each command has crossed the links about once for each member.
fn count_bytes(cluster: &Cluster, clients: &Clients) {
    let members = cluster.servers.len() as u64;
    let commands = clients.bytes.load(Ordering::Relaxed);
    let allowed = members * (commands * 3 / 2 + OVERHEAD_BYTES * elapsed().as_secs());
    let sent = cluster.world.network.links().bytes;
    let excess = format_args!("{members} members send {sent} bytes for commands of {commands}");
    cluster.judge.require(sent <= allowed, excess);
}

/// Requires that heartbeats and reads cause no syncs, apart from a write of the node's events.
async fn count_idle_syncs(cluster: &Cluster, clients: &Clients) {
    let server = cluster.world.dice.pick(&cluster.servers);
    let syncs = || cluster.world.disks.of(server.name).syncs;
    sleep(2 * cluster.settings.call_timeout).await;
    let before = syncs();
    for _ in 0..20 {
        let is_read = clients.read(&server.log().expect("a calm run stops no member")).await;
        cluster.judge.require(is_read, "a read fails without faults");
        sleep(POLL).await;
    }
    let count = syncs() - before;
    cluster.judge.require(count <= 2, format_args!("20 reads cause {count} syncs"));
}
