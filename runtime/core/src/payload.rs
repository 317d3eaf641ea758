//! Payloads: ready-made Rust types for the type parameters of a specification.
//!
//! A protocol orders such values, but never inspects them. Both types are encoded like a string,
//! and have a label that depends on no Rust path. So `evc send`, `evc log` and gateways can handle
//! them without the program that uses them.

#[cfg(feature = "serde")]
mod faithful;
#[cfg(test)]
mod tests;

use std::any::type_name;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::marker::PhantomData;
use std::sync::Arc;

pub use bytes::Bytes;

use crate::datum::Datum;
use crate::datum::canonical::Visit;
use crate::header::Tok;
use crate::parameter::Parameter;
use crate::upgrade::Codec;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// The kind of a payload, for programs that do not have its Rust type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Payload {
    /// [`Bytes`]. As a value, it is `bytes "…"`, with one character for each byte.
    Bytes,
    /// [`Encoded`]. As a value, it is `json "…"`.
    Json,
}

impl Payload {
    const ALL: [Self; 2] = [Self::Bytes, Self::Json];

    /// Returns the [label](crate::rust_type) that identifies the payload's Rust type.
    const fn label(self) -> &'static str {
        match self {
            Self::Bytes => "evc::Bytes",
            Self::Json => "evc::Encoded",
        }
    }

    /// Returns the name of the constructor that wraps this payload in a `Value`: `bytes` or `json`.
    pub const fn constructor(self) -> &'static str {
        match self {
            Self::Bytes => "bytes",
            Self::Json => "json",
        }
    }

    /// Returns the payload kind whose Rust type has this `label`, if any.
    pub fn labelled(label: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|payload| payload.label() == label)
    }

    /// Returns the payload kind for the `constructor` name `bytes` or `json`.
    pub fn constructed(constructor: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|payload| payload.constructor() == constructor)
    }

    /// Returns the codec that uses this payload type for the type parameter called `parameter`.
    pub fn codec(self, parameter: &str) -> Codec {
        match self {
            Self::Bytes => Codec::of::<Bytes>(parameter),
            Self::Json => Codec::of::<Encoded<()>>(parameter),
        }
    }

    /// Creates a payload value whose content is the UTF-8 encoding of `text`.
    pub fn of_text(self, text: &str) -> Value {
        match self {
            Self::Bytes => Bytes::copy_from_slice(text.as_bytes()).to_value(),
            Self::Json => self.value(text.into()),
        }
    }

    /// Wraps `text` in this payload's constructor, which yields `bytes "…"` or `json "…"`.
    pub fn value(self, text: Arc<str>) -> Value {
        Value::Data(Tok::new(self.constructor()), Value::Str(text).into())
    }

    /// If `value` is this payload's constructor applied to a string, returns the string.
    fn wrapped_string(self, value: &Value) -> Option<&Arc<str>> {
        let Value::Data(constructor, argument) = value else { return None };
        let Value::Str(text) = &**argument else { return None };
        (constructor.as_str() == self.constructor()).then_some(text)
    }
}

impl Datum for Bytes {
    const TYPE_NAME: Option<&'static str> = Some(Payload::Bytes.label());

    fn to_value(&self) -> Value {
        Payload::Bytes.value(self.iter().copied().map(char::from).collect::<String>().into())
    }

    fn from_value(value: &Value) -> Option<Self> {
        // A configuration writes the payload as a plain string.
        if let Value::Str(text) = value {
            return Some(Self::copy_from_slice(text.as_bytes()));
        }
        Payload::Bytes
            .wrapped_string(value)?
            .chars()
            .map(|character| u8::try_from(character).ok())
            .collect()
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_len(self.len(), out);
        out.extend_from_slice(self);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let length = usize::try_from(input.take_u64()?).map_err(|_| WireError::Truncated)?;
        input.take_bytes(length).map(Self::copy_from_slice)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

/// A value of a serde type `T`, as JSON.
///
/// Nodes never decode the JSON, so `T` may move, be renamed, or gain fields with
/// `#[serde(default)]` without an upgrade. Equality, order and digest are computed from the JSON
/// text, in which the keys of maps are sorted. Equal values that contain a `HashSet` may have
/// different texts, so do not use them as keys.
pub struct Encoded<T> {
    json: Arc<str>,
    content: PhantomData<fn() -> T>,
}

impl<T> Encoded<T> {
    /// Wraps the text `json` without validating it.
    pub fn from_json(json: impl Into<Arc<str>>) -> Self {
        Self { json: json.into(), content: PhantomData }
    }

    /// Returns the JSON text.
    pub fn json(&self) -> &str {
        &self.json
    }

    /// Encodes a value. This needs the cargo feature `serde`.
    ///
    /// # Errors
    /// If JSON cannot give the value back: it has a map whose keys are not strings or numbers, a
    /// float that is not finite, or a `Some` around what JSON writes as `null`.
    #[cfg(feature = "serde")]
    pub fn new(content: &T) -> serde_json::Result<Self>
    where
        T: serde::Serialize,
    {
        serde_json::to_string(&faithful::Faithful(content)).map(Self::from_json)
    }

    /// Decodes the value. This needs the cargo feature `serde`.
    ///
    /// # Errors
    /// If the JSON does not describe a `T`. Any client may have written it.
    #[cfg(feature = "serde")]
    pub fn decode(&self) -> serde_json::Result<T>
    where
        T: serde::de::DeserializeOwned,
    {
        serde_json::from_str(&self.json)
    }
}

impl<T: 'static> Datum for Encoded<T> {
    const TYPE_NAME: Option<&'static str> = Some(Payload::Json.label());

    fn to_value(&self) -> Value {
        Payload::Json.value(Arc::clone(&self.json))
    }

    fn from_value(value: &Value) -> Option<Self> {
        let text = if let Value::Str(text) = value {
            text
        } else {
            Payload::Json.wrapped_string(value)?
        };
        Some(Self::from_json(Arc::clone(text)))
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_str(&self.json, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_str().map(Self::from_json)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Parameter for Bytes {
    fn from_value(value: &Value) -> Option<Self> {
        Datum::from_value(value)
    }

    fn into_value(self) -> Value {
        self.to_value()
    }
}

impl<T: 'static> Parameter for Encoded<T> {
    fn from_value(value: &Value) -> Option<Self> {
        Datum::from_value(value)
    }

    fn into_value(self) -> Value {
        self.to_value()
    }
}

// These traits are implemented manually, because `derive` would require `T` to implement them too.

impl<T> Clone for Encoded<T> {
    fn clone(&self) -> Self {
        Self::from_json(Arc::clone(&self.json))
    }
}

impl<T> PartialEq for Encoded<T> {
    fn eq(&self, other: &Self) -> bool {
        self.json == other.json
    }
}

impl<T> Eq for Encoded<T> {}

impl<T> Ord for Encoded<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.json.cmp(&other.json)
    }
}

impl<T> PartialOrd for Encoded<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Hash for Encoded<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.json.hash(state);
    }
}

impl<T> fmt::Debug for Encoded<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Encoded<{}>({})", type_name::<T>(), self.json)
    }
}
