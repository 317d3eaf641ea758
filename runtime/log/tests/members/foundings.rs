//! Founders that all lose their folders, while the members that have joined them go on.

use std::fs;
use std::time::Duration;

use evc_log::{ChangeError, Failure, Log, Start};
use tokio::time::timeout;

use crate::cluster::{Cluster, List};

type Member = Log<List<u32>>;

async fn found(cluster: &Cluster) -> Vec<Member> {
    let mut founders = Vec::new();
    for loc in cluster.config.internal() {
        founders.push(cluster.list(loc.name()).await);
    }
    founders
}

/// A cluster whose founders have lost their folders, and its other members, which are a majority.
async fn without_founders(count: usize) -> (Cluster, Vec<Member>) {
    let mut cluster = Cluster::new(2 * count + 1);
    let others = cluster.config.places.split_off(count);
    let founders = found(&cluster).await;
    let mut joined = Vec::new();
    for place in others {
        cluster.config.places.push(place.clone());
        joined.push(cluster.start(place.loc.name(), Start::Join, List::default()).await.unwrap());
        founders.first().unwrap().add(place.loc.name(), &place.address).await.unwrap();
        cluster.config.places.pop();
    }
    for founder in founders {
        founder.stop().await.unwrap();
        fs::remove_dir_all(cluster.folder.path().join(founder.status().name)).unwrap();
    }
    assert_eq!(joined.first().unwrap().propose(1).await, Ok(1));
    (cluster, joined)
}

async fn second_cluster_stops_until_it_is_intended(founders: usize) {
    let (cluster, joined) = without_founders(founders).await;
    for founder in found(&cluster).await {
        let stopped = timeout(Duration::from_secs(120), founder.stopped()).await.unwrap();
        assert!(matches!(stopped, Err(Failure::SecondCluster { .. })), "{stopped:?}");
        let restart = cluster.open(&founder.status().name, List::<u32>::default()).await;
        let Err(Failure::SecondCluster { folder, .. }) = restart else { panic!("it starts") };
        fs::write(folder.join("intended"), "").unwrap();
    }
    assert_eq!(found(&cluster).await.first().unwrap().propose(2).await, Ok(1));
    assert_eq!(joined.first().unwrap().propose(3).await, Ok(2));
}

#[tokio::test]
async fn the_second_cluster_of_one_founder_stops() {
    second_cluster_stops_until_it_is_intended(1).await;
}

#[tokio::test]
#[ignore = "long"]
async fn the_second_cluster_of_two_founders_stops() {
    second_cluster_stops_until_it_is_intended(2).await;
}

#[tokio::test]
async fn an_attempt_to_add_the_founder_of_another_cluster_does_not_stop_it() {
    let mut cluster = Cluster::new(2);
    let place = cluster.config.places.pop().unwrap();
    let first = cluster.list("s1").await;
    cluster.config.places = vec![place.clone()];
    let second = cluster.list("s2").await;
    second.propose(1).await.unwrap();
    let added = first.add("s2", &place.address).await;
    assert!(matches!(added, Err(ChangeError::Unreachable { .. })), "{added:?}");
    assert_eq!(second.propose(2).await, Ok(2));
    second.stop().await.unwrap();
}

#[tokio::test]
async fn one_returning_member_does_not_stop_a_cluster_that_was_restored_on_one_server() {
    let mut cluster = Cluster::new(3);
    let old = cluster.trio().await;
    old[0].propose(1).await.unwrap();
    let backup = cluster.folder.path().join("backup");
    old[0].backup(&backup).await.unwrap();
    for member in old {
        member.stop().await.unwrap();
    }
    fs::remove_dir_all(cluster.folder.path().join("s1")).unwrap();
    let stray = cluster.list("s2").await;
    cluster.config.places.truncate(1);
    let restored =
        cluster.start("s1", Start::Restore(backup), List::<u32>::default()).await.unwrap();

    // The stray dials at least once a second. On a slow machine, this only checks less.
    assert!(timeout(Duration::from_secs(3), restored.stopped()).await.is_err());
    assert_eq!(restored.propose(2).await, Ok(2));
    stray.stop().await.unwrap();
}
