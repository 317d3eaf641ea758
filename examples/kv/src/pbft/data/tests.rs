use std::collections::BTreeMap;

use evc_runtime::digest::Digest;
use proptest::collection::vec;
use proptest::prelude::*;

use super::*;

/// The changes that are made: a key, and its value if it gets one.
fn changes() -> impl Strategy<Value = Vec<(u8, Option<u8>)>> {
    vec((0..60_u8, proptest::option::of(any::<u8>())), 0..200)
}

fn change(data: &mut Data, key: u8, value: Option<u8>) {
    match value {
        Some(value) => data.set(&[key], &[value]),
        None => drop(data.forget(&[key])),
    }
}

proptest! {
    #[test]
    fn equal_data_have_equal_digests_however_they_came(changes in changes()) {
        let mut data = Data::default();
        let mut model = BTreeMap::new();
        for (key, value) in changes {
            let before = data.clone();
            let digest = *data.0.digest();
            change(&mut data, key, value);
            prop_assert!(!data.forget(&[200]));
            let same = model.get(&key).copied() == value;
            match value {
                Some(value) => drop(model.insert(key, value)),
                None => drop(model.remove(&key)),
            }
            // A copy is as it was.
            prop_assert_eq!(*before.0.digest(), digest);
            prop_assert_eq!(*data.0.digest() == digest, same);
        }
        let mut again = Data::default();
        for (key, value) in model.iter().rev() {
            again.set(&[*key], &[*value]);
            prop_assert_eq!(data.value(&[*key]), Some(&[*value][..]));
        }
        prop_assert_eq!(data.entries().len(), model.len());
        prop_assert_eq!(&again, &data);
        prop_assert_eq!(Digest::of(&(1_i64, again)), Digest::of(&(1_i64, data.clone())));
        let mut bytes = Vec::new();
        data.encode(&mut bytes);
        prop_assert_eq!(&Data::decode(&mut Reader::new(&bytes)).unwrap(), &data);
        prop_assert_eq!(Datum::from_value(&data.to_value()), Some(data));
    }
}
