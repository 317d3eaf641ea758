//! Actions that the processes take by themselves.

use evc_runtime::sim;
use evc_runtime::trace::Written;
use evc_runtime::trace::live::{Deployment, join};
use evc_runtime::{Header, Loc};

use super::kit::{
    Messages, client, config, config_with, msg, player, receive, send, start, start_so,
};
use crate::report::observe::Rejection;
use crate::{ConfigError, Options};

#[tokio::test]
async fn what_a_process_offers_happens_once() {
    let config = config();
    let nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("plan", 100)).await;
    let mut done = Vec::new();
    for _ in 0..100 {
        done.push(receive(&mut client).await);
    }
    done.sort();
    let mut expected: Vec<_> = (1..=100).map(|n| format!("a done {n}")).collect();
    expected.sort();
    assert_eq!(done, expected);
    assert_eq!(nodes.counters("a").events(), 101);
    nodes.stop().await;
}

#[tokio::test]
async fn a_busy_node_takes_actions_too() {
    let config = config();
    let nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    // The node sends itself messages without end.
    send(&client, "a", msg("again", i64::MAX)).await;
    send(&client, "a", msg("plan", 1)).await;
    assert_eq!(receive(&mut client).await, "a done 1");
    nodes.stop().await;
}

/// The trace of a node says which actions happened, and the simulator takes the same ones.
#[tokio::test]
async fn a_run_with_actions_is_replayed() {
    let path = std::env::temp_dir().join(format!("evc-actions-{}.jsonl", std::process::id()));
    drop(std::fs::remove_file(&path));
    let config = config();
    let trace = Some(path.clone());
    let options = |eyes| Options { trace, ..Options::watched(eyes) };
    let nodes = start_so(&config, vec![player("a")], false, options).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("plan", 9)).await;
    for _ in 0..9 {
        receive(&mut client).await;
    }
    nodes.stop().await;
    let text = std::fs::read_to_string(&path).unwrap();
    std::fs::remove_file(&path).unwrap();

    let a = Loc::new("a");
    let deployment = Deployment { nodes: vec![a], boot: false, initial: Vec::new() };
    let joined = join(&[("a", &text)], &deployment).unwrap();
    let written = Written::read(&joined.trace).unwrap();
    let nodes = vec![player("a")];
    let external = vec![Loc::new("client")];
    let mut world =
        sim::World::new(Messages::new(), nodes, external, sim::Options::calm(deployment.boot));
    assert!(world.post(a, msg("plan", 9)));
    let replayed = world.replay(&written).unwrap();
    assert_eq!(replayed.records().iter().filter(|record| record.action.is_some()).count(), 9);
    assert_eq!(joined.left_out, 0);
}

#[test]
fn nobody_can_send_an_action() {
    let initial = "[[messages]]\nto = 'a'\nheader = 'act'\nvalue = '7'\n";
    let refused = config_with(initial, "boot = true").messages(&Messages::new());
    let refused = refused.unwrap_err();
    assert!(matches!(refused, ConfigError::At { .. }));
    let expected = "test.toml:11: `act` is an action, which cannot be sent";
    assert_eq!(refused.to_string(), expected);
    let rejection = Rejection::Action(Header::new(["act"]));
    assert_eq!(rejection.cause(), "rejected: message");
}
