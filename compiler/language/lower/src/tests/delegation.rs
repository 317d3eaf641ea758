//! Sub-processes: the machines that a machine spawns, how long they live, and how they are found.

use expect_test::expect;

use super::kit::check_ir;

#[test]
fn a_sub_process_is_a_machine_with_arguments() {
    check_ir(
        r"class Wait n = (\l.\x. if x = n then {ou'send l x} else {}) o a'base ;;
          main b'base >>= (\(n, _). Wait n)",
        &expect![[r#"
            machine main where true
              group children of Wait

              on a _
                step children

              on b (n, _)
                spawn Wait (n) in children


            machine Wait (n : Int) where true

              on a body only if n = body
                if body = n
                  send ou body to self

              only a sends ou
        "#]],
    );
}

#[test]
fn one_that_is_over_stops() {
    check_ir(
        r"class Wait n = Once ((\l.\x. if x = n then {ou'send l x} else {}) o a'base) ;;
          main b'base >>= (\(n, _). Wait n)",
        &expect![[r#"
            machine main where true
              group children of Wait

              on a _
                step children

              on b (n, _)
                spawn Wait (n) in children


            machine Wait (n : Int) where true

              on a body only if n = body
                if body = n
                  stop
                  send ou body to self

              only a sends ou
        "#]],
    );
}

#[test]
fn one_that_is_ended_stops() {
    check_ir(
        r"class Wait n = ((\l.\x. {ou'send l (x + n)}) o a'base) until b'base ;;
          main b'base >>= (\(n, _). Wait n)",
        &expect![[r#"
            machine main where true
              group children of Wait

              on a _
                step children

              on b (n, _)
                spawn Wait (n) in children
                step children


            machine Wait (n : Int) where true

              on a body
                send ou (body + n) to self

              on b _
                stop

              only a sends ou
        "#]],
    );
    check_ir(
        r"main b'base >>= (\(n, _). Output (\l. {ou'send l n}))",
        &expect![[r#"
        machine main where true
          group children of part

          on b (n, _)
            spawn part (n) in children
            step children


        machine part (n : Int) where true

          on b _
            if first
              send ou n to self
            stop

          on other
            stop

          only b sends ou
    "#]],
    );
}

#[test]
fn what_sub_processes_produce_may_be_used() {
    check_ir(
        r"class Sum n = (\l.\x. {x + n}) o a'base ;;
          class All = b'base >>= (\(n, _). Sum n) ;;
          main (\l.\x. {ou'send l x}) o All",
        &expect![[r#"
            machine main where true
              group All of Sum

              on a _
                let yielded = step All
                for x in yielded
                  send ou x to self

              on b (n, _)
                spawn Sum (n) in All

              only a sends ou

            machine Sum (n : Int) yields Int where true

              on a body
                yield body + n

        "#]],
    );
}

#[test]
fn sub_processes_have_sub_processes() {
    check_ir(
        r"class Inner (m, n) = Once ((\l.\x. if x = m then {ou'send l n} else {}) o a'base) ;;
          class Outer m = a'base >>= (\n. Inner (m, n)) ;;
          main b'base >>= (\(n, _). Outer n)",
        &expect![[r#"
            machine main where true
              group children of Outer

              on a _
                step children

              on b (n, _)
                spawn Outer (n) in children


            machine Outer (m : Int) where true
              group Outer of Inner

              on a body
                spawn Inner (m, body) in Outer
                step Outer


            machine Inner (m : Int, n : Int) where true

              on a body only if m = body
                if body = m
                  stop
                  send ou n to self

              only a sends ou
        "#]],
    );
}

#[test]
fn the_same_sub_process_is_one_machine_however_often_it_is_written() {
    check_ir(
        r"class Wait n = (\l.\x. if x = n then {ou'send l x} else {}) o a'base ;;
          main (b'base >>= (\(n, _). Wait n)) || (a'base >>= Wait)",
        &expect![[r#"
            machine main where true
              group children of Wait
              group Wait of Wait

              on a body
                spawn Wait (body) in Wait
                step children
                step Wait

              on b (n, _)
                spawn Wait (n) in children


            machine Wait (n : Int) where true

              on a body only if n = body
                if body = n
                  send ou body to self

              only a sends ou
        "#]],
    );
}

/// `Equal` spawns with its own argument, and so passes the key of `Wait` on. `Greater` does not.
#[test]
fn a_key_passes_through_a_value_that_equals_an_argument() {
    check_ir(
        r"class Wait n = (\l.\x. if x = n then {ou'send l x} else {}) o a'base ;;
          class Equal n = ((\l.\(x, _). if x = n then {x} else {}) o b'base) >>= Wait ;;
          class Greater n = ((\l.\(x, _). if x > n then {x} else {}) o b'base) >>= Wait ;;
          main (a'base >>= Equal) || (a'base >>= Greater)",
        &expect![[r#"
            machine main where true
              group Equal of Equal
              group Greater of Greater

              on a body
                spawn Equal (body) in Equal
                spawn Greater (body) in Greater
                step Equal
                step Greater

              on b _
                step Equal
                step Greater


            machine Equal (n : Int) where true
              group Equal of Wait

              on a body only if n = body
                step Equal

              on b (x, _) only if n = x
                if x = n
                  spawn Wait (x) in Equal


            machine Wait (n : Int) where true

              on a body only if n = body
                if body = n
                  send ou body to self

              only a sends ou

            machine Greater (n : Int) where true
              group Greater of Wait

              on a _
                step Greater

              on b (x, _)
                if x > n
                  spawn Wait (x) in Greater

        "#]],
    );
}

#[test]
fn a_recursive_class_starts_more_of_itself() {
    check_ir(
        r"classrec Grow n = ((\l.\x. {ou'send l (x + n)}) o a'base)
            || ((\l.\(m, _). {m + n}) o b'base) >>= Grow ;;
          main Grow 0",
        &expect![[r#"
            machine main where true
              group Grow of Grow
              group Grow2 of Grow2

              on a _
                if first
                  spawn Grow (0) in Grow
                  spawn Grow2 (0) in Grow2
                step Grow
                if childless Grow & childless Grow2
                  stop

              on b _
                if first
                  spawn Grow (0) in Grow
                  spawn Grow2 (0) in Grow2
                let yielded = step Grow2
                for n in yielded
                  spawn Grow (n) in Grow
                  spawn Grow2 (n) in Grow2
                let yielded.2 = step Grow2
                if childless Grow & childless Grow2
                  stop

              on other
                if first
                  spawn Grow (0) in Grow
                  spawn Grow2 (0) in Grow2
                if childless Grow & childless Grow2
                  stop


            machine Grow (n : Int) where true

              on a body
                send ou (body + n) to self

              only a sends ou

            machine Grow2 (n : Int) yields Int where true

              on b (m, _)
                let part = m + n
                if !(first)
                  yield part

        "#]],
    );
}

#[test]
fn a_class_that_a_parameter_chooses_is_chosen_where_it_is_installed() {
    check_ir(
        r"class X = OnLoc (\l. if l = c then a'base else (\l.\(n, _). {n}) o b'base) ;;
          main (\l.\x. {ou'send l x}) o X",
        &expect![[r#"
            machine main where true
              variable part : Bool = self = c

              on a body
                if part
                  send ou body to self

              on b (n, _)
                if !(part)
                  send ou n to self

              nothing affects part
              only a, b sends ou
        "#]],
    );
}

#[test]
fn a_class_at_locations_is_nowhere_else() {
    check_ir(
        r"class Sum = State (\l. p / 2, \l.\x.\s. s + x, a'base) ;;
          main (((\l.\x.\s. {ou'send l s}) o (a'base, Sum)) @ ls) || ((\l.\(n, _). {ou'send l n}) o b'base)",
        &expect![[r#"
            machine main where true
              variable Sum : Int = if ls contains self then p / 2 else 0

              on a body
                if ls contains self
                  Sum := Sum + body
                  send ou (after Sum) to self

              on b (n, _)
                send ou n to self

              only a affects Sum
              only a, b sends ou
        "#]],
    );
}

#[test]
fn one_that_ends_with_what_it_produces_itself_is_evaluated_in_place() {
    check_ir(
        r"class Both n = class Judge = (\l.\x. if x = n then ou'broadcast ls x else {}) o a'base
            in (((\l.\(x, _). {ou'send l x}) o b'base) || Judge) until Judge ;;
          main b'base >>= (\(n, _). Both n)",
        &expect![[r#"
            machine main where true
              group children of Both

              on a _
                step children

              on b (n, _)
                spawn Both (n) in children
                step children


            machine Both (n : Int) where true

              on a body only if n = body
                if body = n
                  if !(null ls)
                    stop
                  for to in ls
                    send ou body to to

              on b (x, _)
                send ou x to self

              only a, b sends ou
        "#]],
    );
}

#[test]
fn a_sub_process_starts_although_a_class_that_it_never_evaluates_has_no_first_state() {
    check_ir(
        r"
class Kept = State (\l. 1 / 0, \l.\n.\old. n, a'base) ;;
class Here = State (\l. 0, \l.\n.\old. n, a'base) @ ls ;;
main a'base >>= (\n. ((\l.\n. {ou'send c n}) o a'base) || ((\l.\kept.\_. {ou'send c kept}) o (Kept, Here)))",
        &expect![[r#"
            machine main where true
              group children of part

              on a _
                spawn part () in children
                step children

              on other
                step children


            machine part where true
              variable Kept : Int = if ls contains self then 1 / 0 else 0
              variable Here : Int = 0

              on a body
                send ou body to c
                if ls contains self
                  Kept := body
                  send ou (after Kept) to c
                  Here := body

              on other
                if ls contains self
                  send ou (after Kept) to c

              only a affects Kept
              only a affects Here
              only a, other sends ou
        "#]],
    );
}
