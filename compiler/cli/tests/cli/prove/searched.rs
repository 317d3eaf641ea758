//! The claims that a proof leaves to searches, with `only-searched`.

use std::fs;

use expect_test::expect;

use super::Files;
use crate::command::folder;
use crate::solver::has_solver;

/// A text with a claim of each kind. Only `natural` can be proved.
const SPECIFICATION: &str = r"specification p
parameter wish : Prop
input tick : Unit
parameter client : Loc
output count : Int
class Count = State (\slf. 0, \slf. \(). \n. n + 1, tick'base) ;;
invariant natural on n in Count == n >= 0 ;;
invariant small on n in Count == n < 9 ;;
ordering shrinks on a then b in Count == b <= a ;;
convergence agreed on a and b in Count == a = b ;;
condition large on all counts in Count == true ;;
let never = forall e : Event. tick'base observes () @ e => false ;;
guarantee never wish
refines clock with step from tick'base ;;
main (\slf. \(). \n. {count'send client n}) o (tick'base, Count)
";

const CLOCK: &str = r"specification clock
action step : Unit
class Done = Memory (\slf. false, \slf. \(). \done. true, step'base) ;;
enable step from (\slf. \done. if done then {} else {()}) o Done ;;
main (\slf. \(). {}) o step'base
";

const PROOF: &str = "let rest = only-searched [small; shrinks; agreed; never; wish; clock] ;;\n";

#[test]
#[ignore = "slow"]
fn only_searched_names_each_kind_of_claim() {
    if !has_solver() {
        return;
    }
    let files = Files { folder: folder("proofs only searched") };
    let write = |name: &str, text: &str| fs::write(files.folder.join(name), text).unwrap();
    write("clock.evml", CLOCK);
    files.write("evml", SPECIFICATION);
    files.write("proof", PROOF);
    files.text("check p.proof", 0);
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        invariant natural: proved
        links: messages may be delayed, reordered, lost or duplicated; only `input` messages come from outside the system
        nodes: any node may stop; no node is Byzantine or loses its state
        faults: a step may have a run-time error, such as an overflow; such a step has no effect
        cross-check: no search for counterexamples, because no configuration was found beside the specification
        left out: the claims `small`, `shrinks`, `agreed`, `never`, `wish` and `clock`, because the proof file says `only-searched`; check with `evc verify` instead
        proved, for any number of processes; the proof leaves out 6 claims
    "#]].assert_eq(&files.text("prove p.evml", 0));
    assert!(files.text("prove p.evml --check small --first", 3).contains("small: not proved"));

    // The list of an included proof is about the claims of the included text.
    let include = "include p where wish = true and client = user";
    write(
        "outer.evml",
        &format!("specification outer\nparameter user : Loc\n{include}\nmain p_main"),
    );
    write("outer.proof", "include p\n");
    expect![[r#"
        compiled correctly: proved, by comparing the specification with the automata for the interpreter, the Rust generator and the prover
        invariant p_natural: proved
        links: messages may be delayed, reordered, lost or duplicated; only `input` messages come from outside the system
        nodes: any node may stop; no node is Byzantine or loses its state
        faults: a step may have a run-time error, such as an overflow; such a step has no effect
        cross-check: no search for counterexamples, because no configuration was found beside the specification
        left out: the claims `p_small`, `p_shrinks`, `p_agreed`, `p_never` and `p_wish`, because the proof file says `only-searched`; check with `evc verify` instead
        proved, for any number of processes; the proof leaves out 5 claims
    "#]].assert_eq(&files.text("prove outer.evml", 0));
    write("outer.proof", "let rest = only-searched [p_small; p_shrinks; p_agreed] ;;\n");
    let text = files.text("prove outer.evml --first", 3);
    let omitted = "claims `p_small`, `p_shrinks` and `p_agreed`, because the proof file says `only";
    assert!(text.contains(omitted), "{text}");

    files.write("proof", "let rest = only-searched [large] ;;");
    assert!(files.text("prove p.evml", 1).contains("unknown name `large`"));
    files.write(
        "proof",
        "invariant own on n in Count == n > 0 ;; let rest = only-searched [own] ;;",
    );
    let text = files.text("prove p.evml", 1);
    assert!(text.contains("expected a claim of the specification, found `own`"), "{text}");
}
