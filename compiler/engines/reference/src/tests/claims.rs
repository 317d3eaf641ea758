//! What finished runs say of properties and propositions.

use crate::judge::Effort;
use evc_runtime::sim::Recovery;
use evc_runtime::trace::{Happening, Incident, Summary, Trace};
use evc_runtime::{Loc, Tok, Value};
use expect_test::{Expect, expect};

use super::kit::{int, loc, receipt, reference, trace, verdicts};
use crate::{Claim, EventId, NoClaim, Receipt, Run, Verdict};

/// A register that keeps the greatest number it was given, and one that keeps the latest.
const REGISTERS: &str = "specification registers
    input put : Int
    input other : Unit
    class Put = put'base ;;
    class Greatest = State (\\slf. 0, \\slf. \\n. \\s. if n > s then n else s, Put) ;;
    class Old = Memory (\\slf. 0, \\slf. \\n. \\s. if n > s then n else s, Put) ;;
    class Latest = State (\\slf. 0, \\slf. \\n. \\s. n, Put) ;;
    class Before = Memory (\\slf. 0, \\slf. \\n. \\s. n, Put) ;;
    ";

/// The receipts of messages written `a5 b7 a.`: the location, and the number put there; `.` is the
/// other message.
fn run(messages: &str) -> Vec<Receipt> {
    let message = |word: &str| match word.split_at(1) {
        (loc, ".") => receipt(loc, "other", Value::Unit),
        (loc, number) => receipt(loc, "put", int(number.parse().unwrap())),
    };
    messages.split_whitespace().map(message).collect()
}

#[track_caller]
fn check(claims: &str, messages: &str, expect: Expect) {
    let reference = reference(&format!("{REGISTERS}{claims}\nmain Null"), vec![]);
    expect.assert_eq(&verdicts(&reference, &trace(run(messages)), &[]));
}

#[test]
fn invariants_speak_of_every_event() {
    check(
        "invariant bounded on s in Greatest == s <= 9 ;;
         invariant small on s in Latest == s < 5 ;;
         invariant never on s in Put == s < 5 ;;",
        "a1 b7 a6 b2",
        expect![[r#"
            invariant bounded: held
            invariant small: violated
              event 1 at b: s = 7
            invariant never: violated
              event 1 at b: s = 7
        "#]],
    );
    check(
        "invariant never on s in Put == s < 5 ;;",
        "a. b.",
        expect![[r#"
            invariant never: vacuous: it applies to no event of this run
        "#]],
    );
}

/// What finished runs say of convergences, for processes at `a` and `b`.
#[track_caller]
fn settled(claims: &str, run: impl Fn(Run) -> Run, messages: &str, expect: Expect) {
    let two = "main ((\\slf. \\n. {}) o Put) @ {x; y}";
    let text = format!("{REGISTERS}parameter x : Loc parameter y : Loc {claims}\n{two}");
    let reference = reference(&text, vec![loc("a"), loc("b")]);
    let run = run(Run::of(&trace(self::run(messages))).unwrap());
    let said = reference.judge(&run, &reference.claims());
    let lines = reference.claims().into_iter().map(|claim| reference.name(claim)).zip(&said);
    let lines = lines.map(|(name, verdict)| format!("{name}: {verdict}\n"));
    expect.assert_eq(&lines.collect::<String>());
}

const ENDS: &str = "
    convergence same on s and t in Greatest == s = t ;;
    convergence before on s and t in Old == s = t ;;
    convergence latest on s and t in Latest == s = t ;;
    convergence nine on s in Greatest == s = 9 ;;
    class Sum = (\\slf. \\m. \\n. {m + n}) o (Greatest, Latest) ;;
    convergence small on s in Sum == s < 12 ;;
    convergence apart on s and t in Latest == !(s = 2 & t = 2) ;;";

#[test]
fn convergences_speak_of_the_end() {
    // Events at `c`, where no process runs, do not matter.
    settled(
        ENDS,
        |run| run,
        "a9 b3 a2 c1 b9",
        expect![[r#"
        same: held
        before: held
        latest: violated
          event 2 at a: s = 2
          event 4 at b: t = 9
        nine: held
        small: violated
          event 4 at b: s = 18
        apart: held
    "#]],
    );
    // A node without events has its initial state.
    let both = |run: Run| run.among(["a", "b"].map(Loc::new));
    settled(
        ENDS,
        both,
        "a9",
        expect![[r#"
            same: violated
              event 0 at a: s = 9
              where `t at b` = 0
              `s = t` is false: `t` is 0
            before: violated
              event 0 at a: s = 9
              where `t at b` = 0
              `s = t` is false: `t` is 0
            latest: violated
              event 0 at a: s = 9
              where `t at b` = 0
              `s = t` is false: `t` is 0
            nine: violated
              where `s at b` = 0
              `s = 9` is false: `s` is 0
            small: violated
              event 0 at a: s = 18
            apart: held
        "#]],
    );
    settled(
        ENDS,
        |run| run,
        "a9",
        expect![[r#"
        same: vacuous: it applies to no event of this run
        before: vacuous: it applies to no event of this run
        latest: vacuous: it applies to no event of this run
        nine: held
        small: violated
          event 0 at a: s = 18
        apart: vacuous: it applies to no event of this run
    "#]],
    );
    settled(
        ENDS,
        |run| run.ended([Loc::new("b")]),
        "a9 b3",
        expect![[r#"
        same: vacuous: it applies to no event of this run
        before: vacuous: it applies to no event of this run
        latest: vacuous: it applies to no event of this run
        nine: held
        small: violated
          event 0 at a: s = 18
        apart: vacuous: it applies to no event of this run
    "#]],
    );
}

#[test]
fn a_run_that_has_not_ended_says_nothing_of_its_end() {
    let claims = "convergence same on s and t in Greatest == s = t ;;
        invariant small on s in Greatest == s < 9 ;;";
    let open = |pending| {
        let records = trace(run("a1 b2")).records().to_vec();
        Trace::new(records, Summary { pending, ..Summary::default() })
    };
    let text = format!("{REGISTERS}{claims}\nmain (\\slf. \\n. {{}}) o Put");
    let reference = reference(&text, vec![]);
    let said: String = [2, 1, 0].map(|pending| verdicts(&reference, &open(pending), &[])).concat();
    expect![[r#"
        convergence same: not evaluated: it is about the end of a run, and this run has not ended: 2 messages are in flight
        invariant small: held
        convergence same: not evaluated: it is about the end of a run, and this run has not ended: 1 message is in flight
        invariant small: held
        convergence same: violated
          event 0 at a: s = 1
          event 1 at b: t = 2
        invariant small: held
    "#]].assert_eq(&said);
}

#[test]
fn a_node_that_restarts_begins_anew() {
    let crash = |step, happening| Incident { step, time_ms: 0, happening };
    let a = Loc::new("a");
    let crashed = crash(3, Happening::Crashed(a));
    let fresh = crash(3, Happening::Recovered(a, Recovery::Fresh));
    let kept = crash(3, Happening::Recovered(a, Recovery::Kept));
    let text = format!(
        "{REGISTERS}convergence same on s and t in Greatest == s = t ;;
         convergence two on s in Greatest == s = 2 ;;\nmain (\\slf. \\n. {{}}) o Put"
    );
    let reference = reference(&text, vec![]);
    let mut said = String::new();
    for then in [None, Some(fresh), Some(kept)] {
        let incidents = [crashed.clone()].into_iter().chain(then).collect();
        let trace = trace(run("a2 b2")).with_incidents(incidents);
        said.push_str(&verdicts(&reference, &trace, &[]));
    }
    expect![[r#"
        convergence same: vacuous: it applies to no event of this run
        convergence two: held
        convergence same: violated
          event 1 at b: t = 2
          where `s at a` = 0
          `s = t` is false: `s` is 0
        convergence two: violated
          where `s at a` = 0
          `s = 2` is false: `s` is 0
        convergence same: held
        convergence two: held
    "#]]
    .assert_eq(&said);
}

#[test]
fn orderings_and_consistencies_speak_of_two_events_of_one_location() {
    check(
        "ordering grows on s1 then s2 in Greatest == s1 <= s2 ;;
         ordering falls on s1 then s2 in Latest == s1 <= s2 ;;
         consistency signs on s1 and s2 in Latest == (s1 > 0) = (s2 > 0) ;;
         consistency same on s1 and s2 in Put == s1 = s2 ;;",
        "a3 b5 a4 b. a6 a4 b-1",
        expect![[r#"
            ordering grows: held
            ordering falls: violated
              event 4 at a: s1 = 6
              event 5 at a: s2 = 4
            consistency signs: violated
              event 3 at b: s1 = 5
              event 6 at b: s2 = ~1
              `(s1 > 0) = (s2 > 0)` is false: `s1 > 0` is true and `s2 > 0` is false
            consistency same: violated
              event 0 at a: s1 = 3
              event 2 at a: s2 = 4
        "#]],
    );
    check(
        "consistency same on s1 and s2 in Put == s1 = s2 ;;",
        "a3 b5",
        expect![[r#"
            consistency same: vacuous: it applies to no event of this run
        "#]],
    );
}

#[test]
fn progress_needs_an_event_in_between() {
    let claims = "progress all on s1 then s2 in Greatest with Put == s1 < s2 ;;
         progress more on s1 then s2 in Greatest with n in Put and condition (s). n > s == s1 < s2 ;;
         progress old on s1 then s2 in Old with n in Put and condition (s). n > s == s1 < s2 ;;
         progress wrong on s1 then s2 in Before with n in Put and condition (s). n > s == s1 < s2 ;;";
    check(
        claims,
        "a3 a. a4 a. a2 a. a.",
        expect![[r#"
        progress all: violated
          event 3 at a: s1 = 4
          event 4 at a: Put = 2
          event 4 at a: s2 = 4
        progress more: held
        progress old: held
        progress wrong: violated
          event 2 at a: s1 = 3
          event 2 at a: n = 4
          event 5 at a: s2 = 2
    "#]],
    );
    check(
        claims,
        "a. a. b.",
        expect![[r#"
            progress all: vacuous: it applies to no event of this run
            progress more: vacuous: it applies to no event of this run
            progress old: vacuous: it applies to no event of this run
            progress wrong: vacuous: it applies to no event of this run
        "#]],
    );
}

#[test]
fn a_state_shows_an_input_at_once_and_a_memory_later() {
    let claims = "progress shown on s1 then s2 in Greatest with Put == s1 < s2 ;;
         progress kept on s1 then s2 in Old with Put == s1 < s2 ;;";
    // At the second event the state has the input, the memory has not.
    check(
        claims,
        "a. a3",
        expect![[r#"
            progress shown: held
            progress kept: vacuous: it applies to no event of this run
        "#]],
    );
    // The first event is in between for the memory alone.
    check(
        claims,
        "a3 a.",
        expect![[r#"
            progress shown: vacuous: it applies to no event of this run
            progress kept: held
        "#]],
    );
}

#[test]
fn memory_properties_remember_an_input() {
    check(
        "memory keeps on s1 then s2 in Old with n in Put == n <= s2 ;;
         memory loses on s1 then s2 in Before with n in Put == n <= s2 ;;",
        "a3 b9 a5 a1 a.",
        expect![[r#"
            memory keeps: held
            memory loses: violated
              event 0 at a: n = 3
              event 0 at a: s1 = 0
              event 4 at a: s2 = 1
        "#]],
    );
}

#[test]
fn arguments_of_classes_are_all_values_that_occur() {
    let text = "specification voting
         input vote : Int * Bool
         class Votes n yes = (\\slf. \\(m, choice). if m = n & choice = yes then {m} else {}) o
                             (vote'base) ;;
         class Choices n = (\\slf. \\(m, choice). if m = n then {choice} else {}) o (vote'base) ;;
         consistency one_mind on c1 and c2 in Choices n == c1 = c2 ;;
         invariant own on m in Votes n _ == m = n ;;
         main Null";
    let vote = |at, n, choice| receipt(at, "vote", Value::tuple([int(n), Value::Bool(choice)]));
    let reference = reference(text, vec![]);
    let agreeing = vec![vote("a", 1, true), vote("a", 2, false), vote("b", 1, false)];
    let against = [agreeing.clone(), vec![vote("a", 2, true)]].concat();
    expect![[r#"
        consistency one_mind: vacuous: it applies to no event, for the 2 values of type `Int` that occur in the run
        invariant own: held for the 2 values of type `Int` that occur in the run
    "#]]
    .assert_eq(&verdicts(&reference, &trace(agreeing), &[]));
    expect![[r#"
        consistency one_mind: violated
          event 1 at a: c1 = false
          event 3 at a: c2 = true
          where n = 2
        invariant own: held for the 2 values of type `Int` that occur in the run
    "#]]
    .assert_eq(&verdicts(&reference, &trace(against), &[]));
}

#[test]
fn assumptions_and_constraints_are_hypotheses() {
    let text = |constraint: &str| {
        format!(
            "{REGISTERS} parameter least : Int | ({constraint})
             let fair = forall e : Event. forall n : Int. put'base observes n @ e => n > 0 ;;
             assume fair ;;
             invariant small on s in Latest == s < 5 ;;
             invariant great on s in Latest == s >= least ;;
             guarantee fair
             main Null"
        )
    };
    let verdicts = |constraint, messages| {
        let reference = reference(&text(constraint), vec![int(0)]);
        verdicts(&reference, &trace(run(messages)), &["fair"])
    };
    expect![[r#"
        invariant small: violated
          event 1 at a: s = 7
        invariant great: held
        guarantee fair: held
        guarantee fair: held
    "#]]
    .assert_eq(&verdicts("least >= 0", "a1 a7"));
    expect![[r#"
        invariant small: vacuous: the assumption `fair` is violated
          where e = event 2 at b, n = 0
        invariant great: vacuous: the assumption `fair` is violated
          where e = event 2 at b, n = 0
        guarantee fair: vacuous: the assumption `fair` is violated
          where e = event 2 at b, n = 0
        guarantee fair: vacuous: the assumption `fair` is violated
          where e = event 2 at b, n = 0
    "#]]
    .assert_eq(&verdicts("least >= 0", "a1 a7 b0"));
    expect![[r#"
        invariant small: violated
          event 1 at a: s = 7
        invariant great: vacuous: the constraint of the parameter `least` is violated
        guarantee fair: held
        guarantee fair: held
    "#]]
    .assert_eq(&verdicts("least > 0", "a1 a7"));
}

#[test]
fn a_helper_bounds_its_argument() {
    let text = r"specification posts
         input send : Int * Int
         let sent p = exists e : Event. send'base observes p @ e ;;
         let first n = exists m : Int. sent (n, m) ;;
         let unsent m n = not (sent (m, n)) ;;
         let large = exists n : Int. first n /\ n > 8 ;;
         let small = forall n : Int. first n => n < 9 ;;
         let rising = forall m n : Int. unsent m n \/ m < n ;;
         let other = forall n : Int. unsent 2 n \/ n = 3 ;;
         let lambda = forall n : Int. (\m. first m) n => n < 9 ;;
         let natural = exists n : Nat. first n /\ n < 2 ;;
         main Null";
    let send = |m, n| receipt("a", "send", Value::tuple([int(m), int(n)]));
    let run = trace(vec![send(2, 3), send(8, 5), send(-1, 0)]);
    let all = ["large", "small", "rising", "other", "lambda", "natural"];
    expect![[r#"
        let large: violated
        let small: held
        let rising: violated
          where m = 8, n = 5
        let other: held
        let lambda: held
        let natural: violated
    "#]]
    .assert_eq(&verdicts(&reference(text, vec![]), &run, &all));
}

/// What is sent arrives after it was sent.
#[test]
fn propositions_speak_of_all_events() {
    let text = "specification posts
         input send : Int
         internal deliver : Int
         let sent = forall e : Event. forall n : Int. deliver'base observes n @ e =>
           (exists e1 : Event. (e1 before e) /\\ send'base observes n @ e1) ;;
         let there = forall e1 e2 : Event. (e1 l-before e2) => !(location e1 = location e2) ;;
         let greater = forall n : Int. exists m : Int. m > n ;;
         let even = forall n : Int. n / 2 * 2 = n ;;
         let wrong = forall e : Event. 1 / 0 = 1 ;;
         let both = forall x y : Bool. (x <=> y) \\/ (x <=> !y) ;;
         let few = 1 < 2 ;;
         main Null";
    let caused =
        |cause| Receipt { cause: Some(EventId(cause)), ..receipt("b", "posts deliver", int(8)) };
    let all = ["sent", "there", "greater", "even", "wrong", "both", "few"];
    let reference = reference(text, vec![]);
    let start = [receipt("a", "send", int(8)), receipt("a", "send", int(2))];
    let right = [&start[..], &[caused(0)]].concat();
    expect![[r#"
        let sent: held
        let there: violated
          where e1 = event 0 at a, e2 = event 1 at a
          `!(location e1 = location e2)` is false: `location e1` is a and `location e2` is a
        let greater: held for the 2 values of type `Int` that occur in the run
        let even: held for the 2 values of type `Int` that occur in the run
        let wrong: not evaluated: test.evml:9:40: division by zero
        let both: held
        let few: held
    "#]]
    .assert_eq(&verdicts(&reference, &trace(right), &all));
    let other = [&[receipt("c", "send", int(4))], &start[..], &[caused(0)]].concat();
    expect![[r#"
        let sent: violated
          where e = event 3 at b, n = 8
    "#]]
    .assert_eq(&verdicts(&reference, &trace(other), &["sent"]));
}

#[test]
fn names_are_looked_up() {
    let reference = reference(
        &format!(
            "{REGISTERS}invariant small on s in Latest == s < 5 ;;
             let fair = true => true ;;
             main Null"
        ),
        vec![],
    );
    assert_eq!(reference.claim("small"), Ok(reference.claims()[0]));
    assert!(reference.claim("fair").is_ok());
    let name = "Latest".to_owned();
    let ty = "Int Class".to_owned();
    assert_eq!(reference.claim("Latest"), Err(NoClaim::NoProposition { name, ty }));
    let known = vec!["fair".to_owned(), "small".to_owned()];
    let name = "fairy".to_owned();
    assert_eq!(reference.claim("fairy"), Err(NoClaim::Unknown { name, known }));
}

/// What faults has not happened, and neither has what goes to a crashed node. A node that begins
/// anew is the same location with another history.
#[test]
fn only_what_happened_counts() {
    let claims = "invariant small on s in Latest == s < 5 ;;
         ordering grows on s1 then s2 in Greatest == s1 <= s2 ;;";
    let reference = reference(&format!("{REGISTERS}{claims}\nmain Null"), vec![]);
    let trace = trace(run("a4 a9 a7 a2"));
    let mut records = trace.records().to_vec();
    let fault = evc_runtime::FaultKind::Overflow;
    records[1].fault = Some(evc_runtime::Fault::new(fault, evc_runtime::Site::UNKNOWN));
    let crash = |recovery| {
        let loc = Loc::new("a");
        let incident = |step, happening| Incident { step, time_ms: 0, happening };
        let incidents = vec![
            incident(3, Happening::Crashed(loc)),
            incident(5, Happening::Recovered(loc, recovery)),
        ];
        let trace = Trace::new(records.clone(), trace.summary()).with_incidents(incidents);
        verdicts(&reference, &trace, &[])
    };
    expect![[r#"
        invariant small: held
        ordering grows: held
    "#]]
    .assert_eq(&crash(Recovery::Kept));
    expect![[r#"
        invariant small: held
        ordering grows: violated
          event 0 at a: s1 = 4
          event 3 at a: s2 = 2
    "#]]
    .assert_eq(&crash(Recovery::Fresh));
}

/// Each property beside the statement that `evc dump --phase semantics` prints for it.
const STATEMENTS: &str = "
    invariant small on s in Latest == s < 2 ;;
    let small_s = forall e1 : Event. forall v1 : Int. Latest observes v1 @ e1 => v1 < 2 ;;
    ordering grows on s1 then s2 in Latest == s1 <= s2 ;;
    let grows_s = forall e1 e2 : Event. forall v1 v2 : Int.
      (e1 l-before e2) => Latest observes v1 @ e1 => Latest observes v2 @ e2 => v1 <= v2 ;;
    progress shown on s1 then s2 in Greatest with Put == s1 < s2 ;;
    let shown_s = forall e1 e2 : Event. forall v1 v2 : Int.
      (exists a : Int. exists e : Event.
        (e1 l-before e) /\\ ((e l-before e2) \\/ e = e2) /\\ Put observes a @ e) =>
      (e1 l-before e2) => Greatest observes v1 @ e1 => Greatest observes v2 @ e2 => v1 < v2 ;;
    progress kept on s1 then s2 in Old with Put == s1 < s2 ;;
    let kept_s = forall e1 e2 : Event. forall v1 v2 : Int.
      (exists a : Int. exists e : Event.
        ((e1 l-before e) \\/ e1 = e) /\\ (e l-before e2) /\\ Put observes a @ e) =>
      (e1 l-before e2) => Old observes v1 @ e1 => Old observes v2 @ e2 => v1 < v2 ;;
    progress more on s1 then s2 in Latest with n in Put and condition (s). n > s == s1 < s2 ;;
    let pred p e = (p l-before e) /\\ (forall m : Event. (p l-before m) => not (m l-before e)) ;;
    let more_s = forall e1 e2 : Event. forall v1 v2 : Int.
      (exists a : Int. exists s : Int. exists e p : Event.
        (e1 l-before e) /\\ ((e l-before e2) \\/ e = e2) /\\ Put observes a @ e /\\
        pred p e /\\ Latest observes s @ p /\\ a > s) =>
      (e1 l-before e2) => Latest observes v1 @ e1 => Latest observes v2 @ e2 => v1 < v2 ;;
    progress less on s1 then s2 in Before with n in Put and condition (s). n < s == s1 <> s2 ;;
    let less_s = forall e1 e2 : Event. forall v1 v2 : Int.
      (exists a : Int. exists s : Int. exists e : Event.
        ((e1 l-before e) \\/ e1 = e) /\\ (e l-before e2) /\\ Put observes a @ e /\\
        Before observes s @ e /\\ a < s) =>
      (e1 l-before e2) => Before observes v1 @ e1 => Before observes v2 @ e2 => v1 <> v2 ;;
    memory keeps on s1 then s2 in Before with n in Put == n + s1 <= 2 + s2 ;;
    let keeps_s = forall e1 e2 : Event. forall v1 v2 : Int. forall a : Int.
      (e1 l-before e2) => Put observes a @ e1 => Before observes v1 @ e1 =>
      Before observes v2 @ e2 => a + v1 <= 2 + v2 ;;
    ";

/// Properties are judged as the statements that they stand for, on every short run.
#[test]
fn properties_are_their_statements() {
    let reference = reference(&format!("{REGISTERS}{STATEMENTS}main Null"), vec![]);
    let claims = reference.claims();
    let name = |claim: &Claim| format!("{}_s", reference.name(*claim));
    let statements = claims.iter().map(|claim| reference.claim(&name(claim)).unwrap());
    let all: Vec<Claim> = claims.iter().copied().chain(statements).collect();
    let mut violated = vec![0; claims.len()];
    let mut held = vec![0; claims.len()];
    let words = ["a.", "a1", "a2", "b1"];
    for number in 0..words.len().pow(4) {
        let word = |at: u32| words[number / words.len().pow(at) % words.len()];
        let messages = [0, 1, 2, 3].map(word).join(" ");
        let run = Run::of(&trace(run(&messages))).unwrap();
        let verdicts = reference.judge(&run, &all);
        let (own, stated) = verdicts.split_at(claims.len());
        for (at, (own, stated)) in own.iter().zip(stated).enumerate() {
            let is_violated = |verdict: &Verdict| match verdict {
                Verdict::Held(samples) => !samples.is_empty(),
                Verdict::Vacuous(_) => false,
                Verdict::Violated(_) => true,
                Verdict::NotEvaluated(obstacle) => panic!("{messages}: {obstacle}"),
            };
            let name = reference.name(claims[at]);
            assert_eq!(is_violated(own), is_violated(stated), "{name} at {messages}: {own}");
            violated[at] += usize::from(is_violated(own));
            held[at] += usize::from(matches!(own, Verdict::Held(_)));
        }
    }
    assert!(violated.iter().chain(&held).all(|count| *count > 2), "{violated:?} {held:?}");
}

/// What takes too long ends, and so does what cannot.
#[test]
fn work_is_bounded() {
    let text = "specification long
         letrec loop n = if n < 0 then 0 else loop (n + 1) + 1 ;;
         letrec twice n = if n < 1 then 0 else twice (n - 1) + twice (n - 1) ;;
         let endless = loop 1 = 0 ;;
         let slow = twice 60 = 0 ;;
         let quick = twice 3 = 0 ;;
         main Null";
    let reference = reference(text, vec![]);
    let all = ["endless", "slow", "quick"].map(|name| reference.claim(name).unwrap());
    let verdicts = reference
        .judge_with_effort(&Run::default(), &all, Effort { work_max: 1_000_000, ..Effort::USUAL })
        .verdicts;
    expect![[r#"
        not evaluated: test.evml:2:47: the recursion is too deep
        not evaluated: checking it on a run of this length takes more work than evc allows
        held
    "#]]
    .assert_eq(&verdicts.iter().map(|verdict| format!("{verdict}\n")).collect::<String>());
}

/// Where a proposition bounds a variable, it has those values; of a small type it has all; else
/// those that occur, as parts of others too.
#[test]
fn variables_have_the_values_that_matter() {
    let text = "specification ranges
         data Colour = Red of Unit | Mix of Int * Int
         parameter limit : Int
         input paint : Colour
         input either : Int + Bool * Int
         let left = forall e : Event. forall n : Int. either'base observes (inl n) @ e => n > 5 ;;
         let right = forall n : Int. forall e : Event. forall b : Bool.
           either'base observes (inr (b, n)) @ e => n > 5 ;;
         let colours = forall c : Colour. is_Mix c => fst (get_Mix c) < 2 ;;
         let numbers = forall n : Int. n < 9 ;;
         let greatest = exists n : Int. n = limit ;;
         let choices = forall x : Bool * (Unit + Bool). x = x ;;
         let texts = forall s : String. s = s ;;
         let functions = forall f : Int -> Int. f 1 = 1 ;;
         main Null";
    let reference = reference(text, vec![int(8)]);
    let mix = Value::Data(Tok::new("Mix"), Value::tuple([int(1), int(2)]).into());
    let right = Value::Inr(Value::tuple([Value::Bool(true), int(4)]).into());
    let run = vec![
        receipt("a", "paint", mix),
        receipt("a", "either", Value::Inl(int(7).into())),
        receipt("b", "either", right),
    ];
    let all = ["left", "right", "colours", "numbers", "greatest", "choices", "texts", "functions"];
    expect![[r#"
        let left: held
        let right: violated
          where n = 4, e = event 2 at b, b = true
        let colours: held for the one value of type `Colour` that occurs in the run
        let numbers: violated
          where n = 9
        let greatest: held
        let choices: held
        let texts: not evaluated: it quantifies over the type `String`, and evc cannot try all values of that type
        let functions: not evaluated: it quantifies over the type `Int -> Int`, and evc cannot try all values of that type
    "#]]
    .assert_eq(&verdicts(&reference, &trace(run), &all));
}
