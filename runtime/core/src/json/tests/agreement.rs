//! The parser of version 0.1.3 is the oracle of the one that replaces it.

use proptest::prelude::*;

use super::oracle;
use crate::json::{self, Json};

/// Numbers that are no integers of 64 bits may be spelt differently, and rounded.
fn is_same_number(old: &str, new: &str) -> bool {
    let is_integer = |text: &str| text.parse::<i64>().is_ok() || text.parse::<u64>().is_ok();
    if is_integer(old) && old != "-0" {
        return old == new;
    }
    let [exact, read] = [old, new].map(|text| text.parse::<f64>().unwrap());
    !is_integer(new) && (exact - read).abs() <= exact.abs() * 1e-15 + 1e-300
}

fn agree(old: &oracle::Json, new: &Json) -> bool {
    match (old, new) {
        (oracle::Json::Null, Json::Null) => true,
        (oracle::Json::Bool(old), Json::Bool(new)) => old == new,
        (oracle::Json::Number(old), Json::Number(new)) => is_same_number(old, new),
        (oracle::Json::Str(old), Json::Str(new)) => old == new,
        (oracle::Json::Array(old), Json::Array(new)) => {
            old.len() == new.len() && old.iter().zip(new).all(|(old, new)| agree(old, new))
        }
        (oracle::Json::Object(old), Json::Object(new)) => {
            old.len() == new.len()
                && old.iter().zip(new).all(|(old, new)| old.0 == new.0 && agree(&old.1, &new.1))
        }
        _ => false,
    }
}

fn string() -> impl Strategy<Value = String> {
    r#""([a-cé𝄞 ]|\\["\\/bfnrt]|\\u00[0-9a-fA-F]{2}|\\ud834\\udd1e){0,3}""#
}

fn text() -> impl Strategy<Value = String> {
    let scalar = prop_oneof![
        "null|true|false",
        r"-?(0|[1-9][0-9]{0,20})(\.[0-9]{1,3})?([eE][+-]?[0-9])?",
        any::<i64>().prop_map(|number| number.to_string()),
        string(),
    ];
    scalar.prop_recursive(5, 30, 4, |inner| {
        let blank = || "[ \t\r\n]?";
        let value = (blank(), inner, blank()).prop_map(|(a, value, b)| a + &value + &b);
        let member = (string(), value.clone()).prop_map(|(name, value)| format!("{name}:{value}"));
        prop_oneof![
            prop::collection::vec(value, 0..4).prop_map(|all| format!("[{}]", all.join(","))),
            prop::collection::vec(member, 0..4).prop_map(|all| format!("{{{}}}", all.join(","))),
        ]
    })
}

/// A text in which up to two characters may be replaced.
fn damaged_text() -> impl Strategy<Value = String> {
    let damage = (any::<prop::sample::Index>(), r#"[\[\]{}",:\\0u.\-\n\x00]?"#);
    (text(), prop::collection::vec(damage, 0..3)).prop_map(|(text, damages)| {
        let mut characters: Vec<String> = text.chars().map(String::from).collect();
        for (place, new) in damages {
            *place.get_mut(&mut characters) = new;
        }
        characters.concat()
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(50_000))]

    #[test]
    fn both_parsers_read_the_same(text in damaged_text()) {
        match (oracle::Json::parse(&text), Json::parse(&text)) {
            (Ok(old), Ok(new)) => {
                prop_assert!(agree(&old, &new), "{old:?} {new:?}");
                prop_assert_eq!(oracle::elements(&text).ok(), json::elements(&text).ok());
                let members = oracle::members(&text).ok().map(|all| all.into_iter().collect());
                prop_assert_eq!(members, json::members(&text).ok());
            }
            (Err(_), Err(_)) => {}
            (Ok(_), Err(error)) if error.to_string().contains("number out of range") => {}
            (old, new) => prop_assert!(false, "{old:?} {new:?}"),
        }
    }
}
