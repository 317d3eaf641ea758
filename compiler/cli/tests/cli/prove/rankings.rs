//! The reports on liveness properties that have a ranking.

use expect_test::expect;

use super::Files;
use crate::command::folder;
use crate::solver::has_solver;

const SPECIFICATION: &str = r"specification p
parameter peer : Loc
input ask : Unit
internal tell : Unit
let told = forall e1 : Event.
  ask'base observes () @ e1 => exists e2 : Event. tell'base observes () @ e2 ;;
guarantee told
main ((\slf. \(). {tell'send peer ()}) o ask'base)
";

const CONFIGURATION: &str = r#"[locations]
a = "127.0.0.1:7001"
b = "127.0.0.1:7002"
[parameters]
peer = "b"
[[messages]]
to = "a"
header = "ask"
value = "()"
"#;

const RANK: &str = "let rank = ranking told {tell'send peer ()} ;;\n";

#[test]
#[ignore = "slow"]
fn a_ranking_prints_its_assumptions_and_its_errors() {
    if !has_solver() {
        return;
    }
    let files = Files { folder: folder("proofs ranking") };
    files.write("evml", SPECIFICATION);
    files.write("toml", CONFIGURATION);
    files.write("proof", RANK);
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        guarantee told: proved, assuming `fair delivery`
        links: messages may be delayed, reordered or duplicated; only `input` messages come from outside the system
        nodes: no node is Byzantine or loses its state
        assumed: `fair delivery` (each message arrives, no node crashes or stops, and no function defined in the configuration has a run-time error); that internal messages go only to nodes
        cross-check: a short search with `p.toml` finds no violation of a proved claim
        proved, for any number of processes
    "#]].assert_eq(&files.text("prove p.evml", 0));

    for failure in ["drop = 1", "stops = 1"] {
        files.write("toml", &format!("{CONFIGURATION}[verify]\n{failure}\n"));
        let text = files.text("prove p.evml", 1);
        assert!(text.contains("the assumption `fair delivery`"), "{text}");
        assert!(text.contains(", which this run breaks"), "{text}");
    }

    files.write("proof", &format!("{RANK}let other = ranking told {{}} ;;"));
    assert!(files.text("prove p.evml", 1).contains("found a second one"));
    files.write("proof", r"let rank = ranking (told /\ told) {} ;;");
    assert!(files.text("prove p.evml", 1).contains("expected the name of a claim"));
}

const COUNTER: &str = r"specification p
parameter client : Loc
parameter pause : Int
input ask : Int
input split : Int
output answer : Int
output part : Int
process Counter = \slf. 0
  on ask slf n count = (count + 1, {answer''send pause client n})
  on split slf n count = {part'send client (count / n)} ;;
invariant natural on count in Counter'state == count >= 0 ;;
let answered = forall e1 : Event. forall n : Int.
  ask'base observes n @ e1 => exists e2 : Event. answer'base observes n @ e2 ;;
guarantee answered
main Counter
";

const COUNTER_CONFIGURATION: &str = r#"[locations]
a = "127.0.0.1:7001"
c = "127.0.0.1:7002"
[groups]
external = ["c"]
[parameters]
client = "c"
pause = 5
[[messages]]
to = "a"
header = "ask"
value = "7"
[[messages]]
to = "a"
header = "split"
value = "2"
"#;

const COUNTER_RANK: &str =
    "let rank = forall n : Int. ranking answered {answer'send client n} ;;\n";

fn counter(name: &str) -> Files {
    let files = Files { folder: folder(&format!("proofs {name}")) };
    files.write("evml", COUNTER);
    files.write("toml", COUNTER_CONFIGURATION);
    files.write("proof", COUNTER_RANK);
    files
}

#[test]
#[ignore = "slow"]
fn the_trial_tests_that_no_step_faults() {
    if !has_solver() {
        return;
    }
    let files = counter("ranking with faults");
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        invariant natural: proved
        guarantee answered: proved, assuming `fair delivery` and `no faults`
        links: messages may be delayed, reordered or duplicated; only `input` messages come from outside the system
        nodes: no node is Byzantine or loses its state
        the proofs of all claims except `answered` also allow lost messages, stopped nodes and run-time errors
        assumed: `fair delivery` (each message arrives, no node crashes or stops, and no function defined in the configuration has a run-time error); `no faults` (no step has a run-time error, such as an overflow)
        cross-check: a short search with `p.toml` finds no run-time error and no violation of a proved claim
        proved, for any number of processes
    "#]].assert_eq(&files.text("prove p.evml", 0));
    let json = files.text("prove p.evml --json", 0);
    assert!(json.contains(r#""assumptions":["fair delivery","no faults"]"#), "{json}");
    assert!(json.contains("`no faults` (no step has a run-time error"), "{json}");

    // This fault does not keep the answer from arriving.
    files.edit("toml", "value = \"2\"", "value = \"0\"");
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        invariant natural: proved
        guarantee answered: not proved: its proof assumes `no faults`, but the run below has a run-time error
        links: messages may be delayed, reordered or duplicated; only `input` messages come from outside the system
        nodes: no node is Byzantine or loses its state
        the proofs of all claims except `answered` also allow lost messages, stopped nodes and run-time errors
        assumed: `fair delivery` (each message arrives, no node crashes or stops, and no function defined in the configuration has a run-time error); `no faults` (no step has a run-time error, such as an overflow)
        cross-check: a short search with `p.toml` finds a run-time error

        p: 3 states, 3 transitions, depth 2; exploring each node in isolation took 4 steps
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `a` may stop for good, or restart any number of times without losing state
        no property was checked: the search looked only for run-time errors

        p: shortest schedule, 2 events

                             a       c
        boot                 ●       ┊
           1   o─ split 0 ──>│       ┊
                             ! p.evml:10:44: division by zero
                             a       c

        1  a receives split 0
              fault: p.evml:10:44: division by zero

        This run ends with a run-time error in event 1 at a: p.evml:10:44: division by zero. No shorter run has a run-time error.

        violated
    "#]].assert_eq(&files.text("prove p.evml", 1));
    files.text("prove p.evml --check natural", 0);

    // The trial also looks for faults if it can check no claim.
    files.edit("evml", "guarantee answered\n", "");
    assert!(files.text("prove p.evml --check answered", 1).contains("finds a run-time error"));

    // The receipt of `tell` does not return, so the claim is false.
    let spin = r"(\slf. \(). letrec spin l = if l = peer then spin l else {} in spin slf)";
    files.write("evml", &format!("{SPECIFICATION} || ({spin} o tell'base)"));
    files.write("toml", CONFIGURATION);
    files.write("proof", RANK);
    let text = files.text("prove p.evml", 1);
    let verdict = "told: violated: in the run below; evc proved the claim only under the \
                   assumption `no faults`";
    assert!(text.contains(verdict), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_ranked_claim_keeps_its_guarantee_after_only_searched() {
    if !has_solver() {
        return;
    }
    let files = counter("ranking and search");
    files.write("proof", &format!("let rest = only-searched [answered] ;;\n{COUNTER_RANK}"));
    let text = files.text("prove p.evml", 0);
    assert!(text.contains("answered: proved") && !text.contains("left out"), "{text}");

    files.edit("evml", "pause client n}", "pause client n | n > 0}");
    let positive = "let positive = forall e : Event. forall n : Int. \
                    ask'base observes n @ e => n > 0 ;;\nassume positive\n";
    files.edit("evml", "main", &format!("{positive}main"));
    assert!(files.text("prove p.evml", 3).contains("guarantee answered: not proved"));
    files.edit("toml", "value = \"7\"", "value = \"0\"");
    assert!(files.text("prove p.evml", 1).contains("violates the guarantee `answered`"));
}
