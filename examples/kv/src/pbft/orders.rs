//! The requests of a server to the replicas, and their answers.
//!
//! They are the types `Op` and `Result` of the specification. A server submits the orders of all
//! waiting connections together, so that one signature covers many. Both types are shared byte
//! strings, so a copy takes constant time.

use std::sync::Arc;

use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Parameter, Value};
use kv_core::order::Order;
use kv_core::resp::{Version, requests};
use kv_core::store::{Command, Store};

use crate::bytes;
use crate::pbft::data::Data;
use crate::script::COMMANDS_VERSION;

/// How many bytes of values the replies to [`Orders`] may have. They have to fit a frame.
const REPLIES_BYTES_MAX: usize = 8 << 20;

/// An encoded batch of orders from several connections.
///
/// The batch begins with a nonce, by which the server recognises the replies. Each order consists
/// of the RESP version and the requests.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Orders(Arc<[u8]>);

/// The replies to [`Orders`]: their nonce, and the bytes for each connection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replies(Arc<[u8]>);

impl Orders {
    /// Encodes `orders` as one batch that begins with `nonce`.
    pub fn new<'o>(nonce: i64, orders: impl IntoIterator<Item = &'o Order>) -> Self {
        let mut out = Vec::new();
        wire::put_i64(nonce, &mut out);
        for order in orders {
            wire::put_bool(order.version == Version::Three, &mut out);
            bytes::encode(&order.requests, &mut out);
        }
        Self(out.into())
    }

    /// Returns whether all commands in the batch leave the data unchanged.
    pub fn is_read_only(&self) -> bool {
        let mut input = Reader::new(&self.0);
        let _ = input.take_i64();
        while let Ok((_, script)) = read_order(&mut input) {
            let reads = |request: &[&[u8]]| {
                Command::read(request)
                    .is_ok_and(|it| it.is_some_and(|command| command.only_reads()))
            };
            if !requests(script).all(|(request, _)| reads(&request)) {
                return false;
            }
        }
        true
    }

    /// Executes the orders on `data`, and returns the replies and the new data. Stops early at a
    /// malformed order, which only a Byzantine server can send.
    pub fn execute(&self, data: Data) -> (Replies, Data) {
        let mut input = Reader::new(&self.0);
        let mut store = Store::of(data);
        let mut out = Vec::new();
        wire::put_i64(input.take_i64().unwrap_or_default(), &mut out);
        while let Ok((version, script)) = read_order(&mut input) {
            let fits = |bytes| out.len() + bytes <= REPLIES_BYTES_MAX;
            let replies = store.answer(script, version, fits);
            bytes::encode(&replies, &mut out);
        }
        (Replies(out.into()), store.into_keys())
    }
}

/// Reads one order from `input`: its RESP version and its requests.
fn read_order<'a>(input: &mut Reader<'a>) -> Result<(Version, &'a [u8]), WireError> {
    let version = if input.take_bool()? { Version::Three } else { Version::Two };
    Ok((version, bytes::decode(input)?))
}

impl Replies {
    /// Decodes the nonce of the answered batch, and the replies for each connection.
    ///
    /// # Errors
    /// If the bytes are not in the format that [`Orders::execute`] writes.
    pub fn split_by_connection(&self) -> Result<(i64, Vec<Vec<u8>>), WireError> {
        let mut input = Reader::new(&self.0);
        let nonce = input.take_i64()?;
        let mut replies = Vec::new();
        while input.remaining() > 0 {
            replies.push(bytes::decode(&mut input)?.to_vec());
        }
        Ok((nonce, replies))
    }

    /// Returns wrong replies with the same nonce, for a Byzantine replica to send.
    pub fn falsified(&self) -> Self {
        match self.split_by_connection() {
            Ok((nonce, replies)) => {
                let mut out = Vec::new();
                wire::put_i64(nonce, &mut out);
                for _ in replies.iter() {
                    bytes::encode(b"$3\r\nlie\r\n", &mut out);
                }
                Self(out.into())
            }
            Err(_) => Self([].into()),
        }
    }
}

/// Implements `Datum` and `Parameter` for types that wrap a byte string.
macro_rules! data {
    ($($Type:ty: $name:literal),*) => {$(
        impl Datum for $Type {
            const TYPE_NAME: Option<&'static str> = Some($name);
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
                bytes::decode(input).map(|bytes| Self(bytes.into()))
            }
        }

        impl Parameter for $Type {
            fn from_value(value: &Value) -> Option<Self> {
                Datum::from_value(value)
            }

            fn into_value(self) -> Value {
                self.to_value()
            }
        }
    )*};
}

// Earlier programs and their data folders identify the type `Orders` by this name.
data!(Orders: "kv::pbft::orders::Orders<2>", Replies: "Replies");
