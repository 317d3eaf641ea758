//! Errors in texts: all are reported at once, with their positions.

use expect_test::{Expect, expect};

use super::kit::HEAD;
use crate::parse;

/// Compares the errors in a text that follows the common declarations; lines count from 1 after
/// these.
fn check(text: &str, expected: &Expect) {
    let errors = parse(&format!("{HEAD}{text}")).expect_err("it is wrong");
    let before = HEAD.lines().count() as u32;
    let errors = errors.iter().map(|error| {
        let line = error.position.line - before;
        let column = error.position.column;
        format!("{line}:{column}: {}\n", error.message)
    });
    expected.assert_eq(&errors.collect::<String>());
}

#[test]
fn each_line_says_what_is_wrong_with_it() {
    check(
        "machine m where true
  variable n : Int = 0
  on ask (a, b
    send out a to self
  on sum _
    n := (1 + ]
    send out to self
    if n >
      stop x
    else
      let in = 1
    n = 2
    send out 1 to self
  off ask
parameters
",
        &expect![[r#"
            4:5: expected `)`, found `send`
            6:15: expected an expression, found `]`
            7:17: expected `to`, found `self`
            8:11: expected an expression, found the end of the line
            9:12: expected the end of the line, found `x`
            11:11: expected a pattern, found `in`: a name is `'in'`
            12:5: expected a statement, found `n`
            14:3: expected `variable`, `group`, `on`, `offering`, `only` or `nothing`, found `off`
            15:1: expected a declaration, found `parameters`
        "#]],
    );
}

#[test]
fn names_and_types_are_checked_in_all_of_the_text() {
    check(
        "machine m where limit
  variable n : Int = missing
  variable n : Form = 1
  group g of m, none
  on ask (a, b, c)
    n := a + true
    send lost 1 to self
    send out b to 1
    let x = q
    let y = x + 1
    let b = 1
  on sum body
    let (x, y) = body
    let l = []
    let m = if n = 1 then [] else {}
    case body
    of inl x
      send out x to self
    of inr x
      send out x to self
    case n
    of []
    of Point _
    spawn none () in h
    let z = length([1], [2])
    let f = Square ()
    let w = (fn x => x : Int)
    for x in n
      stop
  on ask _
    r := after n
",
        &expect![[r#"
            1:17: expected a value of type Bool, found one of type Int
            2:22: nothing has the name `missing` here
            3:12: a second variable of the name `n`
            3:16: there is no type `Form`
            3:23: expected a value of type Form, found one of type Int
            4:17: there is no machine `none`
            5:10: a tuple of 3 for a value of type Int * Int
            6:14: expected a value of type Int, found one of type Bool
            7:10: there is no message `lost`
            8:19: expected a value of type Loc, found one of type Int
            9:13: nothing has the name `q` here
            11:9: `b` is bound already
            13:9: a tuple of 2 for a value of type Int + Bool
            14:13: nothing says what type this has: write `(… : T)`
            15:13: nothing says what type this has: write `(… : T)`
            17:12: `x` is bound already
            19:12: `x` is bound already
            22:8: no value of type Form has this form
            23:8: no value of type Form has this form
            24:11: there is no machine `none`
            24:22: there is no group `h`
            25:13: the function `length` takes 1 argument
            26:13: nothing has the name `Square` here
            27:14: expected a value of type Int, found a function
            28:9: `x` is bound already
            28:14: expected a list or a bag, found a value of type Form
            31:5: there is no variable `r`
        "#]],
    );
}

#[test]
fn lines_are_indented_like_those_above_them() {
    check(
        "machine m where true
  on ask _
      stop
    stop
  on sum _
    stop
      stop
",
        &expect![[r#"
            4:5: this line is indented like none above it
            7:7: this line is indented like none above it
        "#]],
    );
}

#[test]
fn words_that_are_none() {
    check(
        "machine m where \"open = 'x\\q' # 99999999999999999999\n  on ask _ (* never closed\n",
        &expect![[r#"
            1:16: expected an expression, found the end of the line
            1:17: a character that begins no word
            2:12: a comment that is never closed
        "#]],
    );
}

#[test]
fn a_text_has_a_name_and_a_machine() {
    let of = |text: &str| parse(text).unwrap_err()[0].to_string();
    assert_eq!(of(""), "1:1: expected `system`, found the end of the text");
    assert_eq!(of("system s"), "1:9: expected `from`, found the end of the text");
    assert_eq!(of("system s from \"s\""), "1:1: there is no machine");
    assert_eq!(of("system s from \"s\" runs m"), "1:24: there is no machine `m`");
}
