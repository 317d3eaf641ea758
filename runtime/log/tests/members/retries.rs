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
