//! Decodes Rust string literals.

use super::token::{Kind, Place, Token, position_after};

/// A character in the value of a string.
#[derive(Clone, Debug)]
pub struct Character {
    pub value: char,
    /// The source range of the character or of its escape sequence.
    pub place: Place,
}

/// Decodes `token` if it is a plain or raw string literal with valid escapes and no suffix.
pub fn decode_literal(token: &Token) -> Option<String> {
    Some(decode_with_positions(token)?.iter().map(|character| character.value).collect())
}

/// Like [`decode_literal`], but returns each character with its source range.
pub fn decode_with_positions(token: &Token) -> Option<Vec<Character>> {
    if token.kind != Kind::Literal {
        return None;
    }
    let (prefix, after_quote) = token.text.split_once('"')?;
    let is_raw = !prefix.is_empty();
    let hashes = if is_raw { prefix.strip_prefix('r')? } else { "" };
    let mut rest = after_quote.strip_suffix(hashes)?.strip_suffix('"')?;
    let mut start = position_after(token.place.start, &format!("{prefix}\""));
    let mut characters = Vec::new();
    while let Some(first) = rest.chars().next() {
        let (value, length) = if first == '\\' && !is_raw {
            decode_escape(rest)?
        } else {
            (Some(first), first.len_utf8())
        };
        let (written, after) = rest.split_at_checked(length)?;
        let end = position_after(start, written);
        characters.extend(value.map(|value| Character { value, place: start..end }));
        start = end;
        rest = after;
    }
    Some(characters)
}

/// Decodes the escape sequence at the start of `text`, and returns its character and its length in
/// bytes. A backslash at the end of a line yields no character.
fn decode_escape(text: &str) -> Option<(Option<char>, usize)> {
    let coded = |digits: &str| char::from_u32(u32::from_str_radix(digits, 16).ok()?);
    let (value, length) = match text.chars().nth(1)? {
        'n' => ('\n', 2),
        'r' => ('\r', 2),
        't' => ('\t', 2),
        '0' => ('\0', 2),
        same @ ('\\' | '\'' | '"') => (same, 2),
        'x' => (coded(text.get(2..4)?).filter(char::is_ascii)?, 4),
        'u' => {
            let (digits, after) = text.strip_prefix("\\u{")?.split_once('}')?;
            (coded(&digits.replace('_', ""))?, text.len() - after.len())
        }
        '\n' => {
            let after = text.get(1..)?.trim_start_matches([' ', '\t', '\n', '\r']);
            return Some((None, text.len() - after.len()));
        }
        _ => return None,
    };
    Some((Some(value), length))
}
