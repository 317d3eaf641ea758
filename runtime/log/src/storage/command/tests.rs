//! Commands of one version of a program, decoded by another.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::select;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{decode, encode};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Item {
    #[serde(alias = "name")]
    key: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    lifetime: Option<u32>,
}

/// An enum for which serde buffers the fields, and so does not tell which ones it skips.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind")]
enum Tagged {
    Put { item: Item },
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Number { number: u32 },
    Item(Item),
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Command {
    Many {
        items: Vec<Item>,
        named: BTreeMap<String, Item>,
        tagged: Tagged,
        untagged: Untagged,
        #[serde(flatten)]
        flat: Item,
        #[serde(default)]
        added: u32,
    },
}

/// A command of an older version: other names, another order, and fields that are left out now.
fn older() -> Value {
    let item = json!({"name": "a", "lifetime": null});
    json!({"Many": {
        "items": [item, item],
        "named": {"b": item},
        "tagged": {"kind": "Put", "item": item},
        "untagged": item,
        "key": "c",
    }})
}

/// The places of all structs in that command.
const STRUCTS: [&str; 7] = [
    "/Many",
    "/Many/items/0",
    "/Many/items/1",
    "/Many/named/b",
    "/Many/tagged",
    "/Many/tagged/item",
    "/Many/untagged",
];

#[test]
fn a_command_of_an_older_version_is_decoded() {
    let command: Command = decode(&encode(&older()).unwrap()).unwrap();
    assert_eq!(command, serde_json::from_value(older()).unwrap());
    assert_eq!(decode(&encode(&command).unwrap()), Ok(command));
}

#[test]
fn a_new_field_is_found_in_the_key_of_a_map() {
    #[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    struct Old {
        row: u32,
    }
    #[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    struct New {
        row: u32,
        column: u32,
    }
    let bytes = encode(&BTreeMap::from([(New { row: 1, column: 2 }, 3)])).unwrap();
    let refusal = decode::<BTreeMap<Old, u32>>(&bytes).unwrap_err();
    assert!(refusal.starts_with("unknown field \"column\""), "{refusal}");
}

fn values() -> impl Strategy<Value = Value> {
    let leaves = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        (-2..3).prop_map(Value::from),
        "[a-c]{0,2}".prop_map(Value::from),
    ];
    leaves.prop_recursive(2, 8, 3, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..3).prop_map(Value::from),
            inner.prop_map(|value| json!({"key": value})),
        ]
    })
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_new_field_is_found_anywhere(place in select(&STRUCTS[..]), value in values()) {
        let mut newer = older();
        newer.pointer_mut(place).unwrap()["bonus"] = value;
        let decoded = decode::<Command>(&encode(&newer).unwrap());
        prop_assert!(decoded.unwrap_err().starts_with("unknown field \"bonus\""));
    }
}
