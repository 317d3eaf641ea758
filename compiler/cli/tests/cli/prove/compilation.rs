//! The proof that the systems of a specification do what its classes define.

use expect_test::expect;

use super::Files;
use crate::command::{end_of, evc, root, run_in};
use crate::solver::has_solver;

#[test]
#[ignore = "long"]
fn all_systems_of_the_protocols_are_as_defined() {
    if !has_solver() {
        return;
    }
    let mut text = String::new();
    for name in ["leader-ring", "two-thirds", "paxos", "aneris", "pbft"] {
        let ended = run_in(&root(), &["prove", "--same", &format!("examples/{name}/{name}.evml")]);
        assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
        text += &format!("{name}: {}", ended.out);
    }
    expect![[r#"
        leader-ring: compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator, the variant `no-passes` and the prover
        two-thirds: compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator, the variant `no-passes` and the prover
        paxos: compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator, the variant `no-passes` and the prover
        aneris: compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator, the variant `no-passes` and the prover
        pbft: compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the variant `no-passes`
    "#]].assert_eq(&text);
}

#[test]
fn a_release_is_proved_or_says_that_it_is_not() {
    let files = Files::new("release", "tests/specs/ping_pong");
    let build = ["build", "p.evml", "--release", "--no-compile"];
    let unproved = end_of(evc(&build).current_dir(&files.folder).env("PATH", ""), b"");
    assert_eq!(unproved.status, Some(0), "{}", unproved.err);
    expect![[r#"
        note: the automaton is not proved to be correct: no SMT solver is on the PATH: expected `z3` or `cvc5`
    "#]].assert_eq(&unproved.err);
    if !has_solver() {
        return;
    }
    let proved = run_in(&files.folder, &build);
    assert_eq!(proved.status, Some(0), "{}", proved.err);
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automaton for the Rust generator
    "#]]
    .assert_eq(&proved.err);
}
