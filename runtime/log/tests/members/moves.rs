//! A member that has joined moves to another address.

use evc_log::Start;

use crate::cluster::{Cluster, List};

/// Gives the last location the address of the only one of another cluster, and returns it.
fn move_last(cluster: &mut Cluster, vacant: &Cluster) -> String {
    let address = vacant.config.named("s1").unwrap().address.clone();
    cluster.config.places.last_mut().unwrap().address.clone_from(&address);
    address
}

#[tokio::test]
async fn a_reload_reaches_a_moved_member_and_adding_it_again_records_the_move() {
    let mut cluster = Cluster::new(2);
    let all = cluster.config.clone();
    let mut founders = all.clone();
    founders.places.pop();
    cluster.config = founders.clone();
    let founder = cluster.list("s1").await;
    cluster.config = all;
    let joined = cluster.start("s2", Start::Join, List::<u32>::default()).await.unwrap();
    let name = founder.add("s2", &cluster.config.named("s2").unwrap().address).await.unwrap();
    joined.propose(1).await.unwrap();
    joined.stop().await.unwrap();

    // Without the moved member, there is no majority.
    let address = move_last(&mut cluster, &Cluster::new(1));
    let moved = cluster.list("s2").await;
    founder.reload(&cluster.config).unwrap();
    assert_eq!(moved.propose(2).await, Ok(2));

    assert_eq!(founder.add("s2", &address).await, Ok(name));
    founder.stop().await.unwrap();
    cluster.config = founders;
    assert_eq!(cluster.list("s1").await.propose(3).await, Ok(3));
}

#[tokio::test]
async fn a_member_that_has_missed_a_move_learns_it_from_the_moved_member() {
    let mut cluster = Cluster::new(3);
    let all = cluster.config.clone();
    cluster.config.places.pop();
    let founders = cluster.config.clone();
    let [first, second] = [cluster.list("s1").await, cluster.list("s2").await];
    cluster.config = all;
    let joined = cluster.start("s3", Start::Join, List::<u32>::default()).await.unwrap();
    first.add("s3", &cluster.config.named("s3").unwrap().address).await.unwrap();
    second.propose(1).await.unwrap();
    joined.read(|_| ()).await.unwrap();
    second.stop().await.unwrap();
    joined.stop().await.unwrap();

    let address = move_last(&mut cluster, &Cluster::new(1));
    let moved = cluster.list("s3").await;
    first.reload(&cluster.config).unwrap();
    moved.add("s3", &address).await.unwrap();
    first.stop().await.unwrap();

    cluster.config = founders;
    assert_eq!(cluster.list("s2").await.read(List::all).await.unwrap(), [(1, 1)]);
}
