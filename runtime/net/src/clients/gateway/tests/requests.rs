//! The messages that lines denote, and the errors of lines that denote none.

use std::sync::Arc;

use evc_runtime::json::write_value;
use evc_runtime::{Loc, Schema, Value};

use super::kit::{Messages, type_parameters};
use crate::clients::gateway::lines::Line;
use crate::clients::gateway::request::{Parser, Request};
use crate::tests::kit::config;

/// The body of the message in a line.
fn parse(line: &[u8]) -> Result<Value, String> {
    let parser = Parser::new(Arc::new(Messages::new()), &config(), &type_parameters());
    match parser.parse(&Line { bytes: line.to_vec(), length: line.len() })? {
        Request::Send { msg, .. } => Ok(Messages::new().body(&msg)),
        Request::Subscribe | Request::Hello { .. } => panic!("the line sends no message"),
    }
}

fn body(header: &str, value: &str) -> Result<Value, String> {
    parse(format!(r#"{{"type":"send","to":"a","header":"{header}","value":{value}}}"#).as_bytes())
}

#[test]
fn values_are_read_as_they_are_written() {
    let digits = "0f".repeat(32);
    let signed = format!(r#"{{"signer":"client","content":"{digits}"}}"#);
    let signed_text = format!("signed client (digest {digits})");
    for (header, json, text) in [
        ("add", "-9223372036854775808", "~9223372036854775808"),
        ("all atoms", r#"[null,true,"1.5e~3","é","t","b"]"#, r#"((), true, 1.5e~3, "é", `t`, b)"#),
        ("nest", r#"{"inl":[["k",[[1],["a"]]]]}"#, "inl (map-put `k` ([1], {a}) map-empty)"),
        ("nest", r#"{"inr":null}"#, "inr ()"),
        ("tree", r#"{"Node":[{"Leaf":null},1,{"Leaf":null}]}"#, "Node (Leaf (), 1, Leaf ())"),
        ("vouch", &signed, &signed_text),
        ("open", r#"[1,["t",2,{"Leaf":null}]]"#, "(1, (`t`, 2, Leaf ()))"),
    ] {
        let value = body(header, json).unwrap();
        assert_eq!(value.to_string(), text);
        let mut written = String::new();
        write_value(&value, &mut written);
        assert_eq!(written, json);
    }
}

#[test]
fn an_error_in_a_value_names_its_place() {
    for (header, json, reason) in [
        (
            "add",
            r#""3""#,
            "value: expected an integer of 64 bits, found the string `3` (add : Int)",
        ),
        ("add", "1.5", "value: expected an integer of 64 bits, found the number 1.5"),
        ("add", "9223372036854775808", "value: expected an integer of 64 bits, found the number 9"),
        ("burst", "[1]", "value: expected an array of 2 elements, found an array of 1 element"),
        ("all atoms", r#"[null,0,"1.5","","","a"]"#, "value[1]: expected true or false, found"),
        ("all atoms", r#"[null,true,"1","","","a"]"#, "value[2]: expected a real number in a"),
        ("nest", r#"{"inl":[["k",[[true],[]]]]}"#, "value.inl[0][1][0][0]: expected an integer"),
        ("nest", r#"{"inl":[["k",[[],[]]],["k",[[],[]]]]}"#, "value.inl[1]: expected a new key"),
        ("nest", "null", "value: expected an object with one member, `inl` or `inr`, found null"),
        ("tree", r#"{"Lef":null}"#, "value: expected an object with one of the members `Leaf`, `N"),
        ("vouch", r#"{"signer":"a","content":"0f"}"#, "value.content: expected a string of 64"),
        ("open", "[1,2]", "value[1]: expected an array of 3 elements, found the number 2"),
        ("hidden", "[1]", "value[0]: values of the type `secret` cannot be read from JSON"),
        ("tick", "null", "header: expected a message, found the action `tick`"),
        ("ad", "1", "header: expected a known header, found the string `ad`; did you mean `add`?"),
    ] {
        let found = body(header, json).unwrap_err();
        assert!(found.starts_with(reason), "{found}");
    }
}

#[test]
fn an_error_in_a_line_says_what_was_expected_and_found() {
    for (line, reason) in [
        (&b"{\"type\":"[..], "expected a JSON object on one line, found `{\"type\":`: it ends too"),
        (b"{\"\xff\":1}", "expected UTF-8, found an invalid byte at offset 2"),
        (b"[1,2]", "expected a JSON object, found an array of 2 elements"),
        (b"{}", "expected the member `type`, found an empty object"),
        (br#"{"type":"get"}"#, "type: expected `send` or `subscribe`, found the string `get`"),
        (br#"{"type":"subscribe","to":"a"}"#, "expected only `type`, found `to`"),
        (br#"{"type":"send","to":"a","to":"b"}"#, "expected `to` once, found it twice"),
        (br#"{"type":"send","to":"a"}"#, "expected the member `header`, found an object with `ty"),
        (
            br#"{"type":"send","to":"client"}"#,
            "to: expected a known node, found the string `client`; the",
        ),
        (br#"{"type":"send","to":"a","header":"add"}"#, "value: expected an integer of 64 bits"),
    ] {
        let found = parse(line).unwrap_err();
        assert!(found.starts_with(reason), "{found}");
    }
}

#[test]
fn a_client_creates_no_locations() {
    let found = body("all atoms", r#"[null,true,"1.5","","","made up by a client"]"#).unwrap_err();
    assert!(
        found.starts_with("value[5]: expected a known location, found the string `made"),
        "{found}"
    );
    assert_eq!(Loc::lookup("made up by a client"), None);
}

#[test]
fn the_size_of_values_and_errors_is_limited() {
    let tree = |depth| {
        let open = r#"{"Node":[{"Leaf":null},1,"#.repeat(depth);
        body("tree", &format!(r#"{open}{{"Leaf":null}}{}"#, "]}".repeat(depth)))
    };
    assert!(tree(49).is_ok());
    assert!(tree(20_000).unwrap_err().contains("expected at most 100 levels of nesting"));
    let units = format!("[{}null]", "null,".repeat(100_000));
    assert!(body("units", &units).unwrap_err().starts_with("value: a node would refuse it"));
    assert!(body(&"long".repeat(100_000), "1").unwrap_err().len() < 300);
}
