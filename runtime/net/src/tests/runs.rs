//! Runs without errors.

use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use tokio::task::yield_now;

use super::kit::{
    Seen, address, client, config, config_with, exchange, msg, player, receive, send, start,
    start_with, unused, within,
};
use crate::Config;
use crate::queue::QUEUE_MAX;

#[tokio::test]
async fn two_nodes_and_a_client() {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut client = client(&config).await;
    exchange(&mut client, 1).await;
    exchange(&mut client, 41).await;
    assert_eq!(nodes.counters("a").events(), 4);
    assert_eq!(nodes.counters("b").events(), 2);
    assert_eq!(nodes.counters("b").causes_counted(), []);
    let seen = nodes.stop().await;
    assert!(seen.contains(&Seen::Output("a -> client  done 42".into())), "{seen:?}");
}

#[tokio::test]
async fn nodes_in_several_runs() {
    let config = config();
    let a = start(&config, &["a"]).await;
    let b = start(&config, &["b"]).await;
    exchange(&mut client(&config).await, 1).await;
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn many_messages_arrive_once_and_in_order() {
    let config = config();
    let nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    // Not more than a queue can hold, so the result does not depend on the speed of the network.
    send(&client, "a", msg("burst", 1000)).await;
    for i in 1..=1000 {
        assert_eq!(receive(&mut client).await, format!("a done {i}"));
    }
    nodes.stop().await;
}

#[tokio::test]
async fn bursts_of_any_lengths_fill_a_queue_exactly_and_in_order() {
    for seed in 0..4 {
        let config = config();
        let nodes = start(&config, &["a"]).await;
        let mut rng = Rng::new(seed);
        let bursts: Vec<i64> = (0..40).map(|_| 1 + rng.below(200) as i64).collect();
        let numbers: Vec<i64> = bursts.iter().flat_map(|length| 1..=*length).collect();
        // This client listens at another address, so the node's link cannot write yet.
        let elsewhere = format!(
            "only-inputs = false\n[locations]\na = '{}'\nclient = '{}'\n[groups]\nexternal = ['client']",
            address(&config, "a"),
            unused()
        );
        let sender = client(&Config::parse("test.toml", &elsewhere).unwrap()).await;
        for length in &bursts {
            send(&sender, "a", msg("burst", *length)).await;
        }
        // The loss of this message shows that the bursts are over.
        send(&sender, "a", msg("odd", 2)).await;
        within(async {
            while nodes.counters("a").count("lost: no such location") == 0 {
                yield_now().await;
            }
        })
        .await;
        let (queued, lost) = numbers.split_at(QUEUE_MAX);
        assert_eq!(nodes.counters("a").count("lost: queue full"), lost.len() as u64);
        let mut receiver = client(&config).await;
        for number in queued {
            assert_eq!(receive(&mut receiver).await, format!("a done {number}"));
        }
        nodes.stop().await;
    }
}

#[tokio::test]
async fn a_node_waits_for_room_at_a_node_of_its_program() {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut client = client(&config).await;
    let count = 3 * crate::inbox::LOCAL_MESSAGES_MAX as u64;
    send(&client, "a", msg("burst", -(count as i64))).await;
    assert_eq!(receive(&mut client).await, "a done 1");
    assert_eq!(nodes.tallies[&evc_runtime::Loc::new("b")].events(), count + 1);
    nodes.stop().await;
}

#[tokio::test]
async fn a_node_talks_to_itself_without_end_in_sight() {
    let config = config();
    let mut nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("again", 20_000)).await;
    // Other messages are handled in the meantime.
    send(&client, "a", msg("burst", 1)).await;
    let mut received = [receive(&mut client).await, receive(&mut client).await];
    received.sort();
    assert_eq!(received, ["a done 0", "a done 1"]);
    nodes.until(Seen::Output("a -> client  done 0".into())).await;
    assert_eq!(nodes.counters("a").events(), 20_002);
    nodes.stop().await;
}

#[tokio::test]
async fn delayed_messages_are_sent_in_the_order_of_their_time() {
    let config = config();
    let nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("later", 5)).await;
    assert_eq!(receive(&mut client).await, "a done 5");
    assert_eq!(receive(&mut client).await, "a done 45");
    // This message is never due, and does not prevent the run from stopping.
    send(&client, "a", msg("later", i64::MAX - 40)).await;
    send(&client, "a", msg("burst", 1)).await;
    assert_eq!(receive(&mut client).await, "a done 1");
    let seen = nodes.stop().await;
    let stopped = Seen::Lost(Loc::new("client"), "lost: stopped");
    assert_eq!(seen.iter().filter(|seen| **seen == stopped).count(), 2, "{seen:?}");
}

#[tokio::test]
async fn boot_first_then_initial_messages() {
    let initial = "[[messages]]\nto = 'a'\nheader = 'done'\nvalue = '7'\n\
                   [[messages]]\nto = 'b'\nheader = 'done'\nvalue = '8'\n\
                   [[messages]]\nto = 'a'\nheader = 'done'\nvalue = '9'\n";
    let config = config_with(initial, "boot = true");
    let other = start(&config, &["b"]).await;
    let mut nodes = start_with(&config, vec![player("a")], None, true).await;
    let mut next_event = async || loop {
        if let Seen::Event(event) = nodes.seen.recv().await.unwrap() {
            return event;
        }
    };
    for expected in ["- a evc boot ()", "- a done 7", "- a done 9"] {
        assert_eq!(next_event().await, expected);
    }
    send(&client(&config).await, "a", msg("done", 10)).await;
    assert_eq!(next_event().await, "client a done 10");
    other.stop().await;
    nodes.stop().await;
}

#[tokio::test]
async fn a_run_stops_after_the_output_it_waits_for() {
    let config = config();
    let nodes = vec![player("a"), player("b")];
    let nodes = start_with(&config, nodes, Some("done"), false).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("start", 1)).await;
    nodes.end().await;
    // The output was delivered nevertheless.
    assert_eq!(receive(&mut client).await, "a done 2");
}

#[tokio::test]
async fn where_no_process_is_placed_or_it_has_halted_messages_are_consumed() {
    let config = config();
    let nodes = vec![player("a"), (Loc::new("b"), None)];
    let mut nodes = start_with(&config, nodes, None, true).await;
    let client = client(&config).await;
    for header in ["odd", "burst"] {
        send(&client, "a", msg(header, -1)).await;
        send(&client, "b", msg(header, -1)).await;
    }
    send(&client, "a", msg("burst", 3)).await;
    nodes.until(Seen::Event("client a burst 3".into())).await;
    let seen = nodes.stop().await;
    assert!(!seen.iter().any(|seen| matches!(seen, Seen::Output(_))), "{seen:?}");
}
