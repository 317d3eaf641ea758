//! The schema of any specification.

#![deny(clippy::missing_trait_methods, reason = "a default would hide the method of the schema")]

use std::convert::identity;
use std::hash::Hash;
use std::sync::Arc;

use super::message::AnyMsg;
use crate::canonical::Visit;
use crate::rust_type::TypeNames;
use crate::schema::Codec;
use crate::wire::{Reader, WireError};
use crate::{Header, Schema, SchemaError, Value};

/// A boxed schema, which its clones share.
#[derive(Clone)]
pub struct AnySchema(Arc<dyn Schema<Msg = AnyMsg>>);

impl AnySchema {
    /// Boxes `schema`.
    pub fn new(schema: impl Schema<Msg: Ord + Hash>) -> Self {
        Self(Arc::new(Boxing(schema)))
    }
}

/// An adapter that boxes the messages of a schema.
struct Boxing<S>(S);

/// Implements the methods of a schema by delegating to `self.0`. `borrow` and `unwrap` convert a
/// borrowed and an owned message for the inner schema, and `wrap` converts a message that the inner
/// schema returns.
macro_rules! delegate {
    (borrow: $borrow:path, unwrap: $unwrap:path, wrap: $wrap:path) => {
        type Msg = AnyMsg;

        fn headers(&self) -> Vec<&Header> {
            self.0.headers()
        }

        fn bodies(&self) -> Vec<String> {
            self.0.bodies()
        }

        fn type_names(&self) -> TypeNames {
            self.0.type_names()
        }

        fn codecs(&self) -> Vec<Codec> {
            self.0.codecs()
        }

        fn inputs(&self) -> Option<Vec<&Header>> {
            self.0.inputs()
        }

        fn naturals(&self) -> Vec<(&Header, &str)> {
            self.0.naturals()
        }

        fn authenticates(&self) -> bool {
            self.0.authenticates()
        }

        fn has_signed_values(&self) -> bool {
            self.0.has_signed_values()
        }

        fn fingerprint(&self) -> u128 {
            self.0.fingerprint()
        }

        fn body(&self, msg: &AnyMsg) -> Value {
            self.0.body($borrow(msg))
        }

        fn each_signed(&self, msg: &AnyMsg, visit: &mut Visit<'_>) {
            self.0.each_signed($borrow(msg), visit);
        }

        fn is_action(&self, msg: &AnyMsg) -> bool {
            self.0.is_action($borrow(msg))
        }

        fn has_range(&self, msg: &AnyMsg) -> bool {
            self.0.has_range($borrow(msg))
        }

        fn is_deadline(&self, msg: &AnyMsg) -> bool {
            self.0.is_deadline($borrow(msg))
        }

        fn is_flat(&self, msg: &AnyMsg) -> bool {
            self.0.is_flat($borrow(msg))
        }

        fn authentic(&self, msg: &AnyMsg) -> bool {
            self.0.authentic($borrow(msg))
        }

        fn encode(&self, msg: &AnyMsg, out: &mut Vec<u8>) {
            self.0.encode($borrow(msg), out);
        }

        fn header<'a>(&'a self, msg: &'a AnyMsg) -> &'a Header {
            self.0.header($borrow(msg))
        }

        fn boot(&self) -> AnyMsg {
            $wrap(self.0.boot())
        }

        fn mark(&self, msg: AnyMsg, authentic: bool) -> AnyMsg {
            $wrap(self.0.mark($unwrap(msg), authentic))
        }

        fn message(&self, header: &Header, body: &Value) -> Result<AnyMsg, SchemaError> {
            self.0.message(header, body).map($wrap)
        }

        fn decode(&self, input: &mut Reader<'_>) -> Result<AnyMsg, WireError> {
            self.0.decode(input).map($wrap)
        }
    };
}

impl<S: Schema<Msg: Ord + Hash>> Schema for Boxing<S> {
    delegate!(borrow: AnyMsg::as_typed, unwrap: AnyMsg::into_typed, wrap: AnyMsg::new);
}

impl Schema for AnySchema {
    delegate!(borrow: identity, unwrap: identity, wrap: identity);
}
