//! Old copies of data folders: a node that has forgotten what a peer has seen handles nothing.

use std::fs;
use std::path::Path;
use std::time::Duration;

use evc_runtime::Loc;
use tokio::net::TcpListener;
use tokio::time::sleep;

use super::data::{Folder, start};
use super::kit::{
    self, Running, Seen, client, config, config_with, exchange, msg, receive, send, within,
};
use crate::{Client, Config, Unready};

/// Replaces the folder of `a` in `to` by a copy of that in `from`, as `cp` does.
fn copy(from: &Path, to: &Path) {
    let copied = to.join("copied");
    fs::create_dir_all(&copied).unwrap();
    for entry in fs::read_dir(from.join("a")).unwrap() {
        let entry = entry.unwrap();
        if entry.file_name() != "reserve" {
            fs::copy(entry.path(), copied.join(entry.file_name())).unwrap();
        }
    }
    drop(fs::remove_dir_all(to.join("a")));
    fs::rename(copied, to.join("a")).unwrap();
}

/// The same as the snapshot of a volume does it: the folder does not show that it is a copy.
fn roll_back(from: &Path, to: &Path) {
    copy(from, to);
    drop(fs::remove_file(to.join("a/origin")));
}

/// Waits until a reason for not being ready applies to a node, or no longer applies.
async fn until(running: &Running, node: &str, reason: Unready, applies: bool) {
    within(async {
        while running.counters(node).readiness().has(reason) != applies {
            sleep(Duration::from_millis(2)).await;
        }
    })
    .await;
}

/// Starts `a`, and checks that it is excluded before its first event.
async fn assert_excluded(config: &Config, folder: &Path) {
    let a = start(config, folder, &["a"]).await;
    until(&a, "a", Unready::LostState, true).await;
    let counters = std::sync::Arc::clone(&a.tallies[&Loc::new("a")]);
    a.stop().await;
    assert_eq!(counters.events(), 0);
}

/// Lets `a` send messages to `b`, and waits until they have left or are lost.
async fn burst(client: &mut Client<kit::Messages>, count: i64) {
    send(client, "a", msg("burst", -count)).await;
    send(client, "a", msg("again", 0)).await;
    while receive(client).await != "a done 0" {}
}

#[tokio::test]
async fn an_old_copy_stays_refused_and_the_newest_one_comes_back() {
    let config = config();
    let [data, old, newest] = ["stays", "stays-old", "stays-newest"].map(Folder::new);
    let mut client = client(&config).await;
    let b = start(&config, &data.0, &["b"]).await;
    for (number, backup) in [(1, &old), (2, &newest)] {
        let a = start(&config, &data.0, &["a"]).await;
        exchange(&mut client, number).await;
        a.stop().await;
        copy(&data.0, &backup.0);
    }
    // The peer remembers across its own restart, and refuses each new attempt.
    b.kill().await;
    let b = start(&config, &data.0, &["b"]).await;
    for restore in [copy, roll_back] {
        restore(&old.0, &data.0);
        assert_excluded(&config, &data.0).await;
    }
    // The folder is marked, so no peer is needed.
    b.stop().await;
    assert_excluded(&config, &data.0).await;
    copy(&newest.0, &data.0);
    let both = start(&config, &data.0, &["a", "b"]).await;
    exchange(&mut client, 3).await;
    both.stop().await;
}

#[tokio::test]
async fn lost_messages_do_not_hide_that_a_snapshot_is_old() {
    let config = Config { has_lossy_links: true, ..config() };
    let [data, snapshot] = ["gaps", "gaps-snapshot"].map(Folder::new);
    let mut client = client(&config).await;
    let a = start(&config, &data.0, &["a"]).await;
    burst(&mut client, 3000).await;
    assert!(a.counters("a").count("lost: queue full") > 1000);
    copy(&data.0, &snapshot.0);
    let mut b = start(&config, &data.0, &["b"]).await;
    b.until(Seen::Reached(Loc::new("a"))).await;
    within(async {
        while b.counters("b").events() < 1024 {
            sleep(Duration::from_millis(2)).await;
        }
    })
    .await;
    exchange(&mut client, 1).await;
    a.kill().await;
    roll_back(&snapshot.0, &data.0);
    assert_excluded(&config, &data.0).await;
    b.stop().await;
}

#[tokio::test]
async fn a_snapshot_that_has_run_alone_is_excluded_when_its_peer_returns() {
    let config = config();
    let [data, snapshot] = ["alone", "alone-snapshot"].map(Folder::new);
    let mut client = client(&config).await;
    let both = start(&config, &data.0, &["a", "b"]).await;
    exchange(&mut client, 1).await;
    copy(&data.0, &snapshot.0);
    exchange(&mut client, 2).await;
    both.stop().await;
    roll_back(&snapshot.0, &data.0);
    // It counts more messages than the peer has seen.
    let a = start(&config, &data.0, &["a"]).await;
    burst(&mut client, 10).await;
    a.stop().await;
    let a = start(&config, &data.0, &["a"]).await;
    burst(&mut client, 10).await;
    let b = start(&config, &data.0, &["b"]).await;
    until(&a, "a", Unready::LostState, true).await;
    assert_eq!(b.counters("b").events(), 0);
    assert!(!b.counters("b").readiness().has(Unready::LostState));
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn a_folder_that_is_known_to_be_a_copy_waits_for_every_peer() {
    let config = config();
    let [data, moved] = ["waits", "waits-moved"].map(Folder::new);
    let mut client = client(&config).await;
    let both = start(&config, &data.0, &["a", "b"]).await;
    exchange(&mut client, 1).await;
    both.stop().await;
    if fs::metadata(&data.0).unwrap().created().is_err() {
        return eprintln!("skipped: this file system does not tell when a folder was created");
    }
    copy(&data.0, &moved.0);
    // The peer's address takes two inquiries, and answers neither.
    let silent = TcpListener::bind(kit::address(&config, "b")).await.unwrap();
    let a = start(&config, &moved.0, &["a"]).await;
    for _ in 0..2 {
        within(silent.accept()).await.unwrap();
    }
    assert!(a.counters("a").readiness().has(Unready::Unconfirmed));
    drop(silent);
    let b = start(&config, &data.0, &["b"]).await;
    exchange(&mut client, 2).await;
    b.stop().await;
    a.stop().await;
    // It is confirmed for good.
    let a = start(&config, &moved.0, &["a"]).await;
    burst(&mut client, 1).await;
    a.stop().await;
}

#[tokio::test]
async fn a_folder_of_another_cluster_does_not_exclude_running_nodes() {
    let config = config();
    let [ours, theirs] = ["ours", "theirs"].map(Folder::new);
    let mut client = client(&config).await;
    let both = start(&config, &theirs.0, &["a", "b"]).await;
    exchange(&mut client, 1).await;
    both.stop().await;
    let a = start(&config, &ours.0, &["a"]).await;
    let b = start(&config, &ours.0, &["b"]).await;
    exchange(&mut client, 2).await;
    a.stop().await;
    assert_excluded(&config, &theirs.0).await;
    let a = start(&config, &ours.0, &["a"]).await;
    exchange(&mut client, 3).await;
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn a_node_is_not_ready_while_its_peers_refuse_it() {
    let config = config_with("[parameters]\nsize = 1", "boot = false");
    let a = kit::start(&config, &["a"]).await;
    let mut other = config.clone();
    other.parameters[0].text = "2".into();
    let b = kit::start(&other, &["b"]).await;
    until(&b, "b", Unready::Refused, true).await;
    a.stop().await;
    until(&b, "b", Unready::Refused, false).await;
    b.stop().await;
}
