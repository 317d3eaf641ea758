//! Clients that write, read and follow commands at any member.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

use evc_log::{CallError, Log, RequestId, StateMachine, StreamError};
use tokio::time::{Instant, sleep, timeout};

use crate::judge::{Command, List};
use crate::servers::{Cluster, POLL};
use crate::world::World;

/// The calls of all clients.
pub struct Clients {
    cluster: Arc<Cluster>,
    /// The lengths from which a command gets its own.
    lengths: &'static [usize],
    /// Whether some commands have request identifiers.
    retries: bool,
    commands: AtomicU32,
    /// The total length of the commands.
    pub bytes: AtomicU64,
}

impl Clients {
    pub fn new(cluster: Arc<Cluster>, lengths: &'static [usize]) -> Self {
        let retries = cluster.world.dice.one_in(2);
        Self { cluster, lengths, retries, commands: AtomicU32::new(0), bytes: AtomicU64::new(0) }
    }

    /// Runs one client.
    pub async fn run(self: Arc<Self>) {
        let dice = &self.cluster.world.dice;
        loop {
            sleep(dice.millis(dice.pick(&[0, 20, 400]))).await;
            let server = dice.pick(&self.cluster.servers);
            let Some(log) = server.log() else {
                sleep(POLL).await;
                continue;
            };
            let before = self.cluster.judge.seen();
            if self.retries
                && dice.one_in(4)
                && let Some(Ok(request)) = dice.may_cancel(log.request_id()).await
            {
                self.retry(request, before).await;
                continue;
            }
            let newest = server.state().version;
            let version = if dice.one_in(20) { newest } else { log.status().command_version };
            let begun = Instant::now();
            let has_succeeded = match dice.below(10) {
                0 => dice.may_cancel(self.follow(&log)).await,
                1..4 => dice.may_cancel(self.read(&log)).await,
                _ => dice.may_cancel(self.write(&log, version)).await,
            };
            // A member that stops first finishes the batch that it is applying.
            let is_timely = begun.elapsed() <= 2 * self.cluster.settings.call_timeout;
            let is_running = timeout(POLL / 100, log.stopped()).await.is_err();
            self.cluster.judge.require(is_timely || !is_running, "a call ignores its timeout");
            if has_succeeded != Some(true) {
                sleep(POLL).await;
            }
        }
    }

    pub fn command(&self, version: u32) -> Command {
        let length = self.cluster.world.dice.pick(self.lengths);
        self.bytes.fetch_add(length as u64, Ordering::Relaxed);
        let id = self.commands.fetch_add(1, Ordering::Relaxed);
        Command { id, version, padding: "x".repeat(length), script: None }
    }

    /// Makes some attempts of one request at any members, also after a success, and without waiting
    /// for all results. Its identifier follows the command `before`.
    async fn retry(&self, request: RequestId, before: u64) {
        let Cluster { judge, world: World { dice, .. }, servers, settings } = &*self.cluster;
        let command = self.command(0);
        for _ in 0..3 {
            sleep(dice.millis(dice.pick(&[0, 0, 1000]))).await;
            let Some(log) = dice.pick(servers).log() else { continue };
            self.bytes.fetch_add(command.padding.len() as u64, Ordering::Relaxed);
            let attempt = log.propose_once(request, command.clone());
            match timeout(dice.millis(dice.pick(&[10, 3000])), attempt).await {
                Ok(Ok((_, index)) | Err(CallError::AlreadyApplied { index })) => {
                    judge.placed(command.id, index);
                    judge.saw("a request", index, before + 1);
                    judge.count("attempts of requests answered");
                }
                Ok(Err(CallError::Expired)) => {
                    let is_old = judge.length() > before + u64::from(settings.requests_max);
                    judge.require(is_old, "a recent request has expired");
                    judge.count("attempts of requests expired");
                }
                Ok(Err(_)) | Err(_) => judge.count("attempts of requests failed"),
            }
        }
    }

    /// Proposes a new command of a version, and returns whether it has a reply.
    pub async fn write(&self, log: &Log<List>, version: u32) -> bool {
        let judge = &self.cluster.judge;
        let command = self.command(version);
        let id = command.id;
        let before = judge.seen();
        match log.propose(command).await {
            Ok((answered, index)) => {
                judge.require(answered == id, format_args!("{id} gets the reply of {answered}"));
                judge.saw("a write", index, before + 1);
                judge.count(if version == 0 {
                    "writes answered"
                } else {
                    "writes answered after upgrades"
                });
                return true;
            }
            Err(CallError::Unknown) => judge.count("writes with an unknown outcome"),
            Err(_) => {
                judge.settle(id);
                judge.count("writes refused");
            }
        }
        false
    }

    /// Reads the number of commands, and returns whether that has succeeded.
    pub async fn read(&self, log: &Log<List>) -> bool {
        let judge = &self.cluster.judge;
        let before = judge.seen();
        let Ok(index) = log.read(List::applied).await else { return false };
        judge.saw("a read", index, before);
        judge.count("reads answered");
        true
    }

    /// Whether a member answers a write of a version and a read, and streams the last command,
    /// unless a snapshot has replaced it.
    pub async fn is_served(&self, log: &Log<List>, version: u32) -> bool {
        self.write(log, version).await
            && self.read(log).await
            && matches!(
                log.commands(self.cluster.judge.seen()).next().await,
                Ok(_) | Err(StreamError::Discarded { .. })
            )
    }

    /// Takes some recent commands from a stream, and returns whether it has them.
    async fn follow(&self, log: &Log<List>) -> bool {
        let Cluster { judge, world, .. } = &*self.cluster;
        let from = judge.seen().saturating_sub(world.dice.below(20) as u64).max(1);
        let mut stream = log.commands(from);
        for expected in from..from + 10 {
            let Ok(Ok((index, Command { id, .. }))) = timeout(POLL, stream.next()).await else {
                return false;
            };
            judge.require(index == expected, format_args!("a stream skips command {expected}"));
            judge.placed(id, index);
            judge.count("commands followed");
        }
        true
    }
}
