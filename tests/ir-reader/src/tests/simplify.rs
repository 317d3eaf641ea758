//! The passes, from text to text: what they remove, what remains because it may fault, and that
//! they evaluate nothing additional.

use expect_test::expect;

use super::kit::*;
use evc_ir::simplify::{Passes, simplify};

mod collections;
mod formulas;
mod machines;
mod places;
mod values;

#[test]
fn dead_what_nothing_reads_goes_and_what_may_fault_stays() {
    let system = actions(
        r"
            on ask (a, b)
              let c = a > b
              let d = a / 2
              if a > 1
              if a / 3 > 1
              for x in {a; b}
              stop
        ",
    );
    check_pass(
        DEAD,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, _)
            let _ = a / 2
            if a / 3 > 1
            stop
    "#]],
    );
}

#[test]
fn dead_what_only_dead_definitions_read_goes_too() {
    let system = actions("  on ask (a, b)\n    let c = a\n    let d = c\n    send out b to self");
    check_pass(
        DEAD,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (_, b)
            send out b to self
    "#]],
    );
}

#[test]
fn dead_an_empty_branch_is_turned_away() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0
              else
                send out 1 to self
              if !(a > 0)
              else
                send out 2 to self
        ",
    );
    check_pass(
        DEAD,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, _)
            if !(a > 0)
              send out 1 to self
            if a > 0
              send out 2 to self
    "#]],
    );
}

#[test]
fn dead_a_choice_that_does_nothing_goes_and_names_that_an_arm_does_not_read() {
    let system = actions(
        r"
            on sum body
              case body
              of inl left
                let gone = left
              of inr _
              case body
              of inl left
                send out 1 to self
              of inr right
                if right
                  send out 2 to self
        ",
    );
    check_pass(
        DEAD,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on sum body
            case body
            of inl _
              send out 1 to self
            of inr right
              if right
                send out 2 to self
    "#]],
    );
}

#[test]
fn dead_what_offers_read_stays() {
    let system = actions(
        r"
            offering when count < 9
              let limit = count + 1
              let gone = count
              for (x, _) in {(1, 2); (2, 3)}
                if x = limit or first
                  send tick x to self after count
        ",
    );
    check_pass(
        DEAD,
        system,
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              offering when count < 9
                let limit = count + 1
                for (x, _) in {(1, 2); (2, 3)}
                  if x = limit or first
                    send tick x to self after count
        "#]],
    );
}

#[test]
fn join_neighbours_that_ask_the_same() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0
                send out 1 to self
              else
                send out 2 to self
              if a > 0
                send out 3 to self
              if b > 0
                send out 4 to self
              if a > 0
                send out 5 to self
        ",
    );
    check_pass(
        JOIN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > 0
              send out 1 to self
              send out 3 to self
            else
              send out 2 to self
            if b > 0
              send out 4 to self
            if a > 0
              send out 5 to self
    "#]],
    );
}

#[test]
fn join_a_common_first_condition_is_asked_once() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0 & b > 0
                send out 1 to self
              if a > 0 & !(b > 0)
                send out 2 to self
        ",
    );
    check_pass(
        JOIN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > 0
              if b > 0
                send out 1 to self
              if !(b > 0)
                send out 2 to self
    "#]],
    );
}

#[test]
fn join_a_second_condition_that_may_fault_is_asked_where_the_first_holds() {
    let system = actions(
        r"
            on ask (a, _)
              if a > 0 & 1 / a > 0
                send out 1 to self
              if a > 0
                send out 2 to self
              if 1 / a > 0
                stop
        ",
    );
    check_pass(
        JOIN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, _)
            if a > 0
              if 1 / a > 0
                send out 1 to self
              send out 2 to self
            if 1 / a > 0
              stop
    "#]],
    );
}

#[test]
fn join_conditionals_with_alternatives_are_not_taken_apart() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0 & b > 0
                send out 1 to self
              else
                send out 2 to self
              if a > 0
                if b > 0
                  send out 3 to self
                else
                  send out 4 to self
        ",
    );
    check_pass(
        JOIN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > 0 & b > 0
              send out 1 to self
            else
              send out 2 to self
            if a > 0
              if b > 0
                send out 3 to self
              else
                send out 4 to self
    "#]],
    );
}

#[test]
fn join_the_order_of_sends_is_kept() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0
                send out 1 to self
              send out 2 to self
              if a > 0
                if b > 0
                  send out 3 to self
              if a > 0
                count := 4
        ",
    );
    check_pass(
        JOIN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > 0
              send out 1 to self
            send out 2 to self
            if a > 0
              if b > 0
                send out 3 to self
              count := 4
    "#]],
    );
}

#[test]
fn name_what_is_certain_and_repeated_is_named_once() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0
                send out (uid self) to self
              if b > uid self
                send out b to self
        ",
    );
    check_pass(
        COMMON_SUBEXPRESSIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let uid_self = uid self
            if a > 0
              send out uid_self to self
            if b > uid_self
              send out b to self
    "#]],
    );
}

#[test]
fn name_what_may_not_be_evaluated_is_not() {
    let system = actions(
        r"
            on ask (a, b)
              if a > 0
                send out (uid self) to self
              if b > 0 & b > uid self
                send out b to self
              case (inl a : Int + Bool)
              of inl _
                send out (uid self) to self
                send out (uid self) to self
              of inr _
        ",
    );
    check_pass(
        COMMON_SUBEXPRESSIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > 0
              send out (uid self) to self
            if b > 0 & b > uid self
              send out b to self
            case (inl a : Int + Bool)
            of inl _
              let uid_self = uid self
              send out uid_self to self
              send out uid_self to self
            of inr _
    "#]],
    );
}

#[test]
fn name_what_is_in_a_loop_or_function_may_not_be_evaluated() {
    let system = actions(
        r"
            on ask (a, _)
              let xs = {a}
              let ys = each x in xs => {x + uid self; uid self}
              let sum = fold x = 0 for _ in [a] => x + uid self
              let later = (fn x => x + uid self : Int -> Int)
              send out (later sum) to self
              for y in ys
                send out (y + uid self) to self
        ",
    );
    check_pass(
        COMMON_SUBEXPRESSIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, _)
            let xs = {a}
            let ys = each x in xs => {x + uid self; uid self}
            let sum = fold x.2 = 0 for _ in [a] => x.2 + uid self
            let later = (fn x.3 => x.3 + uid self : Int -> Int)
            send out (later sum) to self
            for y in ys
              send out (y + uid self) to self
    "#]],
    );
}

#[test]
fn name_an_argument_is_known_before_its_application_is_named() {
    let system = actions(
        r"
            on ask (a, _)
              send out a to self
              let l = self
              send out (uid l) to self
              send out (uid l) to self
        ",
    );
    check_pass(
        COMMON_SUBEXPRESSIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, _)
            send out a to self
            let l = self
            let uid_l = uid l
            send out uid_l to self
            send out uid_l to self
    "#]],
    );
}

#[test]
fn order_updates_go_behind_what_reads_the_old_value() {
    let system = actions(
        r"
            on ask (a, b)
              count := count + a
              if b > 0
                ring := (b, true)
              send out count to self
              let (epoch, _) = ring
              send out epoch to self
        ",
    );
    check_pass(
        ORDER,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            send out count to self
            let (epoch, _) = ring
            send out epoch to self
            count := count + a
            if b > 0
              ring := (b, true)
    "#]],
    );
}

#[test]
fn order_updates_stay_before_what_reads_the_new_value() {
    let system = actions(
        r"
            on ask (a, b)
              count := a
              send out b to self
              send out (after count) to self
              send out count to self
        ",
    );
    check_pass(
        ORDER,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            send out b to self
            count := a
            send out (after count) to self
            send out count to self
    "#]],
    );
}

/// Within an action, only the test whether a group has machines can change its result.
const ASKING: &str = r"
        machine main where true
          variable count : Int = 0
          group children of child
          group others of child

          on ask _
            if childless children
              spawn child () in children
            if childless children
              count := 1
            spawn child () in others
            spawn child () in children
            step children
            if childless others
              send out 1 to self
            if childless others
              spawn child () in others

        machine child where true
          on ask _
            stop
    ";

#[test]
fn join_conditions_that_ask_for_machines_stay_apart_if_there_may_be_others() {
    check_pass(
        JOIN,
        machines(ASKING),
        &expect![[r#"
        machine main where true
          variable count : Int = 0
          group children of child
          group others of child

          on ask _
            if childless children
              spawn child () in children
            if childless children
              count := 1
            spawn child () in others
            spawn child () in children
            step children
            if childless others
              send out 1 to self
              spawn child () in others

        machine child where true

          on ask _
            stop
    "#]],
    );
}

#[test]
fn order_updates_that_ask_for_machines_stay_before_what_may_change_that() {
    check_pass(
        ORDER,
        machines(ASKING),
        &expect![[r#"
        machine main where true
          variable count : Int = 0
          group children of child
          group others of child

          on ask _
            if childless children
              spawn child () in children
            spawn child () in others
            if childless children
              count := 1
            spawn child () in children
            step children
            if childless others
              send out 1 to self
            if childless others
              spawn child () in others

        machine child where true

          on ask _
            stop
    "#]],
    );
}

#[test]
fn all_passes_and_none() {
    let text = "  on ask (a, b)
    count := a
    let unread = b
    send out count to self";
    let mut system = actions(text);
    let before = system.clone();
    simplify(&mut system, &Passes::NONE);
    assert_eq!(system, before);
    simplify(&mut system, &Passes::ALL);
    expect![[r#"
        machine small where true
          variable count : Int = 0

          on ask (a, _)
            send out count to self
            count := a
    "#]]
    .assert_eq(&shown(&system));
}
