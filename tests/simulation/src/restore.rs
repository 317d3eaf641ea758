//! The restore of a whole cluster: all disks are lost, and the founders go back to a backup.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use evc_log::{CallError, Config, Failure, Log, RequestId, Start, StateMachine, StreamError};
use evc_store::fs;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::info;

use crate::clients::Clients;
use crate::judge::{Command, List};
use crate::servers::{Cluster, End, POLL};
use crate::world::{OFFICE, World};

/// The time for the restore, with all its crashes and calls.
const RESTORE_TIME: Duration = Duration::from_secs(300);

/// The number of requests after the backup.
const LOST_REQUESTS: usize = 2;

fn backup_path() -> PathBuf {
    Path::new(OFFICE).join("last backup")
}

/// Loses and restores a cluster that works. In the end, all its servers are down.
pub async fn cause(cluster: &Arc<Cluster>, clients: &Clients) {
    match timeout(RESTORE_TIME, restore(cluster, clients)).await {
        Ok(Ok(())) => cluster.judge.count("clusters restored"),
        Ok(Err(failure)) => cluster.judge.require(false, format_args!("a restore: {failure}")),
        Err(_) => cluster.judge.require(false, "a restored cluster answers no call"),
    }
}

async fn restore(cluster: &Arc<Cluster>, clients: &Clients) -> Result<(), Failure> {
    let Cluster { world, judge, servers, .. } = &**cluster;
    let past = Past::make(cluster, clients).await?;
    lose_disks(cluster).await;
    info!("== the founders restore {} commands", past.backup_index);
    judge.rewind(past.backup_index);
    let names: Vec<_> = servers.iter().map(|server| server.name).collect();
    let founders: Vec<_> = names.iter().map(|name| Founder::new(cluster, name, &names)).collect();
    let logs = start_all(&founders).await?;
    let log = world.dice.pick(&logs);
    past.retry(cluster, clients, &log).await;
    let new_cluster = insist(|| log.cluster_id()).await;
    judge.require(new_cluster != past.cluster, "a consumer cannot notice the restore");
    let resumed = insist(|| log.read(List::applied)).await + 1;

    log.backup(backup_path()).await?;
    stop_all(&logs).await?;
    let logs = start_all(&founders).await?;
    for log in &logs {
        let id = insist(|| log.cluster_id()).await;
        judge.require(id == new_cluster, "a consumer takes a restart for a restore");
        await_service(clients, log).await;
        match log.commands(resumed).next().await {
            Ok((_, command)) => judge.placed(command.id, resumed),
            Err(StreamError::Discarded { .. }) => {}
            Err(error) => judge.require(false, format_args!("a resumed stream fails: {error}")),
        }
    }

    let (name, log) = names.first().zip(logs.first()).expect("there are servers");
    log.stop().await?;
    found_second_cluster(cluster, name).await?;
    stop_all(&logs).await
}

/// Repeats a call until it succeeds.
async fn insist<T, F: Future<Output = Result<T, CallError>>>(call: impl Fn() -> F) -> T {
    loop {
        match call().await {
            Ok(result) => return result,
            Err(_) => sleep(POLL).await,
        }
    }
}

async fn await_service(clients: &Clients, log: &Log<List>) {
    while !clients.is_served(log, 0).await {
        sleep(POLL).await;
    }
}

/// A request that a client keeps.
struct Request {
    id: RequestId,
    command: Command,
}

impl Request {
    /// A new request, after a member has answered it.
    async fn make(clients: &Clients, log: &Log<List>) -> Self {
        let request = Self { id: insist(|| log.request_id()).await, command: clients.command(0) };
        request.index(log).await;
        request
    }

    /// Repeats the request until it has an index; `None` if it has expired.
    async fn index(&self, log: &Log<List>) -> Option<u64> {
        let attempt = || async {
            match log.propose_once(self.id, self.command.clone()).await {
                Ok((_, index)) | Err(CallError::AlreadyApplied { index }) => Ok(Some(index)),
                Err(CallError::Expired) => Ok(None),
                Err(error) => Err(error),
            }
        };
        insist(attempt).await
    }
}

/// The knowledge that clients have of the old cluster.
struct Past {
    cluster: u64,
    backup_index: u64,
    /// The last request before the backup, and those after it.
    kept: Request,
    lost: Vec<Request>,
}

impl Past {
    /// Makes the backup, and the requests around it.
    async fn make(cluster: &Cluster, clients: &Clients) -> Result<Self, Failure> {
        let mut running =
            cluster.servers.iter().filter(|it| !it.is_impaired() && !it.state().stays_down);
        let log = running.find_map(|server| server.log()).expect("the cluster has made progress");
        let kept = Request::make(clients, &log).await;
        fs::create_dir_all(Path::new(OFFICE)).expect("the disk of the office works");
        let backup_index = log.backup(backup_path()).await?;
        let mut lost = Vec::new();
        for _ in 0..LOST_REQUESTS {
            lost.push(Request::make(clients, &log).await);
        }
        Ok(Self { cluster: insist(|| log.cluster_id()).await, backup_index, kept, lost })
    }

    /// Retries the requests at a member of the new cluster, while that passes their indices.
    async fn retry(&self, cluster: &Cluster, clients: &Clients, log: &Log<List>) {
        let judge = &cluster.judge;
        for _ in 0..LOST_REQUESTS {
            for request in &self.lost {
                judge.require(request.index(log).await.is_none(), "a lost request is applied");
            }
            await_service(clients, log).await;
        }
        match self.kept.index(log).await {
            Some(index) => judge.placed(self.kept.command.id, index),
            None => judge.require(false, "a restore forgets a request of its backup"),
        }
    }
}

async fn lose_disks(cluster: &Cluster) {
    for server in &cluster.servers {
        server.state().stays_down = true;
        cluster.end(server, End::PowerLoss);
    }
    for server in &cluster.servers {
        while !server.is_down() {
            sleep(POLL).await;
        }
        let mut disk = cluster.world.disks.of(server.name);
        disk.erase();
        // A crash can interrupt a start only while that waits.
        disk.sync_millis = 20;
    }
}

/// A service that passes `Restore` at each start.
#[derive(Clone)]
struct Founder {
    cluster: Arc<Cluster>,
    name: &'static str,
    config: Config,
    /// Its state machine, if that has its own disk.
    list: Option<List>,
}

impl Founder {
    fn new(cluster: &Arc<Cluster>, name: &'static str, founders: &[&str]) -> Self {
        let lines: Vec<_> = founders.iter().map(|it| format!("{it} = \"{it}:6000\"")).collect();
        let text = format!("tls = false\n[locations]\n{}", lines.join("\n"));
        let config = Config::parse("restored.toml", &text).expect("the configuration is right");
        let list = cluster.world.dice.one_in(2).then(|| List::new(&cluster.judge, &Arc::default()));
        Self { cluster: Arc::clone(cluster), name, config, list }
    }

    async fn open(&self) -> Result<Log<List>, Failure> {
        let Cluster { judge, settings, .. } = &*self.cluster;
        let list = self.list.clone().unwrap_or_else(|| List::new(judge, &Arc::default()));
        let program = list.with_version(u32::MAX);
        let start = Start::Restore(backup_path());
        Log::open_with(&self.config, self.name, self.name, start, program, settings).await
    }

    /// Starts a member, which is killed or loses power within so many milliseconds.
    async fn crash(&self, millis: u64) -> Result<(), Failure> {
        let world = &self.cluster.world;
        let end = world.dice.pick(&[End::Kill, End::PowerLoss]);
        let lifetime = world.dice.millis(millis);
        let strike = async {
            sleep(lifetime).await;
            info!("== {}: {end:?}", self.name);
            world.set_off(self.name, true);
        };
        let open = async {
            match self.open().await {
                Err(_) if world.disks.of(self.name).is_off => Ok(None),
                opened => opened.map(Some),
            }
        };
        let ((), opened) = tokio::join!(strike, open);
        if let Some(log) = opened? {
            // A member may fail on a machine that is off.
            drop(log.stop().await);
        }
        world.set_off(self.name, false);
        if end == End::PowerLoss {
            world.disks.of(self.name).lose_power(&world.dice);
        }
        self.cluster.judge.count("crashes of restored founders");
        Ok(())
    }

    /// Starts a member that stays, after some that crash.
    async fn start(self) -> Result<Log<List>, Failure> {
        let World { dice, disks, .. } = &self.cluster.world;
        // Short lives hit the few syncs that make the folder.
        let is_new = disks.of(self.name).files().is_empty();
        for _ in 0..if is_new { dice.below(10) } else { 0 } {
            self.crash(dice.pick(&[10, 50, 50])).await?;
        }
        for _ in 0..dice.below(if is_new { 4 } else { 2 }) {
            self.crash(dice.pick(&[200, 1000])).await?;
        }
        self.open().await
    }
}

/// The members of some founders, in the order of their names.
async fn start_all(founders: &[Founder]) -> Result<Vec<Log<List>>, Failure> {
    let starts: JoinSet<_> = founders.iter().cloned().map(Founder::start).collect();
    let mut logs = starts.join_all().await.into_iter().collect::<Result<Vec<_>, _>>()?;
    logs.sort_by_key(|log| log.status().name);
    Ok(logs)
}

async fn stop_all(logs: &[Log<List>]) -> Result<(), Failure> {
    for log in logs {
        log.stop().await?;
    }
    Ok(())
}

/// Lets a server lose its disk, and restore the backup as the only founder. The other members have
/// to stop it, until the operator declares that this is intended.
async fn found_second_cluster(cluster: &Arc<Cluster>, name: &'static str) -> Result<(), Failure> {
    let Cluster { world, judge, .. } = &**cluster;
    world.disks.of(name).erase();
    let founder = Founder::new(cluster, name, &[name]);
    let stopped = timeout(RESTORE_TIME / 10, founder.open().await?.stopped()).await;
    let has_noticed = matches!(stopped, Ok(Err(Failure::SecondCluster { .. })));
    judge.require(has_noticed, "a second cluster goes on");
    world.disks.of(name).lose_power(&world.dice);
    let remembers = matches!(founder.open().await, Err(Failure::SecondCluster { .. }));
    judge.require(remembers, "a second cluster starts again");

    fs::File::create(&Path::new(name).join(name).join("intended")).expect("the disk works");
    let log = founder.open().await?;
    sleep(20 * POLL).await;
    log.stop().await
}
