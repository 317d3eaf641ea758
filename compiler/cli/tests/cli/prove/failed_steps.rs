//! The parameters and the received messages that a failed step shows.

use expect_test::expect;

use super::Files;
use crate::command::folder;
use crate::solver::has_solver;

/// A text whose claim fails exactly if `CONDITION` holds of the number 3.
const PARAMETERS: &str = r"specification p
parameter limit : Int
parameter is_open : Bool
parameter range : Int * Int
parameter home : Int -> Loc
parameter weight : Loc -> Int -> Int
parameter keys : Int Bag
parameter owners : Int -> Loc Bag
parameter nodes : Loc Bag
input get : Int
output served : Unit
let silent = forall e : Event. served'base observes () @ e => false ;;
guarantee silent
main (\slf. \key. {served'send slf () | key = 3, (CONDITION)}) o get'base
";

#[test]
#[ignore = "slow"]
fn a_failed_step_shows_the_parameters_that_it_reads() {
    if !has_solver() {
        return;
    }
    let files = Files { folder: folder("proofs parameters of a step") };
    for (condition, shown) in [
        ("limit = key + 1 & !is_open", "`limit` is 4, `is_open` is false"),
        ("range = (key, 5)", "`range` is (3, 5)"),
        ("home key = slf & home (key + 1) <> slf", "`home 3` is p1, `home 4` is p2"),
        ("forall k in from-upto 0 9 : home k = slf", "`home 3` is p1"),
        ("weight slf key = 8", "`weight p1 3` is 8"),
        ("exists k in keys : k = key", "`3 in keys` is true"),
        ("exists l in owners key : l = slf", "`p1 in owners 3` is true"),
        ("bag-size nodes = key", "`bag-size nodes` is 3"),
    ] {
        files.write("evml", &PARAMETERS.replace("CONDITION", condition));
        let text = files.text("prove p.evml --first", 3);
        assert!(text.contains(&format!("\n  Here {shown}.\n")), "with `{condition}`: {text}");
    }
}

/// A text with two false claims. Each fails at a step only if an earlier message was received.
const RECEIPTS: &str = r"specification p
parameter client : Loc
input ask : Unit
output answer : Unit
let answered = forall e1 : Event. ask'base observes () @ e1
  => exists e2 : Event. answer'base observes () @ e2 /\ location e2 <> client ;;
let once = forall e1 e2 : Event. ask'base observes () @ e1 /\ ask'base observes () @ e2
  /\ location e1 = location e2 => e1 = e2 ;;
guarantee answered once
main (\slf. \(). {answer'send client ()}) o ask'base
";

#[test]
#[ignore = "slow"]
fn a_failed_step_shows_the_messages_that_were_received() {
    if !has_solver() {
        return;
    }
    let files = Files { folder: folder("proofs receipts of a step") };
    files.write("evml", RECEIPTS);
    files.write("proof", "let rank = ranking answered {answer'send client ()} ;;");
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        guarantee answered: not proved: this step may break it

                    p1
          receives  ● ask ()
          sends     answer () to p2

          Sent before this step:
            answer () to p2, and received

          Here `client` is p2, `location e1` is p1.
          help: if the state before this step is unreachable, rule it out with a lemma in `p.proof`
          note: until the claim is fulfilled, one of the messages that `ranking` lists must be in flight, but here there may be none (duplicates of a delivered message do not count)
        left out: the claim `answered`, because the proof attempt did not succeed
        left out: the claim `once`, because `--check` selects something else
        not proved
    "#]].assert_eq(&files.text("prove p.evml --first --check answered", 3));
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        guarantee once: not proved: this step may break it

                    p1
          receives  ● ask ()
          sends     answer () to p1

          Sent before this step:
            answer () to p1
            ask () to p1, and received

          Here `client` is p1, `location e1` is p1, `location e2` is p1.
          help: if the state before this step is unreachable, rule it out with a lemma in `p.proof`
        left out: the claim `once`, because the proof attempt did not succeed
        left out: the claim `answered`, because `--check` selects something else
        not proved
    "#]]
    .assert_eq(&files.text("prove p.evml --first --check once", 3));
}
