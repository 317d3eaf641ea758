//! The nesting depth of MessagePack: the number of arrays and maps around its innermost value.
//!
//! serde recurses for each level, and a stack overflow aborts the whole program. rmp-serde has no
//! limit when it encodes, and does not count enums when it decodes. So this module measures the
//! bytes, without recursion.

#[cfg(test)]
mod tests;

use std::io::{self, ErrorKind, Write};

use rmp::Marker;
use serde::Serialize;

use crate::base::settings::COMMAND_DEPTH_MAX;

/// Encodes `value` as MessagePack with field names. Fails as soon as the nesting exceeds
/// `COMMAND_DEPTH_MAX`, so that the encoder does not recurse any further.
pub(crate) fn encode_with_depth_limit(value: &impl Serialize) -> Result<Vec<u8>, String> {
    let mut out = Output::default();
    let written = rmp_serde::encode::write_named(&mut out, value);
    if out.scanner.exceeds_depth(&out.bytes, COMMAND_DEPTH_MAX) {
        return Err(format!(
            "expected at most {COMMAND_DEPTH_MAX} levels of nesting, found more; use a list in \
             place of a recursive type"
        ));
    }
    written.map(|()| out.bytes).map_err(|error| error.to_string())
}

/// Returns whether the MessagePack value `bytes` is nested more than `limit` levels deep.
pub(crate) fn exceeds_depth(bytes: &[u8], limit: usize) -> bool {
    Scanner::default().exceeds_depth(bytes, limit)
}

/// An output buffer that rejects a value that is nested too deeply.
#[derive(Default)]
struct Output {
    bytes: Vec<u8>,
    scanner: Scanner,
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.bytes.extend_from_slice(bytes);
        let is_too_deep = self.scanner.exceeds_depth(&self.bytes, COMMAND_DEPTH_MAX);
        if is_too_deep { Err(ErrorKind::InvalidInput.into()) } else { Ok(bytes.len()) }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// An incremental scanner that measures the nesting depth of a growing buffer.
#[derive(Default)]
struct Scanner {
    /// The offset of the next token.
    offset: usize,
    /// For each open array or map, the number of children that have not been scanned yet.
    open: Vec<usize>,
}

impl Scanner {
    /// Scans the part of `bytes` that was added since the last call, and returns whether the
    /// nesting depth exceeds `limit`.
    fn exceeds_depth(&mut self, bytes: &[u8], limit: usize) -> bool {
        // Each level takes at least one byte.
        if bytes.len() <= limit {
            return false;
        }
        while self.open.len() <= limit
            && let Some(Token { length, children }) =
                bytes.get(self.offset..).and_then(Token::parse_first)
        {
            self.offset = self.offset.saturating_add(length);
            if let Some(remaining) = self.open.last_mut() {
                *remaining -= 1;
            }
            self.open.push(children);
            while self.open.pop_if(|remaining| *remaining == 0).is_some() {}
        }
        self.open.len() > limit
    }
}

/// A scalar, or the header of an array or a map. Both keys and values are children of a map.
struct Token {
    length: usize,
    children: usize,
}

impl Token {
    /// Parses the first token of `bytes`. Returns `None` if `bytes` ends before the token's length
    /// is known.
    fn parse_first(bytes: &[u8]) -> Option<Self> {
        let (marker, rest) = bytes.split_first()?;
        let count = |width: usize| {
            Some(rest.get(..width)?.iter().fold(0, |count, byte| count << 8 | usize::from(*byte)))
        };
        let scalar = |length| Self { length, children: 0 };
        Some(match Marker::from_u8(*marker) {
            Marker::Null | Marker::Reserved | Marker::False | Marker::True => scalar(1),
            Marker::FixPos(_) | Marker::FixNeg(_) => scalar(1),
            Marker::U8 | Marker::I8 => scalar(2),
            Marker::U16 | Marker::I16 | Marker::FixExt1 => scalar(3),
            Marker::FixExt2 => scalar(4),
            Marker::U32 | Marker::I32 | Marker::F32 => scalar(5),
            Marker::FixExt4 => scalar(6),
            Marker::U64 | Marker::I64 | Marker::F64 => scalar(9),
            Marker::FixExt8 => scalar(10),
            Marker::FixExt16 => scalar(18),
            Marker::FixStr(length) => scalar(1 + usize::from(length)),
            Marker::Str8 | Marker::Bin8 => scalar(2 + count(1)?),
            Marker::Str16 | Marker::Bin16 => scalar(3 + count(2)?),
            Marker::Str32 | Marker::Bin32 => scalar(5 + count(4)?),
            Marker::Ext8 => scalar(3 + count(1)?),
            Marker::Ext16 => scalar(4 + count(2)?),
            Marker::Ext32 => scalar(6 + count(4)?),
            Marker::FixArray(items) => Self { length: 1, children: items.into() },
            Marker::Array16 => Self { length: 3, children: count(2)? },
            Marker::Array32 => Self { length: 5, children: count(4)? },
            Marker::FixMap(entries) => Self { length: 1, children: 2 * usize::from(entries) },
            Marker::Map16 => Self { length: 3, children: 2 * count(2)? },
            Marker::Map32 => Self { length: 5, children: 2 * count(4)? },
        })
    }
}
