//! A majority goes on without commands that one member has applied.

use std::fs;
use std::path::{Path, PathBuf};

use evc_log::{CallError, Failure};

use crate::cluster::{Cluster, List};

/// The files below a folder, with their contents.
fn files(folder: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let below = |path: PathBuf| {
        if path.is_dir() { files(&path) } else { vec![(path.clone(), fs::read(path).unwrap())] }
    };
    paths.flat_map(below).collect()
}

/// Puts old contents back as a snapshot of a volume does, so that the member cannot notice it.
fn roll_back(folder: &Path, old: &[(PathBuf, Vec<u8>)]) {
    for (path, _) in files(folder) {
        if old.iter().all(|(kept, _)| *kept != path) {
            fs::remove_file(path).unwrap();
        }
    }
    for (path, bytes) in old {
        fs::write(path, bytes).unwrap();
    }
}

#[tokio::test]
async fn a_member_whose_commands_a_leader_contradicts_stops() {
    let mut cluster = Cluster::new(3);
    cluster.settings.memory_bytes = 1 << 20;
    cluster.settings.snapshot_bytes = u64::MAX;
    let all = [cluster.list("s1").await, cluster.list("s2").await, cluster.list("s3").await];
    for log in &all {
        log.propose(0).await.unwrap();
    }
    for log in &all {
        log.stop().await.unwrap();
    }
    let folder = cluster.folder.path().join("s2");
    let old = files(&folder);

    let first = cluster.list("s1").await;
    let second = cluster.list("s2").await;
    for command in 1..50 {
        first.propose(command).await.unwrap();
    }
    second.stop().await.unwrap();
    first.stop().await.unwrap();
    roll_back(&folder, &old);

    // The other two write entries of a later term in the place of those commands.
    let second = cluster.list("s2").await;
    let third = cluster.list("s3").await;
    while third.status().term <= first.status().term + 1 {
        third.transfer("s2").await.unwrap();
        third.transfer("s3").await.unwrap();
    }
    third.propose(50).await.unwrap();
    second.stop().await.unwrap();

    // The member stops at each start, and answers no read from its own commands.
    for _ in 0..2 {
        let first = cluster.list("s1").await;
        assert_eq!(first.read(|_| ()).await, Err(CallError::Stopped));
        assert!(matches!(first.stopped().await, Err(Failure::Contradicted)));
        let refusal = cluster.open("s1", List::<u32>::default()).await.err().unwrap();
        assert!(matches!(refusal, Failure::Contradicted) && refusal.is_permanent());
        fs::remove_file(cluster.folder.path().join("s1/contradicted")).unwrap();
    }
    third.stop().await.unwrap();
}
