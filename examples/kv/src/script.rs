//! The operations on which replicas agree: sequences of commands as clients have sent them.
//!
//! It is the type `Op` of the specification. The protocols only pass it on and compare it, so it is
//! kept as the bytes that it is, which cost the same to copy however many there are.

use std::sync::Arc;

use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Datum, Parameter, Value};

use crate::bytes;

/// The version of the set of commands; increase it with each change. A replica that did not know a
/// command would get other data than the rest, so nodes refuse peers with another version.
pub const COMMANDS_VERSION: u32 = 1;

/// Requests in the form that [`kv_core::resp::put_request`] writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Script(Arc<[u8]>);

impl Script {
    /// Those requests.
    pub fn new(requests: &[u8]) -> Self {
        Self(requests.into())
    }

    /// How many bytes they have.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Their bytes.
    pub fn bytes(&self) -> &[u8] {
        &self.0
    }
}

/// Traces show a script as a string in which each character stands for one byte.
impl Datum for Script {
    // The path by which earlier programs and their folders know the type.
    const TYPE_NAME: Option<&'static str> = Some("kv::script::Script<2>");
    const TYPE_VERSION: u32 = COMMANDS_VERSION;

    fn to_value(&self) -> Value {
        bytes::to_value(&self.0)
    }

    fn from_value(value: &Value) -> Option<Self> {
        bytes::from_value(value).map(Self)
    }

    fn encode(&self, out: &mut Vec<u8>) {
        bytes::encode(&self.0, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        bytes::decode(input).map(Self::new)
    }
}

impl Parameter for Script {
    fn from_value(value: &Value) -> Option<Self> {
        Datum::from_value(value)
    }

    fn into_value(self) -> Value {
        self.to_value()
    }
}
