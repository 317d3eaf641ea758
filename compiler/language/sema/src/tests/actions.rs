//! Actions, and when they may happen.

use expect_test::expect;

use super::{FILE, analysed, errors, render};
use crate::hir::ExprKind;

/// A process that votes once.
const VOTING: &str = "specification voting
action vote : Int
class Done = Memory (\\slf. false, \\slf. \\v. \\done. true, vote'base) ;;
";

#[test]
fn enabling() {
    let text = format!(
        "{VOTING}
         parameter pace : Int
         enable vote from (\\slf. \\done. if done then {{}} else {{1; 2}}) o Done ;;
         enable vote after (pace + 1) from Prior(vote'base) ? (\\slf. {{3}}) ;;"
    );
    let (hir, found) = analysed(&text);
    assert_eq!(render(&text, &found), "");
    let shown = hir.enables.iter().map(|enable| {
        let ty = hir.types.show(enable.class.ty);
        let pace = enable.after.first().map(|pace| hir.types.show(pace.ty));
        (hir[enable.action].name.as_str(), ty, pace)
    });
    let class = "Int Class".to_owned();
    let expected = [("vote", class.clone(), None), ("vote", class, Some("Int".to_owned()))];
    assert_eq!(shown.collect::<Vec<_>>(), expected);
    assert!(hir.messages.iter().all(|message| message.span.file == FILE));
}

#[test]
fn only_declared_actions_are_enabled() {
    expect![[r#"
            error[EV0117]: `ask` is a message, not an action
              5:21 `ask` happens when it is received
              4:7 `ask` declared here
              help: declare `action ask : …` if the process takes this step by itself
            error[EV0101]: unknown action `vot`
              6:21 `vot` not declared above
              help: did you mean `vote`?
            error[EV0101]: unknown action `other`
              7:21 `other` not declared above
              help: declare it above, as in `action other : Unit`
            error[EV0201]: type mismatch
              8:31 `Done` this is `Bool Class`
              2:8 `vote` `vote` happens with values of this type
              = expected `Int Class`
              =    found `Bool Class`
              help: give its values another type by composition, as in `(\slf.\x. {y}) o (X)`
            error[EV0201]: type mismatch
              9:32 `true` this is `Bool`, but a pace is a number of milliseconds
              = expected `Int`
              =    found `Bool`
              help: to turn a `Bool` into a number, write `if b then 1 else 0`
        "#]]
    .assert_eq(&errors(&format!(
        "{VOTING}input ask : Int
             enable ask from Done ;;
             enable vot from Done ;;
             enable other from Done ;;
             enable vote from Done ;;
             enable vote after true from (\\slf. \\done. {{1}}) o Done ;;"
    )));
}

#[test]
fn what_enables_an_action_was_before() {
    for class in [
        "Done",
        "(\\slf. \\done. not-done done) o Done",
        "(\\slf. {true}) o ()",
        "Prior(After)",
        "Prior(After) ? (\\slf. {true})",
        "Done || Done @ nodes",
        "Done ?? Done",
        "(\\slf. \\bag. bag) O (Done)",
        "Remembered (vote'base)",
        "(if big then Done else Null)",
        "let X = Done in X",
        "Twice Done",
        "Twice (Twice Done)",
    ] {
        let text = context(class);
        let (_, found) = analysed(&text);
        assert_eq!(render(&text, &found), "", "{class}");
    }
}

/// A specification that enables an action from a class.
fn context(class: &str) -> String {
    format!(
        "parameter nodes : Loc Bag
         parameter big : Bool
         action vote : Bool
         input ask : Bool
         let not-done done = if done then {{}} else {{true}} ;;
         let set slf v done = v ;;
         class Done = Memory (\\slf. false, set, vote'base) ;;
         class After = State (\\slf. false, set, vote'base) ;;
         class Remembered X = Memory (\\slf. false, set, X) ;;
         class Twice X = X || X ;;
         class Same X = X ;;
         enable vote from {class} ;;"
    )
}

#[test]
fn what_enables_an_action_does_not_look_at_the_event() {
    for class in
        ["vote'base", "After", "Done || ask'verify", "Same (Same (vote'base))", "Once(Done)"]
    {
        let text = context(class);
        let (_, found) = analysed(&text);
        assert_eq!(found.len(), 1, "{class}: {}", render(&text, &found));
    }
    expect![[r#"
        error[EV0311]: the class that enables `vote` may depend only on earlier events
          12:27 `vote'base` `vote'base` observes the event itself
          help: keep the value in a `Memory (…)`, or write `Prior(vote'base)`
    "#]]
    .assert_eq(&errors(&context("vote'base")));
    expect![[r#"
            error[EV0311]: the class that enables `vote` may depend only on earlier events
              12:27 `After` is not known before the event
              8:24 `State (\slf. false, set, vote'base)` a `State` has its value after the event
              help: write `Memory (…)` with the same arguments: its value before the event
        "#]]
    .assert_eq(&errors(&context("After")));
    expect![[r#"
        error[EV0311]: the class that enables `vote` may depend only on earlier events
          12:33 `(State (\slf. true, set, ask'base))` a `State` has its value after the event
          help: write `Memory (…)` with the same arguments: its value before the event
    "#]]
    .assert_eq(&errors(&context("Twice (State (\\slf. true, set, ask'base))")));
    expect![[r#"
        error[EV0311]: the class that enables `vote` may depend only on earlier events
          12:27 `Done until ask'base` this class depends on the event itself
          help: build the class from `Memory (…)`, `Prior(…)` and compositions of them
    "#]]
    .assert_eq(&errors(&context("Done until ask'base")));
}

#[test]
fn warnings_about_actions() {
    let text = "action never : Unit
        action unused : Unit
        action silent : Unit
        action spoken : Unit
        parameter client : Loc
        output told : Unit
        class Done = Memory (\\slf. false, \\slf. \\(). \\done. true, spoken'base) ;;
        let once slf done = if done then {} else {()} ;;
        enable silent from once o Done ;;
        enable spoken from once o Done ;;
        main (\\slf. \\(). {told'send client ()}) o (never'base)";
    let (program, _) = evc_syntax::parse(FILE, text);
    let (hir, found) = analysed(text);
    assert_eq!(render(text, &found), "");
    expect![[r#"
        warning[EV0312]: the action `never` never happens
          1:8 `never` nothing enables it
          help: say when it may happen: `enable never from … ;;`
        warning[EV0302]: unused action `unused`
          2:16 `unused` never used
          help: remove it, or handle it in a class with `unused'base`
        warning[EV0304]: the action `silent` has no effect
          3:16 `silent` no class observes it
          help: use `silent'base` in a class, or remove the action
    "#]]
    .assert_eq(&render(text, &crate::wf::collect_warnings(&program, &hir)));
}

#[test]
fn the_axiom_of_an_action() {
    let text = "specification s parameter most : Int fair action tick : Int action never : Unit
        class Ticks = Memory (\\slf. 0, \\slf. \\k. \\n. n + k, tick'base) ;;
        enable tick from (\\slf. \\n. if n < most then {1} else {}) o Ticks ;;
        enable tick after 5 from (\\slf. {2}) o () ;;";
    let (program, _) = evc_syntax::parse(FILE, text);
    let (hir, found) = analysed(text);
    assert_eq!(render(text, &found), "");
    expect![[r#"
        message tick [action]
          header ``s tick``
          body Int
          it has no sender: a process takes it by itself
          if it stays enabled, it happens in the end

        message never [action]
          header ``s never``
          body Unit
          it has no sender: a process takes it by itself

        assumption s_tick-enabled
          forall most : Int.
          forall mf : types of headers.
          forall es : event ordering of mf.
          forall e : Event.
          forall v : Int.
            tick'base observes v @ e
            => ((\slf. \n. if n < most then {1} else {}) o Ticks) observes v @ e
               \/ ((\slf. {2}) o ()) observes v @ e

        assumption s_never-enabled
          forall mf : types of headers.
          forall es : event ordering of mf.
          forall e : Event.
          forall v : Unit.
            never'base observes v @ e
            => false
    "#]]
    .assert_eq(&evc_hir::semantics::format_statements(&program, &hir));
}

#[test]
fn without_messages_processes_only_act() {
    let text = "parameter nodes : Loc Bag parameter other : Loc action tick : Int
        enable tick from Prior(tick'base) ? (\\slf. {0}) ;;
        main (Null || Null @ {other}) @ nodes";
    let (program, _) = evc_syntax::parse(FILE, text);
    let (hir, found) = analysed(text);
    assert_eq!(render(text, &found), "");
    assert_eq!(render(text, &crate::wf::collect_warnings(&program, &hir)), "");
    // `Null` would have halted, and then there would be no process.
    let mut classes = 0;
    hir.main.expect("there is one").for_each_subexpr(&mut |part| match part.kind {
        ExprKind::Null => panic!("it has halted"),
        ExprKind::ComposeBags(..) => classes += 1,
        _ => {}
    });
    assert_eq!(classes, 2);
}
