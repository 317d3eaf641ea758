//! Locations whose names have another meaning in evml, or are no evml names.

use evc_base::SourceMap;
use expect_test::expect;

use super::errors;

/// A configuration of locations with these names.
fn with_names(names: &[&str], nodes: &str) -> String {
    let line = |(at, name): (usize, &&str)| format!("\"{name}\" = \"h:{}\"\n", at + 1);
    let locations: String = names.iter().enumerate().map(line).collect();
    let parameters =
        format!("nodes = '''{nodes}'''\nuid = '\\l. if l = LOC({}) then 1 else 2'", names[0]);
    format!("[locations]\n{locations}[parameters]\n{parameters}\n")
}

#[test]
fn every_location_can_be_named() {
    let names = ["1", "main", "data", "n.1", "_n", "my node", "n\u{f6}de", "it's", "a`b", "o"];
    let forms: Vec<_> = names.iter().map(|name| format!("LOC({name})")).collect();
    expect![""].assert_eq(&errors(&with_names(&names, &format!("{{{}}}", forms.join("; ")))));
    expect![[r#"
        error[EV0402]: unknown location `3`
          ┌─ c.toml:5:25
          │
        5 │ nodes = '''{LOC(1); LOC(3)}'''
          │                         ^ no location has this name
          │
          = help: add it under `[locations]`, as in `3 = "127.0.0.1:7000"`

    "#]]
    .assert_eq(&errors(&with_names(&["1", "2"], "{LOC(1); LOC(3)}")));
}

#[test]
fn numbers_are_no_locations() {
    expect![[r#"
        error[EV0201]: type mismatch
          ┌─ c.toml:5:13
          │
        5 │ nodes = '''{1; 2}'''
          │             ^ this is `Int`
          │
          = expected `Loc`
               found `Int`
          = help: write `LOC(1)` for the location: `1` alone is a number

        error[EV0201]: type mismatch
          ┌─ c.toml:5:16
          │
        5 │ nodes = '''{1; 2}'''
          │             -  ^ this is `Int`
          │             │
          │             the first element has this type
          │
          = expected `Loc`
               found `Int`
          = help: write `LOC(2)` for the location: `2` alone is a number

    "#]]
    .assert_eq(&errors(&with_names(&["1", "2"], "{1; 2}")));
}

#[test]
fn reserved_words_are_no_locations() {
    expect![[r#"
        error[EV0010]: unexpected `data`
          ┌─ c.toml:5:13
          │
        5 │ nodes = '''{data; main}'''
          │             ^^^^
          │
          = expected an expression
               found `data`
          = help: write `LOC(data)` for the location: `data` alone is a reserved word

    "#]]
    .assert_eq(&errors(&with_names(&["data", "main"], "{data; main}")));
}

#[test]
fn a_name_may_be_an_operation() {
    expect![[r#"
        error[EV0201]: type mismatch
          ┌─ c.toml:5:16
          │
        5 │ nodes = '''{n; n.1}'''
          │             -  ^^^ this is `Loc List`
          │             │
          │             the first element has this type
          │
          = expected `Loc`
               found `Loc List`
          = help: write `LOC(n.1)` for the location: `n.1` alone is not a valid name in evml

        error[EV0201]: type mismatch
          ┌─ c.toml:5:18
          │
        5 │ nodes = '''{n; n.1}'''
          │                 -^ this is `Int`
          │                 │
          │                 `.` is `'a -> 'a List -> 'a List`
          │
          = expected `Loc List`
               found `Int`
          = help: write `LOC(n.1)` for the location: `n.1` alone is not a valid name in evml

    "#]]
    .assert_eq(&errors(&with_names(&["n.1", "n"], "{n; n.1}")));
}

#[test]
fn a_name_may_be_several_words() {
    expect![[r#"
        error[EV0402]: unknown location `my`
          ┌─ c.toml:4:13
          │
        4 │ nodes = '''{my node}'''
          │             ^^ neither a location nor a parameter
          │
          = help: write `LOC(my node)` for the location: `my node` alone is not a valid name in evml

        error[EV0402]: unknown location `node`
          ┌─ c.toml:4:16
          │
        4 │ nodes = '''{my node}'''
          │                ^^^^ neither a location nor a parameter
          │
          = help: write `LOC(my node)` for the location: `my node` alone is not a valid name in evml

    "#]]
    .assert_eq(&errors(&with_names(&["my node"], "{my node}")));
}

#[test]
fn a_name_may_have_any_letters() {
    expect![[r#"
            error[EV0001]: unexpected character: `ö`
              ┌─ c.toml:4:14
              │
            4 │ nodes = '''{nöde}'''
              │              ^
              │
              = help: write `LOC(nöde)` for the location: `nöde` alone is not a valid name in evml

        "#]]
    .assert_eq(&errors(&with_names(&["n\u{f6}de"], "{n\u{f6}de}")));
}

/// A value cannot name a location by a reserved word of evml.
#[test]
fn the_runtime_knows_the_reserved_words() {
    let mut sources = SourceMap::new();
    let file = sources.add("words", String::new());
    let manual = include_str!("../../../../../../stdlib/doc/reference/types.md");
    let (_, words) = manual.split_once("## Reserved words").unwrap();
    let words = words.split("```").nth(1).unwrap().split_whitespace().skip(2);
    let words: Vec<&str> = words.filter(|word| !word.contains('*')).collect();
    assert_eq!(words, evc_runtime::text::RESERVED);
    for word in words {
        let (tokens, _) = evc_syntax::classify_tokens(file, word);
        assert_eq!(tokens.iter().map(|(_, sort)| *sort).collect::<Vec<_>>(), ["word"], "{word}");
    }
}
