//! Members that have applied different commands with the same terms and indices.

use std::fs;
use std::net::TcpListener;
use std::time::Duration;

use evc_log::{CallError, Failure, Log, StreamError};
use tokio::time::{sleep, timeout};

use crate::cluster::{Cluster, List};
use crate::metrics::Metrics;

const RIGHT: [(u64, u32); 3] = [(1, 1), (2, 1), (3, 1)];

/// A stopped cluster whose member `s1` has another first command than the others.
async fn diverged() -> Cluster {
    let mut cluster = Cluster::new(3);
    cluster.settings.snapshot_bytes = u64::MAX;
    let logs = cluster.trio().await;
    for log in &logs {
        log.propose(1).await.unwrap();
    }
    for log in &logs {
        log.read(|_| ()).await.unwrap();
    }
    for log in &logs {
        log.stop().await.unwrap();
    }
    forge(&cluster, "s1", 2);
    cluster
}

/// Replaces the first command of a stopped member, with a valid checksum.
fn forge(cluster: &Cluster, name: &str, command: u8) {
    // The first record has its length, its checksum, and a batch that ends with the command.
    let path = cluster.folder.path().join(format!("{name}/batches-{:020}", 1));
    let mut bytes = fs::read(&path).unwrap();
    let (length, rest) = bytes.split_first_chunk_mut::<4>().unwrap();
    let (checksum, rest) = rest.split_first_chunk_mut::<4>().unwrap();
    let batch = rest.get_mut(..u32::from_be_bytes(*length) as usize).unwrap();
    *batch.last_mut().unwrap() = command;
    *checksum = crc32fast::hash(&[&1_u64.to_be_bytes(), &length[..], batch].concat()).to_be_bytes();
    fs::write(path, bytes).unwrap();
}

/// Waits until a member refuses a backup, because a peer differs.
async fn await_dispute(cluster: &Cluster, log: &Log<List<u32>>) {
    loop {
        match log.local_backup(cluster.folder.path().join("backup")).await {
            Ok(_) => sleep(Duration::from_millis(10)).await,
            Err(why) => return assert!(why.to_string().contains("no majority confirms"), "{why}"),
        }
    }
}

/// Requires that a member neither answers nor stops, although it has a leader.
async fn assert_waits(log: &Log<List<u32>>) {
    let mut leaders = log.leaders();
    while leaders.next().await.unwrap().leader.is_none() {}
    assert_eq!(log.read(List::all).await, Err(CallError::NotSent));
    assert_eq!(log.propose(4).await, Err(CallError::NotSent));
}

#[tokio::test]
async fn an_outvoted_member_answers_nothing_and_starts_no_more() {
    let cluster = diverged().await;
    let others = [cluster.list("s2").await, cluster.list("s3").await];
    let first = cluster.list("s1").await;
    assert_eq!(first.read(List::all).await, Err(CallError::Stopped));
    assert!(matches!(first.stopped().await, Err(Failure::Diverged { .. })));
    for log in &others {
        assert_eq!(log.read(List::all).await.unwrap(), RIGHT);
    }
    for log in &others {
        log.stop().await.unwrap();
    }
    let failure = cluster.open("s1", List::<u32>::default()).await.err();
    assert!(matches!(failure, Some(Failure::Diverged { peer }) if peer == "s2"));

    // The operator can still get its commands.
    fs::remove_file(cluster.folder.path().join("s1/diverged")).unwrap();
    let alone = cluster.list("s1").await;
    assert_eq!(alone.local_backup(cluster.folder.path().join("backup")).await.unwrap(), 3);
}

#[tokio::test]
async fn two_members_that_differ_wait_until_a_third_decides() {
    let mut cluster = diverged().await;
    let hung = TcpListener::bind(&cluster.config.named("s3").unwrap().address).unwrap();
    cluster.settings.call_timeout = Duration::from_millis(100);
    let (first, metrics) = Metrics::open(&mut cluster, List::default()).await;
    let second = cluster.list("s2").await;
    for log in [&first, &second] {
        assert_waits(log).await;
        await_dispute(&cluster, log).await;
    }
    assert_eq!(metrics.get("log_disputes_total").await, Some(1.0));
    let mut commands = first.commands(1);
    timeout(cluster.settings.call_timeout, commands.next()).await.unwrap_err();

    drop(hung);
    let _third = cluster.list("s3").await;
    assert!(matches!(first.stopped().await, Err(Failure::Diverged { .. })));
    assert!(matches!(commands.next().await, Err(StreamError::Stopped)));
    loop {
        match second.read(List::all).await {
            Err(CallError::NotSent | CallError::Behind) => {}
            list => break assert_eq!(list.unwrap(), RIGHT),
        }
    }
    assert!(!cluster.folder.path().join("s2/disputed").exists());
}

#[tokio::test]
async fn two_members_with_different_wrong_commands_do_not_outvote_the_third() {
    let mut cluster = diverged().await;
    forge(&cluster, "s2", 3);
    cluster.settings.call_timeout = Duration::from_millis(100);
    let [_first, _second, third] = cluster.trio().await;
    await_dispute(&cluster, &third).await;
    assert_waits(&third).await;
    third.stop().await.unwrap();
}

/// A cluster with a tie between `s1` and `s2`. The stopped member `s3` needs the archive of a peer.
async fn tie() -> (Cluster, [Log<List<u32>>; 2]) {
    let mut cluster = diverged().await;
    cluster.settings.call_timeout = Duration::from_millis(100);
    let disputing = [cluster.list("s1").await, cluster.list("s2").await];
    for log in &disputing {
        await_dispute(&cluster, log).await;
    }
    fs::write(cluster.folder.path().join("s3/snapshot"), "damage").unwrap();
    (cluster, disputing)
}

async fn assert_no_repair(cluster: &Cluster) {
    let failure = cluster.open("s3", List::<u32>::default()).await.err();
    assert!(matches!(failure, Some(Failure::File { .. })), "{failure:?}");
}

#[tokio::test]
async fn a_member_in_a_dispute_repairs_no_peer() {
    let (cluster, _disputing) = tie().await;
    assert_no_repair(&cluster).await;
}

#[tokio::test]
async fn a_dispute_outlasts_a_restart_of_the_peer() {
    let (mut cluster, [first, second]) = tie().await;
    second.stop().await.unwrap();
    // The repair goes on for several rounds of the audit.
    cluster.settings.call_timeout = Duration::from_secs(1);
    assert_no_repair(&cluster).await;
    let second = cluster.list("s2").await;
    for log in [&first, &second] {
        log.local_backup(cluster.folder.path().join("backup")).await.unwrap_err();
    }
}

#[tokio::test]
async fn a_dispute_outlasts_a_restart_of_the_member_until_the_operator_ends_it() {
    let (mut cluster, disputing) = tie().await;
    for log in &disputing {
        log.stop().await.unwrap();
    }
    let first = cluster.list("s1").await;
    let refusal = first.local_backup(cluster.folder.path().join("backup")).await.unwrap_err();
    assert!(refusal.to_string().contains("the file `disputed`"), "{refusal}");
    assert_no_repair(&cluster).await;
    first.stop().await.unwrap();

    fs::remove_file(cluster.folder.path().join("s2/disputed")).unwrap();
    cluster.settings.call_timeout = Duration::from_secs(120);
    let _second = cluster.list("s2").await;
    let third = cluster.list("s3").await;
    assert_eq!(third.read(List::all).await.unwrap(), RIGHT);
    assert!(matches!(cluster.list("s1").await.stopped().await, Err(Failure::Diverged { .. })));
}
