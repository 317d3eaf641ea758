//! Clients in the same program as the nodes.

use evc_runtime::Loc;

use super::kit::{Messages, config, msg, player, start, within};
use crate::{ClientError, Cluster, EmbeddedClient, Loss, Observer, Options, Silent, Stopper};

/// Runs nodes with a client in the same program.
async fn run(config: &crate::Config, nodes: &[&str]) -> (EmbeddedClient<Messages>, Stopper) {
    let nodes = nodes.iter().map(|name| player(name));
    let silent: std::sync::Arc<dyn Observer> = std::sync::Arc::new(Silent);
    let bound = Cluster::builder(config, Messages::new())
        .nodes(nodes)
        .options(Options::watched(silent))
        .bind()
        .await;
    let mut cluster = bound.unwrap();
    let client = cluster.client(config, Loc::new("client")).await.unwrap();
    let stopper = cluster.stopper();
    tokio::spawn(cluster.run());
    (client, stopper)
}

async fn receive(client: &mut EmbeddedClient<Messages>) -> Option<(Loc, i64)> {
    within(client.receive()).await.map(|(from, msg)| (from, msg.n))
}

#[tokio::test]
async fn all_that_a_node_says_at_once_arrives_in_order() {
    let (mut client, stopper) = run(&config(), &["a", "b"]).await;
    let a = Loc::new("a");
    client.send(a, &msg("start", 1)).unwrap();
    assert_eq!(receive(&mut client).await, Some((a, 2)));
    // Ten times the capacity of a link.
    client.send(a, &msg("burst", 10_240)).unwrap();
    for n in 1..=10_240 {
        assert_eq!(receive(&mut client).await, Some((a, n)));
    }
    assert!(matches!(client.send(Loc::new("nowhere"), &msg("start", 1)), Err(Loss::NoPlace)));
    stopper.stop();
    assert_eq!(receive(&mut client).await, None);
}

#[tokio::test]
async fn nodes_of_other_programs_reach_it_too() {
    let config = config();
    let b = start(&config, &["b"]).await;
    let (mut client, stopper) = run(&config, &["a"]).await;
    let a = Loc::new("a");
    let b_loc = Loc::new("b");
    client.send(a, &msg("start", 1)).unwrap();
    assert_eq!(receive(&mut client).await, Some((a, 2)));
    client.send(b_loc, &msg("burst", 1)).unwrap();
    assert_eq!(receive(&mut client).await, Some((b_loc, 1)));
    stopper.stop();
    b.stop().await;
}

#[tokio::test]
async fn only_an_external_location_can_be_played() {
    let config = config();
    let options = Options::watched(std::sync::Arc::new(Silent));
    let bound = Cluster::builder(&config, Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    let refused = bound.unwrap().client(&config, Loc::new("b")).await;
    assert!(matches!(refused, Err(ClientError::Internal(loc)) if loc == Loc::new("b")));
}
