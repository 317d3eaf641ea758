//! Searches that users really make: `evc verify` without options that help it.
//!
//! Each must be verified within a number of states, which does not depend on the machine, and must
//! visit the same states with one thread and with two.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::{children_time, program, time};

/// How often a short search is made. The least time counts.
const ROUNDS: usize = 3;

/// The time beyond which a search is made once.
const LONG: Duration = Duration::from_secs(10);

/// The seconds after which a search gives up.
const SECONDS_MAX: &str = "600";

/// A specification with a configuration.
struct Search {
    name: &'static str,
    /// The arguments of `evc verify`, with paths from the root of the repository.
    arguments: &'static str,
    states_max: u64,
}

const SEARCHES: [Search; 5] = [
    Search {
        name: "`tendermint`",
        arguments: "tests/bench/specs/searches/tendermint.evml \
                    -c tests/bench/specs/searches/tendermint.toml",
        states_max: 600_000,
    },
    Search {
        name: "`accept`",
        arguments: "tests/bench/specs/searches/accept.evml \
                    -c tests/bench/specs/searches/accept.toml",
        states_max: 150_000,
    },
    Search {
        name: "`chain`",
        arguments: "tests/bench/specs/searches/chain.evml -c tests/bench/specs/searches/chain.toml",
        states_max: 850_000,
    },
    Search {
        name: "`register`",
        arguments: "tests/bench/specs/searches/register.evml \
                    -c tests/bench/specs/searches/register.toml",
        states_max: 430_000,
    },
    Search {
        name: "`raft-server`, `long.toml`",
        arguments: "examples/raft-server/raft-server.evml \
                    -c examples/raft-server/long.toml --dup any",
        states_max: 250_000,
    },
];

/// The measurements of a search.
#[derive(Clone, Copy)]
struct Measured {
    states: u64,
    processor_time: Duration,
    elapsed: Duration,
}

fn main() {
    println!("| `evc verify` | states | limit | processor time | speed-up with two threads |");
    println!("|---|---:|---:|---:|---:|");
    let mut too_large: Vec<&str> = Vec::new();
    for search in &SEARCHES {
        let Search { name, states_max, .. } = search;
        let Measured { states, processor_time, elapsed } = search.fastest(1);
        let shared = search.fastest(2);
        assert_eq!(shared.states, states, "{name}: the states depend on the threads");
        let seconds = processor_time.as_secs_f64();
        let speed_up = elapsed.div_duration_f64(shared.elapsed);
        println!("| {name} | {states} | {states_max} | {seconds:.1} s | {speed_up:.2} |");
        too_large.extend((states > *states_max).then_some(*name));
    }
    assert!(too_large.is_empty(), "these searches need too many states: {too_large:?}");
}

impl Search {
    /// The fastest of some searches with that number of threads.
    fn fastest(&self, threads: usize) -> Measured {
        let first = self.measure(threads);
        let rounds = if first.elapsed > LONG { 1 } else { ROUNDS };
        let all = std::iter::once(first).chain((1..rounds).map(|_| self.measure(threads)));
        all.min_by_key(|measured| measured.elapsed).expect("there is a first round")
    }

    fn measure(&self, threads: usize) -> Measured {
        let mut command = Command::new(program());
        command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
        command.arg("verify").args(self.arguments.split_whitespace());
        command.args(["--json", "--time", SECONDS_MAX, "--threads", &threads.to_string()]);
        let before = children_time();
        let mut output = None;
        let elapsed = time(&mut || output = command.output().ok());
        let processor_time = children_time() - before;
        let output = output.expect("evc starts");
        assert!(output.status.success(), "{} is not verified: {output:?}", self.name);
        let report: serde_json::Value =
            serde_json::from_slice(&output.stdout).expect("evc prints one report");
        let states = report.pointer("/searches/0/states").and_then(serde_json::Value::as_u64);
        Measured { states: states.expect("the report counts them"), processor_time, elapsed }
    }
}
