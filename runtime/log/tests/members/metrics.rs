//! The metrics of a member. Those of repairs and disputes are tested with these faults.

use std::io::{self, Read, Write};
use std::time::Duration;

use evc_cluster::Addresses;
use evc_log::{Log, StateMachine, WriteTo};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep};

use crate::cluster::{Cluster, List};

/// The address of the metrics of the member `s1`.
pub struct Metrics(String);

impl Metrics {
    /// Starts `s1` with metrics.
    pub async fn open<M: StateMachine>(cluster: &mut Cluster, machine: M) -> (Log<M>, Self) {
        let addresses = Addresses::fresh("metrics = \"127.0.0.1:1\"").unwrap();
        cluster.settings.metrics = addresses.of("metrics").map(str::to_owned);
        let log = cluster.open("s1", machine).await.unwrap();
        (log, Self(cluster.settings.metrics.take().unwrap()))
    }

    /// The value of a metric with at most one sample.
    pub async fn get(&self, name: &str) -> Option<f64> {
        let mut stream = TcpStream::connect(&self.0).await.unwrap();
        stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").await.unwrap();
        let mut page = String::new();
        stream.read_to_string(&mut page).await.unwrap();
        let mut samples = page.lines().filter(|line| line.starts_with(&format!("evc_{name}{{")));
        let (_, value) = samples.next()?.rsplit_once(' ').unwrap();
        assert_eq!(samples.next(), None);
        Some(value.parse().unwrap())
    }

    /// Waits until a metric satisfies a condition.
    async fn until(&self, name: &str, holds: impl Fn(Option<f64>) -> bool) {
        for _ in 0..6000 {
            if holds(self.get(name).await) {
                return;
            }
            sleep(Duration::from_millis(10)).await;
        }
        panic!("{name} stays at {:?}", self.get(name).await);
    }
}

#[tokio::test]
async fn each_write_is_timed_with_its_sync() {
    let mut cluster = Cluster::new(1);
    let (log, metrics) = Metrics::open(&mut cluster, List::<u32>::default()).await;
    for commits in 1..=3 {
        let syncs = metrics.get("sync_seconds_count").await;
        log.propose(7).await.unwrap();
        assert_eq!(metrics.get("log_commit_seconds_count").await, Some(commits.into()));
        metrics.until("sync_seconds_count", |now| now > syncs).await;
    }
    assert_eq!(metrics.get("log_commit_pending_seconds").await, Some(0.0));
    for name in ["log_repairs_total", "log_disputes_total", "log_failed_snapshots_total"] {
        assert_eq!(metrics.get(name).await, Some(0.0), "{name}");
    }
}

#[tokio::test]
async fn the_last_contact_with_a_peer_ages_until_it_is_heard_or_removed() {
    const CONTACT: &str = "last_contact_seconds";
    let mut cluster = Cluster::new(2);
    let (first, metrics) = Metrics::open(&mut cluster, List::<u32>::default()).await;
    metrics.until(CONTACT, |age| age > Some(0.2)).await;
    let started = Instant::now();
    let _second = cluster.list("s2").await;
    first.propose(7).await.unwrap();
    assert!(metrics.get(CONTACT).await.unwrap() <= started.elapsed().as_secs_f64());
    first.remove("s2").await.unwrap();
    metrics.until(CONTACT, |age| age.is_none()).await;
}

/// A state machine whose snapshots cannot be written.
struct Unwritable;

impl WriteTo for Unwritable {
    fn write_to(self, _: &mut dyn Write) -> io::Result<()> {
        Err(io::ErrorKind::StorageFull.into())
    }
}

impl StateMachine for Unwritable {
    type Command = String;
    type Reply = ();
    type Snapshot = Self;

    fn apply(&mut self, _: u64, _: String) -> io::Result<()> {
        Ok(())
    }

    fn snapshot(&mut self) -> io::Result<Self> {
        Ok(Self)
    }

    fn restore(&mut self, _: u64, _: &mut dyn Read) -> io::Result<()> {
        unreachable!("there is no snapshot")
    }
}

#[tokio::test]
async fn a_failed_snapshot_is_counted() {
    let mut cluster = Cluster::new(1);
    let (log, metrics) = Metrics::open(&mut cluster, Unwritable).await;
    log.propose("a".repeat(cluster.settings.snapshot_bytes as usize)).await.unwrap();
    metrics.until("log_failed_snapshots_total", |count| count >= Some(1.0)).await;
}
