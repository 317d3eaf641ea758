//! What cut runs say of claims: only a violation that no later event can mend is one.

use evc_runtime::Loc;
use evc_runtime::trace::{Summary, Trace};
use expect_test::expect;

use super::kit::{int, loc, receipt, reference, trace};
use crate::{Receipt, Run, Verdict};

const MESSAGES: &str = r"specification cut
    parameter a : Loc
    parameter b : Loc
    input ask : Int
    input answer : Int
    class Ask = ask'base ;;
    class Answer = answer'base ;;
    let asked n e = exists d : Event. Ask observes n @ d /\ d before e ;;
    let answered n = exists f : Event. Answer observes n @ f ;;
    let served = forall n : Int. forall e : Event. Ask observes n @ e => answered n ;;
    ";

/// The verdict on the last claim of a text in a cut run. `a?1 b!2` asks for 1 at `a`, and answers
/// with 2 at `b`. The claim is violated if the run is complete.
#[track_caller]
fn verdict(claims: &str, messages: &str) -> Verdict {
    let main = r"main ((\slf. \n. {}) o Ask) @ {a; b}";
    let reference = reference(&format!("{MESSAGES}{claims}\n{main}"), vec![loc("a"), loc("b")]);
    let reference = reference.at(["a", "b"].map(Loc::new));
    let message = |word: &str| -> Receipt {
        let header = if word.contains('?') { "ask" } else { "answer" };
        let (at, number) = word.split_once(['?', '!']).unwrap();
        receipt(at, header, int(number.parse().unwrap()))
    };
    let records = trace(messages.split(' ').map(message).collect()).records().to_vec();
    let trace = Trace::new(records, Summary { pending: 1, ..Summary::default() });
    let claim = reference.claims().pop().unwrap();
    let judge = |is_cut| {
        reference.judge(&Run::of(&trace).unwrap().with_cut(is_cut), &[claim]).pop().unwrap()
    };
    assert!(matches!(judge(false), Verdict::Violated(_)), "{claims}: {}", judge(false));
    judge(true)
}

#[track_caller]
fn guarantee(proposition: &str, messages: &str) -> Verdict {
    verdict(&format!("let claim = {proposition} ;; guarantee claim"), messages)
}

#[test]
fn a_claim_that_a_later_event_can_fulfil_is_not_evaluated() {
    for proposition in [
        "served",
        "answered 1",
        "not (forall f : Event. not (Answer observes 1 @ f))",
        r"served /\ (forall n : Int. forall e : Event. Ask observes n @ e => n < 9)",
        r"served \/ (forall n : Int. forall e : Event. Ask observes n @ e => n > 9)",
        "answered 1 <=> (exists e : Event. Ask observes 1 @ e)",
        "answered 2 <=> answered 3",
        r"exists n : Int. answered n /\ n > 2",
        r"exists e : Event. Ask observes 1 @ e /\ (exists f : Event. e before f /\ location f = a)",
        r"exists d f : Event. d before f /\ Answer observes 1 @ d",
        r"exists l : Loc. l = a /\ answered 1",
        r"exists l : Loc. if l = a then answered 1 else l = a",
        r"exists p : Loc * Bool. let (l, c) = p in answered 1 /\ l = a /\ c",
        r"(\p. \q. p /\ q) (answered 2) (answered 1)",
        r"exists l : Loc. fst (answered 1 /\ l = a, 0)",
        r"letrec each ns = case ns of [] => answered 2 of n . rest => answered n /\ each rest
          in each [2; 1]",
    ] {
        let verdict = guarantee(proposition, "a?1 b?2 b!2");
        let waits =
            "it is about the end of a run, and this run has not ended: 1 message is in flight";
        assert_eq!(verdict.to_string(), format!("not evaluated: {waits}"), "{proposition}");
    }
}

#[test]
fn a_violation_that_no_later_event_can_mend_is_one() {
    let of_answers = "forall n : Int. forall e : Event. Answer observes n @ e =>";
    for proposition in [
        "not (answered 3)".to_owned(),
        format!("{of_answers} asked n e"),
        format!(r"served /\ ({of_answers} asked n e)"),
        format!(r"{of_answers} asked n e /\ answered (n + 1)"),
        format!(r"{of_answers} exists d : Event. Ask observes n @ d /\ (d l-before e \/ d = e)"),
        format!(r"{of_answers} exists c d : Event. Ask observes n @ c /\ c before d /\ d before e"),
        format!(r"{of_answers} exists m : Int. asked m e /\ m >= n"),
        format!(r"{of_answers} exists l : Loc. if l = a then asked 9 e else asked n e"),
        format!(r"{of_answers} exists f : Event. Ask observes n @ f /\ n < 3"),
        format!(r"{of_answers} if n < 3 then answered 1 else asked n e"),
        r"exists l : Loc. answered 1 /\ (forall n : Int. forall e : Event.
            Ask observes n @ e => location e = l)"
            .to_owned(),
        r"exists e : Event. Answer observes 1 @ e
            /\ (forall d : Event. Ask observes 2 @ d => e before d)"
            .to_owned(),
        r"exists n : Int. answered n /\ not (answered 3)".to_owned(),
        r"(\p. \q. p /\ q) served (not (answered 3))".to_owned(),
    ] {
        let verdict = guarantee(&proposition, "a?1 b?2 b!3");
        assert!(matches!(verdict, Verdict::Violated(_)), "{proposition}: {verdict}");
    }
}

#[test]
fn the_counterexample_is_one_that_stays() {
    let small = r"forall n : Int. forall e : Event. Ask observes n @ e => answered n /\ n < 3";
    expect![[r#"
        violated
          where n = 5, e = event 1 at b
          `n < 3` is false"#]]
    .assert_eq(&guarantee(small, "a?1 b?5").to_string());
}

#[test]
fn a_property_may_speak_of_later_events() {
    let invariant = r"invariant claim on n in Ask == answered n /\ n < 3 ;;";
    assert!(matches!(verdict(invariant, "a?1"), Verdict::NotEvaluated(_)));
    expect![[r#"
        violated
          event 1 at a: n = 5
          `n < 3` is false"#]]
    .assert_eq(&verdict(invariant, "a?1 a?5").to_string());
}
