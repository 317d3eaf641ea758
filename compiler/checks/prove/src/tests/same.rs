//! The comparison of systems with the classes that they were compiled from.

mod captured_code;
mod delegation;
mod mistakes;
mod runs;
mod systems;

use std::collections::BTreeMap;

use evc_driver::{Analysis, Disk, Memory};
use evc_ir::{Binary, ExprKind, Stmt, StmtKind, System, visit};
use evc_runtime::rng::Rng;
use evc_solver::Solver;
use expect_test::expect;

use super::kit::{root, solver};
use crate::{Sameness, same};

/// The name of each specification in its system.
const FILE: &str = "test.evml";

/// The declarations of the small specifications.
const HEAD: &str = r"
import Memory1 State2 Threshold-Combinator bag-size
parameter c : Loc
parameter ls : Loc Bag
parameter p : Int
input a : Int
input b : Int
input many : Int Bag
output ou : Int
class Many = (\l.\xs. xs) o many'base ;;
let add l x s = s + x ;;
";

/// Classes of integers, with every combinator that is understood.
const CLASSES: [&str; 23] = [
    r"a'verify",
    r"Many || a'base || Many",
    r"Prior (a'base)",
    r"Prior (Many)",
    r"Skip (a'base)",
    r"Once (a'base)",
    r"Once (a'base) || Once (b'base)",
    r"(a'base until b'base) || Many",
    r"Once (Many) || b'base",
    r"a'base ? (\l. {p})",
    r"Many ?? b'base",
    r"Output (\l. {p; 2})",
    r"Output (\l. {p}) || a'base",
    r"(\l.\x.\s. {x + s}) o (a'base, Prior (self) ? {0})",
    r"(\l.\xs.\ys. {bag-size xs - bag-size ys}) O (Many, a'base)",
    r"State (\l. 0, add, Many)",
    r"((\l.\x.\s. {x * s}) o (Once (b'base), Memory1 (\l. p) add a'base)) || a'base",
    r"(\l.\x.\u. {x}) o (a'base, Memory (\l. (), \l.\x.\u. u, a'base))",
    r"State2 (\l. 0) add a'base add a'base",
    r"(Memory (\l. 0, add, a'base) @ ls) || (b'base @ {c})",
    r"if p > 0 then State (\l. 1, add, a'base) else b'base",
    r"OnLoc (\l. if l = c then a'base else Null)",
    r"Threshold-Combinator (\x.\s. x > s) a'base (\l. {0}) (\x.\s. x) (\l.\x.\s. {x - s})",
];

/// The specifications in a folder and those inside it, by their paths from the root.
fn specifications(folder: &str) -> Vec<String> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(root().join(folder)).expect("the folder can be read") {
        let entry = entry.expect("its entries can be read");
        let path = format!("{folder}/{}", entry.file_name().display());
        let is_left_out = entry.file_name() == "target" || path == "examples/kv/released";
        if entry.path().is_dir() && !is_left_out {
            found.extend(specifications(&path));
        } else if path.ends_with(".evml") {
            found.push(path);
        }
    }
    found.sort();
    found
}

fn from_file(path: &str) -> Analysis {
    let path = root().join(path).display().to_string();
    evc_driver::analyse(&Disk, &path).expect("the file can be read")
}

fn from_text(text: &str) -> Analysis {
    let mut texts = Memory::default();
    texts.insert(FILE, text);
    let analysis = evc_driver::analyse(&texts, FILE).expect("the text is there");
    assert!(analysis.has_no_errors(), "{text}\n{:#?}", analysis.diagnostics);
    analysis
}

/// A specification that sends the values of a class of integers.
fn from_class(class: &str) -> Analysis {
    from_text(&format!(r"{HEAD} class X = {class} ;; main (\l.\x. {{ou'send l x}}) o X"))
}

fn lowered(analysis: &Analysis) -> System {
    evc_lower::lower(&analysis.hir, FILE).expect("it can be compiled")
}

fn compare(analysis: &Analysis, system: &System, solver: &mut Solver) -> Sameness {
    same(&analysis.hir, system, FILE, solver).expect("the solver answers")
}

fn kind(sameness: &Sameness) -> &'static str {
    match sameness {
        Sameness::Equal => "equal",
        Sameness::Differs(_) => "differs",
        Sameness::Undecided(_) => "undecided",
        Sameness::NotChecked(_) => "not checked",
    }
}

fn text(sameness: &Sameness) -> String {
    let kind = kind(sameness);
    match sameness {
        Sameness::Equal => kind.to_owned(),
        Sameness::Differs(mismatch) | Sameness::Undecided(mismatch) => {
            format!("{kind}: {mismatch}")
        }
        Sameness::NotChecked(refusal) => format!("{kind}: {}", refusal.reason),
    }
}

/// Makes mistakes in some specifications in turn, and counts the results. If a wrong system is
/// equal, the interpreter has to agree.
fn judge_mistakes(analyses: &[Analysis], count: usize, solver: &mut Solver) -> String {
    let systems: Vec<System> = analyses.iter().map(lowered).collect();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for (seed, (analysis, system)) in (0..).zip(analyses.iter().zip(&systems).cycle().take(count)) {
        let wrong = mistakes::mistaken(system, &mut Rng::new(seed));
        let sameness = compare(analysis, &wrong, solver);
        let do_runs_differ = runs::differ(system, &wrong, &analysis.sources);
        assert!(
            !(do_runs_differ && matches!(sameness, Sameness::Equal)),
            "mistake {seed} is not seen:\n{}\n{}",
            evc_ir::text::print_system(system),
            evc_ir::text::print_system(&wrong),
        );
        let runs = if do_runs_differ { "runs differ" } else { "runs agree" };
        *counts.entry(format!("{}, {runs}", kind(&sameness))).or_default() += 1;
    }
    counts.iter().map(|(result, count)| format!("{result}: {count}\n")).collect()
}

#[test]
fn the_specifications_of_the_repository() {
    let Some(mut solver) = solver() else { return };
    let mut table = String::new();
    for path in [specifications("examples"), specifications("tests/specs")].concat() {
        let analysis = from_file(&path);
        if analysis.hir.main.is_none() {
            continue;
        }
        assert!(analysis.has_no_errors(), "{path}");
        let result = match evc_lower::lower(&analysis.hir, FILE) {
            Ok(system) => text(&compare(&analysis, &system, &mut solver)),
            Err(_) => "not compiled".to_owned(),
        };
        table += &format!("{path}: {result}\n");
    }
    assert!(table.lines().filter(|line| line.ends_with(": equal")).count() >= 13);
    expect![[r#"
        examples/aneris/aneris.evml: equal
        examples/blobs/chain.evml: equal
        examples/byzantine-aneris/byzantine-aneris.evml: equal
        examples/byzantine-paxos/byzantine.evml: equal
        examples/byzantine-paxos/consensus.evml: equal
        examples/byzantine-paxos/decree.evml: equal
        examples/byzantine-paxos/pcon.evml: equal
        examples/byzantine-paxos/signed-decree.evml: equal
        examples/byzantine-paxos/voting.evml: equal
        examples/commit/commit.evml: equal
        examples/counter/counter.evml: equal
        examples/four-fifths/four-fifths.evml: equal
        examples/four-fifths/processes.evml: equal
        examples/four-fifths/rounds.evml: equal
        examples/handover/handover.evml: equal
        examples/handover/one-slot.evml: equal
        examples/jobs/jobs.evml: equal
        examples/kv/kv.evml: equal
        examples/kv/lifetimes.evml: equal
        examples/leader-ring/leader-ring.evml: equal
        examples/lease/caches.evml: equal
        examples/paxos/batching.evml: equal
        examples/paxos/paxos.evml: equal
        examples/pbft/atomic-object.evml: equal
        examples/pbft/correctness.evml: equal
        examples/pbft/pbft-paper.evml: equal
        examples/pbft/pbft.evml: equal
        examples/ping-pong/ping-pong.evml: equal
        examples/raft-server/raft-server.evml: equal
        examples/raft/raft.evml: equal
        examples/recovery/recovery.evml: equal
        examples/replicas/replicas.evml: equal
        examples/ring-automaton/automaton.evml: equal
        examples/ring-automaton/election.evml: equal
        examples/ring-automaton/ring.evml: equal
        examples/sequence-paxos/sequence-paxos.evml: equal
        examples/shop/shop.evml: equal
        examples/sqlite/model.evml: equal
        examples/sqlite/table.evml: equal
        examples/two-thirds/two-thirds.evml: equal
        examples/word-count/dispatch.evml: equal
        tests/specs/abd.evml: equal
        tests/specs/at_most_once.evml: not compiled
        tests/specs/bakery.evml: equal
        tests/specs/causal_broadcast.evml: equal
        tests/specs/chain_replication.evml: equal
        tests/specs/crdt_counter.evml: equal
        tests/specs/failure_detector.evml: equal
        tests/specs/gossip.evml: equal
        tests/specs/kv_control.evml: equal
        tests/specs/lamport_clock.evml: equal
        tests/specs/lease.evml: equal
        tests/specs/paxos_synod.evml: not checked: this check does not support recursive classes
        tests/specs/ping_pong.evml: equal
        tests/specs/primary_backup.evml: equal
        tests/specs/process_calculus.evml: equal
        tests/specs/raft_election.evml: equal
        tests/specs/replicated_service.evml: not checked: this check does not support a class that simulates a location
        tests/specs/ricart_agrawala.evml: equal
        tests/specs/signed_broadcast.evml: equal
        tests/specs/snapshot.evml: equal
        tests/specs/token_ring.evml: equal
        tests/specs/two_phase_commit.evml: equal
        tests/specs/two_thirds.evml: equal
    "#]]
    .assert_eq(&table);
}

#[test]
fn each_combinator_is_compiled_as_defined() {
    let Some(mut solver) = solver() else { return };
    let mut open = Vec::new();
    for class in CLASSES {
        let analysis = from_class(class);
        let result = text(&compare(&analysis, &lowered(&analysis), &mut solver));
        if result != "equal" {
            open.push(format!("{class}: {result}"));
        }
    }
    assert_eq!(open, [""; 0]);
}

#[test]
fn no_combinator_equals_another() {
    let Some(mut solver) = solver() else { return };
    let analyses = CLASSES.map(from_class);
    let systems = analyses.each_ref().map(lowered);
    for (defined, analysis) in CLASSES.iter().zip(&analyses) {
        for (compiled, system) in CLASSES.iter().zip(&systems).filter(|(own, _)| *own != defined) {
            let sameness = compare(analysis, system, &mut solver);
            let is_seen = matches!(sameness, Sameness::Differs(_) | Sameness::Undecided(_));
            assert!(is_seen, "{defined} and {compiled}: {}", text(&sameness));
        }
    }
}

#[test]
fn mistakes_in_protocols_are_seen_or_change_nothing() {
    let Some(mut solver) = solver() else { return };
    let paths = [
        "examples/byzantine-paxos/pcon.evml",
        "examples/byzantine-paxos/voting.evml",
        "examples/commit/commit.evml",
        "examples/leader-ring/leader-ring.evml",
        "tests/specs/bakery.evml",
        "tests/specs/raft_election.evml",
        "tests/specs/signed_broadcast.evml",
        "tests/specs/snapshot.evml",
        "tests/specs/token_ring.evml",
        "tests/specs/two_phase_commit.evml",
    ];
    let counts = judge_mistakes(&paths.map(from_file), 100, &mut solver);
    expect![[r#"
        differs, runs agree: 18
        differs, runs differ: 68
        equal, runs agree: 6
        undecided, runs agree: 3
        undecided, runs differ: 5
    "#]]
    .assert_eq(&counts);
}

#[test]
fn mistakes_in_combinators_are_seen_or_change_nothing() {
    let Some(mut solver) = solver() else { return };
    let counts = judge_mistakes(&CLASSES.map(from_class), 220, &mut solver);
    expect![[r#"
        differs, runs differ: 187
        equal, runs agree: 24
        undecided, runs differ: 9
    "#]]
    .assert_eq(&counts);
}

/// The result for a class whose system has a change in each statement.
fn with_statements(class: &str, change: &mut dyn FnMut(&mut Stmt), solver: &mut Solver) -> String {
    let analysis = from_class(class);
    let mut system = lowered(&analysis);
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        visit::each_stmt_mut(&mut action.body, change);
    }
    text(&compare(&analysis, &system, solver))
}

#[test]
fn a_difference_names_its_message_and_its_class() {
    let Some(mut solver) = solver() else { return };
    let mut subtract = |stmt: &mut Stmt| {
        if let StmtKind::Set(_, value) = &mut stmt.kind
            && let ExprKind::Binary(operator, ..) = &mut value.kind
        {
            *operator = Binary::Subtract;
        }
    };
    let result = with_statements(r"Memory (\l. 0, add, b'base)", &mut subtract, &mut solver);
    assert_eq!(result, "differs: the state of `X` on `b`");
}

#[test]
fn a_difference_in_a_long_loop_is_undecided() {
    let Some(mut solver) = solver() else { return };
    let class =
        |least: i64| from_class(&format!(r"(\l.\xs. {{1 | bag-size xs > {least}}}) o many'base"));
    let mut result = |defined, compiled| {
        text(&compare(&class(defined), &lowered(&class(compiled)), &mut solver))
    };
    assert_eq!(result(0, 1), "differs: the messages sent on `many`");
    assert_eq!(result(5, 6), "undecided: the messages sent on `many`");
}

#[test]
fn a_mistake_in_a_recursive_function_is_seen() {
    let Some(mut solver) = solver() else { return };
    let class = |last: i64| {
        let sum = format!("letrec sum n = if n <= 0 then {last} else n + sum (n - 1)");
        from_text(&format!(r"{HEAD} {sum} ;; main (\l.\x. {{ou'send l (sum x)}}) o a'base"))
    };
    assert_eq!(text(&compare(&class(0), &lowered(&class(0)), &mut solver)), "equal");
    let result = text(&compare(&class(0), &lowered(&class(1)), &mut solver));
    assert_eq!(result, "differs: the result of `sum`");
}

#[test]
fn a_state_without_a_variable_is_no_difference() {
    let Some(mut solver) = solver() else { return };
    let unused = r"Memory (\l. 7, add, Null)";
    let class = format!(r"(\l.\s.\_. {{s}}) o (Memory (\l. 0, add, a'base), {unused})");
    let analysis = from_class(&class);
    let system = lowered(&analysis);
    assert_eq!(system[system.root].vars.len(), 1, "the passes remove the unused state");
    let result = text(&compare(&analysis, &system, &mut solver));
    assert_eq!(result, "undecided: the state of `X` at the start");
}

#[test]
fn a_malformed_system_is_not_checked() {
    let Some(mut solver) = solver() else { return };
    let mut exchange = |stmt: &mut Stmt| {
        if let StmtKind::Send { to, body, .. } = &mut stmt.kind {
            std::mem::swap(to, body);
        }
    };
    let result = with_statements("a'base", &mut exchange, &mut solver);
    assert!(result.starts_with("not checked: the compiled program is malformed"), "{result}");
}
