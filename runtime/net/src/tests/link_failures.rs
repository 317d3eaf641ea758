//! Cut connections, peers that do not read, and unreachable addresses, with the resulting log
//! lines.

use std::sync::{Arc, Mutex};

use evc_runtime::{Loc, Schema, Value};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

use super::kit::{
    LIMIT, LONG, Messages, Seen, address, client, config, exchange, msg, receive, send, start,
    unused, within,
};
use crate::handshake::{self, AcceptPolicy, Hello, MessageId, Proof, RestartGuard};
use crate::transport::link::{QUEUE_BYTES_MAX, QUEUE_MAX};
use crate::{Config, LevelFilter};

/// The configuration with another address for one location.
fn moved(config: &Config, name: &str, address: String) -> Config {
    let mut config = config.clone();
    let place = config.places.iter_mut().find(|place| place.loc.name() == name);
    place.unwrap().address = address;
    config.waives_tls = true;
    config
}

/// Forwards connections to the address `to`, and cuts the first `cuts` ones after `bytes` bytes
/// each.
async fn pass_on(socket: TcpListener, to: String, cuts: u64, bytes: u64) {
    for cut in 0.. {
        let (local, _) = socket.accept().await.unwrap();
        let far = TcpStream::connect(&to).await.unwrap();
        let (mut near_in, mut near_out) = local.into_split();
        let (mut far_in, mut far_out) = far.into_split();
        let limit = if cut < cuts { bytes + cut } else { u64::MAX };
        let back = tokio::spawn(async move { tokio::io::copy(&mut far_in, &mut near_out).await });
        let mut part = (&mut near_in).take(limit);
        // Either side may close the connection first.
        drop(tokio::io::copy(&mut part, &mut far_out).await);
        back.abort();
    }
}

#[tokio::test]
async fn connections_that_are_cut_all_the_time() {
    const CUTS: u64 = 30;
    let config = config();
    let socket = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let through = moved(&config, "b", socket.local_addr().unwrap().to_string());
    // Some cuts are inside a message, others between two.
    let passing = tokio::spawn(pass_on(socket, address(&config, "b"), CUTS, 200));
    let b = start(&config, &["b"]).await;
    let mut a = start(&through, &["a"]).await;
    let mut client = client(&config).await;
    let mut sent = 0;
    let mut cuts = 0;
    let mut done = Vec::new();
    while cuts < CUTS || done.last() != Some(&(sent + 1)) {
        sent += 1;
        send(&client, "a", msg("start", sent)).await;
        // Either the answer arrives, or a cut connection may have lost it.
        loop {
            tokio::select! {
                received = client.receive(LIMIT) => {
                    let (.., Value::Int(n)) = received.unwrap() else { panic!("it is a number") };
                    done.push(n);
                    if n == sent + 1 {
                        break;
                    }
                }
                seen = a.seen.recv() => {
                    if seen.unwrap() == Seen::Unreached(Loc::new("b"), "unreached: cut") {
                        cuts += 1;
                        break;
                    }
                }
            }
        }
    }
    assert!(done.is_sorted_by(|one, next| one < next), "{done:?}");
    assert!(done.len() > CUTS as usize && done.len() as u64 <= b.counters("b").events());
    a.stop().await;
    b.stop().await;
    passing.abort();
}

#[tokio::test]
async fn a_peer_that_does_not_read_costs_little() {
    let config = config();
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_recv_buffer_size(4096).unwrap();
    socket.bind(address(&config, "client").parse().unwrap()).unwrap();
    let socket = socket.listen(8).unwrap();
    let mut nodes = start(&config, &["a", "b"]).await;
    super::hostile::say(&config, "b", &[msg("flood", 1)]).await;
    let (mut silent, _) = within(socket.accept()).await.unwrap();
    let fingerprint = Messages::new().fingerprint();
    let at = Loc::new("client");
    let policy = AcceptPolicy {
        fingerprint,
        at,
        known: vec![Loc::new("a")],
        restart_guard: RestartGuard::default(),
        acknowledging_run: None,
    };
    handshake::accept(&mut silent, &policy, &Proof::NotAsked).await.unwrap();
    // Far more than the queue and the system's buffers can hold.
    let flood = 2 * QUEUE_BYTES_MAX / LONG;
    super::hostile::say(&config, "b", &[msg("flood", flood as i64), msg("start", 1)]).await;
    nodes.until(Seen::Output("a -> client  done 2".into())).await;
    let counters = Arc::clone(&nodes.tallies[&Loc::new("a")]);
    let full = counters.count("lost: queue full");
    let written = counters.sends();
    let waiting = flood as u64 + 2 - full - written;
    assert!(waiting * LONG as u64 <= QUEUE_BYTES_MAX as u64, "{waiting}");
    assert!(waiting < QUEUE_MAX as u64 && full > flood as u64 / 3, "{waiting} {full}");
    nodes.stop().await;
}

#[tokio::test]
async fn addresses_that_lead_nowhere() {
    // Host names cannot be this long, so no name server is asked.
    let nobody = format!("{}:7001", "n".repeat(64));
    for nowhere in [unused().to_string(), nobody.clone()] {
        let config = moved(&config(), "b", nowhere);
        let mut nodes = start(&config, &["a"]).await;
        let mut client = client(&config).await;
        send(&client, "a", msg("start", 1)).await;
        nodes.until(Seen::Unreached(Loc::new("b"), "unreached: no connection")).await;
        send(&client, "a", msg("burst", 1)).await;
        assert_eq!(receive(&mut client).await, "a done 1");
        nodes.stop().await;
    }
    let config = moved(&config(), "b", nobody.clone());
    let error = super::faults::refused(&config, "b").await.to_string();
    assert!(error.starts_with(&format!("cannot listen for `b` at {nobody}: ")), "{error}");
}

/// The log output.
#[derive(Clone, Default)]
struct Log(Arc<Mutex<Vec<u8>>>);

impl std::io::Write for Log {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().unwrap().extend(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn every_refusal_has_one_line_with_its_reason() {
    let log = Log::default();
    let writer = log.clone();
    let subscriber = tracing_subscriber::fmt()
        .with_writer(move || writer.clone())
        .with_max_level(LevelFilter::INFO)
        .with_ansi(false)
        .finish();
    let _logging = tracing::subscriber::set_default(subscriber);
    let config = config();
    let mut nodes = start(&config, &["a", "b"]).await;
    let print = Messages::new().fingerprint();
    let hello = |fingerprint, to| {
        let from = Loc::new("b");
        let to = Loc::new(to);
        Hello { fingerprint, from, to, first: MessageId::begin() }
    };
    let dial = async |hello| {
        let mut stream = TcpStream::connect(address(&config, "a")).await.unwrap();
        handshake::dial(&mut stream, hello).await.unwrap_err();
    };
    dial(hello(!print, "a")).await;
    dial(hello(print, "b")).await;
    let mut old = TcpStream::connect(address(&config, "a")).await.unwrap();
    old.write_all(b"evml\0\x01").await.unwrap();
    for cause in ["rejected: fingerprint", "rejected: wrong location", "rejected: protocol version"]
    {
        nodes.until(Seen::Rejected(cause)).await;
    }
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
    let log = String::from_utf8(log.0.lock().unwrap().clone()).unwrap();
    for reason in ["run different specifications", "but this is `a`", "the peer speaks version 1"] {
        let lines = log.lines().filter(|line| line.contains(reason)).count();
        assert_eq!(lines, 1, "{reason}\n{log}");
    }
}
