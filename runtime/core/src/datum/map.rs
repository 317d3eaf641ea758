//! Implements `Datum` for finite maps.

use crate::datum::Datum;
use crate::datum::canonical::Visit;
use crate::map::Map;
use crate::rust_type::RustType;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// `Map` represents an evml map. Its keys must sort in the same order in Rust as after conversion
/// to `Value`.
impl<K: Datum, V: Datum> Datum for Map<K, V> {
    fn rust_types() -> Vec<RustType> {
        [K::rust_types(), V::rust_types()].concat()
    }

    fn to_value(&self) -> Value {
        let entries = self.iter().map(|(key, value)| (key.to_value(), value.to_value()));
        Value::Map(entries.collect())
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::Map(entries) = value else { return None };
        let read = |(key, value)| Some((K::from_value(key)?, V::from_value(value)?));
        entries.iter().map(read).collect()
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_len(self.len(), out);
        for (key, value) in self {
            key.encode(out);
            value.encode(out);
        }
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut entries = Self::new();
        for _ in 0..input.take_len()? {
            let key = input.nested(K::decode)?;
            entries.insert(key, input.nested(V::decode)?);
        }
        Ok(entries)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        for (key, value) in self {
            key.each_signed(visit);
            value.each_signed(visit);
        }
    }
}
