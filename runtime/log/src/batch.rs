//! Batches: the commands that a member proposes together. A batch is one entry of the log.
//!
//! ```text
//! offset  bytes  what
//!      0      8  the hash of the proposer's name
//!      8      8  the number of the batch among those of the proposer
//!     16         the items, each with its length in 4 bytes
//! ```
//!
//! Most [items](crate::base::item) are commands. Numbers are big-endian, as in all formats of
//! this crate.

use std::io;
use std::sync::Arc;

use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Datum, Value};
use sha2::{Digest, Sha256};

use crate::base::files::corruption_error;
use crate::base::item::Item;

/// The length of the header, which precedes the commands.
const HEADER_BYTES: usize = 16;

/// The length at which a batch is full. Its last command may exceed it.
pub(crate) const BATCH_BYTES: usize = 512 << 10;

/// An encoded batch. Clones share the bytes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Batch(Arc<[u8]>);

/// The identity of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BatchId {
    /// The [`hash64`] of the proposer's name.
    pub proposer: u64,
    pub number: u64,
}

/// Returns the first 64 bits of the SHA-256 digest of `bytes`. The result is never 0, which means
/// "none".
pub(crate) fn hash64(bytes: &[u8]) -> u64 {
    let digest = Sha256::digest(bytes);
    u64::from_be_bytes(*digest.first_chunk().expect("a digest has 32 bytes")).max(1)
}

impl Batch {
    /// Builds a batch from `id` and the encoded `items`.
    pub fn new<'c>(id: BatchId, items: impl Iterator<Item = &'c [u8]> + Clone) -> Self {
        let length: usize = items.clone().map(|item| 4 + item.len()).sum();
        let mut bytes = Vec::with_capacity(HEADER_BYTES + length);
        bytes.extend(id.proposer.to_be_bytes());
        bytes.extend(id.number.to_be_bytes());
        for item in items {
            let length = u32::try_from(item.len()).expect("the length of items is limited");
            bytes.extend(length.to_be_bytes());
            bytes.extend_from_slice(item);
        }
        Self(bytes.into())
    }

    /// Parses a batch from `bytes`.
    ///
    /// # Errors
    /// If `bytes` is not a well-formed batch.
    pub fn from_bytes(bytes: &[u8]) -> io::Result<Self> {
        let mut rest = bytes.get(HEADER_BYTES..);
        while let Some(more) = rest.filter(|rest| !rest.is_empty()) {
            rest = split_first_item(more).map(|(_, rest)| rest);
        }
        rest.map(|_| Self(bytes.into()))
            .ok_or_else(|| corruption_error("a batch ends within a command"))
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    pub fn id(&self) -> BatchId {
        let number = |at: usize| {
            let bytes = self.0.get(at..).and_then(<[u8]>::first_chunk);
            u64::from_be_bytes(*bytes.expect("a batch has a header"))
        };
        BatchId { proposer: number(0), number: number(8) }
    }

    pub fn items(&self) -> impl Iterator<Item = Item<'_>> {
        let mut rest = self.0.get(HEADER_BYTES..).expect("a batch has a header");
        std::iter::from_fn(move || {
            let (item, behind) = split_first_item(rest)?;
            rest = behind;
            Some(Item::from_bytes(item))
        })
    }
}

/// Splits `bytes` into the first length-prefixed item and the rest. Returns `None` if the item is
/// truncated.
fn split_first_item(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    rest.split_at_checked(u32::from_be_bytes(*length) as usize)
}

/// The evml value of a batch is a string with one character for each byte.
impl Datum for Batch {
    const TYPE_NAME: Option<&'static str> = Some("evc-log batch");

    fn to_value(&self) -> Value {
        Value::Str(self.0.iter().copied().map(char::from).collect::<String>().into())
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::Str(text) = value else { return None };
        let bytes: Option<Vec<u8>> = text.chars().map(|it| u8::try_from(it).ok()).collect();
        Self::from_bytes(&bytes?).ok()
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_len(self.0.len(), out);
        out.extend_from_slice(&self.0);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let length = usize::try_from(input.take_u64()?).map_err(|_| WireError::TooMany)?;
        Self::from_bytes(input.take_bytes(length)?).map_err(|_| WireError::Truncated)
    }
}
