//! Peers that start late, stop, and restart.

use std::sync::Arc;

use evc_runtime::{Loc, Schema};
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::kit::{
    Messages, Seen, address, client, config, config_with, exchange, link_context, msg, receive,
    reporter, send, start, within,
};
use crate::Stopper;
use crate::clients::client::{Listening, create_client_listener};
use crate::connection::LocalDialer;
use crate::directory::{Address, Moves};
use crate::frame;
use crate::handshake::{self, AcceptPolicy, Hello, MessageId, Proof, RestartGuard, TAKEN};
use crate::signing::PublicKeys;
use crate::transport::link::{Link, Route};
use crate::transport::security::Security;

#[tokio::test]
async fn a_peer_that_starts_late_is_reached() {
    let config = config();
    let mut a = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    send(&client, "a", msg("start", 1)).await;
    a.until(Seen::Unreached(Loc::new("b"), "unreached: no connection")).await;
    a.until(Seen::Unreached(Loc::new("b"), "unreached: no connection")).await;
    let b = start(&config, &["b"]).await;
    assert_eq!(receive(&mut client).await, "a done 2");
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn a_node_that_is_back_is_reached_without_a_message() {
    let config = config();
    let mut a = start(&config, &["a"]).await;
    let b = start(&config, &["b"]).await;
    exchange(&mut client(&config).await, 1).await;
    b.stop().await;
    a.until(Seen::Unreached(Loc::new("b"), "unreached: cut")).await;
    let b = start(&config, &["b"]).await;
    a.until(Seen::Reached(Loc::new("b"))).await;
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn a_peer_that_must_not_restart_is_refused() {
    let config = config_with("", "boot = false\nrestart = false");
    let mut a = start(&config, &["a"]).await;
    // Nodes connect without having anything to send, so that the others know each run from its
    // start.
    let mut b = start(&config, &["b"]).await;
    b.until(Seen::Reached(Loc::new("a"))).await;
    b.stop().await;
    let b = start(&config, &["b"]).await;
    a.until(Seen::Rejected("rejected: restarted")).await;
    assert!(matches!(b.failure().await, crate::RunError::LostState { .. }));
    a.stop().await;
}

#[tokio::test]
async fn a_peer_that_restarts_is_reached_again() {
    let config = config();
    let mut a = start(&config, &["a"]).await;
    let mut client = client(&config).await;
    for n in 0..3 {
        let b = start(&config, &["b"]).await;
        exchange(&mut client, n).await;
        b.stop().await;
        a.until(Seen::Unreached(Loc::new("b"), "unreached: cut")).await;
    }
    a.stop().await;
}

#[tokio::test]
async fn all_locations_move_at_once() {
    let before = config();
    let after = config();
    let mut a = start(&before, &["a"]).await;
    let b = start(&before, &["b"]).await;
    let mut guest = client(&before).await;
    exchange(&mut guest, 0).await;
    for node in [&a, &b] {
        let Moves { moved, unknown } = node.addresses.change(&after);
        assert_eq!(moved.iter().map(|loc| loc.name()).collect::<Vec<_>>(), ["a", "b", "client"]);
        assert_eq!(unknown, []);
    }
    drop(guest);
    a.until(Seen::Unreached(Loc::new("client"), "unreached: cut")).await;
    let mut guest = client(&after).await;
    exchange(&mut guest, 1).await;
    // The connection between the nodes was made at an old address; the next one uses the new one.
    b.stop().await;
    a.until(Seen::Unreached(Loc::new("b"), "unreached: cut")).await;
    let b = start(&after, &["b"]).await;
    exchange(&mut guest, 2).await;
    a.stop().await;
    b.stop().await;
}

/// A frame that starts with a number. It is so long that the system cannot accept many at once.
fn numbered(number: u32) -> Vec<u8> {
    let payload = |out: &mut Vec<u8>| {
        out.extend(number.to_be_bytes());
        out.resize(out.len() + 100_000, 0);
    };
    frame::frame(payload).unwrap()
}

/// What `to` requires of `from`.
fn policy(from: Loc, to: Loc) -> AcceptPolicy {
    let known = vec![from];
    let restart_guard = RestartGuard::default();
    AcceptPolicy { fingerprint: 1, at: to, known, restart_guard, acknowledging_run: None }
}

#[tokio::test]
async fn cuts_within_messages_repeat_nothing_and_keep_the_order() {
    const ROUNDS: u32 = 3;
    const FRAMES: u32 = 200;
    let socket = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = Address::fixed(&socket.local_addr().unwrap().to_string());
    let from = Loc::new("a");
    let to = Loc::new("b");
    let stopper = Stopper::new();
    let (reporter, mut seen) = reporter(from);
    let hello = Hello { fingerprint: 1, from, to, first: MessageId::begin() };
    let route = Route {
        hello,
        link_context: link_context(1),
        address,
        security: Security::Open,
        local_dialer: None,
        at_once: false,
        stays_connected: false,
        admission: None,
        terms: crate::handshake::Terms::default(),
        repeated: 0,
    };
    let (link, work) = Link::lossy(route, reporter, stopper.stop_signal());
    let work = tokio::spawn(work);
    let policy = policy(from, to);
    let mut received = Vec::new();
    for round in 0..ROUNDS {
        for number in round * FRAMES..(round + 1) * FRAMES {
            link.push_with_retries(&numbered(number)).await.unwrap();
        }
        let (mut stream, _) = within(socket.accept()).await.unwrap();
        let hello = handshake::accept(&mut stream, &policy, &Proof::NotAsked).await.unwrap();
        // Closes the connection inside a message, while more are being sent.
        within(take_frames(&mut stream, 3 + round as usize, hello, &mut received)).await;
        let mut part = vec![0; 50_000];
        within(stream.read_exact(&mut part)).await.unwrap();
        drop(stream);
        while within(seen.recv()).await != Some(Seen::Unreached(to, "unreached: cut")) {}
    }
    let (mut stream, _) = within(socket.accept()).await.unwrap();
    let hello = handshake::accept(&mut stream, &policy, &Proof::NotAsked).await.unwrap();
    drop(link);
    within(take_frames(&mut stream, usize::MAX, hello, &mut received)).await;
    stream.write_u8(TAKEN).await.unwrap();
    within(work).await.unwrap();
    assert!(received.is_sorted_by(|a, b| a < b), "{received:?}");
    // Messages that were queued when a connection was cut arrive over the next ones.
    assert_eq!(received.last(), Some(&(ROUNDS * FRAMES - 1)));
    assert!(received.len() > 100, "{received:?}");
}

#[tokio::test]
async fn a_node_of_the_same_program_is_reached_without_a_socket() {
    let from = Loc::new("a");
    let to = Loc::new("b");
    let stopper = Stopper::new();
    let (reporter, _) = reporter(from);
    let hello = Hello { fingerprint: 1, from, to, first: MessageId::begin() };
    let (local_dialer, mut dialled) = LocalDialer::new();
    // Nothing listens at this address.
    let address = Address::fixed("nobody.invalid:7001");
    let security = Security::Open;
    let route = Route {
        hello,
        link_context: link_context(1),
        address,
        security,
        local_dialer: Some(local_dialer),
        at_once: false,
        stays_connected: false,
        admission: None,
        terms: crate::handshake::Terms::default(),
        repeated: 0,
    };
    let (link, work) = Link::lossy(route, reporter, stopper.stop_signal());
    let work = tokio::spawn(work);
    link.push_with_retries(&numbered(7)).await.unwrap();
    drop(link);
    let mut stream = BufReader::new(within(dialled.recv()).await.unwrap());
    let policy = policy(from, to);
    handshake::accept(&mut stream, &policy, &Proof::NotAsked).await.unwrap();
    let mut payload = Vec::new();
    assert!(within(frame::read(&mut stream, &mut payload)).await.unwrap());
    assert!(payload.starts_with(&7_u32.to_be_bytes()));
    assert!(!within(frame::read(&mut stream, &mut payload)).await.unwrap());
    stream.write_u8(TAKEN).await.unwrap();
    within(work).await.unwrap();
}

/// A stopped peer and an unreachable machine look the same to a program.
#[tokio::test]
async fn a_peer_that_takes_nothing_any_more_is_left() {
    let socket = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = Address::fixed(&socket.local_addr().unwrap().to_string());
    let from = Loc::new("a");
    let to = Loc::new("b");
    let stopper = Stopper::new();
    let (reporter, mut seen) = reporter(from);
    let hello = Hello { fingerprint: 1, from, to, first: MessageId::begin() };
    let route = Route {
        hello,
        link_context: link_context(1),
        address,
        security: Security::Open,
        local_dialer: None,
        at_once: false,
        stays_connected: false,
        admission: None,
        terms: crate::handshake::Terms::default(),
        repeated: 0,
    };
    let (link, work) = Link::lossy(route, reporter, stopper.stop_signal());
    let work = tokio::spawn(work);
    let policy = policy(from, to);
    link.push_with_retries(&numbered(0)).await.unwrap();
    let (mut stopped, _) = within(socket.accept()).await.unwrap();
    handshake::accept(&mut stopped, &policy, &Proof::NotAsked).await.unwrap();
    // More than the system's buffers can hold.
    for number in 1.. {
        if link.push_with_retries(&numbered(number)).await.is_err() {
            break;
        }
    }
    tokio::time::pause();
    while within(seen.recv()).await != Some(Seen::Unreached(to, "unreached: cut")) {}
    tokio::time::resume();
    let (mut stream, hello) = loop {
        let (mut stream, _) = within(socket.accept()).await.unwrap();
        // Because virtual time jumps, a connection attempt may time out before it starts.
        if let Ok(hello) = handshake::accept(&mut stream, &policy, &Proof::NotAsked).await {
            break (stream, hello);
        }
    };
    // The link continues with the first message that was not completely written.
    let mut received = Vec::new();
    within(take_frames(&mut stream, 3, hello, &mut received)).await;
    assert_eq!(received.len(), 3);
    assert!(received[0] > 0);
    work.abort();
}

/// The old connection still contains messages that the node has not handled.
#[tokio::test]
async fn a_new_connection_waits_until_the_old_one_is_empty() {
    const MESSAGES: i64 = 3 * crate::INBOX_MAX as i64;
    let config = config();
    let stopper = Stopper::new();
    let (reporter, mut seen) = reporter(Loc::new("client"));
    let schema = Arc::new(Messages::new());
    let keys = PublicKeys::from_config(&config, &*schema).unwrap();
    let listening = create_client_listener(
        &config,
        &schema,
        &keys,
        &Security::Open,
        reporter,
        stopper.stop_signal(),
    )
    .await;
    let Listening { listener, mut inbox, .. } = listening.unwrap();
    tokio::spawn(listener.run());
    let from = Loc::new("a");
    let to = Loc::new("client");
    let mut first = MessageId::begin();
    let mut connections = Vec::new();
    for numbers in [0..MESSAGES, MESSAGES..MESSAGES + 1, MESSAGES + 1..MESSAGES + 2] {
        let mut stream = TcpStream::connect(address(&config, "client")).await.unwrap();
        // As links do. Otherwise the system would delay the data after a short message.
        stream.set_nodelay(true).unwrap();
        let hello = Hello { fingerprint: schema.fingerprint(), from, to, first };
        handshake::dial(&mut stream, hello).await.unwrap();
        for number in numbers {
            let frame = frame::frame(|out| schema.encode(&msg("done", number), out)).unwrap();
            stream.write_all(&frame).await.unwrap();
            first.number += 1;
        }
        connections.push(stream);
    }
    for number in 0..MESSAGES + 2 {
        assert_eq!(within(inbox.next()).await.unwrap().msg.n, number);
    }
    // The old connections are closed without a confirmation, and without a reported error.
    for stream in &mut connections[..2] {
        assert_eq!(within(stream.read(&mut [0])).await.unwrap(), 0);
    }
    assert!(seen.try_recv().is_err());
}

/// Reads up to `count` frames, and adds their numbers. They must continue from the number in the
/// hello.
async fn take_frames(stream: &mut TcpStream, count: usize, hello: Hello, numbers: &mut Vec<u32>) {
    let mut payload = Vec::new();
    let stream = &mut BufReader::new(stream);
    for promised in (hello.first.number..).take(count) {
        if !frame::read(stream, &mut payload).await.unwrap() {
            return;
        }
        let number = u32::from_be_bytes(*payload.first_chunk().unwrap());
        assert_eq!(u64::from(number), promised);
        numbers.push(number);
    }
}
