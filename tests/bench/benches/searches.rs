//! Searches that users really make: `evc verify` without options that help it.
//!
//! Each must be verified within a number of states and an amount of work, which do not depend on
//! the machine, and must give the same report with any number of threads. The serial share follows
//! from Amdahl's law: two threads take the serial time plus half of the other. So it needs two idle
//! cores. With `EVC_BEFORE`, it compares the processor times with those of that evc instead.
//!
//! The column `states` is for the round that gives the verdict. "Of that of two searches" divides
//! the speed-up of two threads by that of two independent searches at once, which is the most that
//! the machine gives. The last column is relative to the processor time with one thread.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::{children_time, earlier_program, program, time};
use serde_json::Value as Json;

/// How often the measurements of a search are repeated. The speed of a shared machine drifts, so
/// each ratio is taken within a round, and the median counts.
const ROUNDS: usize = 5;

/// The seconds after which a search gives up.
const SECONDS_MAX: &str = "600";

/// A specification with a configuration.
struct Search {
    name: &'static str,
    /// The arguments of `evc verify`, with paths from the root of the repository.
    arguments: &'static str,
    /// The limit for the states of the round that gives the verdict.
    states_max: u64,
    /// The limit for the states and local transitions of all rounds, also of abandoned ones.
    work_max: u64,
}

const SEARCHES: [Search; 5] = [
    Search {
        name: "`tendermint`",
        arguments: "tests/bench/specs/searches/tendermint.evml \
                    -c tests/bench/specs/searches/tendermint.toml",
        states_max: 600_000,
        work_max: 850_000,
    },
    Search {
        name: "`accept`",
        arguments: "tests/bench/specs/searches/accept.evml \
                    -c tests/bench/specs/searches/accept.toml",
        states_max: 150_000,
        work_max: 1_250_000,
    },
    Search {
        name: "`chain`",
        arguments: "tests/bench/specs/searches/chain.evml -c tests/bench/specs/searches/chain.toml",
        states_max: 1_300_000,
        work_max: 1_820_000,
    },
    Search {
        name: "`register`",
        arguments: "tests/bench/specs/searches/register.evml \
                    -c tests/bench/specs/searches/register.toml",
        states_max: 650_000,
        work_max: 690_000,
    },
    Search {
        name: "`raft-server`, `long.toml`",
        arguments: "examples/raft-server/raft-server.evml \
                    -c examples/raft-server/long.toml --dup any",
        states_max: 450_000,
        work_max: 1_010_000,
    },
];

/// The measurements of a search.
struct Measured {
    report: Json,
    /// The text on standard error.
    log: String,
    processor_time: Duration,
    elapsed: Duration,
}

/// The measurements of a search with one, two and many threads, and beside another search.
struct Round {
    one: Measured,
    two: Measured,
    pair: Measured,
    many: Measured,
}

fn main() {
    match earlier_program() {
        Some(earlier) => compare_with(&earlier),
        None => compare_threads(),
    }
}

fn compare_with(earlier: &Path) {
    println!("| `evc verify` | processor time, of that of `EVC_BEFORE` |\n|---|---:|");
    for search in &SEARCHES {
        let time = |evc: &Path| search.measure_program(evc, "1", &[]).processor_time;
        let ratios = [(); ROUNDS].map(|()| time(&program()).div_duration_f64(time(earlier)));
        println!("| {} | {:.2} |", search.name, median(ratios));
    }
}

fn compare_threads() {
    println!(
        "| `evc verify` | states | processor time | serial | speed-up: two threads \
         | of that of two searches | processor time: 32 threads |\n\
         |---|---:|---:|---:|---:|---:|---:|"
    );
    let mut too_large: Vec<&str> = Vec::new();
    for search in &SEARCHES {
        let Search { name, states_max, work_max, .. } = search;
        let rounds = [(); ROUNDS].map(|()| search.round());
        let of = |figure: fn(&Round) -> f64| median(rounds.each_ref().map(figure));
        let [first, ..] = &rounds;
        let states = first.one.report.pointer("/searches/0/states").and_then(Json::as_u64);
        let states = states.expect("the report counts them");
        println!(
            "| {name} | {states} | {:.1} s | {:.0} % | {:.2} | {:.2} | {:.2} |",
            of(|it| it.one.processor_time.as_secs_f64()),
            of(|it| 200.0 * it.two.elapsed.div_duration_f64(it.two.processor_time) - 100.0),
            of(|it| it.one.elapsed.div_duration_f64(it.two.elapsed)),
            of(|it| it.pair.elapsed.div_duration_f64(2 * it.two.elapsed)),
            of(|it| it.many.processor_time.div_duration_f64(it.one.processor_time)),
        );
        let work = search.work();
        eprintln!("{name}: {work} of {work_max} units of work");
        if states > *states_max || work > *work_max {
            too_large.push(name);
        }
    }
    let [.., raft] = &SEARCHES;
    let time = |more: &[&str]| raft.measure("1", more).processor_time;
    let ratio = median([(); 3].map(|()| time(&[]).div_duration_f64(time(&["--local", "1"]))));
    println!("\nRaft takes {ratio:.2} times as long as with `--local 1`.");
    assert!(too_large.is_empty(), "these searches exceed their limits: {too_large:?}");
}

fn median<const N: usize>(mut figures: [f64; N]) -> f64 {
    *figures.select_nth_unstable_by(N / 2, f64::total_cmp).1
}

impl Search {
    fn round(&self) -> Round {
        let [many, one, two] = ["32", "1", "2"].map(|threads| self.measure(threads, &[]));
        assert_eq!([&two.report, &many.report], [&one.report; 2], "threads change the report");
        Round { one, two, pair: self.twice_at_once(), many }
    }

    /// The states and local transitions of all rounds, as `--progress` reports them.
    fn work(&self) -> u64 {
        let Measured { log, .. } = self.measure("1", &["--progress"]);
        let totals = log.lines().filter_map(|line| line.strip_prefix("all rounds: "));
        let numbers =
            totals.flat_map(str::split_whitespace).filter_map(|word| word.parse::<u64>().ok());
        numbers.reduce(u64::saturating_add).expect("the progress ends with the totals")
    }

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
        self.measure_program(&program(), threads, more)
    }

    fn measure_program(&self, evc: &Path, threads: &str, more: &[&str]) -> Measured {
        let mut command = Command::new(evc);
        command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
        command.arg("verify").args(self.arguments.split_whitespace()).args(more);
        command.args(["--json", "--time", SECONDS_MAX, "--threads", threads]);
        let before = children_time();
        let mut output = None;
        let elapsed = time(&mut || output = command.output().ok());
        let processor_time = children_time() - before;
        let output = output.expect("evc starts");
        assert!(output.status.success(), "{} is not verified: {output:?}", self.name);
        let report = serde_json::from_slice(&output.stdout).expect("evc prints one report");
        let log = String::from_utf8_lossy(&output.stderr).into_owned();
        Measured { report, log, processor_time, elapsed }
    }
}
