//! Turns the bytes of users' files into text. A file is UTF-8, or has a byte-order mark.

use std::io::{self, ErrorKind, Read};

use encoding_rs::UTF_8;
use encoding_rs_io::DecodeReaderBytesBuilder;

/// Returns the stream `input` without its byte-order mark, and converted to UTF-8 if that mark says
/// UTF-16. Invalid UTF-8 is passed on, so that the caller can say where it is.
pub fn decoded(input: impl Read) -> impl Read {
    DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(input)
}

/// Returns the text of a whole file, without its byte-order mark.
///
/// # Errors
/// [`ErrorKind::InvalidData`], with the place of the first bytes that are no text.
pub fn decode_file(bytes: &[u8]) -> io::Result<String> {
    let (text, encoding, is_damaged) = UTF_8.decode(bytes);
    if is_damaged {
        let damage = text.split_once(char::REPLACEMENT_CHARACTER);
        let (before, _) = damage.expect("the library replaces what it cannot decode");
        return Err(not_text(before, &format!("is not {}", encoding.name())));
    }
    // UTF-16 without a mark is valid UTF-8, with a zero beside each letter. Later lines may have
    // zeros, as the last line of a trace does after a power cut.
    match text.split_once('\0') {
        Some((before, _)) if !before.trim_start().contains('\n') => {
            Err(not_text(before, "has a zero byte"))
        }
        _ => Ok(text.into_owned()),
    }
}

/// Returns the error for what follows the text `before`.
fn not_text(before: &str, problem: &str) -> io::Error {
    let line = before.matches('\n').count() + 1;
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    let message = format!("line {line}, column {column} {problem}; save the file as UTF-8");
    io::Error::new(ErrorKind::InvalidData, message)
}
