//! How long it takes to compute the finite-state machine of a process, and to handle a message with
//! its table.
//!
//! The process is a replica of the commit protocol in `examples`, as generated Rust. The limits are
//! those within which a program can change the number of replicas while it runs.

use std::process::ExitCode;
use std::time::Duration;

use evc_bench::{fastest_in_turn, table};
use evc_runtime::machine::{Alphabet, Table, explore};
use evc_runtime::{Bag, Effects, Fixed, Loc, Process};

/// The specification, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod commit {
    include!(concat!(env!("OUT_DIR"), "/commit.rs"));
}

use commit::{Msg, Node, Params};

/// Numbers of replicas, with the longest time for their machine.
const LIMITS: [(i64, Duration); 3] =
    [(4, Duration::from_millis(1)), (46, Duration::from_millis(50)), (301, Duration::from_secs(3))];

/// The longest time for a message.
const MESSAGE_LIMIT: Duration = Duration::from_nanos(20);

/// How many messages are measured together.
const MESSAGES: u32 = 1_000_000;

fn main() -> ExitCode {
    let mut rows = Vec::new();
    let mut is_fast = true;
    for (r, limit) in LIMITS {
        let mut sizes = (0, 0);
        let time = fastest(&mut || sizes = sizes_with(r));
        is_fast &= time <= limit;
        let (reachable, merged) = sizes;
        rows.push([
            format!("{r} replicas: {reachable} states, {merged} merged"),
            format!("{:.2} ms", time.as_secs_f64() * 1e3),
            format!("{} ms", limit.as_millis()),
        ]);
    }
    let mut specified = process(46);
    let mut tabled = machine(process(46)).1.process();
    for (name, time) in [
        ("a message, with the table for 46 replicas", message(&mut tabled)),
        ("a message, with the specification as Rust", message(&mut specified)),
    ] {
        let limit = format!("{} ns", MESSAGE_LIMIT.as_nanos());
        let is_tabled = rows.len() == LIMITS.len();
        is_fast &= !is_tabled || time <= MESSAGE_LIMIT * MESSAGES;
        let nanoseconds = time.as_secs_f64() * 1e9 / f64::from(MESSAGES);
        let limit = if is_tabled { limit } else { String::new() };
        rows.push([name.to_owned(), format!("{nanoseconds:.1} ns"), limit]);
    }
    println!("{}", table(["finite-state machine", "fastest", "limit"], &rows));
    if is_fast { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn fastest(task: &mut dyn FnMut()) -> Duration {
    fastest_in_turn(&mut [task]).into_iter().next().expect("one task was given")
}

/// The process of the first of `r` replicas.
fn process(r: i64) -> Node {
    let replicas: Bag<Loc> = (0..r).map(|number| Loc::new(&format!("r{number}"))).collect();
    let params = Params { r, replicas, others: Loc::new("others") };
    let process = commit::at(&Fixed::new(params), Loc::new("r0"));
    process.expect("it starts").expect("a replica has a process")
}

/// The number of states that a process reaches, and its machine.
fn machine(process: Node) -> (usize, Table<Msg>) {
    let messages = vec![Msg::Put, Msg::Vote, Msg::Commit, Msg::Free, Msg::NotFree];
    let alphabet = Alphabet { boot: Some(Msg::Boot), messages };
    let explored = explore(process, alphabet, 200_000, |_| true).expect("it is finite");
    (explored.processes.len(), explored.table.merged().0)
}

fn sizes_with(r: i64) -> (usize, usize) {
    let (reachable, table) = machine(process(r));
    (reachable, table.len())
}

/// How long a process takes for many messages. When it has finished, it starts again.
fn message<P: Process<Msg = Msg>>(process: &mut P) -> Duration {
    let first = process.clone();
    let mut effects = Effects::new();
    fastest(&mut || {
        for number in 0..MESSAGES {
            // All messages up to the one that finishes the process.
            let msg = match number % 48 {
                0 => {
                    process.clone_from(&first);
                    Msg::Put
                }
                1..32 => Msg::Vote,
                _ => Msg::Commit,
            };
            process.step(std::hint::black_box(msg), &mut effects).expect("it does not fault");
            std::hint::black_box(effects.sends());
            effects.clear();
        }
    })
}
