//! Translates encoded messages for another version, which may declare them in another order, and
//! with more or fewer constructors and fields.

use std::sync::Arc;

use evc_runtime::upgrade::{Codec, Table, Translation};
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Header, Schema};

/// A translation of encoded messages from one table to another.
#[derive(Clone, Debug)]
pub(crate) struct Renumbering {
    from: Arc<Table>,
    /// For each message, its translation, if the other table has the message.
    translations: Vec<Option<Translation>>,
}

/// The result of renumbering a message.
pub(crate) enum Renumbered<'r> {
    Written,
    /// The target table has no message with this header.
    Unknown(&'r Header),
    /// The target table lacks a constructor or a field that the message with this header uses.
    Inexpressible(&'r Header),
}

impl Renumbering {
    /// Returns the translation from the table `from` to the table `to`, or `None` if they are the
    /// same. `codecs` are those of this program.
    pub fn between(from: &Arc<Table>, to: &Table, codecs: &[Codec]) -> Option<Self> {
        if from.fingerprint == to.fingerprint {
            return None;
        }
        // Only a codec can convert a value of a Rust type.
        let can_convert = from.rust_types().is_none() || !codecs.is_empty();
        let usable = |translation: Option<Translation>| {
            let Translation { number, crossing } = translation?;
            let crossing = crossing.map(|crossing| crossing.with_codecs(codecs));
            (can_convert || crossing.is_none()).then_some(Translation { number, crossing })
        };
        let translations = from.translations(to).into_iter().map(usable).collect();
        Some(Self { from: Arc::clone(from), translations })
    }

    /// Translates the single message in `input` for the target table, and appends it to `out`.
    pub fn translate_into(
        &self,
        mut input: Reader<'_>,
        out: &mut Vec<u8>,
    ) -> Result<Renumbered<'_>, WireError> {
        let number = input.take_variant()?;
        let known = self.from.messages.iter().zip(&self.translations).nth(number as usize);
        let (declaration, translation) = known.ok_or(WireError::UnknownMessage(number))?;
        let Some(Translation { number, crossing }) = translation else {
            return Ok(Renumbered::Unknown(&declaration.header));
        };
        wire::put_variant(*number, out);
        match crossing {
            None => out.extend(input.take_bytes(input.remaining())?),
            Some(crossing) if crossing.bytes(&mut input, out)? => input.finish()?,
            Some(_) => return Ok(Renumbered::Inexpressible(&declaration.header)),
        }
        Ok(Renumbered::Written)
    }

    /// Decodes a logged message from `input` with `schema`, which belongs to the target table. The
    /// end of the message is not known in advance, so this tries longer and longer prefixes of the
    /// input.
    pub fn decode_logged_message<S: Schema>(
        &self,
        schema: &S,
        input: &mut Reader<'_>,
    ) -> Result<S::Msg, WireError> {
        let number = input.take_variant()?;
        // Only the version that has handled an event replays it, so no body has grown.
        let other = self.translations.get(number as usize).and_then(Option::as_ref);
        let other = other.filter(|translation| translation.crossing.is_none());
        let other = other.ok_or(WireError::UnknownMessage(number))?.number;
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
