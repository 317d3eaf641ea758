//! The evml expressions of a configuration.

use expect_test::expect;

use super::{SPECIFICATION, errors_instead, rendered, specification};
use crate::config::{check, check_value, read};
use crate::render::{Format, render};

#[test]
fn a_parameter_sees_those_above_it() {
    let text = "specification s parameter a : Int parameter b : Int";
    assert_eq!(rendered(text, "[parameters]\nb = \"1\"\na = \"b + 1\"\n"), "");
    assert!(
        rendered(text, "[parameters]\na = \"b + 1\"\nb = \"1\"\n")
            .contains("`b` has no value here")
    );
}

#[test]
fn unknown_headers_with_few_inputs() {
    let one = "specification t input only : Int";
    assert!(
        rendered(one, "[locations]\nn='a:1'\n[[messages]]\nto='n'\nheader='xyz'\nvalue='1'")
            .contains("help: the only input is `only`")
    );
    let none = "specification t output only : Int";
    assert!(
        rendered(none, "[locations]\nn='a:1'\n[[messages]]\nto='n'\nheader='xyz'\nvalue='1'")
            .contains("help: there are no inputs")
    );
}

#[test]
fn places_behind_what_is_written_otherwise() {
    expect![[r#"
            error[EV0402]: unknown location `nx`
               ┌─ c.toml:11:33
               │
            11 │      if l = n1 \u0074hen 1 else nx"""
               │                                 ^^ neither a location nor a parameter
               │
               = help: did you mean `n1`?

        "#]]
    .assert_eq(&errors_instead(
        "'\\l. 1'",
        "\"\"\"\n\\\\l. \\\n     if l = n1 \\u0074hen 1 else nx\"\"\"",
    ));
    expect![[r#"
            error[EV0402]: unknown location `nx`
               ┌─ c.toml:11:3
               │
            11 │   nx'''
               │   ^^ neither a location nor a parameter
               │
               = help: did you mean `n1`?

        "#]]
    .assert_eq(&errors_instead("'\\l. 1'", "'''\r\n\\l.\r\n  nx'''"));
    expect![[r#"
        error[EV0402]: unknown location `nx`
          ┌─ c.toml:9:20
          │
        9 │ uid = '(* é *) \l. nx'
          │                    ^^ neither a location nor a parameter
          │
          = help: did you mean `n1`?

    "#]]
    .assert_eq(&errors_instead("'\\l. 1'", "'(* é *) \\l. nx'"));
}

#[test]
fn everything_is_said_in_one_run() {
    let text = "boot = 0\nsped = 1\n[locations]\nn1 = \"x\"\nn2 = \"a:1\"\n[groups]\nexternal = [\"n3\", \"n2\"]
[parameters]\nnodes = \"{n4}\"\nwhatever = \"1\"\n[[messages]]\nto = \"n2\"\nheader = \"config\"
value = \"(true, n5)\"\n[[messages]]\nto = \"n6\"\nheader = \"x\"\n";
    let analysis = specification(SPECIFICATION);
    let mut sources = analysis.sources.clone();
    let found = check(&mut sources, &analysis.hir, "c.toml", text);
    expect![[r#"
        c.toml:1:8: error[EV0401]: `boot` has the wrong form
        c.toml:2:1: error[EV0401]: unknown key `sped` in a configuration
        c.toml:4:6: error[EV0406]: the address of `n1` cannot be read
        c.toml:7:13: error[EV0402]: unknown location `n3`
        c.toml:8:2: error[EV0403]: the parameter `uid` has no value
        c.toml:9:11: error[EV0402]: unknown location `n4`
        c.toml:10:1: warning[EV0404]: the specification has no parameter `whatever`
        c.toml:12:6: error[EV0407]: `n2` is external: no process handles its messages
        c.toml:14:11: error[EV0201]: type mismatch
        c.toml:14:17: error[EV0402]: unknown location `n5`
        c.toml:15:1: error[EV0401]: a message needs `value`
        c.toml:16:6: error[EV0402]: unknown location `n6`
        c.toml:17:10: error[EV0405]: no message has the header `x`
    "#]]
    .assert_eq(&render(&sources, &found, Format::Short, false));
}

#[test]
fn nobody_sends_an_action() {
    let analysis = specification("action vote : Int");
    let mut sources = analysis.sources.clone();
    let text =
        "[locations]\nn1 = \"a:1\"\n[[messages]]\nto = \"n1\"\nheader = \"vote\"\nvalue = \"1\"";
    let found = check(&mut sources, &analysis.hir, "c.toml", text);
    expect![[r#"
        c.toml:5:10: error[EV0118]: `vote` is an action, which cannot be sent
    "#]]
    .assert_eq(&render(&sources, &found, Format::Short, false));
}

#[test]
fn values_of_their_own() {
    let analysis = specification(SPECIFICATION);
    let says = |text: &str| {
        let mut sources = analysis.sources.clone();
        let one = "locations = { n1 = \"a:1\" }";
        let (configuration, _) = read(&mut sources, &analysis.hir, "c.toml", one);
        let ty = analysis.hir.messages[0].ty;
        let (_, found) = check_value(&mut sources, &configuration, "<value>", text, ty);
        render(&sources, &found, Format::Human, false)
    };
    assert_eq!(says("(1, n1)"), "");
    expect![[r#"
        error[EV0402]: unknown location `n2`
          ┌─ <value>:1:5
          │
        1 │ (1, n2)
          │     ^^ neither a location nor a parameter
          │
          = help: did you mean `n1`?

    "#]]
    .assert_eq(&says("(1, n2)"));
    expect![[r#"
        error[EV0201]: type mismatch
          ┌─ <value>:1:1
          │
        1 │ 1
          │ ^ this is `Int`
          │
          = expected `Int * Loc`
               found `Int`
          = help: write a tuple, as in `(a, b)`

    "#]]
    .assert_eq(&says("1"));
    expect![[r#"
        error[EV0010]: `(` is not closed
          ┌─ <value>:1:4
          │
        1 │ (1,
          │ -  ^
          │ │
          │ opened here
          │
          = expected an expression
               found the end of the text
          = help: write `)` before the end of the text

    "#]]
    .assert_eq(&says("(1, "));
}
