//! Small protocols are proved without a proof file: some in the style of the tutorial, and those
//! of the benchmark `unaided`.

use std::fs;

use super::Files;
use crate::solver::has_solver;

fn check(names: &[&str]) {
    if !has_solver() {
        return;
    }
    for name in names {
        let files = Files::new(name, &format!("compiler/cli/tests/unaided/{name}"));
        let text = files.text("prove p.evml", 0);
        assert!(text.ends_with("\nproved, for any number of processes\n"), "{name}: {text}");
    }
}

#[test]
#[ignore = "long"]
fn services_are_proved_unaided() {
    check(&["client_server", "lock_server", "dispenser", "versions", "baton"]);
}

#[test]
#[ignore = "long"]
fn a_commit_and_an_election_are_proved_unaided() {
    check(&["two_phase", "chang_roberts"]);
}

/// The protocols of the benchmark for which evc does not find all lemmas.
const UNPROVED: [&str; 3] = ["gossip", "linear_commit", "peer_commit"];

/// The name, the right text and the mistake of each protocol of the benchmark.
fn mistakes() -> impl Iterator<Item = [&'static str; 3]> {
    let lines = include_str!("../../../../../tests/bench/specs/unaided/mistakes.txt").lines();
    let columns = |line: &'static str| Vec::from_iter(line.split(" ¦ ")).try_into();
    lines.filter(|it| it.contains('¦')).map(move |it| columns(it).expect("it has three columns"))
}

fn benchmark_files(test: &str, name: &str) -> Files {
    Files::new(&format!("{test} {name}"), &format!("tests/bench/specs/unaided/{name}"))
}

#[test]
#[ignore = "slow"]
fn each_mistake_of_the_benchmark_violates_a_claim_that_held() {
    for [name, right, wrong] in mistakes() {
        let files = benchmark_files("violated", name);
        files.text("verify p.evml --runs 0", 0);
        files.edit("evml", right, wrong);
        files.text("verify p.evml --runs 0", 1);
    }
}

#[test]
#[ignore = "slow"]
fn epochs_functions_on_states_and_majorities_need_no_lemmas() {
    if has_solver() {
        for name in ["epoch_lock", "shards", "vote"] {
            let text = benchmark_files("classic", name).text("prove p.evml", 0);
            assert!(text.contains("learned lemmas: written to `p.proof`\n"), "{name}: {text}");
        }
    }
}

#[test]
#[ignore = "long"]
fn the_protocols_of_the_benchmark_are_proved_unaided() {
    if has_solver() {
        for [name, ..] in mistakes().filter(|[name, ..]| !UNPROVED.contains(name)) {
            benchmark_files("unaided", name).text("prove p.evml", 0);
        }
    }
}

#[test]
#[ignore = "long"]
fn no_mistake_of_the_benchmark_is_proved() {
    if !has_solver() {
        return;
    }
    for [name, right, wrong] in mistakes() {
        let files = benchmark_files("mistaken", name);
        // Without a configuration, no search can withdraw a proof.
        fs::remove_file(files.folder.join("p.toml")).unwrap();
        files.edit("evml", right, wrong);
        files.text("prove p.evml", 3);
    }
}

#[test]
#[ignore = "long"]
fn lemmas_that_prove_no_claim_are_printed_with_the_failing_step() {
    if !has_solver() {
        return;
    }
    let files = benchmark_files("partial", "linear_commit");
    let text = files.text("prove p.evml", 3);
    assert!(text.contains("all_or_none: not proved: this step may break it"), "{text}");
    assert!(!files.folder.join("p.proof").exists());
    let (_, lemmas) = text
        .split_once("save them as `p.proof`, and add the lemmas that are still missing:")
        .expect(&text);
    let (lemmas, _) = lemmas.rsplit_once("left out: the claim").expect(&text);
    files.write("proof", lemmas);
    let again = files.text("prove p.evml --check all_or_none", 3);
    assert!(again.contains("lemma about_"), "{again}");
    assert_eq!(again.matches("not proved: this step").count(), 1, "{again}");
}

/// A process whose claim needs a lemma about two counters that the text never compares.
const TWO_COUNTERS: &str = "specification p
parameter nodes : Loc Bag
parameter pause : Int
input go : Int
output count : Int
type Node = {a : Int; b : Int; log : Int List}
letrec halve n = if n = 0 then 0 else halve (n - 2) ;;
process Node = \\slf. {a := 0; b := 0; log := [pause]}
  on go slf n s = ({a := s.a + 1; b := s.b + 1; log := s.log}, {count'send slf s.a}) ;;
invariant alike on s in Node'state == s.a <> 3 or s.b = 3 ;;
main Node @ nodes
";

#[test]
#[ignore = "slow"]
fn growth_endless_recursion_constraints_and_large_numbers_do_not_stop_the_guesses() {
    if !has_solver() {
        return;
    }
    let changes: [&[(&str, &str)]; 4] = [
        &[("log := s.log", "log := s.log ++ s.log")],
        &[("log := s.log", "log := [halve n]")],
        &[("pause : Int", "pause : Int | (pause >= 100)")],
        &[("a := 0; b := 0", "a := 1000; b := 1000"), ("3 or s.b = 3", "1003 or s.b = 1003")],
    ];
    for (index, edits) in changes.into_iter().enumerate() {
        let files = Files::new(&format!("two counters {index}"), "none");
        files.write("evml", TWO_COUNTERS);
        for (old, new) in edits {
            files.edit("evml", old, new);
        }
        let text = files.text("prove p.evml", 0);
        assert!(text.contains("learned lemmas"), "{edits:?}: {text}");
    }
}
