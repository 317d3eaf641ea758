//! Function values at run time, and values computed before any event.

use expect_test::expect;

use super::kit::{check_ir, try_lower};

#[test]
fn transitions_that_fire_together() {
    check_ir(
        r"class S = State (\l. 0, \l.\x.\s. x, a'base, \l.\x.\s. s, a'base) ;;
          main (\l.\x.\s.{}) o (a'base, S)",
        &expect![[r#"
            machine main where true
              variable S : Int Bag = {0}

              on a body
                let all = (each _ in S => {body}) ++ (each s in S => {s})
                if !(null all)
                  S := all

              only a affects S
        "#]],
    );
}

#[test]
fn functions_as_state() {
    check_ir(
        r"class S = State (\l. f, \l.\x.\s. \y. x, a'base) ;;
          main (\l.\x.\s.{}) o (a'base, S)",
        &expect![[r#"
            machine main where true
              variable S : Int -> Int = f

              on a body
                S := fn _ => body

              only a affects S
        "#]],
    );
}

#[test]
fn functions_in_lists() {
    check_ir(
        r"class S = State (\l. [f], \l.\x.\s. (\y. y + x) . s, a'base) ;;
          main (\l.\x.\s. case s of g . gs => {ou'send l (g 1)} of [] => {}) o (a'base, S)",
        &expect![[r#"
            machine main where true
              variable S : (Int -> Int) List = [f]

              on a body
                S := (fn y => y + body) . S
                case after S
                of []
                of g . _
                  send ou (g 1) to self

              only a affects S
              only a sends ou
        "#]],
    );
}

#[test]
fn tuples_taken_apart_outside_events() {
    check_ir(
        r"class S = State (\l. fst q, \l.\x.\s. x, a'base) ;;
          main (\l.\x.\s.{ou'send l s}) o (a'base, S)",
        &expect![[r#"
            machine main where true
              variable S : Int = let (part, _) = q in part

              on a body
                S := body
                send ou (after S) to self

              only a affects S
              only a sends ou
        "#]],
    );
}

#[test]
fn conditional_functions_within_values() {
    check_ir(
        r"main (\l.\x. {ou'send l ((if x > 0 then f else \y. y) 1 + 1)}) o a'base",
        &expect![[r#"
            machine main where true

              on a body
                send ou ((if body > 0 then f 1 else 1) + 1) to self

              only a sends ou
        "#]],
    );
}

#[test]
fn a_query_stays_a_function_unless_it_guards_an_update() {
    let has_function = |transition: &str| {
        let text = format!(
            r"type R = {{all : Int List; n : Int}}
              let is_due x (s : R) = s.n + x > p & s.n * x < 2 * p & s.all <> [x; x + 1] ;;
              class S = State (\l. {{all := []; n := 0}}, \l.\x.\s. {transition}, a'base) ;;
              main (\l.\x.\s. {{ou'send c x | is_due (x + 1) s}}) o (a'base, S)"
        );
        let system = try_lower(&text).unwrap_or_else(|findings| panic!("{findings:#?}"));
        system.functions.iter().any(|function| function.name == "is_due")
    };
    assert!(has_function("{s with all := x . s.all; n := if is_due x s then 1 else 0}"));
    assert!(!has_function("if is_due x s then {s with all := x . s.all} else s"));
    assert!(!has_function("if is_due x s then s else {s with all := x . s.all}"));
}
