//! A filter between a value and its JSON, so that equal values get equal texts, and no text stands
//! for two values.
//!
//! `serde_json` writes NaN and `Some(None)` as `null`, and the keys of a `HashMap` in random order.
//! Sorting the keys of a `serde_json::Value` would also reorder the fields of structs, and so
//! change the texts that nodes have stored.

use std::collections::BTreeMap;

use serde::ser::{self, Error, Serialize, Serializer};
use serde_json::value::{RawValue, to_raw_value};

/// A value that serialises as `T` does, but with sorted maps, and fails if JSON would lose a part.
pub(super) struct Faithful<'v, T: ?Sized>(pub &'v T);

impl<T: Serialize + ?Sized> Serialize for Faithful<'_, T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(Filter(serializer))
    }
}

/// Passes the parts of a value to a serializer, each of them [`Faithful`].
struct Filter<S>(S);

/// Implements methods of `Serializer` that pass their arguments on. Those with a result type open a
/// compound value.
macro_rules! forward {
    ($($method:ident($($name:ident: $Type:ty),*);)*) => {$(
        fn $method(self, $($name: $Type),*) -> Result<S::Ok, S::Error> {
            self.0.$method($($name),*)
        }
    )*};
    ($($method:ident($($name:ident: $Type:ty),*) -> $Compound:ident;)*) => {$(
        type $Compound = Filter<S::$Compound>;

        fn $method(self, $($name: $Type),*) -> Result<Self::$Compound, S::Error> {
            self.0.$method($($name),*).map(Filter)
        }
    )*};
}

type Name = &'static str;

impl<S: Serializer> Serializer for Filter<S> {
    type Ok = S::Ok;
    type Error = S::Error;
    type SerializeMap = SortedMap<S>;

    forward! {
        serialize_bool(value: bool);
        serialize_i8(value: i8);
        serialize_i16(value: i16);
        serialize_i32(value: i32);
        serialize_i64(value: i64);
        serialize_i128(value: i128);
        serialize_u8(value: u8);
        serialize_u16(value: u16);
        serialize_u32(value: u32);
        serialize_u64(value: u64);
        serialize_u128(value: u128);
        serialize_char(value: char);
        serialize_str(value: &str);
        serialize_bytes(value: &[u8]);
        serialize_none();
        serialize_unit();
        serialize_unit_struct(name: Name);
        serialize_unit_variant(name: Name, index: u32, variant: Name);
    }

    forward! {
        serialize_seq(length: Option<usize>) -> SerializeSeq;
        serialize_tuple(length: usize) -> SerializeTuple;
        serialize_tuple_struct(name: Name, length: usize) -> SerializeTupleStruct;
        serialize_tuple_variant(name: Name, index: u32, variant: Name, length: usize)
            -> SerializeTupleVariant;
        serialize_struct(name: Name, length: usize) -> SerializeStruct;
        serialize_struct_variant(name: Name, index: u32, variant: Name, length: usize)
            -> SerializeStructVariant;
    }

    fn serialize_f32(self, value: f32) -> Result<S::Ok, S::Error> {
        check_finite(value.into())?;
        self.0.serialize_f32(value)
    }

    fn serialize_f64(self, value: f64) -> Result<S::Ok, S::Error> {
        check_finite(value)?;
        self.0.serialize_f64(value)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        let json = to_json(value)?;
        if json.get() == "null" {
            return Err(Error::custom("JSON cannot tell `Some` of `None` or `()` from `None`"));
        }
        self.0.serialize_some(&json)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        self.0.serialize_newtype_struct(name, &Faithful(value))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        self.0.serialize_newtype_variant(name, index, variant, &Faithful(value))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<SortedMap<S>, S::Error> {
        Ok(SortedMap { serializer: self.0, entries: BTreeMap::new(), key: String::new() })
    }
}

fn check_finite<E: Error>(value: f64) -> Result<(), E> {
    if value.is_finite() { Ok(()) } else { Err(E::custom(format!("JSON has no number {value}"))) }
}

fn to_json<E: Error>(value: &(impl Serialize + ?Sized)) -> Result<Box<RawValue>, E> {
    to_raw_value(&Faithful(value)).map_err(E::custom)
}

/// Implements the traits for the parts of compound values.
macro_rules! compounds {
    ($($Trait:ident::$method:ident($($key:ident)?);)*) => {$(
        impl<C: ser::$Trait> ser::$Trait for Filter<C> {
            type Ok = C::Ok;
            type Error = C::Error;

            fn $method<T: Serialize + ?Sized>(
                &mut self,
                $($key: Name,)?
                value: &T,
            ) -> Result<(), C::Error> {
                self.0.$method($($key,)? &Faithful(value))
            }

            fn end(self) -> Result<C::Ok, C::Error> {
                self.0.end()
            }
        }
    )*};
}

compounds! {
    SerializeSeq::serialize_element();
    SerializeTuple::serialize_element();
    SerializeTupleStruct::serialize_field();
    SerializeTupleVariant::serialize_field();
    SerializeStruct::serialize_field(key);
    SerializeStructVariant::serialize_field(key);
}

/// Collects the entries of a map, to write them in the order of their keys.
struct SortedMap<S> {
    serializer: S,
    entries: BTreeMap<String, Box<RawValue>>,
    /// The key whose value comes next.
    key: String,
}

impl<S: Serializer> ser::SerializeMap for SortedMap<S> {
    type Ok = S::Ok;
    type Error = S::Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), S::Error> {
        // Only `serde_json` knows how it writes a number or a variant as a key.
        let mut object =
            serde_json::value::Serializer.serialize_map(None).map_err(Error::custom)?;
        object.serialize_entry(key, &()).map_err(Error::custom)?;
        let object = object.end().map_err(Error::custom)?;
        let key = object.as_object().and_then(|object| object.keys().next());
        self.key.clone_from(key.expect("the object has this key"));
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), S::Error> {
        self.entries.insert(std::mem::take(&mut self.key), to_json(value)?);
        Ok(())
    }

    fn end(self) -> Result<S::Ok, S::Error> {
        self.serializer.collect_map(self.entries)
    }
}
