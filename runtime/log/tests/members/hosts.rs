//! Operators name hosts, and the roster names members.

use std::fs;
use std::time::Duration;

use evc_log::{ChangeError, Failure, Log, Start};
use tokio::time::sleep;

use crate::cluster::{Cluster, List};

type Member = Log<List<u32>>;

async fn start(cluster: &Cluster, host: &str, start: Start) -> Result<Member, Failure> {
    cluster.start(host, start, List::default()).await
}

fn address(cluster: &Cluster, host: &str) -> String {
    cluster.config.named(host).unwrap().address.clone()
}

async fn lose_disk(cluster: &Cluster, host: &str, member: Member) {
    member.stop().await.unwrap();
    fs::remove_dir_all(cluster.folder.path().join(host)).unwrap();
}

async fn join(cluster: &Cluster, host: &str, adder: &Member) -> Member {
    let joined = start(cluster, host, Start::Join).await.unwrap();
    adder.add(host, &address(cluster, host)).await.unwrap();
    joined
}

async fn replace(cluster: &Cluster, host: &str, old: Member, adder: &Member) -> Member {
    let name = old.status().name;
    lose_disk(cluster, host, old).await;
    adder.remove(&name).await.unwrap();
    join(cluster, host, adder).await
}

/// Waits until the status of `member` has what a read has seen.
async fn await_members(member: &Member, count: usize) {
    while member.status().members.len() != count {
        sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test]
async fn the_name_of_a_host_never_removes_a_member_that_has_joined() {
    let cluster = Cluster::new(3);
    let [first, _second, third] = cluster.trio().await;
    first.propose(1).await.unwrap();
    let successor = replace(&cluster, "s3", third, &first).await;
    let name = successor.status().name;

    let refusal = first.remove("s3").await.unwrap_err();
    assert!(matches!(refusal, ChangeError::FullNameNeeded { is_founder_removed: true, .. }));
    assert!(refusal.to_string().ends_with(&format!("the host `s3` has `{name}`")), "{refusal}");
    assert_eq!(first.transfer("s3").await, Ok(()));

    let _third = replace(&cluster, "s3", successor, &first).await;
    assert_eq!(first.remove(&name).await, Ok(()), "a removal can be repeated");
    await_members(&first, 3).await;
}

#[tokio::test]
async fn a_cluster_whose_majority_has_joined_starts_at_new_addresses_each_time() {
    let mut cluster = Cluster::new(3);
    let [first, second, third] = cluster.trio().await;
    first.propose(0).await.unwrap();
    let second = replace(&cluster, "s2", second, &first).await;
    let third = replace(&cluster, "s3", third, &first).await;
    let mut members = [first, second, third];
    for round in 1..=3 {
        for member in &members {
            member.propose(round).await.unwrap();
        }
        for member in &members {
            member.stop().await.unwrap();
        }
        // The last start has the same configuration as the one before.
        if round < 3 {
            cluster.config = Cluster::new(3).config;
        }
        members = cluster.trio().await;
    }
    assert_eq!(members[0].propose(4).await, Ok(11));
}

#[tokio::test]
async fn a_member_that_was_added_at_another_address_than_the_listed_one_is_found_after_a_start() {
    let mut cluster = Cluster::new(2);
    let outdated = cluster.config.clone();
    let [first, second] = [cluster.list("s1").await, cluster.list("s2").await];
    first.remove("s2").await.unwrap();
    lose_disk(&cluster, "s2", second).await;
    cluster.config.places[1].address = address(&Cluster::new(1), "s1");
    let moved_address = address(&cluster, "s2");
    let second = join(&cluster, "s2", &first).await;
    first.stop().await.unwrap();

    cluster.config = outdated;
    let first = cluster.list("s1").await;
    assert_eq!(first.propose(1).await, Ok(1));
    let name = second.status().name;
    while first.status().member(&name).and_then(|it| it.address.as_ref()) != Some(&moved_address) {
        sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test]
async fn adding_a_founder_again_moves_it() {
    let mut cluster = Cluster::new(3);
    let [first, second, third] = cluster.trio().await;
    third.propose(1).await.unwrap();
    third.stop().await.unwrap();
    let outdated = cluster.config.clone();
    cluster.config.places[2].address = address(&Cluster::new(1), "s1");
    let third = cluster.list("s3").await;
    assert_eq!(first.add("s3", &address(&cluster, "s3")).await, Ok("s3".to_owned()));
    first.reload(&outdated).unwrap();
    // A change of members waits for a new status, even if it has nothing to do.
    first.remove("s9").await.unwrap_err();
    assert_eq!(first.status().member("s3").unwrap().address, Some(address(&cluster, "s3")));
    second.stop().await.unwrap();
    assert_eq!(third.propose(2).await, Ok(2));
}

#[tokio::test]
async fn a_start_refuses_a_folder_with_which_it_can_neither_join_nor_found() {
    let assert_refuses = |started: Result<Member, Failure>, reason: &str| {
        let failure = started.err().expect("it refuses");
        let text = failure.to_string();
        assert!(text.contains(reason) && text.contains("empty that folder"), "{text}");
        assert!(failure.is_permanent());
    };
    let cluster = Cluster::new(3);
    cluster.list("s1").await.stop().await.unwrap();
    assert_refuses(start(&cluster, "s1", Start::Join).await, "has only begun to found");
    start(&cluster, "s2", Start::Join).await.unwrap().stop().await.unwrap();
    assert_refuses(start(&cluster, "s2", Start::Found).await, "waits to be added");
    fs::remove_dir_all(cluster.folder.path().join("s2")).unwrap();

    let [first, _second, third] = cluster.trio().await;
    third.propose(1).await.unwrap();
    third.stop().await.unwrap();
    let third = start(&cluster, "s3", Start::Join).await.expect("a member goes on");
    first.remove("s3").await.unwrap();
    while !third.status().is_removed {
        sleep(Duration::from_millis(10)).await;
    }
    third.stop().await.unwrap();
    assert_refuses(start(&cluster, "s3", Start::Join).await, "its cluster has removed");
}

#[tokio::test]
async fn a_founder_that_has_met_only_some_founders_goes_on_with_join() {
    let cluster = Cluster::new(3);
    let [first, second] = [cluster.list("s1").await, cluster.list("s2").await];
    while !cluster.folder.path().join("s2/node/s2/peers").exists() {
        sleep(Duration::from_millis(10)).await;
    }
    second.stop().await.unwrap();
    let second = start(&cluster, "s2", Start::Join).await.unwrap();
    let _third = cluster.list("s3").await;
    assert_eq!((first.propose(1).await, second.propose(2).await), (Ok(1), Ok(2)));
}
