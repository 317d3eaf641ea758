//! The work on a proof with ghost state and contracts: errors, failures, and results that are kept.

use std::fs;

use expect_test::expect;

use super::Files;
use crate::command::{Ended, end_of, evc};
use crate::solver::has_solver;

const FOUR_FIFTHS: &str = "examples/four-fifths/four-fifths";

/// A copy of 4/5-consensus without its configuration, so that no search follows a proof.
fn four_fifths(name: &str) -> Files {
    let files = Files::new(name, FOUR_FIFTHS);
    fs::remove_file(files.folder.join("p.toml")).expect("the example has one");
    files
}

/// Lets a voter vote twice in a round.
fn plant_mistake(files: &Files) {
    files.edit("evml", " & (slot_of slot s).round = 0 then", " then");
}

#[test]
fn check_finds_the_errors_of_a_proof_without_a_solver() {
    let files = four_fifths("checked");
    files.text("check p.proof", 0);
    files.edit("proof", "(slot_of slot s).votes", "(slot_at slot s).votes");
    let text = files.text("check p.proof", 1);
    assert!(text.contains("┌─ p.proof:") && text.contains("`slot_at`"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_lemma_that_is_tried_alone_is_no_proof_for_programs() {
    if !has_solver() {
        return;
    }
    let files = four_fifths("alone");
    let json = files.text("prove p.proof --only one_vote --alone --json", 3);
    assert!(json.contains(r#""kind":"lemma","verdict":"not proved""#), "{json}");
    expect![[r#"
        method: path by path through the code (symbolic execution), because the proof uses the keyword `lies` at p.proof:15:53
        lemma one_vote: proved, assuming the other lemmas
        left out: the lemma `one_vote`, because `--alone` assumes the other lemmas without proof
        left out: the claim `agreement`, because `--check` selects something else
        not proved: `--alone` assumes the other lemmas; run without it to prove them too
    "#]]
    .assert_eq(&files.text("prove p.proof --check one_vote --alone", 3));
}

#[test]
#[ignore = "slow"]
fn the_first_failure_ends_a_proof_and_leaves_its_query() {
    if !has_solver() {
        return;
    }
    let files = four_fifths("failure");
    plant_mistake(&files);
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter and the Rust generator
        method: path by path through the code (symbolic execution), because the proof uses the keyword `lies` at p.proof:15:53
        lemma rounds_rise: not proved: the solver cannot show it for a step that handles `propose`
          note: on this path, the condition at p.evml:111:6 is true
          help: if the lemma is true, add the missing fact as a lemma to `p.proof`, or add a hint with `have`; `--check rounds_rise --alone` tries only this lemma
        guarantee agreement: not proved: its proof may depend on `rounds_rise`, which is not proved
        left out: the claim `agreement`, because the proof attempt did not succeed
        left out: the lemma `rounds_rise`, because the proof attempt did not succeed
        not proved: 1 of 1 lemma and 1 of 1 claim
    "#]]
    .assert_eq(&files.text("prove p.evml --query p.smt2", 3));
    assert!(files.read("smt2").contains("(assert "));
}

#[test]
#[ignore = "slow"]
fn a_query_is_asked_again_only_after_a_change() {
    if !has_solver() {
        return;
    }
    let files = four_fifths("kept");
    let cache = files.folder.join("evc/solver-answers");
    // The solver adds a line for each query that it answers.
    let prove = |expected| {
        let mut command = evc(&["prove", "p.evml"]);
        command.current_dir(&files.folder).env("XDG_CACHE_HOME", &files.folder);
        let Ended { status, out, err } = end_of(&mut command, b"");
        assert_eq!(status, Some(expected), "{out}{err}");
        (out, fs::metadata(&cache).unwrap().len())
    };
    let first = prove(0);
    assert!(first.1 > 0);
    assert_eq!(prove(0), first);
    fs::write(&cache, "damaged").unwrap();
    assert_eq!(prove(0), first);
    plant_mistake(&files);
    prove(3);
}
