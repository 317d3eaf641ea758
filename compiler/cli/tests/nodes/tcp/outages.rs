//! Nodes work off the requests that have piled up, and clients get the outputs that they have
//! missed.
//!
//! This prints the time for the requests of an outage, beside that without one:
//!
//! ```text
//! EVC_REQUESTS=10000 cargo test --release --test nodes outages -- --ignored --nocapture
//! --test-threads 1
//! ```

#![expect(clippy::disallowed_methods, reason = "a client needs a clock to ask again")]
#![expect(clippy::indexing_slicing, reason = "a missing field of JSON is `null`")]

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use evc_cluster::Addresses;
use serde_json::{Value, json};

use super::conditions::await_ready;
use super::pages::{page, wait_for_log};
use crate::cluster::{Node, free_port};
use crate::command::{evc, file, folder, root};
use crate::gateway::Peer;

/// The number of requests unless `EVC_REQUESTS` gives another. It exceeds what a node repeats at
/// once.
const REQUESTS: u64 = 1200;

/// The time without a new answer after which the client asks for what it has missed.
const PATIENCE: Duration = Duration::from_millis(500);

/// Only a faulty program takes this long.
const LIMIT: Duration = Duration::from_secs(600);

/// An example with its `lossy.toml`. Its answers begin with the numbers from 1 on.
#[derive(Clone, Copy)]
struct Protocol {
    name: &'static str,
    client: &'static str,
    /// The first node takes the requests, and there is no quorum without the last two.
    nodes: &'static [&'static str],
    /// The header and the body of a request.
    request: fn(u64) -> (&'static str, Value),
    /// The same for a message that asks for an answer again.
    reminder: fn(u64) -> (&'static str, Value),
}

const TWO_THIRDS: Protocol = Protocol {
    name: "two-thirds",
    client: "client",
    nodes: &["p1", "p2", "p3", "p4"],
    request: |n| ("propose", json!([n, n])),
    reminder: |n| ("propose", json!([n, n])),
};

const PAXOS: Protocol = Protocol {
    name: "paxos",
    client: "client",
    nodes: &["r1", "r2", "l1", "l2", "a1", "a2", "a3"],
    request: |n| ("request", json!(n)),
    reminder: |n| ("recall", json!(n)),
};

const ANERIS: Protocol = Protocol {
    name: "aneris",
    client: "c1",
    nodes: &["s1", "s4", "s2", "s3"],
    request: |n| ("broadcast", json!([["c1", n], n])),
    reminder: |n| ("recall", json!(n)),
};

/// The running nodes of a protocol, and its client.
struct Site {
    protocol: Protocol,
    folder: PathBuf,
    nodes: Vec<Node>,
    peer: Peer,
    /// The part of a line that the gateway has sent so far.
    line: Vec<u8>,
    answered: BTreeSet<u64>,
}

/// Starts the node `name` of `protocol`. The first node has the gateway.
fn start(protocol: Protocol, folder: &Path, name: &str) -> Node {
    let mut command = evc(&["run", "--config", "c.toml", "--data", "data", "--no-outputs"]);
    command.arg(root().join(format!("examples/{0}/{0}.evml", protocol.name)));
    command.args(["--node", name, "--metrics", "127.0.0.1:0"]).current_dir(folder);
    if protocol.nodes.first() == Some(&name) {
        command.args(["--open", "--gateway", &format!("{}=127.0.0.1:0", protocol.client)]);
    }
    Node::start(&mut command, folder, name)
}

impl Site {
    /// Starts all nodes, with `change` applied to the configuration.
    fn new(protocol: Protocol, name: &str, change: impl Fn(&str) -> String) -> Self {
        let folder = folder(&format!("{} {name}", protocol.name));
        let shipped = root().join(format!("examples/{}/lossy.toml", protocol.name));
        let text = fs::read_to_string(shipped).expect("the example is there");
        let (text, _) = text.split_once("[[messages]]").expect("it has first messages");
        file(&folder, "c.toml", Addresses::fresh(&change(text)).expect("there are ports").text());
        let nodes: Vec<Node> =
            protocol.nodes.iter().map(|name| start(protocol, &folder, name)).collect();
        nodes.iter().for_each(await_ready);
        let mut peer = Peer::of(&nodes[0]);
        peer.converse("> {\"type\":\"subscribe\"}");
        peer.0.get_ref().set_read_timeout(Some(PATIENCE)).expect("the socket is open");
        Self { protocol, folder, nodes, peer, line: Vec::new(), answered: BTreeSet::new() }
    }

    fn stop(&mut self, name: &str) {
        let mut node = self.nodes.extract_if(.., |node| node.name == name).next().expect("it runs");
        node.signal("TERM");
        assert_eq!(node.end(), Some(0), "{}", node.log());
    }

    fn start(&mut self, name: &str) {
        self.nodes.push(start(self.protocol, &self.folder, name));
    }

    /// Reads a line of the gateway, and notes it if it is an answer; `None` after `PATIENCE`.
    fn read(&mut self) -> Option<Value> {
        match self.peer.0.read_until(b'\n', &mut self.line) {
            Err(error) if error.kind() == ErrorKind::WouldBlock => return None,
            read => assert_ne!(read.expect("the socket is open"), 0, "{}", self.nodes[0].log()),
        }
        let line: Value = serde_json::from_slice(&std::mem::take(&mut self.line)).expect("JSON");
        let is_answer = ["decision", "perform", "deliver"].iter().any(|it| line["header"] == *it);
        self.answered.extend(line["value"][0].as_u64().filter(|_| is_answer));
        Some(line)
    }

    /// Sends the message for each of `numbers`, again if the gateway's queue is full.
    fn send(&mut self, numbers: &[u64], message: fn(u64) -> (&'static str, Value)) {
        for chunk in numbers.chunks(500) {
            let to = self.protocol.nodes[0];
            let lines = chunk.iter().map(|n| message(*n)).map(|(header, value)| {
                format!("{}\n", json!({"type": "send", "to": to, "header": header, "value": value}))
            });
            let lines: String = lines.collect();
            self.peer.0.get_mut().write_all(lines.as_bytes()).expect("the socket is open");
            let is_reply = |line: &Value| line["type"] == "queued" || line["type"] == "error";
            let mut refused = chunk.to_vec();
            refused.retain(|_| {
                let reply = std::iter::repeat_with(|| self.read()).flatten().find(is_reply);
                reply.is_some_and(|reply| reply["retry"] == true)
            });
            self.send(&refused, message);
        }
    }

    fn request(&mut self, count: u64) {
        self.send(&Vec::from_iter(1..=count), self.protocol.request);
    }

    /// Waits for the answers up to `count`, and asks for those that do not come.
    fn await_answers(&mut self, count: u64) {
        let begun = Instant::now();
        let mut last_answer = begun;
        while (self.answered.len() as u64) < count {
            assert!(begun.elapsed() < LIMIT, "{} of {count} answers", self.answered.len());
            let before = self.answered.len();
            self.read();
            if self.answered.len() > before {
                last_answer = Instant::now();
            } else if last_answer.elapsed() >= PATIENCE {
                let missing = (1..=count).filter(|n| !self.answered.contains(n));
                let is_for_one = (self.protocol.reminder)(1).0 != "recall";
                let missing: Vec<u64> = missing.take(if is_for_one { 500 } else { 1 }).collect();
                self.send(&missing, self.protocol.reminder);
                last_answer = Instant::now();
            }
        }
    }
}

/// Returns the time for `count` requests that arrive without a quorum, from its return on.
fn time_after_outage(protocol: Protocol, count: u64, change: impl Fn(&str) -> String) -> Duration {
    let mut site = Site::new(protocol, "outage", change);
    let (_, absent) = protocol.nodes.split_at(protocol.nodes.len() - 2);
    for name in absent {
        site.stop(name);
    }
    site.request(count);
    std::thread::sleep(4 * PATIENCE);
    assert!(site.answered.is_empty());
    let begun = Instant::now();
    for name in absent {
        site.start(name);
    }
    site.await_answers(count);
    let time = begun.elapsed();

    // The client loses what it has got.
    site.answered.retain(|n| *n < count - 10);
    site.await_answers(count);
    time
}

fn all_requests_of_an_outage_are_answered(protocol: Protocol) {
    let count = std::env::var("EVC_REQUESTS").map(|count| count.parse().expect("it is a number"));
    let lossy = |text: &str| format!("{text}[environment]\ndrop = 1\n");
    // Only lossy links depend on the repetitions of the protocol.
    let with_losses = time_after_outage(protocol, count.clone().unwrap_or(REQUESTS), lossy);
    let Ok(count) = count else { return };
    let shipped = time_after_outage(protocol, count, str::to_owned);
    let mut site = Site::new(protocol, "calm", str::to_owned);
    let begun = Instant::now();
    site.request(count);
    site.await_answers(count);
    let calm = begun.elapsed();
    let [shipped, with_losses] = [shipped, with_losses].map(|time| time.div_duration_f64(calm));
    println!(
        "{}: {calm:.1?} without an outage; {shipped:.2} of that after one, and {with_losses:.2} with lossy links",
        protocol.name
    );
}

#[test]
#[ignore = "slow"]
fn two_thirds_answers_all_requests_of_an_outage() {
    all_requests_of_an_outage_are_answered(TWO_THIRDS);
}

#[test]
#[ignore = "slow"]
fn paxos_answers_all_requests_of_an_outage() {
    all_requests_of_an_outage_are_answered(PAXOS);
}

#[test]
#[ignore = "slow"]
fn aneris_answers_all_requests_of_an_outage() {
    all_requests_of_an_outage_are_answered(ANERIS);
}

#[test]
#[ignore = "slow"]
fn a_replica_of_paxos_that_has_missed_the_history_is_not_ready() {
    let change = |text: &str| text.replace("10000", "5") + "[environment]\ndrop = 1\n";
    let mut site = Site::new(PAXOS, "left behind", change);
    site.stop("r2");
    site.request(50);
    site.await_answers(45);
    // Their links would still deliver the decisions that they have queued.
    for name in ["l1", "l2"] {
        site.stop(name);
    }
    // The node says it again after each start.
    for times in 1..3 {
        site.start("r2");
        let replica = site.nodes.last().expect("it has just started");
        wait_for_log(replica, "r2: is left behind", 1);
        assert!(page(replica, "/ready").contains("left behind"), "at start {times}");
        site.stop("r2");
    }
}

/// Each tick causes more messages to the node itself than it handles between two ticks.
const BUSY: &str = r"specification busy
import cons-bag from-upto
parameter user : Loc
input ask : Int
internal tick : Unit
internal look : Int
output answer : Int * Int
process Ticks = \slf. 0
  on tick slf () ticks =
    (ticks + 1, cons-bag (tick''send 1 slf ()) {look'send slf n | n in from-upto 0 3000})
  on look slf _ ticks = ticks
  on ask slf n ticks = {answer'send user (n, ticks)} ;;
main Output (\slf. {tick'send slf ()}) || Ticks
";

#[test]
fn timers_do_not_keep_a_node_from_its_inbox() {
    let home = folder("busy");
    let [n, user] = [(); 2].map(|()| free_port());
    let messages = format!(
        "[locations]\nn = '127.0.0.1:{n}'\nuser = '127.0.0.1:{user}'\n\
         [groups]\nexternal = ['user']\n[parameters]\nuser = 'user'\n"
    );
    file(&home, "busy.toml", &messages);
    file(&home, "busy.evml", BUSY);
    let mut command = evc(&["run", "busy.evml", "--config", "busy.toml", "--no-outputs"]);
    command.args(["--open", "--gateway", "127.0.0.1:0"]).current_dir(&home);
    let node = Node::start(&mut command, &home, "n");
    let mut peer = Peer::of(&node);
    let ask = "{\"type\":\"send\",\"to\":\"n\",\"header\":\"ask\",\"value\":1}\n";
    let requests = format!("{{\"type\":\"subscribe\"}}\n{}", ask.repeat(500));
    peer.0.get_mut().write_all(requests.as_bytes()).expect("the socket is open");
    let lines = peer.0.lines().map(|line| line.expect("the gateway answers"));
    let lines = lines.map(|line| serde_json::from_str::<Value>(&line).expect("it is JSON"));
    let ticks: BTreeSet<u64> =
        lines.filter_map(|line| line["value"][1].as_u64()).take(500).collect();
    assert!(ticks.len() < 50, "the answers are spread over {} ticks", ticks.len());
}
