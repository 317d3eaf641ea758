//! The reports of `evc verify`: progress lines, the kinds of search, and folders of examples.

use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, file, folder, run};

/// Two nodes that add the numbers they receive, and send each other one message.
const ADDERS: &str = "specification adders
parameter nodes : Loc Bag
parameter other : Loc -> Loc
input add : Int
internal tell : Int
let sum slf n total = total + n ;;
class Total = State (\\slf. 0, sum, add'base, sum, tell'base) ;;
class Before = Memory (\\slf. 0, sum, add'base, sum, tell'base) ;;
class Tell = (\\slf. \\n. {tell'send (other slf) n}) o add'base ;;
class Large = (\\slf. \\n. if n > 9 then {n} else {}) o Total ;;
main Tell @ nodes
";

/// Verifies claims about the adders, with initial messages for `a` and `b`.
fn verify(folder: &Path, claims: &str, messages: &[(&str, i64)], more: &[&str]) -> Ended {
    run(&[&["verify", &adders(folder, claims, messages)], more].concat())
}

/// Writes the adders and their configuration to a folder, and returns the specification's path.
pub fn adders(folder: &Path, claims: &str, messages: &[(&str, i64)]) -> String {
    let messages = messages.iter().map(|(to, value)| {
        format!("[[messages]]\nto = \"{to}\"\nheader = \"add\"\nvalue = \"{value}\"\n")
    });
    let config = format!(
        "boot = false\n[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\nnodes = \"{{a; b}}\"\nother = '\\l. if l = a then b else a'\n{}[verify]\n",
        messages.collect::<String>()
    );
    let (head, main) = ADDERS.split_once("main").expect("it has a main class");
    let spec = file(folder, "spec.evml", &format!("{head}{claims}\nmain{main}"));
    file(folder, "config.toml", &config);
    spec
}

/// Programs can request progress lines. Otherwise there are none among the errors.
#[test]
#[ignore = "slow"]
fn who_asks_is_told_how_far_the_search_is() {
    let folder = folder("verify-progress");
    let messages: Vec<_> = (0..8).map(|at| ("a", 1 << at)).collect();
    let said = |more: &[&str]| {
        let claim = "invariant positive on n in Total == n >= 0 ;;";
        let ended = verify(&folder, claim, &messages, &[&["--plain"], more].concat());
        [" waiting, ", "all rounds: "].map(|words| ended.err.contains(words))
    };
    assert_eq!(said(&["--progress"]), [true; 2]);
    assert_eq!(said(&[]), [false; 2]);
}

#[test]
fn every_search_finds_what_is_wrong_and_shows_what_matters() {
    let folder = folder("verify-searches");
    let claim = "invariant small on n in Total == n < 6 ;;";
    let messages = [("a", 1), ("b", 3), ("a", 3)];
    for search in ["breadth", "depth", "random", "swarm"] {
        let said = |messages: &[_], more: &[&str]| {
            let own = ["--plain", "--search", search, "--seed", "5"];
            verify(&folder, claim, messages, &[&own, more].concat())
        };
        let ended = said(&messages, &[]);
        assert_eq!(ended.status, Some(1), "{search}: {}{}", ended.out, ended.err);
        // The counterexample must contain only the two greatest numbers, in whatever order states
        // were visited.
        let events = ended.out.lines().filter(|line| line.contains("o─ add ")).count();
        assert_eq!(events, 2, "{search}: {}", ended.out);
        assert_eq!(said(&messages, &[]).out, ended.out, "{search} depends on more than its seed");
        let ended = said(&messages[..2], &[]);
        assert_eq!(ended.status, Some(0), "{search}: {}{}", ended.out, ended.err);
        let ended = said(&messages[..2], &["--max-states", "3"]);
        assert_eq!(ended.status, Some(3), "{search}: {}{}", ended.out, ended.err);
    }
}

#[test]
#[ignore = "slow"]
fn the_ring_of_three_is_verified() {
    let ended = run(&["verify", "examples/leader-ring"]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    expect![[r#"
        configuration: five.toml
        leader_ring: 119 states, 127 transitions, depth 27; exploring each node in isolation took 79 steps
        links: messages may be delayed, reordered, lost or duplicated without limit
        nodes: `n1`, `n2`, `n3`, `n4` and `n5` may each stop for good; no node restarts
        compiled correctly: checked on every step of the search (79 local transitions)
        invariant leaders_vote: held at each node separately
        guarantee one_leader: held
        guarantee sends_nothing_else: held
        guarantee declares_itself: held
        guarantee declares_for_a_reason: held
        verified: for any loss, duplication and delay of messages

        configuration: three.toml
        leader_ring: 39 states, 38 transitions, depth 11; exploring each node in isolation took 37 steps
        links: messages may be delayed, reordered, lost or duplicated without limit
        nodes: `n1`, `n2` and `n3` may each stop for good; no node restarts
        compiled correctly: checked on every step of the search (37 local transitions)
        invariant leaders_vote: held at each node separately
        guarantee one_leader: held
        guarantee sends_nothing_else: held
        guarantee declares_itself: held
        guarantee declares_for_a_reason: held
        left out: the configurations `full.toml` and `seven.toml`, because a section `[verify]` is missing
        verified: for any loss, duplication and delay of messages
    "#]]
    .assert_eq(&ended.out);
}

/// The guarantees of the ring that only hold if no message is lost.
#[test]
#[ignore = "slow"]
fn the_ring_of_three_keeps_its_promises() {
    let said = |more: &[&str]| {
        let claims = ["--check", "votes_itself", "--check", "passes_on"];
        let ring =
            ["verify", "examples/leader-ring", "--config", "examples/leader-ring/three.toml"];
        let ended = run(&[&ring[..], &claims, more].concat());
        let verdicts = ended.out.lines().filter(|line| line.starts_with("proposition "));
        (ended.status, verdicts.collect::<Vec<_>>().join(", "))
    };
    let both =
        |verdict| format!("proposition votes_itself: {verdict}, proposition passes_on: {verdict}");
    assert_eq!(said(&[]), (Some(0), both("held")));
    assert_eq!(said(&["--drop", "1"]), (Some(1), both("violated")));
}

#[test]
fn a_folder_without_a_section_is_verified_with_its_only_configuration() {
    let ended = run(&["verify", "examples/ping-pong"]);
    assert_eq!(ended.status, Some(0), "{ended:?}");
    assert!(ended.out.starts_with("configuration: two.toml\n"), "{}", ended.out);
}

/// Between merged processes, the difference shows already at `pick`.
#[test]
fn an_obstacle_to_symmetry_is_the_step_that_tells_the_nodes_apart() {
    let text = "compiler/cli/tests/symmetry/merged.evml";
    let ended = run(&["verify", text, "--without", "proof", "--progress"]);
    let reason = "b handles `merged told b` differently from how c handles `merged told c` \
                  (merged.evml:17:6)\n";
    assert!(ended.out.contains(reason), "{}", ended.out);
}
