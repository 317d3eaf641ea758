//! What a decision costs: protocols as generated Rust, interpreted, and written in Rust by hand.
//!
//! All are driven by one queue on one thread, 2/3-consensus and Paxos with 64 commands outstanding,
//! and exchange the same messages. Short runs are compared before anything is measured.

use std::time::Duration;

use evc_bench::{fastest_in_turn, table};

#[path = "protocols/by_hand.rs"]
mod by_hand;
#[path = "protocols/flat.rs"]
mod flat;
#[path = "protocols/memory.rs"]
mod memory;
#[path = "protocols/paxos.rs"]
mod paxos;
#[path = "protocols/queue.rs"]
mod queue;
#[path = "protocols/runs.rs"]
mod runs;
#[path = "protocols/small.rs"]
mod small;
#[path = "protocols/spec.rs"]
mod spec;
#[path = "protocols/systems.rs"]
#[allow(dead_code, reason = "it has systems for other measurements")]
mod systems;
#[path = "protocols/two_thirds.rs"]
mod two_thirds;

use runs::{Engine, Run};
use small::{PingPong, Ring};
use spec::{ping_pong, ring};
use systems::{Paxos, TwoThirds};

/// How many commands are decided in each timed run.
const COMMANDS: i64 = 2_000;

/// How many are in the runs that are compared.
const COMPARED: i64 = 200;

fn main() {
    let protocols: [(&str, Box<dyn Run>); 4] = [
        ("ping-pong", Box::new(PingPong::new())),
        ("ring of 7", Box::new(Ring::new())),
        ("2/3", Box::new(TwoThirds::new())),
        ("Paxos", Box::new(Paxos::new())),
    ];
    if memory::is_weighed(&protocols) {
        return;
    }
    let mut rows = Vec::new();
    for (protocol, run) in &protocols {
        rows.extend(times(protocol, &run.engines()));
    }
    println!("{}", table(["a decision", "fastest", "ratio"], &rows));
    println!("{}", flat::report(&protocols));
}

/// The time of a decision in each engine, beside that of the yardstick, which is the first.
fn times(protocol: &str, engines: &[Engine<'_>]) -> Vec<[String; 3]> {
    let mut expected = None;
    for (engine, run) in engines {
        let done = run(COMPARED, &mut |_| {});
        let expected = expected.get_or_insert_with(|| done.clone());
        assert_eq!(done, *expected, "{protocol}, {engine}: not the run of the yardstick");
    }
    let mut tasks: Vec<_> =
        engines.iter().map(|(_, run)| || drop(run(COMMANDS, &mut |_| {}))).collect();
    let mut tasks: Vec<_> = tasks.iter_mut().map(|task| task as &mut dyn FnMut()).collect();
    let times = fastest_in_turn(&mut tasks);
    let first = times.first().map_or(1.0, Duration::as_secs_f64);
    let rows = engines.iter().zip(&times).map(|((engine, _), time)| {
        let nanoseconds = time.as_secs_f64() * 1e9 / COMMANDS as f64;
        let ratio = time.as_secs_f64() / first;
        [format!("{protocol}, {engine}"), format!("{nanoseconds:.0} ns"), format!("{ratio:.2}")]
    });
    rows.collect()
}
