//! `[verify.forget]`: protocols whose rounds grow for ever.

use expect_test::expect;

use crate::kit::sketch::{Sketch, first, lines};

/// `a` asks `b` in a new round after each timeout, and accepts only the answer of that round.
const RETRIES: &str = r"input go : Unit
internal timeout : Int
internal ask : Int
internal answer : Int
output done : Unit
let answered slf (r : Int) (round, over) = (round, over or ACCEPTS) ;;
let expired slf r (round, over) = if over or r <> round then (round, over) else (round + 1, over) ;;
class Round = Memory (\slf. (0, false), answered, answer'base, expired, timeout'base) ;;
let try round = {ask'send b round; timeout''send 9 a round} ;;
class Start = (\slf. \(). try 0) o go'base ;;
class Retry = (\slf. \r. \(round, over). if over or r <> round then {} else try (round + 1))
  o (timeout'base, Round) ;;
class Done = (\slf. \r. \(round, over). if !over & ACCEPTS then {done'send user ()} else {})
  o (answer'base, Round) ;;
let ends = exists e : Event. done'base observes () @ e ;;
let once = forall e f : Event. done'base observes () @ e /\ done'base observes () @ f => e = f ;;
guarantee ends
guarantee once
main (Start || Retry || Done) @ {a} || ((\slf. \r. {answer'send a r}) o ask'base) @ {b}
";

const FORGET: &str = r#"[verify.forget]
Round = '\(round, over). ([round], over)'
"s timeout" = '\r. ([r], ())'
"s ask" = '\r. ([r], ())'
"s answer" = '\r. ([r], ())'
"#;

/// The protocol in which `a` accepts an answer of the round `r` under a condition.
fn retries(name: &str, accepts: &str) -> Sketch {
    Sketch::new(name, &RETRIES.replace("ACCEPTS", accepts), &(first("a", "go", "()") + FORGET))
}

#[test]
#[ignore = "slow"]
fn a_run_through_ever_later_rounds_violates_liveness() {
    let sketch = retries("forgetting-for-ever", "r = round");
    expect![[r#"
        s: 41 states, 75 transitions, depth 13
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `a`, `b` and `c` may each stop for good; no node restarts
        liveness is checked assuming that no message is lost and no node stops
        guarantee ends: violated
        guarantee once: held

        s: unminimised schedule, 11 events
        violates guarantee `ends`

                        a                                                b       c     user
           0   o─ go ──>│                                                │       │       ┊
                        ├──╮                                             │       │       ┊
           1            │<─╯ timeout 0 (after 9 ms)                      │       │       ┊
                        ├──╮                                             │       │       ┊
           2            │<─╯ timeout 1 (after 9 ms)                      │       │       ┊
           3            ├──────────────────── ask 0 ────────────────────>│       │       ┊
           4            │<────────────────── answer 0 ───────────────────┤       │       ┊
             ══ the rest repeats forever ═════════════════════════════════════════════════
                        ├──╮                                             │       │       ┊
           5            │<─╯ timeout 2 (after 9 ms)                      │       │       ┊
                        ├┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄ ask 3 (pending) ┄┄┄┄┄┄┄┄┄┄┄┄┄┄  │       │       ┊
           6            ├──────────────────── ask 1 ────────────────────>│       │       ┊
           7            │<────────────────── answer 1 ───────────────────┤       │       ┊
                        ├──╮                                             │       │       ┊
           8            │<─╯ timeout 3 (after 9 ms)                      │       │       ┊
                        ├┄┄┄┄┄┄┄┄┄┄┄┄┄┄┄ ask 4 (pending) ┄┄┄┄┄┄┄┄┄┄┄┄┄┄  │       │       ┊
                        ├┄ timeout 4 (after 9 ms, to itself, pending)    │       │       ┊
           9            ├──────────────────── ask 2 ────────────────────>│       │       ┊
          10            │<────────────────── answer 2 ───────────────────┤       │       ┊
                        a                                                b       c     user

         0  a receives go; sends ask 0 to b; sends timeout 0 (after 9 ms) to a
         1  a receives timeout 0 (after 9 ms) from itself
               Round.round: 0 → 1
               sends ask 1 to b; sends timeout 1 (after 9 ms) to a
         2  a receives timeout 1 (after 9 ms) from itself
               Round.round: 1 → 2
               sends ask 2 to b; sends timeout 2 (after 9 ms) to a
         3  b receives ask 0 from a; sends answer 0 to a
         4  a receives answer 0 from b
            the rest repeats forever
         5  a receives timeout 2 (after 9 ms) from itself
               Round.round: 2 → 3
               sends ask 3 to b; sends timeout 3 (after 9 ms) to a
         6  b receives ask 1 from a; sends answer 1 to a
         7  a receives answer 1 from b
         8  a receives timeout 3 (after 9 ms) from itself
               Round.round: 3 → 4
               sends ask 4 to b; sends timeout 4 (after 9 ms) to a
         9  b receives ask 2 from a; sends answer 2 to a
        10  a receives answer 2 from b

        This run violates the guarantee `ends`.
        The last 6 steps repeat forever (apart from the data that `[verify.forget]` drops), and `exists e : Event. done'base observes () @ e` never becomes true. At any point, other steps could make it true, but this run avoids them.

        violated
    "#]].assert_eq(&sketch.ends(1, "verify --trace run.jsonl"));
    sketch.ends(1, "sim --replay run.jsonl");
}

#[test]
#[ignore = "long"]
fn a_property_that_stays_possible_is_verified_under_the_assumption() {
    let sketch = retries("forgetting-possible", "r = round");
    expect![[r#"
        s: 51 states, 141 transitions, depth 12
        links: messages may be delayed, reordered or lost; no message is duplicated
        nodes: `a`, `b` and `c` may each stop for good; no node restarts
        compiled correctly: checked on a sample of 1555 local transitions that covers every searched branch
        guarantee ends: held
        guarantee once: held
        verified: in every state, even if messages are delayed or lost; for liveness, evc checks only that each property can be fulfilled from every state, assuming that no message is lost (except on the link `a:b`, which may be cut) and no node stops; evc assumes that the data dropped by `[verify.forget]` does not affect behaviour (it tested this assumption up to round 31)
    "#]].assert_eq(&sketch.ends(0, "verify --promises possible --cuts a:b"));
    sketch.ends(1, "verify --promises possible --stops b");
    // Without forgetting, there is no end.
    sketch.configure(&first("a", "go", "()"));
    sketch.ends(3, "verify --promises possible --max-states 300");
}

#[test]
#[ignore = "slow"]
fn a_run_that_ends_in_a_later_round_is_found() {
    let sketch = retries("forgetting-stuck", "r = round");
    assert!(
        sketch.ends(1, "verify --promises possible --drop 1").contains("No message is in flight")
    );
}

#[test]
fn nothing_is_verified_if_what_is_forgotten_makes_a_difference() {
    let reasons =
        [("forgetting-old", "r <= round"), ("forgetting-absolute", "(r = round & r <> 25)")];
    let reasons = reasons.map(|(name, accepts)| {
        lines(&retries(name, accepts).ends(3, "verify --promises possible"), "guarantee ends")
    });
    expect![[r#"
        guarantee ends: not evaluated: `[verify.forget]` forgets too much: `s answer 0` to `a` still has an effect, although it mentions only forgotten rounds
        guarantee ends: not evaluated: `[verify.forget]` forgets too much: the effect of `s answer 25` to `a`, or its observation by a property, depends on the forgotten data
    "#]].assert_eq(&reasons.concat());
}

#[test]
fn a_step_that_faults_is_found() {
    let sketch = retries("forgetting-fault", "(r = round & 1 / (1 - r) > 0)");
    assert!(sketch.ends(1, "verify").contains("This run ends with a run-time error"));
}

#[test]
fn wrong_keys_and_functions_are_refused() {
    let sketch = retries("forgetting-mistakes", "r = round");
    sketch.configure("[verify.forget]\nRond = '\\r. ([r], ())'\n\"s ask\" = '\\r. r'\n");
    expect![[r#"
        s.toml:15:1: error[EV0405]: no message has the header `Rond`
        s.toml:16:16: error[EV0201]: type mismatch
    "#]]
    .assert_eq(&sketch.errors("verify"));
    sketch.configure("[verify.forget]\nStart = '\\r. ([], ())'\n");
    expect![[r#"
        error: `[verify.forget]` names `Start`, which is not a state variable: the only variable is `Round`
    "#]].assert_eq(&sketch.errors("verify"));
}

#[test]
#[ignore = "slow"]
fn no_verdict_leaves_out_the_search_or_its_assumption() {
    let sketch = retries("forgetting-silent", "(r = round & false)");
    assert!(sketch.ends(1, "verify --reach done").contains("evc assumes that"));
    sketch.configure(&format!("{FORGET}[verify.only]\n's ask' = '\\r. r < 9'\n"));
    assert!(sketch.errors("verify").contains("cannot be combined with"));
}
