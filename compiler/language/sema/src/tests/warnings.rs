//! Well-formedness: what is said about specifications that have a meaning.

use expect_test::expect;

use super::{FILE, analysed, check_wording, render};
use crate::wf;

#[track_caller]
pub(super) fn warnings(text: &str) -> String {
    let (hir, found) = analysed(text);
    assert_eq!(render(text, &found), "", "{text}");
    let (program, _) = evc_syntax::parse(FILE, text);
    let found = wf::collect_warnings(&program, &hir);
    check_wording(&found);
    render(text, &found)
}

#[track_caller]
fn silent(text: &str) {
    expect![[""]].assert_eq(&warnings(text));
}

/// Messages, a state and a main class that leave nothing to be said.
const PING: &str = "parameter client : Loc
parameter nodes : Loc Bag
input ask : Int
internal pass : Int
output answer : Int
class Sum = State (\\slf. 0, \\slf. \\n. \\s. s + n, ask'base) ;;
let forward slf n = {pass'send slf n} ;;
let reply slf n sum = {answer'send client (n + sum)} ;;
class Forward = forward o ask'base ;;
class Reply = reply o (pass'base, Sum) ;;
";

#[test]
fn a_good_specification_is_not_blamed() {
    silent(&format!("{PING}main (Forward || Reply) @ nodes"));
}

#[test]
fn a_message_that_a_claim_observes_needs_no_handler() {
    for claim in [
        "invariant positive on n in copy'base == n > 0 ;;",
        "class Value = State (\\slf. 0, \\slf. \\n. \\v. n + v, copy'base) ;;
         convergence agree on a and b in Value == a = b ;;",
        "let arrives = exists e : Event. copy'base observes 1 @ e ;; guarantee arrives",
    ] {
        silent(&format!(
            "parameter nodes : Loc Bag
             input write : Int
             internal copy : Int
             {claim}
             main ((\\slf. \\n. copy'broadcast nodes n) o write'base) @ nodes"
        ));
    }
}

#[test]
fn functions_of_classes_that_double_with_every_definition_are_followed_in_bounded_time() {
    let mut text = PING.to_owned();
    text.push_str("class F0 X = X || X ;; let g0 n = {n} ;;\n");
    for n in 1..60 {
        let m = n - 1;
        text.push_str(&format!("class F{n} X = F{m} X || F{m} X ;;\n"));
        text.push_str(&format!("let g{n} n = if 1 > 0 then g{m} n else g{m} n ;;\n"));
    }
    text.push_str("class Last = (\\slf. \\n. g59 (pass'send slf n)) o (F59 ask'base) ;;");
    silent(&text);
}

#[test]
fn signatures_that_nobody_looks_at() {
    let program = |send: &str, class: &str| {
        format!(
            "parameter client : Loc
parameter nodes : Loc Bag
input ask : Int
internal vote : Int
output answer : Int
class Vote = (\\slf. \\n. {send}) o ask'base ;;
class Answer = (\\slf. \\n. {{answer'send client n}}) o ({class}) ;;
main (Vote || Answer) @ nodes"
        )
    };
    let signed = "vote'bsign nodes n";
    expect![[r#"
        warning[EV0315]: no class checks the signatures of `vote`
          7:54 `vote'base` also recognises messages that no process has signed
          4:10 `vote` processes always sign it
          help: write `vote'verify`, which recognises signed messages only
    "#]]
    .assert_eq(&warnings(&program(signed, "vote'base")));
    silent(&program(signed, "vote'verify"));
    silent(&program(signed, "vote'verify || vote'base"));
    silent(&program("vote'broadcast nodes n", "vote'base"));
    silent(&program("if n > 0 then vote'bsign nodes n else vote'broadcast nodes n", "vote'base"));
}
