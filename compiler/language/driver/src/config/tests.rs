//! Errors in configurations, and their places.

mod addresses;
mod corpus;
mod emlc;
mod expressions;
mod files;
mod naming;
mod signers;

use evc_base::SourceMap;
use expect_test::expect;

use super::check;
use crate::loader::Memory;
use crate::render::{Format, render};
use crate::{Analysis, analyse};

const SPECIFICATION: &str = "specification s
parameter nodes : Loc Bag
parameter uid : Loc -> Int
input config : Int * Loc
input choose : Unit
internal wake : Unit
main (\\slf.\\x. {wake'send slf ()}) o choose'base";

/// Valid sections, without messages.
const RIGHT: &str = "[locations]
n1 = \"127.0.0.1:7001\"
n2 = \"localhost:7002\"
client = \"[::1]:7003\"
[groups]
external = [\"client\"]
[parameters]
nodes = \"{n1; n2}\"
uid = '\\l. 1'
";

fn specification(text: &str) -> Analysis {
    let mut loader = Memory::default();
    loader.insert("s.evml", text);
    let analysis = analyse(&loader, "s.evml").unwrap();
    assert!(analysis.has_no_errors(), "{:?}", analysis.diagnostics);
    analysis
}

fn rendered(specification_text: &str, text: &str) -> String {
    let analysis = specification(specification_text);
    let mut sources = analysis.sources.clone();
    let found = check(&mut sources, &analysis.hir, "c.toml", text);
    for finding in &found {
        assert!(finding.help.is_some(), "every finding says what to write: {}", finding.message);
    }
    render(&sources, &found, Format::Human, false)
}

/// The diagnostics of a configuration.
#[track_caller]
fn errors(text: &str) -> String {
    rendered(SPECIFICATION, text)
}

/// The diagnostics of lines added after valid ones.
#[track_caller]
fn errors_after(text: &str) -> String {
    errors(&format!("{RIGHT}{text}"))
}

/// The diagnostics after one valid line is replaced.
#[track_caller]
fn errors_instead(line: &str, by: &str) -> String {
    assert_eq!(RIGHT.matches(line).count(), 1);
    errors(&RIGHT.replace(line, by))
}

#[test]
fn an_array_is_a_list_or_a_bag() {
    expect![""].assert_eq(&errors_instead("\"{n1; n2}\"", "[\"n1\", \"n2\"]"));
    expect![[r#"
        error[EV0201]: type mismatch
          ┌─ c.toml:8:16
          │
        8 │ nodes = ["n1", 2]
          │           -----^ this is `Int`
          │           │
          │           the first element has this type
          │
          = expected `Loc`
               found `Int`
          = help: a location cannot be written as a literal: declare it, as in `parameter l : Loc`

    "#]]
    .assert_eq(&errors_instead("\"{n1; n2}\"", "[\"n1\", 2]"));
    let text = RIGHT.replace("\"{n1; n2}\"", "[\"n1\"]").replace("l. 1", "l. nodes");
    expect![[r#"
            error[EV0401]: `nodes` is given as an array, so other values cannot use it
              ┌─ c.toml:9:8
              │
            8 │ nodes = ["n1"]
              │         ------ the array
            9 │ uid = '\l. nodes'
              │        ^^^^^^^^^
              │
              = help: give it as a bag in quotes, as in `nodes = "{a; b}"`

            error[EV0201]: type mismatch
              ┌─ c.toml:9:12
              │
            9 │ uid = '\l. nodes'
              │            ^^^^^ this is `Loc Bag`
              │
              = expected `Int`
                   found `Loc Bag`
              = help: write an expression of type `Int` here

        "#]]
    .assert_eq(&errors(&text));
}

#[test]
fn right() {
    assert_eq!(rendered(SPECIFICATION, RIGHT), "");
    let messages = "[[messages]]\nto = \"n1\"\nheader = \" config \"\nvalue = \"(1, n2)\"
[[messages]]\nto = \"n2\"\nheader = \"s wake\"\nvalue = '()'\n";
    assert_eq!(rendered(SPECIFICATION, &format!("boot = false\n{RIGHT}{messages}")), "");
    assert_eq!(rendered("specification t input m : Int", ""), "");
}

#[test]
fn not_toml() {
    expect![[r#"
            error[EV0401]: this is not TOML: unclosed table, expected `]`
              ┌─ c.toml:1:11
              │
            1 │ [locations
              │           ^ unexpected here
              │
              = help: a line is `name = "value"` or the head of a section, `[name]`

        "#]]
    .assert_eq(&errors("[locations\nn1 = 1\n"));
    expect![[r#"
            error[EV0401]: this is not TOML: string values must be quoted, expected literal string
              ┌─ c.toml:1:5
              │
            1 │ a =
              │     ^ unexpected here
              │
              = help: a line is `name = "value"` or the head of a section, `[name]`

            error[EV0401]: this is not TOML: string values must be quoted, expected literal string
              ┌─ c.toml:2:5
              │
            2 │ b = 1 2
              │     ^^^ unexpected here
              │
              = help: a line is `name = "value"` or the head of a section, `[name]`

            error[EV0401]: this is not TOML: invalid basic string, expected `"`
              ┌─ c.toml:3:7
              │
            3 │ c = "x
              │       ^ unexpected here
              │
              = help: a line is `name = "value"` or the head of a section, `[name]`

        "#]]
    .assert_eq(&errors("a = \nb = 1 2\nc = \"x\n"));
    let help = |text: &str| {
        let found = rendered(SPECIFICATION, text);
        let (_, help) = found.split_once("help: ").unwrap();
        help.lines().next().unwrap().to_owned()
    };
    assert_eq!(help("[locations]\nn1 = “127.0.0.1:7101”\n"), "write straight quotes, `\"`");
    let blank = "write an ordinary blank: this one is another character that looks like it";
    assert_eq!(help("[locations]\nn1\u{a0}= \"127.0.0.1:7101\"\n"), blank);
    let line = "n1 = [ \"127.0.0.1:7101\" , \"b\" ] ";
    for (at, _) in line.match_indices(' ') {
        let (before, after) = line.split_at(at);
        let with = |strange| format!("[locations]\n{before}{strange}{}\n", after.trim_start());
        assert_eq!(help(&with('\u{a0}')), blank, "{before}");
        let invisible = "remove the invisible character that stands here";
        assert_eq!(help(&with('\u{200b}')), invisible, "{before}");
    }
    expect![[r#"
            error[EV0401]: this is not TOML: duplicate key
               ┌─ c.toml:10:1
               │
            10 │ nodes = "{}"
               │ ^^^^^ unexpected here
               │
               = help: a line is `name = "value"` or the head of a section, `[name]`

        "#]]
    .assert_eq(&errors_after("nodes = \"{}\"\n"));
}

#[test]
fn unknown_keys() {
    expect![[r#"
        error[EV0401]: unknown key `seed` in a configuration
          ┌─ c.toml:1:1
          │
        1 │ seed = 1
          │ ^^^^ unknown
          │
          = help: the keys are `boot`, `restart`, `only-inputs`, `drop`, `retired`, `keys`, `locations`, `groups`, `parameters`, `messages`, `clients`, `signers`, `tls`, `environment`, `verify`

        error[EV0401]: unknown key `options` in a configuration
           ┌─ c.toml:11:2
           │
        11 │ [options]
           │  ^^^^^^^ unknown
           │
           = help: the keys are `boot`, `restart`, `only-inputs`, `drop`, `retired`, `keys`, `locations`, `groups`, `parameters`, `messages`, `clients`, `signers`, `tls`, `environment`, `verify`

    "#]].assert_eq(&errors(&format!("seed = 1\n{RIGHT}[options]\nx = 1\n")));
    expect![[r#"
            error[EV0401]: there is no group `internal`
              ┌─ c.toml:6:1
              │
            6 │ internal = ["n1"]
              │ ^^^^^^^^ unknown
              │
              = help: the groups are `external` and `guests`

        "#]]
    .assert_eq(&errors_instead("[groups]\n", "[groups]\ninternal = [\"n1\"]\n"));
    expect![[r#"
        error[EV0401]: unknown key `delay` in a message
           ┌─ c.toml:14:1
           │
        14 │ delay = 5
           │ ^^^^^ unknown
           │
           = help: the keys are `to`, `header`, `value`, `signed`, `at`

    "#]]
    .assert_eq(&errors_after(
        "[[messages]]\nto = \"n1\"\nheader = \"choose\"\nvalue = \"()\"\ndelay = 5\n",
    ));
}

#[test]
fn wrong_forms_of_messages() {
    expect![[r#"
            error[EV0401]: `messages` has the wrong form
               ┌─ c.toml:10:1
               │
            10 │ [messages]
               │ ^^^^^^^^^^ this is a table
               │
               = expected an array of tables
                    found a table
               = help: write `[[messages]]` above each entry

        "#]]
    .assert_eq(&errors_after("[messages]\nto = \"n1\"\n"));
    expect![[r#"
            error[EV0401]: `messages` has the wrong form
              ┌─ c.toml:1:13
              │
            1 │ messages = [1]
              │             ^ this is a number
              │
              = expected an array of tables
                   found a number
              = help: write `[[messages]]` above each entry

        "#]]
    .assert_eq(&errors(&format!("messages = [1]\n{RIGHT}")));
}

#[test]
fn names_of_locations() {
    expect![[r#"
            error[EV0401]: this is not a valid location name
              ┌─ c.toml:5:1
              │
            5 │ "" = "a:1"
              │ ^^ empty or longer than 255 bytes
              │
              = help: give the location a short name, such as `n1`

        "#]]
    .assert_eq(&errors_instead("[groups]", "\"\" = \"a:1\"\n[groups]"));
    let long = "n".repeat(256);
    let found =
        rendered(SPECIFICATION, &RIGHT.replace("[groups]", &format!("{long} = \"a:1\"\n[groups]")));
    assert!(found.starts_with("error[EV0401]: this is not a valid location name"), "{found}");
}

#[test]
fn no_text_makes_it_panic() {
    let pieces = [
        "[locations]",
        "[groups]",
        "[parameters]",
        "[[messages]]",
        "n1",
        "nodes",
        "uid",
        "to",
        "header",
        "value",
        " = ",
        "\"",
        "'",
        "'''",
        "\"\"\"",
        "\n",
        "{",
        "}",
        "\\",
        "\\u00e9",
        "é",
        "1",
        "[",
        "]",
        "external",
        "(1, n1)",
        "\\\\l. 1",
        "\r\n",
        ".",
        "a:1",
        "config",
    ];
    let analysis = specification(SPECIFICATION);
    let mut seed: u64 = 1;
    for _ in 0..3_000 {
        let mut text = String::new();
        for _ in 0..30 {
            seed = seed
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            text.push_str(pieces[(seed >> 33) as usize % pieces.len()]);
        }
        let mut sources = SourceMap::new();
        sources.add("s.evml", SPECIFICATION);
        let found = check(&mut sources, &analysis.hir, "c.toml", &text);
        render(&sources, &found, Format::Human, false);
    }
}
