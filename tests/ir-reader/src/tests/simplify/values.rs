//! Passes that simplify what actions compute.

use expect_test::expect;

use crate::tests::kit::*;

#[test]
fn conditions_have_few_negations() {
    let system = actions(
        r"
            on ask (a, b)
              if !(!(a > b) & !(b > 1))
                send out 1 to self
              if !(a = b or !(true) or !(first))
                send out 2 to self
              if !(a > b & first)
                send out 3 to self
              if a / b > 1 & false
                send out 4 to self
              if true
                let c = a
                send out c to self
              if false
                stop
              else
                let c = b
                send out (if !(false) then c else a) to self
        ",
    );
    check_pass(
        CONDITIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            if a > b or b > 1
              send out 1 to self
            if a <> b & first
              send out 2 to self
            if !(a > b & first)
              send out 3 to self
            if a / b > 1 & false
              send out 4 to self
            let c = a
            send out c to self
            let c.2 = b
            send out c.2 to self
    "#]],
    );
}

#[test]
fn loops_over_what_is_made_for_them_are_none() {
    let system = actions(
        r"
            on ask (a, b)
              let xs = {a; b}
              for x in each y in xs => if y > 0 then {y; y} else {}
                send out x to self
              for x in {a}
                send out x to self
              for x in ({} : Int Bag)
                send out x to self
              let ys = bag-elements (if a > 0 then {a} else {})
              for y in ys
                send out y to self
              for x in each y in xs => {1 / y}
                send out x to self
              let z = a
              send out (z + z) to self
        ",
    );
    check_pass(
        LOOPS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let xs = {a; b}
            for y in xs
              if y > 0
                for x in {y; y}
                  send out x to self
            send out a to self
            if a > 0
              send out a to self
            for x.4 in each y.3 in xs => {1 / y.3}
              send out x.4 to self
            send out (a + a) to self
    "#]],
    );
}

#[test]
fn updates_set_only_what_changes() {
    let system = actions(
        r"
            on ask (a, b)
              let (epoch, voted) = ring
              ring := if a > epoch then (a, false) else (epoch, voted)
              count := let c = a + b in case [c] of [] => count of x . _ => x
        ",
    );
    check_pass(
        UPDATES,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let (epoch, voted) = ring
            if a > epoch
              ring := (a, false)
            let c = a + b
            case [c]
            of []
            of x . _
              count := x
    "#]],
    );
}

#[test]
fn reuse_what_is_defined_before() {
    let system = actions(
        r"
            on ask (a, b)
              let (epoch, _) = ring
              let sum = a + b
              if epoch > 0
                let (e, v) = ring
                let again = a + b
                if v
                  send out (e + again) to self
              let (f, g) = ring
              if g
                send out (f + sum) to self
        ",
    );
    check_pass(
        COMMON_DEFINITIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let (epoch, v.2) = ring
            let sum = a + b
            if epoch > 0
              if v.2
                send out (epoch + sum) to self
            if v.2
              send out (epoch + sum) to self
    "#]],
    );
}

#[test]
fn single_states_need_no_bags() {
    let system = machines(
        r"
            machine m where true
              variable one : Int Bag = {1}
              variable also : Int Bag = {2}
              variable many : Int Bag = {1}

              on ask (a, b)
                one := each x in one => if x > a then {x + b} else {a}
                also := one
                many := many ++ {a}
                for x in after one
                  send out x to self
        ",
    );
    check_pass(
        SINGLE,
        system,
        &expect![[r#"
        machine m where true
          variable one : Int = 1
          variable also : Int = 2
          variable many : Int Bag = {1}

          on ask (a, b)
            one := let x = one in if x > a then x + b else a
            also := one
            many := many ++ {a}
            for x.2 in {after one}
              send out x.2 to self
    "#]],
    );
}

#[test]
fn fields_have_the_names_that_patterns_give_them() {
    let system = machines(
        r"
            machine m where true
              variable agreed : Int * Int * Int = (1, 2, 3)
              variable apart : Int * Int = (1, 2)
              variable whole : Int * Int = (1, 2)

              on ask _
                let (low, part, _) = agreed
                let (x, _) = apart
                send out (low + x + part) to self

              on sum _
                let (low, _, high) = after agreed
                let (y, z) = apart
                send out (low + high + y + z) to self
        ",
    );
    check_pass(
        FIELDS,
        system,
        &expect![[r#"
        machine m where true
          variable agreed : (low : Int, part2 : Int, high : Int) = (1, 2, 3)
          variable apart : (part1 : Int, z : Int) = (1, 2)
          variable whole : Int * Int = (1, 2)

          on ask _
            let (low, part, _) = agreed
            let (x, _) = apart
            send out (low + x + part) to self

          on sum _
            let (low, _, high) = after agreed
            let (y, z) = apart
            send out (low + high + y + z) to self
    "#]],
    );
}

#[test]
fn reuse_no_answer_that_may_have_changed() {
    let system = machines(
        r"
            machine main where true
              group children of child

              on ask _
                let before = childless children
                spawn child () in children
                let after-it = childless children
                if before & !after-it
                  send out 1 to self

            machine child where true
        ",
    );
    check_pass(
        COMMON_DEFINITIONS,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask _
            let before = childless children
            spawn child () in children
            let after-it = childless children
            if before & !(after-it)
              send out 1 to self

        machine child where true
    "#]],
    );
}

#[test]
fn what_is_only_taken_apart_needs_no_name() {
    let system = actions(
        r"
            on ask (a, b)
              for pair in {(a, b); (b, a)}
                let (c, d) = pair
                send out (c + d) to self
              for pair in {(a, b)}
                let (c, _) = pair
                send note c to (if pair = (b, a) then self else self)
              let sum = fold n = 0 for pair in [(a, b)] => let (c, d) = pair in n + c * d
              let told = (0, self, message out sum)
              perform told
              let later = (5, self, message out sum)
              perform later
        ",
    );
    check_pass(
        OPEN,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            for (c, d) in {(a, b); (b, a)}
              send out (c + d) to self
            for pair.2 in {(a, b)}
              let (c.2, _) = pair.2
              send note c.2 to if pair.2 = (b, a) then self else self
            let sum = fold n = 0 for (c.3, d.2) in [(a, b)] => n + c.3 * d.2
            send out sum to self
            let later = (5, self, message out sum)
            perform later
    "#]],
    );
}
