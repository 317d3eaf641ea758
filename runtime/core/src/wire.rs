//! The wire encoding of messages.
//!
//! Both engines use one encoding. A message consists of its number and its body. The messages of a
//! specification are numbered from 0 in the order of declaration (included files count where they
//! are included). The type of the body is not encoded: both sides know it, because they have
//! compared their [tables](crate::upgrade::Table).
//!
//! Lengths and the numbers of messages and constructors are *varints*: seven bits per byte, lowest
//! first; every byte but the last has its highest bit set.
//!
//! | type | bytes |
//! |---|---|
//! | `Int` | the varint of `2 * n`, or of `-2 * n - 1` if `n` is negative |
//! | `Bool` | one byte, 0 or 1 |
//! | `Unit` | none |
//! | `Tok`, `Loc`, `String`, `Real` | the length in bytes, and the text in UTF-8 |
//! | `A * B` | the parts, one after the other |
//! | `A List`, `A Bag` | how many there are, and the elements in order |
//! | `Map`, `Set` | how many entries there are, and the key and the value of each |
//! | `A + B` | 0 and an `A`, or 1 and a `B` |
//! | `data` | the number of the constructor, from 0, and its argument |
//! | `A Signed` | the signer, the content, and a tag with the [proof](crate::signed), if any |
//! | `Digest` | its 32 bytes |
//!
//! Messages inside other messages, and values whose type comes from the configuration, are
//! self-describing: see [`Datum`](crate::Datum) for `Value`.
//!
//! In the leader election of the examples, ``` ``config`` ``` with `(300, n2)` is the message 0,
//! and these are its bytes, as both engines write them:
//!
//! ```text
//! 00  d8 04  02 6e 32
//! ```
//!
//! The bytes of bodies are those of the `postcard` crate for the corresponding Rust types, as a
//! test checks. So other programs can communicate with a node without this crate. Changing this
//! encoding requires a new version of the node protocol.
//!
//! The reader is safe for hostile input. It never panics, never reserves more memory than the
//! length of the input, accepts only the shortest form of a number, and limits the depth of values
//! and the number of elements without bytes (such as `()`).

use std::fmt;

use crate::loc::Loc;
use crate::stack;

#[cfg(test)]
mod tests;

/// The maximum nesting depth of recursive values in one message, on an ordinary thread stack.
pub const DEPTH_MAX: u32 = 500;

/// The depth limit for trusted input: as deep as the usual stack allows.
const TRUSTED_DEPTH_MAX: u32 = 2_500;

/// How deep values may nest on an [ample](stack::ample) stack.
pub const AMPLE_DEPTH_MAX: u32 = 50_000;

/// The number by which the total count of list elements in a message may exceed its length in
/// bytes. Only elements that are encoded as zero bytes need this allowance.
pub const EMPTY_ELEMENTS_MAX: usize = 1 << 16;

/// The number of characters of an unknown location's name that an error keeps.
const NAME_KEPT: usize = 64;

/// The reason why bytes cannot be decoded as a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WireError {
    /// The input ends within a value.
    Truncated,
    /// A number is not in its shortest form, or does not fit its type.
    Overlong,
    /// A byte for a boolean is neither 0 nor 1.
    InvalidBool(u8),
    /// A string is not UTF-8.
    InvalidUtf8,
    /// A variant number that its type does not have.
    UnknownVariant(u32),
    /// An unknown location; contains the start of its name.
    UnknownLocation(String),
    /// A message number that the specification does not have.
    UnknownMessage(u32),
    /// A nested message whose body does not match its header.
    CarriedMessage,
    /// Lists claim more elements than the input can contain.
    TooMany,
    /// Values nest deeper than [`DEPTH_MAX`], or than [`AMPLE_DEPTH_MAX`] on an ample stack.
    TooDeep,
    /// Extra bytes follow the value; contains their number.
    TrailingBytes(usize),
}

impl fmt::Display for WireError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Truncated => f.write_str("the input ends within a value"),
            Self::Overlong => f.write_str("a number is too long or out of range"),
            Self::InvalidBool(byte) => write!(f, "{byte} is not a boolean"),
            Self::InvalidUtf8 => f.write_str("a string is not UTF-8"),
            Self::UnknownVariant(index) => write!(f, "no variant has the number {index}"),
            Self::UnknownLocation(name) => write!(f, "unknown location {name:?}"),
            Self::UnknownMessage(index) => write!(f, "no message has the number {index}"),
            Self::CarriedMessage => f.write_str("a nested message has a body of the wrong type"),
            Self::TooMany => f.write_str("a list claims more elements than the input can hold"),
            Self::TooDeep => f.write_str("values nest too deep"),
            Self::TrailingBytes(count) => write!(f, "{count} bytes follow the value"),
        }
    }
}

impl std::error::Error for WireError {}

/// Reads values from the front of a byte slice.
#[derive(Clone, Debug)]
pub struct Reader<'a> {
    rest: &'a [u8],
    /// The remaining budget for the elements of collections.
    elements_left: usize,
    /// The remaining budget for nesting depth.
    levels_left: u32,
    /// Resolves a name to a location, or returns `None` if the input may not mention that name.
    locate: fn(&str) -> Option<Loc>,
    /// Whether signed values were read.
    has_signed: bool,
}

impl<'a> Reader<'a> {
    /// Creates a reader for `bytes`, one whole message from an untrusted source.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            rest: bytes,
            elements_left: bytes.len().saturating_add(EMPTY_ELEMENTS_MAX),
            levels_left: stack::limit(DEPTH_MAX, AMPLE_DEPTH_MAX),
            locate: Loc::lookup,
            has_signed: false,
        }
    }

    /// Creates a reader for trusted `bytes`, which this crate has written. It has no limit on the
    /// number of elements, allows deeper nesting than for bytes from peers, and accepts any
    /// location.
    pub fn trusting(bytes: &'a [u8]) -> Self {
        let levels_left = stack::limit(TRUSTED_DEPTH_MAX, AMPLE_DEPTH_MAX);
        let elements_left = usize::MAX;
        let locate = |name: &str| Some(Loc::new(name));
        Self { rest: bytes, elements_left, levels_left, locate, has_signed: false }
    }

    /// Creates a reader for one whole message that may mention new locations, within the
    /// [limit](Loc::admit).
    pub fn admitting(bytes: &'a [u8]) -> Self {
        Self { locate: Loc::admit, ..Self::new(bytes) }
    }

    /// Whether signed values were read. Their proofs have to be verified.
    pub fn has_signed(&self) -> bool {
        self.has_signed
    }

    pub(crate) fn mark_has_signed(&mut self) {
        self.has_signed = true;
    }

    /// How many bytes are left.
    pub fn remaining(&self) -> usize {
        self.rest.len()
    }

    /// How many more elements the lists, bags, sets and maps of the message may have.
    pub fn elements_left(&self) -> usize {
        self.elements_left
    }

    /// Checks that the whole input has been consumed.
    ///
    /// # Errors
    /// If there are bytes left.
    #[inline]
    pub fn finish(self) -> Result<(), WireError> {
        match self.rest.len() {
            0 => Ok(()),
            left => Err(WireError::TrailingBytes(left)),
        }
    }

    /// Reads one byte.
    ///
    /// # Errors
    /// If there is none.
    pub fn take_byte(&mut self) -> Result<u8, WireError> {
        let (first, rest) = self.rest.split_first().ok_or(WireError::Truncated)?;
        self.rest = rest;
        Ok(*first)
    }

    /// Reads `count` bytes.
    ///
    /// # Errors
    /// If there are fewer.
    pub fn take_bytes(&mut self, count: usize) -> Result<&'a [u8], WireError> {
        let (first, rest) = self.rest.split_at_checked(count).ok_or(WireError::Truncated)?;
        self.rest = rest;
        Ok(first)
    }

    /// Reads an unsigned varint.
    ///
    /// # Errors
    /// If the input ends too early, the number is not in its shortest form, or it exceeds 64 bits.
    pub fn take_u64(&mut self) -> Result<u64, WireError> {
        self.take_varint()
    }

    /// Reads an unsigned varint. This is the body of [`Self::take_u64`], which is inlined into the
    /// readers of other numbers.
    #[inline(always)]
    fn take_varint(&mut self) -> Result<u64, WireError> {
        let mut value = 0;
        for shift in (0..u64::BITS).step_by(7) {
            let byte = self.take_byte()?;
            let bits = u64::from(byte & 0x7f);
            let fits = shift < 63 || bits <= 1;
            if !fits || (byte == 0 && shift > 0) {
                return Err(WireError::Overlong);
            }
            value |= bits << shift;
            if byte & 0x80 == 0 {
                return Ok(value);
            }
        }
        Err(WireError::Overlong)
    }

    /// Reads a signed integer in zigzag encoding.
    ///
    /// # Errors
    /// As for [`Reader::take_u64`].
    pub fn take_i64(&mut self) -> Result<i64, WireError> {
        let zigzag = self.take_varint()?;
        Ok((zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed())
    }

    /// Reads a Boolean.
    ///
    /// # Errors
    /// If the input has ended, or its next byte is neither 0 nor 1.
    pub fn take_bool(&mut self) -> Result<bool, WireError> {
        match self.take_byte()? {
            0 => Ok(false),
            1 => Ok(true),
            byte => Err(WireError::InvalidBool(byte)),
        }
    }

    /// Reads a string.
    ///
    /// # Errors
    /// If the input ends in it or it is not UTF-8.
    pub fn take_str(&mut self) -> Result<&'a str, WireError> {
        let length = usize::try_from(self.take_varint()?).map_err(|_| WireError::Overlong)?;
        std::str::from_utf8(self.take_bytes(length)?).map_err(|_| WireError::InvalidUtf8)
    }

    /// Reads a location by its name.
    ///
    /// # Errors
    /// If the name is not a string, or an unknown location.
    pub fn take_loc(&mut self) -> Result<Loc, WireError> {
        let name = self.take_str()?;
        (self.locate)(name)
            .ok_or_else(|| WireError::UnknownLocation(name.chars().take(NAME_KEPT).collect()))
    }

    /// Reads the number of a variant or of a message.
    ///
    /// # Errors
    /// If the input ends in it or it exceeds 32 bits.
    pub fn take_variant(&mut self) -> Result<u32, WireError> {
        u32::try_from(self.take_varint()?).map_err(|_| WireError::Overlong)
    }

    /// Reads the number of elements of a list that follows.
    ///
    /// # Errors
    /// If the input ends too early, or the rest of it is too short for that many elements.
    pub fn take_len(&mut self) -> Result<usize, WireError> {
        let length = usize::try_from(self.take_varint()?).map_err(|_| WireError::TooMany)?;
        self.elements_left = self.elements_left.checked_sub(length).ok_or(WireError::TooMany)?;
        Ok(length)
    }

    /// Returns the capacity to reserve for `length` elements of type `T`. It is capped so that it
    /// never takes more memory than the remaining input.
    pub fn capacity<T>(&self, length: usize) -> usize {
        length.min(self.rest.len() / size_of::<T>().max(1))
    }

    /// Reads a nested value with `read`, and counts it against the depth limit.
    ///
    /// # Errors
    /// If values nest too deeply, or as for `read`.
    pub fn nested<T>(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<T, WireError>,
    ) -> Result<T, WireError> {
        self.levels_left = self.levels_left.checked_sub(1).ok_or(WireError::TooDeep)?;
        let result = read(self);
        self.levels_left += 1;
        result
    }
}

/// Appends `value` to `out` as an unsigned varint.
pub fn put_u64(mut value: u64, out: &mut Vec<u8>) {
    // The loop only runs while there is capacity, so it never calls the allocator. Such a call
    // would force it to save registers, which would double its cost.
    while out.len() != out.capacity() {
        if value <= 0x7f {
            return out.push(value as u8);
        }
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    grow_and_put(value, out);
}

/// Grows the full buffer `out`, and then appends `value` as a varint.
#[cold]
#[inline(never)]
fn grow_and_put(value: u64, out: &mut Vec<u8>) {
    out.reserve(1);
    put_u64(value, out);
}

/// Appends `value` to `out` as a zigzag-encoded varint.
pub fn put_i64(value: i64, out: &mut Vec<u8>) {
    put_u64(((value << 1) ^ (value >> 63)).cast_unsigned(), out);
}

/// Appends `value` to `out` as one byte, 0 or 1.
pub fn put_bool(value: bool, out: &mut Vec<u8>) {
    out.push(u8::from(value));
}

/// Appends a string.
pub fn put_str(value: &str, out: &mut Vec<u8>) {
    put_len(value.len(), out);
    out.extend_from_slice(value.as_bytes());
}

/// Appends a location, as its name.
pub fn put_loc(value: Loc, out: &mut Vec<u8>) {
    put_str(value.name(), out);
}

/// Appends the number of a variant or of a message.
pub fn put_variant(index: u32, out: &mut Vec<u8>) {
    put_u64(u64::from(index), out);
}

/// Appends the number of elements of a list that follows.
pub fn put_len(length: usize, out: &mut Vec<u8>) {
    put_u64(length as u64, out);
}
