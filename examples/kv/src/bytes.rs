//! Byte strings as values of a specification: compact on the wire, and text in traces.

use std::sync::Arc;

use evc_runtime::Value;
use evc_runtime::wire::{self, Reader, WireError};

/// Converts `bytes` to a string value with one character for each byte.
pub fn to_value(bytes: &[u8]) -> Value {
    let text: String = bytes.iter().copied().map(char::from).collect();
    Value::Str(text.into())
}

/// Converts a string value with one character for each byte back to bytes. Returns `None` for any
/// other value.
pub fn from_value(value: &Value) -> Option<Arc<[u8]>> {
    let Value::Str(text) = value else { return None };
    text.chars().map(|c| u8::try_from(c).ok()).collect()
}

/// Appends the number of bytes, and the bytes.
pub fn encode(bytes: &[u8], out: &mut Vec<u8>) {
    wire::put_len(bytes.len(), out);
    out.extend_from_slice(bytes);
}

/// Reads what [`encode`] has written.
///
/// # Errors
/// If `input` does not begin with a length and that many bytes.
pub fn decode<'a>(input: &mut Reader<'a>) -> Result<&'a [u8], WireError> {
    let length = usize::try_from(input.take_u64()?).map_err(|_| WireError::TooMany)?;
    input.take_bytes(length)
}
