//! Payloads agree with their values, and have labels without paths.

use proptest::prelude::*;

use super::{Bytes, Encoded, Payload};
use crate::datum::Datum;
use crate::schema::labels;
use crate::wire::Reader;

/// Checks that two data are ordered like their values, and that both forms lead back to them.
fn check<T: Datum>(one: &T, other: &T) {
    assert_eq!(one.cmp(other), one.to_value().cmp(&other.to_value()));
    assert_eq!(T::from_value(&one.to_value()).as_ref(), Some(one));
    let mut bytes = Vec::new();
    one.encode(&mut bytes);
    assert_eq!(T::decode(&mut Reader::new(&bytes)).as_ref(), Ok(one));
    bytes.pop();
    assert!(T::decode(&mut Reader::new(&bytes)).is_err());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn bytes_agree_with_their_values(one: Vec<u8>, other: Vec<u8>) {
        check(&Bytes::from(one), &Bytes::from(other));
    }

    #[test]
    fn encoded_texts_agree_with_their_values(one: String, other: String) {
        check(&Encoded::<()>::from_json(one), &Encoded::from_json(other));
    }
}

#[test]
fn a_character_beyond_a_byte_is_refused() {
    assert_eq!(Bytes::from_value(&Payload::Bytes.value("ÿ".into())), Some(vec![255].into()));
    assert_eq!(Bytes::from_value(&Payload::Bytes.value("Ā".into())), None);
    assert_eq!(Bytes::from_value(&Payload::Json.value("1".into())), None);
}

#[test]
fn labels_do_not_name_the_encoded_type() {
    struct Meta;
    let types = [Bytes::rust_types(), Encoded::<Vec<Meta>>::rust_types()].concat();
    let found = labels::<(Bytes, Encoded<Vec<Meta>>)>(&types);
    assert_eq!(found.as_deref(), Some("(evc::Bytes, evc::Encoded)"));
}

#[cfg(feature = "serde")]
proptest! {
    #[test]
    fn a_float_decodes_to_itself_or_is_refused(number in prop::num::f64::ANY) {
        let decoded = Encoded::new(&vec![number]).ok().map(|it| it.decode().unwrap()[0].to_bits());
        prop_assert_eq!(decoded, number.is_finite().then_some(number.to_bits()));
    }

    #[test]
    #[expect(clippy::disallowed_types, reason = "the test is about its random order")]
    fn equal_hash_maps_have_equal_texts(entries: Vec<(String, u8)>) {
        let map = || std::collections::HashMap::<_, _>::from_iter(entries.clone());
        let encode = || Encoded::new(&[map()]);
        prop_assert_eq!(encode().unwrap(), encode().unwrap());
    }
}

#[cfg(feature = "serde")]
#[test]
fn an_option_that_would_decode_to_none_is_refused() {
    assert!(Encoded::new(&Some(None::<u8>)).is_err() && Encoded::new(&Some(())).is_err());
    assert_eq!(Encoded::new(&Some(Some(1))).unwrap().decode().unwrap(), Some(Some(1)));
}
