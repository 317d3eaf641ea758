//! The requests of a server to the replicas, and their answers.
//!
//! They are the types `Op` and `Result` of the specification. A server asks for the orders of all
//! connections that wait, together, so that one signature is for many. Both types are the bytes
//! that they are, which cost the same to copy however many there are.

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

/// Orders of connections.
///
/// They begin with a nonce, by which the server recognises the replies. Each order is
/// the version of the protocol, and the requests.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Orders(Arc<[u8]>);

/// The replies to [`Orders`]: their nonce, and the bytes for each connection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Replies(Arc<[u8]>);

impl Orders {
    /// Those orders, with a nonce.
    pub fn new<'o>(nonce: i64, orders: impl IntoIterator<Item = &'o Order>) -> Self {
        let mut out = Vec::new();
        wire::put_i64(nonce, &mut out);
        for order in orders {
            wire::put_bool(order.version == Version::Three, &mut out);
            bytes::encode(&order.requests, &mut out);
        }
        Self(out.into())
    }

    /// Whether they leave all data as they are.
    pub fn only_read(&self) -> bool {
        let mut input = Reader::new(&self.0);
        let _ = input.take_i64();
        while let Ok((_, script)) = order(&mut input) {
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

    /// Performs them: what is answered, and the data after that. They end early at what is no
    /// order, which only a server that lies can send.
    pub fn perform(&self, data: Data) -> (Replies, Data) {
        let mut input = Reader::new(&self.0);
        let mut store = Store::of(data);
        let mut out = Vec::new();
        wire::put_i64(input.take_i64().unwrap_or_default(), &mut out);
        while let Ok((version, script)) = order(&mut input) {
            let fits = |bytes| out.len() + bytes <= REPLIES_BYTES_MAX;
            let replies = store.answer(script, version, fits);
            bytes::encode(&replies, &mut out);
        }
        (Replies(out.into()), store.into_keys())
    }
}

fn order<'a>(input: &mut Reader<'a>) -> Result<(Version, &'a [u8]), WireError> {
    let version = if input.take_bool()? { Version::Three } else { Version::Two };
    Ok((version, bytes::decode(input)?))
}

impl Replies {
    /// The nonce of the orders that are answered, and the replies for each connection.
    ///
    /// # Errors
    /// If they are not what [`Orders::perform`] has written.
    pub fn read(&self) -> Result<(i64, Vec<Vec<u8>>), WireError> {
        let mut input = Reader::new(&self.0);
        let nonce = input.take_i64()?;
        let mut replies = Vec::new();
        while input.remaining() > 0 {
            replies.push(bytes::decode(&mut input)?.to_vec());
        }
        Ok((nonce, replies))
    }

    /// Others, which a replica that lies may tell.
    pub fn wrong(&self) -> Self {
        match self.read() {
            Ok((nonce, replies)) => {
                let mut out = Vec::new();
                wire::put_i64(nonce, &mut out);
                replies.iter().for_each(|_| bytes::encode(b"$3\r\nlie\r\n", &mut out));
                Self(out.into())
            }
            Err(_) => Self([].into()),
        }
    }
}

/// Both are bytes.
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

// Earlier programs and their folders know the orders by this path.
data!(Orders: "kv::pbft::orders::Orders<2>", Replies: "Replies");
