//! The limits of a search hold in all its phases, and violations are still found.

use std::path::Path;

use expect_test::expect;

use crate::CONFIG;
use crate::command::{Ended, SPEC, folder, run};
#[cfg(target_os = "linux")]
use crate::memory::within;

/// Verifies a specification in which `node` receives `go` with each of the given numbers.
fn verify(folder: &Path, specification: &str, numbers: &[u64], more: &[&str]) -> Ended {
    run(&[&["verify", &written(folder, specification, numbers)], more].concat())
}

/// Writes the files for [`verify`], and returns the path of the specification.
fn written(folder: &Path, specification: &str, numbers: &[u64]) -> String {
    let messages = numbers
        .iter()
        .map(|number| format!("[[messages]]\nto = \"n\"\nheader = \"go\"\nvalue = \"{number}\"\n"));
    let config = format!(
        "boot = false\n[locations]\nn = \"127.0.0.1:7001\"\nc = \"127.0.0.1:7900\"\n\
         [groups]\nexternal = [\"c\"]\n[parameters]\nnode = \"n\"\nclient = \"c\"\n{}[verify]\n",
        messages.collect::<String>()
    );
    let path = folder.join("spec.evml");
    std::fs::write(&path, specification).expect("the folder can be written");
    std::fs::write(folder.join("config.toml"), config).expect("the folder can be written");
    path.to_str().expect("a path is text").to_owned()
}

/// Each event delivers two numbers at once, so there are two sums.
const SUMS: &str = "specification sums
parameter node : Loc
parameter client : Loc
input go : Int
output done : Int
class Deliver = (\\slf. \\n. {n; n + 1}) o go'base ;;
class Sum = State (\\slf. 0, \\slf. \\n. \\s. s + n, Deliver) ;;
class Tell = (\\slf. \\n. \\s. if s > 99 then {done'send client s} else {}) o (go'base, Sum) ;;
invariant small on s in Sum == s < 9 ;;
main Tell @ {node}
";

/// Handlers that start handlers endlessly.
const HANDLERS: &str = "specification handlers
parameter node : Loc
parameter client : Loc
input go : Int
output done : Int
class First k = (\\slf. \\n. {k}) o go'base ;;
class Second k = (\\slf. \\n. {n}) o go'base ;;
class Both = (go'base >>= First) >>= Second ;;
class Tell = (\\slf. \\n. {done'send client n}) o go'base ;;
invariant positive on n in Both == n > 0 ;;
main Tell @ {node}
";

#[test]
#[ignore = "slow"]
fn processes_that_grow_without_end_are_not_followed_by_themselves() {
    let folder = folder("limits-growth");
    let sums = "invariant small: held at each node separately\nnever happens: the message `done`";
    let handlers = "invariant positive: held at each node separately";
    for (specification, lines) in [(SUMS, sums), (HANDLERS, handlers)] {
        let ended = verify(&folder, specification, &[1], &[]);
        let last = "\nverified: in every state, even if messages are delayed or lost\n";
        for Ended { out, err, .. } in [ended, verify(&folder, specification, &[1], &["--plain"])] {
            assert!(out.contains(lines) && out.ends_with(last), "{out}{err}");
        }
    }
    let ended = verify(&folder, SUMS, &[3, 4], &[]);
    assert!(ended.out.contains("invariant small: violated"), "{}", ended.out);
}

/// Each `go` is counted, up to a thousand.
const ROUND: &str = "specification round
parameter node : Loc
parameter client : Loc
input go : Int
output done : Int
class Count = State (\\slf. 0, \\slf. \\n. \\s. if s = 999 then 0 else s + n, go'base) ;;
class Tell = (\\slf. \\n. \\s. if s > 999 then {done'send client s} else {}) o (go'base, Count) ;;
invariant small on s in Count == s < 1000 ;;
main Tell @ {node}
";

#[test]
fn more_local_transitions_prove_more() {
    let folder = folder("limits-local");
    expect![[r#"
        configuration: config.toml
        round: 2 states, 1 transition, depth 1; exploring each node in isolation took 1 step
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `n` may stop for good; no node restarts
        compiled correctly: checked on every step of the search (1 local transition)
        invariant small: held at each node separately
        never happens: the message `done`
        ends: 50 of 50 random runs come to a stop (finished or deadlocked); see `evc doc deadlock`
        verified: in every state, even if messages are delayed or lost
    "#]]
    .assert_eq(&verify(&folder, ROUND, &[1], &[]).out);
    expect![[r#"
        configuration: config.toml
        links: messages may be delayed, reordered, lost or duplicated without limit
        nodes: `n` may stop for good; no node restarts
        compiled correctly: checked on every step of the search (1000 local transitions)
        invariant small: held at each node separately
        never happens: the message `done`
        ends: 50 of 50 random runs come to a stop (finished or deadlocked); see `evc doc deadlock`
        verified: for any loss, duplication and delay of messages
    "#]]
    .assert_eq(&verify(&folder, ROUND, &[1], &["--local", "2000"]).out);
}

/// Verifies the election in a ring of five, without reductions.
fn five(more: &[&str]) -> Ended {
    let reductions = "--without=proof,alike,order,symmetry,saturation";
    let options = ["--config", "examples/leader-ring/five.toml", reductions, "--dup", "0"];
    run(&[&["verify", SPEC], &options[..], more].concat())
}

#[test]
#[ignore = "slow"]
fn a_search_goes_on_with_a_disk() {
    let folder = folder("limits-disk");
    let disk = folder.to_str().expect("a path is text");
    let expected = five(&[]);
    assert_eq!(expected.status, Some(0), "{}{}", expected.out, expected.err);
    let ended = five(&["--memory", "1"]);
    assert_eq!(ended.status, Some(3));
    assert!(ended.out.contains("with `--disk DIR`"), "{}", ended.out);
    assert_eq!(five(&["--memory", "1", "--disk", disk]).out, expected.out);
    assert_eq!(std::fs::read_dir(&folder).expect("it exists").count(), 0, "no file is left");
    let refused = five(&["--disk", "nowhere"]);
    assert_eq!(refused.status, Some(2));
    assert!(refused.err.contains("cannot create a file in `nowhere`"), "{}", refused.err);
}

/// A step that needs more memory or time than is available.
const ENDLESS: &str = "specification endless
import length
parameter node : Loc
parameter client : Loc
input go : Int
output done : Int
letrec grow k = if k = 0 then [1] else let half = grow (k - 1) in half ++ half ;;
letrec slow k = if k < 2 then 1 else slow (k - 1) + slow (k - 2) ;;
class Grow = (\\slf. \\n. if n > 0 then {length (grow n)} else {slow 60}) o go'base ;;
class Tell = (\\slf. \\n. {done'send client n}) o Grow ;;
invariant positive on n in Grow == n > 0 ;;
main Tell @ {node}
";

#[test]
#[ignore = "slow"]
fn a_single_step_can_reach_a_limit() {
    let folder = folder("limits-step");
    let ended = |number, more: &[&str]| {
        let ended = verify(&folder, ENDLESS, &[number], more);
        assert_eq!(ended.status, Some(3), "{}", ended.err);
        ended.out
    };
    expect![[r#"
        configuration: config.toml
        left out: some runs, because the search reached its memory limit of 1 MiB
        incomplete: the search reached its memory limit of 1 MiB. The search covered 0 states, allowing for delayed or lost messages
    "#]].assert_eq(&ended(50, &["--memory", "1"]));
    expect![[r#"
        configuration: config.toml
        left out: some runs, because the search reached its time limit of 1 second
        incomplete: the search reached its time limit of 1 second. The search covered 1 state, allowing for delayed or lost messages; 1 state has unexplored successors
    "#]].assert_eq(&ended(0, &["--time", "1", "--plain"]));
}

#[test]
fn time_that_is_over_ends_a_search() {
    let folder = folder("limits-time");
    let ended = verify(&folder, SUMS, &[3, 4], &["--time", "0"]);
    expect![[r#"
        configuration: config.toml
        sums: 1 state, 0 transitions, depth 0
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `n` may stop for good; no node restarts
        invariant small: no violation found
        help: to find bugs that take many steps, try `--search mixed` (long random runs)
        left out: some runs, because the search reached its time limit of 0 seconds
        incomplete: the search reached its time limit of 0 seconds. While checking `small`, the search covered 1 state, allowing for delayed or lost messages; 1 state has unexplored successors
    "#]].assert_eq(&ended.out);
    assert_eq!(ended.status, Some(3));
}

/// Four nodes pass balls around forever.
const BALLS: &str = "specification balls
parameter node : Loc
parameter client : Loc
input go : Int
internal ball : Int
class Pass =
  (\\slf. \\n. {ball'send slf (if n > 30 then n - 30 else n + 10)}) o (go'base || ball'base) ;;
class Stop = (\\slf. \\n. if n = 0 then {n} else {}) o ball'base ;;
let over = forall e1 : Event. forall n : Int.
  go'base observes n @ e1 => exists e2 : Event. Stop observes 0 @ e2 ;;
guarantee over
main Pass @ {node}
";

#[test]
#[ignore = "slow"]
fn a_circle_among_many_states_is_shown_soon() {
    let folder = folder("limits-circle");
    let ended = verify(&folder, BALLS, &[1, 2, 3, 4, 5, 6], &[]);
    let is_told = |line: &&str| !line.contains(['│', '├', '┊', '═']) && !line.is_empty();
    expect![[r#"
        configuration: config.toml
        balls: 15625 states, 93750 transitions, depth 24; exploring each node in isolation took 30 steps
        additional random testing: 4 mixed runs (random schedules and failures), 5978 steps; to check liveness, 1 run had no failures towards the end
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `n` may stop for good; no node restarts
        liveness is checked assuming that no message is lost and no node stops
        guarantee over: violated
        balls: unminimised schedule, 30 events
        violates guarantee `over`
                          n                                  c
                          n                                  c
         0  n receives go 1; sends ball 11 to n  ← `e1` in the claim
         1  n receives go 2; sends ball 12 to n
         2  n receives go 3; sends ball 13 to n
         3  n receives go 4; sends ball 14 to n
         4  n receives go 5; sends ball 15 to n
         5  n receives go 6; sends ball 16 to n
            the rest repeats forever
         6  n receives ball 11 from itself; sends ball 21 to n
         7  n receives ball 12 from itself; sends ball 22 to n
         8  n receives ball 13 from itself; sends ball 23 to n
         9  n receives ball 14 from itself; sends ball 24 to n
        10  n receives ball 15 from itself; sends ball 25 to n
        11  n receives ball 16 from itself; sends ball 26 to n
        12  n receives ball 21 from itself; sends ball 31 to n
        13  n receives ball 22 from itself; sends ball 32 to n
        14  n receives ball 23 from itself; sends ball 33 to n
        15  n receives ball 24 from itself; sends ball 34 to n
        16  n receives ball 25 from itself; sends ball 35 to n
        17  n receives ball 26 from itself; sends ball 36 to n
        18  n receives ball 31 from itself; sends ball 1 to n
        19  n receives ball 32 from itself; sends ball 2 to n
        20  n receives ball 33 from itself; sends ball 3 to n
        21  n receives ball 34 from itself; sends ball 4 to n
        22  n receives ball 35 from itself; sends ball 5 to n
        23  n receives ball 36 from itself; sends ball 6 to n
        24  n receives ball 1 from itself; sends ball 11 to n
        25  n receives ball 2 from itself; sends ball 12 to n
        26  n receives ball 3 from itself; sends ball 13 to n
        27  n receives ball 4 from itself; sends ball 14 to n
        28  n receives ball 5 from itself; sends ball 15 to n
        29  n receives ball 6 from itself; sends ball 16 to n
        This run violates the guarantee `over`.
        Here `e1` is event 0 at n and `n` is 1.
        The last 24 steps repeat forever, and `exists e2 : Event. Stop observes 0 @ e2` never becomes true. No other steps could make it true.
        violated"#]].assert_eq(&ended.out.lines().filter(is_told).collect::<Vec<_>>().join("\n"));
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn little_address_space_is_enough() {
    let config = ["--config", CONFIG];
    for command in ["check", "sim", "verify"] {
        let config = if command == "check" { &[] } else { &config[..] };
        let arguments = [&[command, SPEC], config].concat();
        let ended = within("-v", 1_000_000, &arguments);
        assert_eq!((ended.status, &ended.out), (Some(0), &run(&arguments).out), "{}", ended.err);
    }
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn many_threads_fit_into_little_address_space() {
    let arguments = ["verify", "examples/shop/shop.evml", "--search", "mixed", "--runs", "8000"];
    let expected = run(&[&arguments[..], &["--threads", "1"]].concat());
    for kib in [2_000_000, 6_000_000] {
        let ended = within("-v", kib, &[&arguments[..], &["--threads", "32"]].concat());
        assert_eq!((ended.status, &ended.out), (expected.status, &expected.out), "{}", ended.err);
    }
}

/// Each number goes round forever, so there are many states, and few local transitions.
#[cfg(target_os = "linux")]
const WHEELS: &str = "specification wheels
parameter node : Loc
parameter client : Loc
input go : Int
internal turn : Int * Int
class Turns = turn'base || ((\\slf. \\wheel. {(wheel, 0)}) o go'base) ;;
let next n = if n < 40 then n + 1 else 0 ;;
let begins = forall e1 : Event. go'base observes 1 @ e1
  => exists e2 : Event. turn'base observes (1, 1) @ e2 ;;
main ((\\slf. \\(wheel, n). {turn'send slf (wheel, next n)}) o Turns) @ {node}
";

#[cfg(target_os = "linux")]
#[test]
#[ignore = "long"]
fn a_search_keeps_within_ulimit() {
    let folder = folder("limits-ulimit");
    let path = written(&folder, WHEELS, &[1, 2, 3, 4, 5, 6, 7, 8]);
    let cases: [(_, _, &[&str]); 3] = [
        ("-d", 260_000, &["--plain", "--threads", "2", "--memory", "10000"]),
        ("-v", 480_000, &["--plain", "--search", "swarm", "--threads", "1"]),
        // The round for liveness begins when that for safety has used up the memory.
        ("-d", 260_000, &["--plain", "--check", "begins", "--threads", "1"]),
    ];
    for (option, kib, more) in cases {
        let ended = within(option, kib, &[&["verify", &path], more].concat());
        let last = ended.out.lines().last().unwrap_or_default();
        let is_memory = last.starts_with("incomplete") && last.contains("its memory limit of");
        assert!(ended.status == Some(3) && is_memory, "{more:?}: {}{}", ended.out, ended.err);
    }
    // One step takes all the memory, perhaps before the program can report it.
    let ended = within("-d", 260_000, &["verify", &written(&folder, ENDLESS, &[50])]);
    assert_eq!(ended.status, Some(3), "{}", ended.err);
}

/// The search for linearizability takes all the time, and the search for faults gets none.
#[test]
fn the_first_line_counts_the_states_that_the_last_line_has_covered() {
    let endless = r"specification endless
import linearizable
parameter node : Loc
parameter client : Loc
input go : Int
internal tick : Unit
class Calls = (\slf. \id. {(id, ())}) o go'base ;;
process Clock = \slf. 0
  on tick slf () n = (n + 1, {tick'send slf (); tick'send slf ()})
  on go slf id n = {tick'send slf ()} ;;
let atomic = linearizable Calls Calls 0 (\(). \s. ((), s)) ;;
guarantee atomic
main Clock @ {node}";
    let folder = folder("no time left");
    for search in ["breadth", "swarm"] {
        let out = verify(&folder, endless, &[1, 2], &["--time", "1", "--search", search]).out;
        let number = |start| out.split_once(start).and_then(|(_, rest)| rest.split(' ').next());
        assert!(number("covered ").is_some(), "{out}");
        assert_eq!(number("endless: "), number("covered "), "{out}");
    }
}
