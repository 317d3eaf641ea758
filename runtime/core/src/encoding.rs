//! Decodes text files in the encodings and line endings that editors and operating systems use.
//!
//! Specifications, configurations, traces and keys are read with [`decode`]. It supports UTF-8 and
//! UTF-16, with or without a byte-order mark, which is not part of the text. Any line ending is
//! accepted; if only carriage returns end the lines, as on old Macs, they are converted to line
//! feeds. Legacy code pages are not guessed: the error contains the position of the first invalid
//! byte.

use std::fmt;

#[cfg(test)]
mod tests;

/// The encoding of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Encoding {
    Utf8,
    Utf16Le,
    Utf16Be,
}

/// The encoding, byte-order mark and line ending of a file, so that an edited text can be saved in
/// the same format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Form {
    encoding: Encoding,
    /// Whether the file starts with a byte-order mark.
    is_marked: bool,
    /// Whether lines end with carriage returns alone.
    has_returns: bool,
}

/// The text of a file, and how it was saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saved {
    /// The characters, without a byte-order mark.
    pub text: String,
    /// The encoding and line ending of the file.
    pub form: Form,
}

/// The error for bytes that cannot be decoded as text, with the position of the problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotText {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    /// The problem at that position.
    pub problem: NotTextProblem,
}

/// The reason why bytes cannot be decoded as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotTextProblem {
    /// A byte that is invalid in UTF-8.
    Byte(u8),
    /// An incomplete UTF-16 character.
    Half,
    /// The text is in UTF-32.
    Utf32,
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { line, column, problem } = self;
        match problem {
            NotTextProblem::Byte(byte) => {
                write!(f, "byte 0x{byte:02X} in line {line}, column {column} is not UTF-8")?;
            }
            NotTextProblem::Half => {
                write!(f, "line {line}, column {column} is not valid UTF-16")?;
            }
            NotTextProblem::Utf32 => f.write_str("it is UTF-32")?,
        }
        f.write_str("; save the file as UTF-8")
    }
}

impl std::error::Error for NotText {}

/// The byte-order mark as a character.
const MARK: char = '\u{feff}';

/// Decodes the `bytes` of a UTF-8 or UTF-16 file, and returns its text and its detected format.
///
/// # Errors
/// If the encoding is not supported, such as an old code page.
pub fn decode(bytes: Vec<u8>) -> Result<Saved, NotText> {
    if bytes.starts_with(&[0xff, 0xfe, 0, 0]) || bytes.starts_with(&[0, 0, 0xfe, 0xff]) {
        return Err(NotText { line: 1, column: 1, problem: NotTextProblem::Utf32 });
    }
    let encoding = match *bytes {
        [0xff, 0xfe, ..] => Encoding::Utf16Le,
        [0xfe, 0xff, ..] => Encoding::Utf16Be,
        // Without a byte-order mark, a zero in the first two bytes indicates UTF-16, because no
        // supported file has a NUL character there.
        [1..=0xff, 0, ..] => Encoding::Utf16Le,
        [0, 1..=0xff, ..] => Encoding::Utf16Be,
        _ => Encoding::Utf8,
    };
    let mut text = match encoding {
        Encoding::Utf8 => decode_utf8(bytes)?,
        Encoding::Utf16Le => decode_utf16(&bytes, u16::from_le_bytes)?,
        Encoding::Utf16Be => decode_utf16(&bytes, u16::from_be_bytes)?,
    };
    let is_marked = text.starts_with(MARK);
    if is_marked {
        text.remove(0);
    }
    let has_returns = text.contains('\r') && !text.contains('\n');
    if has_returns {
        text = text.replace('\r', "\n");
    }
    Ok(Saved { text, form: Form { encoding, is_marked, has_returns } })
}

fn decode_utf8(bytes: Vec<u8>) -> Result<String, NotText> {
    String::from_utf8(bytes).map_err(|error| {
        let (before, after) = error.as_bytes().split_at(error.utf8_error().valid_up_to());
        let byte = after.first().copied().expect("a text that ends well is UTF-8");
        decoding_error_after(&String::from_utf8_lossy(before), NotTextProblem::Byte(byte))
    })
}

/// Decodes `bytes` as UTF-16. `unit` converts two bytes to a code unit, and so determines the byte
/// order.
fn decode_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, NotText> {
    let (units, rest) = bytes.as_chunks();
    let mut text = String::with_capacity(bytes.len() / 2);
    for character in char::decode_utf16(units.iter().copied().map(unit)) {
        text.push(character.map_err(|_| decoding_error_after(&text, NotTextProblem::Half))?);
    }
    if rest.is_empty() { Ok(text) } else { Err(decoding_error_after(&text, NotTextProblem::Half)) }
}

/// Creates the error for `problem`, at the line and column that follow the valid text `before`.
fn decoding_error_after(before: &str, problem: NotTextProblem) -> NotText {
    let before = before.trim_start_matches(MARK);
    let line_end = if before.contains('\n') { '\n' } else { '\r' };
    let last = before.rsplit(line_end).next().unwrap_or(before);
    let line = before.matches(line_end).count() + 1;
    NotText { line, column: last.chars().count() + 1, problem }
}

impl Form {
    /// Encodes `text` in this format. Line endings are kept, unless the original file had only
    /// carriage returns: then line feeds are converted back to carriage returns.
    pub fn encode(self, text: &str) -> Vec<u8> {
        let mark =
            if self.is_marked { MARK.encode_utf8(&mut [0; 4]).to_owned() } else { String::new() };
        let text = if self.has_returns { mark + &text.replace('\n', "\r") } else { mark + text };
        match self.encoding {
            Encoding::Utf8 => text.into_bytes(),
            Encoding::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Encoding::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        }
    }
}
