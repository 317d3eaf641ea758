//! The wire encoding of signed values and digests.

use std::sync::Arc;

use crate::datum::Datum;
use crate::datum::canonical::Visit;
use crate::digest::{DIGEST_BYTES, Digest};
use crate::rust_type::RustType;
use crate::signed::{Place, Proof, SIGNATURE_BYTES, Signed};
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

#[cfg(test)]
mod tests;

/// The tag for a signed value without a proof. `ALONE` and `AMONG` are the tags for a signature of
/// this value only and for a signature of several values.
const NONE: u8 = 0;
const ALONE: u8 = 1;
const AMONG: u8 = 2;

impl<T> Signed<T> {
    /// Appends the wire encoding to `out`: the signer, the content (which `write` appends), a tag
    /// byte and the proof. The tag is 0 for no proof and 1 for a signature of this value only. It
    /// is 2 for a signature of several values, which is followed by the position of this value
    /// among them.
    pub fn write(&self, out: &mut Vec<u8>, write: impl FnOnce(&T, &mut Vec<u8>)) {
        self.signer().encode(out);
        write(self.content(), out);
        let Some(Proof { signature, place }) = self.proof() else { return out.push(NONE) };
        out.push(if place.is_none() { ALONE } else { AMONG });
        out.extend(signature);
        if let Some(place) = place {
            out.extend(place.salt);
            wire::put_len(place.beside.len(), out);
            out.extend(place.beside.iter().flatten());
        }
    }

    /// Decodes a signed value from `input`, using `read` for the content. Does not verify the
    /// proof, but [records](Reader::has_signed) in the reader that there is a proof to verify.
    ///
    /// # Errors
    /// If the bytes are not of this form.
    pub fn read(
        input: &mut Reader<'_>,
        read: impl FnOnce(&mut Reader<'_>) -> Result<T, WireError>,
    ) -> Result<Self, WireError> {
        input.mark_has_signed();
        let signed = Self::new(input.take_loc()?, read(input)?);
        let kind = input.take_byte()?;
        match kind {
            NONE => {}
            ALONE => signed.prove(take_byte_array::<SIGNATURE_BYTES>(input)?),
            AMONG => {
                let signature = take_byte_array(input)?;
                let place = Place::read(input)?;
                signed.prove(Proof { signature, place: Some(Arc::new(place)) });
            }
            _ => return Err(WireError::UnknownVariant(kind.into())),
        }
        Ok(signed)
    }
}

impl Place {
    fn read(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let salt = take_byte_array(input)?;
        let levels = input.take_len()?;
        let beside = (0..levels).map(|_| take_byte_array(input)).collect::<Result<_, _>>()?;
        Ok(Self { salt, beside })
    }
}

/// Reads exactly `LENGTH` bytes from `input`.
fn take_byte_array<const LENGTH: usize>(input: &mut Reader<'_>) -> Result<[u8; LENGTH], WireError> {
    input.take_bytes(LENGTH)?.try_into().map_err(|_| WireError::Truncated)
}

impl<T: Datum> Datum for Signed<T> {
    fn rust_types() -> Vec<RustType> {
        T::rust_types()
    }

    fn to_value(&self) -> Value {
        Value::Signed(self.with_content(self.content().to_value()))
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::Signed(signed) = value else { return None };
        T::from_value(signed.content()).map(|content| signed.with_content(content))
    }

    fn encode(&self, out: &mut Vec<u8>) {
        self.write(out, T::encode);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Self::read(input, T::decode)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        self.content().each_signed(visit);
        visit(&self.with_content(()), self.digest_or_compute(Digest::of));
    }
}

impl Datum for Digest {
    fn to_value(&self) -> Value {
        Value::Digest(self.clone())
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Digest(digest) = value { Some(digest.clone()) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self.bytes());
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let bytes = input.take_bytes(DIGEST_BYTES)?;
        <[u8; DIGEST_BYTES]>::try_from(bytes).map(Self::from).map_err(|_| WireError::Truncated)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}
