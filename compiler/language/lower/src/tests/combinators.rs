//! The other combinators: the code that each generates in actions.

use expect_test::expect;

use super::kit::check_ir;

/// Lowers a program that sends the values of a class of integers.
fn check(class: &str, expected: &expect_test::Expect) {
    check_ir(&format!(r"class X = {class} ;; main (\l.\x. {{ou'send l x}}) o X"), expected);
}

#[test]
fn prior_is_what_was_produced_last() {
    check(
        "Prior (a'base)",
        &expect![[r#"
        machine main where true
          variable last : Int Bag = {}

          on a body
            for x in last
              send ou x to self
            last := {body}

          on other
            for x in last
              send ou x to self

          only a affects last
          only a, other sends ou
    "#]],
    );
}

#[test]
fn skip_leaves_out_the_first_event() {
    check(
        "Skip (a'base)",
        &expect![[r#"
        machine main where true

          on a body
            if !(first)
              send ou body to self

          only a sends ou
    "#]],
    );
}

#[test]
fn a_default_stands_where_nothing_is_produced() {
    check(
        r"a'base ? (\l. {p})",
        &expect![[r#"
        machine main where true

          on a body
            send ou body to self

          on other
            send ou p to self

          only a, other sends ou
    "#]],
    );
    check(
        r"a'base ?? ((\l.\(n, _). {n}) o b'base)",
        &expect![[r#"
        machine main where true

          on a body
            send ou body to self

          on b (n, _)
            send ou n to self

          only a, b sends ou
    "#]],
    );
}

#[test]
fn output_is_said_once() {
    check(
        r"Output (\l. {p; 2})",
        &expect![[r#"
        machine main where true

          on other
            if first
              send ou p to self
              send ou 2 to self
            stop

          only other sends ou
    "#]],
    );
}

#[test]
fn a_class_may_use_what_it_produced() {
    check(
        r"(\l.\x.\s. {x + s}) o (a'base, Prior (self) ? {0})",
        &expect![[r#"
        machine main where true
          variable last : Int Bag = {}

          on a body
            let all = if null last then {body + 0} else each s in last => {body + s}
            for x in all
              send ou x to self
            if !(null all)
              last := all

          only a affects last
          only a sends ou
    "#]],
    );
}

#[test]
fn bags_are_passed_whole() {
    check(
        r"(\l.\xs. if xs = ({} : Int Bag) then {0} else xs) O (a'base)",
        &expect![[r#"
            machine main where true

              on a body
                send ou body to self

              on other
                send ou 0 to self

              only a, other sends ou
        "#]],
    );
}

#[test]
fn a_signed_message_is_one_that_is_authentic() {
    check(
        "a'verify",
        &expect![[r#"
        machine main where true

          on a body
            if authentic
              send ou body to self

          only a sends ou
    "#]],
    );
    check_ir(
        r"main (\l.\x. {ou'sign l x}) o a'base",
        &expect![[r#"
        machine main where true

          on a body
            sign ou body to self

          only a sends ou
    "#]],
    );
}

/// Classes are shared only if their types are equal, too, even if their texts are.
#[test]
fn a_class_of_any_type_is_one_for_each() {
    let text = r"class None = Output (\l. let f x = {} in f ls) ;;
        main (\l.\x.\(_, _).\(t, _, n). if t then {ou'send l (x + n)} else {}) o (a'base, None, None)";
    super::kit::try_lower(text).expect("each use has its own type");
}
