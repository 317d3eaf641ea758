//! Requests that people type: a line of words, some of them in quotes.
//!
//! Quotes mean what they mean to Redis. Between `"` and `"`, `\n`, `\r`, `\t`, `\b` and `\a` are
//! control characters, `\x41` is the byte of that number, and `\` makes any other character stand
//! for itself. Between `'` and `'`, only `\'` is special. A quote may begin within a word, but the
//! word ends where the quote ends.

use super::{ARGUMENTS_MAX, LINE_BYTES_MAX, Malformed};

/// The words of a line, and how many bytes the line has.
pub type Line = (Vec<Vec<u8>>, usize);

/// Reads the line at the beginning of `bytes`; nothing if its end is still to come.
///
/// # Errors
/// If it is too long or has too many words, or a quote does not end where a word may.
pub fn read_line(bytes: &[u8]) -> Result<Option<Line>, Malformed> {
    let head = bytes.get(..LINE_BYTES_MAX).unwrap_or(bytes);
    let Some(end) = head.iter().position(|byte| *byte == b'\n') else {
        return if head.len() < LINE_BYTES_MAX { Ok(None) } else { Err(Malformed::TooLong) };
    };
    let mut rest = head.get(..end).unwrap_or_default().trim_ascii();
    let mut words = Vec::new();
    while !rest.is_empty() {
        if words.len() == ARGUMENTS_MAX {
            return Err(Malformed::TooMany);
        }
        let (word, behind) = read_word(rest)?;
        words.push(word);
        rest = behind.trim_ascii_start();
    }
    Ok(Some((words, end + 1)))
}

/// The first word, without its quotes, and what is behind it.
fn read_word(mut rest: &[u8]) -> Result<(Vec<u8>, &[u8]), Malformed> {
    let mut word = Vec::new();
    while let Some((byte, behind)) = rest.split_first() {
        match byte {
            b'"' | b'\'' => {
                let behind = read_quoted(*byte, behind, &mut word)?;
                return match behind.first() {
                    Some(next) if !next.is_ascii_whitespace() => Err(Malformed::Quotes),
                    _ => Ok((word, behind)),
                };
            }
            _ if byte.is_ascii_whitespace() => break,
            _ => word.push(*byte),
        }
        rest = behind;
    }
    Ok((word, rest))
}

/// Appends what is between two quotes to `word`, and gives what is behind the second.
fn read_quoted<'a>(
    quote: u8,
    mut rest: &'a [u8],
    word: &mut Vec<u8>,
) -> Result<&'a [u8], Malformed> {
    loop {
        let (byte, behind) = match rest {
            [] => return Err(Malformed::Quotes),
            [first, behind @ ..] if *first == quote => return Ok(behind),
            [b'\\', b'\'', behind @ ..] if quote == b'\'' => (b'\'', behind),
            [b'\\', b'x', high, low, behind @ ..] if quote == b'"' && is_hex(*high, *low) => {
                (16 * digit(*high) + digit(*low), behind)
            }
            [b'\\', escaped, behind @ ..] if quote == b'"' => (control(*escaped), behind),
            [byte, behind @ ..] => (*byte, behind),
        };
        word.push(byte);
        rest = behind;
    }
}

fn is_hex(high: u8, low: u8) -> bool {
    high.is_ascii_hexdigit() && low.is_ascii_hexdigit()
}

/// The value of a hexadecimal digit.
fn digit(byte: u8) -> u8 {
    match byte {
        b'0'..=b'9' => byte - b'0',
        _ => byte.to_ascii_lowercase() - b'a' + 10,
    }
}

/// The meaning of a character after `\`.
fn control(escaped: u8) -> u8 {
    match escaped {
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        b'b' => 8,
        b'a' => 7,
        other => other,
    }
}
