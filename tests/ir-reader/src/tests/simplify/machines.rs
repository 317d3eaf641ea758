//! Passes that analyse the system as a whole.

use expect_test::expect;

use crate::tests::kit::*;

#[test]
fn unused_machines_variables_and_arguments_go() {
    let system = machines(
        r"
            machine gone where true
              on ask _
                send out 0 to self

            machine child (kept : Int, gone : Int) where true
              variable idle : Int = 0
              variable risky : Int = 1 / kept

              on ask (a, _)
                if a = kept
                  send out a to self

            machine main where true
              group children of child, gone

              on ask (a, b)
                spawn child (a, b) in children
                step children
        ",
    );
    let mut system = system;
    system.root = evc_ir::MachineId(2);
    check_pass(
        UNUSED,
        system,
        &expect![[r#"
        machine child (kept : Int) where true
          variable risky : Int = 1 / kept

          on ask (a, _)
            if a = kept
              send out a to self

        machine main where true
          group children of child

          on ask (a, b)
            spawn child (a) in children
            step children
    "#]],
    );
}

#[test]
fn unused_steps_of_machines_that_do_nothing_then_go() {
    let system = machines(
        r"
            machine main where true
              group children of child

              on ask (a, _)
                spawn child (a) in children
                step children

              on sum _
                step children
                send out 1 to self

              on other
                step children

            machine child (key : Int) where true
              on ask (a, _)
                if a = key
                  send out a to self
        ",
    );
    check_pass(
        UNUSED,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, _)
            spawn child (a) in children
            step children

          on sum _
            send out 1 to self

        machine child (key : Int) where true

          on ask (a, _)
            if a = key
              send out a to self
    "#]],
    );
}

#[test]
fn unused_what_idle_machines_yield_is_nothing() {
    let system = machines(
        r"
            machine main where true
              group children of child

              on ask (a, _)
                spawn child (a) in children
                let heard = step children
                for x in heard
                  send out x to self

              on sum _
                let heard = step children
                for x in heard
                  send out x to self

            machine child (key : Int) yields Int where true
              on ask (a, _)
                if a = key
                  yield a
        ",
    );
    check_pass(
        UNUSED,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, _)
            spawn child (a) in children
            let heard = step children
            for x in heard
              send out x to self

          on sum _
            let heard = ({} : Int Bag)
            for x in heard
              send out x to self

        machine child (key : Int) yields Int where true

          on ask (a, _)
            if a = key
              yield a
    "#]],
    );
}

#[test]
fn unused_an_action_that_does_what_is_done_anyway_goes() {
    let system = actions(
        r"
            on ask _
              count := 1

            on sum _ when count > 0
              count := 1

            on note _
              count := 2

            on other
              count := 1
        ",
    );
    check_pass(
        UNUSED,
        system,
        &expect![[r#"
        machine small where true
          variable count : Int = 0

          on sum _ when count > 0
            count := 1

          on note _
            count := 2

          on other
            count := 1
    "#]],
    );
}

#[test]
fn unused_is_no_variable_that_only_offers_read() {
    let system = actions(
        r"
            on ask _

            on sum _ when 1 / count > 0

            on note n
              ring := (n, true)

            offering
              if count > 0
                send tick 1 to self
        ",
    );
    check_pass(
        UNUSED,
        system,
        &expect![[r#"
            machine small where true
              variable count : Int = 0
              variable ring : (epoch : Int, voted : Bool) = (1, false)

              on sum _ when 1 / count > 0

              on note n
                ring := (n, true)

              offering
                if count > 0
                  send tick 1 to self
        "#]],
    );
}

/// A spawned machine with an action.
fn child(action: &str) -> evc_ir::System {
    machines(&format!(
        "machine main where true
  group children of child

  on ask (a, b)
    spawn child (a, b, {{}}) in children
    step children

  on sum _
    step children

machine child (key : Int, other_key : Int, bag : Int Bag) where true
{action}"
    ))
}

#[test]
fn index_the_equalities_that_all_effects_depend_on() {
    let system = child(
        r"
            on ask (a, b)
              let c = b
              if a = key & other_key = c
                send out 1 to self
              if b > 0 & key = a
                send out 2 to self

            on sum _
              send out 1 to self
        ",
    );
    check_pass(
        INDEX,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, b)
            spawn child (a, b, {}) in children
            step children

          on sum _
            step children

        machine child (key : Int, other_key : Int, bag : Int Bag) where true

          on ask (a, b) only if key = a
            let c = b
            if a = key & other_key = c
              send out 1 to self
            if b > 0 & key = a
              send out 2 to self

          on sum _
            send out 1 to self
    "#]],
    );
}

#[test]
fn index_an_equality_in_a_negated_disjunction() {
    let system = child(
        r"
            on ask (a, b)
              if !(a <> key or b = other_key or b <= 0)
                send out 1 to self
        ",
    );
    check_pass(
        INDEX,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, b)
            spawn child (a, b, {}) in children
            step children

          on sum _
            step children

        machine child (key : Int, other_key : Int, bag : Int Bag) where true

          on ask (a, b) only if key = a
            if !(a <> key or b = other_key or b <= 0)
              send out 1 to self
    "#]],
    );
}

#[test]
fn index_no_key_where_something_happens_anyway_or_may_fault() {
    let bodies = [
        "    if a = key\n      send out 1 to self\n    send out 2 to self",
        "    if a = key\n      send out 1 to self\n    else\n      send out 2 to self",
        "    let c = 1 / b\n    if a = key\n      send out c to self",
        "    if 1 / b = 1 & a = key\n      send out b to self",
        "    if key = 1 / a\n      send out b to self",
        "    if bag = {a}\n      send out b to self",
    ];
    for body in bodies {
        let mut system = child(&format!("  on ask (a, b)\n{body}"));
        INDEX.run(&mut system);
        let action = &system.machines[1].actions[0];
        assert_eq!(action.key, [], "{body}");
    }
}

/// A machine that is spawned with a key, and machines of a group that it spawns.
fn nested(child: &str, grandchild: &str) -> evc_ir::System {
    machines(&format!(
        "machine main where true
  group children of child

  on ask (a, _)
    spawn child (a, a) in children
    step children

machine child (key : Int, other_key : Int) where true
  variable last : Int = 0
  group more of grandchild

  on sum _
{child}
    step more

  on ask _
    step more

machine grandchild (parent : Int, n : Int) where true
  on ask (_, b)
{grandchild}"
    ))
}

#[test]
fn index_through_the_machines_of_a_group() {
    let system = nested(
        "    spawn grandchild (key, last) in more",
        "    if parent = b\n      send out n to self",
    );
    check_pass(
        INDEX,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, _)
            spawn child (a, a) in children
            step children

        machine child (key : Int, other_key : Int) where true
          variable last : Int = 0
          group more of grandchild

          on sum _
            spawn grandchild (key, last) in more
            step more

          on ask (_, b) only if key = b
            step more

        machine grandchild (parent : Int, n : Int) where true

          on ask (_, b) only if parent = b
            if parent = b
              send out n to self
    "#]],
    );
}

#[test]
fn index_no_key_through_machines_that_have_none_or_differ_in_it() {
    let asks = "    if parent = b\n      send out n to self";
    for (child, grandchild) in [
        ("    spawn grandchild (key, 1) in more", "    send out n to self"),
        ("    spawn grandchild (key, 1) in more", "    if n = b\n      send out n to self"),
        ("    spawn grandchild (last, 1) in more", asks),
        ("    spawn grandchild (key + 1, 1) in more", asks),
        (
            "    spawn grandchild (key, 1) in more\n    spawn grandchild (other_key, 1) in more",
            asks,
        ),
    ] {
        let mut system = nested(child, grandchild);
        INDEX.run(&mut system);
        let on_ask = &system.machines[1].actions[1];
        assert_eq!(on_ask.key, [], "{child}\n{grandchild}");
    }
}

#[test]
fn births_a_first_event_is_one_at_which_a_machine_is_spawned() {
    let system = machines(
        r"
            machine main where true
              group children of child
              group answering of other-child

              on ask _
                spawn child () in children
                spawn other-child () in answering
                step children
                step answering with message note 1

            machine child where true
              on ask _
                if first
                  send out 1 to self
              on sum _
                if first
                  send out 2 to self

            machine other-child where true
              on note _
                if first
                  send out 1 to self
        ",
    );
    check_pass(
        FIRST_EVENT,
        system,
        &expect![[r#"
            machine main where true
              group children of child
              group answering of other-child

              on ask _
                spawn child () in children
                spawn other-child () in answering
                step children
                step answering with message note 1

            machine child where true

              on ask _
                if first
                  send out 1 to self

              on sum _
                if false
                  send out 2 to self

            machine other-child where true

              on note _
                if first
                  send out 1 to self
        "#]],
    );
}

#[test]
fn constants_are_no_arguments() {
    let system = machines(
        r"
            machine main where true
              group children of child

              on ask (a, _)
                spawn child (1, a, 2) in children

              on sum _
                spawn child (1, 1, 3) in children

            machine child (same : Int, now : Int, differs : Int) where same > 0
              variable n : Int = same + now
              group more of child

              on ask _
                spawn child (same, now, differs) in more
                send out (same + differs) to self
        ",
    );
    check_pass(
        CONSTANTS,
        system,
        &expect![[r#"
        machine main where true
          group children of child

          on ask (a, _)
            spawn child (1, a, 2) in children

          on sum _
            spawn child (1, 1, 3) in children

        machine child (same : Int, now : Int, differs : Int) where 1 > 0
          variable n : Int = 1 + now
          group more of child

          on ask _
            spawn child (1, now, differs) in more
            send out (1 + differs) to self
    "#]],
    );
}

#[test]
fn merge_machines_that_differ_in_names_only() {
    let system = machines(
        r"
            machine main where true
              group children of child, twin, stranger

              on ask (a, _)
                spawn twin (a) in children
                spawn child (a) in children
                spawn stranger (a) in children

            machine child (a : Int) where true
              variable n : Int = a
              group more of child
              on ask (x, _)
                n := x
                spawn child (x) in more

            machine twin (b : Int) where true
              variable m : Int = b
              group others of twin
              on ask (y, _)
                m := y
                spawn twin (y) in others

            machine stranger (b : Int) where true
              variable m : Int = b
              group others of twin
              on ask (y, _)
                m := y + 1
                spawn twin (y) in others
        ",
    );
    check_pass(
        MERGE,
        system,
        &expect![[r#"
        machine main where true
          group children of child, stranger

          on ask (a, _)
            spawn child (a) in children
            spawn child (a) in children
            spawn stranger (a) in children

        machine child (a : Int) where true
          variable n : Int = a
          group more of child

          on ask (x, _)
            n := x
            spawn child (x) in more

        machine stranger (b : Int) where true
          variable m : Int = b
          group others of child

          on ask (y, _)
            m := y + 1
            spawn child (y) in others
    "#]],
    );
}
