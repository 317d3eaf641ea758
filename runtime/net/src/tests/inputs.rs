//! The ways by which an external location can send a message, under `only-inputs`.

use std::sync::Arc;

use evc_runtime::Loc;

use super::kit::{LIMIT, Messages, Seen, client, config, exchange, msg, player, start, within};
use crate::{Client, ClientError, Cluster, Config, Loss, Options, Silent};

fn strict(config: &Config) -> Config {
    Config { only_inputs: true, ..config.clone() }
}

#[tokio::test]
async fn a_node_refuses_a_client_that_does_not_know_the_rule() {
    let config = config();
    let mut a = start(&strict(&config), &["a"]).await;
    let b = start(&config, &["b"]).await;
    let mut client = client(&config).await;
    for header in ["pong", "done"] {
        let sent = client.send(Loc::new("a"), &msg(header, 99), LIMIT).await;
        assert!(matches!(sent, Err(ClientError::NotTaken { .. })), "{sent:?}");
        a.until(Seen::Rejected("rejected: only-inputs")).await;
    }
    assert_eq!(a.counters("a").events(), 0);
    // Here `a` gets `pong` from a node without the key.
    exchange(&mut client, 1).await;
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn a_client_refuses_the_output_of_another_client() {
    let mut config = config();
    for place in &mut config.places {
        place.external = true;
    }
    let receiver = client(&strict(&config)).await;
    let sender = Client::open(&config, Loc::new("b"), Messages::new()).await.unwrap();
    let sent = sender.send(Loc::new("client"), &msg("done", 1), LIMIT).await;
    assert!(matches!(sent, Err(ClientError::NotTaken { .. })), "{sent:?}");
    assert_eq!(receiver.counters().count("rejected: only-inputs"), 1);
}

#[tokio::test]
async fn a_client_that_knows_the_rule_sends_nothing() {
    let client = client(&strict(&config())).await;
    let error = client.send(Loc::new("a"), &msg("pong", 1), LIMIT).await.unwrap_err();
    assert_eq!(error.exit_code(), 1);
    let expected = "the message is not sent: expected an input (`start`, `burst`), found `pong`; \
                    `only-inputs = false` in the configuration would allow that";
    assert_eq!(error.to_string(), expected);
    let error = client.switch(1, &msg("pong", 1), false, LIMIT).await.unwrap_err();
    assert!(error.to_string().starts_with(expected), "{error}");
}

#[tokio::test]
async fn a_client_in_the_program_is_refused_without_losing_its_next_message() {
    let a = Loc::new("a");
    let at = Loc::new("client");
    for is_companion in [false, true] {
        let config = strict(&config());
        let options = Options::watched(Arc::new(Silent));
        let bound = Cluster::builder(&config, Messages::new())
            .nodes(vec![player("a")])
            .options(options)
            .bind()
            .await;
        let mut cluster = bound.unwrap();
        let first = if is_companion {
            let mut client = cluster.companion(&config, at, a).unwrap();
            tokio::spawn(cluster.run());
            assert!(matches!(client.send(a, &msg("pong", 99)), Err(Loss::Input(_))));
            client.send(a, &msg("burst", 1)).unwrap();
            let Some(crate::clients::companion::Turn::Message(first)) = within(client.next()).await
            else {
                panic!("the node sends a message");
            };
            first
        } else {
            let mut client = cluster.client(&config, at).await.unwrap();
            tokio::spawn(cluster.run());
            assert!(matches!(client.send(a, &msg("pong", 99)), Err(Loss::Input(_))));
            client.send(a, &msg("burst", 1)).unwrap();
            within(client.receive()).await.unwrap().1
        };
        assert_eq!(first, msg("done", 1));
    }
}
