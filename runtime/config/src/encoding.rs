//! Turns the bytes of users' files into text. A file is UTF-8, or has a byte-order mark.

use std::io::{self, ErrorKind, Read};

use encoding_rs_io::DecodeReaderBytesBuilder;

/// Returns `file` without its byte-order mark, and converted to UTF-8 if that mark says UTF-16.
/// Invalid UTF-8 is passed on, so that the caller can say where it is.
pub fn decoded(file: impl Read) -> impl Read {
    DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(file)
}

/// Checks that the [`decoded`] `bytes` are text.
///
/// # Errors
/// [`ErrorKind::InvalidData`], with the place of the first byte that is not.
pub fn into_text(bytes: Vec<u8>) -> io::Result<String> {
    let text = String::from_utf8(bytes).map_err(|error| {
        let (before, after) = error.as_bytes().split_at(error.utf8_error().valid_up_to());
        let byte = after.first().expect("a text that ends well is UTF-8");
        not_text(&String::from_utf8_lossy(before), *byte, "is not UTF-8")
    })?;
    // UTF-16 without a mark is valid UTF-8, with a zero beside each letter. Later lines may have
    // zeros, as the last line of a trace does after a power cut.
    match text.lines().next().and_then(|first| first.split_once('\0')) {
        Some((before, _)) => Err(not_text(before, 0, "is not text")),
        None => Ok(text),
    }
}

/// Returns the error for the `byte` that follows the text `before`.
fn not_text(before: &str, byte: u8, problem: &str) -> io::Error {
    let line = before.matches('\n').count() + 1;
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    let place = format!("byte 0x{byte:02X} in line {line}, column {column}");
    io::Error::new(ErrorKind::InvalidData, format!("{place} {problem}; save the file as UTF-8"))
}
