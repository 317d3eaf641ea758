//! `evc verify` with ordered links and timed delays.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, folder, run};

/// `a` sends three numbers to `b` in order. `b` sends one of them to itself after a delay.
const COUNT: &str = "specification count
parameter a : Loc
parameter b : Loc
input begin : Int
internal number : Int
internal later : Int
class Tell = (\\slf. \\n. {number'send b 1; number'send b 2; number'send b 3}) o begin'base ;;
class Think = (\\slf. \\n. if n = 2 then {later''send 50 slf n} else {}) o number'base ;;
CLAIM
main Tell @ {a} || Think @ {b}
";

/// Verifies a specification for `a` and `b`, in which `a` receives the first message.
fn verify(folder: &Path, spec: &str, keys: &str, more: &[&str]) -> Ended {
    let config = format!(
        "boot = false\n[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\na = \"a\"\nb = \"b\"\n\
         [[messages]]\nto = \"a\"\nheader = \"begin\"\nvalue = \"0\"\n[verify]\n{keys}"
    );
    fs::write(folder.join("spec.evml"), spec).expect("the folder can be written");
    fs::write(folder.join("config.toml"), config).expect("the folder can be written");
    let folder = folder.to_str().expect("a path is text");
    run(&[&["verify", folder], more].concat())
}

#[test]
fn links_keep_order_if_that_is_said() {
    let folder = folder("verify-links");
    let rising = COUNT.replace("CLAIM", "ordering rising on n then m in number'base == n < m ;;");
    let ended = |keys: &str, more: &[&str]| verify(&folder, &rising, keys, more).status;
    assert_eq!(ended("", &[]), Some(1));
    assert_eq!(ended("links = \"fifo\"\n", &[]), Some(0));
    assert_eq!(ended("links = \"fifo\"\n", &["--links", "unordered"]), Some(1));
    for more in [&["--drop", "2"][..], &["--dup", "0"], &["--plain"], &["--search", "depth"]] {
        assert_eq!(ended("links = \"fifo\"\n", more), Some(0), "{more:?}");
    }
    for search in ["depth", "random", "swarm"] {
        assert_eq!(ended("", &["--search", search]), Some(1));
        let found = ["--links", "fifo", "--crashes", "1", "--search", search];
        assert_eq!(ended("", &found), Some(1), "a crash cuts the link");
    }
}

#[test]
fn what_is_lost_makes_way() {
    let folder = folder("verify-losses");
    let claim = "class Last = Memory (\\slf. 0, \\slf. \\n. \\last. n, number'base) ;;\n\
                 class Next = (\\slf. \\n. \\last. {n = last + 1}) o (number'base, Last) ;;\n\
                 invariant next on is in Next == is ;;";
    let next = COUNT.replace("CLAIM", claim);
    let trace = folder.join("trace.jsonl");
    let trace = trace.to_str().expect("a path is text");
    let ended = |more: &[&str]| {
        verify(&folder, &next, "links = \"fifo\"\n", &[&["--trace", trace], more].concat())
    };
    assert_eq!(ended(&[]).status, Some(0));
    let violated = ended(&["--drop", "1"]);
    expect![[r#"
        configuration: config.toml
        count: 5 states, 5 transitions, depth 2; 17 local transitions
        links: all may delay messages, and keep their order; at most 1 message is lost; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        invariant next: violated

        count: shortest schedule, 2 events
        violates invariant next

                             a                     b
           0   o─ begin 0 ──>│                     │
                             ├─ number 1 (lost) ─× │
        is 1                 ├───── number 2 ─────>│
                             a                     b

           0  a receives begin 0; sends number 1 to b; number 2 to b; number 3 to b
              number 1 to b is lost
        is 1  b receives number 2 from a; sends later 2 (after 50 ms) to b

        This run violates the invariant `next`; no run with fewer than 3 steps does.
        Here `is` is false in event 1 at b.
        So `is` is false.

        violated
    "#]]
    .assert_eq(&violated.out);
    let spec = folder.join("spec.evml");
    let config = folder.join("config.toml");
    let [spec, config] = [&spec, &config].map(|path| path.to_str().expect("a path is text"));
    let again = run(&["sim", spec, "--config", config, "--replay", trace]);
    assert!(again.out.contains("invariant next: violated"), "{}{}", again.out, again.err);
    for search in ["depth", "random", "swarm"] {
        let violated = ended(&["--drop", "1", "--search", search]);
        assert_eq!(violated.status, Some(1), "{search}: {}{}", violated.out, violated.err);
    }
}

#[test]
fn delays_end_when_nothing_else_happens() {
    let folder = folder("verify-delays");
    let claim = "class Last = Memory (\\slf. 0, \\slf. \\n. \\last. if n > last then n else last, \
                 number'base) ;;\n\
                 class Thought = (\\slf. \\n. \\last. {last}) o (later'base, Last) ;;\n\
                 invariant all on last in Thought == last = 3 ;;";
    let thought = COUNT.replace("CLAIM", claim);
    let ended = |more: &[&str]| verify(&folder, &thought, "delays = \"timed\"\n", more);
    expect![[r#"
        configuration: config.toml
        count: 10 states, 14 transitions, depth 5; 17 local transitions
        links: all may reorder messages; no message is lost; no message is duplicated
        nodes: none stops or crashes
        compiled as defined: 17 local transitions, all that were searched
        invariant all: held
        verified: in every state, with delays timed, no message lost
    "#]]
    .assert_eq(&ended(&[]).out);
    assert_eq!(ended(&["--delays", "any"]).status, Some(1));
    expect![[r#"
        configuration: config.toml
        count: 23 states, 41 transitions, depth 5; 17 local transitions
        links: all may reorder messages; at most 1 message is lost; no message is duplicated
        nodes: none stops or crashes
        invariant all: violated

        count: shortest schedule, 4 events
        violates invariant all

                               a                     b
             0   o─ begin 0 ──>│                     │
                               ├─ number 3 (lost) ─× │
             1                 ├───── number 1 ─────>│
             2                 ├───── number 2 ─────>│
                               │                     ├──╮
        last 3                 │                     │<─╯ later 2 (after 50 ms)
                               a                     b

             0  a receives begin 0; sends number 1 to b; number 2 to b; number 3 to b
                number 3 to b is lost
             1  b receives number 1 from a
             2  b receives number 2 from a; sends later 2 (after 50 ms) to b
        last 3  b receives later 2 (after 50 ms) from itself

        This run violates the invariant `all`; no run with fewer than 5 steps does.
        Here `last` is 2 in event 3 at b.
        So `last = 3` is false.

        violated
    "#]]
    .assert_eq(&ended(&["--drop", "1"]).out);
    for more in [&["--plain"][..], &["--search", "depth"], &["--links", "fifo"]] {
        assert_eq!(ended(more).status, Some(0), "{more:?}");
    }
    for more in ["--crashes", "--stops"] {
        let refused = ended(&[more, "1"]);
        assert_eq!(refused.status, Some(2), "{}", refused.out);
        assert!(
            refused.err.contains("cannot be combined with `--crashes` or `--stops`"),
            "{}",
            refused.err
        );
    }
}

#[test]
fn time_that_stands_still_is_told() {
    let folder = folder("verify-standstill");
    let spec = "specification still
parameter a : Loc
parameter b : Loc
input begin : Int
internal ball : Int
internal late : Int
class Begin = (\\slf. \\n. {ball'send b n; late''send 9 slf n}) o begin'base ;;
class Pass = (\\slf. \\n. {ball'send (if slf = a then b else a) n}) o ball'base ;;
class Late = (\\slf. \\n. {ball'send b 1}) o late'base ;;
invariant none on n in ball'base == n = 0 ;;
main (Begin || Late || Pass) @ {a; b}
";
    let ended = verify(&folder, spec, "delays = \"timed\"\n", &[]);
    assert_eq!(ended.status, Some(3), "{}{}", ended.out, ended.err);
    expect![[r#"
        configuration: config.toml
        still: 3 states, 3 transitions, depth 2; 6 local transitions
        links: all may reorder messages; no message is lost; no message is duplicated
        nodes: none stops or crashes
        invariant none: no violation found
        incomplete: nodes can exchange messages without a delay forever, and runs in which a delay ends after that are not explored. Covered 3 states, including all within 2 steps, with delays timed, no message lost
    "#]].assert_eq(&ended.out);
}

#[test]
fn the_nearest_run_counts_though_messages_go_ahead_of_idle_ones() {
    let folder = folder("verify-near");
    // At `a`, `x` arrives before `y` and is ignored; `b` does not receive it.
    let spec = "specification near
parameter a : Loc
parameter b : Loc
input begin : Int
internal x : Int
internal y : Int
class Begin = (\\slf. \\n. {x'send a n; y'send a n; y'send b n}) o begin'base ;;
class Quiet = (\\slf. \\n. if n > 5 then {y'send a n} else {}) o x'base ;;
invariant none on n in y'base == n > 0 ;;
main (Begin || Quiet) @ {a; b}
";
    for more in [&[][..], &["--plain"]] {
        let ended = verify(&folder, spec, "links = \"fifo\"\n", more);
        assert!(ended.out.contains("no run with fewer than 2 steps"), "{}{}", ended.out, ended.err);
    }
}
