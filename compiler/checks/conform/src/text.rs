//! Helpers for plain text: the errors of lines, and heuristics that detect data which evc has not
//! parsed.
//!
//! Container runtimes and syslog put text before an object, and loggers colour it. Programs also
//! print banners and stack traces, which are irrelevant.

use std::borrow::Cow;

use regex::Regex;

/// Why a line cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// The line is truncated, for example because the program was killed while writing it.
    #[error("this line ends in the middle of its JSON object")]
    Cut,
    /// The line is malformed, or the mapping cannot be applied to it. Holds the reason.
    #[error("{0}")]
    Meaningless(String),
}

/// An error in a line: its number, and the reason why it cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// Its number in its file.
    pub number: usize,
    /// The reason.
    pub reason: Unreadable,
}

impl Unreadable {
    /// Adds the line number to this reason.
    pub(crate) fn at_line(self, number: usize) -> Unread {
        Unread { number, reason: self }
    }

    /// Returns the same reason as an error that no caller may ignore.
    pub(crate) fn into_fatal(self) -> Self {
        self.to_string().into()
    }
}

impl From<String> for Unreadable {
    fn from(reason: String) -> Self {
        Self::Meaningless(reason)
    }
}

/// Returns `text` without colour codes, zero bytes, a byte order mark and surrounding whitespace.
pub fn to_plain_text(text: &str) -> Cow<'_, str> {
    let text = text.trim_start_matches('\u{feff}').trim();
    if !text.contains(['\0', '\x1b']) {
        return text.into();
    }
    anstream::adapter::strip_str(text).to_string().trim().to_owned().into()
}

/// Compiles a built-in regular expression. Panics if it is invalid.
pub fn compile_regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

/// Returns how many more braces a line of JSON opens than it closes, or `None` if it ends within a
/// string.
pub fn brace_balance(line: &str) -> Option<isize> {
    let mut depth = 0;
    let mut is_in_string = false;
    let mut bytes = line.bytes();
    while let Some(byte) = bytes.next() {
        match (byte, is_in_string) {
            (b'"', _) => is_in_string = !is_in_string,
            (b'\\', true) => drop(bytes.next()),
            (b'{', false) => depth += 1,
            (b'}', false) => depth -= 1,
            _ => {}
        }
    }
    (!is_in_string).then_some(depth)
}

/// Returns whether `text` contains `key` with a value, in any notation: `key=1`, `key: 1` or
/// `'key' => 1`. The `{}` that replaces a parsed object is not a value, since syslog writes
/// `program: ` before an object.
pub fn has_key(text: &str, key: &str) -> bool {
    text.match_indices(key).any(|(at, _)| {
        let after = text[at + key.len()..].trim_start_matches(['"', '\'', '\\', ' ']);
        let value = after.strip_prefix([':', '=']).map(str::trim_start);
        !text[..at].ends_with(|c: char| c.is_alphanumeric() || "_-".contains(c))
            && value.is_some_and(|value| !value.starts_with(':') && !value.starts_with("{}"))
    })
}

/// Returns whether `text` contains a field of a JSON object, such as `"sum":5`. The quotes may be
/// escaped.
pub fn has_json_field(text: &str) -> bool {
    let text = text.replace('\\', "");
    text.match_indices("\":").any(|(at, separator)| {
        let (before, after) = text.split_at(at);
        let value = after.split_at(separator.len()).1.trim_start();
        let is_value = value.starts_with(|c: char| c.is_ascii_digit() || "\"{[-".contains(c))
            || ["true", "false", "null"].iter().any(|word| value.starts_with(word));
        let before = before.rsplit_once('"').map(|(before, _)| before.trim_end());
        is_value && before.is_some_and(|it| it.is_empty() || it.ends_with(['{', ',']))
    })
}

/// Returns whether `word` occurs in `text` as the value of a key, as in `key=word` or
/// `'key': 'word'`.
pub fn has_value(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        let (before, after) = text.split_at(at);
        let is_whole =
            !after.split_at(word.len()).1.starts_with(|c: char| c.is_alphanumeric() || c == '_');
        let unquoted = before.trim_end_matches(['"', '\'', '\\']);
        let is_quoted = unquoted.len() < before.len();
        let has_key = if is_quoted {
            unquoted.trim_end().ends_with(['=', ':', '>'])
        } else {
            before.ends_with('=')
        };
        is_whole && has_key
    })
}

/// Whether a text contains `word` as a whole word.
pub fn has_word(text: &str, word: &str) -> bool {
    let is_letter = |c: char| c.is_alphanumeric() || c == '_';
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_letter) && !text[at + word.len()..].starts_with(is_letter)
    })
}

/// Returns whether a line is binary data: it has both invalid UTF-8 and control characters that do
/// not occur in text.
pub fn is_binary(text: &str) -> bool {
    let is_control = |c: char| c.is_ascii_control() && !"\0\t\n\r\x1b".contains(c);
    text.contains(char::REPLACEMENT_CHARACTER) && text.contains(is_control)
}
