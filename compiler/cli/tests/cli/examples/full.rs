//! The examples at their full size. No exhaustive search covers these configurations, so they get
//! mixed runs: a few in each run of the slow tests, and many in `.ci/campaign examples`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::failures::examples;
use crate::command::{Ended, run};
use crate::laws::campaign;

/// The result that the runs of an example have.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Expected {
    NoViolation,
    /// The example shows a mistake.
    Violation,
}

/// An example with a full-size configuration.
#[derive(Clone, Copy)]
struct Example {
    /// The path of the specification below `examples`, without its extension.
    specification: &'static str,
    /// The name of the configuration beside it, without its extension.
    configuration: &'static str,
    /// The propositions that are checked besides the claims.
    checks: &'static [&'static str],
    /// A node that lies. It counts as a failure, so no other node stops.
    liar: Option<&'static str>,
    expected: Expected,
    /// The number of runs in the slow test; 0 if only a campaign has the time to start it.
    runs: u32,
    /// Its share of the time of a campaign; 0 if a few runs cover it.
    shares: u64,
}

const fn small(specification: &'static str, configuration: &'static str) -> Example {
    Example {
        specification,
        configuration,
        checks: &[],
        liar: None,
        expected: Expected::NoViolation,
        runs: 6,
        shares: 0,
    }
}

const fn medium(specification: &'static str, configuration: &'static str) -> Example {
    Example { shares: 1, ..small(specification, configuration) }
}

const fn large(specification: &'static str, configuration: &'static str) -> Example {
    Example { shares: 4, ..small(specification, configuration) }
}

const FOUR_FIFTHS: Example = large("four-fifths/four-fifths", "four-fifths-full");
const PBFT: Example = large("pbft/pbft", "pbft-full");
const PBFT_PAPER: Example = medium("pbft/pbft-paper", "pbft-paper-full");

const EXAMPLES: &[Example] = &[
    Example { checks: &["termination"], ..large("aneris/aneris", "full") },
    medium("blobs/chain", "full"),
    Example { checks: &["termination"], ..large("byzantine-aneris/byzantine-aneris", "full") },
    medium("byzantine-paxos/decree", "decree-full"),
    Example { liar: Some("a4"), ..medium("byzantine-paxos/signed-decree", "signed-decree-full") },
    small("commit/commit", "four"),
    small("counter/counter", "counter"),
    Example { checks: &["spread", "validity"], ..FOUR_FIFTHS },
    Example { liar: Some("p6"), ..FOUR_FIFTHS },
    medium("handover/one-slot", "one-slot-full"),
    medium("jobs/jobs", "full"),
    medium("kv/kv", "full"),
    medium("kv/lifetimes", "lifetimes-full"),
    medium("sqlite/model", "model-full"),
    medium("leader-ring/leader-ring", "full"),
    medium("lease/caches", "full"),
    Example { checks: &["served"], ..large("paxos/batching", "batching-full") },
    Example { checks: &["served"], ..large("paxos/paxos", "full") },
    // It has no liar: at this size, listing the lies takes too long.
    Example { checks: &["served"], ..PBFT },
    Example { checks: &["atomic"], runs: 0, shares: 1, ..PBFT },
    PBFT_PAPER,
    Example { liar: Some("r4"), runs: 0, ..PBFT_PAPER },
    small("ping-pong/ping-pong", "two"),
    medium("raft/raft", "full"),
    Example { checks: &["settled"], ..large("raft-server/raft-server", "full") },
    Example { expected: Expected::Violation, runs: 2000, ..small("recovery/recovery", "recovery") },
    medium("replicas/replicas", "full"),
    medium("ring-automaton/election", "election-full"),
    medium("ring-automaton/ring", "ring-full"),
    medium("sequence-paxos/sequence-paxos", "full"),
    Example { expected: Expected::Violation, runs: 50, ..small("shop/shop", "shop") },
    Example { checks: &["termination"], ..large("two-thirds/two-thirds", "full") },
    small("word-count/dispatch", "dispatch"),
];

impl Example {
    fn folder(&self) -> &'static str {
        self.specification.split_once('/').expect("a specification is in a folder").0
    }

    /// Runs a command of evc on the example. Returns its result, and a text that shows both.
    fn run(&self, command: &str, options: &[&str]) -> (Ended, String) {
        let specification = format!("examples/{}.evml", self.specification);
        let configuration = format!("examples/{}/{}.toml", self.folder(), self.configuration);
        let mut arguments = vec![command, &specification, "--config", &configuration];
        arguments.extend(self.checks.iter().flat_map(|check| ["--check", *check]));
        arguments.extend(self.liar.iter().flat_map(|liar| ["--byzantine", *liar, "--stops", "0"]));
        arguments.extend(options);
        let ended = run(&arguments);
        let shown = format!("evc {}\n{}{}", arguments.join(" "), ended.out, ended.err);
        (ended, shown)
    }
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder can be listed");
    entries.map(|entry| entry.expect("the folder can be listed").path()).collect()
}

#[test]
fn each_folder_with_a_specification_is_listed() {
    let is_specification = |path: &PathBuf| path.extension().is_some_and(|own| own == "evml");
    let folders: BTreeSet<PathBuf> = entries(examples())
        .into_iter()
        .filter(|path| path.is_dir() && entries(path).iter().any(is_specification))
        .collect();
    let listed: BTreeSet<PathBuf> =
        EXAMPLES.iter().map(|example| examples().join(example.folder())).collect();
    assert_eq!(listed, folders);
}

#[test]
#[ignore = "long"]
fn a_few_runs_at_full_size_have_the_expected_results() {
    for example in EXAMPLES.iter().filter(|example| example.runs > 0) {
        let runs = example.runs.to_string();
        let (ended, shown) = example.run("sim", &["--schedule", "mixed", "--runs", &runs]);
        let status = i32::from(example.expected == Expected::Violation);
        assert_eq!(ended.status, Some(status), "{shown}");
        assert!(!ended.out.contains("not evaluated"), "{shown}");
    }
}

#[test]
#[ignore = "campaign"]
fn examples_for_long() {
    let shares: u64 = EXAMPLES.iter().map(|example| example.shares).sum();
    let seed = campaign::first_seed(0).to_string();
    let mut failures = Vec::new();
    for example in EXAMPLES.iter().filter(|example| example.shares > 0) {
        let seconds = (campaign::seconds() * example.shares / shares).max(1).to_string();
        let options = ["--search", "mixed", "--seed", &seed, "--time", &seconds];
        let (ended, shown) = example.run("verify", &options);
        println!("{shown}");
        // A suspected stall has the same status as runs that find nothing.
        let has_passed = ended.status == Some(3)
            && ended.out.contains("no mixed run has a violation")
            && !ended.out.contains("not evaluated")
            && !ended.out.contains(": 0 mixed runs");
        if !has_passed {
            failures.extend(shown.lines().next().map(str::to_owned));
        }
    }
    assert!(failures.is_empty(), "these have a finding, or too little time: {failures:#?}");
}
