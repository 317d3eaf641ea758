//! What a decision costs in our Paxos and Raft, as generated Rust, and in libraries that people
//! use.
//!
//! All are driven alike: one thread, one queue, no network, no disk, commands of eight bytes. Each
//! server is handed one message and sends at once what comes of it, so that every command has
//! messages of its own. All can also put many commands into one message, which is another
//! measurement: `batched`. All decide the same commands in the same order, which is asserted before
//! anything is printed.
//!
//! `cargo run --release --manifest-path tests/peers/Cargo.toml`

use std::time::Duration;

use evc_bench::{fastest_in_turn, table};

use crate::cluster::Cluster;
use crate::our_raft::{Batched, OurRaft};

#[path = "../../bench/benches/protocols/batching.rs"]
mod batching;
#[path = "../../bench/benches/protocols/cluster.rs"]
mod cluster;
mod omni;
mod open_raft;
#[path = "../../bench/benches/protocols/our_raft.rs"]
mod our_raft;
mod ours;
#[path = "../../bench/benches/protocols/paxos.rs"]
#[allow(dead_code, reason = "it has yardsticks for other measurements")]
mod paxos;
#[path = "../../bench/benches/protocols/queue.rs"]
#[allow(dead_code, reason = "it counts for other measurements")]
mod queue;
mod raft_rs;
#[rustfmt::skip]
#[path = "../../../runtime/log/src/raft.rs"]
mod raft_server;
#[path = "../../bench/benches/protocols/spec.rs"]
mod spec;
#[path = "../../bench/benches/protocols/systems.rs"]
#[allow(dead_code, reason = "it has systems for other measurements")]
mod systems;
#[path = "../../bench/benches/protocols/two_thirds.rs"]
#[allow(dead_code, reason = "it has yardsticks for other measurements")]
mod two_thirds;

/// How many commands are decided in each run.
const COMMANDS: i64 = 1_024;

/// How many commands are outstanding.
const OUTSTANDING: [i64; 2] = [1, 64];

fn run(cluster: impl Cluster, outstanding: i64) -> Vec<i64> {
    cluster::decide(cluster, COMMANDS, outstanding)
}

type Task<'t> = (&'static str, Box<dyn Fn() -> Vec<i64> + 't>);

fn main() {
    let system = systems::Paxos::new();
    let mut rows = Vec::new();
    for outstanding in OUTSTANDING {
        let mut tasks: Vec<Task<'_>> = vec![
            ("our Paxos", Box::new(|| run(ours::start(&system), outstanding))),
            ("our Raft", Box::new(|| run(OurRaft::<i64>::new(), outstanding))),
            ("omnipaxos", Box::new(|| run(omni::Omni::new(1), outstanding))),
            ("raft", Box::new(|| run(raft_rs::Raft::new(false), outstanding))),
            ("openraft", Box::new(|| run(open_raft::OpenRaft::new(), outstanding))),
        ];
        if outstanding > 1 {
            let size = outstanding as usize;
            let omni = move || run(omni::Omni::new(size), outstanding);
            let ours = move || run(batching::Batching::start(), outstanding);
            tasks.push(("our Paxos, batched", Box::new(ours)));
            let ours = move || run(Batched(OurRaft::new(), Vec::new()), outstanding);
            tasks.push(("our Raft, batched", Box::new(ours)));
            tasks.push(("omnipaxos, batched", Box::new(omni)));
            tasks.push(("raft, batched", Box::new(|| run(raft_rs::Raft::new(true), outstanding))));
        }
        rows.extend(compare(&tasks, outstanding));
    }
    println!("{}", table(["a decision", "fastest", "ratio"], &rows));
}

/// The time of a decision in each, beside that of the first.
fn compare(tasks: &[Task<'_>], outstanding: i64) -> Vec<[String; 3]> {
    for (name, task) in tasks {
        assert!(task().into_iter().eq(1..=COMMANDS), "{name}: not the order of the requests");
    }
    let mut runs: Vec<_> = tasks.iter().map(|(_, task)| || drop(task())).collect();
    let mut runs: Vec<_> = runs.iter_mut().map(|run| run as &mut dyn FnMut()).collect();
    let times = fastest_in_turn(&mut runs);
    let first = times.first().map_or(1.0, Duration::as_secs_f64);
    let rows = tasks.iter().zip(&times).map(|((name, _), time)| {
        let nanoseconds = time.as_secs_f64() * 1e9 / COMMANDS as f64;
        let ratio = time.as_secs_f64() / first;
        let name = format!("{name}, {outstanding} outstanding");
        [name, format!("{nanoseconds:.0} ns"), format!("{ratio:.2}")]
    });
    rows.collect()
}
