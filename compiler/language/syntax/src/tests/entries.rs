//! Text that is entered after a specification.

use expect_test::expect;

use super::{FILE, render};
use crate::ast::{ExprKind, ItemKind};
use crate::{Entry, Fields, is_unfinished, parse, parse_entries};

/// The kinds of the entries of a text, and their errors.
fn read(text: &str) -> String {
    let entries = parse_entries(&[], &Fields::default(), FILE, text);
    let shown = entries.iter().map(|(entry, found)| {
        let kind = match entry {
            Entry::Expr(_) => "expression".to_owned(),
            Entry::Program(program) => format!("{} declarations", program.items.len()),
        };
        format!("{kind}\n{}", render(text, found))
    });
    shown.collect()
}

#[test]
fn an_entry_is_an_expression_or_declarations() {
    expect![[r#"
        expression
        1 declarations
        expression
        expression
        2 declarations
        1 declarations
    "#]]
    .assert_eq(&read(
        "1 + 2 ;; let x = 1;; let x = 1 in x ;; {1; 2};; input a : Int let b = 2 ;; input a : Int",
    ));
    assert_eq!(read(" (* nothing *) ;; ;;"), "");
}

#[test]
fn a_wrong_entry_is_taken_for_what_it_is_like_for_longer() {
    expect![[r#"
        expression
        EV0010 1:5 `)`: unexpected `)`
          expected the end of the text
             found `)`
          help: remove `)`
    "#]]
    .assert_eq(&read("1 + )"));
    expect![[r#"
        1 declarations
        EV0010 1:9 `)`: unexpected `)`
          expected an expression
             found `)`
          help: write an expression before `)`
    "#]]
    .assert_eq(&read("let x = )"));
    expect![[r#"
        expression
        1 declarations
        EV0010 1:21 `;`: `(` is not closed
          1:20 opened here
          expected an expression
             found `;;`
          help: write `)` before `;;`
        expression
    "#]]
    .assert_eq(&read("2 ;; class X = Once(;; 3"));
    expect![[r#"
        expression
        EV0010 1:4 ``: `(` is not closed
          1:3 opened here
          expected an expression
             found the end of the text
          help: write `)` before the end of the text
    "#]]
    .assert_eq(&read("f ("));
}

#[test]
fn an_entry_is_unfinished_if_something_must_follow() {
    let unfinished = [
        "let x =",
        "1 +",
        "let x = 1 .",
        "a before",
        "f (1",
        "{1; 2",
        "let x = 1 in",
        "if a then b",
        "\\x.",
        "(* …",
        "1 ;; 2 +",
        "case x of",
        "class X = Once",
        "class X = Once(",
        "let f x = case x of inl y =>",
    ];
    for text in unfinished {
        assert!(is_unfinished(&[], text), "{text}");
    }
    let finished =
        ["", "1", "let x = 1", "let x = 1 in x", "1 + ;;", "1 + )", "(* … *)", "input a : Int"];
    for text in finished {
        assert!(!is_unfinished(&[], text), "{text}");
    }
}

#[test]
fn the_operators_of_earlier_declarations_are_known() {
    let (program, found) = parse(FILE, "infix 6 minus ;; let minus a b = a - b ;;");
    assert_eq!(found, []);
    let Some((Entry::Expr(expr), found)) =
        parse_entries(&program.items, &Fields::default(), FILE, "3 minus 2").pop()
    else {
        panic!("an expression is read");
    };
    assert_eq!(found, []);
    assert!(matches!(expr.kind, ExprKind::Infix(..)), "{expr:?}");
    assert!(is_unfinished(&program.items, "3 minus") && !is_unfinished(&[], "3 minus"));
    let declared = program.items.iter().filter(|item| matches!(item.kind, ItemKind::Fixity(_)));
    assert_eq!(declared.count(), 1);
}

#[test]
fn a_name_that_was_declared_begins_no_declaration() {
    let kinds = |before: &str| {
        let before = parse(FILE, before).0.items;
        let entries =
            parse_entries(&before, &Fields::default(), FILE, "action x : Int ;; enable x from y");
        entries.iter().map(|(entry, _)| matches!(entry, Entry::Expr(_))).collect::<Vec<_>>()
    };
    assert_eq!(kinds("let other x = x ;;"), [false, false]);
    assert_eq!(kinds("let action x = x ;; parameter enable : Int -> Int"), [true, true]);
}
