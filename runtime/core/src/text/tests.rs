use std::sync::Arc;

use expect_test::expect;
use proptest::prelude::*;

use super::*;
use crate::digest::Digest;
use crate::fault::{FaultKind, Site};
use crate::header::Tok;
use crate::loc::Loc;
use crate::signed::Signed;

fn names(name: &str) -> Option<Value> {
    match name {
        "p" | "q" | "p'" => Some(Value::Loc(Loc::new(name))),
        "limit" => Some(Value::Int(10)),
        "signed" => Some(signed(|signer| signer != Loc::new("p'"))),
        _ => None,
    }
}

/// Evaluates `text` and prints the result.
fn check(text: &str, expected: &str) {
    let found = match eval(text, &names) {
        Ok(value) => value.to_string(),
        Err(error) => error.to_string(),
    };
    assert_eq!(found, expected, "{text}");
}

#[test]
fn literals_and_names() {
    check("()", "()");
    check(" true ", "true");
    check("nil", "[]");
    check("42", "42");
    check("0xff", "255");
    check("~5", "~5");
    check("~ 5", "~5");
    check("~(2 + 3)", "~5");
    check("~9223372036854775808", "~9223372036854775808");
    check("`a b`", "`a b`");
    check("``a b 2/3``", "[`a`; `b`; `2/3`]");
    check("``one``", "[`one`]");
    check(r#""say \"hi\"\065\u0042""#, r#""say \"hi\"AB""#);
    check("p", "p");
    check("LOC(p)", "p");
    check("limit", "10");
}

#[test]
fn structures() {
    check("(1, true)", "(1, true)");
    check("(1, (2, 3))", "(1, 2, 3)");
    check("((1, 2), 3)", "((1, 2), 3)");
    check("(7)", "7");
    check("[1; 2]", "[1; 2]");
    check("{p; LOC(q)}", "{p; q}");
    check("{}", "{}");
    check("{(* none *)}", "{}");
    check("inl 3", "inl 3");
    check("inr (inl (1, 2))", "inr (inl (1, 2))");
    check("inl ~1", "inl ~1");
}

#[test]
fn functions() {
    check("\\x. x", "<function>");
    check("(\\x. x + 1) 2", "3");
    check("(\\x. \\y. x - y) 5 3", "2");
    check("(fn x => fn y => x - y) 5 3", "2");
    check("(\\(x, y). x * y) (3, 4)", "12");
    check("(\\(x, y). y) (3, 4, 5)", "(4, 5)");
    check("(\\(x, (y, z)). z) (3, 4, 5)", "5");
    check("(\\_. 1) 2", "1");
    check("(\\(). 1) ()", "1");
    check("(\\(_, x). x) (1, 2)", "2");
    check("let twice = \\f. \\x. f (f x) in twice (\\n. n * n) 3", "81");
    check("let x = 1 in let x = x + 1 in x", "2");
    check("let (a, b) = (1, 2) in a - b", "~1");
    check("(\\slf. if slf = p then 1 else 2) q", "2");
    check("let k = limit in (\\x. x < k) 3", "true");
}

#[test]
fn fields_of_records() {
    check("{a := 1; b := {c := 2}}.b.c", "2");
    check(r"(\m.m.a + limit) {a := 1}", "11");
    check(r"(\x. \y. x - y) {a := 5}.a {a := 3}.a", "2");
    check(r"(\{b; a := (x, _)}. x - b) {a := (5, 0); b := 3; c := ()}", "2");
    check("(signed p {a := 1}).a", "1");
    check("{a := 1}.b", "1:10: expected a record with a field `b`, found `{a := 1}`");
    check("{a := 1}.", "1:10: expected the name of a field, found the end");
    check(r"\{a; b := a}. a", "1:11: `a` is bound twice in one pattern");
}

#[test]
fn precedences() {
    check("1 + 2 * 3", "7");
    check("10 - 3 - 2", "5");
    check("100 / 5 / 2", "10");
    check("1 + 1 = 2 & 2 < 3", "true");
    check("true or false & false", "true");
    check("! true & false", "false");
    check("!(1 = 2)", "true");
    check("1 <> 2", "true");
    check("2 >= 2", "true");
    check("if false then 1 else 2 + 3", "5");
    check("if true then true else false or true", "true");
    check("false or if true then true else false", "true");
    check("true & \\x. x or x", "1:1: expected `true` or `false`, found `<function>`");
    check("~1 + 2", "1");
    check("~7 / 2", "~3");
    check("1 + (* one (* and *) *) 1", "2");
    check("{1; 2} = {2; 1}", "true");
    check("[1; 2] = [2; 1]", "false");
    check("false & 1 / 0 = 1", "false");
}

#[test]
fn every_location_can_be_named() {
    let names = [
        "n1",
        "main",
        "LOC",
        "1",
        "007",
        "n.1",
        "_n",
        "my node",
        " n ",
        "n\u{f6}de",
        "a(b)",
        "a\"b",
        "back\\slash",
        "a\nb",
        "(* a *)",
        "`",
        "if",
        "\u{7d50}",
    ];
    let same = |name: &str| names.contains(&name).then(|| Value::Loc(Loc::new(name)));
    for name in names {
        let all = Value::list([Value::Loc(Loc::new(name)), Value::Int(1)]);
        let text = format!("{all:#}");
        assert_eq!(eval(&text, &same), Ok(all), "{text}");
    }
    let named = ["n1", "main", "1", "my node", "a(b)"].map(named);
    assert_eq!(named, ["n1", "LOC(main)", "LOC(1)", "LOC(my node)", "LOC(\"a(b)\")"]);
    // Blanks and comments may stand around a name.
    let all = eval("[LOC( (* the first *) 1 (* of two *) ); LOC(\n my node \n)]", &same);
    assert_eq!(all.map(|all| all.to_string()), Ok("[1; my node]".to_owned()));
}

#[test]
fn errors_have_places() {
    check("", "1:1: expected an expression, found the end");
    check("1 +", "1:4: expected an expression, found the end");
    check("1 + if true then 1 else 2", "1:5: expected an expression, found `if`");
    check("(1,\n  2", "2:4: expected `,` or `)`, found the end");
    check("[1, 2]", "1:3: expected `;` or `]`, found `,`");
    check("1 )", "1:3: expected the end, found `)`");
    check("\\x. y", "1:5: unknown name `y`");
    check("LOC(limit)", "1:5: unknown location `limit`");
    check("LOC(1)", "1:5: unknown location `1`");
    check("LOC()", "1:1: unknown name `LOC`");
    check("LOC(p", "1:1: unknown name `LOC`");
    check("\\(x, x). x", "1:6: `x` is bound twice in one pattern");
    check("\\1. x", "1:2: expected a pattern, found `1`");
    check("let x = 1", "1:10: expected `in`, found the end");
    check("9223372036854775808", "1:1: expected an integer of 64 bits");
    check("99999999999999999999", "1:1: expected an integer of 64 bits");
    check("\n \"abc", "2:2: expected '\"' to end this literal on its line");
    check("``a", "1:1: expected two backquotes to end this token list");
    check("1 (* a", "1:3: expected `*)` to end this comment, found the end");
    check("\"\\q\"", "1:3: expected an escape after the backslash");
    check("é", "1:1: expected an expression, found 'é'");
}

#[test]
fn partial_operations_have_places() {
    check("1 / 0", "1:3: division by zero");
    check("9223372036854775807\n+ 1", "2:1: integer overflow");
    check("~9223372036854775808 / ~1", "1:22: integer overflow");
    check("1 + true", "1:3: expected an integer, found `true`");
    check("1 2", "1:1: expected a function, found `1`");
    check("if 1 then 2 else 3", "1:1: expected `true` or `false`, found `1`");
    check("(\\(a, b). a) 1", "1:2: the types do not fit here");
    check("(\\x. x) = (\\x. x)", "1:9: expected a value that can be compared, found `<function>`");
}

#[test]
fn functions_fault_where_they_are_written() {
    let Ok(Value::Function(divide)) = eval("\\x.\n  10 / x", &names) else { panic!("no function") };
    assert_eq!(divide.call(Value::Int(3)), Ok(Value::Int(3)));
    let fault = divide.call(Value::Int(0)).unwrap_err();
    assert_eq!(fault.kind, FaultKind::DivisionByZero);
    assert_eq!(fault.site, Site::new(CONFIGURATION, 2, 6));
    assert_eq!(divide.call(Value::Unit).unwrap_err().kind, FaultKind::IllTyped);
}

#[test]
fn hostile_nesting_is_refused() {
    let deep = 100_000;
    for (open, close) in [("(", ")"), ("[", "]"), ("\\x. ", "x"), ("~ ", "p"), ("let x = ", "")] {
        let text = open.repeat(deep) + &close.repeat(deep);
        let error = eval(&text, &names).unwrap_err();
        assert_eq!(error.message, "this nests too deep", "{open}");
    }
    check(&("1".to_owned() + &"+1".repeat(deep)), "100001");
    check(&("true".to_owned() + &" & true".repeat(deep)), "true");
    check(&("if false then 1 else ".repeat(deep) + "2"), "2");
    let patterns = "\\".to_owned() + &"(".repeat(deep);
    assert_eq!(eval(&patterns, &names).unwrap_err().message, "this nests too deep");
    let comments = "(*".repeat(deep);
    assert!(eval(&comments, &names).is_err());
}

#[test]
fn endless_recursion_is_refused() {
    check("(\\x. x x) (\\x. x x)", "1:16: the types do not fit here");
    let wide = "(\\x. [[[[[[[[(1, 1 + (if true & (false or x x = 1) then 1 else 2))]]]]]]]])";
    let error = eval(&format!("{wide} {wide}"), &names).unwrap_err();
    assert_eq!(error.message, "the types do not fit here");
    check("(\\x. x + 1) 1", "2");
}

#[test]
fn printed_forms() {
    let value = Value::tuple([
        Value::Data(Tok::new("Retry"), Arc::new(Value::Inl(Arc::new(Value::Int(-1))))),
        Value::bag([Value::Unit]),
        Value::Str("tab\t`\"\\\u{1}\n".into()),
    ]);
    expect![[r#"(Retry (inl ~1), {()}, "tab\t\`\"\\\001\n")"#]].assert_eq(&value.to_string());
}

fn map(entries: impl IntoIterator<Item = (Value, Value)>) -> Value {
    Value::Map(entries.into_iter().collect())
}

fn printable() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        Just(Value::Unit),
        any::<bool>().prop_map(Value::Bool),
        any::<i64>().prop_map(Value::Int),
        ".+".prop_map(|text| Value::Tok(Tok::new(&text))),
        ".*".prop_map(|text| Value::Str(text.into())),
        prop::sample::select(vec!["p", "q"]).prop_map(|name| Value::Loc(Loc::new(name))),
    ];
    leaf.prop_recursive(4, 32, 4, |inner| {
        let elements = || prop::collection::vec(inner.clone(), 0..4);
        let last =
            inner.clone().prop_filter("tuples are flat", |last| !matches!(last, Value::Tuple(_)));
        prop_oneof![
            elements().prop_map(Value::list),
            elements().prop_map(Value::bag),
            (inner.clone(), elements(), last).prop_map(|(first, some, last)| Value::tuple(
                [vec![first], some, vec![last]].concat()
            )),
            elements().prop_map(|keys| map(keys.into_iter().map(|key| (key, Value::Unit)))),
            prop::collection::vec((inner.clone(), inner.clone()), 0..4).prop_map(map),
            inner.clone().prop_map(|inner| Value::Inl(Arc::new(inner))),
            inner.clone().prop_map(|inner| Value::Signed(Signed::new(Loc::new("p"), inner))),
            inner.clone().prop_map(|inner| Value::Digest(Digest::of(&inner))),
            inner.prop_map(|inner| Value::Inr(Arc::new(inner))),
        ]
    })
}

proptest! {
    #[test]
    fn what_is_printed_reads_back(value in printable()) {
        prop_assert_eq!(eval(&value.to_string(), &names), Ok(value.clone()));
        prop_assert_eq!(eval(&format!("{value:#}"), &names), Ok(value));
    }

    #[test]
    fn any_text_is_read_without_panic(text in ".*") {
        let _ = eval(&text, &names);
    }

    #[test]
    fn any_words_are_read_without_panic(
        words in prop::collection::vec(prop::sample::select(vec![
            "(", ")", "[", "]", "{", "}", ",", ";", ".", "_", "\\", "x", "y", "p", "1", "0", "~",
            "+", "-", "*", "/", "=", "<", "&", "or", "if", "then", "else", "let", "in", "fn", "=>",
            "inl", "LOC", "!", "->", "|", "`a`", "``b``", "\"c\"", "true", "(*", "*)",
        ]), 0..24),
    ) {
        let _ = eval(&words.join(" "), &names);
    }
}

#[test]
fn maps_messages_and_reals() {
    let check_literal = |text: &str, expected: &str| {
        assert_eq!(format!("{:#}", eval(text, &names).expect(text)), expected, "{text}");
    };
    // Programs that were written before there were literals compare with such texts.
    check("{->}", "map-empty");
    check(
        "{2 -> true; ~1 -> {| 3 |}}",
        "map-put ~1 (map-put 3 () map-empty) (map-put 2 true map-empty)",
    );
    check_literal("map-empty", "{->}");
    check_literal("map-put 2 true (map-put ~1 false map-empty)", "{~1 -> false; 2 -> true}");
    check_literal("{2 -> true; 1 + 1 -> false; ~1 -> 3 < 2}", "{~1 -> false; 2 -> false}");
    check_literal("{inl 1 -> inr 2; inr 1 -> {1; 2}}", "{inl 1 -> inr 2; inr 1 -> {1; 2}}");
    check_literal("inl {1 -> 2}", "inl {1 -> 2}");
    check_literal("{(1, p) -> {2 -> {->}}}", "{(1, p) -> {2 -> {->}}}");
    check_literal("{1 -> (); 2 -> ()}", "{| 1; 2 |}");
    check_literal("{| 2; 1; 2 |}", "{| 1; 2 |}");
    check_literal("{| |}", "{->}");
    check("{1 -> 2; 3}", "1:11: expected `->`, found `}`");
    check("{1; 3 -> 2}", "1:7: expected `;` or `}`, found `->`");
    check("{| 1 -> 2 |}", "1:6: expected `;` or `|`, found `->`");
    check("{| 1 }", "1:6: expected `;` or `|`, found `}`");
    check("{-> 1}", "1:5: expected `}`, found `1`");
    check("map-put 1 2 3", "1:1: the types do not fit here");
    check("MSG(``a b``, (1, 2))", "MSG(``a b``, (1, 2))");
    check("MSG([`a b`; `c`], ())", "MSG([`a b`; `c`], ())");
    check("MSG([1], ())", "1:1: the types do not fit here");
    check("(1.50, 2.0e10, 3.5E~2)", "(1.50, 2.0e10, 3.5E~2)");
    check("1.x", "1:3: expected a record with a field `x`, found `1`");
    check("signed MSG(``a``, 1)", "1:1: the types do not fit here");
}

#[test]
fn nobody_can_write_that_a_message_is_signed() {
    let header = crate::Header::new(["a"]);
    let msg = crate::value::Msg { header, body: Value::Int(1), authentic: true };
    let signed = Value::Inl(Arc::new(Value::Msg(Arc::new(msg))));
    assert_eq!(signed.to_string(), "inl (signed MSG(``a``, 1))");
    assert!(eval(&signed.to_string(), &names).is_err());
}

#[test]
fn signed_values_and_digests() {
    check("signed p (inl 5)", "signed p (inl 5)");
    check("inl (signed p (signed q ()))", "inl (signed p (signed q ()))");
    check("signed p 5 = signed p 5", "true");
    check("signed p 5 = signed q 5", "false");
    check("signed p' 5", "1:1: only `p'` itself can sign its values");
    check("signed 5 p", "1:1: the types do not fit here");
    let digits = "1".repeat(64);
    check(&format!("inl (digest {digits})"), &format!("inl (digest {digits})"));
    check(&format!("digest {digits}0"), "1:8: expected an integer of 64 bits");
    check("digest {1; 2} = digest {2; 1}", "true");
    check("digest (\\x. x)", "1:1: the types do not fit here");
}

#[test]
fn operators_as_functions() {
    check("(op =) 1 1", "true");
    check("(op =) p q", "false");
    check("(op -) 5 2", "3");
    check("(\\x. (op <) x) 1 2", "true");
    check("(op ?)", "1:2: unknown name `op`");
}

#[test]
fn a_location_is_meant_where_a_parameter_has_its_name() {
    let names = |name: &str| match name {
        "p" => Some(Value::Int(1)),
        "LOC(p)" => Some(Value::Loc(Loc::new("p"))),
        _ => None,
    };
    let value = eval("(p, LOC(p), \\p. LOC(p))", &names).unwrap();
    assert!(value.to_string().starts_with("(1, p, "), "{value}");
    let value = eval("(\\p. LOC(p)) 3", &names).unwrap();
    assert_eq!(value.to_string(), "p");
}

#[test]
fn a_check_evaluates_nothing() {
    assert_eq!(super::check("1 / 0", &names), Ok(()));
    let error = super::check("1 + length []", &names).unwrap_err();
    assert_eq!(error.to_string(), "1:5: unknown name `length`");
}
