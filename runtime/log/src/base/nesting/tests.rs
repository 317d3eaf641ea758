//! The scanner finds the depth that a recursion over the tree finds.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngSeed};
use rmpv::Value;

use super::{Scanner, exceeds_depth};

fn depth(value: &Value) -> usize {
    let items = value.as_array().into_iter().flatten();
    let entries = value.as_map().into_iter().flatten().flat_map(|(key, value)| [key, value]);
    items.chain(entries).map(|child| 1 + depth(child)).max().unwrap_or(0)
}

fn values() -> impl Strategy<Value = Value> {
    let lengths = || select(&[0, 1, 2, 3, 4, 8, 16, 40, 300, 1 << 16][..]);
    // The byte 0x91 would begin an array.
    let leaves = prop_oneof![
        Just(Value::Nil),
        (any::<i64>(), 0..64).prop_map(|(number, shift)| Value::from(number >> shift)),
        any::<f32>().prop_map(Value::from),
        any::<f64>().prop_map(Value::from),
        lengths().prop_map(|length| Value::from("\u{91}".repeat(length))),
        lengths().prop_map(|length| Value::Binary(vec![0x91; length])),
        lengths().prop_map(|length| Value::Ext(1, vec![0x91; length])),
        lengths().prop_map(|length| Value::Array(vec![Value::Nil; length])),
        lengths().prop_map(|length| Value::Map(vec![(Value::Nil, Value::Nil); length])),
    ];
    leaves.prop_recursive(5, 20, 3, |inner| {
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..4).prop_map(Value::Array),
            prop::collection::vec((inner.clone(), inner), 0..3).prop_map(Value::Map),
        ]
    })
}

proptest! {
    #![proptest_config(Config {
        cases: 100,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::default()
    })]

    #[test]
    fn the_depth_of_the_bytes_is_that_of_the_tree(value in values(), cut: Index) {
        let mut bytes = Vec::new();
        rmpv::encode::write_value(&mut bytes, &value).unwrap();
        let depth = depth(&value);
        let mut scanner = Scanner::default();
        prop_assert!(!scanner.exceeds_depth(&bytes[..cut.index(bytes.len())], depth));
        prop_assert!(!scanner.exceeds_depth(&bytes, depth));
        prop_assert!(scanner.offset == bytes.len() && scanner.open.is_empty());
        prop_assert!(depth == 0 || exceeds_depth(&bytes, depth - 1));
    }
}
