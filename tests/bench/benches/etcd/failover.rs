//! The time without answers after a fault of the leader.
//!
//! The load is an open loop: each write begins on schedule, on a new connection to a follower. So a
//! write that a system has lost with its leader delays no other one, and the result does not depend
//! on the timeout of a client.

use std::path::Path;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, interval, sleep, timeout};

use crate::clients::{Client, System, is_leader};
use crate::servers::{ELECTION_TIMEOUT, HEARTBEAT, Hardware, Servers};

/// The number of failovers of each system. Election timeouts are random, so a few say little.
const FAILOVERS: u32 = 30;

/// The time between the beginnings of two writes.
const WRITE_INTERVAL: Duration = Duration::from_millis(5);

/// The time after which a client gives a write up.
const WRITE_TIME_MAX: Duration = Duration::from_millis(100);

/// The time limit for a start and a failover.
const RUN_TIME_MAX: Duration = Duration::from_secs(30);

/// A fault of the leader.
#[derive(Clone, Copy, Debug)]
pub enum Fault {
    Kill,
    HungDisk,
}

/// The mean times of both systems, in milliseconds. Each failover has a new cluster.
pub async fn compare(fault: Fault, folder: &Path) -> [f64; 2] {
    let mut sums = [Duration::ZERO; 2];
    for round in 0..FAILOVERS {
        // The faults are spread evenly over the time between two heartbeats.
        let delay = HEARTBEAT + HEARTBEAT * round / FAILOVERS;
        for (system, sum) in System::compared().into_iter().zip(&mut sums) {
            let mut servers = Servers::start(system, Hardware::FailingDisks, folder);
            let gap = timeout(RUN_TIME_MAX, measure(system, &mut servers, fault, delay)).await;
            *sum += gap.unwrap_or_else(|_| {
                panic!("{system:?} has no failover after {fault:?}:\n{}", servers.logs())
            });
        }
    }
    sums.map(|sum| (sum / FAILOVERS).as_secs_f64() * 1e3)
}

/// The longest time between two answers, from before the fault until another leader answers.
async fn measure(system: System, servers: &mut Servers, fault: Fault, delay: Duration) -> Duration {
    for address in &servers.addresses {
        while !write(system, address).await {
            sleep(WRITE_INTERVAL).await;
        }
    }
    let leader = loop {
        match find_leader(&servers.metrics).await {
            Some(leader) => break leader,
            None => sleep(WRITE_INTERVAL).await,
        }
    };
    let [followers, metrics] = [&servers.addresses, &servers.metrics].map(|all| {
        let mut others = all.clone();
        others.remove(leader);
        others
    });
    let (sender, mut answers) = mpsc::unbounded_channel();
    // The load ends with this function.
    let mut tasks = JoinSet::new();
    tasks.spawn(load(system, followers, sender));
    let mut last = answers.recv().await.expect("the load goes on");
    sleep(delay).await;
    match fault {
        Fault::Kill => servers.kill(leader),
        Fault::HungDisk => servers.hang_disk(leader),
    }
    let mut longest = Duration::ZERO;
    let mut replaced = None;
    while replaced.is_none_or(|time| last < time) {
        let answer = answers.recv().await.expect("the load goes on");
        longest = longest.max(answer - last);
        last = answer;
        // Reading the metrics takes processor time, so it waits until the election may be over.
        if replaced.is_none() && longest > ELECTION_TIMEOUT / 2 {
            replaced = find_leader(&metrics).await.map(|_| Instant::now());
        }
    }
    longest
}

/// The place of a server that leads, among some addresses of metrics.
async fn find_leader(metrics: &[String]) -> Option<usize> {
    for (place, address) in metrics.iter().enumerate() {
        if is_leader(address).await.expect("a healthy server has metrics") {
            return Some(place);
        }
    }
    None
}

/// Writes at the servers in turn, and sends the time of each answer.
async fn load(system: System, addresses: Vec<String>, answers: mpsc::UnboundedSender<Instant>) {
    let mut ticks = interval(WRITE_INTERVAL);
    let mut writes = JoinSet::new();
    for address in addresses.into_iter().cycle() {
        ticks.tick().await;
        let answers = answers.clone();
        writes.spawn(async move {
            write(system, &address).await && answers.send(Instant::now()).is_ok()
        });
    }
}

/// Whether a write succeeds in time.
async fn write(system: System, address: &str) -> bool {
    let write = async { Client::connect(system, address).await?.write(0..1, 1).await };
    matches!(timeout(WRITE_TIME_MAX, write).await, Ok(Ok(())))
}
