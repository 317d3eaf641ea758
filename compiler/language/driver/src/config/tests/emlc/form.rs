//! Errors in locations, connections and sections.

use expect_test::expect;

use super::{EXAMPLE, contents};

#[test]
fn texts_that_do_not_begin_with_locations() {
    expect![[r#"
        error[EV0403]: the parameter `nodes` has no value
          ┌─ c.emlc:1:1
          │
        1 │
          │ ^
          │
          = help: add `nodes : …` under `%parameters`, with an expression of type `Loc Bag`

        error[EV0403]: the parameter `sink` has no value
          ┌─ c.emlc:1:1
          │
        1 │
          │ ^
          │
          = help: add `sink : …` under `%parameters`, with an expression of type `Loc`

        error[EV0403]: the parameter `limit` has no value
          ┌─ c.emlc:1:1
          │
        1 │
          │ ^
          │
          = help: add `limit : …` under `%parameters`, with an expression of type `Int`

    "#]]
    .assert_eq(&contents(""));
    expect![[r#"
            error[EV0401]: a configuration begins with `%locations`
              ┌─ c.emlc:1:1
              │
            1 │ nodes : {}
              │ ^^^^^ unexpected here
              │
              = help: write `%locations` and the name of a group above the locations

            error[EV0406]: the address of `nodes` cannot be read
              ┌─ c.emlc:1:9
              │
            1 │ nodes : {}
              │         ^ not a host and a port
              │
              = help: a host and a port follow the colon: `nodes : 127.0.0.1 7001`

        "#]]
    .assert_eq(&contents("nodes : {}"));
    expect![[r#"
            error[EV0401]: a configuration begins with `%locations`
              ┌─ c.emlc:1:2
              │
            1 │  w1 : 127.0.0.1 9001
              │  ^^ unexpected here
              │
              = help: write `%locations` and the name of a group above the locations

        "#]]
    .assert_eq(&contents(&EXAMPLE.replace("%locations workers\n", "")));
}
