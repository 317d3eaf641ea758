//! Errors in configurations, and their places.

mod addresses;
mod emlc;
mod expressions;
mod files;
mod naming;
mod signers;

use evc_base::SourceMap;
use expect_test::{Expect, expect};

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
    assert!(analysis.is_sound(), "{:?}", analysis.diagnostics);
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

/// Compares the diagnostics of a configuration.
#[track_caller]
fn check_config(text: &str, expect: Expect) {
    expect.assert_eq(&rendered(SPECIFICATION, text));
}

/// Compares the diagnostics of lines added after valid ones.
#[track_caller]
fn check_after(text: &str, expect: Expect) {
    check_config(&format!("{RIGHT}{text}"), expect);
}

/// Compares the diagnostics after one valid line is replaced.
#[track_caller]
fn check_instead(line: &str, by: &str, expect: Expect) {
    assert_eq!(RIGHT.matches(line).count(), 1);
    check_config(&RIGHT.replace(line, by), expect);
}

#[test]
fn an_array_is_a_list_or_a_bag() {
    check_instead("\"{n1; n2}\"", "[\"n1\", \"n2\"]", expect![""]);
    check_instead(
        "\"{n1; n2}\"",
        "[\"n1\", 2]",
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
          = help: a location has a name: declare it, as in `parameter l : Loc`

    "#]],
    );
    let text = RIGHT.replace("\"{n1; n2}\"", "[\"n1\"]").replace("l. 1", "l. nodes");
    check_config(
        &text,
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

        "#]],
    );
}

#[test]
fn what_a_checker_is_told() {
    let text = format!("{RIGHT}[verify]\nlinks = \"fifo\"\ndelays = 3\ndrops = 1\ndup = \"1\"\n");
    check_config(
        &text,
        expect![[r#"
            error[EV0401]: `delays` has the wrong form
               ┌─ c.toml:12:10
               │
            12 │ delays = 3
               │          ^ this is a number
               │
               = expected `"any"` or `"timed"`
                    found a number
               = help: write it as in `delays = "timed"`

            error[EV0401]: `[verify]` has no `drops`
               ┌─ c.toml:13:1
               │
            13 │ drops = 1
               │ ^^^^^ unknown
               │
               = help: did you mean `drop`?

            error[EV0401]: `dup` has the wrong form
               ┌─ c.toml:14:7
               │
            14 │ dup = "1"
               │       ^^^ this is a string
               │
               = expected a whole number that is not negative
                    found a string
               = help: write it as in `dup = 1`

        "#]],
    );
}

#[test]
fn numbers_for_a_checker_that_are_no_counts() {
    let text = format!(
        "{RIGHT}[verify]\ncrashes = 4294967296\ndepth = -1\nmemory = 0x1_0000_0000_0000_0000\n\
         max-states = 1_000_000_000_000\n"
    );
    check_config(
        &text,
        expect![[r#"
        error[EV0401]: `crashes` is too large
           ┌─ c.toml:11:11
           │
        11 │ crashes = 4294967296
           │           ^^^^^^^^^^ more than 4294967295
           │
           = help: write a number from 0 to 4294967295

        error[EV0401]: `depth` is negative
           ┌─ c.toml:12:9
           │
        12 │ depth = -1
           │         ^^ less than 0
           │
           = help: write a number from 0 to 4294967295

        error[EV0401]: `memory` is too large
           ┌─ c.toml:13:10
           │
        13 │ memory = 0x1_0000_0000_0000_0000
           │          ^^^^^^^^^^^^^^^^^^^^^^^ more than 18446744073709551615
           │
           = help: write a number from 0 to 18446744073709551615

    "#]],
    );
}

#[test]
fn what_a_checker_follows() {
    let text =
        format!("{RIGHT}[verify.only]\nconfig = '\\n. n > 1'\nconfi = '\\n. true'\nwake = 3\n");
    check_config(
        &text,
        expect![[r#"
            error[EV0201]: type mismatch
               ┌─ c.toml:11:15
               │
            11 │ config = '\n. n > 1'
               │               ^ - `>` is `Int -> Int -> Bool`
               │               │
               │               this is `Int * Loc`
               │
               = expected `Int`
                    found `Int * Loc`
               = help: take the tuple apart: `let (a, b) = t in …`, `fst t`, `snd t`

            error[EV0405]: no message has the header `confi`
               ┌─ c.toml:12:1
               │
            12 │ confi = '\n. true'
               │ ^^^^^ unknown header
               │
               = help: did you mean `config`?

            error[EV0401]: `wake` has the wrong form
               ┌─ c.toml:13:8
               │
            13 │ wake = 3
               │        ^ this is a number
               │
               = expected an expression in quotes
                    found a number
               = help: write the value in quotes

        "#]],
    );
    check_config(
        &format!("{RIGHT}[verify]\nonly = 3\n"),
        expect![[r#"
        error[EV0401]: `only` has the wrong form
           ┌─ c.toml:11:8
           │
        11 │ only = 3
           │        ^ this is a number
           │
           = expected a table
                found a number
           = help: write `[verify.only]` on a line of its own

    "#]],
    );
}

#[test]
fn files_for_tls() {
    let text = format!("{RIGHT}[tls]\nfolder = \"certs\"\nkey = 3\nauthority = \"a.pem\"\n");
    check_config(
        &text,
        expect![[r#"
            error[EV0401]: `[tls]` has no `folder`
               ┌─ c.toml:11:1
               │
            11 │ folder = "certs"
               │ ^^^^^^ unknown
               │
               = help: the keys are `authority`, `certificate`, `key`

            error[EV0401]: `key` has the wrong form
               ┌─ c.toml:12:7
               │
            12 │ key = 3
               │       ^ this is a number
               │
               = expected a path in quotes
                    found a number
               = help: write the value in quotes

        "#]],
    );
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
    check_config(
        "[locations\nn1 = 1\n",
        expect![[r#"
            error[EV0401]: this is not TOML: unclosed table, expected `]`
              ┌─ c.toml:1:11
              │
            1 │ [locations
              │           ^ unexpected here
              │
              = help: a line is `name = "value"` or the head of a section, `[name]`

        "#]],
    );
    check_config(
        "a = \nb = 1 2\nc = \"x\n",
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

        "#]],
    );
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
    check_after(
        "nodes = \"{}\"\n",
        expect![[r#"
            error[EV0401]: this is not TOML: duplicate key
               ┌─ c.toml:10:1
               │
            10 │ nodes = "{}"
               │ ^^^^^ unexpected here
               │
               = help: a line is `name = "value"` or the head of a section, `[name]`

        "#]],
    );
}

#[test]
fn unknown_keys() {
    check_config(
        &format!("seed = 1\n{RIGHT}[options]\nx = 1\n"),
        expect![[r#"
            error[EV0401]: a configuration has no `seed`
              ┌─ c.toml:1:1
              │
            1 │ seed = 1
              │ ^^^^ unknown
              │
              = help: the keys are `boot`, `restart`, `only-inputs`, `drop`, `retired`, `keys`, `locations`, `groups`, `parameters`, `messages`, `clients`, `signers`, `tls`, `environment`, `verify`

            error[EV0401]: a configuration has no `options`
               ┌─ c.toml:11:2
               │
            11 │ [options]
               │  ^^^^^^^ unknown
               │
               = help: the keys are `boot`, `restart`, `only-inputs`, `drop`, `retired`, `keys`, `locations`, `groups`, `parameters`, `messages`, `clients`, `signers`, `tls`, `environment`, `verify`

        "#]],
    );
    check_instead(
        "[groups]\n",
        "[groups]\ninternal = [\"n1\"]\n",
        expect![[r#"
            error[EV0401]: there is no group `internal`
              ┌─ c.toml:6:1
              │
            6 │ internal = ["n1"]
              │ ^^^^^^^^ unknown
              │
              = help: the groups are `external` and `guests`

        "#]],
    );
    check_after(
        "[[messages]]\nto = \"n1\"\nheader = \"choose\"\nvalue = \"()\"\ndelay = 5\n",
        expect![[r#"
            error[EV0401]: a message has no `delay`
               ┌─ c.toml:14:1
               │
            14 │ delay = 5
               │ ^^^^^ unknown
               │
               = help: the keys are `to`, `header`, `value`, `signed`, `at`

        "#]],
    );
}

#[test]
fn wrong_forms() {
    check_config(
        "boot = 1\nlocations = 2\ngroups = \"x\"\nparameters = []\nmessages = 1979-05-27",
        expect![[r#"
            error[EV0401]: `boot` has the wrong form
              ┌─ c.toml:1:8
              │
            1 │ boot = 1
              │        ^ this is a number
              │
              = expected `true` or `false`
                   found a number
              = help: write `boot = true` or `boot = false`

            error[EV0401]: `locations` has the wrong form
              ┌─ c.toml:2:13
              │
            2 │ locations = 2
              │             ^ this is a number
              │
              = expected a table
                   found a number
              = help: write `[locations]` on a line of its own

            error[EV0401]: `groups` has the wrong form
              ┌─ c.toml:3:10
              │
            3 │ groups = "x"
              │          ^^^ this is a string
              │
              = expected a table
                   found a string
              = help: write `[groups]` on a line of its own

            error[EV0401]: `parameters` has the wrong form
              ┌─ c.toml:4:14
              │
            4 │ parameters = []
              │              ^^ this is an array
              │
              = expected a table
                   found an array
              = help: write `[parameters]` on a line of its own

            error[EV0401]: `messages` has the wrong form
              ┌─ c.toml:5:12
              │
            5 │ messages = 1979-05-27
              │            ^^^^^^^^^^ this is a date
              │
              = expected an array of tables
                   found a date
              = help: write `[[messages]]` above each entry

        "#]],
    );
}

#[test]
fn wrong_forms_inside_sections() {
    check_instead(
        "[\"client\"]",
        "\"client\"",
        expect![[r#"
        error[EV0401]: `external` has the wrong form
          ┌─ c.toml:6:12
          │
        6 │ external = "client"
          │            ^^^^^^^^ this is a string
          │
          = expected an array of location names
               found a string
          = help: write it as in `external = ["client"]`

    "#]],
    );
    check_instead(
        "[\"client\"]",
        "[1, \"client\"]",
        expect![[r#"
            error[EV0401]: `external` has the wrong form
              ┌─ c.toml:6:13
              │
            6 │ external = [1, "client"]
              │             ^ this is a number
              │
              = expected the name of a location
                   found a number
              = help: write the value in quotes

        "#]],
    );
    check_instead(
        "\"{n1; n2}\"",
        "{ n1 = 1 }",
        expect![[r#"
            error[EV0401]: `nodes` has the wrong form
              ┌─ c.toml:8:9
              │
            8 │ nodes = { n1 = 1 }
              │         ^^^^^^^^^^ this is a table
              │
              = expected an expression in quotes, an integer, a boolean or an array
                   found a table
              = help: write a string; if a key contains a dot, write the key in quotes

        "#]],
    );
}

#[test]
fn wrong_forms_of_messages() {
    check_after(
        "[messages]\nto = \"n1\"\n",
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

        "#]],
    );
    check_config(
        &format!("messages = [1]\n{RIGHT}"),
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

        "#]],
    );
}

#[test]
fn wrong_forms_of_fields() {
    check_after(
        "[[messages]]\nto = 1\nheader = 2\nvalue = 3\n",
        expect![[r#"
            error[EV0401]: `to` has the wrong form
               ┌─ c.toml:11:6
               │
            11 │ to = 1
               │      ^ this is a number
               │
               = expected the name of a location
                    found a number
               = help: write the value in quotes

            error[EV0401]: `header` has the wrong form
               ┌─ c.toml:12:10
               │
            12 │ header = 2
               │          ^ this is a number
               │
               = expected a string of tokens separated by spaces
                    found a number
               = help: write the value in quotes

        "#]],
    );
    check_after(
        "[[messages]]\nto = \"n1\"\nheader = \"choose\"\nvalue = 3\n",
        expect![[r#"
            error[EV0401]: `value` has the wrong form
               ┌─ c.toml:13:9
               │
            13 │ value = 3
               │         ^ this is a number
               │
               = expected an expression in quotes
                    found a number
               = help: write the value in quotes

        "#]],
    );
}

#[test]
fn names_of_locations() {
    check_instead(
        "[groups]",
        "\"\" = \"a:1\"\n[groups]",
        expect![[r#"
            error[EV0401]: this is not a valid location name
              ┌─ c.toml:5:1
              │
            5 │ "" = "a:1"
              │ ^^ empty or longer than 255 bytes
              │
              = help: give the location a short name, such as `n1`

        "#]],
    );
    let long = "n".repeat(256);
    let found =
        rendered(SPECIFICATION, &RIGHT.replace("[groups]", &format!("{long} = \"a:1\"\n[groups]")));
    assert!(found.starts_with("error[EV0401]: this is not a valid location name"), "{found}");
}

#[test]
fn unknown_locations() {
    check_instead(
        "[\"client\"]",
        "[\"cleint\", \"other\"]",
        expect![[r#"
        error[EV0402]: unknown location `cleint`
          ┌─ c.toml:6:13
          │
        6 │ external = ["cleint", "other"]
          │             ^^^^^^^^ no location has this name
          │
          = help: did you mean `client`?

        error[EV0402]: unknown location `other`
          ┌─ c.toml:6:23
          │
        6 │ external = ["cleint", "other"]
          │                       ^^^^^^^ no location has this name
          │
          = help: add it under `[locations]`, as in `other = "127.0.0.1:7000"`

    "#]],
    );
    check_after(
        "[[messages]]\nto = \"n3\"\nheader = \"config\"\nvalue = \"(1, n4)\"\n",
        expect![[r#"
            error[EV0402]: unknown location `n3`
               ┌─ c.toml:11:6
               │
            11 │ to = "n3"
               │      ^^^^ no location has this name
               │
               = help: did you mean `n1`?

            error[EV0402]: unknown location `n4`
               ┌─ c.toml:13:14
               │
            13 │ value = "(1, n4)"
               │              ^^ neither a location nor a parameter
               │
               = help: did you mean `n1`?

        "#]],
    );
    check_instead(
        "{n1; n2}",
        "{n1; node}",
        expect![[r#"
        error[EV0402]: unknown location `node`
          ┌─ c.toml:8:15
          │
        8 │ nodes = "{n1; node}"
          │               ^^^^ neither a location nor a parameter
          │
          = help: add it under `[locations]`, as in `node = "127.0.0.1:7000"`

    "#]],
    );
}

#[test]
fn external_locations() {
    check_instead(
        "[\"client\"]",
        "[\"client\", \"client\"]",
        expect![[r#"
            error[EV0401]: `client` is in the group twice
              ┌─ c.toml:6:23
              │
            6 │ external = ["client", "client"]
              │             --------  ^^^^^^^^ the second
              │             │
              │             the first
              │
              = help: remove one of the two

        "#]],
    );
    check_after(
        "[[messages]]\nto = \"client\"\nheader = \"choose\"\nvalue = \"()\"\n",
        expect![[r#"
            error[EV0407]: `client` is external: no process handles its messages
               ┌─ c.toml:11:6
               │
             6 │ external = ["client"]
               │             -------- made external here
               ·
            11 │ to = "client"
               │      ^^^^^^^^ external
               │
               = help: send the message to a location that is not in `external`

        "#]],
    );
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
