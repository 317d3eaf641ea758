//! Run-time bags: broadcasts, and compositions whose function returns one.

use expect_test::expect;

use super::kit::{check_ir, try_lower};

#[test]
fn a_broadcast_sends_to_each_location() {
    check_ir(
        r"main (\l.\x. ou'broadcast ls (x + 1)) o a'base",
        &expect![[r#"
            machine main where true

              on a body
                let part = body + 1
                for to in ls
                  send ou part to to

              only a sends ou
        "#]],
    );
}

#[test]
fn a_delayed_broadcast_in_a_branch() {
    check_ir(
        r"main (\l.\(x, t). if t then ou''broadcast x {l; c} x else {}) o b'base",
        &expect![[r#"
            machine main where true

              on b (x, t)
                if t
                  for to in {self; c}
                    send ou x to to after x

              only b sends ou
        "#]],
    );
}

#[test]
fn the_elements_of_a_bag_are_values_of_the_composition() {
    check_ir(
        r"class Known = State (\l. {}, \l.\x.\s. if x > p then {x} else s, a'base) ;;
          class Each = (\l.\x.\s. s) o (a'base, Known) ;;
          main (\l.\x.\y.{ou'send l (x + y)}) o (Each, a'base)",
        &expect![[r#"
            machine main where true
              variable Known : Int Bag = {}

              on a body
                if body > p
                  Known := {body}
                for x in after Known
                  send ou (x + body) to self

              only a affects Known
              only a sends ou
        "#]],
    );
}

#[test]
fn a_loop_changes_no_state() {
    check_ir(
        r"class Each = (\l.\x. {x; x + 1}) o a'base ;;
          class Far = (\l.\(x, t). ls) o b'base ;;
          class S = State (\l. 0, \l.\there.\s. s + 1, Far) ;;
          main (\l.\x.\s.{ou'send l s}) o (Each, S)",
        &expect![[r#"
            machine main where true
              variable S : Int Bag = {0}

              on a body
                let _ = body + 1
                for s in after S
                  send ou s to self
                for s.2 in after S
                  send ou s.2 to self

              on b _
                let all = each _ in ls => each s in S => {s + 1}
                if !(null all)
                  S := all

              only b affects S
              only a sends ou
        "#]],
    );
}

/// If the code for each combination is large, the function takes a run-time bag, even in the loop
/// over another one. The definitions before this bag fit in an expression.
#[test]
fn a_bag_in_a_loop_is_computed_without_a_variable() {
    let much: Vec<_> = (0..20).map(|n| format!("ou'send l {n}")).collect();
    let text = format!(
        r"class Many = State (\l. 0, \l.\x.\s. x, a'base, \l.\x.\s. s, a'base) ;;
          class Late = Memory (\l. 0, \l.\x.\s. s, Skip(a'base)) ;;
          class Both = (\l.\x.\y. {{x; y; 1}}) o (Late, Many) ;;
          class Here = OnLoc (\l. if l = c then a'base else Both) ;;
          main (\l.\x.\y. {{{}}}) o (Many, Here)",
        much.join("; ")
    );
    let system = try_lower(&text).expect("it can be lowered");
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
}
