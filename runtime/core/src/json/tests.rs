use std::sync::Arc;

use super::*;
use crate::function::Function;
use crate::header::{Header, Tok};
use crate::loc::Loc;

fn check(value: &Value, expected: &str) {
    let mut out = String::new();
    write_value(value, &mut out);
    assert_eq!(out, expected);
}

#[test]
fn every_kind_of_value() {
    let one = Value::Int(1);
    check(&Value::Unit, "null");
    check(&Value::Bool(true), "true");
    check(&Value::Int(i64::MIN), "-9223372036854775808");
    check(&Value::Tok(Tok::new("a b")), "\"a b\"");
    check(&Value::Loc(Loc::new("p")), "\"p\"");
    check(&Value::Str("x".into()), "\"x\"");
    check(&Value::tuple([one.clone(), Value::tuple([Value::Unit, one.clone()])]), "[1,[null,1]]");
    check(&Value::list([]), "[]");
    check(&Value::bag([one.clone(), Value::Bool(false)]), "[1,false]");
    check(&Value::Inl(Arc::new(one.clone())), "{\"inl\":1}");
    check(&Value::Inr(Arc::new(Value::Unit)), "{\"inr\":null}");
    check(&Value::Data(Tok::new("Send"), Arc::new(one)), "{\"Send\":1}");
    check(&Value::Real("1.50".into()), "\"1.50\"");
    let entries = [(Value::Int(2), Value::Unit), (Value::Int(1), Value::Bool(true))];
    check(&Value::Map(entries.into_iter().collect()), "[[1,true],[2,null]]");
    let msg = |authentic| {
        let header = Header::new(["a", "b"]);
        Value::Msg(Arc::new(Msg { header, body: Value::Int(1), authentic }))
    };
    check(&msg(false), "{\"header\":[\"a\",\"b\"],\"value\":1}");
    check(&msg(true), "{\"header\":[\"a\",\"b\"],\"value\":1,\"signed\":true}");
    check(&Value::Function(Function::new(Ok)), "\"<function>\"");
}

#[test]
fn strings_are_escaped() {
    check(&Value::Str("\"\\/\n\r\t\u{1}é\u{2028}𝄞".into()), r#""\"\\/\n\r\t\u0001é\u2028𝄞""#);
}

fn parsed(text: &str) -> Result<Json, JsonError> {
    Json::parse(text)
}

#[test]
fn texts_are_taken_apart() {
    let number = |digits: &str| Json::Number(digits.to_owned());
    let text = " { \"a\" : [ 1 , -0.5e+3 , true , false , null ] , \"b\" : { } , \"c\" : [] } ";
    let json = parsed(text).unwrap();
    let a = vec![number("1"), number("-500.0"), Json::Bool(true), Json::Bool(false), Json::Null];
    assert_eq!(json.get("a"), Some(&Json::Array(a)));
    assert_eq!(json.get("b"), Some(&Json::Object(Vec::new())));
    assert_eq!(json.get("c"), Some(&Json::Array(Vec::new())));
    assert_eq!((json.get("d"), json.as_u64(), json.as_str()), (None, None, None));
    assert_eq!(parsed("[-0, 0.0]"), Ok(Json::Array(vec![number("-0"), number("0.0")])));
    assert_eq!(parsed("18446744073709551615").unwrap().as_u64(), Some(u64::MAX));
    assert_eq!(number("-1").as_u64(), None);
    let string = parsed(r#""\"\\\/\b\f\n\r\t\u00e9\ud834\udd1e""#).unwrap();
    assert_eq!(string.as_str(), Some("\"\\/\u{8}\u{c}\n\r\té𝄞"));
}

#[test]
fn texts_that_are_not_json_are_refused() {
    let refusal = |text| parsed(text).unwrap_err().to_string();
    assert_eq!(refusal("{\"a\":"), "it ends too early");
    assert_eq!(refusal("[1 2]"), "expected `,` or `]` at column 4");
    assert_eq!(refusal("1 2"), "trailing characters at column 3");
}

#[test]
fn texts_may_be_nested_as_deeply_as_the_stack_allows() {
    let text = |inside| format!("{}{inside}{}", "{\"a\":[".repeat(20_000), "]}".repeat(20_000));
    let is_too_deep = |error: JsonError| error.is_too_deep();
    crate::stack::ample(|| {
        assert!(same(&text("1"), &text(" 1 ")) && !same(&text("1"), &text("2")));
        assert!(parsed(&"[".repeat(20_000_000)).is_err_and(is_too_deep));
    });
    assert!(parsed(&text("1")).is_err_and(is_too_deep));
    assert!(Json::parse_shallow("[{}]", 2).is_ok());
    assert!(Json::parse_shallow("[{}]", 1).is_err_and(is_too_deep));
}

#[test]
fn the_order_of_members_means_nothing() {
    let one = r#"{"a":[1,{"b":"\u00e9","c":null}],"d":{}}"#;
    assert!(same(one, r#"{ "d": {}, "a": [1, {"c": null, "b": "é"}] }"#));
    for other in [
        r#"{"a":[1,{"b":"é","c":null}]}"#,
        r#"{"a":[1,{"b":"é","c":null}],"e":{}}"#,
        r#"{"a":[1,{"b":"é","c":null}],"d":{},"e":{}}"#,
        r#"{"a":[{"b":"é","c":null},1],"d":{}}"#,
        r#"{"a":[1,{"b":"é","c":0}],"d":{}}"#,
        r#"{"a":[1,{"b":"é","c":null}],"d":[]}"#,
        "no JSON",
    ] {
        assert!(!same(one, other), "{other}");
    }
    assert!(same("no JSON", "no JSON"));
}

#[test]
fn the_members_of_an_object_are_given_as_they_are_written() {
    let text = r#" { "a" : [ 1, "}" ] , "b":{"c": 2},"d":3 } "#;
    let found = members(text).unwrap();
    let wanted = [("a", r#"[ 1, "}" ]"#), ("b", r#"{"c": 2}"#), ("d", "3")];
    assert_eq!(found, wanted.map(|(name, value)| (name.to_owned(), value)).into());
    assert!(members("{}").unwrap().is_empty());
    assert!(members("[1]").is_err() && members("{\"a\":1} 2").is_err());
}

#[test]
fn the_elements_of_an_array_are_given_as_they_are_written() {
    assert_eq!(elements("[ {\"a\": 1}, [2,3] ,4]"), Ok(vec!["{\"a\": 1}", "[2,3]", "4"]));
    assert_eq!(elements("[]"), Ok(Vec::new()));
    for wrong in ["{}", "[1 2]", "[1", "[1] 2", "[,1]", "[1,]"] {
        assert!(elements(wrong).is_err(), "{wrong}");
    }
}

proptest::proptest! {
    #[test]
    fn strings_are_read_as_they_were_written(text in ".*") {
        let mut out = String::new();
        write_str(&text, &mut out);
        proptest::prop_assert_eq!(parsed(&out), Ok(Json::Str(text)));
    }
}
