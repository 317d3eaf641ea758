//! The verdicts of `evc verify` on all runs of a specification.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, folder, run};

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
    let write = |name, text: &str| {
        let path = folder.join(name);
        fs::write(&path, text).expect("the folder can be written");
        path.to_str().expect("a path is text").to_owned()
    };
    let spec = write("spec.evml", &format!("{head}{claims}\nmain{main}"));
    write("config.toml", &config);
    spec
}

/// The lines of a report that contain verdicts, and the last one.
fn verdicts(ended: &Ended) -> String {
    let starts = ["invariant ", "ordering ", "progress ", "memory ", "consistency ", "guarantee "];
    let ends = ["verified", "violated", "incomplete"];
    let all = starts.iter().chain(&ends);
    let is_verdict = |line: &&str| all.clone().any(|start| line.starts_with(start));
    ended.out.lines().filter(is_verdict).map(|line| format!("{line}\n")).collect()
}

#[test]
fn every_kind_of_property_is_judged_in_all_runs() {
    let folder = folder("verify-kinds");
    let claims = "
invariant small on n in Total == n <= 3 ;;
ordering up on n then m in Total == n <= m ;;
consistency near on n and m in Total == m - n <= 3 ;;
progress rises on n then m in Total with add'base == n < m ;;
progress first on n then m in Total with k in add'base and condition (s). s = 0 == m > 0 ;;
memory keeps on n then m in Total with k in add'base == k <= m ;;
invariant none on n in Large == false ;;
let heard = forall e : Event. forall n : Int. tell'base observes n @ e
  => exists d : Event. d before e /\\ add'base observes n @ d ;;
let apart = forall d e : Event. forall n : Int.
  add'base observes n @ d /\\ add'base observes n @ e => d = e ;;
guarantee heard apart";
    let ended = verify(&folder, claims, &[("a", 1), ("b", 2)], &[]);
    expect![[r#"
        invariant small: held
        ordering up: held
        consistency near: held
        progress rises: held
        progress first: vacuous: it applies to no event
        memory keeps: held
        invariant none: vacuous: it applies to no event
        guarantee heard: held
        guarantee apart: held
        verified: in every state, with messages delayed or lost
    "#]]
    .assert_eq(&verdicts(&ended));
    let plain = verify(&folder, claims, &[("a", 1), ("b", 2)], &["--plain"]);
    assert_eq!(verdicts(&plain), verdicts(&ended));
}

/// Classes with arguments: numbers selected by a condition, numbers at a given node, and numbers
/// above a limit.
const APPLIED: &str = "
let only b n = if b then n else 0 ;;
class Sum one = Memory (\\slf. 0, \\slf. \\n. \\sum. sum + only (one = (n = 1)) n, add'base) ;;
class From who = Memory (\\slf. 0, \\slf. \\n. \\sum. sum + only (slf = who) n, add'base) ;;
class Over least = (\\slf. \\n. if n > least then {n} else {}) o add'base ;;";

#[test]
fn classes_are_observed_with_all_arguments_that_occur() {
    let folder = folder("verify-arguments");
    let judged = |claim: &str| {
        let claims = format!("{APPLIED}\n{claim}");
        let ended = verify(&folder, &claims, &[("a", 1), ("a", 2), ("b", 2)], &[]);
        let cited = ended.out.lines().filter(|line| line.starts_with("Here "));
        let cited: String = cited.map(|line| format!("{line}\n")).collect();
        assert_ne!(ended.status, Some(2), "{}", ended.err);
        format!("{}{cited}", verdicts(&ended))
    };
    let claims = [
        "invariant small on n in Sum one == n < 3 ;;",
        "invariant even on n in Sum one == one or n < 2 ;;",
        "ordering rises on n then m in From who == n <= m ;;",
        "progress counts on n then m in From who with k in add'base and condition (s). false
           == n < m ;;",
        "invariant more on n in Over least == n > least ;;",
        "let known = forall e : Event. forall n : Int. forall who : Loc.
  (From who) observes n @ e => n = 0 \\/ who = location e ;;
guarantee known",
        "let none = forall e : Event. forall n : Int. forall who : Loc.
  (From who) observes n @ e => n = 0 ;;
guarantee none",
    ];
    let judged: Vec<_> = claims.iter().map(|claim| judged(claim)).collect();
    expect![[r#"
        invariant small: held
        verified: in every state, with messages delayed or lost

        invariant even: violated
        violated
        Here `n` is 2 in event 1 at a and `one` is false.

        ordering rises: held
        verified: in every state, with messages delayed or lost

        progress counts: vacuous: it applies to no event

        invariant more: not evaluated: it depends on more than the 2 values of type `Int` that occur: take the variable from an observation, or bound it on both sides
        incomplete: every state was visited, with messages delayed or lost, but some properties were not evaluated

        guarantee known: held
        verified: in every state, with messages delayed or lost

        guarantee none: violated
        violated
        Here `e` is event 1 at a, `n` is 1 and `who` is a.
    "#]]
    .assert_eq(&judged.join("\n"));
}

#[test]
fn each_kind_of_property_is_refuted_by_a_shortest_run() {
    let folder = folder("verify-refuted");
    let claims = [
        "invariant small on n in Total == n < 3 ;;",
        "ordering down on n then m in Total == n >= m ;;",
        "consistency same on n and m in Total == n = m ;;",
        "progress falls on n then m in Total with tell'base == n > m ;;",
        "progress late on n then m in Total with k in add'base and condition (s). s = 2
           == m < 3 ;;",
        "memory forgets on n then m in Before with k in add'base == m < k ;;",
        "let never = forall e : Event. forall n : Int. tell'base observes n @ e => n = 1 ;;
guarantee never",
        "let first = forall e : Event. forall n : Int. tell'base observes n @ e
           => exists d : Event. d before e /\\ add'base observes (n + 1) @ d ;;
guarantee first",
        "let alone = forall d e : Event.
           add'base observes 1 @ d /\\ add'base observes 2 @ e => false ;;
guarantee alone",
    ];
    let mut steps = String::new();
    for claim in claims {
        let trace = folder.join("trace.jsonl");
        let trace = trace.to_str().expect("a path is text");
        let ended = verify(&folder, claim, &[("a", 1), ("b", 2)], &["--trace", trace]);
        assert_eq!(ended.status, Some(1), "{}{}", ended.out, ended.err);
        let (name, _) = verdicts(&ended)
            .split_once(':')
            .map(|(a, b)| (a.to_owned(), b.to_owned()))
            .expect("a verdict has a name");
        let events = fs::read_to_string(trace).expect("the trace was written").lines().count() - 2;
        steps.push_str(&format!("{name}: {events}\n"));
        // The simulator replays the run, and the definition gives the same verdict.
        let spec = folder.join("spec.evml");
        let config = folder.join("config.toml");
        let [spec, config] = [&spec, &config].map(|path| path.to_str().expect("a path is text"));
        let again = run(&["sim", spec, "--config", config, "--replay", trace]);
        assert_eq!(again.status, Some(1), "{}{}", again.out, again.err);
        assert!(again.out.contains(&format!("{name}: violated")), "{}", again.out);
        let plain = verify(&folder, claim, &[("a", 1), ("b", 2)], &["--plain"]);
        assert_eq!(verdicts(&plain), verdicts(&ended));
    }
    expect![[r#"
        invariant small: 3
        ordering down: 3
        consistency same: 3
        progress falls: 3
        progress late: 3
        memory forgets: 3
        guarantee never: 2
        guarantee first: 2
        guarantee alone: 2
    "#]]
    .assert_eq(&steps);
}

#[test]
fn budgets_let_more_go_wrong() {
    let folder = folder("verify-budgets");
    let claim = "invariant three on n in Total == n <= 3 ;;
ordering up on n then m in Total == n <= m ;;";
    let said = |more: &[&str]| {
        let ended = verify(&folder, claim, &[("a", 1), ("b", 2)], more);
        (ended.status, verdicts(&ended))
    };
    let (status, text) = said(&[]);
    assert_eq!(status, Some(0), "{text}");
    assert_eq!(said(&["--dup", "1"]).0, Some(1));
    let (status, text) = said(&["--crashes", "1"]);
    assert_eq!(status, Some(1));
    expect![[r#"
        invariant three: no violation found
        ordering up: violated
        violated
    "#]]
    .assert_eq(&text);
}

#[test]
fn limits_say_what_was_covered() {
    let folder = folder("verify-limits");
    let claim = "invariant three on n in Total == n <= 3 ;;";
    let said = |more: &[&str]| {
        let ended = verify(&folder, claim, &[("a", 1), ("b", 2)], more);
        assert_eq!(ended.status, Some(3), "{}{}", ended.out, ended.err);
        verdicts(&ended)
    };
    let texts = [["--max-states", "4"], ["--depth", "2"], ["--memory", "0"]];
    let texts = texts.map(|more| said(&[&more[..], &["--plain"]].concat()));
    expect![[r#"
        invariant three: no violation found
        incomplete: there are more than 4 states. Covered 4 states, including all within 1 step, with messages delayed or lost; the successors of 3 of them were not visited
        invariant three: no violation found
        incomplete: some states are more than 2 steps away. Covered 6 states, including all within 2 steps, with messages delayed or lost; the successors of 3 of them were not visited
        invariant three: no violation found
        incomplete: the search needs more than 0 MiB of memory. Covered 1 state, with messages delayed or lost; the successors of 1 of them were not visited
    "#]].assert_eq(&texts.concat());
}

/// Programs can request progress lines. Otherwise there are none among the errors.
#[test]
fn who_asks_is_told_how_far_the_search_is() {
    let folder = folder("verify-progress");
    let messages: Vec<_> = (0..8).map(|at| ("a", 1 << at)).collect();
    let said = |more: &[&str]| {
        let claim = "invariant positive on n in Total == n >= 0 ;;";
        let ended = verify(&folder, claim, &messages, &[&["--plain"], more].concat());
        ended.err.lines().filter(|line| line.contains(" states, ")).count()
    };
    assert_ne!(said(&["--progress"]), 0);
    assert_eq!(said(&[]), 0);
}

/// A server that delegates its work to a helper.
const HELPED: &str = "specification helped
parameter server : Loc
parameter helper : Loc
parameter client : Loc
input request : Int
internal work : Int
internal done : Int
output answer : Int
class Ask = (\\slf. \\n. {work'send helper n}) o request'base ;;
class Last = Memory (\\slf. 0, \\slf. \\n. \\last. n, work'base) ;;
class Help = (\\slf. \\n. \\last. HELP) o (work'base, Last) ;;
class Answer = (\\slf. \\n. {answer'send client n}) o done'base ;;
let answered = forall e1 : Event. forall n : Int. request'base observes n @ e1
  => exists e2 : Event. done'base observes n @ e2 ;;
let later = forall e1 : Event. forall n : Int. request'base observes n @ e1
  => exists e2 : Event. e1 before e2 /\\ done'base observes n @ e2 ;;
let thanked = forall e1 : Event. done'base observes 7 @ e1
  => exists e2 : Event. request'base observes 8 @ e2 ;;
guarantee answered later thanked
main (Ask || Answer) @ {server} || Help @ {helper}
";

/// Verifies the server; `help` is the helper's reaction to a message.
fn helped(folder: &Path, help: &str, more: &[&str]) -> Ended {
    let config = "boot = false
[locations]
a = \"127.0.0.1:7001\"
b = \"127.0.0.1:7002\"
client = \"127.0.0.1:7100\"
[groups]
external = [\"client\"]
[parameters]
server = \"a\"
helper = \"b\"
client = \"client\"
[[messages]]
to = \"a\"
header = \"request\"
value = \"1\"
[verify]
";
    fs::write(folder.join("spec.evml"), HELPED.replace("HELP", help)).expect("it can be written");
    fs::write(folder.join("config.toml"), config).expect("it can be written");
    let folder = folder.to_str().expect("a path is text");
    run(&[&["verify", folder], more].concat())
}

#[test]
fn promises_are_kept_by_whole_runs() {
    let folder = folder("verify-promises");
    let said = |help: &str, more: &[&str]| {
        let ended = helped(&folder, help, more);
        format!("{help} {more:?}\n{}{:?}\n\n", verdicts(&ended), ended.status)
    };
    let honest = "{done'send server n}";
    let lazy = "{work'send slf n}";
    let wavering = "if n = 1 then {work'send slf 2; work'send slf 3} else {done'send server 1}";
    let texts = [
        said(honest, &[]),
        said(honest, &["--drop", "1"]),
        said(honest, &["--stops", "1"]),
        said("{}", &[]),
        said(lazy, &[]),
        said(lazy, &["--depth", "1"]),
        said(wavering, &["--drop", "1"]),
    ];
    expect![[r#"
        {done'send server n} []
        guarantee answered: held
        guarantee later: held
        guarantee thanked: vacuous: it applies to no event
        verified: in every state, with messages delayed or lost; liveness properties hold if no message is lost and no node stops
        Some(0)

        {done'send server n} ["--drop", "1"]
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event
        violated
        Some(1)

        {done'send server n} ["--stops", "1"]
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event
        violated
        Some(1)

        {} []
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event
        violated
        Some(1)

        {work'send slf n} []
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event
        violated
        Some(1)

        {work'send slf n} ["--depth", "1"]
        guarantee answered: no violation found
        guarantee later: no violation found
        guarantee thanked: no violation found
        incomplete: some states are more than 1 step away. Covered 2 states, including all within 1 step, with messages delayed or lost; the successors of 1 of them were not visited
        Some(3)

        if n = 1 then {work'send slf 2; work'send slf 3} else {done'send server 1} ["--drop", "1"]
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event
        violated
        Some(1)

    "#]].assert_eq(&texts.concat());
}

#[test]
fn a_promise_that_can_be_kept_at_any_time_is_told_from_one_that_is() {
    let folder = folder("verify-possible");
    // Two messages alternate forever. The work is done only if one of them arrives twice in a row.
    let help = "if n = 1 then {work'send slf 2; work'send slf 3}
      else if n = last then {done'send server 1} else {work'send slf n}";
    let ended = |more: &[&str]| helped(&folder, help, more);
    expect![[r#"
        configuration: config.toml
        helped: 19 states, 24 transitions, depth 8; 14 local transitions
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        liveness properties have to hold if no message is lost and no node stops
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event

        helped: shortest schedule, 5 events
        violates guarantee answered

                               a            b                              client
        e1 0   o─ request 1 ──>│            │                                 ┊
           1                   ├─ work 1 ──>│                                 ┊
                               │            ├──╮                              ┊
           2                   │            │<─╯ work 2                       ┊
             ══ the rest repeats forever ══════════════════════════════════════
                               │            ├──╮                              ┊
           3                   │            │<─╯ work 3                       ┊
                               │            ├┄ work 3 (to itself, pending)    ┊
                               │            ├──╮                              ┊
           4                   │            │<─╯ work 2                       ┊
                               │            ├┄ work 2 (to itself, pending)    ┊
                               a            b                              client

        e1 0  a receives request 1; sends work 1 to b
           1  b receives work 1 from a; sends work 2 to b; work 3 to b
                 Last: 0 → 1
           2  b receives work 2 from itself; sends work 2 to b
                 Last: 1 → 2
              the rest repeats forever
           3  b receives work 3 from itself; sends work 3 to b
                 Last: 2 → 3
           4  b receives work 2 from itself; sends work 2 to b
                 Last: 3 → 2

        This run violates the guarantee `answered`.
        Here `e1` is event 0 at a and `n` is 1.
        The last 2 steps repeat forever, and `exists e2 : Event. done'base observes n @ e2` never becomes true: at any time, other steps could make it true.

        violated
    "#]].assert_eq(&ended(&[]).out);
    expect![[r#"
        configuration: config.toml
        helped: 19 states, 24 transitions, depth 8; 14 local transitions
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        compiled as defined: 28 local transitions, all that were searched
        guarantee answered: held
        guarantee later: held
        guarantee thanked: vacuous: it applies to no event
        verified: in every state, with messages delayed or lost; liveness properties can still be fulfilled from every state if no message is lost and no node stops
    "#]].assert_eq(&ended(&["--promises", "possible"]).out);
}

#[test]
fn a_run_that_never_ends_is_drawn() {
    let folder = folder("verify-endless");
    let trace = folder.join("trace.jsonl");
    let trace = trace.to_str().expect("a path is text");
    let ended = helped(&folder, "{work'send slf n}", &["--trace", trace]);
    expect![[r#"
        configuration: config.toml
        helped: 3 states, 3 transitions, depth 2; 3 local transitions
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        liveness properties have to hold if no message is lost and no node stops
        guarantee answered: violated
        guarantee later: violated
        guarantee thanked: vacuous: it applies to no event

        helped: shortest schedule, 3 events
        violates guarantee answered

                               a            b                              client
        e1 0   o─ request 1 ──>│            │                                 ┊
           1                   ├─ work 1 ──>│                                 ┊
             ══ the rest repeats forever ══════════════════════════════════════
                               │            ├──╮                              ┊
           2                   │            │<─╯ work 1                       ┊
                               │            ├┄ work 1 (to itself, pending)    ┊
                               a            b                              client

        e1 0  a receives request 1; sends work 1 to b
           1  b receives work 1 from a; sends work 1 to b
                 Last: 0 → 1
              the rest repeats forever
           2  b receives work 1 from itself; sends work 1 to b

        This run violates the guarantee `answered`.
        Here `e1` is event 0 at a and `n` is 1.
        The last step repeats forever, and `exists e2 : Event. done'base observes n @ e2` never becomes true: no other step can make it true.

        violated
    "#]].assert_eq(&ended.out);
    let spec = folder.join("spec.evml");
    let config = folder.join("config.toml");
    let [spec, config] = [&spec, &config].map(|path| path.to_str().expect("a path is text"));
    let again = run(&["sim", spec, "--config", config, "--replay", trace]);
    assert!(again.out.contains("guarantee answered: violated"), "{}{}", again.out, again.err);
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
fn a_search_by_runs_finds_promises_that_are_broken_at_the_end() {
    let folder = folder("verify-ends");
    for search in ["depth", "random", "swarm"] {
        let ended = helped(&folder, "{done'send server n}", &["--drop", "1", "--search", search]);
        assert_eq!(ended.status, Some(1), "{search}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("No message is in flight"), "{search}: {}", ended.out);
        let ended = helped(&folder, "{done'send server n}", &["--search", search]);
        assert_eq!(ended.status, Some(3), "{search}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("only checked on runs that end"), "{search}: {}", ended.out);
    }
}

#[test]
fn locations_stand_for_each_other_unless_a_claim_tells_them_apart() {
    let folder = folder("verify-symmetry");
    let messages = [("a", 1), ("b", 2)];
    let alike = "symmetry: a and b are interchangeable";
    // The symmetry exchanges `a` with `b` and 1 with 2. It is usable only if the limit does not
    // separate these two numbers.
    for (limit, status, is_alike) in [(6, 0, true), (2, 1, false), (1, 1, true)] {
        let claim = format!("invariant small on n in Total == n < {limit} ;;");
        let said = |more: &[&str]| {
            verify(&folder, &claim, &messages, &[&["--without", "proof"], more].concat())
        };
        let some = said(&[]);
        let all = said(&["--without", "symmetry"]);
        assert_eq!((some.status, all.status), (Some(status), Some(status)), "{}", some.err);
        assert_eq!(some.out.lines().any(|line| line == alike), is_alike, "{}", some.out);
        assert_eq!(verdicts(&some), verdicts(&all));
    }
}

#[test]
fn the_ring_of_three_is_verified() {
    let ended = run(&["verify", "examples/leader-ring"]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    expect![[r#"
        configuration: five.toml
        leader_ring: 119 states, 127 transitions, depth 27; 79 local transitions
        links: all may delay, reorder, lose and duplicate messages, any number of times
        nodes: `n1`, `n2`, `n3`, `n4` and `n5` may each stop, or crash and restart, any number of times
        compiled as defined: 79 local transitions, all that were searched
        invariant leaders_vote: held
        guarantee one_leader: held
        guarantee sends_nothing_else: held
        guarantee declares_itself: held
        guarantee declares_for_a_reason: held
        verified: for any loss, duplication, delay and crash

        configuration: three.toml
        leader_ring: 39 states, 38 transitions, depth 11; 37 local transitions
        links: all may delay, reorder, lose and duplicate messages, any number of times
        nodes: `n1`, `n2` and `n3` may each stop, or crash and restart, any number of times
        compiled as defined: 37 local transitions, all that were searched
        invariant leaders_vote: held
        guarantee one_leader: held
        guarantee sends_nothing_else: held
        guarantee declares_itself: held
        guarantee declares_for_a_reason: held
        verified: for any loss, duplication, delay and crash
    "#]]
    .assert_eq(&ended.out);
}

/// The guarantees of the ring that only hold if no message is lost.
#[test]
fn the_ring_of_three_keeps_its_promises() {
    let said = |more: &[&str]| {
        let claims = ["--check", "votes_itself", "--check", "passes_on"];
        let ring =
            ["verify", "examples/leader-ring", "--config", "examples/leader-ring/three.toml"];
        let ended = run(&[&ring[..], &claims, more].concat());
        let lets = ended.out.lines().filter(|line| line.starts_with("let "));
        (ended.status, lets.collect::<Vec<_>>().join(", "))
    };
    let both = |verdict| format!("let votes_itself: {verdict}, let passes_on: {verdict}");
    assert_eq!(said(&[]), (Some(0), both("held")));
    assert_eq!(said(&["--drop", "1"]), (Some(1), both("violated")));
}

#[test]
fn a_folder_without_a_section_is_verified_with_its_only_configuration() {
    let ended = run(&["verify", "examples/ping-pong"]);
    assert_eq!(ended.status, Some(0), "{ended:?}");
    assert!(ended.out.starts_with("configuration: two.toml\n"), "{}", ended.out);
}
