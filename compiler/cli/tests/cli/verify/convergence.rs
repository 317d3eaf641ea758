//! What holds from some time on, in all runs and in one.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{folder, run};

/// Two replicas that tell each other what is written at them, and may pass on a token.
const REPLICAS: &str = "specification replicas
parameter nodes : Loc Bag
parameter other : Loc -> Loc
input write : Int
internal copy : Int
internal token : Int
class Heard = write'base || copy'base ;;
class Last = State (\\slf. 0, \\slf. \\n. \\value. n, Heard) ;;
class Greatest = State (\\slf. 0, \\slf. \\n. \\value. if n > value then n else value, Heard) ;;
class Before = Memory (\\slf. 0, \\slf. \\n. \\value. n, Heard) ;;
class Above least =
  State (\\slf. false, \\slf. \\n. \\yes. yes or n > least, Heard) ;;
class Copy = (\\slf. \\n. {copy'send (other slf) n}) o write'base ;;
class Pass = (\\slf. \\n. \\old. if n = old then {} else {copy'send (other slf) n}) o (Heard, Before) ;;
";

/// Verifies claims about replicas with this main class, to which numbers are written.
fn verify(folder: &Path, claims: &str, writes: &[(&str, i64)], more: &[&str]) -> String {
    let config = writes.iter().map(|(to, value)| {
        format!("[[messages]]\nto = \"{to}\"\nheader = \"write\"\nvalue = \"{value}\"\n")
    });
    let config = format!(
        "boot = false\n[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\nnodes = \"{{a; b}}\"\nother = '\\l. if l = a then b else a'\n{}[verify]\n",
        config.collect::<String>()
    );
    let spec = folder.join("spec.evml");
    fs::write(&spec, format!("{REPLICAS}{claims}")).expect("the folder can be written");
    fs::write(folder.join("config.toml"), config).expect("the folder can be written");
    let ended = run(&[&["verify", spec.to_str().expect("a path is text")], more].concat());
    assert_ne!(ended.status, Some(2), "{}", ended.err);
    ended.out
}

/// The verdicts, the explanation of a counterexample, and the last line.
fn said(out: &str) -> String {
    let starts = ["convergence ", "invariant ", "guarantee ", "This run", "Here", "No message"];
    let more = ["The last ", "verified", "violated", "incomplete", "vacuous"];
    let is_said = |line: &&str| starts.iter().chain(&more).any(|start| line.starts_with(start));
    out.lines().filter(is_said).map(|line| format!("{line}\n")).collect()
}

const SAME: &str = "convergence same on x and y in";

#[test]
fn replicas_converge_if_they_keep_the_greatest() {
    let folder = folder("convergence-held");
    let claims = format!(
        "{SAME} Greatest == x = y ;;
convergence two on x in Greatest == x = 2 ;;
convergence none on x and y in Above least == x = y ;;
main Copy @ nodes"
    );
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &[]);
    expect![[r#"
        convergence same: held
        convergence two: held
        convergence none: not evaluated: it depends on more than the 2 values of type `Int` that occur: take the variable from an observation, or bound it on both sides
        incomplete: every state was visited, with messages delayed or lost; liveness properties hold if no message is lost and no node stops, but some properties were not evaluated
    "#]].assert_eq(&said(&out));
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &["--drop", "1"]);
    expect![[r#"
        convergence same: violated
        convergence two: violated
        convergence none: violated
        This run violates the convergence `two`; no run with fewer than 3 steps does.
        Here `x` is 1 in event 0 at a.
        No message is in flight, so nothing changes any more, but `x = 2` is false.
        violated
    "#]]
    .assert_eq(&said(&out));
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &["--stops", "1"]);
    expect![[r#"
        convergence same: held
        convergence two: violated
        convergence none: not evaluated: it depends on more than the 2 values of type `Int` that occur: take the variable from an observation, or bound it on both sides
        This run violates the convergence `two`; no run with fewer than 1 step does.
        Here `x` is 1 in event 0 at a.
        violated
    "#]]
    .assert_eq(&said(&out));
}

#[test]
fn the_last_states_of_a_run_that_ends_violate_a_convergence() {
    let folder = folder("convergence-ends");
    let claims = format!("{SAME} Last == x = y ;;\nmain Copy @ nodes");
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &[]);
    expect![[r#"
        configuration: config.toml
        replicas: 13 states, 14 transitions, depth 4; 4 local transitions
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        liveness properties have to hold if no message is lost and no node stops
        convergence same: violated

        replicas: shortest schedule, 4 events
        violates convergence same

                            a               b
          0   o─ write 1 ──>│               │
          1                 │ o─ write 2 ──>│
        x 2                 │<── copy 2 ────┤
        y 3                 ├─── copy 1 ───>│
                            a               b

          0  a receives write 1; sends copy 1 to b
          1  b receives write 2; sends copy 2 to a
        x 2  a receives copy 2 from b
        y 3  b receives copy 1 from a

        This run violates the convergence `same`; no run with fewer than 4 steps does.
        Here `x` is 2 in event 2 at a and `y` is 1 in event 3 at b.
        No message is in flight, so nothing changes any more, but `x = y` is false.

        violated
    "#]]
    .assert_eq(&out);
    // Nobody tells `b` anything, so it has its initial state.
    let claims = format!("{SAME} Last == x = y ;;\nmain ((\\slf. \\n. {{}}) o Heard) @ nodes");
    let out = verify(&folder, &claims, &[("a", 1)], &[]);
    expect![[r#"
        convergence same: violated
        This run violates the convergence `same`; no run with fewer than 1 step does.
        Here `x` is 1 in event 0 at a and `y at b` is 0.
        No message is in flight, so nothing changes any more, but `x = y` is false.
        violated
    "#]]
    .assert_eq(&said(&out));
}

#[test]
fn a_run_that_never_settles_violates_a_convergence() {
    let folder = folder("convergence-repeats");
    let claims = format!("{SAME} Last == x = y ;;\nmain Pass @ nodes");
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &[]);
    expect![[r#"
        configuration: config.toml
        replicas: 31 states, 44 transitions, depth 6; 18 local transitions
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a` and `b` may each stop; none restarts
        liveness properties have to hold if no message is lost and no node stops
        convergence same: violated

        replicas: shortest schedule, 6 events
        violates convergence same

                             a                      b
           0   o─ write 1 ──>│                      │
           1                 │        o─ write 2 ──>│
             ══ the rest repeats forever ════════════
           2                 │<────── copy 2 ───────┤
           3                 ├────── copy 1 ───────>│
         x 4                 │<────── copy 1 ───────┤
                             ├┄ copy 1 (pending) ┄  │
         y 5                 ├────── copy 2 ───────>│
                             │   copy 2 (pending) ┄┄┤
                             a                      b

          0  a receives write 1; sends copy 1 to b
                Before: 0 → 1
          1  b receives write 2; sends copy 2 to a
                Before: 0 → 2
             the rest repeats forever
          2  a receives copy 2 from b; sends copy 2 to b
                Before: 1 → 2
          3  b receives copy 1 from a; sends copy 1 to a
                Before: 2 → 1
        x 4  a receives copy 1 from b; sends copy 1 to b
                Before: 2 → 1
        y 5  b receives copy 2 from a; sends copy 2 to a
                Before: 1 → 2

        This run violates the convergence `same`.
        Here `x` is 1 in event 4 at a and `y` is 2 in event 5 at b.
        The last 4 steps repeat forever, and `x = y` is false again each time: at any time, other steps could make it true for good.

        violated
    "#]].assert_eq(&out);
    let possible = ["--promises", "possible"];
    let out = verify(&folder, &claims, &[("a", 1), ("b", 2)], &possible);
    expect![[r#"
        convergence same: held
        verified: in every state, with messages delayed or lost; liveness properties can still be fulfilled from every state if no message is lost and no node stops
    "#]].assert_eq(&said(&out));
}

/// Two nodes pass on a token for ever. From some time on, never both have it.
#[test]
fn what_changes_for_ever_can_converge() {
    let folder = folder("convergence-token");
    let claims = "
class Take = (\\slf. \\n. {copy'send slf n}) o (write'base || token'base) ;;
class Leave = (\\slf. \\n. {token'send (other slf) n}) o copy'base ;;
class Has =
  State (\\slf. false, \\slf. \\n. \\has. true, write'base || token'base,
         \\slf. \\n. \\has. false, copy'base) ;;
convergence one on x and y in Has == !(x & y) ;;
convergence some on x and y in Has == x or y ;;
main (Take || Leave) @ nodes";
    let out = verify(&folder, claims, &[("a", 1)], &[]);
    expect![[r#"
        convergence one: held
        convergence some: violated
        This run violates the convergence `some`.
        Here `x` is false in event 5 at a and `y` is false in event 3 at b.
        The last 4 steps repeat forever, and `x or y` is false again each time: no other step can make it true for good.
        violated
    "#]].assert_eq(&said(&out));
}

#[test]
fn why_a_convergence_is_not_evaluated() {
    let folder = folder("convergence-unknown");
    let main = "main Copy @ nodes";
    let same = format!("{SAME} Greatest == x = y ;;\n{main}");
    let out = verify(&folder, &same, &[("a", 1)], &["--search", "depth"]);
    expect![[r#"
        convergence same: not evaluated: only a breadth-first search checks what holds from some time on
        incomplete: every state was visited, with messages delayed or lost, but some properties were not evaluated
    "#]].assert_eq(&said(&out));
    let wrong = format!("invariant never on n in write'base == false ;;\n{same}");
    let out = verify(&folder, &wrong, &[("a", 1)], &[]);
    expect![[r#"
        invariant never: violated
        convergence same: not checked, because something else is violated
        This run violates the invariant `never`; no run with fewer than 1 step does.
        Here `n` is 1 in event 0 at a.
        violated
    "#]]
    .assert_eq(&said(&out));
    let divided = format!("{SAME} Greatest == x / (x - x) = y ;;\n{main}");
    let out = verify(&folder, &divided, &[("a", 1)], &[]);
    expect![[r#"
        convergence same: not evaluated: spec.evml:15:44: division by zero
        incomplete: every state was visited, with messages delayed or lost; liveness properties hold if no message is lost and no node stops, but some properties were not evaluated
    "#]].assert_eq(&said(&out));
    let afterwards = format!(
        "let ends = exists e1 : Event. forall e2 : Event. forall n : Int.
  e1 before e2 => Greatest observes n @ e2 => n = 1 ;;\nguarantee ends\n{main}"
    );
    let out = verify(&folder, &afterwards, &[("a", 1)], &[]);
    expect![[r#"
        guarantee ends: not evaluated: every finite run satisfies this claim; use `convergence` for what holds from some time on
        incomplete: every state was visited, with messages delayed or lost; liveness properties hold if no message is lost and no node stops, but some properties were not evaluated
    "#]].assert_eq(&said(&out));
    let few = verify(&folder, &same, &[("a", 1), ("b", 2)], &["--max-states", "5"]);
    expect![[r#"
        convergence same: no violation found
        incomplete: there are more than 5 states. Covered 5 states, including all within 1 step, with messages delayed or lost; the successors of 3 of them were not visited
    "#]].assert_eq(&said(&few));
}
