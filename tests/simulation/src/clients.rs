//! Clients that write, read and follow commands at any member.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};

use evc_log::{CallError, Log, StateMachine};
use tokio::time::{Instant, sleep, timeout};

use crate::judge::List;
use crate::servers::{Cluster, POLL};

/// The calls of all clients.
pub struct Clients {
    cluster: Arc<Cluster>,
    /// The lengths from which a command gets its own.
    lengths: &'static [usize],
    commands: AtomicU32,
    /// The total length of the commands.
    pub bytes: AtomicU64,
}

impl Clients {
    pub fn new(cluster: Arc<Cluster>, lengths: &'static [usize]) -> Self {
        Self { cluster, lengths, commands: AtomicU32::new(0), bytes: AtomicU64::new(0) }
    }

    /// Runs one client.
    pub async fn run(self: Arc<Self>) {
        let dice = &self.cluster.world.dice;
        loop {
            sleep(dice.millis(dice.pick(&[0, 20, 400]))).await;
            let Some(log) = dice.pick(&self.cluster.servers).log() else {
                sleep(POLL).await;
                continue;
            };
            let begun = Instant::now();
            let has_succeeded = match dice.below(10) {
                0 => self.follow(&log).await,
                1..4 => self.read(&log).await,
                _ => self.write(&log).await,
            };
            // A member that stops first finishes the batch that it is applying.
            let is_timely = begun.elapsed() <= 2 * self.cluster.settings.call_timeout;
            let is_running = timeout(POLL / 100, log.stopped()).await.is_err();
            self.cluster.judge.require(is_timely || !is_running, "a call ignores its timeout");
            if !has_succeeded {
                sleep(POLL).await;
            }
        }
    }

    /// Proposes a new command, and returns whether it has a reply.
    pub async fn write(&self, log: &Log<List>) -> bool {
        let Cluster { judge, world, .. } = &*self.cluster;
        let id = self.commands.fetch_add(1, Ordering::Relaxed);
        let length = world.dice.pick(self.lengths);
        self.bytes.fetch_add(length as u64, Ordering::Relaxed);
        let before = judge.seen();
        match log.propose((id, "x".repeat(length))).await {
            Ok((answered, index)) => {
                judge.require(answered == id, format_args!("{id} gets the reply of {answered}"));
                judge.saw("a write", index, before + 1);
                judge.count("writes answered");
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

    /// Takes some recent commands from a stream, and returns whether it has them.
    async fn follow(&self, log: &Log<List>) -> bool {
        let Cluster { judge, world, .. } = &*self.cluster;
        let from = judge.seen().saturating_sub(world.dice.below(20) as u64).max(1);
        let mut stream = log.commands(from);
        for expected in from..from + 10 {
            let Ok(Ok((index, (id, _)))) = timeout(POLL, stream.next()).await else { return false };
            judge.require(index == expected, format_args!("a stream skips command {expected}"));
            judge.placed(id, index);
            judge.count("commands followed");
        }
        true
    }
}
