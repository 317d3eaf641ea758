//! The validator of the normal form refuses each mistake that moving definitions can make. A
//! mistake is a second text, whose code takes the place of the normal form.

use evc_ir::{System, validated, verify};
use evc_lower::Passes;

use crate::kit::{UNOPTIMISED, lowered};

/// A system whose function `step` has a body, or whose action has it if the function is inlined.
fn system(body: &str, inline: bool) -> System {
    let text = format!(
        r"input given : {{x : Int; y : Int; xs : Int List}} output told : Int
          let step (x : Int) (y : Int) (xs : Int List) : Int List = {body:200} ;;
          main (\l. \m. {{told'send l n | n in step m.x m.y m.xs}}) o given'base"
    );
    lowered(&text, &Passes { inline, ..UNOPTIMISED })
}

fn check_refused(right: &str, wrong: &str) {
    for inline in [false, true] {
        let original = system(right, inline);
        let normal = validated::normalised(original.clone());
        assert_eq!(verify::check_normal_form(&original, &normal), Ok(()));
        let violations = verify::check_normal_form(&original, &system(wrong, inline)).unwrap_err();
        assert!(violations[0].rule.contains("not those of the text"), "{violations:?}");
        assert_eq!(violations[0].place == "step", !inline, "{violations:?}");
    }
}

#[test]
fn a_fault_that_moves_into_a_branch() {
    check_refused(
        "let all = from-upto 0 (x + 1) in if y > 0 then [y * n | n in all] else xs",
        "if y > 0 then let all = from-upto 0 (x + 1) in [y * n | n in all] else xs",
    );
}

#[test]
fn a_fault_that_moves_into_a_loop() {
    check_refused("let z = x / y in [z + n | n in xs]", "[x / y + n | n in xs]");
}

#[test]
fn a_dropped_fault() {
    check_refused("let _ = x / y in xs", "xs");
}

#[test]
fn a_wrong_component() {
    let text = |names| format!("let ({names}) = if x > y then (x, 0) else (1, y) in [u; v]");
    check_refused(&text("u, v"), &text("v, u"));
}

#[test]
fn lists_that_are_joined_in_another_order() {
    check_refused("xs ++ [x]", "[x] ++ xs");
}

#[test]
fn a_change_outside_the_code() {
    let original = system("xs", false);
    let mut wrong = original.clone();
    wrong.functions[0].is_recursive = true;
    let violations = verify::check_normal_form(&original, &wrong).unwrap_err();
    assert_eq!(violations[0].to_string(), "system: more than code has changed");
}
