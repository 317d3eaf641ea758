//! A clean stop ends no call that its cluster can answer.

use std::time::Duration;

use evc_log::CallError;
use tokio::time::timeout;

use crate::cluster::{Cluster, List};

#[tokio::test]
async fn open_calls_get_their_results_at_a_leader_and_at_a_follower() {
    let cluster = Cluster::new(3);
    let [mut first, _second, _third] = cluster.trio().await;
    let mut applied = 0;
    for leader in ["s1", "s2"] {
        first.transfer(leader).await.unwrap();
        let proposals: Vec<_> = (0..100).map(|command| first.propose(command)).collect();
        let late = async { first.propose(0).await };
        let (read, stopped, late) = tokio::join!(biased; first.read(|_| ()), first.stop(), late);
        assert_eq!((read, late), (Ok(()), Err(CallError::Stopped)));
        stopped.unwrap();
        for proposal in proposals {
            applied += 1;
            assert_eq!(proposal.await, Ok(applied));
        }
        first = cluster.list("s1").await;
    }
    assert_eq!(first.read(List::all).await.unwrap().len(), 200);
}

#[tokio::test]
async fn an_open_removal_gets_its_result() {
    let cluster = Cluster::new(3);
    let [first, _second, _third] = cluster.trio().await;
    first.propose(0).await.unwrap();
    let (removed, stopped) = tokio::join!(biased; first.remove("s3"), first.stop());
    assert_eq!(removed, Ok(()));
    stopped.unwrap();
}

#[tokio::test]
async fn a_member_without_a_majority_stops_and_takes_calls_again_if_that_is_cancelled() {
    let cluster = Cluster::new(2);
    let first = cluster.list("s1").await;
    let waiting = first.propose(1);
    assert!(timeout(Duration::from_millis(1), first.stop()).await.is_err());
    let second = cluster.list("s2").await;
    assert_eq!((waiting.await, first.propose(2).await), (Ok(1), Ok(2)));

    second.stop().await.unwrap();
    let hopeless = first.propose(3);
    first.stop().await.unwrap();
    assert!(matches!(hopeless.await, Err(CallError::Unknown | CallError::Stopped)));
}
