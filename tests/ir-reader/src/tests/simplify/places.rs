//! Passes that move computations to where engines need them.

use expect_test::expect;

use crate::tests::kit::*;

#[test]
fn ask_a_question_where_its_only_answer_is_read() {
    let system = actions(
        r"
            on ask (a, b)
              let once = a > count
              let twice = a > b
              let inner = b = a
              let outer = inner & first
              let risky = 1 / a > 1
              if once
                send out 1 to self
              if twice
                send out 2 to self
              if twice or outer
                send out 3 to self
              if risky
                send out 4 to self
        ",
    );
    check_pass(
        INLINE_CONDITIONS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            let once = a > count
            let twice = a > b
            let inner = b = a
            let outer = b = a & first
            let risky = 1 / a > 1
            if a > count
              send out 1 to self
            if twice
              send out 2 to self
            if twice or b = a & first
              send out 3 to self
            if risky
              send out 4 to self
    "#]],
    );
}

#[test]
fn ask_for_what_changes_where_it_is_asked() {
    let system = machines(
        r"
            machine main where true
              variable count : Int = 0
              group children of child

              on ask (a, _)
                let idle = childless children
                spawn child () in children
                if idle
                  send out 1 to self
                count := a
                let grown = after count > a
                if grown
                  send out 2 to self

            machine child where true
              on ask _
                stop
        ",
    );
    check_pass(
        INLINE_CONDITIONS,
        system,
        &expect![[r#"
        machine main where true
          variable count : Int = 0
          group children of child

          on ask (a, _)
            let idle = childless children
            spawn child () in children
            if idle
              send out 1 to self
            count := a
            let grown = after count > a
            if grown
              send out 2 to self

        machine child where true

          on ask _
            stop
    "#]],
    );
}

/// A machine whose state is a list and a map.
fn collecting(body: &str) -> evc_ir::System {
    machines(&format!(
        "machine small where true
  variable xs : Int List = []
  variable ages : (Int, Int) Map = map-empty()

  on ask (a, b)
{body}"
    ))
}

#[test]
fn sink_a_change_to_where_the_state_becomes_it() {
    let system = collecting(
        "    let more = a . xs
    let older = map-put(a, b, ages)
    let fewer = map-remove(a, ages)
    if a > b
      xs := more
      ages := older
    else
      ages := fewer",
    );
    check_pass(
        SINK,
        system,
        &expect![[r#"
        machine small where true
          variable xs : Int List = []
          variable ages : (Int, Int) Map = map-empty()

          on ask (a, b)
            let more = a . xs
            let older = map-put(a, b, ages)
            let fewer = map-remove(a, ages)
            if a > b
              xs := a . xs
              ages := map-put(a, b, ages)
            else
              ages := map-remove(a, ages)
    "#]],
    );
}

#[test]
fn sink_nothing_that_is_read_twice_on_a_path_in_a_loop_or_may_fault() {
    let system = collecting(
        "    let twice = a . xs
    let looped = b . xs
    let risky = (a / b) . xs
    let larger = map-put(a, b, ages)
    if a > b
      send out (length(twice)) to self
    for _ in [1; 2]
      send out (length(looped)) to self
    send out (fold n = 0 for _ in [1; 2] => n + map-size(larger)) to self
    if b > 1
      xs := twice
    else
      xs := risky",
    );
    check_pass(
        SINK,
        system,
        &expect![[r#"
        machine small where true
          variable xs : Int List = []
          variable ages : (Int, Int) Map = map-empty()

          on ask (a, b)
            let twice = a . xs
            let looped = b . xs
            let risky = a / b . xs
            let larger = map-put(a, b, ages)
            if a > b
              send out length(twice) to self
            for _ in [1; 2]
              send out length(looped) to self
            send out (fold n = 0 for _ in [1; 2] => n + map-size(larger)) to self
            if b > 1
              xs := twice
            else
              xs := risky
    "#]],
    );
}

#[test]
fn early_what_may_fault_for_certain_goes_before_the_first_change() {
    let system = actions(
        r"
            on ask (a, b)
              send out a to self
              count := a
              send out (a + b) to self
              ring := (a + b, a / 2 > 1)
              if a * b > 1
                send out (a - b) to self
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            send out a to self
            let value.2 = a * b
            let value = a + b
            count := a
            send out value to self
            ring := (value, a / 2 > 1)
            if value.2 > 1
              send out (a - b) to self
    "#]],
    );
}

#[test]
fn early_nothing_that_may_not_be_evaluated_or_depends_on_the_change() {
    let system = actions(
        r"
            on ask (a, b)
              count := a
              send out (after count + 1) to self
              if a > 1 & 1 / a > 0
                send out (a + b) to self
              for x in [a; b]
                send out (x + a) to self
              let c = count
              send out (c + a) to self
              send out (length(each x in [a; b] => [x + 1])) to self
              let later = (fn x => x + a : Int -> Int)
              let d = if b > 0 then b - 1 else a
              send out (later d) to self
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0
          variable ring : (epoch : Int, voted : Bool) = (1, false)

          on ask (a, b)
            count := a
            send out (after count + 1) to self
            if a > 1 & 1 / a > 0
              send out (a + b) to self
            for x in [a; b]
              send out (x + a) to self
            let c = count
            send out (c + a) to self
            send out length(each x.2 in [a; b] => [x.2 + 1]) to self
            let later = (fn x.3 => x.3 + a : Int -> Int)
            let d = if b > 0 then b - 1 else a
            send out (later d) to self
    "#]],
    );
}

#[test]
fn early_before_machines_are_stepped_but_not_what_they_yield() {
    let system = machines(
        r"
            machine main where true
              group children of child

              on ask (a, b)
                spawn child () in children
                let heard = step children
                send out (a + b) to self
                for x in heard
                  send out x to self
                send out (length(bag-elements heard) * a) to self

            machine child yields Int where true
              on ask (a, _)
                yield a
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, b)
            spawn child () in children
            let value = a + b
            let heard = step children
            send out value to self
            for x in heard
              send out x to self
            send out (length(bag-elements heard) * a) to self

        machine child yields Int where true

          on ask (a, _)
            yield a
    "#]],
    );
}

#[test]
fn early_a_state_that_a_function_computes_is_computed_whole() {
    let system = machines(
        r"
            function next(n : Int, by : Int) : Int = if by = 0 then n else next(n + 1, by - 1)

            machine small where true
              variable seen : Int = 0
              variable count : Int = 0

              on ask (a, b)
                seen := a
                if a > 0
                  count := next(count, b)

              on sum _
                count := 1
                if after count > 0
                  seen := next(seen, 1)
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine small where true
          variable seen : Int = 0
          variable count : Int = 0

          on ask (a, b)
            let count.2 = if a > 0 then next(count, b) else count
            seen := a
            count := count.2

          on sum _
            count := 1
            if after count > 0
              seen := next(seen, 1)
    "#]],
    );
}

#[test]
fn early_components_that_no_function_computes_change_in_place() {
    let system = machines(
        r"
            function next(n : Int, by : Int) : Int = if by = 0 then n else next(n + 1, by - 1)

            machine small where true
              variable seen : Int = 0
              variable log : Int * (Int, Int) Map = (0, map-empty())

              on ask (a, b)
                let (count, all) = log
                seen := a
                log := (next(count, b), map-put(a, b, all))
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine small where true
          variable seen : Int = 0
          variable log : Int * (Int, Int) Map = (0, map-empty())

          on ask (a, b)
            let (count, all) = log
            let log.2 = next(count, b)
            seen := a
            log := (log.2, map-put(a, b, all))
    "#]],
    );
}

#[test]
fn early_components_change_in_place_under_a_condition_too() {
    let system = machines(
        r"
            function next(n : Int, by : Int) : Int = if by = 0 then n else next(n + 1, by - 1)

            machine small where true
              variable seen : Int = 0
              variable log : Int * (Int, Int) Map = (0, map-empty())

              on ask (a, b)
                let (count, all) = log
                seen := a
                if a > 0
                  log := (next(count, b), map-put(a, b, all))
        ",
    );
    check_pass(
        HOIST_FAULTS,
        system,
        &expect![[r#"
        machine small where true
          variable seen : Int = 0
          variable log : Int * (Int, Int) Map = (0, map-empty())

          on ask (a, b)
            let (count, all) = log
            let log.2 = if a > 0 then next(count, b) else count
            seen := a
            if a > 0
              log := (log.2, map-put(a, b, all))
    "#]],
    );
}

#[test]
fn order_names_of_the_new_state_go_where_they_are_read() {
    let system = actions(
        r"
            on ask (a, b)
              count := a
              let new = after count
              send out b to self
              send out new to self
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
            let new = after count
            send out new to self
    "#]],
    );
}

#[test]
fn name_whether_a_key_is_in_a_map() {
    let system = machines(
        r"
            machine small where true
              variable log : (Int, Int) Map = map-empty()

              on ask (a, b)
                let known = log
                if !(isl map-find(a, known))
                  send out a to self
                if b > 0 & isl map-find(a, known)
                  send out b to self
        ",
    );
    check_pass(
        COMMON_SUBEXPRESSIONS,
        system,
        &expect![[r#"
        machine small where true
          variable log : (Int, Int) Map = map-empty()

          on ask (a, b)
            let known = log
            let a_in_known = isl map-find(a, known)
            if !(a_in_known)
              send out a to self
            if b > 0 & a_in_known
              send out b to self
    "#]],
    );
}

#[test]
fn conditions_being_in_two_bags_together_is_being_in_one_of_them() {
    let system = actions(
        r"
            on ask (a, b)
              if ({a} ++ {b; 1}) contains b
                send out b to self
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
            if b = a or {b; 1} contains b
              send out b to self
    "#]],
    );
}
