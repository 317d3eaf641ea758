//! Members that have applied different commands with the same terms and indices.

use std::fs;
use std::time::Duration;

use evc_log::{CallError, Failure};

use crate::cluster::{Cluster, List};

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
    // The first record has its length, its checksum, and a batch that ends with the command.
    let path = cluster.folder.path().join(format!("s1/batches-{:020}", 1));
    let mut bytes = fs::read(&path).unwrap();
    let (length, rest) = bytes.split_first_chunk_mut::<4>().unwrap();
    let (checksum, rest) = rest.split_first_chunk_mut::<4>().unwrap();
    let batch = rest.get_mut(..u32::from_be_bytes(*length) as usize).unwrap();
    *batch.last_mut().unwrap() = 2;
    *checksum = crc32fast::hash(&[&1_u64.to_be_bytes(), &length[..], batch].concat()).to_be_bytes();
    fs::write(path, bytes).unwrap();
    cluster
}

#[tokio::test]
async fn the_member_that_differs_from_the_majority_stops_at_each_start() {
    let cluster = diverged().await;
    let others = [cluster.list("s2").await, cluster.list("s3").await];
    for _ in 0..2 {
        let stopped = cluster.list("s1").await.stopped().await;
        assert!(matches!(stopped, Err(Failure::Diverged { .. })), "{stopped:?}");
    }
    for log in &others {
        assert_eq!(log.read(List::all).await.unwrap(), [(1, 1), (2, 1), (3, 1)]);
    }
}

#[tokio::test]
async fn of_two_members_that_differ_one_stops_if_no_third_decides() {
    let mut cluster = diverged().await;
    let _patient = cluster.list("s1").await;
    cluster.settings.call_timeout = Duration::from_millis(100);
    let second = cluster.list("s2").await;
    assert!(matches!(second.stopped().await, Err(Failure::Diverged { peer }) if peer == "s1"));
    assert_eq!(second.propose(4).await, Err(CallError::Stopped));
}
