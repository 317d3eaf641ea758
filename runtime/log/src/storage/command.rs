//! The encoding of commands: MessagePack with the names of fields and variants.
//!
//! Members may run different versions of a program. serde rejects an unknown variant but skips an
//! unknown field, so an old member would apply a different command than a new member. `decode`
//! therefore looks for skipped fields itself.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use rmpv::Value;
use rmpv::decode::read_value_with_max_depth;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::blocking::run_on_large_stack;
use crate::base::nesting;
use crate::base::settings::COMMAND_BYTES_MAX;
use crate::batch::hash64;

/// The depth up to which a command is checked on the caller's stack, which saves a thread.
const SHALLOW_DEPTH_MAX: usize = 32;

/// Encodes a command. Fails if it is too long or too deep, or cannot be decoded again, because such
/// a command would stop all members.
pub(crate) fn encode<C: Serialize + DeserializeOwned>(command: &C) -> Result<Vec<u8>, String> {
    let bytes = nesting::encode_with_depth_limit(command)?;
    if bytes.len() > COMMAND_BYTES_MAX {
        return Err(format!("expected at most {COMMAND_BYTES_MAX} bytes, found {}", bytes.len()));
    }
    run_on_sufficient_stack(&bytes, &|| decode::<C>(&bytes).map(drop))?;
    Ok(bytes)
}

/// Runs `check` on a stack that is large enough for the nesting depth of the encoded command
/// `bytes`.
fn run_on_sufficient_stack(
    bytes: &[u8],
    check: &(dyn Fn() -> Result<(), String> + Sync),
) -> Result<(), String> {
    if nesting::exceeds_depth(bytes, SHALLOW_DEPTH_MAX) {
        run_on_large_stack(check)
    } else {
        check()
    }
}

/// Decodes a command. Fails if the bytes have a variant or a field that this program does not know.
pub(crate) fn decode<C: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<C, String> {
    let (command, again) = round_trip::<C>(bytes)?;
    if again != bytes {
        let recode: Recode = |bytes| round_trip::<C>(bytes).map(|(_, again)| again);
        run_on_sufficient_stack(bytes, &|| reject_unknown_fields(bytes, &again, recode))?;
    }
    Ok(command)
}

/// A function that decodes a command, and returns its new encoding.
type Recode = fn(&[u8]) -> Result<Vec<u8>, String>;

/// Fails if the command `bytes` has a field that this program does not know. `again` is the same
/// command after decoding and re-encoding, which drops such a field.
fn reject_unknown_fields(bytes: &[u8], again: &[u8], recode: Recode) -> Result<(), String> {
    let parse = |mut bytes| {
        read_value_with_max_depth(&mut bytes, usize::MAX).map_err(|error| error.to_string())
    };
    let original = parse(bytes)?;
    let mut lost = LostFields::default();
    lost.collect_missing(&original, &parse(again)?);
    // A known field also disappears if it has an alias, or is left out at its default. To tell the
    // cases apart, replace its value by an invalid one: only an unknown field, which serde skips,
    // accepts that.
    for Field { name, path } in lost.fields {
        let poisoned = recode(&encode_with_invalid_part(original.clone(), &path));
        if poisoned.is_ok_and(|bytes| bytes.len() == again.len()) {
            return Err(format!(
                "unknown field {name}; if this program has removed it, put it back"
            ));
        }
    }
    Ok(())
}

/// Decodes a command, and encodes it again.
fn round_trip<C: Serialize + DeserializeOwned>(bytes: &[u8]) -> Result<(C, Vec<u8>), String> {
    let command = rmp_serde::from_slice(bytes).map_err(|error| error.to_string())?;
    let mut again = Vec::with_capacity(bytes.len());
    rmp_serde::encode::write_named(&mut again, &command).map_err(|error| error.to_string())?;
    Ok((command, again))
}

/// Encodes `value` as MessagePack.
fn encode_value(value: &Value) -> Vec<u8> {
    let mut bytes = Vec::new();
    rmpv::encode::write_value(&mut bytes, value).expect("a vector takes all bytes");
    bytes
}

/// Encodes `value` with the part at `path` replaced by a MessagePack extension, which no ordinary
/// type accepts.
fn encode_with_invalid_part(mut value: Value, path: &[usize]) -> Vec<u8> {
    let part = path.iter().try_fold(&mut value, |part, place| match part {
        Value::Array(items) => items.get_mut(*place),
        Value::Map(entries) => entries.iter_mut().flat_map(|(key, value)| [key, value]).nth(*place),
        _ => None,
    });
    *part.expect("the path was found in this value") = Value::Ext(i8::MAX, vec![0]);
    encode_value(&value)
}

/// A field in a command.
struct Field {
    name: String,
    /// The field's index in each enclosing array and map. In a map, keys and values both count.
    path: Vec<usize>,
}

/// The fields of a command that are gone after a round trip.
#[derive(Default)]
struct LostFields {
    fields: Vec<Field>,
    /// The key of each lost field, with a hash of its sibling keys. This removes duplicates, such
    /// as the same field in every element of a long list.
    seen: BTreeSet<(Vec<u8>, u64)>,
    /// The path of the value that is being compared.
    path: Vec<usize>,
}

impl LostFields {
    /// Records the fields that `original` has at any depth and that `again`, the same value after
    /// the round trip, lacks.
    fn collect_missing(&mut self, original: &Value, again: &Value) {
        if let Value::Array(items) = original {
            for (place, item) in items.iter().enumerate() {
                let counterpart = again.as_array().and_then(|items| items.get(place));
                self.path.push(place);
                self.collect_missing(item, counterpart.unwrap_or(&Value::Nil));
                self.path.pop();
            }
        }
        let Value::Map(entries) = original else { return };
        let kept = again.as_map().into_iter().flatten();
        let kept: BTreeMap<_, _> = kept.map(|(key, value)| (encode_value(key), value)).collect();
        let keys =
            hash64(&entries.iter().flat_map(|(key, _)| encode_value(key)).collect::<Vec<_>>());
        for (place, (key, value)) in entries.iter().enumerate() {
            let counterpart = kept.get(&encode_value(key)).copied();
            if counterpart.is_none() {
                // The key may be a struct that has lost a field.
                self.path.push(2 * place);
                self.collect_missing(key, &Value::Nil);
                self.path.pop();
            }
            self.path.push(2 * place + 1);
            if counterpart.is_none() && self.seen.insert((encode_value(key), keys)) {
                self.fields.push(Field { name: key.to_string(), path: self.path.clone() });
            }
            self.collect_missing(value, counterpart.unwrap_or(&Value::Nil));
            self.path.pop();
        }
    }
}
