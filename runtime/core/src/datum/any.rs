//! A self-describing wire encoding, for values whose type the reader does not know. Each value
//! starts with a tag for its variant.

use std::sync::Arc;

use crate::datum::Datum;
use crate::header::{Header, Tok};
use crate::record::Fields;
use crate::value::{Msg, Value};
use crate::wire::{self, Reader, WireError};

/// The wire tags of the variants of `Value`. Functions also have a tag, so that the decoder can
/// reject them.
pub(crate) mod form {
    pub(crate) const UNIT: u32 = 0;
    pub(crate) const BOOL: u32 = 1;
    pub(crate) const INT: u32 = 2;
    pub(crate) const TOK: u32 = 3;
    pub(crate) const LOC: u32 = 4;
    pub(crate) const STR: u32 = 5;
    pub(crate) const TUPLE: u32 = 6;
    pub(crate) const LIST: u32 = 7;
    pub(crate) const BAG: u32 = 8;
    pub(crate) const INL: u32 = 9;
    pub(crate) const INR: u32 = 10;
    pub(crate) const DATA: u32 = 11;
    pub(crate) const FUNCTION: u32 = 12;
    pub(crate) const REAL: u32 = 13;
    pub(crate) const MAP: u32 = 14;
    pub(crate) const MSG: u32 = 15;
    pub(crate) const SIGNED: u32 = 16;
    pub(crate) const DIGEST: u32 = 17;
    pub(crate) const RECORD: u32 = 18;
}

/// Encodes a value of unknown type by writing a tag before each of its parts. A function can be
/// encoded, but not decoded.
impl Datum for Value {
    fn to_value(&self) -> Value {
        self.clone()
    }

    fn from_value(value: &Value) -> Option<Self> {
        Some(value.clone())
    }

    fn encode(&self, out: &mut Vec<u8>) {
        let mut put = |form, write: &dyn Fn(&mut Vec<u8>)| {
            wire::put_variant(form, out);
            write(out);
        };
        match self {
            Self::Unit => put(form::UNIT, &|_| {}),
            Self::Bool(truth) => put(form::BOOL, &|out| truth.encode(out)),
            Self::Int(integer) => put(form::INT, &|out| integer.encode(out)),
            Self::Tok(token) => put(form::TOK, &|out| token.encode(out)),
            Self::Loc(loc) => put(form::LOC, &|out| loc.encode(out)),
            Self::Str(text) => put(form::STR, &|out| text.encode(out)),
            Self::Tuple(parts) => put(form::TUPLE, &|out| encode_values(parts, out)),
            Self::Record(record) => put(form::RECORD, &|out| {
                wire::put_len(record.values().len(), out);
                for (field, value) in record.entries() {
                    wire::put_str(field, out);
                    value.encode(out);
                }
            }),
            Self::List(parts) => put(form::LIST, &|out| encode_values(parts, out)),
            Self::Bag(parts) => put(form::BAG, &|out| encode_values(parts, out)),
            Self::Inl(inner) => put(form::INL, &|out| inner.encode(out)),
            Self::Inr(inner) => put(form::INR, &|out| inner.encode(out)),
            Self::Data(name, inner) => put(form::DATA, &|out| {
                name.encode(out);
                inner.encode(out);
            }),
            Self::Function(_) => put(form::FUNCTION, &|_| {}),
            Self::Real(digits) => put(form::REAL, &|out| digits.encode(out)),
            Self::Map(entries) => put(form::MAP, &|out| {
                wire::put_len(entries.len(), out);
                for (key, value) in entries {
                    key.encode(out);
                    value.encode(out);
                }
            }),
            Self::Msg(msg) => put(form::MSG, &|out| msg.encode(out)),
            Self::Signed(signed) => put(form::SIGNED, &|out| signed.encode(out)),
            Self::Digest(digest) => put(form::DIGEST, &|out| digest.encode(out)),
        }
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(match input.take_variant()? {
            form::UNIT => Self::Unit,
            form::BOOL => Self::Bool(Datum::decode(input)?),
            form::INT => Self::Int(Datum::decode(input)?),
            form::TOK => Self::Tok(Datum::decode(input)?),
            form::LOC => Self::Loc(Datum::decode(input)?),
            form::STR => Self::Str(Datum::decode(input)?),
            form::TUPLE => Self::tuple(decode_values(input)?),
            form::RECORD => decode_record(input)?,
            form::LIST => Self::list(decode_values(input)?),
            form::BAG => Self::bag(decode_values(input)?),
            form::INL => Self::Inl(Arc::new(input.nested(Self::decode)?)),
            form::INR => Self::Inr(Arc::new(input.nested(Self::decode)?)),
            form::DATA => {
                let name = Tok::decode(input)?;
                Self::Data(name, Arc::new(input.nested(Self::decode)?))
            }
            form::REAL => Self::Real(Datum::decode(input)?),
            form::MAP => Self::Map(decode_map_entries(input)?.into_iter().collect()),
            form::MSG => Self::Msg(Arc::new(input.nested(Msg::decode)?)),
            form::SIGNED => Self::Signed(input.nested(Datum::decode)?),
            form::DIGEST => Self::Digest(Datum::decode(input)?),
            other => return Err(WireError::UnknownVariant(other)),
        })
    }
}

impl Msg {
    /// Appends the wire encoding of the message to `out`: its header, its body, and its `authentic`
    /// flag.
    fn encode(&self, out: &mut Vec<u8>) {
        self.encode_header(out);
        self.body.encode(out);
        self.authentic.encode(out);
    }

    /// Appends the header to `out`: the number of tokens, followed by each token.
    pub(crate) fn encode_header(&self, out: &mut Vec<u8>) {
        wire::put_len(self.header.tokens().len(), out);
        self.header.tokens().iter().for_each(|token| token.encode(out));
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        let tokens = Vec::<Tok>::decode(input)?;
        let header = Header::new(tokens.iter().map(Tok::as_str));
        Ok(Self { header, body: Value::decode(input)?, authentic: bool::decode(input)? })
    }
}

/// Appends the number of `parts` to `out`, followed by the encoding of each part.
fn encode_values(parts: &[Value], out: &mut Vec<u8>) {
    wire::put_len(parts.len(), out);
    for part in parts {
        part.encode(out);
    }
}

/// Decodes a length, followed by that many values.
fn decode_values(input: &mut Reader<'_>) -> Result<Vec<Value>, WireError> {
    let length = input.take_len()?;
    let mut parts = Vec::with_capacity(input.capacity::<Value>(length));
    for _ in 0..length {
        parts.push(input.nested(Value::decode)?);
    }
    Ok(parts)
}

/// Decodes the field names and values of a record. A record without fields is rejected.
fn decode_record(input: &mut Reader<'_>) -> Result<Value, WireError> {
    let length = input.take_len()?;
    if length == 0 {
        return Err(WireError::UnknownVariant(form::RECORD));
    }
    let mut fields = Vec::with_capacity(input.capacity::<Tok>(length));
    let mut values = Vec::with_capacity(input.capacity::<Value>(length));
    for _ in 0..length {
        fields.push(Tok::decode(input)?);
        values.push(input.nested(Value::decode)?);
    }
    Ok(Fields::new(fields.iter().map(Tok::as_str)).with(values))
}

fn decode_map_entries(input: &mut Reader<'_>) -> Result<Vec<(Value, Value)>, WireError> {
    let length = input.take_len()?;
    let mut entries = Vec::with_capacity(input.capacity::<(Value, Value)>(length));
    for _ in 0..length {
        let key = input.nested(Value::decode)?;
        entries.push((key, input.nested(Value::decode)?));
    }
    Ok(entries)
}
