//! Inline requests, which people type: a line of words, some of them in quotes.
//!
//! Quotes work as in Redis. Within double quotes, `\n`, `\r`, `\t`, `\b` and `\a` are control
//! characters, `\x41` is the byte with that hexadecimal value, and `\` escapes any other character.
//! Within single quotes, only `\'` is special. A quote may begin within a word, but the word ends
//! where the quote ends.

use super::{ARGUMENTS_MAX, LINE_BYTES_MAX, Malformed};

/// The words of a line, and how many bytes the line has.
pub type Line = (Vec<Vec<u8>>, usize);

/// Parses the line at the beginning of `bytes` into words. Returns `None` if the line is
/// incomplete.
///
/// # Errors
/// If the line is too long or has too many words, or a quote is not closed at the end of a word.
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

/// Parses the first word of `rest`, and returns it without quotes, together with the bytes after
/// it.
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

/// Unescapes `rest` up to the closing `quote`, appends the result to `word`, and returns the bytes
/// after that quote.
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
            [b'\\', b'x', high, low, behind @ ..]
                if quote == b'"' && are_hex_digits(*high, *low) =>
            {
                (16 * hex_digit_value(*high) + hex_digit_value(*low), behind)
            }
            [b'\\', escaped, behind @ ..] if quote == b'"' => (unescape_byte(*escaped), behind),
            [byte, behind @ ..] => (*byte, behind),
        };
        word.push(byte);
        rest = behind;
    }
}

fn are_hex_digits(high: u8, low: u8) -> bool {
    high.is_ascii_hexdigit() && low.is_ascii_hexdigit()
}

/// The value of a hexadecimal digit.
fn hex_digit_value(byte: u8) -> u8 {
    match byte {
        b'0'..=b'9' => byte - b'0',
        _ => byte.to_ascii_lowercase() - b'a' + 10,
    }
}

/// Returns the byte that `\` followed by `escaped` denotes. For example, `n` gives a line feed.
fn unescape_byte(escaped: u8) -> u8 {
    match escaped {
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        b'b' => 8,
        b'a' => 7,
        other => other,
    }
}
