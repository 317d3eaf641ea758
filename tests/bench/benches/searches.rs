//! Searches that users really make: `evc verify` without options that help it.
//!
//! Each must be verified within a number of states, which does not depend on the machine, and must
//! visit the same states with any number of threads. The serial share follows from Amdahl's law:
//! two threads take the serial time plus half of the other. So it needs two idle cores.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::{children_time, program, time};

/// How often a short search is made. The least time counts.
const ROUNDS: usize = 3;

/// The time beyond which a search is made once.
const LONG: Duration = Duration::from_secs(6);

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
        states_max: 450_000,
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
    println!(
        "| `evc verify` | states | processor time | serial | speed-up: two threads | two searches \
         | processor time: 32 threads |\n|---|---:|---:|---:|---:|---:|---:|"
    );
    let mut too_large: Vec<&str> = Vec::new();
    for search in &SEARCHES {
        let Search { name, states_max, .. } = search;
        let [one, two, many] = ["1", "2", "32"].map(|it| fastest(|| search.measure(it, &[])));
        let pair = fastest(|| search.twice_at_once());
        assert_eq!([two.states, many.states], [one.states; 2], "{name}: threads change the states");
        let serial = (2 * two.elapsed).saturating_sub(two.processor_time);
        println!(
            "| {name} | {} | {:.1} s | {:.0} % | {:.2} | {:.2} | {:.2} |",
            one.states,
            one.processor_time.as_secs_f64(),
            100.0 * serial.div_duration_f64(two.processor_time),
            one.elapsed.div_duration_f64(two.elapsed),
            2.0 * one.elapsed.div_duration_f64(pair.elapsed),
            many.processor_time.div_duration_f64(one.processor_time),
        );
        too_large.extend((one.states > *states_max).then_some(*name));
    }
    let [.., raft] = &SEARCHES;
    let [usual, least] = [&[][..], &["--local", "1"]].map(|it| fastest(|| raft.measure("1", it)));
    let ratio = usual.processor_time.div_duration_f64(least.processor_time);
    println!("\nRaft takes {ratio:.2} times as long as with `--local 1`.");
    assert!(too_large.is_empty(), "these searches need too many states: {too_large:?}");
}

/// The fastest of some measurements.
fn fastest(measure: impl Fn() -> Measured) -> Measured {
    let first = measure();
    let rounds = if first.elapsed > LONG { 1 } else { ROUNDS };
    let all = std::iter::once(first).chain((1..rounds).map(|_| measure()));
    all.min_by_key(|measured| measured.elapsed).expect("there is a first round")
}

impl Search {
    /// The slower of two searches at once. They share nothing, so they show what a second core
    /// gives on this machine.
    fn twice_at_once(&self) -> Measured {
        std::thread::scope(|scope| {
            let both = [(); 2].map(|()| scope.spawn(|| self.measure("1", &[])));
            let [one, other] = both.map(|search| search.join().expect("it is verified"));
            std::cmp::max_by_key(one, other, |measured| measured.elapsed)
        })
    }

    fn measure(&self, threads: &str, more: &[&str]) -> Measured {
        let mut command = Command::new(program());
        command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
        command.arg("verify").args(self.arguments.split_whitespace()).args(more);
        command.args(["--json", "--time", SECONDS_MAX, "--threads", threads]);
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
