//! Instructions, counted by valgrind. A busy machine disturbs times, but not counts.
//!
//! Each count is the difference between a long run and a short one, so it leaves out the start of
//! the program. It is compared with that in `counts.txt`, and the program fails if it is more than
//! 3 % above. With `EVC_COUNTS=write`, it writes the counts there instead. So that small steps do
//! not add up, it also fails if a record is more than 3 % above that of the last release.
//!
//! `cargo bench` counts optimised code. CI has no time for that build, so it counts the code of the
//! tests, with `.ci/counts`. The file has a column for each.

use std::process::{Command, ExitCode};

use evc_net::Config;
use evc_runtime::Loc;

#[path = "network/bare.rs"]
mod bare;
#[path = "protocols/batching.rs"]
mod batching;
#[path = "network/client.rs"]
mod client;
#[path = "protocols/cluster.rs"]
mod cluster;
#[path = "network/frames.rs"]
mod frames;
#[path = "protocols/our_raft.rs"]
#[allow(dead_code, reason = "it also batches commands")]
mod our_raft;
#[path = "protocols/paxos.rs"]
mod paxos;
#[path = "counts/pbft.rs"]
mod pbft;
#[path = "network/programs.rs"]
mod programs;
#[path = "protocols/queue.rs"]
mod queue;
#[rustfmt::skip]
#[path = "../../../runtime/log/src/raft.rs"]
mod raft_server;
#[path = "counts/recorded.rs"]
mod recorded;
#[path = "network/running.rs"]
#[allow(dead_code, reason = "it also runs the yardstick")]
mod running;
#[path = "protocols/runs.rs"]
#[allow(dead_code, reason = "its results are compared elsewhere")]
mod runs;
#[path = "protocols/spec.rs"]
mod spec;
#[path = "protocols/systems.rs"]
#[allow(dead_code, reason = "it has systems for other measurements")]
mod systems;
#[path = "counts/tasks.rs"]
mod tasks;
#[path = "protocols/two_thirds.rs"]
mod two_thirds;
#[path = "counts/valgrind.rs"]
mod valgrind;

use client::Beginning;
use programs::Nodes;
use recorded::Recorded;
use running::{Measured, ROLES, Running};
use systems::Paxos;
use tasks::TASKS;
use valgrind::Counted;

/// The first argument of this program if it does a task. The name and a size follow.
const TASK: &str = "task";

/// The name of the count over TCP.
const OVER_TCP: &str = "Paxos over TCP, the leader's process";

/// The commands of a short run and a long one over TCP, and how many are outstanding.
const COMMANDS: [i64; 2] = [640, 3_840];
const OUTSTANDING: usize = 64;

/// How often the count over TCP is taken before it is too high. Other programs can make messages
/// arrive in more pieces, which costs instructions.
const ATTEMPTS: usize = 5;

/// The factor by which a count may exceed its record, and a record that of the last release.
const TOLERANCE: f64 = 1.03;

fn main() -> ExitCode {
    if let Some((_, config, locs)) = programs::role() {
        let config = Config::parse("configuration", &config).expect("this program wrote it");
        running::serve(&Paxos::new(), &config, locs.iter().map(|name| Loc::new(name)).collect());
        return ExitCode::SUCCESS;
    }
    if let [_, first, name, size] = &std::env::args().collect::<Vec<_>>()[..]
        && first == TASK
    {
        let task = TASKS.iter().find(|task| task.name == name).expect("the task exists");
        (task.run)(size.parse().expect("a size is a number"));
        return ExitCode::SUCCESS;
    }
    if Command::new("valgrind").arg("--version").output().is_err() {
        eprintln!("counting instructions needs valgrind");
        return ExitCode::FAILURE;
    }
    let recorded = Recorded::read();
    let writes = std::env::var("EVC_COUNTS").is_ok_and(|order| order == "write");
    let is_comparable = recorded.is_for_this_toolchain();
    let is_above = |name: &str, count: f64| {
        is_comparable && recorded.count(name).is_none_or(|known| count > known * TOLERANCE)
    };
    let mut counts: Vec<_> = TASKS.iter().map(|task| (task.name, count_task(task))).collect();
    let mut least = count_over_tcp();
    for _ in 1..ATTEMPTS {
        if writes || is_above(OVER_TCP, least.instructions) {
            let next = count_over_tcp();
            least = if next.instructions < least.instructions { next } else { least };
        }
    }
    counts.push((OVER_TCP, least.instructions));
    println!("| a decision, search or check | instructions | recorded |\n|---|---:|---:|");
    for (name, count) in &counts {
        let known = recorded.count(name).map_or(String::new(), |known| format!("{known:.0}"));
        println!("| {name} | {count:.0} | {known} |");
    }
    println!("\n{OVER_TCP}: {:.3} writes to sockets for each decision", least.writes);
    let above: Vec<_> = counts.iter().filter(|(name, count)| is_above(name, *count)).collect();
    if writes {
        recorded.write(&counts);
    } else if !is_comparable {
        println!("SKIPPED: the recorded counts are those of another compiler or processor");
    } else if !above.is_empty() {
        for (name, _) in above.iter() {
            eprintln!("more than 3 % above the record: {name}");
        }
        eprintln!("if that is intended, run this with EVC_COUNTS=write, and say why in the commit");
        return ExitCode::FAILURE;
    }
    compare_with_release(&Recorded::read())
}

/// Fails if a record is too far above that of the last release.
fn compare_with_release(recorded: &Recorded) -> ExitCode {
    let released = Recorded::released();
    if !released.is_for_this_toolchain() {
        println!("SKIPPED: the counts of the release are those of another compiler or processor");
        return ExitCode::SUCCESS;
    }
    let above = recorded.above(&released, TOLERANCE);
    for name in above.iter() {
        eprintln!("more than 3 % above the last release: {name}");
    }
    if above.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// The instructions for each unit of a task's size.
fn count_task(task: &tasks::Task) -> f64 {
    let start = |size: i64| {
        let (mut command, log) = valgrind::command();
        command.args([TASK, task.name, &size.to_string()]);
        (command.spawn().expect("valgrind starts"), log)
    };
    let [short, long] = task.sizes.map(start).map(|(mut child, log)| {
        assert!(child.wait().expect("it was started").success(), "{} fails", task.name);
        log.read()
    });
    Counted::slope([short, long], task.sizes).instructions
}

/// The counts for each decision in the process that has a replica, the leader and an acceptor.
fn count_over_tcp() -> Counted {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("the system gives a runtime");
    let counts = COMMANDS.map(|commands| {
        let config = programs::config(&ROLES.concat());
        let (leader, others) = ROLES.split_first().expect("there are processes");
        let _others: Vec<_> = others.iter().map(|locs| Nodes::start("", &config, locs)).collect();
        let (command, log) = valgrind::command();
        let leader = Nodes::start_with(command, "", &config, leader);
        let mut client =
            Running::connect(&runtime, "", Beginning::Handshake, Paxos::new(), &config);
        client.decide(&runtime, commands, OUTSTANDING);
        leader.finish();
        log.read()
    });
    Counted::slope(counts, COMMANDS)
}
