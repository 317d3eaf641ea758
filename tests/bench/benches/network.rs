//! What a decision costs over TCP: 2/3-consensus, Paxos and aneris as generated Rust on the nodes
//! of `evc_net`, and Paxos by hand behind bare sockets.
//!
//! The processes are those of the examples. They share processes of the system as they would share
//! machines; the client is this program, and asks for a number of commands at a time. All systems
//! stand all the time and work in turn. That all commands were decided, each in a slot of its own,
//! is asserted before anything is printed.

use std::time::Duration;

use evc_bench::ROUNDS;
use evc_net::Config;
use evc_runtime::Loc;
use tokio::runtime::Runtime;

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
#[path = "network/running.rs"]
mod running;
#[path = "protocols/spec.rs"]
mod spec;
#[path = "protocols/systems.rs"]
#[allow(dead_code, reason = "it has more ways to run the systems")]
mod systems;
#[path = "protocols/two_thirds.rs"]
#[allow(dead_code, reason = "its yardsticks are not needed here")]
mod two_thirds;

use client::Beginning;
use programs::Nodes;
use running::{Measured, ROLES, Running, serve, serve_by_hand};
use systems::{Aneris, Paxos, System, TwoThirds};

/// What runs in which process.
const FOUR: &[&[&str]] = &[&["p1"], &["p2"], &["p3"], &["p4"]];
const SERVERS: &[&[&str]] = &[&["s1"], &["s2"], &["s3"], &["s4"]];

/// How many commands are outstanding, and how many are decided in a round.
const LOADS: [(usize, i64); 2] = [(64, 10_000), (1, 1_000)];

/// The systems. Two of them run the same protocol, to be compared.
const BY_HAND: &str = "Paxos by hand, bare sockets";
const PAXOS: &str = "Paxos";
const TWO_THIRDS: &str = "2/3";
const ANERIS_WITH_TWO_THIRDS: &str = "aneris with 2/3";
const ANERIS_WITH_PAXOS: &str = "aneris with Paxos";

fn main() {
    if let Some((kind, config, locs)) = programs::role() {
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        let locs = locs.iter().map(|name| Loc::new(name)).collect();
        return match &*kind {
            BY_HAND => serve_by_hand(&Paxos::new(), &config, locs),
            PAXOS => serve(&Paxos::new(), &config, locs),
            TWO_THIRDS => serve(&TwoThirds::new(), &config, locs),
            // The nodes are the same for both protocols: the client asks for the change.
            _ => serve(&Aneris::new(), &config, locs),
        };
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("the system gives a runtime");
    let mut nodes = Vec::new();
    let mut systems = [
        start(&runtime, BY_HAND, Paxos::new(), ROLES, &mut nodes),
        start(&runtime, PAXOS, Paxos::new(), ROLES, &mut nodes),
        start(&runtime, TWO_THIRDS, TwoThirds::new(), FOUR, &mut nodes),
        start(&runtime, ANERIS_WITH_TWO_THIRDS, Aneris::new(), SERVERS, &mut nodes),
        start(&runtime, ANERIS_WITH_PAXOS, Aneris::with_paxos(), SERVERS, &mut nodes),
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

/// Starts the processes of a system, which end with `nodes`, and connects a client.
fn start(
    runtime: &Runtime,
    name: &'static str,
    system: impl System + 'static,
    processes: &[&[&str]],
    nodes: &mut Vec<Nodes>,
) -> Box<dyn Measured> {
    let config = programs::config(&processes.concat());
    nodes.extend(processes.iter().map(|locs| Nodes::start(name, &config, locs)));
    let beginning = if name == BY_HAND { Beginning::Frame } else { Beginning::Handshake };
    Box::new(Running::connect(runtime, name, beginning, system, &config))
}
