//! The specification of the tests, and helpers to run it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use evc_runtime::schema::fingerprint;
use evc_runtime::upgrade::Table;
use evc_runtime::wire::{Reader, WireError, put_i64, put_variant};
use evc_runtime::{
    Effects, Fault, FaultKind, Header, Loc, Process, Schema, SchemaError, Site, Storage, Value,
    saved,
};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use crate::directory::Directory;
use crate::journal::Opening;
use crate::report::observe::Reporter;
use crate::transport::link::LinkContext;
use crate::versions::Versions;
use crate::{
    Addresses, Client, Cluster, Config, DialError, Loss, Observer, Options, Program, Rejection,
};
use crate::{Counters, RunError, Stopper};

/// Only a faulty program takes this long.
pub const LIMIT: Duration = Duration::from_secs(60);

/// Headers by number. The first is that of the boot event, and the last that of a restart. The
/// bodies of all others are integers.
#[rustfmt::skip]
const HEADERS: [&str; 16] = [
    "evc boot", "start", "ping", "pong", "done", "again", "later", "burst", "odd", "long", "flood",
    "vow", "oath", "plan", "act", "evc restarted",
];

/// The length of a long message of a flood.
pub const LONG: usize = 200_000;

/// A message: the number of its header, its body, and whether it is signed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Msg {
    pub kind: usize,
    pub n: i64,
    pub signed: bool,
}

pub fn msg(header: &str, n: i64) -> Msg {
    let kind = HEADERS.iter().position(|other| *other == header).unwrap();
    Msg { kind, n, signed: false }
}

/// The schema of the messages. The number distinguishes fingerprints.
pub struct Messages(Vec<Header>, u128);

impl Messages {
    pub fn new() -> Self {
        Self::of(&HEADERS[..HEADERS.len() - 1])
    }

    /// The messages of a specification that notices its restarts.
    pub fn with_restarts() -> Self {
        Self::of(&HEADERS)
    }

    fn of(headers: &[&str]) -> Self {
        let header = |text: &&str| Header::new(text.split_whitespace());
        let headers: Vec<Header> = headers.iter().map(header).collect();
        let print = fingerprint(headers.iter().map(|header| (header, "Int")));
        Self(headers, print)
    }

    pub fn of_another_specification() -> Self {
        let Self(headers, print) = Self::new();
        Self(headers, !print)
    }
}

impl Schema for Messages {
    type Msg = Msg;

    fn boot(&self) -> Msg {
        Msg { kind: 0, n: 0, signed: false }
    }

    fn headers(&self) -> Vec<&Header> {
        self.0.iter().skip(1).collect()
    }

    fn inputs(&self) -> Option<Vec<&Header>> {
        Some(self.0.iter().filter(|it| ["start", "burst"].contains(&&*it.to_string())).collect())
    }

    fn header<'a>(&'a self, msg: &'a Msg) -> &'a Header {
        &self.0[msg.kind]
    }

    fn body(&self, msg: &Msg) -> Value {
        if msg.kind == 0 { Value::Unit } else { Value::Int(msg.n) }
    }

    fn is_action(&self, msg: &Msg) -> bool {
        HEADERS[msg.kind] == "act"
    }

    fn authentic(&self, msg: &Msg) -> bool {
        msg.signed
    }

    fn authenticates(&self) -> bool {
        true
    }

    fn mark(&self, msg: Msg, signed: bool) -> Msg {
        Msg { signed, ..msg }
    }

    fn message(&self, header: &Header, body: &Value) -> Result<Msg, SchemaError> {
        let kind = self.0.iter().skip(1).position(|other| other == header);
        let kind = 1 + kind.ok_or_else(|| SchemaError::UnknownHeader(header.clone()))?;
        match body {
            Value::Int(n) => Ok(Msg { kind, n: *n, signed: false }),
            Value::Unit if header.is_restarted() => Ok(Msg { kind, n: 0, signed: false }),
            _ => Err(SchemaError::BodyType { header: header.clone(), expected: "Int".into() }),
        }
    }

    fn encode(&self, msg: &Msg, out: &mut Vec<u8>) {
        put_variant(msg.kind as u32, out);
        put_i64(msg.n, out);
        if HEADERS[msg.kind] == "long" {
            out.resize(out.len() + msg.n as usize, 0);
        }
    }

    fn decode(&self, input: &mut Reader<'_>) -> Result<Msg, WireError> {
        let kind = input.take_variant()?;
        if kind == 0 || kind as usize >= self.0.len() {
            return Err(WireError::UnknownMessage(kind));
        }
        Ok(Msg { kind: kind as usize, n: input.take_i64()?, signed: false })
    }

    fn fingerprint(&self) -> u128 {
        self.1
    }
}

/// The process at `a` and `b`; outputs go to `client`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Player {
    at: Loc,
    halted: bool,
    /// The bodies of the actions that it offers.
    plans: BTreeSet<i64>,
}

impl Process for Player {
    type Msg = Msg;

    fn step(&mut self, received: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        let a = Loc::new("a");
        let b = Loc::new("b");
        let client = Loc::new("client");
        let n = received.n;
        match HEADERS[received.kind] {
            "start" => fx.send(b, msg("ping", n)),
            "ping" => fx.send(a, msg("pong", n + 1)),
            "pong" => fx.send(client, msg("done", n)),
            // Sends itself `n` messages, one after the other.
            "again" if n > 0 => fx.send(self.at, msg("again", n - 1)),
            "again" => fx.send(client, msg("done", 0)),
            // The message with the longer delay is sent first.
            "later" => {
                fx.send_after(n as u64 + 40, client, msg("done", n + 40));
                fx.send_after(n as u64, client, msg("done", n));
            }
            // Sends `-n` messages to the other node, and asks it for an answer behind them.
            "burst" if n < 0 => {
                for _ in n..0 {
                    fx.send(b, msg("done", 0));
                }
                fx.send(b, msg("ping", 0));
            }
            "burst" => {
                for i in 1..=n {
                    fx.send(client, msg("done", i));
                }
            }
            "flood" => {
                for _ in 0..n {
                    fx.send(client, msg("long", LONG as i64));
                }
            }
            // `oath` has an effect only if it is signed, wherever it is received.
            "vow" => {
                let oath = Msg { signed: true, ..msg("oath", n) };
                for to in [a, b] {
                    fx.send(to, oath.clone());
                }
            }
            "oath" if received.signed => fx.send(client, msg("done", n)),
            "plan" => self.plans.extend(1..=n),
            // The first plan is durable, and the others are volatile.
            "evc restarted" => self.plans.retain(|plan| *plan == 1),
            "act" => {
                self.plans.remove(&n);
                fx.send(client, msg("done", n));
            }
            "odd" if n == 0 => {
                fx.send(client, msg("done", 0));
                let site = Site::new("odd.evml", 3, 7);
                return Err(Fault::new(FaultKind::DivisionByZero, site));
            }
            "odd" if n < 0 => self.halted = true,
            // The padding makes it longer than a frame.
            "odd" if n == 1 => fx.send(client, msg("long", 16 << 20)),
            "odd" => fx.send(Loc::new("nowhere"), msg("done", 0)),
            _ => {}
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        for n in &self.plans {
            fx.send(self.at, msg("act", *n));
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn storage(&self) -> Storage {
        Storage::new(1, &["halted : Bool", "plans : Int Set"])
    }

    fn save(&self, out: &mut Vec<u8>) {
        let plans: Vec<i64> = self.plans.iter().copied().collect();
        saved::save([&self.halted, &plans], out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        self.halted = saved::load(input)?;
        self.plans = saved::load::<Vec<i64>>(input)?.into_iter().collect();
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("halted".into(), Value::Bool(self.halted))]
    }
}

pub fn player(name: &str) -> (Loc, Option<Player>) {
    let at = Loc::new(name);
    (at, Some(Player { at, halted: false, plans: BTreeSet::new() }))
}

/// The specification of the tests, in the form of a generated program.
pub struct Players;

impl Program for Players {
    type Process = Player;
    type Schema = Messages;

    const NAME: &'static str = "players";
    const PARAMETERS: &'static [&'static str] = &["first"];

    fn new(values: Vec<Value>) -> Result<Self, String> {
        match values.as_slice() {
            [Value::Int(_)] => Ok(Self),
            _ => Err("the value of the parameter `first` is not of type Int".into()),
        }
    }

    fn schema(&self) -> Messages {
        Messages::new()
    }

    fn at(&self, loc: Loc) -> Result<Option<Player>, Fault> {
        Ok(player(loc.name()).1)
    }
}

/// The locations `a` and `b` and the external location `client`, on free ports and without boot
/// messages. The client may send any message, and the nodes may restart without their state.
pub fn config() -> Config {
    config_with("", "boot = false")
}

pub fn config_with(rest: &str, head: &str) -> Config {
    let a = unused();
    let b = unused();
    let client = unused();
    let text = format!(
        "{head}\n[locations]\na = '{a}'\nb = '{b}'\nclient = '{client}'\n\
         [groups]\nexternal = ['client']\n{rest}"
    );
    let config = Config::parse("test.toml", &text).unwrap();
    let forgetful = if head.contains("restart") { Vec::new() } else { config.internal().collect() };
    Config { only_inputs: false, forgetful, ..config }
}

/// A free address that no other test in this program uses.
pub fn unused() -> SocketAddr {
    SocketAddr::from(([127, 0, 0, 1], evc_cluster::free_port()))
}

pub fn address(config: &Config, name: &str) -> String {
    config.named(name).unwrap().address.clone()
}

/// A report to the observer.
#[derive(Debug, PartialEq, Eq)]
pub enum Seen {
    Output(String),
    Event(String),
    Fault(String),
    Lost(Loc, &'static str),
    Reached(Loc),
    Unreached(Loc, &'static str),
    Rejected(&'static str),
}

struct Eyes(mpsc::UnboundedSender<Seen>, bool);

impl Eyes {
    fn see(&self, seen: Seen) {
        // The test may have stopped receiving.
        drop(self.0.send(seen));
    }
}

impl Observer for Eyes {
    fn output(&self, from: Loc, to: Loc, header: &Header, body: &Value) {
        self.see(Seen::Output(format!("{from} -> {to}  {header} {body}")));
    }

    fn wants_events(&self) -> bool {
        self.1
    }

    fn event(&self, at: Loc, from: Option<Loc>, header: &Header, body: &Value) {
        let from = from.map_or("-", Loc::name);
        self.see(Seen::Event(format!("{from} {at} {header} {body}")));
    }

    fn fault(&self, at: Loc, fault: &Fault) {
        self.see(Seen::Fault(format!("{at} {fault}")));
    }

    fn lost(&self, _: Loc, to: Loc, loss: &Loss) {
        self.see(Seen::Lost(to, loss.cause()));
    }

    fn reached(&self, _: Loc, to: Loc) {
        self.see(Seen::Reached(to));
    }

    fn unreached(&self, _: Loc, to: Loc, error: &DialError) {
        self.see(Seen::Unreached(to, error.cause()));
    }

    fn rejected(&self, _: Loc, _: SocketAddr, rejection: &Rejection) {
        self.see(Seen::Rejected(rejection.cause()));
    }
}

/// The reports of a node that does not run, and the observer's view of them.
pub fn reporter(at: Loc) -> (Reporter, mpsc::UnboundedReceiver<Seen>) {
    let (sender, seen) = mpsc::unbounded_channel();
    let observer = Arc::new(Eyes(sender, false));
    (Reporter { at, counters: Arc::default(), observer, recorder: None }, seen)
}

/// Nodes that run in parallel to the test.
pub struct Running {
    pub stopper: Stopper,
    pub addresses: Addresses,
    pub tallies: BTreeMap<Loc, Arc<Counters>>,
    pub seen: mpsc::UnboundedReceiver<Seen>,
    task: JoinHandle<Result<(), RunError>>,
}

pub async fn start(config: &Config, nodes: &[&str]) -> Running {
    let nodes = nodes.iter().map(|name| player(name)).collect();
    start_with(config, nodes, None, false).await
}

pub async fn start_with(
    config: &Config,
    nodes: Vec<(Loc, Option<Player>)>,
    until: Option<&str>,
    events: bool,
) -> Running {
    let until = until.map(|header| Header::new([header]));
    start_so(config, nodes, events, |eyes| Options { until, ..Options::watched(eyes) }).await
}

/// Starts nodes with options that are created from the observer.
pub async fn start_so(
    config: &Config,
    nodes: Vec<(Loc, Option<Player>)>,
    events: bool,
    options: impl FnOnce(Arc<dyn Observer>) -> Options,
) -> Running {
    try_start(config, nodes, events, options).await.unwrap()
}

/// The same for nodes that may not be able to start.
pub async fn try_start(
    config: &Config,
    nodes: Vec<(Loc, Option<Player>)>,
    events: bool,
    options: impl FnOnce(Arc<dyn Observer>) -> Options,
) -> Result<Running, RunError> {
    let (sender, seen) = mpsc::unbounded_channel();
    let options = options(Arc::new(Eyes(sender, events)));
    let builder = Cluster::builder(config, Messages::new()).nodes(nodes).options(options);
    // Most tests run only some of the nodes.
    let cluster = builder.without_peers(true).bind().await?;
    let stopper = cluster.stopper();
    let addresses = cluster.addresses();
    let tallies = cluster.tallies();
    Ok(Running { stopper, addresses, tallies, seen, task: tokio::spawn(cluster.run()) })
}

impl Running {
    /// Waits until the observer gets the report `awaited`. Earlier ones are ignored.
    pub async fn until(&mut self, awaited: Seen) {
        within(async {
            while let Some(seen) = self.seen.recv().await {
                if seen == awaited {
                    return;
                }
            }
            panic!("the run has ended without {awaited:?}");
        })
        .await;
    }

    pub fn counters(&self, name: &str) -> &Counters {
        &self.tallies[&Loc::new(name)]
    }

    /// Waits until the run has ended, and returns all remaining reports.
    pub async fn end(mut self) -> Vec<Seen> {
        within(self.task).await.unwrap().unwrap();
        let mut rest = Vec::new();
        while let Some(seen) = self.seen.recv().await {
            rest.push(seen);
        }
        rest
    }

    /// Waits until the run has ended by itself, and returns why.
    pub async fn failure(self) -> RunError {
        within(self.task).await.unwrap().unwrap_err()
    }

    /// Ends the nodes in the middle of what they do.
    pub async fn kill(self) {
        self.task.abort();
        assert!(within(self.task).await.unwrap_err().is_cancelled());
    }

    pub async fn stop(self) -> Vec<Seen> {
        self.stopper.stop();
        self.end().await
    }
}

pub async fn within<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(LIMIT, future).await.expect("what must happen does not happen")
}

pub async fn client(config: &Config) -> Client<Messages> {
    Client::open(config, Loc::new("client"), Messages::new()).await.unwrap()
}

pub async fn send(client: &Client<Messages>, to: &str, message: Msg) {
    client.send(Loc::new(to), &message, LIMIT).await.unwrap();
}

/// The next message to the client, as text: sender, header, body.
pub async fn receive(client: &mut Client<Messages>) -> String {
    let (from, header, body) = client.receive(LIMIT).await.expect("no message for the client");
    format!("{from} {header} {body}")
}

/// A complete exchange: client, `a`, `b`, `a`, client.
pub async fn exchange(client: &mut Client<Messages>, n: i64) {
    send(client, "a", msg("start", n)).await;
    assert_eq!(receive(client).await, format!("a done {}", n + 1));
}

/// What a link says about messages of this fingerprint, without keys.
pub fn link_context(fingerprint: u128) -> LinkContext {
    let versions = Versions::for_client(Table::unlisted(fingerprint));
    LinkContext { versions: Arc::new(versions), signer: None }
}

/// How a node with lossy links opens its folder, if it waits for no peer.
pub fn opening(directory: &Directory) -> Opening<'_> {
    let stopping = Stopper::new().stop_signal();
    Opening { directory, if_new: None, changing: None, receipts: None, stopping }
}
