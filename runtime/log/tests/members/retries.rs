//! Retries of requests.

use evc_log::{CallError, RequestId, Start};

use crate::cluster::{Cluster, List, Program};

#[tokio::test]
async fn a_retry_at_any_member_is_not_applied_and_not_streamed() {
    let mut cluster = Cluster::new(3);
    cluster.settings.snapshot_bytes = u64::MAX;
    let [first, second, third] = &cluster.trio().await;
    let id = first.request_id().await.unwrap();
    assert_eq!(first.propose_once(id, 10).await, Ok(1));
    for log in [first, second, third] {
        assert_eq!(log.propose_once(id, 10).await, Err(CallError::AlreadyApplied { index: 1 }));
    }
    assert_eq!(third.propose_once(third.request_id().await.unwrap(), 20).await, Ok(2));
    assert_eq!(second.read(List::all).await.unwrap(), [(1, 10), (2, 20)]);
    let mut stream = second.commands(1);
    assert_eq!([stream.next().await.unwrap(), stream.next().await.unwrap()], [(1, 10), (2, 20)]);
    assert_eq!(second.commands(2).next().await.unwrap(), (2, 20));
}

#[tokio::test]
async fn replies_survive_a_restart_and_a_restore() {
    let cluster = Cluster::new(1);
    let backup = cluster.folder.path().join("backup");
    let restored = Cluster::new(1);
    let restore = Start::Restore(backup.clone());
    for (cluster, start) in
        [(&cluster, Start::Found), (&cluster, Start::Existing), (&restored, restore)]
    {
        let log = cluster.start("s1", start, Program::new(0)).await.unwrap();
        for index in 1..=30_u64 {
            let id = RequestId::from_key(index.to_string());
            assert_eq!(log.propose_once(id, 0).await, Ok(index));
        }
        assert_eq!(log.backup(&backup).await.unwrap(), 30);
        log.stop().await.unwrap();
    }
}

#[tokio::test]
async fn the_retry_of_a_forgotten_request_is_refused() {
    let mut cluster = Cluster::new(1);
    cluster.settings.requests_max = 2;
    let log = cluster.open("s1", Program::new(0)).await.unwrap();
    let id = log.request_id().await.unwrap();
    for _ in 0..2 {
        assert_eq!(log.propose_once(id, 0).await, Ok(1));
        log.propose_once(log.request_id().await.unwrap(), 0).await.unwrap();
    }
    assert_eq!(log.propose_once(id, 0).await, Err(CallError::Expired));
}

#[tokio::test]
async fn a_request_that_a_restore_has_lost_stays_expired() {
    let cluster = Cluster::new(1);
    let backup = cluster.folder.path().join("backup");
    let old = cluster.open("s1", Program::new(0)).await.unwrap();
    let kept = old.request_id().await.unwrap();
    old.propose_once(kept, 0).await.unwrap();
    old.backup(&backup).await.unwrap();
    old.propose(0).await.unwrap();
    let lost = old.request_id().await.unwrap().to_string().parse().unwrap();

    let restored = Cluster::new(1);
    let log = restored.start("s1", Start::Restore(backup), Program::new(0)).await.unwrap();
    for index in 2..5 {
        assert_eq!(log.propose_once(lost, 0).await, Err(CallError::Expired));
        assert_eq!(log.propose_once(kept, 0).await, Ok(1));
        assert_eq!(log.propose_once(log.request_id().await.unwrap(), 0).await, Ok(index));
    }
    assert_ne!(log.cluster_id().await.unwrap(), old.cluster_id().await.unwrap());
    // A member with version 0.1.1 makes such identifiers.
    let unmarked = "5f0c1d7be2a94c03a1b86e7d90f2c4aa-4".parse().unwrap();
    assert_eq!(log.propose_once(unmarked, 0).await, Ok(5));
}

#[tokio::test]
async fn a_request_at_a_server_that_is_not_added_yet_does_not_expire() {
    let mut cluster = Cluster::new(2);
    cluster.settings.snapshot_bytes = u64::MAX;
    let joined = cluster.start("s2", Start::Join, List::<u32>::default()).await.unwrap();
    let address = cluster.config.places.pop().unwrap().address;
    let founder = cluster.list("s1").await;
    let attempt = joined.propose_once(founder.request_id().await.unwrap(), 7);
    let (reply, added) = tokio::join!(attempt, founder.add("s2", &address));
    added.unwrap();
    assert_eq!(reply, Ok(1));
    assert_eq!(joined.cluster_id().await.unwrap(), founder.cluster_id().await.unwrap());
}
