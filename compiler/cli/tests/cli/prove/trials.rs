//! The short searches that follow the proofs of the examples.

use crate::command::{Ended, root, run_in};
use crate::solver::has_solver;

/// The proofs that take a few seconds, without their endings.
const SHORT: [&str; 8] = [
    "byzantine-paxos/consensus",
    "byzantine-paxos/voting",
    "four-fifths/four-fifths",
    "kv/lifetimes",
    "pbft/pbft-paper",
    "ping-pong/ping-pong",
    "ring-automaton/automaton",
    "ring-automaton/election",
];

const LONG: [&str; 8] = [
    "aneris/aneris",
    "byzantine-paxos/byzantine",
    "byzantine-paxos/pcon",
    "leader-ring/leader-ring",
    "paxos/paxos",
    "pbft/pbft",
    "raft-server/raft-server",
    "two-thirds/two-thirds",
];

/// Checks that some examples are proved, and that the line on each search has no remark. So the
/// search is complete, each claim applies to a run, and the configuration meets the assumptions.
fn check(examples: &[&str]) {
    if !has_solver() {
        return;
    }
    for example in examples {
        let file = format!("{example}.evml");
        let words = ["prove", &file, "--time", "3600"];
        let Ended { status, out, err } = run_in(&root().join("examples"), &words);
        assert_eq!(status, Some(0), "{example}: {out}{err}");
        let search = out.lines().find(|line| line.starts_with("cross-check: ")).expect(&out);
        // The claims of ping-pong are in its proof file, and a search checks no such ranked claim.
        let result = if *example == "ping-pong/ping-pong" {
            "finds no run-time error, but cannot check any proved claim"
        } else {
            "finds no violation of a proved claim"
        };
        assert!(search.ends_with(result), "{example}: {search}");
    }
}

#[test]
#[ignore = "slow"]
fn the_trials_of_short_proofs_are_complete_and_not_vacuous() {
    check(&SHORT);
}

#[test]
#[ignore = "long"]
fn the_trials_of_long_proofs_are_complete_and_not_vacuous() {
    check(&LONG);
}

#[test]
fn each_proof_of_an_example_is_listed() {
    let entries = |folder| std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let examples = root().join("examples");
    let files = entries(examples.clone()).filter(|path| path.is_dir()).flat_map(entries);
    for proof in files.filter(|path| path.extension().is_some_and(|ending| ending == "proof")) {
        let is_it = |name: &&str| examples.join(format!("{name}.proof")) == proof;
        assert!(SHORT.iter().chain(&LONG).any(is_it), "{}", proof.display());
    }
}
