//! A member of a larger cluster repairs its snapshot and its segments.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_log::{Failure, Log, Start};
use tokio::time::sleep;

use crate::cluster::{Cluster, List};
use crate::files::{damages, files, write_folder};
use crate::metrics::Metrics;

/// Proposes commands until the member has a snapshot, and has removed its first segment.
async fn fill(log: &Log<List<u32>>, folder: &Path) {
    while !folder.join("snapshot").exists() || folder.join(format!("batches-{:020}", 1)).exists() {
        log.propose(7).await.unwrap();
    }
}

/// The snapshot and the segments in a folder.
fn archive(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let is_kept = |path: &PathBuf| {
        let name = path.file_name().unwrap().to_str().unwrap();
        name == "snapshot" || name.starts_with("batches-")
    };
    let mut paths: Vec<PathBuf> = paths.filter(is_kept).collect();
    paths.sort();
    paths
}

/// Flips a bit in a file, and returns the new content.
fn flip(path: &Path) -> Vec<u8> {
    let mut bytes = fs::read(path).unwrap();
    let middle = bytes.len() / 2;
    *bytes.get_mut(middle).unwrap() ^= 1;
    fs::write(path, &bytes).unwrap();
    bytes
}

/// A cluster of two with a snapshot, and segments before and after it. No further snapshot is due.
async fn settled_pair() -> (Cluster, [Log<List<u32>>; 2]) {
    let mut cluster = Cluster::new(2);
    let logs = [cluster.list("s1").await, cluster.list("s2").await];
    for (log, name) in logs.iter().zip(["s1", "s2"]) {
        fill(log, &cluster.folder.path().join(name)).await;
    }
    for log in logs {
        log.stop().await.unwrap();
    }
    cluster.settings.snapshot_bytes = u64::MAX;
    let logs = [cluster.list("s1").await, cluster.list("s2").await];
    let [first, second] = &logs;
    first.propose(8).await.unwrap();
    second.read(|_| ()).await.unwrap();
    (cluster, logs)
}

#[tokio::test]
async fn a_member_that_starts_with_a_damaged_archive_fetches_that_of_a_peer() {
    let (cluster, [first, second]) = settled_pair().await;
    let folder = cluster.folder.path().join("s1");
    let list = first.read(List::all).await.unwrap();
    first.stop().await.unwrap();
    let intact: Vec<_> =
        archive(&folder).into_iter().map(|it| (fs::read(&it).unwrap(), it)).collect();
    for (bytes, path) in &intact {
        for (damage, content) in damages(path, bytes, &[]) {
            for path in &archive(&folder) {
                fs::remove_file(path).unwrap();
            }
            for (bytes, path) in &intact {
                fs::write(path, bytes).unwrap();
            }
            content.map_or_else(|| fs::remove_file(path), |it| fs::write(path, it)).unwrap();
            let machine = List::<u32>::default();
            let restored = List(Arc::clone(&machine.0));
            cluster.open("s1", machine).await.unwrap().stop().await.unwrap();
            assert_eq!(restored.all(), list, "{} {damage}", path.display());
        }
    }
    assert_eq!(cluster.list("s1").await.propose(9).await, Ok(list.len() as u64 + 1));
    second.stop().await.unwrap();
}

#[tokio::test]
async fn a_repair_at_a_start_is_counted() {
    let (mut cluster, [first, _second]) = settled_pair().await;
    first.stop().await.unwrap();
    flip(&cluster.folder.path().join("s1/snapshot"));
    for repairs in [1.0, 0.0] {
        let (first, metrics) = Metrics::open(&mut cluster, List::<u32>::default()).await;
        assert_eq!(metrics.get("log_repairs_total").await, Some(repairs));
        first.stop().await.unwrap();
    }
}

#[tokio::test]
async fn a_damaged_archive_stays_if_no_peer_answers() {
    let (mut cluster, logs) = settled_pair().await;
    for log in logs {
        log.stop().await.unwrap();
    }
    let snapshot = cluster.folder.path().join("s1/snapshot");
    let damaged = flip(&snapshot);
    cluster.settings.call_timeout = Duration::from_millis(1);
    let opened = cluster.open("s1", List::<u32>::default()).await;
    assert!(matches!(&opened, Err(failure) if !failure.is_permanent()));
    assert!(matches!(opened, Err(Failure::File { path, .. }) if path == snapshot));
    assert_eq!(fs::read(snapshot).unwrap(), damaged);
}

#[tokio::test]
async fn a_running_member_replaces_damaged_files_by_a_new_snapshot() {
    let (mut cluster, [first, second]) = settled_pair().await;
    let folder = cluster.folder.path().join("s1");
    first.stop().await.unwrap();
    cluster.settings.scrub_interval = Duration::from_millis(20);
    let (first, metrics) = Metrics::open(&mut cluster, List::<u32>::default()).await;
    first.propose(9).await.unwrap();
    for path in [archive(&folder).remove(0), folder.join("snapshot")] {
        let damaged = flip(&path);
        while fs::read(&path).is_ok_and(|bytes| bytes == damaged) {
            sleep(Duration::from_millis(5)).await;
        }
    }
    assert!(metrics.get("log_repairs_total").await >= Some(1.0));
    let list = first.read(List::all).await.unwrap();
    first.stop().await.unwrap();
    second.stop().await.unwrap();
    let machine = List::<u32>::default();
    let restored = List(Arc::clone(&machine.0));
    cluster.open("s1", machine).await.unwrap();
    assert_eq!(restored.all(), list);
}

#[tokio::test]
async fn a_new_member_catches_up_although_the_snapshot_of_the_leader_is_damaged() {
    let mut cluster = Cluster::new(2);
    let all = cluster.config.clone();
    cluster.config.places.pop();
    let folder = cluster.folder.path().join("s1");
    let leader = cluster.list("s1").await;
    fill(&leader, &folder).await;
    leader.stop().await.unwrap();
    cluster.settings.snapshot_bytes = u64::MAX;
    cluster.settings.memory_bytes = 1;
    let leader = cluster.list("s1").await;
    leader.propose(8).await.unwrap();
    flip(&folder.join("snapshot"));
    cluster.config = all;
    let joined = cluster.start("s2", Start::Join, List::<u32>::default()).await.unwrap();
    leader.add("s2", &cluster.config.named("s2").unwrap().address).await.unwrap();
    assert_eq!(joined.read(List::all).await, leader.read(List::all).await);
}

/// A power loss takes the last commit from the node and from the archive, but not from a state
/// machine with its own disk.
#[tokio::test]
async fn a_state_machine_may_have_commands_whose_commits_the_node_has_lost() {
    let mut cluster = Cluster::new(2);
    cluster.settings.snapshot_bytes = u64::MAX;
    let disk = Arc::new(Mutex::default());
    let first = cluster.open("s1", List::<u32>(Arc::clone(&disk))).await.unwrap();
    let second = cluster.list("s2").await;
    for command in 0..3 {
        first.propose(command).await.unwrap();
    }
    let folder = cluster.folder.path().join("s1");
    let mut unsynced = files(&folder);
    unsynced.retain(|path, _| !path.to_str().unwrap().starts_with("batches-"));
    first.stop().await.unwrap();
    second.stop().await.unwrap();
    write_folder(&folder, &unsynced);
    let foreign = List(Arc::new(Mutex::new((1..=4).map(|index| (index, 9_u32)).collect())));
    let refused = cluster.open("s1", foreign).await;
    assert!(matches!(refused, Err(Failure::MachineAhead { applied: 4, .. })));
    let first = cluster.open("s1", List::<u32>(disk)).await.unwrap();
    assert_eq!(first.local_backup(cluster.folder.path().join("backup")).await.unwrap(), 3);
}

#[tokio::test]
async fn a_member_whose_snapshot_has_no_hash_adopts_and_stores_that_of_a_peer() {
    let (cluster, [first, _second]) = settled_pair().await;
    first.stop().await.unwrap();
    // The trailer has 8 bytes each for its record, the origin and the hash.
    let path = cluster.folder.path().join("s1/snapshot");
    let bytes = fs::read(&path).unwrap();
    let (released, _) = bytes.split_last_chunk::<24>().unwrap();
    fs::write(&path, released).unwrap();
    let _first = cluster.list("s1").await;
    while fs::read(&path).unwrap() == released {
        sleep(Duration::from_millis(5)).await;
    }
    let bytes = fs::read(&path).unwrap();
    assert!(bytes.last_chunk::<16>().unwrap().starts_with(&0_u64.to_be_bytes()));
}
