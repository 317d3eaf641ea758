//! The operations on which replicas agree: sequences of commands as clients have sent them.
//!
//! `Script` is the type `Op` of the specification. The protocols only forward and compare it, so it
//! stays a shared byte string, which is copied in constant time.

use std::sync::Arc;

use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Datum, Parameter, Value};

use crate::bytes;

/// The version of the command set; increase it with each change. A replica that did not know a
/// command would diverge from the others, so nodes reject peers with another version.
pub const COMMANDS_VERSION: u32 = 1;

/// Requests in the form that [`kv_core::resp::put_request`] writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Script(Arc<[u8]>);

impl Script {
    /// Creates a script from the encoded `requests`.
    pub fn new(requests: &[u8]) -> Self {
        Self(requests.into())
    }

    /// Returns the length of the encoded requests in bytes.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the encoded requests.
    pub fn bytes(&self) -> &[u8] {
        &self.0
    }
}

/// Traces show a script as a string with one character for each byte.
impl Datum for Script {
    // Earlier programs and their data folders identify the type by this name.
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
