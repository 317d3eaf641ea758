//! `evc prove`: its texts and statuses.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use expect_test::expect;

use crate::command::{Ended, end_of, evc, folder, root, run_in};
use crate::solver::has_solver;

mod compilation;
mod contracts;
mod drafts;
mod failed_steps;
mod includes;
mod mistakes;
mod rankings;
mod searched;
#[cfg(unix)]
mod solvers;
mod trials;
mod unaided;

/// A copy of a specification of the repository, with its configuration and its proof.
struct Files {
    folder: PathBuf,
}

impl Files {
    /// Copies the files with a path and the usual endings, as `p.evml`, `p.toml` and `p.proof`.
    fn new(name: &str, path: &str) -> Self {
        let files = Self { folder: folder(&format!("proofs {name}")) };
        for ending in ["evml", "toml", "proof"] {
            if let Ok(text) = fs::read_to_string(root().join(format!("{path}.{ending}"))) {
                files.write(ending, &text);
            }
        }
        files
    }

    fn read(&self, ending: &str) -> String {
        fs::read_to_string(self.folder.join(format!("p.{ending}"))).expect("the file is there")
    }

    fn write(&self, ending: &str, text: &str) {
        fs::write(self.folder.join(format!("p.{ending}")), text).expect("the folder is there");
    }

    fn edit(&self, ending: &str, old: &str, new: &str) {
        let text = self.read(ending);
        assert!(text.contains(old), "{old}");
        self.write(ending, &text.replacen(old, new, 1));
    }

    fn run(&self, line: &str) -> Ended {
        run_in(&self.folder, &line.split(' ').collect::<Vec<_>>())
    }

    /// All that a command prints, if it ends with a status.
    fn text(&self, line: &str, status: i32) -> String {
        let Ended { status: ended, out, err } = self.run(line);
        assert_eq!(ended, Some(status), "{out}{err}");
        out + &err
    }
}

#[test]
fn formatting_a_proof_keeps_the_fields_of_its_specification() {
    let files = Files::new("formatted", "examples/leader-ring/leader-ring");
    files.write("proof", "let  epoch-at l = (value-at Ring l).epoch;;");
    files.text("fmt p.proof", 0);
    assert_eq!(files.read("proof"), "let epoch-at l = (value-at Ring l).epoch ;;\n");
    fs::remove_file(files.folder.join("p.evml")).unwrap();
    assert!(files.text("fmt p.proof", 1).contains("may select a field of `p.evml`"));
}

const RAFT: &str = "tests/specs/raft_election";
const TOKEN_RING: &str = "tests/specs/token_ring";

#[test]
#[ignore = "slow"]
fn a_proof_names_its_lemmas_and_assumptions() {
    if !has_solver() {
        return;
    }
    let files = Files::new("raft", RAFT);
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        lemma votes_remembered: proved
        lemma one_vote: proved
        lemma voters_voted: proved
        lemma elected_by_majority: proved
        lemma elected_once: proved
        guarantee election_safety: proved
        links: messages may be delayed, reordered, lost or duplicated; only `input` messages come from outside the system
        nodes: any node may stop; no node is Byzantine or loses its state
        faults: a step may have a run-time error, such as an overflow; such a step has no effect
        assumed: that no location is listed twice in a parameter
        cross-check: a short search with `p.toml` finds no violation of a proved claim; `election_safety` is checked on only some runs
        left out: the claims `terms_positive`, `terms_grow`, `votes_stand`, `terms_begin`, `asked` and `leaders_lead`, because `--check` selects something else
        proved, for any number of processes
    "#]]
    .assert_eq(&files.text("prove p.evml --check election_safety", 0));
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator, the variant `no-passes` and the prover
    "#]]
    .assert_eq(&files.text("prove p.evml --same", 0));
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        memory asked: proved
        guarantee leaders_lead: proved
        links: messages may be delayed, reordered, lost or duplicated; only `input` messages come from outside the system
        nodes: any node may stop; no node is Byzantine or loses its state
        faults: a step may have a run-time error, such as an overflow; such a step has no effect
        assumed: that no location is listed twice in a parameter
        cross-check: a short search with `p.toml` finds no violation of a proved claim; `asked` and `leaders_lead` are checked on only some runs
        left out: the claims `terms_positive`, `terms_grow`, `votes_stand`, `terms_begin` and `election_safety`, because `--check` selects something else
        proved, for any number of processes
    "#]]
    .assert_eq(&files.text("prove p.evml --check leaders_lead --check asked", 0));
}

#[test]
#[ignore = "slow"]
fn a_missing_lemma_shows_the_step() {
    if !has_solver() {
        return;
    }
    let files = Files::new("missing lemma", TOKEN_RING);
    files.edit("proof", "passed_on entered_with", "passed_on");
    fs::remove_file(files.folder.join("p.toml")).unwrap();
    let text = files.text("prove p.evml --check single_use", 3);
    assert!(text.contains("guarantee single_use: not proved: this step may break it"), "{text}");
    assert!(text.contains("  ● token "), "{text}");
    assert!(text.lines().any(|line| line.trim() == "p1"), "one process is enough: {text}");
    assert!(text.ends_with("not proved: 1 of 1 claim\n"), "{text}");
}

#[test]
#[ignore = "long"]
fn a_guessed_lemma_completes_the_proof() {
    if !has_solver() {
        return;
    }
    let files = Files::new("guessed lemma", "compiler/cli/tests/unaided/lock_server");
    files.text("prove p.evml", 0);
    let learned = files.read("proof");
    let (others, _) = learned.rsplit_once("let about_").expect("it has lemmas");
    files.write("proof", others);
    let text = files.text("prove p.evml", 3);
    assert!(text.contains("\n  Sent before this step:\n"), "{text}");
    assert_eq!(files.read("proof"), others);

    let (_, guess) = text.split_once("at the end of `p.proof`, evc proves more:\n").expect(&text);
    let (guess, _) = guess.rsplit_once("left out:").expect("the last lines follow");
    files.write("proof", &format!("{others}{guess}"));
    files.text("prove p.evml", 0);
}

/// The archive has the examples at the commit in its name. Their Paxos violates agreement.
#[test]
#[ignore = "slow"]
fn the_released_paxos_is_not_proved() {
    if !has_solver() {
        return;
    }
    let files = Files::new("released paxos", "examples/paxos/paxos");
    let archive = root().join("compiler/cli/tests/released/examples-0fb90244.tar.gz");
    let mut unpack = Command::new("tar");
    let text = unpack.arg("-xzOf").arg(archive).arg("examples/paxos/paxos.evml").output().unwrap();
    files.write("evml", &String::from_utf8(text.stdout).unwrap());
    let lacking = "import assert bag-inject\n\
                   let is_learned slot s = is_decided slot s ;;\n\
                   let sound = bag-inject ::Loc leaders ::Int rank /\\ history >= 0 ;;\n\
                   assume sound";
    files.edit("proof", "import assert", lacking);
    files.edit(
        "proof",
        "is_decided slot (log p)",
        "slot < (log p).first or is_learned slot (log p)",
    );
    let text = files.text("prove p.evml --check agreement", 3);
    assert!(text.contains("lemma one_adoption: proved") && !text.contains("is stable"), "{text}");
    assert!(text.contains("guarantee agreement: not proved"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_violation_comes_with_its_run() {
    if !has_solver() {
        return;
    }
    let files = Files::new("violation", TOKEN_RING);
    files.edit("evml", "then (false, ticket, wanted)", "then (false, 0, wanted)");
    files.write("proof", "");
    let text = files.text("prove p.evml --check admitted", 1);
    assert!(text.contains("This run violates the invariant `admitted`"), "{text}");
    assert!(text.ends_with("\nviolated\n"), "{text}");
}

#[test]
#[ignore = "slow"]
fn mistakes_in_a_proof_have_their_places() {
    if !has_solver() {
        return;
    }
    let files = Files::new("mistakes", TOKEN_RING);
    let mut text = files.text("prove p.evml --check single_us", 1);
    for proof in [
        "input more : Int\nlet p = forall l : Loc. was-sent token'base l true => false ;;",
        "let p = forall l : Loc. value-at Enter l > 0 => false ;; guarantee p",
        "let p = forall l : Loc. was-sent Enter l 1 => false ;; guarantee p",
    ] {
        files.write("proof", proof);
        text += &files.text("prove p.evml", 1);
    }
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        error: there is no claim `single_us`
          help: did you mean `single_use`?
        error[EV0010]: expected a definition or a claim, found a declaration that changes the system
          ┌─ p.proof:1:1
          │
        1 │ input more : Int
          │ ^^^^^^^^^^^^^^^^
          │
          = help: move the declaration to the specification: a proof cannot change the system

        error[EV0201]: type mismatch
          ┌─ p.proof:2:47
          │
        2 │ let p = forall l : Loc. was-sent token'base l true => false ;;
          │                         --------------------- ^^^^ this is `Bool`
          │                         │
          │                         the function is `Int -> Bool`
          │
          = expected `Int`
               found `Bool`
          = help: to turn a `Bool` into a number, write `if b then 1 else 0`

        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        error[EV0314]: expected a state, found a class that does not always have one value
          ┌─ p.proof:1:34
          │
        1 │ let p = forall l : Loc. value-at Enter l > 0 => false ;; guarantee p
          │                                  ^^^^^
          │
          = help: use `was-observed` for its past values

        error[EV0090]: a proof cannot use this: `was-sent` needs the class of a message, such as `vote'base`
          ┌─ p.proof:1:34
          │
        1 │ let p = forall l : Loc. was-sent Enter l 1 => false ;; guarantee p
          │                                  ^^^^^

    "#]].assert_eq(&text);
}

#[test]
#[ignore = "slow"]
fn wrong_mentions_of_spawned_machines_have_their_places() {
    if !has_solver() {
        return;
    }
    let files = Files::new("mentions", "tests/specs/ping_pong");
    files.write(
        "proof",
        r#"let a l = was-spawned "Sucess" l 1 ;;
let b l = was-spawned "Success" l (1, true) ;;
let c l : Int = variable-at "Success.Heard" l 1 ;;
let d l : Int = variable-at "Success.Answered" l 1 ;;"#,
    );
    let mut text = files.text("prove .", 1);
    files.write("proof", r#"let e l = variable-at "Success.Answered" l 1 ;;"#);
    text += &files.text("prove .", 1);
    expect![[r#"
        error[EV0101]: unknown spawned machine `Sucess`
          ┌─ p.proof:1:23
          │
        1 │ let a l = was-spawned "Sucess" l 1 ;;
          │                       ^^^^^^^^
          │
          = help: did you mean `Success`?

        error[EV0201]: expected `Int` for the arguments, found `Int * Bool`
          ┌─ p.proof:2:23
          │
        2 │ let b l = was-spawned "Success" l (1, true) ;;
          │                       ^^^^^^^^^
          │
          = help: `evc dump --phase ir` shows the machine `Success`

        error[EV0101]: unknown variable `Heard`
          ┌─ p.proof:3:29
          │
        3 │ let c l : Int = variable-at "Success.Heard" l 1 ;;
          │                             ^^^^^^^^^^^^^^^
          │
          = help: the only variable is `Answered`

        error[EV0201]: expected `(Loc, Unit) Map` for the value, found `Int`
          ┌─ p.proof:4:29
          │
        4 │ let d l : Int = variable-at "Success.Answered" l 1 ;;
          │                             ^^^^^^^^^^^^^^^^^^
          │
          = help: `evc dump --phase ir` shows the machine `Success`

        error[EV0090]: a proof cannot use this: this expression has a generic type: annotate it with a concrete type
          ┌─ p.proof:1:11
          │
        1 │ let e l = variable-at "Success.Answered" l 1 ;;
          │           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^

    "#]]
    .assert_eq(&text);
}

#[test]
#[ignore = "slow"]
fn a_property_of_a_state_fails_at_the_step_that_changes_it() {
    if !has_solver() {
        return;
    }
    let files = Files::new("changing step", "tests/specs/ping_pong");
    files.edit("evml", "round + 1", "round - 1");
    files.write("proof", "");
    fs::remove_file(files.folder.join("p.toml")).unwrap();
    let text = files.text("prove p.evml --check rounds_grow", 3);
    assert!(text.contains("● start ()"), "{text}");
}

#[test]
fn without_a_solver_it_says_what_to_install() {
    let files = Files::new("no solver", TOKEN_RING);
    let ended = end_of(evc(&["prove", "p.evml"]).current_dir(&files.folder).env("PATH", ""), b"");
    assert_eq!(ended.status, Some(2));
    expect![[r#"
        error: no SMT solver is on the PATH: expected `z3` or `cvc5`
          help: install a recent z3 with `pip install z3-solver`, and put it on the PATH
    "#]]
    .assert_eq(&ended.err);
}

#[test]
#[ignore = "long"]
fn learned_lemmas_are_kept() {
    if !has_solver() {
        return;
    }
    let files = Files::new("learned", "examples/ring-automaton/automaton");
    fs::remove_file(files.folder.join("p.proof")).unwrap();
    let first = files.text("prove p.evml", 0);
    let line = "learned lemmas: written to `p.proof`\n";
    assert!(first.contains(line) && first.contains("guarantee one_leader: proved"), "{first}");
    assert_eq!(files.text("prove p.evml", 0), first.replace(line, ""));
}
