//! Pages with mistakes, and what is said of them.

use std::path::Path;

use expect_test::{Expect, expect};

use super::command::Evc;
use super::judge::judge;
use super::page::Page;

/// Judges a page; `~~~` stands for the fence.
fn check(name: &str, text: &str, expected: Expect) {
    let text = text.replace("~~~", "```");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("wrong").join(name);
    let found = match Page::parse("page.md", &text) {
        Ok(page) => judge(&page, Evc::built(), &folder).wrong,
        Err(malformed) => vec![malformed],
    };
    let found: Vec<String> = found.iter().map(ToString::to_string).collect();
    expected.assert_eq(&format!("{}\n", found.join("\n")));
}

#[test]
fn a_finding_names_its_line_on_the_page() {
    check(
        "line",
        "# Title\n\n~~~evml\nlet a = 1 ;;\nlet b = a + true ;;\n~~~\n\n\
         <!-- context: parameter n : Int ;;\nlet m = n ;; -->\n\
         ~~~evml fragment\nlet k = m & n ;;\n~~~\n",
        expect![[r#"
            page.md:5: [EV0201] type mismatch; expected `Int`; found `Bool` (to turn a `Bool` into a number, write `if b then 1 else 0`)
            page.md:11: [EV0201] type mismatch; expected `Bool`; found `Int` (a number is not a `Bool`: compare it, as in `n > 0`)
            page.md:11: [EV0201] type mismatch; expected `Bool`; found `Int` (a number is not a `Bool`: compare it, as in `n > 0`)
        "#]],
    );
}

#[test]
fn what_concerns_rust_is_there() {
    check(
        "packages",
        "~~~toml Cargo.toml\na = { path = \"../evc/runtime/core\" }\n\
         b = { path = \"../evc/runtime/corr\" }\n~~~\n~~~rust\nfn main() {}\n~~~\n",
        expect![[r#"
            page.md:3: there is no such package
            page.md:5: no documentation test compiles the Rust of this page
        "#]],
    );
}

#[test]
fn a_copy_of_a_file_is_compared_with_it() {
    check(
        "copies",
        "~~~text file examples/word-count/output.txt\ncounting\n~~~\n~~~rust file none.rs\n~~~\n",
        expect![[r#"
            page.md:1: this should read
            counting: one two three
            counting: to be or not to be
            3 words: one two three
            6 words: to be or not to be
            page.md:4: cannot read `none.rs`: entity not found
        "#]],
    );
}

#[test]
fn an_excerpt_has_consecutive_lines_of_an_output() {
    check(
        "excerpts",
        "~~~evml a.evml\nlet a = 1 ;;\nlet b = 2 ;;\nlet c = 3 ;;\n~~~\n\
         ~~~sh\nevc check a.evml --types\n~~~\n~~~rs excerpt\nb : Int\nc : Int\n~~~\n\
         ~~~sh\nevc check a.evml --types\n~~~\n~~~rs excerpt\na : Int\nc : Int\n~~~\n",
        expect![[r#"
            page.md:16: these lines are not in
            a : Int
            b : Int
            c : Int
        "#]],
    );
}

#[test]
fn blocks_say_what_they_are() {
    check(
        "kinds",
        "~~~\na\n~~~\n~~~ruby\nb\n~~~\n~~~evml fails 201\nc\n~~~\n",
        expect![[r#"
        page.md:1: no kind of block is called ``
        page.md:4: no kind of block is called `ruby`
        page.md:7: no kind of block is called `evml fails 201`
    "#]],
    );
    check(
        "open",
        "~~~evml\nlet a = 1 ;;\n",
        expect![[r#"
        page.md:1: the block has no end
    "#]],
    );
    check(
        "indented",
        "- a\n  ~~~evml\n  ~~~\n",
        expect![[r#"
        page.md:2: a block is not indented
    "#]],
    );
    check(
        "comment",
        "<!-- contxt: a -->\n~~~evml\n~~~\n",
        expect![[r#"
            page.md:1: the directives are `context:` and `not run:`
        "#]],
    );
    check(
        "apart",
        "<!-- context: a -->\n\n~~~evml\n~~~\n",
        expect![[r#"
        page.md:2: a block follows its directives
    "#]],
    );
    check(
        "fragment",
        "~~~evml fragment\nlet a = 1 ;;\n~~~\n",
        expect![[r#"
        page.md:1: `evml fragment` has a context, and `evml` has none
    "#]],
    );
    check(
        "stray",
        "~~~text\nfound\n~~~\n~~~text seen\nfound\n~~~\n",
        expect![[r#"
        page.md:1: the block before it does not print this
        page.md:4: the block before it does not print this
    "#]],
    );
}

#[test]
fn commands_run_or_say_why_not() {
    check(
        "unrun",
        "~~~sh\nevc check none.evml\nls\n~~~\n<!-- not run: it never ends -->\n\
         ~~~sh\nevc check none.evml\nls\n~~~\n~~~text notation\nevc check a.evml\n~~~\n\
         Use `evc check --typse`.\n",
        expect![[r#"
            page.md:1: error: cannot read `none.evml`: No such file or directory (os error 2)
            page.md:3: this test runs only evc: say why in a directive `not run:`
            page.md:10: commands belong into a block `sh`
            page.md:13: `evc check` has no `--typse`
        "#]],
    );
}

#[test]
fn types_and_laws_hold() {
    check(
        "type",
        "~~~evml expr : Bool\n1 + 1\n~~~\n",
        expect![[r#"
        page.md:1: the type is `Int`
    "#]],
    );
    check(
        "law",
        "~~~evml laws\n1 + 1 = 2\n2 / 2 = 2\n1 < 2\n~~~\n",
        expect![[r#"
        page.md:3: this does not hold: 2 / 2 = 2
    "#]],
    );
    check(
        "number",
        "~~~evml laws\n1 + 1\n~~~\n",
        expect![[r#"
            page.md:2: [EV0201] type mismatch; expected `Bool`; found `Int` (a number is not a `Bool`: compare it, as in `n > 0`)
        "#]],
    );
    check(
        "fault",
        "~~~evml laws\n1 / 0 = 0\n~~~\n",
        expect![[r#"
            page.md:1: a fault: page.md:2:22: division by zero
        "#]],
    );
}

#[test]
fn classes_see_what_is_shown() {
    let class = "~~~evml sees\nclass X = a'base ;;\n~~~\n";
    check(
        "sees",
        &format!("{class}~~~text seen\na 1   {{2}}\nb 1\n~~~\n"),
        expect![[r#"
            page.md:4: this should read
            a 1         {1}
            b 1         {}
        "#]],
    );
    check(
        "message",
        &format!("{class}~~~text seen\nc 1   {{1}}\n~~~\n"),
        expect![[r#"
        page.md:4: world.toml:13: no message has the header ``c``
    "#]],
    );
    check(
        "empty",
        &format!("{class}~~~text seen\na\n~~~\n"),
        expect![[r#"
        page.md:4: each line is a header, a body, and a bag of values
    "#]],
    );
    check(
        "nothing",
        class,
        expect![[r#"
        page.md:1: no block `text seen` says what `X` sees
    "#]],
    );
    let other = class.replace('X', "Y");
    check(
        "class",
        &format!("{other}~~~text seen\na 1   {{1}}\n~~~\n"),
        expect![[r#"
        page.md:1: there is no class `X`
    "#]],
    );
}

#[test]
fn configurations_are_used() {
    check(
        "unused",
        "~~~toml echo.toml\n~~~\n",
        expect![[r#"
        page.md:1: nothing on this page runs with `echo.toml`
    "#]],
    );
}

#[test]
fn commands_exist() {
    let lines = "evc simulate a.evml\nevc sim a.evml --config b --fast\nls\nevc explain EV0201\n";
    check(
        "commands",
        &format!("~~~sh\n{lines}~~~\n"),
        expect![[r#"
            page.md:2: there is no `evc simulate`
            page.md:3: `evc sim` has no `--fast`
            page.md:4: this test runs only evc: say why in a directive `not run:`
        "#]],
    );
    let file = "~~~evml a.evml\nlet a = 1 ;;\n~~~\n~~~sh\nevc check --types a.evml\n~~~\n";
    check(
        "printed",
        &format!("{file}~~~text\na : Bool\n~~~\n"),
        expect![[r#"
            page.md:7: this should read
            a : Int
        "#]],
    );
}
