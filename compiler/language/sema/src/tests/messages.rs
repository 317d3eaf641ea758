//! Messages, their headers and their components.

use expect_test::{Expect, expect};

use super::errors;

#[test]
fn sending() {
    let message = "output m : Int * Bool\nparameter l : Loc\n";
    let check = |text: &str, expect: Expect| expect.assert_eq(&errors(&format!("{message}{text}")));
    check(
        "let f = m'send (1, true) l ;;",
        expect![[r#"
            error[EV0201]: type mismatch
              3:16 `(1, true)` this is `Int * Bool`
              3:9 `m'send` the function is `Loc -> Int * Bool -> Interface`
              = expected `Loc`
              =    found `Int * Bool`
              help: write the arguments in the order of the function's type
        "#]],
    );
    check(
        "let f = m'send l 1 ;;",
        expect![[r#"
            error[EV0201]: type mismatch
              3:18 `1` this is `Int`
              3:9 `m'send l` the function is `Int * Bool -> Interface`
              = expected `Int * Bool`
              =    found `Int`
              help: write a tuple, as in `(a, b)`
        "#]],
    );
    check(
        "let f = m'send l 1 true ;;",
        expect![[r#"
            error[EV0201]: type mismatch
              3:18 `1` this is `Int`
              3:9 `m'send l` the function is `Int * Bool -> Interface`
              = expected `Int * Bool`
              =    found `Int`
              help: write a tuple, as in `(a, b)`
        "#]],
    );
    check(
        "let f = m''send l (1, true) ;;",
        expect![[r#"
            error[EV0201]: type mismatch
              3:17 `l` this is `Loc`
              3:9 `m''send` the function is `Int -> Loc -> Int * Bool -> Interface`
              = expected `Int`
              =    found `Loc`
              help: write the arguments in the order of the function's type
        "#]],
    );
}

#[test]
fn sending_in_bags() {
    let message = "output m : Int * Bool\nparameter l : Loc\n";
    let check = |text: &str, expect: Expect| expect.assert_eq(&errors(&format!("{message}{text}")));
    check(
        "let f b = if b then {} else m'send l (1, true) ;;",
        expect![[r#"
        error[EV0201]: type mismatch
          3:29 `m'send l (1, true)` this is `Interface`
          3:21 `{}` the other branch has this type
          = expected `'a Bag`
          =    found `Interface`
          help: a bag of one value is written `{value}`
    "#]],
    );
    check(
        "let f b = if b then {} else {m'send l} ;; let g = [{}; f true; {m'send l (1, true)}] ;;",
        expect![[r#"
            error[EV0201]: type mismatch
              3:65 `m'send l (1, true)` this is `Interface`
              3:52 `{}` the first element has this type
              = expected `Int * Bool -> Interface`
              =    found `Interface`
              help: write a function, as in `\x. value`
        "#]],
    );
}
