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
main (\slf. \(). {tell'send peer ()}) o ask'base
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
        compiled as defined: proved, for the interpreter, Rust and the proof
        guarantee told: proved, assuming `fair delivery`
        links: all may delay, reorder, lose and duplicate messages; only inputs come from outside
        nodes: each may stop; none lies, or restarts without its state
        faults: not excluded; a step that faults, as by an overflow, has no effect
        assumed: `fair delivery`: each message arrives, no node crashes or stops, and no function of the configuration faults; that internal messages go only to nodes
        search: a short search with `p.toml` finds no violation of a proved claim
        proved, for any number of processes
    "#]].assert_eq(&files.text("prove p.evml", 0));

    for failure in ["drop = 1", "stops = 1"] {
        files.write("toml", &format!("{CONFIGURATION}[verify]\n{failure}\n"));
        let text = files.text("prove p.evml", 1);
        assert!(text.contains("breaks what the proof assumes: `fair delivery`"), "{text}");
    }

    files.write("proof", &format!("{RANK}let other = ranking told {{}} ;;"));
    assert!(files.text("prove p.evml", 1).contains("found a second one"));
    files.write("proof", r"let rank = ranking (told /\ told) {} ;;");
    assert!(files.text("prove p.evml", 1).contains("expected the name of a claim"));
}
