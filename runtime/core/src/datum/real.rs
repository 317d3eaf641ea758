//! Real numbers. evml can pass them around, but has no arithmetic on them.

use std::sync::Arc;

use crate::datum::Datum;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// A real number, stored as the text of its literal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Real(Arc<str>);

impl Real {
    /// Creates a real number from the text of its literal.
    pub fn new(digits: &str) -> Self {
        Self(digits.into())
    }
}

impl Datum for Real {
    fn to_value(&self) -> Value {
        Value::Real(Arc::clone(&self.0))
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Real(digits) = value { Some(Self(Arc::clone(digits))) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_str(&self.0, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_str().map(Self::new)
    }
}
