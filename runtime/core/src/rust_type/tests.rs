use std::any::type_name;

use super::{RustType, TypeNames, paths_to_labels};
use crate::{Bag, Datum, Map, Signed, Sum};

fn named(path: &'static str, name: &'static str, version: u32) -> RustType {
    RustType { path, name: Some(name), version }
}

#[test]
fn a_label_is_the_path_that_older_programs_know() {
    let text = "(s::Blob, alloc::vec::Vec<s::Blob>, s::Blobs, t::s::Blob)";
    let label = |ty| paths_to_labels(text, &[ty]);
    assert_eq!(label(named("s::Blob", "Blob", 1)), text);
    assert_eq!(
        label(named("s::Blob", "Blob", 2)),
        "(s::Blob@2, alloc::vec::Vec<s::Blob@2>, s::Blobs, t::s::Blob)"
    );
    assert_eq!(
        label(named("s::Blob", "r::Blob", 1)),
        "(r::Blob, alloc::vec::Vec<r::Blob>, s::Blobs, t::s::Blob)"
    );
    assert_eq!(
        paths_to_labels(type_name::<Map<i64, bool>>(), &[]),
        "evc_runtime::map::Map<i64, bool>"
    );
}

#[test]
fn labels_are_translated_by_names_and_versions() {
    let old = TypeNames::of(&[named("s::A", "Key", 1), named("s::B", "Blob", 1)]);
    let translated = |new: &[RustType]| old.translate("(s::A, s::B)", &TypeNames::of(new));
    assert_eq!(translated(&[named("s::B", "Key", 1), named("s::A", "Blob", 1)]), "(s::B, s::A)");
    assert_eq!(translated(&[named("t::A", "Key", 1), named("t::B", "Blob", 2)]), "(t::A, s::B)");
    assert_eq!(translated(&[named("t::A", "Key", 1), named("t::B", "Key", 1)]), "(s::A, s::B)");
    assert_eq!(TypeNames::parse(&old.to_lines()), Some(old.clone()));
    assert_eq!(TypeNames::parse(" = Key\n"), None);
}

#[test]
fn a_moved_type_keeps_its_label_when_later_names_are_adopted() {
    let later = TypeNames::of(&[named("t::A", "Key", 1), named("s::B", "Blob", 1)]);
    let mut earlier = TypeNames::of(&[named("s::A", "Key", 1)]);
    earlier.adopt_later_names(&later);
    assert_eq!(earlier.to_lines(), "s::A = Key\ns::B = Blob\n");
    assert_eq!(earlier.translate("(s::A, s::B)", &later), "(t::A, s::B)");
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Key;

impl Datum for Key {
    const TYPE_NAME: Option<&'static str> = Some("Key");

    fn to_value(&self) -> crate::Value {
        crate::Value::Unit
    }

    fn from_value(value: &crate::Value) -> Option<Self> {
        <()>::from_value(value).map(|()| Self)
    }

    fn encode(&self, _: &mut Vec<u8>) {}

    fn decode(_: &mut crate::wire::Reader<'_>) -> Result<Self, crate::wire::WireError> {
        Ok(Self)
    }
}

#[test]
fn containers_tell_the_names_of_their_elements() {
    let found = [
        <Vec<Key>>::rust_types(),
        <Box<Key>>::rust_types(),
        <Bag<Key>>::rust_types(),
        <Signed<Key>>::rust_types(),
        <(i64, Key)>::rust_types(),
        <Sum<Key, ()>>::rust_types(),
        <Sum<(), Key>>::rust_types(),
        <Map<Key, i64>>::rust_types(),
        <Map<i64, Key>>::rust_types(),
    ];
    for types in found {
        assert_eq!(types, [named(type_name::<Key>(), "Key", 1)]);
    }
}
