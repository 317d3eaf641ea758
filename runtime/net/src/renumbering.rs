//! The numbers of messages in another version, which may declare them in another order.

use std::sync::Arc;

use evc_runtime::upgrade::Table;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Header, Schema};

/// A translation of encoded messages from one table to another.
#[derive(Clone, Debug)]
pub(crate) struct Renumbering {
    from: Arc<Table>,
    /// For each message, its number in the other table, if that table has the message.
    numbers: Vec<Option<u32>>,
}

/// The result of renumbering a message.
pub(crate) enum Renumbered<'r> {
    Written,
    /// The other table lacks the message with this header.
    Unknown(&'r Header),
}

impl Renumbering {
    /// The translation between two tables; `None` if they are the same.
    pub fn between(from: &Arc<Table>, to: &Table) -> Option<Self> {
        let renumbering = || Self { from: Arc::clone(from), numbers: from.numbers_in(to) };
        (from.fingerprint != to.fingerprint).then(renumbering)
    }

    /// Appends a message with its number in the other table.
    pub fn write(&self, message: &[u8], out: &mut Vec<u8>) -> Result<Renumbered<'_>, WireError> {
        let mut input = Reader::trusting(message);
        let number = input.take_variant()?;
        let known = self.from.messages.iter().zip(&self.numbers).nth(number as usize);
        let (declaration, other) = known.ok_or(WireError::UnknownMessage(number))?;
        let Some(other) = other else { return Ok(Renumbered::Unknown(&declaration.header)) };
        wire::put_variant(*other, out);
        out.extend(input.take_bytes(input.remaining())?);
        Ok(Renumbered::Written)
    }

    /// Reads a message of a log, for the schema of the other table. The end of the message is not
    /// known in advance, so this tries longer and longer prefixes of the input.
    pub fn decode<S: Schema>(
        &self,
        schema: &S,
        input: &mut Reader<'_>,
    ) -> Result<S::Msg, WireError> {
        let number = input.take_variant()?;
        let other = self.numbers.get(number as usize).copied().flatten();
        let other = other.ok_or(WireError::UnknownMessage(number))?;
        let mut length = 1 << 8;
        loop {
            let body = input.clone().take_bytes(length.min(input.remaining()))?;
            let mut bytes = Vec::new();
            wire::put_variant(other, &mut bytes);
            bytes.extend(body);
            let mut message = Reader::trusting(&bytes);
            match schema.decode(&mut message) {
                Err(WireError::Truncated) if length < input.remaining() => length *= 2,
                decoded => {
                    let msg = decoded?;
                    input.take_bytes(body.len() - message.remaining())?;
                    return Ok(msg);
                }
            }
        }
    }
}
