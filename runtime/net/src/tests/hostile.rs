//! Peers that send invalid data.

use std::collections::VecDeque;

use evc_runtime::{Loc, Schema};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use super::kit::{
    Messages, Msg, Running, Seen, address, client, config, exchange, msg, player, receive, start,
    start_with, within,
};
use crate::config::Config;
use crate::frame;
use crate::handshake::{self, Hello, MessageId, TAKEN};
use crate::node::timers::OWN_MAX;
use crate::transport::listener::CONNECTIONS_MAX;

async fn connect(config: &Config) -> TcpStream {
    within(TcpStream::connect(address(config, "a"))).await.unwrap()
}

/// An accepted connection to `a` from a peer that claims to be `from`.
pub async fn introduce(config: &Config, from: &str) -> TcpStream {
    resume(config, from, MessageId::begin()).await
}

/// The same for a peer whose next message has this number.
async fn resume(config: &Config, from: &str, first: MessageId) -> TcpStream {
    let mut stream = connect(config).await;
    let fingerprint = Messages::new().fingerprint();
    let hello = Hello { fingerprint, from: Loc::new(from), to: Loc::new("a"), first };
    handshake::dial(&mut stream, hello).await.unwrap();
    stream
}

pub fn framed(message: &Msg) -> Vec<u8> {
    frame::frame(|out| Messages::new().encode(message, out)).unwrap()
}

/// Sends messages to `a` as `from`, and waits until they are accepted.
pub async fn say(config: &Config, from: &str, messages: &[Msg]) {
    say_on(introduce(config, from).await, messages).await;
}

async fn say_on(mut stream: TcpStream, messages: &[Msg]) {
    stream.write_all(&messages.iter().flat_map(framed).collect::<Vec<_>>()).await.unwrap();
    stream.shutdown().await.unwrap();
    assert_eq!(within(stream.read_u8()).await.unwrap(), TAKEN);
}

/// Checks that the node has closed the connection for this cause, and continues to work.
async fn survives(config: &Config, mut nodes: Running, mut peer: TcpStream, cause: &'static str) {
    nodes.until(Seen::Rejected(cause)).await;
    // The connection was closed or reset, without confirming the messages.
    let mut rest = Vec::new();
    let end = within(peer.read_to_end(&mut rest)).await;
    assert!(end.is_err() || !rest.ends_with(&[TAKEN]), "{end:?} {rest:?}");
    assert_eq!(nodes.counters("a").count(cause), 1);
    exchange(&mut client(config).await, 1).await;
    nodes.stop().await;
}

/// Sends these bytes as the start of a connection, and checks the reported cause.
async fn rejected(bytes: &[u8], cause: &'static str) {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut peer = connect(&config).await;
    peer.write_all(bytes).await.unwrap();
    survives(&config, nodes, peer, cause).await;
}

/// Sends these bytes on an accepted connection, and checks the reported cause.
async fn rejected_later(bytes: &[u8], cause: &'static str) {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut peer = introduce(&config, "b").await;
    peer.write_all(bytes).await.unwrap();
    peer.shutdown().await.unwrap();
    survives(&config, nodes, peer, cause).await;
}

#[tokio::test]
async fn garbage() {
    rejected(b"GET / HTTP/1.1\r\nHost: a\r\n\r\n", "rejected: garbage").await;
}

#[tokio::test]
async fn a_hello_that_ends_early() {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut peer = connect(&config).await;
    peer.write_all(b"evml\0\x04some").await.unwrap();
    peer.shutdown().await.unwrap();
    survives(&config, nodes, peer, "rejected: cut in handshake").await;
}

#[tokio::test]
async fn another_version() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut peer = connect(&config).await;
    peer.write_all(b"evml\0\x08and what version 8 may say then").await.unwrap();
    nodes.until(Seen::Rejected("rejected: protocol version")).await;
    let mut answer = Vec::new();
    within(peer.read_to_end(&mut answer)).await.unwrap();
    let reason = b"protocol version 4 is spoken here, not 8";
    let expected = [&b"evml\0\x04\x01\0"[..], &[reason.len() as u8], &reason[..]].concat();
    assert_eq!(answer, expected);
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn wrong_claims_in_the_hello() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let print = Messages::new().fingerprint();
    let cases = [
        (!print, "b", "a", "rejected: fingerprint", "different specifications"),
        (print, "mallory", "a", "rejected: unknown peer", "has no location `mallory`"),
        (print, "b", "b", "rejected: wrong location", "this is `a`"),
    ];
    for (fingerprint, from, to, cause, reason) in cases {
        let mut peer = connect(&config).await;
        let hello = Hello {
            fingerprint,
            from: Loc::new(from),
            to: Loc::new(to),
            first: MessageId::begin(),
        };
        let error = handshake::dial(&mut peer, hello).await.unwrap_err();
        assert!(error.to_string().contains(reason), "{error}");
        drop(peer);
        nodes.until(Seen::Rejected(cause)).await;
    }
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn an_oversized_frame() {
    rejected_later(&[1, 0, 0, 1, 2, 3], "rejected: oversized frame").await;
    rejected_later(&[0xff; 64], "rejected: oversized frame").await;
}

#[tokio::test]
async fn a_truncated_frame() {
    rejected_later(&[0, 0, 0, 9, 2], "rejected: truncated frame").await;
    rejected_later(&[0, 0], "rejected: truncated frame").await;
}

#[tokio::test]
async fn payloads_that_are_no_messages() {
    let unknown = [0, 0, 0, 2, 99, 0];
    let boot = [0, 0, 0, 2, 0, 0];
    let empty = [0, 0, 0, 0];
    let action = framed(&msg("act", 1));
    let mut trailing = framed(&msg("start", 1));
    trailing[3] += 1;
    trailing.push(0);
    for payload in [&unknown[..], &boot, &empty, &trailing, &action] {
        rejected_later(payload, "rejected: message").await;
    }
}

#[tokio::test]
async fn what_came_whole_before_the_garbage_counts() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut client = client(&config).await;
    let mut peer = introduce(&config, "b").await;
    peer.write_all(&[framed(&msg("pong", 5)), vec![0xff; 8]].concat()).await.unwrap();
    assert_eq!(receive(&mut client).await, "a done 5");
    nodes.until(Seen::Rejected("rejected: oversized frame")).await;
    nodes.stop().await;
}

#[tokio::test]
async fn more_connections_than_allowed() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut held = Vec::new();
    for from in ["a", "b", "client"].repeat(CONNECTIONS_MAX / 3) {
        held.push(introduce(&config, from).await);
    }
    for _ in held.len()..=CONNECTIONS_MAX {
        held.push(connect(&config).await);
    }
    nodes.until(Seen::Rejected("rejected: too many connections")).await;
    // Closed connections make room for others.
    drop(held);
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn a_location_that_forgets_its_connections_leaves_room_for_others() {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut forgotten = VecDeque::new();
    for _ in 0..CONNECTIONS_MAX + 1 {
        forgotten.push_back(introduce(&config, "client").await);
        if forgotten.len() > CONNECTIONS_MAX / 3 {
            let mut oldest = forgotten.pop_front().unwrap();
            assert_eq!(within(oldest.read(&mut [0])).await.unwrap(), 0);
        }
    }
    exchange(&mut client(&config).await, 1).await;
    assert_eq!(nodes.counters("a").count("rejected: too many connections"), 0);
    nodes.stop().await;
}

#[tokio::test]
async fn a_connection_in_use_outlasts_unused_ones_of_its_location() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut used = introduce(&config, "client").await;
    used.write_all(&framed(&msg("pong", 5))).await.unwrap();
    nodes.until(Seen::Output("a -> client  done 5".into())).await;
    let mut unused = Vec::new();
    for _ in 0..CONNECTIONS_MAX / 3 {
        unused.push(introduce(&config, "client").await);
    }
    assert_eq!(within(unused[0].read(&mut [0])).await.unwrap(), 0);
    say_on(used, &[msg("pong", 6)]).await;
    nodes.stop().await;
}

#[tokio::test]
async fn what_arrives_before_garbage_counts() {
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut peer = introduce(&config, "b").await;
    // Both frames are written at once, so that the node reads them together.
    let garbage = frame::frame(|out| out.push(0xff)).unwrap();
    peer.write_all(&[framed(&msg("pong", 5)), garbage].concat()).await.unwrap();
    let output = Seen::Output("a -> client  done 5".into());
    let mut awaited = vec![output, Seen::Rejected("rejected: message")];
    // The two reports may arrive in either order.
    while !awaited.is_empty() {
        let seen = within(nodes.seen.recv()).await.unwrap();
        awaited.retain(|other| *other != seen);
    }
    nodes.stop().await;
}

#[tokio::test]
async fn silent_connections_give_way_to_new_ones() {
    let config = config();
    let nodes = start(&config, &["a", "b"]).await;
    let mut silent = Vec::new();
    for _ in 0..CONNECTIONS_MAX + 20 {
        silent.push(connect(&config).await);
    }
    // This makes only one attempt.
    say(&config, "b", &[msg("pong", 5)]).await;
    assert_eq!(within(silent[0].read(&mut [0])).await.unwrap(), 0);
    nodes.stop().await;
}

#[tokio::test]
async fn messages_that_a_node_sends_again_are_skipped() {
    let config = config();
    let nodes = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    let run = MessageId::begin().run;
    for numbers in [0..3, 1..2, 2..5, 7..8] {
        let first = MessageId { run, number: numbers.start.try_into().unwrap() };
        let messages: Vec<_> = numbers.map(|number| msg("pong", number)).collect();
        say_on(resume(&config, "b", first).await, &messages).await;
    }
    // Another run begins anew, and clients need not count.
    say(&config, "b", &[msg("pong", 8)]).await;
    for number in [9, 10] {
        let first = MessageId { run, number: 0 };
        say_on(resume(&config, "client", first).await, &[msg("pong", number)]).await;
    }
    for number in [0, 1, 2, 3, 4, 7, 8, 9, 10] {
        assert_eq!(receive(&mut client).await, format!("a done {number}"));
    }
    nodes.stop().await;
}

#[tokio::test]
async fn a_peer_cannot_make_messages_to_oneself_pile_up() {
    let config = config();
    let mut nodes = start_with(&config, vec![player("a")], None, true).await;
    // Each of these messages is followed by 3 that the node sends itself, one at a time. Each turn
    // of the inbox begins at most `OWN_MAX` such chains, and each turn of the node shortens them
    // all.
    let count = 12 * OWN_MAX;
    say(&config, "b", &vec![msg("again", 3); count]).await;
    let mut begun = 0;
    let mut ended = 0;
    while ended < count {
        match within(nodes.seen.recv()).await.unwrap() {
            Seen::Event(event) if event == "b a again 3" => begun += 1,
            Seen::Event(event) if event == "a a again 0" => ended += 1,
            _ => {}
        }
        assert!(begun - ended <= 4 * OWN_MAX);
    }
    nodes.stop().await;
}
