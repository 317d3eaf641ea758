//! What a decision costs over TCP: 2/3-consensus, Paxos and aneris as generated Rust on the nodes
//! of `evc_net`, and Paxos by hand behind bare sockets.
//!
//! The processes are those of the examples. They share processes of the system as they would share
//! machines; the client is this program, and asks for a number of commands at a time. All systems
//! stand all the time and work in turn. That all commands were decided, each in a slot of its own,
//! is asserted before anything is printed.

use std::collections::BTreeMap;
use std::time::Duration;

use evc_bench::ROUNDS;
use evc_net::{Config, Options, Silent};
use evc_runtime::Loc;
use tokio::runtime::Runtime;
use tokio::time::Instant;

#[path = "network/bare.rs"]
mod bare;
#[path = "network/client.rs"]
mod client;
#[path = "network/frames.rs"]
mod frames;
#[path = "protocols/paxos.rs"]
#[allow(dead_code, reason = "only one of its two yardsticks is needed here")]
mod paxos;
#[path = "network/programs.rs"]
mod programs;
#[path = "protocols/spec.rs"]
mod spec;
#[path = "protocols/systems.rs"]
#[allow(dead_code, reason = "it has more ways to run the systems")]
mod systems;
#[path = "protocols/two_thirds.rs"]
#[allow(dead_code, reason = "its yardsticks are not needed here")]
mod two_thirds;

use client::{Beginning, Client};
use programs::Nodes;
use systems::{Aneris, ByHand, Paxos, System, TwoThirds};

/// What runs in which process.
const FOUR: &[&[&str]] = &[&["p1"], &["p2"], &["p3"], &["p4"]];
const ROLES: &[&[&str]] = &[&["r1", "l1", "a1"], &["r2", "l2", "a2"], &["a3"]];
const SERVERS: &[&[&str]] = &[&["s1"], &["s2"], &["s3"], &["s4"]];

/// How many commands are outstanding, and how many are decided in a round.
const LOADS: [(usize, i64); 2] = [(64, 10_000), (1, 1_000)];

/// The systems. Two of them run the same protocol, to be compared.
const BY_HAND: &str = "Paxos by hand, bare sockets";
const PAXOS: &str = "Paxos";
const TWO_THIRDS: &str = "2/3";
const ANERIS: &str = "aneris";

fn main() {
    if let Some((kind, config, locs)) = programs::role() {
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        let locs = locs.iter().map(|name| Loc::new(name)).collect();
        return match &*kind {
            BY_HAND => serve_by_hand(&Paxos::new(), &config, locs),
            PAXOS => serve(&Paxos::new(), &config, locs),
            TWO_THIRDS => serve(&TwoThirds::new(), &config, locs),
            _ => serve(&Aneris::new(), &config, locs),
        };
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("the system gives a runtime");
    let mut systems: [Box<dyn Measured>; 4] = [
        Box::new(Running::start(&runtime, BY_HAND, Beginning::Frame, Paxos::new(), ROLES)),
        Box::new(Running::start(&runtime, PAXOS, Beginning::Handshake, Paxos::new(), ROLES)),
        Box::new(Running::start(
            &runtime,
            TWO_THIRDS,
            Beginning::Handshake,
            TwoThirds::new(),
            FOUR,
        )),
        Box::new(Running::start(&runtime, ANERIS, Beginning::Handshake, Aneris::new(), SERVERS)),
    ];
    println!("| over TCP | decisions/s | p50 | p99 |\n|---|---:|---:|---:|");
    for (outstanding, commands) in LOADS {
        let mut measured = systems.each_ref().map(|_| (Vec::new(), Vec::new()));
        for round in 0..=ROUNDS {
            for (system, (times, latencies)) in systems.iter_mut().zip(&mut measured) {
                let (time, each) = system.decide(&runtime, commands, outstanding);
                if round > 0 {
                    times.push(time);
                    latencies.extend(each);
                }
            }
        }
        for (system, (times, latencies)) in systems.iter().zip(measured) {
            let rate = commands as f64 / part(times, 0.5).as_secs_f64();
            let [half, most] = [0.5, 0.99].map(|share| part(latencies.clone(), share));
            let [half, most] = [half, most].map(|time| time.as_secs_f64() * 1e3);
            let name = system.name();
            println!(
                "| {name}, {outstanding} outstanding | {rate:.0} | {half:.2} ms | {most:.2} ms |"
            );
        }
    }
}

/// The time that a share of some times does not exceed.
fn part(mut times: Vec<Duration>, share: f64) -> Duration {
    times.sort_unstable();
    times.get((times.len() as f64 * share) as usize).copied().unwrap_or_default()
}

/// A system that is measured.
trait Measured {
    fn name(&self) -> &'static str;

    /// Gets so many more commands decided, of which some are asked for at a time; how long that
    /// takes, and how long each command.
    fn decide(&mut self, runtime: &Runtime, commands: i64, outstanding: usize) -> Taken;
}

type Taken = (Duration, Vec<Duration>);

/// A system in its processes, with its client.
struct Running<S: System> {
    name: &'static str,
    system: S,
    client: Client<S::Schema>,
    /// How many commands have been asked for.
    asked: i64,
    /// The commands of the slots, as far as the client has heard of them.
    decided: BTreeMap<i64, i64>,
    _processes: Vec<Nodes>,
}

impl<S: System> Running<S> {
    fn start(
        runtime: &Runtime,
        name: &'static str,
        beginning: Beginning,
        system: S,
        processes: &[&[&str]],
    ) -> Self {
        let config = programs::config(&processes.concat());
        let processes = processes.iter().map(|locs| Nodes::start(name, &config, locs)).collect();
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        let mut to = Vec::new();
        system.ask(0, &mut |loc, _| to.push(loc));
        let client = Client::open(&config, system.schema(), beginning, &to);
        let client = runtime.block_on(client);
        let decided = BTreeMap::new();
        Self { name, system, client, asked: 0, decided, _processes: processes }
    }

    async fn work(&mut self, commands: i64, outstanding: usize) -> Taken {
        let start = Instant::now();
        let last = self.asked + commands;
        let mut open = BTreeMap::new();
        let mut latencies = Vec::new();
        loop {
            while open.len() < outstanding && self.asked < last {
                self.asked += 1;
                self.system.ask(self.asked, &mut |to, msg| self.client.send(to, &msg));
                open.insert(7 * self.asked, Instant::now());
            }
            self.client.flush().await;
            let mut next = Some(self.client.receive().await);
            while let Some(msg) = next {
                // Several processes tell the client.
                let (slot, cmd) = S::told(&msg);
                let known = *self.decided.entry(slot).or_insert(cmd);
                assert_eq!(known, cmd, "a slot has one command");
                latencies.extend(open.remove(&cmd).map(|start| start.elapsed()));
                next = self.client.received();
            }
            if open.is_empty() && self.asked == last {
                assert_eq!(self.decided.len() as i64, last, "each command has one slot");
                return (start.elapsed(), latencies);
            }
        }
    }
}

impl<S: System> Measured for Running<S> {
    fn name(&self) -> &'static str {
        self.name
    }

    fn decide(&mut self, runtime: &Runtime, commands: i64, outstanding: usize) -> Taken {
        runtime.block_on(self.work(commands, outstanding))
    }
}

/// Runs the nodes of one process until it is ended.
fn serve<S: System>(system: &S, config: &Config, locs: Vec<Loc>) {
    let at = |loc| (loc, Some(system.generated(loc)));
    let nodes = locs.into_iter().map(at).collect();
    let options = Options::watched(std::sync::Arc::new(Silent));
    evc_net::run(config, system.schema(), nodes, options).expect("it runs");
}

/// The same with a yardstick.
fn serve_by_hand<S: ByHand>(system: &S, config: &Config, locs: Vec<Loc>) {
    let processes = locs.into_iter().map(|own| (own, system.vectors(own))).collect();
    let running = bare::run(config, system.schema(), processes);
    evc_net::block_on(running).expect("the system gives a runtime");
}
