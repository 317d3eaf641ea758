//! The work on a proof that is not finished: false lemmas, single lemmas, and early results.

use std::fs;

use expect_test::expect;

use super::{Files, RAFT};
use crate::command::{Ended, end_of, evc, folder, root};
use crate::solver::has_solver;

/// A node that adds up its inputs, and reports each new total to a second one.
const ADDER: &str = "specification adder
import list_accum from-upto
parameter adder : Loc
parameter reader : Loc
input add : Int
internal total : Int
let sum n = list_accum (\\so_far. \\k. so_far + k) 0 (from-upto 0 n) ;;
let grow (n : Int) (old : Int) = old + sum n ;;
process Adder = \\slf. 0
  on add slf n old = let new = grow n old in (new, {total'send reader new}) ;;
class Read = (\\slf. \\n. {n}) o total'base ;;
let natural = forall e : Event. forall n : Int. Read observes n @ e => n >= 0 ;;
guarantee natural
main Adder @ {adder}
";

const CONFIG: &str = r#"boot = false
[locations]
a = "127.0.0.1:7001"
b = "127.0.0.1:7002"
[parameters]
adder = "a"
reader = "b"
[[messages]]
to = "a"
header = "add"
value = "3"
"#;

/// A proof with a ghost, a hook, a contract and a loop.
const CONTRACTS: &str = "import assert
let grown (n : Int) = ghost false ;;
let growing = forall n old : Int. writes (grow n old) (have (old >= 0) (grown (old + sum n))) ;;
let summing = forall n : Int. loop (sum n) (\\so_far. \\(_ : Int List). assert (so_far >= 0)) ;;
let summed = forall n : Int. ensures (sum n) (\\result. assert (result >= 0)) ;;
let state = forall l : Loc. assert (value-at Adder'state l >= 0) ;;
let ghosts = forall n : Int. grown n => n >= 0 ;;
let sent = forall l : Loc. forall n : Int. was-sent total'base l n => grown n ;;
let read = forall l : Loc. forall n : Int. was-observed Read l n => n >= 0 ;;
guarantee summing summed state ghosts sent read
";

fn adder(name: &str, proof: &str) -> Files {
    let files = Files { folder: folder(&format!("drafts {name}")) };
    files.write("evml", ADDER);
    files.write("toml", CONFIG);
    files.write("proof", proof);
    files
}

/// Runs a command that finds no solver.
fn without_solver(files: &Files, line: &str) -> Ended {
    let mut command = evc(&line.split(' ').collect::<Vec<_>>());
    end_of(command.current_dir(&files.folder).env("PATH", ""), b"")
}

/// The verdict on the lemma that is false after an edit of a proof, with its values.
fn falsity(files: &Files, proof: &str, right: &str, wrong: &str) -> String {
    files.write("proof", proof);
    files.edit("proof", right, wrong);
    let Ended { status, out, err } = without_solver(files, "prove p.evml --first");
    assert_eq!(status, Some(3), "`{wrong}`: {out}{err}");
    let lines =
        out.lines().take_while(|line| !line.starts_with("  help") && !line.starts_with('g'));
    lines.map(|line| line.to_owned() + "\n").collect()
}

#[test]
fn a_false_lemma_gets_a_run_that_the_simulator_repeats() {
    let files = adder("run", CONTRACTS);
    files.edit("proof", "grown n => n >= 0", "grown n => n >= 4");
    let Ended { status, out, .. } = without_solver(&files, "prove p.evml");
    assert_eq!(status, Some(3));
    expect![[r#"
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma ghosts: not proved: it is false after event 0 of a run
          note: `n` is 3
          help: `evc sim p.evml --config p.toml --schedule timed --seed 0 --steps 1` repeats the run

        adder: timed schedule, seed 0, 1 event
        violates lemma `ghosts`

                               a       b
        ghosts 0   o─ add 3 ──>│       │
                               a       b

        guarantee natural: not proved: its proof may depend on `ghosts`, which is not proved
        left out: the claim `natural`, because the proof attempt did not succeed
        left out: the lemma `ghosts`, because the proof attempt did not succeed
        not proved: 1 of 1 lemma and 1 of 1 claim
    "#]]
    .assert_eq(&out);
    let command =
        out.split_once("help: `evc ").and_then(|(_, rest)| rest.split_once('`')).unwrap().0;
    assert!(files.text(command, 0).contains("1 event"));
    let out = without_solver(&files, "prove p.evml --config p.toml --with reader=(a)").out;
    assert!(out.contains("--config p.toml --with reader='(a)' --schedule"), "{out}");
    // Without runs, the solver is needed.
    assert_eq!(without_solver(&files, "prove p.evml --runs 0").status, Some(2));
}

/// `Adder` also takes the input at `b`, where `main` sends nothing. Status 2 asks for the solver.
#[test]
fn a_run_counts_no_message_outside_the_locations_of_main() {
    let lemma = "let own = forall l : Loc. forall n : Int.
        using l /\\ was-sent total'base l n => l = adder ;; guarantee own";
    let files = adder("placed", lemma);
    files.edit("evml", "total'send reader", "total'send slf");
    files.edit("toml", "to = \"a\"", "to = \"b\"");
    assert_eq!(without_solver(&files, "prove p.evml --first").status, Some(2));
    files.edit("evml", "@ {adder}", "@ {adder; reader}");
    assert_eq!(without_solver(&files, "prove p.evml --first").status, Some(3));
}

#[test]
#[ignore = "slow"]
fn a_proof_with_digests_names_its_assumption() {
    if !has_solver() {
        return;
    }
    let files = adder("digests", CONTRACTS);
    files.edit("evml", "grow n old in", "grow (if digest n = digest 1 then 0 else n) old in");
    assert!(files.text("prove p.evml", 0).contains("that digests never collide\n"));
    assert!(files.text("prove p.evml --json", 0).contains("\"that digests never collide\""));
}

#[test]
fn each_form_of_lemma_is_checked_on_runs() {
    let files = adder("forms", CONTRACTS);
    assert!(without_solver(&files, "prove p.evml").err.contains("no SMT solver"));
    let edits = [
        ("have (old >= 0)", "have (old > 0)"),
        ("so_far >= 0", "so_far <= 2"),
        ("result >= 0", "result <> 3"),
        ("state l >= 0", "state l > 0"),
        ("(grown (old + sum n))", "(grown old)"),
        ("Read l n => n >= 0", "Read l n => n < 3"),
    ];
    expect![[r#"
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma growing: not proved: it is false in its hint, in event 0 of a run
          note: `old` is 0
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma summing: not proved: it is false in the loop of `sum`, in event 0 of a run
          note: the state is 3
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma summed: not proved: it is false in the initial state
          note: `n` is 3
          note: the parameters are those of `p.toml`
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma state: not proved: it is false in the initial state
          note: the node is a
          note: the parameters are those of `p.toml`
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma sent: not proved: it is false after event 0 of a run
          note: `l` is b
          note: `n` is 3
        method: path by path through the code (symbolic execution), because the proof uses the keyword `ghost` at p.proof:2:23
        lemma read: not proved: it is false after event 1 of a run
          note: `l` is b
          note: `n` is 3
    "#]]
    .assert_eq(&edits.map(|(right, wrong)| falsity(&files, CONTRACTS, right, wrong)).concat());
}

#[test]
fn the_lemmas_of_a_plain_proof_are_checked_on_runs() {
    let proof =
        "let pairs = forall l m : Loc. value-at Adder'state l >= 0 * value-at Adder'state m ;;
let sent = forall l : Loc. forall n : Int. was-sent total'base l n => n >= 0 ;;
let read = forall e : Event. forall n : Int. total'base observes n @ e => n > ~1 ;;
guarantee pairs sent read\n";
    let files = adder("plain", proof);
    assert!(without_solver(&files, "prove p.evml").err.contains("no SMT solver"));
    let edits = [("0 * ", ""), ("n >= 0", "n = 0"), ("n > ~1", "n > 3")];
    expect![[r#"
        lemma pairs: not proved: it is false after event 0 of a run
          note: `l` is b
          note: `m` is a
        lemma sent: not proved: it is false after event 0 of a run
          note: `l` is b
          note: `n` is 3
        lemma read: not proved: it is false in a run
          note: `e` is event 1 at b
          note: `n` is 3
    "#]]
    .assert_eq(&edits.map(|(right, wrong)| falsity(&files, proof, right, wrong)).concat());
}

#[test]
fn a_run_that_breaks_an_assumption_makes_no_lemma_false() {
    let lemma = "let sent = forall l : Loc. forall n : Int. was-sent total'base l n => l = adder /\\ n < 3 ;;
guarantee sent\n";
    for (assumption, status) in [
        ("assert (adder = reader)", 2),
        ("assert (adder <> reader)", 3),
        ("forall l : Loc. l = adder \\/ l <> adder", 3),
        // No run can decide these.
        ("exists k : Int. 2 * k = 3", 2),
        ("forall a b c d e f : Int. a * b * c * d * e * f < 1000000", 2),
        ("forall e : Event. forall n : Int. add'base observes n @ e => n < 2", 2),
        ("forall e : Event. forall n : Int. add'base observes n @ e => n < 4", 3),
    ] {
        let files = adder(
            "assumed",
            &format!("import assert\nlet given = {assumption} ;;\nassume given\n{lemma}"),
        );
        let Ended { status: found, out, err } = without_solver(&files, "prove p.evml --first");
        assert_eq!(found, Some(status), "{assumption}: {out}{err}");
    }
}

#[test]
fn a_run_that_cannot_tell_the_history_makes_no_lemma_false() {
    let counting = "let count (l : Loc) = ghost 0 ;;
let counting = forall l : Loc. forall n old : Int. writes (grow n old) (count l = count l + 1) ;;";
    let twin = "process Twin = \\slf. 0 on add slf n old = grow n old ;;\nclass Read";
    let constant = "let three = grow 3 0 ;;\nprocess Adder";
    for (edits, lemma) in [
        (
            [("class Read", twin), ("main Adder", "main (Adder || Twin)")],
            "value-at Adder'state l > 0 /\\ value-at Twin'state l > 0 => count l >= 2",
        ),
        (
            [("process Adder", constant), ("grow n old in", "three in")],
            "value-at Adder'state l > 0 => count l >= 1",
        ),
    ] {
        let files = adder(
            "history",
            &format!("{counting}\nlet it = forall l : Loc. {lemma} ;;\nguarantee it\n"),
        );
        for (old, new) in edits.iter() {
            files.edit("evml", old, new);
        }
        let Ended { out, err, .. } = without_solver(&files, "prove p.evml");
        assert!(err.contains("no SMT solver"), "{lemma}: {out}{err}");
    }
}

#[test]
fn wrong_options_are_reported_before_any_run() {
    let files = adder("options", &CONTRACTS.replace("grown n => n >= 0", "grown n => n >= 4"));
    for line in ["prove p.evml --first --config other.toml", "prove p.evml --check other"] {
        let Ended { status, out, .. } = without_solver(&files, line);
        assert_eq!((status, &*out), (Some(2), ""), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn liars_in_a_constraint_may_lie() {
    if !has_solver() {
        return;
    }
    let constraint = "parameter f : Int | (length [a | a in [adder], lies a] <= f)";
    let files = adder(
        "constraint",
        &CONTRACTS.replace("import assert", &format!("import assert length\n{constraint}")),
    );
    assert!(files.text("prove p.evml --first", 3).contains("lemma read: not proved"));
}

#[test]
fn a_false_lemma_does_not_hide_a_violated_claim() {
    let files = adder("violated", CONTRACTS);
    files.edit("evml", "old + sum n", "old - sum n");
    let Ended { status, out, .. } = without_solver(&files, "prove p.evml");
    assert_eq!(status, Some(1), "{out}");
    assert!(
        out.contains("\nlemma state: not proved: it is false") && out.contains("`natural`"),
        "{out}"
    );
}

#[test]
#[ignore = "long"]
fn no_run_makes_a_lemma_of_the_large_proofs_false() {
    for path in
        ["raft-server/raft-server", "pbft/pbft", "pbft/pbft-paper", "four-fifths/four-fifths"]
    {
        let files = Files { folder: root().join("examples") };
        let Ended { out, err, .. } =
            without_solver(&files, &format!("prove {path}.evml --progress"));
        assert!(err.contains("no lemma was found false in 12 runs"), "{path}: {out}{err}");
        assert!(err.contains("no SMT solver"), "{path}: {out}{err}");
    }
}

#[test]
#[ignore = "slow"]
fn a_plain_proof_can_be_tried_in_parts() {
    if !has_solver() {
        return;
    }
    let files = Files::new("parts", RAFT);
    files.edit("proof", "guarantee votes_remembered one_vote", "guarantee one_vote");
    expect![[r#"
        lemma elected_by_majority: proved, assuming the other lemmas
        left out: the lemma `elected_by_majority`, because `--alone` assumes the other lemmas without proof
        left out: the claims `terms_positive`, `terms_grow`, `votes_stand`, `terms_begin`, `asked`, `election_safety` and `leaders_lead`, because `--check` selects something else
        not proved: `--alone` assumes the other lemmas; run without it to prove them too
        so far: no lemma was found false in 12 runs
        so far: lemma elected_by_majority: it holds if the other lemmas do
    "#]]
    .assert_eq(&files.text("prove p.evml --check elected_by_majority --alone --progress", 3));
    let text =
        files.text("prove p.evml --check election_safety --first --progress --query p.smt2", 3);
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with(' '));
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        lemma one_vote: not proved: this step may break it
        lemma voters_voted: not proved: its proof may depend on `one_vote`, which is not proved
        lemma elected_by_majority: not proved: its proof may depend on `one_vote`, which is not proved
        lemma elected_once: not proved: its proof may depend on `one_vote`, which is not proved
        guarantee election_safety: not proved: its proof may depend on `one_vote`, which is not proved
        left out: the claim `election_safety`, because the proof attempt did not succeed
        left out: the lemmas `one_vote`, `voters_voted`, `elected_by_majority` and `elected_once`, because the proof attempt did not succeed
        left out: the claims `terms_positive`, `terms_grow`, `votes_stand`, `terms_begin`, `asked` and `leaders_lead`, because `--check` selects something else
        not proved: 4 of 4 lemmas and 1 of 1 claim
        so far: no runs were simulated: evc needs a lemma that it can check on a run, and a configuration that sets all parameters, including those of the proof
        so far: lemma one_vote: the solver cannot show it for a step that handles `ballot`
    "#]]
    .assert_eq(&lines.map(|line| line.to_owned() + "\n").collect::<String>());
    assert!(files.read("smt2").contains("(assert "));
}

#[test]
#[ignore = "slow"]
fn a_plain_proof_asks_no_query_twice() {
    if !has_solver() {
        return;
    }
    let files = Files::new("remembered", RAFT);
    let prove = || {
        let mut command =
            evc(&["prove", "p.evml", "--check", "election_safety", "--query", "p.smt2"]);
        command.current_dir(&files.folder).env("XDG_CACHE_HOME", &files.folder);
        let Ended { status, out, err } = end_of(&mut command, b"");
        assert_eq!(status, Some(0), "{out}{err}");
        (out, fs::read_to_string(files.folder.join("evc/solver-answers")).unwrap())
    };
    let first = prove();
    assert!(first.1.contains("premise"));
    assert_eq!(prove(), first);
    assert_eq!(files.read("smt2"), "; No query has failed.\n");
}

#[test]
#[ignore = "slow"]
fn a_failure_says_what_the_solver_does_not_know() {
    if !has_solver() {
        return;
    }
    let files = adder(
        "unknown",
        "import assert sign signer
parameter liars : Subset | (subset-size liars <= 1)
let few = assert (subset-size liars <= 1) ;;
let rigid = assert (adder = reader) ;;
let signs = forall l : Loc. assert (signer (sign l 1) = l) ;;
let first = forall n : Int. assert (case from-upto 0 n of k . _ => k = 0 of [] => true) ;;
guarantee few signs first rigid\n",
    );
    let verdict = |name| {
        let text = files.text(&format!("prove p.evml --check {name} --alone"), 3);
        text.trim_end_matches("not proved\n").to_owned()
    };
    expect![[r#"
        lemma few: proved, assuming the other lemmas
        left out: the lemma `few`, because `--alone` assumes the other lemmas without proof
        left out: the claim `natural`, because `--check` selects something else
        not proved: `--alone` assumes the other lemmas; run without it to prove them too
        lemma rigid: not proved: no step changes it, and the solver cannot derive it from the earlier lemmas
          help: if it is true, add intermediate lemmas to `p.proof`
        left out: the lemma `rigid`, because the proof attempt did not succeed
        left out: the claim `natural`, because `--check` selects something else
        lemma signs: not evaluated: p.proof:5:36: only a proof with `was-signed` can use `sign` outside a class
        left out: the lemma `signs`, because the proof attempt did not succeed
        left out: the claim `natural`, because `--check` selects something else
        lemma first: not proved: it may be false in the initial state
          note: the solver knows only which elements a computed list has, and little about the size of a map; a path-by-path proof knows more (see `evc doc contracts`)
        left out: the lemma `first`, because the proof attempt did not succeed
        left out: the claim `natural`, because `--check` selects something else
    "#]].assert_eq(&["few", "rigid", "signs", "first"].map(verdict).concat());
}
