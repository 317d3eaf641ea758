//! Clients of a gateway, over real sockets.

use std::net::SocketAddr;
use std::sync::Arc;

use evc_runtime::json::Json;
use evc_runtime::{Header, Loc, Value};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::kit::{Adder, Messages, type_parameters};
use crate::clients::gateway::backlog::BACKLOG_BYTES_MAX;
use crate::clients::gateway::lines::LINE_BYTES_MAX;
use crate::clients::gateway::server::CONNECTIONS_MAX;
use crate::tests::kit::{config, unused, within};
use crate::transport::link::QUEUE_MAX;
use crate::{Cluster, Config, Gateways, Observer, Options, RunError, Stopper};

const SUBSCRIBE: &str = r#"{"type":"subscribe"}"#;

/// The length of the text in a message of a long burst.
const LENGTH: usize = 100_000;

/// An observer that reports the sums of nodes.
struct Sums(mpsc::UnboundedSender<Value>);

impl Observer for Sums {
    fn output(&self, _: Loc, _: Loc, header: &Header, body: &Value) {
        if header.to_string() == "sum" {
            self.0.send(body.clone()).unwrap();
        }
    }
}

/// The node `a` with a gateway for `client`.
struct Running {
    address: SocketAddr,
    /// The address of the metrics.
    metrics: SocketAddr,
    sums: mpsc::UnboundedReceiver<Value>,
    stopper: Stopper,
    task: JoinHandle<Result<(), RunError>>,
}

impl Running {
    async fn start(config: &Config, until: Option<&str>) -> Self {
        let address = unused();
        let gateways = Gateways::parse(&[address.to_string()], config, type_parameters()).unwrap();
        let gateways = gateways.with_access(None, true).unwrap();
        let (sender, sums) = mpsc::unbounded_channel();
        let until = until.map(|header| Header::new([header]));
        let metrics = unused();
        let builder = Cluster::builder(config, Messages::new())
            .node(Loc::new("a"), Some(Adder::default()))
            .observer(Arc::new(Sums(sender)))
            .until(until)
            .metrics(metrics.to_string())
            .gateways(gateways);
        let cluster = builder.bind().await.unwrap();
        Self {
            address,
            metrics,
            sums,
            stopper: cluster.stopper(),
            task: tokio::spawn(cluster.run()),
        }
    }

    /// The value of a counter of the gateway. `labels` follow that of its location.
    async fn counted(&self, counter: &str, labels: &str) -> usize {
        let mut reader = Peer(BufReader::new(TcpStream::connect(self.metrics).await.unwrap()));
        reader.write("GET /metrics HTTP/1.0\r\n\r\n").await;
        let mut page = String::new();
        within(reader.0.read_to_string(&mut page)).await.unwrap();
        let name = format!("evc_{counter}_total{{node=\"client\",{labels}}} ");
        page.lines().find_map(|line| line.strip_prefix(&name)).unwrap().parse().unwrap()
    }

    async fn connect(&self) -> Peer {
        Peer(BufReader::new(TcpStream::connect(self.address).await.unwrap()))
    }

    async fn subscriber(&self) -> Peer {
        let mut peer = self.connect().await;
        let reply = peer.ask(SUBSCRIBE).await;
        assert_eq!(reply, r#"{"type":"subscribed","line":1,"location":"client"}"#);
        peer
    }

    /// Sends lines to the node over a new connection, and returns its next sum.
    async fn sum_after(&mut self, lines: &[String]) -> Value {
        let mut peer = self.connect().await;
        for line in lines {
            assert!(peer.ask(line).await.starts_with(r#"{"type":"queued""#));
        }
        within(self.sums.recv()).await.unwrap()
    }
}

/// A connection to a gateway.
struct Peer(BufReader<TcpStream>);

impl Peer {
    async fn write(&mut self, text: &str) {
        within(self.0.write_all(text.as_bytes())).await.unwrap();
    }

    /// The next line; empty at the end of the connection.
    async fn read(&mut self) -> String {
        let mut line = String::new();
        within(self.0.read_line(&mut line)).await.unwrap();
        line.trim_end().to_owned()
    }

    async fn ask(&mut self, line: &str) -> String {
        self.write(&format!("{line}\n")).await;
        self.read().await
    }

    /// Checks that the gateway closes the connection for a reason.
    async fn is_closed(&mut self, reason: &str) {
        assert_eq!(self.read().await, format!(r#"{{"type":"closed","reason":"{reason}"}}"#));
        assert_eq!(self.read().await, "");
    }
}

fn send(to: &str, header: &str, value: &str) -> String {
    format!(r#"{{"type":"send","to":"{to}","header":"{header}","value":{value}}}"#)
}

fn add(n: i64) -> String {
    send("a", "add", &n.to_string())
}

fn sum(from: &str, n: i64) -> String {
    format!(r#"{{"type":"message","from":"{from}","header":"sum","value":{n}}}"#)
}

/// A request for several times as many bytes as the backlog and the sockets hold.
fn long_burst() -> String {
    send("a", "burst", &format!("[{},{LENGTH}]", 3 * BACKLOG_BYTES_MAX / LENGTH))
}

#[tokio::test]
async fn bad_lines_get_errors_and_change_nothing() {
    let running = Running::start(&config(), None).await;
    let mut peer = running.subscriber().await;
    let padded = |length| add(100) + &" ".repeat(length - add(100).len());
    assert_eq!(
        peer.ask(&padded(LINE_BYTES_MAX + 1)).await,
        r#"{"type":"error","line":2,"retry":false,"reason":"expected a line of at most 1048576 bytes, found 1048577"}"#
    );
    for (line, text) in [(3, "add 5".to_owned()), (4, send("a", "add", "[5]"))] {
        let reply = peer.ask(&text).await;
        assert!(reply.starts_with(&format!(r#"{{"type":"error","line":{line},"#)), "{reply}");
    }
    peer.write("\r\n").await;
    assert_eq!(peer.ask(&padded(LINE_BYTES_MAX)).await, r#"{"type":"queued","line":6}"#);
    assert_eq!(peer.read().await, sum("a", 100));
}

#[tokio::test]
async fn a_request_of_a_web_page_has_no_effect() {
    let mut running = Running::start(&config(), None).await;
    assert_eq!(running.sum_after(&[add(1)]).await, Value::Int(1));
    let body = format!("\n{SUBSCRIBE}\n{}\n", add(100));
    for path in ["/".to_owned(), "/".repeat(2 * LINE_BYTES_MAX)] {
        let mut page = running.connect().await;
        let head = format!("Content-Type: text/plain\r\nContent-Length: {}", body.len());
        page.write(&format!("POST {path} HTTP/1.1\r\n{head}\r\n\r\n{body}")).await;
        assert!(
            page.read().await.contains("expected a JSON object as the first line, found `POST")
        );
        page.is_closed("a gateway speaks JSON lines over TCP, not HTTP").await;
    }
    assert_eq!(running.sum_after(&[add(1)]).await, Value::Int(2));
    let mut peer = running.subscriber().await;
    assert_eq!(peer.read().await, sum("a", 1));
    assert_eq!(peer.read().await, sum("a", 2));
}

#[tokio::test]
async fn messages_wait_for_the_next_subscriber() {
    let mut running = Running::start(&config(), None).await;
    let mut first = running.subscriber().await;
    first.0.shutdown().await.unwrap();
    assert_eq!(first.read().await, "");
    running.sum_after(&[add(1)]).await;
    let mut second = running.subscriber().await;
    assert_eq!(second.read().await, sum("a", 1));
    let mut third = running.subscriber().await;
    second.is_closed("another connection has subscribed").await;
    running.sum_after(&[add(1)]).await;
    assert_eq!(third.read().await, sum("a", 2));
}

#[tokio::test]
async fn a_client_that_reads_nothing_stalls_no_node_and_learns_what_it_has_missed() {
    let mut running = Running::start(&config(), None).await;
    let mut slow = running.subscriber().await;
    assert_eq!(running.counted("lost", r#"cause="backlog full""#).await, 0);
    assert_eq!(running.sum_after(&[long_burst(), add(1)]).await, Value::Int(1));
    // The number of the next message of the burst; the sum follows the last one.
    let mut next = 1;
    let mut lost = 0;
    while next <= 3 * BACKLOG_BYTES_MAX / LENGTH + 1 {
        let line = slow.read().await;
        if line.starts_with(r#"{"type":"lost""#) {
            let count = Json::parse(&line).unwrap().get("count").unwrap().as_u64().unwrap();
            lost += count as usize;
            next += count as usize;
        } else {
            assert!(line.contains(&format!(r#""value":[{next},"#)) || line == sum("a", 1));
            next += 1;
        }
    }
    assert!(lost >= BACKLOG_BYTES_MAX / LENGTH, "{lost}");
    assert_eq!(running.counted("lost", r#"cause="backlog full""#).await, lost);
    running.sum_after(&[add(1)]).await;
    assert_eq!(slow.read().await, sum("a", 2));
}

#[tokio::test]
async fn a_client_that_reads_nothing_does_not_prevent_a_stop() {
    let mut running = Running::start(&config(), None).await;
    let _slow = running.subscriber().await;
    running.sum_after(&[long_burst(), add(1)]).await;
    running.stopper.stop();
    within(running.task).await.unwrap().unwrap();
}

#[tokio::test]
async fn the_last_output_of_a_run_reaches_the_subscriber() {
    let running = Running::start(&config(), Some("sum")).await;
    let mut peer = running.subscriber().await;
    assert_eq!(peer.ask(&add(7)).await, r#"{"type":"queued","line":2}"#);
    assert_eq!(peer.read().await, sum("a", 7));
    peer.is_closed("the nodes have stopped").await;
    drop(peer);
    within(running.task).await.unwrap().unwrap();
}

#[tokio::test]
async fn messages_wait_for_a_node_of_another_program_until_its_queue_is_full() {
    let config = config();
    let running = Running::start(&config, None).await;
    let mut peer = running.subscriber().await;
    let request = send("b", "add", "1");
    for _ in 0..QUEUE_MAX {
        assert!(peer.ask(&request).await.starts_with(r#"{"type":"queued""#));
    }
    assert!(peer.ask(&request).await.contains(r#""retry":true,"reason":"the message is not sent"#));
    assert_eq!(running.counted("lost", r#"to="b",cause="queue full""#).await, 1);
    let nodes = vec![(Loc::new("b"), Some(Adder::default()))];
    let options = Options::watched(Arc::new(crate::Silent));
    tokio::spawn(
        Cluster::builder(&config, Messages::new())
            .nodes(nodes)
            .options(options)
            .bind()
            .await
            .unwrap()
            .run(),
    );
    for n in 1..=QUEUE_MAX {
        assert_eq!(peer.read().await, sum("b", n as i64));
    }
}

#[tokio::test]
async fn connections_are_limited() {
    let running = Running::start(&config(), None).await;
    let mut peers = Vec::new();
    for _ in 0..CONNECTIONS_MAX {
        peers.push(running.connect().await);
    }
    running.connect().await.is_closed("the gateway has 64 connections already").await;
    assert_eq!(running.counted("rejected", r#"cause="too many connections""#).await, 1);
    assert_eq!(peers[0].ask(&add(1)).await, r#"{"type":"queued","line":1}"#);
}
