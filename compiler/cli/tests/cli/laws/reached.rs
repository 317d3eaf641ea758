//! The laws of the counts of conditions and handlers, for random conditions and failures.

#![expect(clippy::indexing_slicing, reason = "a missing field or element fails the law")]

use std::path::Path;

use evc_runtime::rng::Rng;
use serde_json::Value as Json;

use crate::command::{file, folder, run_in};

/// The number of runs of each command.
const RUNS: u64 = 12;

/// The names of the conditions of each text.
const CONDITIONS: [&str; 3] = ["first", "second", "third"];

/// A specification without conditions. Its configuration may keep `alarm` from being sent.
const RELAY: &str = r"specification relay
parameter sender : Loc
parameter receiver : Loc
parameter most : Int
action tick : Unit
internal count : Int
internal alarm : Unit
process Sender = \slf. 0
  on tick slf _ n = (n + 1, {count'send receiver (n + 1)})
  on alarm slf _ n = n ;;
enable tick from ((\slf. \n. if n < most then {()} else {}) o Sender'memory) @ {sender} ;;
process Receiver = \slf. 0
  on count slf n last = (n, if n < last then {alarm'send sender ()} else {}) ;;
class Recent = (\slf. \last. {last; last / 2}) o Receiver'state ;;
invariant bounded on all r in Receiver'state == map-at receiver r <= most ;;
main Sender @ {sender} || Receiver @ {receiver}
";

/// The head of each condition. The class `Recent` has two values at a node.
const HEAD: &str = "all s in Sender'state and all r in Receiver'state and all v in Recent \
                    and all w in count'undelivered";

fn draw_body(rng: &mut Rng) -> String {
    let terms = ["map-at sender s", "map-at receiver r", "map-at receiver v", "bag-size w"];
    let mut comparison = || {
        let term = terms[rng.below(4) as usize];
        let operator = ["=", ">", "<"][rng.below(3) as usize];
        format!("{term} {operator} {}", rng.below(3))
    };
    format!("{} & {}", comparison(), comparison())
}

/// Returns the specification with some further declarations.
fn relay_with(declarations: impl Iterator<Item = String>) -> String {
    RELAY.replace("main ", &format!("{}main ", declarations.collect::<String>()))
}

fn draw_configuration(rng: &mut Rng) -> String {
    let failure = ["", "drop = 1", "dup = 1", "crashes = [\"b\"]"][rng.below(4) as usize];
    format!(
        "[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\nsender = \"a\"\nreceiver = \"b\"\nmost = {}\n[environment]\n{failure}\n",
        rng.within(1, 3)
    )
}

/// The output of a command in a folder. Its words are separated by spaces.
fn output(folder: &Path, command: &str) -> String {
    let ended = run_in(folder, &command.split(' ').collect::<Vec<_>>());
    assert!(matches!(ended.status, Some(0 | 1 | 3)), "`{command}` in {folder:?}: {ended:?}");
    ended.out
}

fn json(folder: &Path, command: &str) -> Json {
    serde_json::from_str(&output(folder, &format!("{command} --json"))).expect("it is one report")
}

/// The counts that `evc join` reports for all parts of a command.
fn joined_counts(folder: &Path, command: &str, parts: u32) -> Json {
    let part = |index| output(folder, &format!("{command} --part {index}/{parts}"));
    file(folder, "parts.txt", &(0..parts).map(part).collect::<String>());
    json(folder, "join parts.txt")["reached"].take()
}

fn list<'j>(object: &'j Json, key: &str) -> &'j [Json] {
    object[key].as_array().map_or(&[], Vec::as_slice)
}

/// Checks the text with a seed. Returns the numbers of its counts that are positive, and of its
/// conditions that are unreachable.
fn check(seed: u64) -> [usize; 2] {
    let rng = &mut Rng::new(seed);
    let folder = &folder(&format!("reached-{seed}"));
    let bodies = CONDITIONS.map(|name| (name, draw_body(rng)));
    let condition = |(name, body): &(_, _)| format!("condition {name} on {HEAD} == {body} ;;\n");
    file(folder, "relay.evml", &relay_with(bodies.iter().map(condition)));
    let configuration = draw_configuration(rng);
    file(folder, "relay.toml", &configuration);

    let mut all_counts = Vec::new();
    for schedule in ["random", "mixed"] {
        let command = &format!("sim relay.evml --schedule {schedule} --runs {RUNS}");
        let whole = joined_counts(folder, command, 1);
        assert_eq!(whole["runs"], RUNS, "`{command}` in {folder:?}");
        assert_eq!(joined_counts(folder, command, 3), whole, "`{command}` in {folder:?}");
        all_counts.push(whole);
    }

    // Runs learn from each other only after the first 512.
    let mixed = "verify relay.evml -c relay.toml --search mixed --runs 600";
    let mut search = json(folder, mixed)["searches"][0].take();
    all_counts.push(search["reached"].take());

    let expected = CONDITIONS.map(|name| format!("{name} = \"unreachable\"\n")).concat();
    file(folder, "suite.cfg", &format!("{configuration}[verify.expect]\n{expected}"));
    let suite = json(folder, "verify relay.evml -c suite.cfg --search breadth --runs 0");
    let searches = list(&suite, "searches");
    let is_unreachable =
        |name: &Json| searches.iter().any(|it| it["goal"] == *name && it["answer"] == "no");
    let unreached = &searches.last().expect("the claim has a search")["unreached"];
    let mut positive = 0;
    for counts in &all_counts {
        assert_eq!(list(counts, "conditions").len(), CONDITIONS.len(), "{counts} in {folder:?}");
        for count in list(counts, "conditions") {
            assert_eq!(count["not_evaluated"], 0, "{count} in {folder:?}");
            if count["reached"] != 0 {
                assert!(!is_unreachable(&count["condition"]), "{count} in {folder:?}");
                positive += 1;
            }
        }
        for count in list(counts, "handlers").iter().filter(|count| count["reached"] != 0) {
            let is_same = |it: &Json| it["process"] == count["process"] && it["on"] == count["on"];
            assert!(!list(unreached, "handlers").iter().any(is_same), "{count} in {folder:?}");
        }
    }
    // The system is so small that many mixed runs miss nothing.
    for count in list(&all_counts[2], "conditions") {
        assert_eq!(
            count["reached"] == 0,
            is_unreachable(&count["condition"]),
            "{count} in {folder:?}"
        );
    }

    let negated = |(name, body): &(_, _)| format!("invariant {name} on {HEAD} == !({body}) ;;\n");
    file(folder, "relay.evml", &relay_with(bodies.iter().map(negated)));
    for name in CONDITIONS {
        let command = &format!("verify relay.evml -c relay.toml --only {name} --runs 0");
        let holds = json(folder, command)["answer"] == "yes";
        assert_eq!(holds, is_unreachable(&Json::from(name)), "`{command}` in {folder:?}");
    }

    file(folder, "relay.evml", RELAY);
    let without_conditions = &json(folder, mixed)["searches"][0];
    assert_eq!(without_conditions["mixed"], search["mixed"], "the runs differ in {folder:?}");
    assert_eq!(without_conditions["reached"]["handlers"], all_counts[2]["handlers"]);
    [positive, CONDITIONS.into_iter().filter(|name| is_unreachable(&Json::from(*name))).count()]
}

#[test]
fn counts_add_up_and_agree_with_exhaustive_searches() {
    let all: Vec<[usize; 2]> = (0..6).map(check).collect();
    assert!(all.iter().any(|[positive, _]| *positive > 0));
    assert!(all.iter().any(|[_, unreachable]| *unreachable > 0));
}
